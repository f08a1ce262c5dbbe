/**
 * Runs a bundle in an empty context, which has none of the globals of Node.js. It then evaluates each message of its
 * parent there, and answers with the result. Any error of the application ends the process.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import { createContext, runInContext } from "node:vm";
import { installNativeModules } from "./native-modules.ts";

const { bundle, folder, url, isWithoutExpo } = JSON.parse(process.argv[2]);
const GUIDE_URL = "ws://192.168.1.20:4321";

const code = readFileSync(bundle, "utf8");
// The application must never dial the guide's example address.
if (!code.includes(GUIDE_URL)) throw new Error(`the guide's client no longer connects to ${GUIDE_URL}`);

const context = createContext({ isWithoutExpo });
const install = runInContext(`(${installNativeModules.toString()})`, context);
install({
  AbortController,
  DatabaseSync,
  Headers,
  WebSocket,
  fetch,
  folder,
  queueMicrotask,
  photo: readFileSync(join(folder, "photo.jpg")),
  nextTask: setImmediate,
  now: () => performance.now(),
  getRandomValues: (array) => crypto.getRandomValues(array),
  randomUUID: () => crypto.randomUUID(),
  encode: (text) => new TextEncoder().encode(text),
  toBase64: (bytes) => Buffer.from(bytes).toString("base64"),
  fromBase64: (text) => Buffer.from(text, "base64"),
  fail: (...details) => (console.error(...details), process.exit(1)),
  globals: {
    TextDecoder,
    atob,
    btoa,
    clearInterval,
    clearTimeout,
    setInterval: (task, ms, ...values) => Number(setInterval(() => task(...values), ms)),
    setTimeout: (task, ms, ...values) => Number(setTimeout(() => task(...values), ms)),
  },
});
runInContext(code.replace(GUIDE_URL, url), context, { filename: bundle });
runInContext('RN$AppRegistry.runApplication("main", { rootTag: 1, initialProps: {}, fabric: true })', context);
process.on("message", async (source) => process.send([await runInContext(source, context)]));
process.on("disconnect", () => process.exit());
