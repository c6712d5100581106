// Runs a test in a real VS Code: run.mjs CODE_SERVER EXTENSION.vsix FOLDER TEST.js OUT
//
// CODE_SERVER is an installed package `code-server`, whose VS Code runs in Chromium. The extension is installed as users do
// it, and FOLDER is opened. The test runs in the extension host; through LAMEDUCK_PAGE it asks what can be seen: a POST of
// JavaScript answers with its value in the page, one to /picture/NAME writes OUT/NAME.png.
import { execFileSync, spawn } from "node:child_process";
import fs from "node:fs";
import http from "node:http";
import path from "node:path";

const here = import.meta.dirname;
const [code, extension, folder, test, out] = process.argv.slice(2).map((file) => path.resolve(file));
const main = path.join(code, "lib/vscode/out/server-main.js");
const started = [];
const sleep = (time) => new Promise((resolve) => setTimeout(resolve, time));

/** Tries until something is there. */
async function until(what, attempt, seconds = 60) {
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await sleep(100)) {
    const found = await attempt().catch(() => undefined);
    if (found) return found;
  }
  throw new Error(`waited in vain for ${what}`);
}

function start(name, command, args, env) {
  const log = fs.openSync(path.join(out, `${name}.log`), "w");
  const child = spawn(command, args, { detached: true, stdio: ["ignore", log, log], env: { ...process.env, ...env } });
  started.push(child);
  return child;
}

function freePort() {
  return new Promise((resolve) => {
    const server = http.createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
}

/** What a page of Chromium is asked over its debugging port. */
async function connect(port) {
  const pages = () => fetch(`http://127.0.0.1:${port}/json`).then((answer) => answer.json());
  const page = await until("the page", async () => (await pages()).find(({ type, url }) => type === "page" && /payload/.test(url)));
  const socket = new WebSocket(page.webSocketDebuggerUrl);
  await new Promise((resolve, reject) => Object.assign(socket, { onopen: resolve, onerror: reject }));
  const waiting = new Map();
  socket.onmessage = ({ data }) => {
    const { id, result, error } = JSON.parse(data);
    waiting.get(id)?.(error ? { error } : result);
  };
  let last = 0;
  return (method, params = {}) =>
    new Promise((resolve) => {
      last += 1;
      waiting.set(last, resolve);
      socket.send(JSON.stringify({ id: last, method, params }));
    });
}

async function run() {
  const data = path.join(out, "data");
  fs.rmSync(data, { recursive: true, force: true });
  for (const inner of ["home", "user/Machine", "user/User"]) fs.mkdirSync(path.join(data, inner), { recursive: true });
  const settings = {
    "workbench.startupEditor": "none",
    "workbench.secondarySideBar.defaultVisibility": "hidden",
    "security.workspace.trust.enabled": false,
    "telemetry.telemetryLevel": "off",
    "workbench.colorTheme": "Default Light Modern",
    "editor.minimap.enabled": false,
    "editor.stickyScroll.enabled": false,
    "git.enabled": false,
    // In a browser it is on, and what a test has typed would stay.
    "files.autoSave": "off",
    "window.title": "${rootName}",
  };
  fs.writeFileSync(path.join(data, "user/User/settings.json"), JSON.stringify(settings));
  fs.writeFileSync(path.join(data, "user/Machine/settings.json"), JSON.stringify(settings));
  const dirs = ["--server-data-dir", `${data}/server`, "--user-data-dir", `${data}/user`, "--extensions-dir", `${data}/extensions`];
  const env = { HOME: `${data}/home`, EXTENSIONS_GALLERY: "{}" };
  execFileSync("node", [main, "--accept-server-license-terms", ...dirs, "--install-extension", extension], {
    env: { ...process.env, ...env },
    stdio: "inherit",
    timeout: 120_000,
  });

  let ask;
  const windows = http.createServer((request, response) => {
    const parts = [];
    request.on("data", (part) => parts.push(part));
    request.on("end", async () => {
      const picture = /^\/picture\/([a-z-]+)$/.exec(request.url);
      if (picture) {
        const options = parts.length > 0 ? JSON.parse(Buffer.concat(parts)) : {};
        const { data: image } = await ask("Page.captureScreenshot", { format: "png", ...options });
        fs.writeFileSync(path.join(out, `${picture[1]}.png`), Buffer.from(image, "base64"));
        response.end("{}");
        return;
      }
      const expression = Buffer.concat(parts).toString();
      const answer = await ask("Runtime.evaluate", { expression, returnByValue: true, awaitPromise: true });
      response.end(JSON.stringify(answer.result?.value ?? null));
    });
  });
  await new Promise((resolve) => windows.listen(0, "127.0.0.1", resolve));

  const port = await freePort();
  const debug = await freePort();
  const result = path.join(out, "result.json");
  fs.rmSync(result, { force: true });
  start("server", "node", [
    ...[main, "--host", "127.0.0.1", "--port", port, "--without-connection-token", "--accept-server-license-terms"],
    ...["--telemetry-level", "off", ...dirs],
  ], { ...env, RESULT: result, LAMEDUCK_PAGE: `http://127.0.0.1:${windows.address().port}` });
  await until("VS Code", () => fetch(`http://127.0.0.1:${port}/`));
  const at = `vscode-remote://127.0.0.1:${port}`;
  // VS Code runs tests for an extension in development only: an empty one.
  const payload = [["extensionDevelopmentPath", `${at}${here}/runner`], ["extensionTestsPath", `${at}${test}`]];
  const url = `http://127.0.0.1:${port}/?folder=${folder}&payload=${encodeURIComponent(JSON.stringify(payload))}`;
  start("browser", "chromium", [
    ...["--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking"],
    ...["--disable-component-update", "--window-size=1280,800", `--user-data-dir=${data}/chromium`],
    ...["--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", `--remote-debugging-port=${debug}`, url],
  ]);
  ask = await connect(debug);
  const size = { width: 1280, height: 800, deviceScaleFactor: 1, mobile: false };
  await ask("Emulation.setDeviceMetricsOverride", size);
  const patience = Number(process.env.LAMEDUCK_PATIENCE ?? 180);
  const is_there = async () => fs.existsSync(result) && fs.statSync(result).size > 0;
  await until("the result", is_there, patience).catch(async (error) => {
    const { data: image } = await ask("Page.captureScreenshot", { format: "png" });
    fs.writeFileSync(path.join(out, "late.png"), Buffer.from(image, "base64"));
    const part = `${result}.part`;
    throw new Error(`${error.message}; until then: ${fs.existsSync(part) ? fs.readFileSync(part) : "nothing"}`);
  });
  windows.close();
  return JSON.parse(fs.readFileSync(result, "utf8"));
}

fs.mkdirSync(out, { recursive: true });
let code_ = 1;
try {
  const { passed = [], failed = [], told = [] } = await run();
  told.forEach((line) => console.log(line));
  failed.forEach(({ name, why }) => console.log(`FAILED ${name}\n${why}\n`));
  console.log(`${passed.length} behaviours, ${failed.length} failed`);
  code_ = failed.length === 0 && passed.length > 0 ? 0 : 1;
} catch (error) {
  console.log(error.stack);
} finally {
  for (const { pid } of started) {
    try {
      process.kill(-pid);
    } catch {
      // It has ended by itself.
    }
  }
}
process.exit(code_);
