/**
 * The registry of a peer's open document handles. It routes the replica's effects to them by subscriber id and by name.
 */
import type { Effect, SubscriberId, Transition } from "@yarrow/replica";
import type { LiveDocument } from "./document-handle.ts";

/** A subscriber in this registry: a live document, or a one-off write that acts as one. */
export type HandleLike = Pick<
  LiveDocument,
  "name" | "answered" | "delivered" | "confirmed" | "asked" | "evicted" | "rebound" | "end"
> & { committed(edits: number, waits: boolean, transition?: Transition): void };

export class Handles {
  readonly #bySubscriber = new Map<SubscriberId, HandleLike>();
  readonly #byName = new Map<string, Set<HandleLike>>();
  #endedBy: Error | undefined;

  get size(): number {
    return this.#bySubscriber.size;
  }

  /** After `endAll`, no effect will reach the handle, so it is ended as soon as its caller has set it up. */
  register(handle: HandleLike, subscriber: SubscriberId): void {
    const reason = this.#endedBy;
    if (reason !== undefined) return queueMicrotask(() => handle.end(reason));
    this.#bySubscriber.set(subscriber, handle);
    this.#byName.getOrInsertComputed(handle.name, () => new Set()).add(handle);
  }

  unregister(handle: HandleLike, subscriber: SubscriberId): void {
    this.#bySubscriber.delete(subscriber);
    const sameName = this.#byName.get(handle.name);
    sameName?.delete(handle);
    if (sameName?.size === 0) this.#byName.delete(handle.name);
  }

  /** Dispatches an effect to its handles. Effects for other subscribers, such as browser sessions, are ignored. */
  perform(effect: Effect): void {
    switch (effect.type) {
      case "answer":
        this.#bySubscriber.get(effect.subscriber)?.answered(effect);
        return;
      case "deliver":
        for (const handle of [...(this.#byName.get(effect.name) ?? [])]) handle.delivered(effect);
        return;
      case "saved":
        this.#bySubscriber.get(effect.subscriber)?.committed(effect.edits, effect.waits === true, effect.transition);
        return;
      case "confirmed":
        this.#bySubscriber.get(effect.subscriber)?.confirmed(effect.edits);
        return;
      case "gap":
        this.#bySubscriber.get(effect.subscriber)?.asked(effect);
        return;
      case "evict":
        this.#bySubscriber.get(effect.subscriber)?.evicted(effect);
        return;
      case "rebound":
        for (const handle of this.#byName.get(effect.name) ?? []) handle.rebound(effect.incarnation);
        return;
      default:
        // Handles need no echo, because `saved` acknowledges their edits.
        return;
    }
  }

  /** Ends the handles of the documents for which `reasonFor` returns an error, and returns their subscribers. */
  endSome(reasonFor: (name: string) => Error | undefined): SubscriberId[] {
    return [...this.#bySubscriber].flatMap(([subscriber, handle]) => {
      const reason = reasonFor(handle.name);
      if (reason !== undefined) handle.end(reason);
      return reason === undefined ? [] : [subscriber];
    });
  }

  endAll(reason: Error): void {
    this.#endedBy ??= reason;
    for (const handle of [...this.#bySubscriber.values()]) handle.end(reason);
    this.#bySubscriber.clear();
    this.#byName.clear();
  }
}
