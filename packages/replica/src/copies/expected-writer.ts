/**
 * Decides when the automatic policy requires a copy: while a writer is linked, and while a lasting writer that has been
 * linked is away. Ephemeral writers come and go, so their absence is normal. That of a lasting one is an outage, until it
 * is demoted or leaves the list of sites. Every awaited writer is thus one that the operator can see and forget.
 *
 * A writer counts only after its initial sync, because it cannot confirm edits of documents that it still lacks. It does
 * not announce the end of that sync to a peer that has data, so equality and its health report stand for that too.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Filling } from "../phase/filling.ts";
import type { Sites } from "../sites/sites.ts";

export interface ExpectedWriterParts {
  readonly links: Links;
  readonly filling: Pick<Filling, "isCompleteAt">;
  readonly sites: Pick<Sites, "list">;
}

export class ExpectedWriter {
  readonly #parts: ExpectedWriterParts;
  readonly #foundEqual = new WeakSet<Link>();
  /** The latest link of each awaited writer. */
  readonly #lasting = new Map<PeerId, Link>();

  constructor(parts: ExpectedWriterParts) {
    this.#parts = parts;
  }

  equal(link: Link): void {
    this.#foundEqual.add(link);
    this.check();
  }

  /** Whether a writer is expected now. Call it in every step, so that no link goes unnoticed. */
  check(): boolean {
    const { links, sites } = this.#parts;
    const open = links.open();
    for (const link of open) this.#note(link);
    for (const [peerId, link] of this.#lasting)
      if (link.endedAsFollower || sites.list.get(peerId) === undefined) this.#lasting.delete(peerId);
    return this.#lasting.size > 0 || open.some((link) => link.hello?.role === "writer" && this.#hasSynced(link));
  }

  #note(link: Link): void {
    const peerId = link.peerId!;
    if (link.hello?.role !== "writer" || link.isEphemeral) this.#lasting.delete(peerId);
    // A writer with a new disk replaces its former self in the list before it has synced, which must not end the wait.
    else if (this.#lasting.size > 0 || this.#hasSynced(link)) this.#lasting.set(peerId, link);
  }

  #hasSynced(link: Link): boolean {
    const { filling, sites } = this.#parts;
    if (this.#foundEqual.has(link) || filling.isCompleteAt(link)) return true;
    return sites.list.get(link.peerId)?.report?.state === "ready";
  }
}
