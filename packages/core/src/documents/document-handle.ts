/**
 * A document handle: a live Y.Doc connected to the local replica. The replica treats it as a subscriber like any
 * browser, which attaches, sends edits and receives updates. Yjs cannot undo an applied edit, so when the replica
 * rejects one, the whole Y.Doc is replaced.
 *
 * Invariants
 * 1. Each Y.Doc instance gets a random client id that is never used again. Reusing an id after a lost commit is the one
 *    divergence that Yjs cannot heal.
 * 2. The `update` listener only queues. A listener that throws inside Yjs stops all further events of that Y.Doc.
 * 3. Every attachment has its own subscriber id, so effects for an earlier attachment are never misattributed.
 * 4. Every edit is either counted as committed or reported as lost, exactly once.
 */
import { YarrowError, assert } from "@yarrow/protocol";
import type { Incarnation, PeerId } from "@yarrow/protocol";
import { mergeUpdates } from "@yarrow/replica";
import type {
  Actor,
  Answer,
  Copies,
  Deliver,
  Event,
  Evict,
  Gap,
  RequestId,
  RoleRefusal,
  SubscriberId,
} from "@yarrow/replica";
import * as Y from "yjs";
import type { Awareness } from "y-protocols/awareness";
import { randomClientId } from "./client-id.ts";
import { evictedError } from "./evicted.ts";
import { EditAccount } from "./edit-account.ts";
import { clearTimeout, setTimeout } from "../base/time/background.ts";
import { COPIES_TIMEOUT_MS, REATTACH_MAX_MS, REATTACH_MIN_MS } from "../base/limits.ts";
import { HandleAwareness } from "./handle-awareness.ts";
import type { AwarenessHost } from "./handle-awareness.ts";
import type { HandleLike } from "./handles.ts";
import { checkOptionNames } from "../base/errors/known-options.ts";
import type { DocumentHandle } from "../api/documents.ts";
import type { Requests } from "../engine/requests.ts";
import { checkTimeout } from "./fresh-reads.ts";
import { refuseForeign } from "./yjs-module.ts";
import type { YjsModule } from "../api/options.ts";

/** Too few other peers acknowledged the edits in time. The edits are committed on this peer. */
export class CopiesMissingError extends YarrowError {
  override readonly name = "CopiesMissingError";
  readonly wanted: number;
  /** The peers that are known to hold the edits. */
  readonly reached: readonly PeerId[];
  constructor(message: string, wanted: number, reached: readonly PeerId[]) {
    super("YARROW_COPIES_MISSING", message, {
      hint:
        "The write is on this peer's disk, and replicates as soon as other peers are reachable. " +
        "To acknowledge writes without them, pass copies: 0 (--copies 0).",
    });
    this.wanted = wanted;
    this.reached = reached;
  }
}

/** The peer's services that a handle uses. */
export interface HandleHost {
  readonly requests: Requests;
  /** The copy of Yjs that creates new documents. */
  readonly yjs: () => YjsModule;
  /** False if nothing applies other content to its handles, so that they cannot refill a lost document. */
  readonly takesCopies?: boolean;
  submit(event: Event): void;
  committed(): Promise<void>;
  nextSubscriber(): SubscriberId;
  /** A consistency token for everything that this subscriber wrote. */
  token(subscriber: SubscriberId, name: string): string;
  /** How many other peers must commit an edit before it is acknowledged. */
  readonly copiesWanted: number;
  /** How long a committed edit waits for those peers if the call has no timeout. Undefined if there is no limit. */
  readonly copiesLimitMs?: number | undefined;
  /** Why the peer's role forbids its own writes, or a user's write to `name`. Undefined if it allows them. */
  refusal(name?: string): RoleRefusal | undefined;
  /** Whether the document of this name has all of the update. */
  holds(name: string, update: Uint8Array): boolean;
  /** Whether the peer currently rejects local changes. */
  readOnly(): boolean;
  /** Routes the effects for this subscriber id to the handle. */
  register(handle: HandleLike, subscriber: SubscriberId): void;
  unregister(handle: HandleLike, subscriber: SubscriberId): void;
  /** Opens a session without a socket, for awareness. */
  readonly openVirtual: AwarenessHost["openVirtual"];
  /** Reports an exception from the embedding program's listener, which must not stop the peer. */
  onListenerError(error: unknown, where: string): void;
}

type HandleState = "opening" | "attached" | "waiting" | "closed";

