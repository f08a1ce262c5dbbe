/** Drives Chromium through its DevTools pipe. Playwright keeps its pages visible, and a visible page does not freeze. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { FLAGS, findBrowser } from "./chromium.ts";

export interface FreezableTab {
  /** Awaits the result, and rejects if the expression throws. A frozen tab evaluates too, but runs no tasks. */
  evaluate(expression: string): Promise<unknown>;
  freeze(): Promise<unknown>;
  resume(): Promise<unknown>;
  close(): Promise<unknown>;
}

export interface FreezableBrowser {
  open(url: string): Promise<FreezableTab>;
  close(): Promise<void>;
}

interface Reply {
  readonly id?: number;
  readonly error?: { readonly message: string };
  readonly result: unknown;
}

interface Evaluation {
  readonly result: { readonly value: unknown };
  readonly exceptionDetails?: { readonly exception: { readonly description: string } };
}

/** The caller must close the browser. */
export async function launchFreezable(profile: string): Promise<FreezableBrowser> {
  const { executablePath, env } = await findBrowser(process.env);
  const child = spawn(executablePath, [...FLAGS, "--remote-debugging-pipe", `--user-data-dir=${profile}`], {
    env: { ...process.env, ...env },
    stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
  });
  const exited = once(child, "exit");
  const waiting = new Map<number | undefined, (reply: Reply) => void>();
  let lastId = 0;
  let rest = "";
  (child.stdio[4] as Readable).setEncoding("utf8").on("data", (text: string) => {
    const messages = (rest + text).split("\0");
    rest = messages.pop()!;
    for (const reply of messages.map((message) => JSON.parse(message) as Reply)) waiting.get(reply.id)?.(reply);
  });

  async function send<Result>(method: string, params: object, sessionId?: string): Promise<Result> {
    const id = ++lastId;
    (child.stdio[3] as Writable).write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    const { error, result } = await new Promise<Reply>((resolve) => waiting.set(id, resolve));
    waiting.delete(id);
    if (error) throw new Error(`${method}: ${error.message}`);
    return result as Result;
  }

  async function open(url: string): Promise<FreezableTab> {
    const { targetId } = await send<{ targetId: string }>("Target.createTarget", { url });
    const { sessionId } = await send<{ sessionId: string }>("Target.attachToTarget", { targetId, flatten: true });
    return {
      async evaluate(expression) {
        const params = { expression, awaitPromise: true, returnByValue: true };
        const { result, exceptionDetails } = await send<Evaluation>("Runtime.evaluate", params, sessionId);
        if (exceptionDetails) throw new Error(exceptionDetails.exception.description);
        return result.value;
      },
      freeze: () => send("Page.setWebLifecycleState", { state: "frozen" }, sessionId),
      resume: () => send("Page.setWebLifecycleState", { state: "active" }, sessionId),
      close: () => send("Target.closeTarget", { targetId }),
    };
  }

  return {
    open,
    async close() {
      void send("Browser.close", {});
      await exited;
    },
  };
}
