/** Adds bytes to a streamed response without waiting, for the answers that a thousand responses share. */
import { ServerResponse } from "node:http";
import { RUNTIME } from "../base/runtime.ts";
import { writeAtOnce } from "../sessions/write-at-once.ts";

/** The bytes as a chunk of HTTP/1.1. */
const chunks = new WeakMap<Uint8Array, Buffer>();

/** See `HttpRequest.push`. */
export function pusherOf(response: ServerResponse): (bytes: Uint8Array) => boolean {
  let isFull = false;
  return (bytes) => {
    const { socket } = response;
    if (socket?.writable === true && isPlainChunked(response)) {
      if (socket.writableNeedDrain) return false;
      // `response.write` makes four writes of each chunk, and sends them only after this turn.
      writeAtOnce(socket, chunks.getOrInsertComputed(bytes, chunkOf));
      return true;
    }
    if (isFull) return false;
    isFull = !response.write(bytes);
    if (isFull) response.once("drain", () => (isFull = false));
    return true;
  };
}

/** False under HTTP/1.0 and HTTP/2, and if middleware transforms the body. */
function isPlainChunked(response: ServerResponse): boolean {
  return RUNTIME === "node" && response.chunkedEncoding && response.write === ServerResponse.prototype.write;
}

function chunkOf(bytes: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(`${bytes.length.toString(16)}\r\n`), bytes, Buffer.from("\r\n")]);
}