export class LiveDocument implements DocumentHandle {
  readonly name: string;
  /** Is called at once when the Y.Doc stops being the document, because it is replaced or the handle ends. */
  onLost: ((reason: Error) => void) | undefined;
  /** Is called before an update is applied to the Y.Doc. If it throws, the handle ends with that error. */
  admit: ((update: Uint8Array) => void) | undefined;
  /**
   * May build the first Y.Doc from the initial content, over several turns of the event loop. Once `isWanted` returns
   * false, its result is ignored. If it rejects, the handle ends with that error.
   */
  build: ((update: Uint8Array, isWanted: () => boolean) => Promise<Y.Doc> | undefined) | undefined;
  /** The updates that arrive until the initial content is there, if `build` is set. */
  #early: Uint8Array[] = [];
  readonly #host: HandleHost;
  readonly #listeners = new Set<(reason: Error) => void>();
  readonly #yjs: YjsModule;
  #doc: Y.Doc;
  /** The client id that the handle has chosen. An application may set another to write a template. */
  #client = 0;
  #incarnation: Incarnation = 0;
  #state: HandleState = "opening";
  #subscriber: SubscriberId;
  #opened: { readonly resolve: () => void; readonly reject: (reason: unknown) => void } | undefined;
  /** Edits of the current attachment. */
  readonly #edits = new EditAccount();
  /** Edits made while detached, which are submitted on the next attachment. */
  #held: Uint8Array[] = [];
  /** The first `edits` edits of the current attachment are known to be on `copies` other peers. */
  #confirmed = { edits: 0, copies: 0 };
  readonly #copyRequests = new Set<RequestId>();
  /** Set when edits were lost while no caller was waiting. The next `saved` rejects with it. */
  #refusal: Error | undefined;
  /** Why the Y.Doc was replaced. The listeners are notified once the new one has its content. */
  #replacement: Error | undefined;
  readonly #principal: string;
  readonly #by: Actor;
  /** Created on first use. */
  #awareness: HandleAwareness | undefined;
  #applying = false;
  /** The transaction of the update that is being applied. Its origin is no proof, because the program may use the same. */
  #remote: Y.Transaction | undefined;
  /** Set until the edits of a Y.Doc that the program has just destroyed are watched again. */
  #destruction: Promise<void> | undefined;
  #fruitless = 0;
  #retry: NodeJS.Timeout | undefined;

  constructor(host: HandleHost, name: string, principal: string, by: Actor) {
    this.#host = host;
    this.name = name;
    this.#principal = principal;
    this.#by = by;
    this.#yjs = host.yjs();
    this.#doc = this.#createDoc();
    this.#subscriber = this.#attach();
  }

  get doc(): Y.Doc {
    return this.#doc;
  }

