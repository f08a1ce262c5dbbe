/**
 * The links whose revocations could not be committed, usually because the disk is full. The sender does not know, so
 * all further changes from such a link fail in the same way. The link then ends, and the next one compares again.
 */
import type { YarrowError } from "@yarrow/protocol";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";

/** How long such a link stays, so that a peer with a full disk can still send its own changes. Slow lines get longer. */
const LINGER_MS = 5_000;

export class UnstoredRevocations {
  readonly #links: Links;
  /** Also for links that have ended, whose streamed documents may still be queued. */
  readonly #errors = new WeakMap<Link, YarrowError>();
  readonly #endsAt = new Map<Link, number>();

  constructor(links: Links) {
    this.#links = links;
  }

  add(senders: readonly Link[], error: YarrowError, now: number): void {
    // A document that always fails would keep its links down. The quarantine reports it.
    if (error.code === "YARROW_DOCUMENT_QUARANTINED") return;
    for (const link of senders) {
      if (this.has(link)) continue;
      this.#errors.set(link, error);
      this.#endsAt.set(link, now + link.line.silentMs(LINGER_MS));
    }
  }

  has(link: Link): boolean {
    return this.#errors.has(link);
  }

  /** Why a change must be neither committed nor forwarded; undefined if it may be. */
  failureOf({ senders, dirty, forwards }: StagedChange): YarrowError | undefined {
    if (!dirty && forwards.length === 0) return undefined;
    const sender = senders.find((link) => this.has(link));
    return sender && this.#errors.get(sender);
  }

  wake(now: number): void {
    for (const [link, endsAt] of this.#endsAt) {
      if (now < endsAt) continue;
      this.#endsAt.delete(link);
      const { code, message } = this.#errors.get(link)!;
      this.#links.refuse(link, code, `could not store a revocation: ${message}`, now);
    }
  }

  nextDeadline(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const endsAt of this.#endsAt.values()) next = Math.min(next, endsAt);
    return next;
  }
}
