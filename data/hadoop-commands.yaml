# The servers that Hadoop's own `yarn` starts, which is no package manager.
- {name: historyserver, source: "https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/YarnCommands.html"}
- {name: nodemanager, source: "https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/YarnCommands.html"}
- {name: proxyserver, source: "https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/YarnCommands.html"}
- {name: registrydns, source: "https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/YarnCommands.html"}
- {name: resourcemanager, source: "https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/YarnCommands.html"}
- {name: timelineserver, source: "https://hadoop.apache.org/docs/stable/hadoop-yarn/hadoop-yarn-site/YarnCommands.html"}