  get awareness(): Awareness {
    if (this.#state === "closed") throw closedError(this.name);
    return (this.#awareness ??= new HandleAwareness(this.#host, this.name, this.#doc)).awareness;
  }

  get incarnation(): Incarnation {
    return this.#incarnation;
  }

  /**
   * Resolves when the initial content has arrived, and rejects if the document cannot be opened. Call once, right after
   * the constructor.
   */
  opened(signal: AbortSignal | undefined): Promise<void> {
    assert(this.#state === "opening" && this.#opened === undefined, "a handle must be opened only once");
    return new Promise((resolve, reject) => {
      const onAbort = (): void => this.#giveUp(signal?.reason);
      const settle = (done: () => void): void => {
        signal?.removeEventListener("abort", onAbort);
        this.#opened = undefined;
        done();
      };
      this.#opened = { resolve: () => settle(resolve), reject: (reason) => settle(() => reject(reason)) };
      if (signal?.aborted === true) onAbort();
      else signal?.addEventListener("abort", onAbort, { once: true });
    });
  }

  async saved(
    options: { readonly copies?: number; readonly timeoutMs?: number; readonly signal?: AbortSignal } = {},
  ): Promise<string> {
    checkOptionNames("handle.saved", options, ["copies", "timeoutMs", "signal"]);
    await this.#saved(options);
    return this.#host.token(this.#subscriber, this.name);
  }

  on(event: "replaced", listener: (reason: Error) => void): () => void {
    assert(event === "replaced", `a handle has no event ${event}`);
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async close(): Promise<void> {
    if (this.#state === "closed") return;
    this.#host.submit({ type: "detach", subscriber: this.#subscriber });
    // Earlier edits are queued ahead of the detachment, so this also waits for their commit.
    await this.#host.committed();
    this.end(closedError(this.name));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Closes the handle at once. Edits that it has submitted are still committed. */
  abandon(reason: Error = closedError(this.name)): void {
    if (this.#state === "closed") return;
    this.#host.submit({ type: "detach", subscriber: this.#subscriber });
    this.end(reason);
  }

  /** Ends the handle because it was closed or the peer stopped. Nothing can be saved afterwards. */
  end(reason: Error): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.onLost?.(reason);
    clearTimeout(this.#retry);
    this.#host.unregister(this, this.#subscriber);
    this.#rejectWaiters(reason);
    this.#awareness?.end();
    this.#doc.destroy();
    this.#opened?.reject(reason);
  }

  // Handlers for the replica's effects.

  answered(answer: Answer): void {
    this.#incarnation = answer.incarnation;
    const subscriber = this.#subscriber;
    const isWanted = (): boolean => this.#state === "opening" && this.#subscriber === subscriber;
    const building = isWanted() ? this.build?.(answer.update, isWanted) : undefined;
    if (building === undefined) {
      this.#applyRemote(answer.update);
      return this.#complete();
    }
    building.then(
      (doc) => {
        if (!isWanted()) return;
        this.#doc = this.#createDoc(doc);
        this.#complete();
      },
      (error: unknown) => {
        if (isWanted()) this.abandon(error as Error);
      },
    );
  }

  #complete(): void {
    // They are merged, because each transaction takes time for every client of the document.
    const early = this.#early.splice(0);
    if (early.length > 0 && this.#state !== "closed") this.#applyRemote(mergeUpdates(early));
    if (this.#state === "closed") return;
    this.#fruitless = 0;
    this.#state = "attached";
    this.#opened?.resolve();
    const replacement = this.#replacement;
    this.#replacement = undefined;
    if (replacement !== undefined) this.#notify(replacement);
  }

  delivered(deliver: Deliver): void {
    this.#incarnation = deliver.incarnation;
    if (this.#state === "opening" && this.build !== undefined) this.#early.push(deliver.update);
    else this.#applyRemote(deliver.update);
  }

  committed(edits: number, waits: boolean): void {
    this.#edits.committed(edits, waits);
  }

  confirmed(edits: number): void {
    this.#edits.confirmed(edits);
  }

  /** An edit depends on content that the replica lacks, so send everything that it is missing. */
  asked(gap: Gap): void {
    this.#edit(this.#yjs.encodeStateAsUpdate(this.#doc, gap.stateVector));
  }

  rebound(incarnation: Incarnation): void {
    this.#incarnation = incarnation;
  }

  evicted(evict: Evict): void {
    if (this.#state === "opening" && evict.reason === "deleted") {
      // The document was deleted while it was being opened. The caller has not seen it yet, so attach again.
      this.#host.unregister(this, this.#subscriber);
      this.#retire();
      this.#early = [];
      this.#subscriber = this.#attach();
      return;
    }
    this.#replace(evictedError(this.name, evict));
  }

  // Private

  async #saved(options: {
    readonly copies?: number;
    readonly timeoutMs?: number;
    readonly signal?: AbortSignal;
  }): Promise<void> {
    const { copies, timeoutMs, signal } = options;
    if (copies !== undefined && !(Number.isInteger(copies) && copies >= 0)) {
      throw new YarrowError("YARROW_CONFIG_INVALID", `copies must be a whole number of at least 0, not ${copies}`);
    }
    if (timeoutMs !== undefined) checkTimeout(timeoutMs);
    signal?.throwIfAborted();
    if (this.#isInTransaction) await this.#checkSilenced();
    if (this.#destruction !== undefined) await this.#destruction;
    if (this.#state === "closed") throw closedError(this.name);
    if (this.#refusal !== undefined) {
      const refusal = this.#refusal;
      this.#refusal = undefined;
      throw refusal;
    }
    const stray = [...this.#doc.subdocs].find((part) => this.#isStray(part));
    if (stray !== undefined) throw strayError(this.name, stray.guid);
    if (copies === undefined) {
      const { copiesWanted: wanted, copiesLimitMs } = this.#host;
      const limitMs = timeoutMs ?? copiesLimitMs;
      const where = `${wanted} other ${wanted === 1 ? "peer" : "peers"}`;
      const late = (): Error =>
        new CopiesMissingError(`${this.name}: not on ${where} within ${limitMs} ms`, wanted, []);
      const edits = this.#edits.sent;
      // The peer's limit is for other peers, so it must not run while the own disk is slow.
      if (limitMs !== timeoutMs) await this.#edits.reach("committed", { signal, late });
      return this.#edits.reach("saved", { signal, timeoutMs: limitMs, late, edits });
    }
    await this.#edits.reach("committed", { signal, late: () => closedError(this.name) });
    // Skip the wait if the copies were already confirmed or nothing was written.
    const known = this.#edits.sent === this.#confirmed.edits ? this.#confirmed.copies : 0;
    if (this.#edits.sent > 0 && copies > known) await this.#copied(copies, timeoutMs ?? COPIES_TIMEOUT_MS, signal);
  }

  #createDoc(doc: Y.Doc = new this.#yjs.Doc()): Y.Doc {
    const yjs = this.#yjs;
    doc.clientID = this.#client = randomClientId();
    doc.on("beforeTransaction", (transaction) => {
      refuseForeign(yjs, doc, transaction);
      if (this.#applying) this.#remote ??= transaction;
    });
    doc.on("update", (update: Uint8Array, _origin: unknown, _doc: Y.Doc, transaction: Y.Transaction) => {
      if (transaction !== this.#remote && !this.#isCleanup(update)) this.#edit(update);
    });
    doc.on("destroy", () => this.#destroyed(doc));
    return doc;
  }

  /**
   * Applying a remote update can make Yjs remove redundant formatting in an edit of its own. That edit must not be sent
   * to a read-only peer: the peer would reject it, the document would be reloaded, and Yjs would make the same edit
   * again.
   */
  #isCleanup(update: Uint8Array): boolean {
    return this.#applying && this.#host.readOnly() && Y.decodeUpdate(update).structs.length === 0;
  }

  /** Whether a subdocument has content that nothing stores. Every provider listens for updates. */
  #isStray(part: Y.Doc): boolean {
    if (part.store.clients.size === 0 || part._observers.has("update") || part._observers.has("updateV2")) return false;
    return !this.#host.holds(part.guid, this.#yjs.encodeStateAsUpdate(part));
  }

  #edit(update: Uint8Array): void {
    this.#edits.add();
    if (this.#state === "waiting") this.#held.push(update);
    else this.#submit(update);
  }

  #submit(update: Uint8Array): void {
    const { clients } = this.#doc.store;
    const ownClient = clients.size === 1 && clients.has(this.#client) ? this.#client : undefined;
    this.#host.submit({
      type: "edit",
      ownClient,
      subscriber: this.#subscriber,
      update,
      by: this.#by,
      principal: this.#principal,
    });
  }

  #attach(): SubscriberId {
    const subscriber = this.#host.nextSubscriber();
    this.#host.register(this, subscriber);
    const stateVector = this.#yjs.encodeStateVector(this.#doc);
    this.#host.submit({
      type: "attach",
      subscriber,
      name: this.name,
      stateVector,
      countsCopies: true,
      mayBringMore: this.#host.takesCopies !== false,
    });
    return subscriber;
  }

  #applyRemote(update: Uint8Array): void {
    try {
      this.admit?.(update);
    } catch (error) {
      return this.abandon(error as Error);
    }
    this.#applying = true;
    try {
      this.#yjs.applyUpdate(this.#doc, update, this);
    } catch (error) {
      this.#host.onListenerError(error, `a listener of document ${this.name}`);
    } finally {
      this.#applying = false;
      this.#remote = undefined;
    }
    if (this.#isInTransaction) void this.#checkSilenced();
  }

  /** Whether a transaction has begun, and Yjs has yet to call all its observers and listeners. */
  get #isInTransaction(): boolean {
    return this.#doc._transactionCleanups.length > 0;
  }

  /**
   * Replaces the Y.Doc if a listener of the program threw inside Yjs, which then never ends the transaction and emits no
   * more events. A running transaction looks the same, so the check waits for a microtask, in which none can run.
   */
  async #checkSilenced(): Promise<void> {
    await Promise.resolve();
    if (this.#state === "closed" || !this.#isInTransaction) return;
    const message = `a listener of document ${this.name} threw, after which Yjs reports no more edits`;
    this.#host.submit({ type: "detach", subscriber: this.#subscriber });
    this.#refusal ??= new YarrowError("YARROW_UPDATE_INVALID", message);
    this.#replace(this.#refusal);
  }

  #replace(reason: Error): void {
    if (this.#state === "closed") return;
    if (this.#state === "opening") {
      this.end(reason);
      return;
    }
    this.onLost?.(reason);
    if (this.#edits.unheard) this.#refusal ??= reason;
    this.#rejectWaiters(reason);
    this.#host.unregister(this, this.#subscriber);
    this.#replacement = reason;
    this.#retire();
    this.#edits.restart();
    this.#confirmed = { edits: 0, copies: 0 };
    this.#held = [];
    // The first reattachment is immediate. Repeated evictions without an answer back off exponentially.
    const waitMs = Math.min(REATTACH_MAX_MS, REATTACH_MIN_MS * 2 ** (this.#fruitless - 1));
    this.#fruitless += 1;
    this.#state = "waiting";
    if (this.#fruitless === 1) this.#attachAgain();
    else this.#retry = setTimeout(() => this.#attachAgain(), waitMs);
  }

  #attachAgain(): void {
    this.#subscriber = this.#attach();
    this.#state = "attached";
    for (const update of this.#held.splice(0)) this.#submit(update);
  }

  /** Replaces the Y.Doc with a new one. Later edits to the old one are lost, and the next `saved` reports that. */
  #retire(): void {
    const old = this.#doc;
    this.#startOver();
    old.destroy();
    this.#noticeEdits(old);
  }

  #startOver(): void {
    this.#doc = this.#createDoc();
    this.#awareness = this.#awareness?.moveTo(this.#doc);
  }

  #noticeEdits(old: Y.Doc): void {
    old.on("update", () => (this.#refusal ??= replacedError(this.name)));
  }

  /**
   * Recovers when the program destroys the Y.Doc, as editors do on unmount. Yjs reports no edits of a destroyed
   * document.
   */
  #destroyed(doc: Y.Doc): void {
    if (doc !== this.#doc || this.#state === "closed") return;
    this.#startOver();
    this.#applyRemote(this.#yjs.encodeStateAsUpdate(doc));
    // Yjs removes all listeners after the destroy event, so add this one afterwards.
    const before = Y.snapshot(doc);
    this.#destruction = Promise.resolve().then(() => {
      this.#destruction = undefined;
      if (!Y.equalSnapshots(before, Y.snapshot(doc))) this.#refusal ??= replacedError(this.name);
      this.#noticeEdits(doc);
    });
    this.#notify(new YarrowError("YARROW_UPDATE_INVALID", `the Y.Doc of document ${this.name} was destroyed`));
  }

  async #copied(copies: number, timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const subscriber = this.#subscriber;
    const edits = this.#edits.sent;
    let id: RequestId | undefined;
    const asked = this.#host.requests.ask<Copies>(
      (request) => ({ type: "await-copies", request, subscriber, copies, timeoutMs }),
      { signal, onStart: (request) => this.#copyRequests.add((id = request)) },
    );
    const answer = await asked.finally(() => this.#copyRequests.delete(id ?? -1));
    const { failure, reached } = answer;
    if (failure === undefined) {
      if (subscriber === this.#subscriber) this.#confirmed = { edits, copies: reached.length };
      return;
    }
    const why = `after ${timeoutMs} ms (${failure.detail})`;
    if (failure.code === "YARROW_COPIES_MISSING") throw this.#copiesMissing(copies, reached, why);
    throw new YarrowError(failure.code, `${this.name}: ${reached.length} of ${copies} copies ${why}`);
  }

  #copiesMissing(wanted: number, reached: readonly PeerId[], why: string): CopiesMissingError {
    return new CopiesMissingError(`${this.name}: ${reached.length} of ${wanted} copies ${why}`, wanted, reached);
  }

  #rejectWaiters(reason: Error): void {
    this.#edits.rejectAll(reason);
    for (const request of [...this.#copyRequests]) this.#host.requests.fail(request, reason);
  }

  #giveUp(reason: unknown): void {
    this.#opened?.reject(reason);
    this.abandon();
  }

  #notify(reason: Error): void {
    for (const listener of [...this.#listeners]) {
      try {
        listener(reason);
      } catch (error) {
        this.#host.onListenerError(error, `a "replaced" listener of document ${this.name}`);
      }
    }
  }
}

function closedError(name: string): YarrowError {
  return new YarrowError("YARROW_PEER_CLOSED", `document ${name} is closed`);
}

function strayError(name: string, guid: string): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", `document ${name}: the content of subdocument ${guid} is not saved`, {
    hint: "Store it first, with `await peer.importUpdate(subdocument.guid, Y.encodeStateAsUpdate(subdocument))`.",
  });
}

function replacedError(name: string): YarrowError {
  return new YarrowError(
    "YARROW_UPDATE_INVALID",
    `document ${name}: an edit was made on a Y.Doc that had been replaced`,
    {
      hint: "Read `handle.doc` again after the `replaced` event.",
    },
  );
}
