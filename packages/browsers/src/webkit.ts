/**
 * Drives WebKitGTK on a virtual screen, with the same few methods as `firefox.ts`. WebKitWebDriver cannot test storage:
 * its browser opens only private windows, and its session ends with the storage process. Nothing here has a timeout,
 * because the test's own applies.
 */
import { spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Tab } from "./firefox.ts";

export interface WebKit {
  newPage(): Promise<Tab & { goBack(): Promise<unknown> }>;
  /** Kills the process that does the networking and storage of all tabs, as iOS does when memory is short. */
  killStorageProcess(): void;
  /** Kills the browser. Another one can then be launched in the same folder. */
  close(): Promise<void>;
}

interface Program {
  readonly child: ChildProcessWithoutNullStreams;
  /** Rejects with the error output, once the program and all its children have ended. */
  readonly ended: Promise<never>;
  stop(signal: NodeJS.Signals): Promise<void>;
}

type Send = (method: string, tab: number, argument?: string) => Promise<string>;

/** The path of a Python with the bindings for WebKitGTK. Without it, no test runs in WebKit. */
const PYTHON = process.env["YARROW_TEST_WEBKIT"];
const PACKAGES = "gir1.2-webkit2-4.1 python3-gi xvfb";

/** Launches a browser that keeps its files in `home`. The caller must close it. */
export async function launchWebKit(home: string, { isPrivate = false } = {}): Promise<WebKit> {
  const screen = start("Xvfb", ["-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "640x480x24"], {});
  const display = new Promise((resolve) => screen.child.stdout.once("data", resolve));
  const env = {
    HOME: home,
    DISPLAY: `:${String(await Promise.race([display, screen.ended])).trim()}`,
    NO_AT_BRIDGE: "1",
    WEBKIT_DISABLE_COMPOSITING_MODE: "1",
  };
  const profile = isPrivate ? "--private" : join(home, "profile");
  const browser = start(PYTHON!, [join(import.meta.dirname, "webkit-browser.py"), profile], env);
  const send = connect(browser);
  let tabs = 0;
  return {
    newPage: () => newTab(send, ++tabs),
    killStorageProcess: () => void process.kill(storageProcessOf(browser.child.pid!), "SIGKILL"),
    async close() {
      await browser.stop("SIGKILL");
      // SIGKILL would leave its socket behind.
      await screen.stop("SIGTERM");
    },
  };
}

function start(path: string, options: string[], env: NodeJS.ProcessEnv): Program {
  const child = spawn(path, options, { env: { PATH: process.env["PATH"], ...env }, detached: true });
  let log = "";
  let hasEnded = false;
  child.stderr.on("data", (chunk) => (log += String(chunk)));
  child.on("error", (error: Error) => (log += error.message));
  child.stdin.on("error", () => {});
  // Its children inherit the pipes, which therefore close after the last of them.
  const closed = new Promise((resolve) => child.once("close", resolve)).then(() => (hasEnded = true));
  const ended = closed.then(() => {
    const remedy = `install WebKitGTK (Debian: apt-get install ${PACKAGES}) or correct YARROW_TEST_WEBKIT`;
    throw new Error(`${path} has exited; if it never started, ${remedy}.\n${log}`);
  });
  ended.catch(() => {});
  return {
    child,
    ended,
    async stop(signal) {
      if (!hasEnded) process.kill(-child.pid!, signal);
      await closed;
    },
  };
}

function connect({ child, ended }: Program): Send {
  const waiting = new Map<number, (error: string | null, result: string) => void>();
  let lastId = 0;
  createInterface(child.stdout).on("line", (line) => {
    const [id, error, result] = JSON.parse(line) as [number, string | null, string];
    waiting.get(id)?.(error, result);
    waiting.delete(id);
  });
  return (method, tab, argument) =>
    new Promise((resolve, reject) => {
      waiting.set(++lastId, (error, result) => (error === null ? resolve(result) : reject(new Error(error))));
      child.stdin.write(`${JSON.stringify([lastId, method, tab, argument])}\n`);
      ended.catch(reject);
    });
}

async function newTab(send: Send, tab: number): ReturnType<WebKit["newPage"]> {
  await send("open", tab);
  return {
    goto: (url) => send("goto", tab, url),
    reload: () => send("reload", tab),
    goBack: () => send("back", tab),
    close: () => send("close", tab),
    async evaluate<Result>(code: string | (() => Result)): Promise<Awaited<Result>> {
      const value = typeof code === "string" ? code : `(${String(code)})()`;
      const json = await send("evaluate", tab, `return JSON.stringify({ value: await (${value}) })`);
      return (JSON.parse(json) as { value: Awaited<Result> }).value;
    },
  };
}

/** Looks only among the children of that browser. */
function storageProcessOf(browser: number): number {
  const found = globSync(`/proc/${browser}/task/*/children`)
    .flatMap((list) => readFileSync(list, "utf8").match(/\d+/g) ?? [])
    .find((pid) => readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("WebKitNetworkProcess"));
  if (found === undefined) throw new Error("the browser has no WebKitNetworkProcess");
  return Number(found);
}
