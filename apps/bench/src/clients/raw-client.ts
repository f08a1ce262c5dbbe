/**
 * A minimal y-websocket client that sends and receives updates without keeping a document. For an address that starts
 * with `hocuspocus+ws:` it uses the Hocuspocus protocol, which prefixes each message with the document name.
 */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { WebSocket } from "ws";
import { EMPTY_UPDATE, SYNC_STEP_1, SYNC_STEP_2, dialectOf, encodeStep2, encodeUpdate } from "./wire.ts";
import { within } from "../waiting.ts";

const OPEN_TIMEOUT_MS = 30_000;

export interface RawClient {
  readonly clientId: number;
  /** The server's sync step 2, as a y-websocket frame. Any content that came earlier went to `received`. */
  readonly answer: Buffer;
  readonly socket: WebSocket;
  /** Sends all updates of one tick in one system call, so that every server gets the same batches. */
  send(updates: readonly Uint8Array[]): void;
  /** Closes the socket cleanly and waits until it is closed. */
  close(): Promise<void>;
}

/** Opens a document and resolves when the server has answered the state vector. Every other content frame goes to `received`. */
export async function openRawClient(url: string, name: string, received: (frame: Buffer) => void): Promise<RawClient> {
  const { address, prefix, greeting, isSync } = dialectOf(url, name);
  const socket = new WebSocket(address, { perMessageDeflate: false });
  const clientId = randomInt(2 ** 20, 2 ** 31);
  const say = (frame: Uint8Array) => socket.send(prefix.length > 0 ? Buffer.concat([prefix, frame]) : frame);
  const answered = new Promise<Buffer>((resolve, reject) => {
    socket.on("error", reject);
    socket.on("close", (code) => reject(new Error(`${url}/${name} was closed with ${code} before it was synced.`)));
    socket.on("message", (whole: Buffer) => {
      const frame = whole.subarray(prefix.length);
      if (!isSync(frame[0])) return;
      if (frame[1] === SYNC_STEP_1) say(encodeStep2(EMPTY_UPDATE));
      else if (frame[1] === SYNC_STEP_2) resolve(frame);
      else received(frame);
    });
  });
  socket.on("open", () => greeting.forEach(say));
  const answer = await within(answered, OPEN_TIMEOUT_MS, `the answer of ${url}/${name}`);
  return {
    clientId,
    answer,
    socket,
    send: (updates) => {
      const carrier = (socket as unknown as { _socket: Socket })._socket;
      carrier.cork();
      for (const update of updates) say(encodeUpdate(update));
      process.nextTick(() => carrier.uncork());
    },
    close: async () => {
      if (socket.readyState === WebSocket.CLOSED) return;
      const closed = once(socket, "close");
      socket.close();
      await closed;
    },
  };
}
