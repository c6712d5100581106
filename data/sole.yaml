# Programs of which only one may run.
# name: how the image's name or a word of the command ends. words: one of them has to stand behind it, too.
# why: as findings put it.
- {name: artisan, words: ["schedule:work", "schedule:run"], why: "each of Laravel's schedulers starts what is due", source: "https://laravel.com/docs/scheduling"}
- {name: celery, words: [beat, --beat, -B], why: each Celery beat sends all periodic tasks, source: "https://docs.celeryq.dev/en/stable/userguide/periodic-tasks.html"}
- {name: clockwork, why: each Clockwork starts what is due, source: "https://github.com/Rykian/clockwork#use-with-queueing"}
- {name: dagster-daemon, words: [run], why: Dagster may have one daemon, source: "https://docs.dagster.io/deployment/overview"}
- {name: deploy.master.Master, why: without ZooKeeper each Spark master leads a cluster, source: "https://spark.apache.org/docs/latest/spark-standalone.html#standby-masters-with-zookeeper"}
- {name: flink, words: [jobmanager, standalone-job], why: without high availability each JobManager leads a cluster, source: "https://github.com/apache/flink/blob/master/docs/content/docs/deployment/ha/overview.md"}
- {name: gatus, why: each Gatus sends every alert, source: "https://github.com/TwiN/gatus/issues/421"}
- {name: lighthouse, words: [vc, validator_client], why: two validators with one key lose their stake, source: "https://github.com/sigp/lighthouse/blob/stable/book/src/advanced_redundancy.md"}
- {name: litestream, words: [replicate], why: "SQLite's file is for one pod", source: "https://litestream.io/guides/kubernetes/"}
- {name: locust, words: [--master], why: "Locust's workers know one master", source: "https://docs.locust.io/en/2.0.0/running-locust-distributed.html"}
- {name: sealed-secrets-controller, why: the controller of sealed secrets is made for one pod, source: "https://github.com/bitnami/sealed-secrets/issues/1646"}
- {name: thanos, words: [compact], why: a bucket may have one compactor, source: "https://thanos.io/tip/components/compact.md/"}
- {name: velero, words: [server], why: each of Velero's servers makes every backup, source: "https://github.com/vmware-tanzu/helm-charts/pull/451"}
