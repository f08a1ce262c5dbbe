/**
 * Collects a request body that arrives in several requests. Each has its own credential, so the body may take longer than
 * a token lasts. The request that completes the body runs the route.
 *
 * Invariants
 * 1. Parts are only kept in memory. Nothing is applied unless the request with the last part is authorized.
 * 2. A body belongs to one user, and counts against their share of the upload budget.
 * 3. A part may be repeated, because bytes that the peer already has are skipped.
 * 4. A body is handled by one request at a time. It is kept afterwards only if that request needs a new token, or was
 *    cut off before it had a result.
 * 5. A short reply is kept in place of its body, so that a sender who has missed it repeats only the last part.
 */
import { hash, randomUUID } from "node:crypto";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { BODY_PARTS_IDLE_MS, KEPT_REPLIES_MAX, KEPT_REPLY_BYTES_MAX } from "../base/limits.ts";
import { UPLOAD_SMALL_BYTES, uploads } from "../base/memory/upload-budget.ts";
import type { Upload } from "../base/memory/upload-budget.ts";
import { HttpError } from "./error-reply.ts";
import type { Reply } from "./reply.ts";

export interface Part {
  readonly length: number;
  readonly offset: number;
  /** Undefined for the first part. */
  readonly upload: string | undefined;
  /** The prefix for which the request is authorized. */
  readonly prefix: string | undefined;
  /** The peer that has received the request. */
  readonly peerId: string;
}

interface KeptReply {
  readonly user: string;
  readonly prefix: string | undefined;
  readonly reply: Reply;
  readonly timer: NodeJS.Timeout;
}

/** The bodies that wait for a further request, at all peers of this thread. */
const waiting = new Map<string, PartialBody>();
/** Invariant 5. By the id of the body, oldest first. */
const replies = new Map<string, KeptReply>();

/** Returns undefined if the request has its whole body. `query` has been validated. */
export function partOf(query: unknown, peerId: string): Part | undefined {
  const { length, offset, upload, prefix } = query as Partial<Part>;
  if (length !== undefined) return { length, offset: offset ?? 0, upload, prefix, peerId };
  if (offset !== undefined || upload !== undefined) throw new HttpError(400, "length is missing");
  return undefined;
}

/** The reply to a body that was complete before this part. */
export function earlierReply({ upload = "", prefix }: Part, user: string): Reply | undefined {
  const kept = replies.get(upload);
  return kept?.user === user && kept.prefix === prefix ? kept.reply : undefined;
}

/** The body that a part begins or continues. */
export function bodyFor({ length, offset, upload, peerId }: Part, user: string): PartialBody {
  const peerTag = hash("sha256", peerId).slice(0, 8);
  if (upload === undefined) {
    if (offset > 0) throw new HttpError(400, "upload is missing");
    return new PartialBody(`${peerTag}-${randomUUID()}`, user, length);
  }
  if (!upload.startsWith(peerTag))
    throw new HttpError(421, "another peer has the earlier parts; send the request there, or start again");
  const body = waiting.get(upload);
  if (body?.user !== user || body.length !== length || offset > body.received) throw lostParts();
  return body;
}

export class PartialBody {
  readonly id: string;
  readonly user: string;
  readonly length: number;
  readonly chunks: Uint8Array[] = [];
  received = 0;
  readonly #upload: Upload;
  readonly #idleTimer: NodeJS.Timeout;
  #isDiscarded = false;
  /** Set while the budget has no memory for further bytes. */
  #pause: PromiseWithResolvers<void> | undefined;

  constructor(id: string, user: string, length: number) {
    this.id = id;
    this.user = user;
    this.length = length;
    this.#upload = uploads.begin(user, { resume: () => this.#resume(), refuse: () => this.discard() });
    this.#idleTimer = setTimeout(() => this.discard(), BODY_PARTS_IDLE_MS).unref();
  }

  /** Takes the bytes that begin at `position`. Resolves when more may be read. */
  async add(position: number, chunk: Uint8Array, signal: AbortSignal): Promise<void> {
    if (this.#isDiscarded) throw lostParts();
    if (position + chunk.length > this.length) throw new HttpError(400, "the parts are longer than length");
    const added = chunk.subarray(this.received - position);
    if (added.length === 0) return;
    this.chunks.push(added);
    this.received += added.length;
    this.#idleTimer.refresh();
    // The budget ignores small uploads, whose number is otherwise limited by their connections.
    if (this.#upload.grow(UPLOAD_SMALL_BYTES + this.received)) return;
    this.#pause ??= Promise.withResolvers();
    await unlessAborted(this.#pause.promise, signal).catch((error: unknown) => {
      // A sender could otherwise exceed the budget with one request after another.
      this.discard();
      throw error;
    });
  }

  /** Keeps the body for the next request. */
  keep(): void {
    if (this.#isDiscarded) throw lostParts();
    waiting.set(this.id, this);
  }

  /** Invariants 4 and 5. Gives the complete body to the request that will have this reply. */
  claim(pending: Promise<Reply>, prefix: string | undefined, signal: AbortSignal): void {
    this.#upload.complete();
    if (!waiting.delete(this.id)) throw lostParts();
    void pending.then((reply) => {
      const isUnfinished = reply.status === 401 || (signal.aborted && reply.status !== 200);
      if (isUnfinished && !this.#isDiscarded) return this.keep();
      this.discard();
      keepReply(this.id, { user: this.user, prefix, reply });
    });
  }

  discard(): void {
    this.#isDiscarded = true;
    this.chunks.length = 0;
    waiting.delete(this.id);
    clearTimeout(this.#idleTimer);
    this.#upload.release();
    this.#resume();
  }

  #resume(): void {
    this.#pause?.resolve();
    this.#pause = undefined;
  }
}

function keepReply(id: string, kept: Omit<KeptReply, "timer">): void {
  const { status, body } = kept.reply;
  if (status !== 200 || !(typeof body === "string" || body instanceof Uint8Array)) return;
  if (body.length > KEPT_REPLY_BYTES_MAX) return;
  if (replies.size === KEPT_REPLIES_MAX) forgetReply(replies.keys().next().value!);
  replies.set(id, { ...kept, timer: setTimeout(forgetReply, BODY_PARTS_IDLE_MS, id).unref() });
}

function forgetReply(id: string): void {
  clearTimeout(replies.get(id)?.timer);
  replies.delete(id);
}

function lostParts(): HttpError {
  return new HttpError(410, "the peer no longer has the earlier parts of this body; send it again from its start");
}
