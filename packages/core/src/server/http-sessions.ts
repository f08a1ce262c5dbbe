/**
 * Carries shared connections over plain HTTP, for clients whose network blocks WebSockets. The client posts to the URL of
 * its WebSocket: `send=N` delivers frames, and `receive=N` is a long poll. `receive=0` opens the connection.
 *
 * Invariants
 * 1. Each direction counts from zero. A wrong number or a failed request closes the connection, so a lost, repeated or
 *    reordered request has the effect of a broken WebSocket.
 * 2. The id in the URL only finds the connection. Using it takes the key with which the body of each request begins.
 * 3. A request with an unknown id or a wrong key changes nothing and gets 421. Clients repeat it, which is how they
 *    find their peer behind a load balancer without session affinity.
 * 4. Polls are exempt from invariant 1 in one way: the client may withdraw the latest one and repeat it, and gets the
 *    same response. A poll with `hold=0` is answered at once. The first poll has the status 201.
 * 5. A client sees nothing of an answer until all of it has arrived, so answers follow the line's speed.
 */
import { timingSafeEqual } from "node:crypto";
import { AHEAD, KIND_AT, STATUS_REPEATABLE, concat } from "@yarrow/client/wire";
import { readWithinBudget } from "../http/body.ts";
import { jsonReply } from "../http/error-reply.ts";
import type { HttpRequest } from "../http/guard.ts";
import { Reply } from "../http/reply.ts";
import {
  ABANDONED_MS,
  HTTP_ANSWER_BYTES_MIN,
  HTTP_ANSWER_MS,
  HTTP_BODY_BYTES_MAX,
  HTTP_POLL_MS,
  HTTP_PROGRESS_MS,
  HTTP_WINDOWS,
  WITHDRAWN_TICKS,
  WITHDRAWN_TICK_MS,
} from "../sessions/connection-limits.ts";
import type { SharedConnection, Transport } from "../sessions/shared-connection.ts";

/** The code with which a browser closes the WebSockets of a page that is unloaded. */
const CLOSE_PAGE_GONE = 1001;

const KEY_BYTES = 16;
/** Unread frames are joined up to this size, because a buffer takes hundreds of bytes beyond its content. */
const JOINED_BYTES = 4_096;
const ID = /^[\w-]{16,64}$/;
const BINARY = { "content-type": "application/octet-stream" };

/** Whether a request belongs to a connection, whatever its path. */
export function isSessionRequest(method: string | undefined, search: URLSearchParams): boolean {
  return method === "POST" && search.has("session") && (search.has("send") || search.has("receive"));
}

/** What the endpoint knows about a request's sender. */
export interface HttpClient {
  readonly address: string;
  /** Whether too few file descriptors are left to accept a client. */
  readonly isCrowded: () => boolean;
  /** Starts a connection on a new transport, or returns undefined if the peer has stopped. */
  readonly open: (transport: Transport) => SharedConnection | undefined;
}

export class HttpSessions {
  readonly #transports = new Map<string, HttpTransport>();

