/**
 * One edit of the writer, without a live Y.Doc. It attaches to the replica as an ordinary subscriber with the state that the
 * edit is based on, submits the edit, and detaches.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { Answer, Basis, Copies, Evict, Sender, SubscriberId, Transition } from "@yarrow/replica";
import { CopiesMissingError } from "./document-handle.ts";
import type { HandleHost } from "./document-handle.ts";
import { evictedError } from "./evicted.ts";
import type { HandleLike } from "./handles.ts";
import { TIMER_MS_MAX } from "../engine/loop.ts";
import { COPIES_TIMEOUT_MS } from "../base/limits.ts";
import type { Acting } from "./actor.ts";

export interface Edit {
  readonly update: Uint8Array;
  /** The incarnation that the edit is based on. Undefined lets the replica infer it from the state vector. */
  readonly incarnation: Incarnation | undefined;
  readonly stateVector: Uint8Array;
  /** Called once the edit is committed on this peer, which may be long before other peers have it. */
  readonly onCommitted?: () => void;
  /** Set if the update may include other users' edits. */
  readonly sender?: Sender | undefined;
  /** The content is already stored here under another name, so the size limit does not apply. */
  readonly isStored?: boolean;
  /** The fingerprint of the state that the edit was computed from. On that state, it needs no search for conflicts. */
  readonly madeOn?: string | undefined;
  /** What the author has seen, if the edit may change words. Changes that cross it are then examined. */
  readonly basis?: Basis | undefined;
  /** A removed block may have had content that no editor could show, so `madeOn` then proves nothing to other peers. */
  readonly removesBlocks?: boolean | undefined;
  /** The sender has its content from a peer, so the edit never begins a different document. */
  readonly wasSynced?: boolean | undefined;
  /** The Yjs client id of a new document's creator. Every peer that gets the edit derives the same origin from it. */
  readonly ownClient?: number | undefined;
  /** The peer repeats a user's earlier write by itself, which it may still do while it prepares its demotion. */
  readonly isRepeat?: boolean | undefined;
  /** The edit is checked like any other, but not applied. */
  readonly isTrial?: boolean | undefined;
  /** Asks for the outcome's `transition`. */
  readonly wantsTransition?: boolean | undefined;
}

/** `moved`: the document was deleted or recreated before the edit was applied, or while it waited for copies. */
export type Outcome =
  | { readonly state: "saved"; readonly token: string; readonly transition?: Transition | undefined }
  | { readonly state: "moved"; readonly detail: string };

/** How far the write has come, which determines the error on a timeout. */
type Progress = "attaching" | "written" | "committed";

interface Settle {
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (reason: unknown) => void;
}

export class SingleEdit implements HandleLike {
  readonly name: string;
  readonly #host: HandleHost;
  readonly #edit: Edit;
  readonly #options: Acting;
  readonly #subscriber: SubscriberId;
  readonly #settle: Settle;
  #timer: NodeJS.Timeout | undefined;
  #progress: Progress = "attaching";
  #transition: Transition | undefined;
  readonly #onAbort = (): void => this.#giveUp(this.#options.signal?.reason);

