/**
 * A minimal WebSocket client (RFC 6455) that allocates no object per message. With `ws`, a message costs the client
 * more than it costs a fast server, so a saturated run would measure the client. It supports only unfragmented,
 * uncompressed messages, which is all that the measured servers send.
 */
import { randomBytes } from "node:crypto";
import { type Socket, connect } from "node:net";
import { connect as connectTls } from "node:tls";

const BINARY = 0x82;
const CLOSE = 0x88;
const PING = 0x89;
const PONG = 0x8a;
const MASKED = 0x80;
/** Lengths up to this fit in a frame's second byte. The next two values announce a 2-byte or 8-byte length. */
const SHORT_BYTES_MAX = 125;
const MEDIUM_LENGTH = 126;
/** No byte is zero, because a server could skip unmasking for a zero mask, and browsers never send one. */
const MASK = Uint8Array.of(0x5b, 0xc1, 0x2e, 0x97);
const HEADER_BYTES = 2 + MASK.length;
const NOTHING = Buffer.alloc(0);
/** All sockets read into this buffer, so a listener must not keep the bytes that it is given. */
const READ_BUFFER = Buffer.allocUnsafe(256 * 1024);

export interface BareListener {
  /** Called for each message, which occupies `bytes` from `start` to `end`. */
  message(bytes: Buffer, start: number, end: number): void;
  /** Called after the last message of each socket read. */
  read?(): void;
  /** Called if the connection ends before `close`. Without it, that throws, because it invalidates the run. */
  lost?(): void;
}

export class BareSocket {
  readonly #socket: Socket;
  /** An incomplete frame or HTTP response left over from the last read. */
  #rest: Buffer = NOTHING;
  /** Set until the server has answered the upgrade request. */
  #opening: { resolve(socket: BareSocket): void; reject(error: Error): void } | undefined;
  #listener: BareListener | undefined;
  #isClosed = false;

  private constructor({ protocol, hostname, port, host, pathname, search }: URL) {
    const callback = (length: number): boolean => (this.#read(READ_BUFFER.subarray(0, length)), true);
    const options = { host: hostname, port: Number(port), onread: { buffer: READ_BUFFER, callback } };
    // The measured servers run on loopback, with a self-signed certificate.
    this.#socket = protocol === "wss:" ? connectTls({ ...options, rejectUnauthorized: false }) : connect(options);
    this.#socket.setNoDelay().on("error", (error) => this.#lose(error));
    this.#socket.on("end", () => this.#lose(new Error("The server ended a connection.")));
    this.#socket.write(
      `GET ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
        `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${randomBytes(16).toString("base64")}\r\n\r\n`,
    );
  }

  static open(url: string): Promise<BareSocket> {
    return new Promise((resolve, reject) => (new BareSocket(new URL(url)).#opening = { resolve, reject }));
  }

  listen(listener: BareListener): void {
    this.#listener = listener;
    this.#read(NOTHING);
  }

  /** Sends one message of up to 64 KiB, which consists of `prefix` and `body`. */
  sendOne(prefix: Uint8Array, body: Uint8Array): void {
    const length = prefix.length + body.length;
    const start = HEADER_BYTES + (length > SHORT_BYTES_MAX ? 2 : 0);
    const bytes = Buffer.allocUnsafe(start + length);
    bytes[0] = BINARY;
    bytes[1] = MASKED | Math.min(length, MEDIUM_LENGTH);
    if (length > SHORT_BYTES_MAX) bytes.writeUInt16BE(length, 2);
    bytes.set(MASK, start - MASK.length);
    bytes.set(prefix, start);
    bytes.set(body, start + prefix.length);
    for (let index = 0; index < length; index++) bytes[start + index]! ^= MASK[index & 3]!;
    this.#socket.write(bytes);
  }

  /** Sends `count` messages in one write. `write` puts one message (up to 125 bytes) at `start` and returns its end. */
  send(count: number, write: (bytes: Buffer, start: number) => number, firstByte = BINARY): void {
    const bytes = Buffer.allocUnsafe(count * (HEADER_BYTES + SHORT_BYTES_MAX));
    let at = 0;
    for (let left = count; left > 0; left--) {
      const start = at + HEADER_BYTES;
      const length = write(bytes, start) - start;
      if (length > SHORT_BYTES_MAX) throw new Error(`A message of ${length} bytes is too long for this client.`);
      bytes[at++] = firstByte;
      bytes[at++] = MASKED | length;
      for (let index = 0; index < MASK.length; index++) bytes[at++] = MASK[index]!;
      for (let index = 0; index < length; index++) bytes[at++]! ^= MASK[index & 3]!;
    }
    this.#socket.write(bytes.subarray(0, at));
  }

  close(): void {
    this.#isClosed = true;
    this.#socket.destroy();
  }

  #lose(error: Error): void {
    if (this.#isClosed) return;
    this.close();
    if (this.#opening !== undefined) this.#opening.reject(error);
    else if (this.#listener?.lost === undefined) throw error;
    else this.#listener.lost();
  }

  #read(chunk: Buffer): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const used = this.#listener === undefined ? this.#readResponse(bytes) : this.#readFrames(bytes, this.#listener);
    this.#rest = used === bytes.length ? NOTHING : Buffer.from(bytes.subarray(used));
    this.#listener?.read?.();
  }

  /** Returns the number of bytes that it used. */
  #readResponse(bytes: Buffer): number {
    const end = bytes.indexOf("\r\n\r\n");
    if (this.#opening === undefined || end === -1) return 0;
    const status = bytes.toString("latin1", 0, bytes.indexOf("\r\n"));
    if (status.startsWith("HTTP/1.1 101")) this.#opening.resolve(this);
    else this.#lose(new Error(`The server answered with ${status}.`));
    this.#opening = undefined;
    return end + 4;
  }

  /** Returns the number of bytes that it used. */
  #readFrames(bytes: Buffer, listener: BareListener): number {
    let at = 0;
    while (at + 2 <= bytes.length) {
      const short = bytes[at + 1]!;
      const start = at + (short <= SHORT_BYTES_MAX ? 2 : short === MEDIUM_LENGTH ? 4 : 10);
      if (start > bytes.length) break;
      const lengthBytes = short === MEDIUM_LENGTH ? 2 : 6;
      const end = start + (short <= SHORT_BYTES_MAX ? short : bytes.readUIntBE(start - lengthBytes, lengthBytes));
      if (end > bytes.length) break;
      if (bytes[at] === BINARY) listener.message(bytes, start, end);
      else this.#control(bytes[at]!, bytes.subarray(start, end));
      at = end;
    }
    return at;
  }

  #control(firstByte: number, body: Buffer): void {
    if (firstByte === PING) return this.send(1, (bytes, start) => start + body.copy(bytes, start), PONG);
    if (firstByte === CLOSE)
      return this.#lose(new Error(`The server closed a connection: ${body.toString("utf8", 2)}`));
    throw new Error(`The server sent a frame that begins with ${firstByte}.`);
  }
}
