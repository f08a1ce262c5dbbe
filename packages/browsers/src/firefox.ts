/**
 * Drives a stock Firefox over WebDriver BiDi, with the few methods of Playwright that the client's tests need. Playwright
 * itself sends commands that the ESR releases do not know yet. Nothing here has a timeout, because the test's own applies.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface Browser {
  /** Creates a profile with its own cookies and storage. */
  newContext(): Promise<Profile>;
  close(): Promise<void>;
}

export interface Profile {
  newPage(): Promise<Tab>;
  close(): Promise<void>;
}

export interface Tab {
  goto(url: string): Promise<unknown>;
  reload(): Promise<unknown>;
  /** Evaluates an expression or calls a function in the page. The result must be JSON. */
  evaluate<Result>(code: string | (() => Result)): Promise<Awaited<Result>>;
  close(): Promise<unknown>;
}

type Send = <Result>(method: string, params: object) => Promise<Result>;

/** The path of Firefox. Without it, the tests use only Chromium. */
export const FIREFOX: string | undefined = process.env["YARROW_TEST_FIREFOX"];

/** Firefox has no single switch for its background traffic. As no host name resolves, tests must use 127.0.0.1. */
const PREFERENCES = {
  "network.dns.disabled": true,
  "network.trr.mode": 5,
  "network.proxy.type": 0,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
  "browser.newtabpage.enabled": false,
  "browser.region.network.url": "",
  "browser.safebrowsing.update.enabled": false,
  "browser.startup.page": 0,
  "dom.push.connection.enabled": false,
  // Telemetry
  "app.normandy.enabled": false,
  "datareporting.healthreport.uploadEnabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
  "datareporting.usage.uploadEnabled": false,
  "telemetry.fog.test.localhost_port": -1,
  "toolkit.telemetry.enabled": false,
  // Updates
  "app.update.disabledForTesting": true,
  "browser.search.update": false,
  "extensions.getAddons.cache.enabled": false,
  "extensions.systemAddon.update.enabled": false,
  "extensions.update.enabled": false,
  "media.gmp-manager.updateEnabled": false,
  // A busy or unconnected machine must not affect the pages, and spare processes only cost time.
  "dom.ipc.processPrelaunch.enabled": false,
  "dom.ipc.processPriorityManager.enabled": false,
  "dom.max_script_run_time": 0,
  "dom.timeout.enable_budget_timer_throttling": false,
  "network.manage-offline-status": false,
};

/** Launches a headless Firefox, which the caller must close. */
export async function launchFirefox(preferences: Readonly<Record<string, number>> = {}): Promise<Browser> {
  const home = await mkdtemp(join(tmpdir(), "yarrow-firefox-"));
  const lines = Object.entries({ ...PREFERENCES, ...preferences }).map(
    ([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
  );
  await writeFile(join(home, "user.js"), lines.join(""));
  const child = spawn(FIREFOX!, ["--headless", "--no-remote", "--profile", home, "--remote-debugging-port=0"], {
    // Without the last variable, Firefox ignores `services.settings.server`.
    env: { PATH: process.env["PATH"], HOME: home, MOZ_CRASHREPORTER_DISABLE: "1", MOZ_REMOTE_SETTINGS_DEVTOOLS: "1" },
    stdio: ["ignore", "ignore", "pipe"],
  });
  // Its other processes exit with it, and that closes the pipe.
  const closed = new Promise((resolve) => child.once("close", resolve));
  const close = async (): Promise<void> => {
    child.kill("SIGKILL");
    await closed;
    await rm(home, { recursive: true, force: true });
  };
  try {
    const url = await new Promise<string>((resolve, reject) => {
      let log = "";
      child.stderr.on("data", (chunk) => {
        const found = /BiDi listening on (\S+)\n/.exec((log += String(chunk)));
        if (found) resolve(found[1]!);
      });
      child.once("error", reject).once("close", () => reject(new Error(log)));
    });
    const send = await connect(`${url}/session`);
    await send("session.new", { capabilities: {} });
    return { newContext: () => newProfile(send), close };
  } catch (cause) {
    await close();
    const remedy = "install it (Debian: apt-get install firefox-esr) or correct YARROW_TEST_FIREFOX";
    throw new Error(`Firefox could not be started; ${remedy}. ${String(cause)}`, { cause });
  }
}

async function connect(url: string): Promise<Send> {
  const socket = new WebSocket(url);
  const waiting = new Map<number, (reply: { result?: unknown; error?: string; message?: string }) => void>();
  let lastId = 0;
  socket.onmessage = ({ data }) => {
    const reply = JSON.parse(data as string) as { id: number; result?: unknown };
    waiting.get(reply.id)?.(reply);
    waiting.delete(reply.id);
  };
  socket.onclose = () => waiting.forEach((answer) => answer({ error: "closed", message: "Firefox has exited" }));
  await once(socket, "open");
  return (method, params) =>
    new Promise((resolve, reject) => {
      if (socket.readyState !== WebSocket.OPEN) throw new Error(`${method}: Firefox has exited`);
      waiting.set(++lastId, ({ result, error, message }) =>
        error === undefined ? resolve(result as never) : reject(new Error(`${method}: ${error}: ${message}`)),
      );
      socket.send(JSON.stringify({ id: lastId, method, params }));
    });
}

async function newProfile(send: Send): Promise<Profile> {
  const { userContext } = await send<{ userContext: string }>("browser.createUserContext", {});
  return { newPage: () => newTab(send, userContext), close: () => send("browser.removeUserContext", { userContext }) };
}

async function newTab(send: Send, userContext: string): Promise<Tab> {
  // All tabs stay hidden, so a test does not depend on the order in which it opens them.
  const { context } = await send<{ context: string }>("browsingContext.create", {
    type: "tab",
    userContext,
    background: true,
  });
  return {
    goto: (url) => send("browsingContext.navigate", { context, url, wait: "complete" }),
    reload: () => send("browsingContext.reload", { context, wait: "complete" }),
    close: () => send("browsingContext.close", { context }),
    async evaluate<Result>(code: string | (() => Result)): Promise<Awaited<Result>> {
      const value = typeof code === "string" ? code : `(${String(code)})()`;
      const { result, exceptionDetails } = await send<{
        result?: { value: string };
        exceptionDetails?: { text: string };
      }>("script.evaluate", {
        expression: `(async () => JSON.stringify({ value: await (${value}) }))()`,
        target: { context },
        awaitPromise: true,
      });
      if (result === undefined) throw new Error(exceptionDetails?.text);
      return (JSON.parse(result.value) as { value: Awaited<Result> }).value;
    },
  };
}