  private constructor(host: HandleHost, edit: Edit & { readonly name: string }, options: Acting, settle: Settle) {
    this.name = edit.name;
    this.#host = host;
    this.#edit = edit;
    this.#options = options;
    this.#settle = settle;
    this.#subscriber = host.nextSubscriber();
    host.register(this, this.#subscriber);
    const { name, stateVector } = edit;
    host.submit({
      type: "attach",
      subscriber: this.#subscriber,
      name,
      stateVector,
      countsCopies: true,
      writesOnly: true,
    });
    const { timeoutMs, signal } = options;
    signal?.addEventListener("abort", this.#onAbort, { once: true });
    this.#limit(timeoutMs);
  }

  /** See `Writer.submit`. */
  static write(host: HandleHost, edit: Edit & { readonly name: string }, options: Acting): Promise<Outcome> {
    return new Promise((resolve, reject) => new SingleEdit(host, edit, options, { resolve, reject }));
  }

  answered(answer: Answer): void {
    const { update, incarnation, sender, basis } = this.#edit;
    if (incarnation !== undefined && answer.incarnation !== incarnation) {
      return this.#leave({ state: "moved", detail: "the document was deleted or recreated in the meantime" });
    }
    this.#progress = "written";
    const { principal = "", expects, by } = this.#options;
    const { ownClient, wasSynced, isStored, madeOn, removesBlocks, isRepeat, isTrial, wantsTransition } = this.#edit;
    const rules = { ownClient, wasSynced, isStored, madeOn, removesBlocks, isRepeat, isTrial, wantsTransition };
    const edit = {
      type: "edit",
      subscriber: this.#subscriber,
      update,
      by,
      principal,
      sender,
      basis,
      ...rules,
    } as const;
    this.#host.submit(expects === undefined ? edit : { ...edit, expects });
  }

  /** `waits` is true while the edit is on fewer other peers than the durability setting requires. */
  committed(_edits: number, waits: boolean, transition?: Transition): void {
    this.#progress = "committed";
    this.#transition = transition;
    this.#edit.onCommitted?.();
    if (this.#options.copies !== undefined) void this.#copied(this.#options.copies);
    else if (waits) this.#limit(this.#host.copiesLimitMs);
    else this.#succeed();
  }

  confirmed(): void {
    if (this.#options.copies === undefined) this.#succeed();
  }

  evicted(evict: Evict): void {
    this.#end();
    const { reason, detail } = evict;
    if (reason === "deleted" || reason === "stale") this.#settle.resolve({ state: "moved", detail });
    else this.#settle.reject(evictedError(this.name, evict));
  }

  end(reason: Error): void {
    this.#end();
    this.#settle.reject(reason);
  }

  /**
   * A one-off write has nothing more to send. If the edit has missing dependencies, it waits for other peers to supply
   * them.
   */
  asked(): void {}

  delivered(): void {}

  rebound(): void {}

  /** The first limit applies. */
  #limit(timeoutMs: number | undefined): void {
    if (timeoutMs === undefined || this.#timer !== undefined) return;
    this.#timer = setTimeout(() => this.#giveUp(this.#late(timeoutMs)), Math.min(timeoutMs, TIMER_MS_MAX));
  }

  #succeed(): void {
    this.#leave({ state: "saved", token: this.#host.token(this.#subscriber, this.name), transition: this.#transition });
  }

  async #copied(copies: number): Promise<void> {
    const { timeoutMs = COPIES_TIMEOUT_MS, signal } = this.#options;
    const subscriber = this.#subscriber;
    try {
      const { failure, reached } = await this.#host.requests.ask<Copies>(
        (request) => ({ type: "await-copies", request, subscriber, copies, timeoutMs }),
        { signal },
      );
      if (failure === undefined) return this.#succeed();
      const detail = `${this.name}: ${reached.length} of ${copies} copies after ${timeoutMs} ms (${failure.detail})`;
      this.#giveUp(new CopiesMissingError(detail, copies, reached));
    } catch (error) {
      this.#giveUp(error);
    }
  }

  #leave(outcome: Outcome): void {
    this.#detach();
    this.#settle.resolve(outcome);
  }

  #giveUp(reason: unknown): void {
    this.#detach();
    this.#settle.reject(reason);
  }

  #detach(): void {
    this.#end();
    this.#host.submit({ type: "detach", subscriber: this.#subscriber });
  }

  #end(): void {
    clearTimeout(this.#timer);
    this.#options.signal?.removeEventListener("abort", this.#onAbort);
    this.#host.unregister(this, this.#subscriber);
  }

  #late(timeoutMs: number): YarrowError {
    const wanted = this.#options.copies ?? this.#host.copiesWanted;
    switch (this.#progress) {
      case "committed": {
        const where = `${wanted} other ${wanted === 1 ? "peer" : "peers"}`;
        const message = `${this.name}: committed here, but not on ${where} within ${timeoutMs} ms`;
        return new CopiesMissingError(message, wanted, []);
      }
      case "written":
        return new YarrowError("YARROW_TIMEOUT", `${this.name}: not known to be committed within ${timeoutMs} ms`, {
          hint: "The write may still take effect. Check the document before you try again.",
        });
      case "attaching":
        return new YarrowError("YARROW_TIMEOUT", `${this.name}: nothing was written within ${timeoutMs} ms`);
    }
  }
}