  async respond(request: HttpRequest, done: AbortSignal, { address, isCrowded, open }: HttpClient): Promise<Reply> {
    const { search } = request;
    const id = search.get("session") ?? "";
    const direction = search.has("send") ? "send" : "receive";
    const number = search.get(direction);
    if (!ID.test(id)) return jsonReply(400, { error: "session must have 16 to 64 letters, digits or hyphens" });
    const isOpening = direction === "receive" && number === "0";
    if (isOpening && isCrowded())
      return jsonReply(503, { error: "too many files are open" }, { "retry-after": "1", connection: "close" });
    // Even a misdirected body is read, or a proxy that is still sending it would report an error instead of 421.
    const body = await readBody(request, address, done, (key, bytes) => this.#transports.get(id)?.arriving(key, bytes));
    const key = body.bytes.subarray(0, KEY_BYTES);
    if (key.length < KEY_BYTES)
      return jsonReply(400, { error: `the body must begin with a key of ${KEY_BYTES} bytes` });
    const transport = this.#transports.get(id) ?? (isOpening ? this.#open(id, key, open) : undefined);
    if (transport === undefined || !transport.opens(key)) return misdirected();
    const isPoll = direction === "receive";
    if (isPoll && transport.hasSeenPoll(number)) return transport.repeatPoll(number);
    // A poll has nothing but its key to deliver, so it may be withdrawn before its end has been read.
    if ((body.isComplete || isPoll) && transport.advance(direction, number)) {
      if (isPoll) return transport.poll(done, search.get("hold") !== "0", isOpening);
      transport.connection?.receive(body.bytes.subarray(KEY_BYTES));
      return new Reply(204, {});
    }
    transport.connection?.close(number === "end" ? CLOSE_PAGE_GONE : undefined);
    return closed();
  }

  /** Closes all connections. Their clients could not answer a closing handshake, because requests are now rejected. */
  stop(): void {
    for (const { connection } of this.#transports.values()) connection?.close();
  }

  #open(id: string, key: Buffer, open: HttpClient["open"]): HttpTransport | undefined {
    const transport = new HttpTransport(Buffer.from(key), () => this.#transports.delete(id));
    this.#transports.set(id, transport);
    transport.connection = open(transport);
    if (transport.connection !== undefined) return transport;
    transport.close();
    return undefined;
  }
}

class HttpTransport implements Transport {
  connection: SharedConnection | undefined;
  bufferedAmount = 0;
  readonly windows = HTTP_WINDOWS;
  readonly progressMs = HTTP_PROGRESS_MS;
  readonly #key: Buffer;
  readonly #forget: () => void;
  readonly #next = { send: 0, receive: 0 };
  readonly #outgoing: Uint8Array[] = [];
  readonly #abandoned = setTimeout(() => this.connection?.close(), ABANDONED_MS).unref();
  /** Runs from the withdrawal of a poll until the next request. */
  #withdrawn: NodeJS.Timeout | undefined;
  /** The response to the latest poll, for which the client may ask again. */
  #latest: Promise<Reply> | undefined;
  /** Ends the poll that is being held. */
  #wake: (() => void) | undefined;
  #answerBytesMax = HTTP_ANSWER_BYTES_MIN;
  #lastAnswer = { bytes: 0, at: 0 };
  #isClosed = false;

  constructor(key: Buffer, forget: () => void) {
    this.#key = key;
    this.#forget = forget;
  }

  opens(key: Buffer): boolean {
    return timingSafeEqual(key, this.#key);
  }

  /** A further part of a request's body has arrived. */
  arriving(key: Buffer, bytes: number): void {
    if (this.opens(key) && this.connection?.arriving(bytes) === true) this.#heard();
  }

  /** Counts a request, and returns whether it is the one that is due. */
  advance(direction: "send" | "receive", number: string | null): boolean {
    this.#heard();
    return number === String(this.#next[direction]++) && (direction === "send" || this.#wake === undefined);
  }

  poll(done: AbortSignal, mayHold: boolean, isOpening: boolean): Promise<Reply> {
    this.#measure();
    this.#latest = this.#answer(done, mayHold, isOpening ? STATUS_REPEATABLE : 200);
    return this.#latest;
  }

  hasSeenPoll(number: string | null): boolean {
    return this.#latest !== undefined && Number(number) < this.#next.receive;
  }

  repeatPoll(number: string | null): Reply | Promise<Reply> {
    // A withdrawn poll can arrive after its repetition, and even after the next poll.
    if (number !== String(this.#next.receive - 1)) return jsonReply(409, { error: "this poll has been answered" });
    this.#heard();
    // A proxy may not have passed the withdrawal on.
    this.#wake?.();
    return this.#latest!;
  }

  send(bytes: Uint8Array): void {
    const last = this.#outgoing.at(-1);
    const isSmall = last !== undefined && last.length + bytes.length <= JOINED_BYTES;
    if (bytes[KIND_AT] === AHEAD) this.#outgoing.unshift(bytes);
    else this.#outgoing.push(isSmall ? concat([this.#outgoing.pop()!, bytes]) : bytes);
    this.bufferedAmount += bytes.length;
    this.#wake?.();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#abandoned);
    clearTimeout(this.#withdrawn);
    this.#forget();
    this.#wake?.();
  }

  #heard(): void {
    this.#abandoned.refresh();
    clearTimeout(this.#withdrawn);
  }

  async #answer(done: AbortSignal, mayHold: boolean, status: number): Promise<Reply> {
    if (this.#outgoing.length === 0 && !done.aborted && mayHold) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const wake = (this.#wake = () => resolve());
      const timer = setTimeout(wake, HTTP_POLL_MS);
      done.addEventListener("abort", wake);
      await promise;
      clearTimeout(timer);
      this.#wake = undefined;
    }
    // Unless the poll was withdrawn, the page has closed the connection or has been closed itself.
    if (done.aborted && !this.#isClosed) this.#closeAfter(WITHDRAWN_TICKS);
    if (this.#isClosed && this.#outgoing.length === 0) return closed();
    return new Reply(status, BINARY, this.#takeAnswer());
  }

  /** Invariant 5. A poll shows that the last answer has arrived, but a small one shows only the round trip. */
  #measure(): void {
    const { bytes, at } = this.#lastAnswer;
    if (bytes < HTTP_ANSWER_BYTES_MIN) return;
    const elapsedMs = Math.max(1, performance.now() - at);
    this.#answerBytesMax = Math.max(HTTP_ANSWER_BYTES_MIN, (bytes * HTTP_ANSWER_MS) / elapsedMs);
  }

  /** Takes whole batches. After the last session, no further poll may come. */
  #takeAnswer(): Buffer {
    const bytesMax = !this.#isClosed && this.connection?.hasSessions === true ? this.#answerBytesMax : Infinity;
    let count = 0;
    let bytes = 0;
    for (const { length } of this.#outgoing) {
      if (bytes >= HTTP_ANSWER_BYTES_MIN && bytes + length / 2 > bytesMax) break;
      count += 1;
      bytes += length;
    }
    this.bufferedAmount -= bytes;
    this.#lastAnswer = { bytes, at: performance.now() };
    return Buffer.concat(this.#outgoing.splice(0, count));
  }

  #closeAfter(ticks: number): void {
    if (ticks === 0) this.connection?.close(CLOSE_PAGE_GONE);
    else this.#withdrawn = setTimeout(() => this.#closeAfter(ticks - 1), WITHDRAWN_TICK_MS).unref();
  }
}

/**
 * Reads a body within its address's share of the upload budget, because the user is not known before the key has been
 * read. Of a body that is too large or cut short, only the key is returned. `arriving` is called with each chunk that
 * follows the key's.
 */
async function readBody(
  request: HttpRequest,
  address: string,
  done: AbortSignal,
  arriving: (key: Buffer, bytes: number) => void,
): Promise<{ readonly bytes: Buffer; readonly isComplete: boolean }> {
  const chunks: Uint8Array[] = [];
  const { promise: handled, resolve } = Promise.withResolvers<void>();
  let size = 0;
  try {
    await readWithinBudget(request, { user: `address ${address}`, handled }, done, (chunk) => {
      if (size >= KEY_BYTES) arriving(Buffer.concat(chunks.slice(0, KEY_BYTES), KEY_BYTES), chunk.length);
      chunks.push(chunk);
      size += chunk.length;
      if (size > HTTP_BODY_BYTES_MAX) throw new RangeError("the body is too large");
    });
    return { bytes: Buffer.concat(chunks), isComplete: true };
  } catch {
    return { bytes: Buffer.concat(chunks, Math.min(size, KEY_BYTES)), isComplete: false };
  } finally {
    resolve();
  }
}

/** Closing the TCP connection makes a load balancer that works per connection choose again. */
function misdirected(): Reply {
  return jsonReply(421, { error: "this peer has no such session" }, { connection: "close" });
}

function closed(): Reply {
  return jsonReply(410, { error: "the session is closed" });
}
