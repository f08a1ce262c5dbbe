/** A user who types in a small document of their own, to show what a workload costs everyone else. */
import { KeystrokeWriter, clockMs, readStamps } from "../../clients/keystrokes.ts";
import { openRawClient } from "../../clients/raw-client.ts";
import { pause } from "../../waiting.ts";

const KEY_INTERVAL_MS = 50;
/** How long to wait for outstanding keystrokes. One that is still missing then counts with its age. */
const DRAIN_MS = 5_000;

export interface Bystander extends AsyncDisposable {
  /** Types until `work` has settled. Resolves to its result, and the longest time that a keystroke took to arrive. */
  during<T>(work: () => Promise<T>): Promise<{ readonly result: T; readonly worstMs: number }>;
}

/** Opens the typist's tab at `url`, and a reader's at `readUrl`. */
export async function openBystander(url: string, readUrl = url): Promise<Bystander> {
  /** When each keystroke was typed. They arrive in this order. */
  const typedAt: number[] = [];
  let received = 0;
  let worstMs = 0;
  const reader = await openRawClient(readUrl, "bystander", (frame) => {
    received += readStamps(frame, (stampMs) => (worstMs = Math.max(worstMs, clockMs() - stampMs)));
  });
  const typist = await openRawClient(url, "bystander", () => {});
  const keystrokes = new KeystrokeWriter(typist.clientId);
  const type = (): void => typist.send([keystrokes.next(typedAt[typedAt.push(clockMs()) - 1]!)]);
  return {
    during: async (work) => {
      worstMs = 0;
      type();
      const typing = setInterval(type, KEY_INTERVAL_MS);
      const result = await work().finally(() => clearInterval(typing));
      const deadline = performance.now() + DRAIN_MS;
      while (typedAt[received] !== undefined && performance.now() < deadline) await pause(10);
      return { result, worstMs: Math.max(worstMs, clockMs() - (typedAt[received] ?? Infinity)) };
    },
    [Symbol.asyncDispose]: async () => {
      for (const { socket } of [reader, typist]) socket.terminate();
    },
  };
}
