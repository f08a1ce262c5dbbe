/**
 * Measures a running peer's heap from outside. It forces a garbage collection through Node's inspector first, so that
 * the figure shows retained memory only.
 */
import { WebSocket } from "ws";
import type { PeerProcess } from "../servers/processes.ts";
import { within } from "../waiting.ts";

/** The `nodeOptions` for a peer that will be measured. The inspector picks a free port. */
export const INSPECTABLE = "--inspect=127.0.0.1:0";

const COLLECTIONS = 3;
const ANSWER_TIMEOUT_MS = 30_000;

/** Collects garbage in a peer started with {@link INSPECTABLE}, and returns `heapUsed + external`. */
export async function collectedBytes(peer: PeerProcess): Promise<number> {
  if (peer.inspector === undefined) throw new Error(`${peer.url} was not started to be inspected.`);
  const inspector = new WebSocket(peer.inspector);
  try {
    await new Promise<void>((resolve, reject) => inspector.once("open", () => resolve()).once("error", reject));
    for (let round = 0; round < COLLECTIONS; round++)
      await call(inspector, round + 1, "HeapProfiler.collectGarbage", {});
    const expression = "(({ heapUsed, external }) => heapUsed + external)(process.memoryUsage())";
    const answer = (await call(inspector, COLLECTIONS + 1, "Runtime.evaluate", { expression })) as {
      result?: { value?: number };
    };
    const value = answer.result?.value;
    if (typeof value !== "number") throw new Error("The inspector did not answer with a figure.");
    return value;
  } finally {
    inspector.terminate();
  }
}

function call(inspector: WebSocket, id: number, method: string, params: object): Promise<unknown> {
  const answer = new Promise<unknown>((resolve, reject) => {
    const listen = (text: Buffer) => {
      const message = JSON.parse(text.toString()) as { id?: number; result?: unknown; error?: { message: string } };
      if (message.id !== id) return;
      inspector.off("message", listen);
      if (message.error === undefined) resolve(message.result);
      else reject(new Error(`${method}: ${message.error.message}`));
    };
    inspector.on("message", listen);
    inspector.send(JSON.stringify({ id, method, params }));
  });
  return within(answer, ANSWER_TIMEOUT_MS, method);
}
