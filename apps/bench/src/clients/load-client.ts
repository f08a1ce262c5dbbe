/**
 * A load-generating client that sends and counts keystrokes with less CPU than any server needs for them. It accepts
 * the same addresses as `raw-client.ts`.
 */
import { randomInt } from "node:crypto";
import { BareSocket } from "./bare-socket.ts";
import { KeystrokeWriter, clockMs, readStamps, stampOf } from "./keystrokes.ts";
import { within } from "../waiting.ts";
import { EMPTY_UPDATE, MESSAGE_SYNC, SYNC_STEP_1, SYNC_STEP_2, SYNC_UPDATE, dialectOf, encodeStep2 } from "./wire.ts";

const OPEN_TIMEOUT_MS = 30_000;

export interface LoadClient {
  /** Sends `count` keystrokes as separate messages in one socket write. */
  strike(count: number): void;
  close(): void;
}

/** Resolves after the initial sync. `received` gets the timestamps from each socket read, in order. */
export async function openLoadClient(
  url: string,
  name: string,
  received: (stampsMs: readonly number[]) => void,
): Promise<LoadClient> {
  const { address, prefix, greeting, isSync } = dialectOf(url, name);
  const socket = await BareSocket.open(address);
  const say = (message: Uint8Array): void => socket.sendOne(prefix, message);
  let finish = () => {};
  const answered = new Promise<void>((resolve) => (finish = resolve));
  let stampsMs: number[] = [];
  const found = (stampMs: number): void => void stampsMs.push(stampMs);
  socket.listen({
    message: (bytes, start, end) => {
      const at = start + prefix.length;
      if (!isSync(bytes[at])) return;
      if (bytes[at + 1] === SYNC_STEP_1) say(encodeStep2(EMPTY_UPDATE));
      else if (bytes[at + 1] === SYNC_STEP_2) finish();
      else readStamps(bytes, found, at, end);
    },
    read: () => {
      if (stampsMs.length > 0) received(stampsMs);
      stampsMs = [];
    },
  });
  for (const message of greeting) say(message);
  await within(answered, OPEN_TIMEOUT_MS, `the answer of ${address}`);
  const keystrokes = new KeystrokeWriter(randomInt(2 ** 20, 2 ** 32));
  const head = Buffer.of(...prefix, MESSAGE_SYNC, SYNC_UPDATE);
  return {
    strike: (count) => {
      const stamp = stampOf(clockMs());
      socket.send(count, (bytes, start) => {
        bytes.set(head, start);
        const lengthAt = start + head.length;
        const end = keystrokes.write(bytes, lengthAt + 1, stamp);
        bytes[lengthAt] = end - lengthAt - 1;
        return end;
      });
    },
    close: () => socket.close(),
  };
}
