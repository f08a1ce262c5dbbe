/**
 * Decides when the automatic policy requires a copy: while a writer is linked, and from the first link with a lasting
 * writer until the process ends. Ephemeral writers come and go, so their absence is normal. That of a lasting one is an
 * outage.
 *
 * A writer counts only after its initial sync, because it cannot confirm edits of documents that it still lacks. It does
 * not announce the end of that sync to a peer that has data, so equality and its health report stand for that too.
 */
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
  #hasMetLasting = false;

  constructor(parts: ExpectedWriterParts) {
    this.#parts = parts;
  }

  equal(link: Link): void {
    this.#foundEqual.add(link);
    this.#hasMetLasting ||= this.#counts(link) && !link.isEphemeral;
  }

  /** Whether a writer is expected now. Call it in every step, so that no link goes unnoticed. */
  check(): boolean {
    if (this.#hasMetLasting) return true;
    const writers = this.#parts.links.open().filter((link) => this.#counts(link));
    this.#hasMetLasting = writers.some((link) => !link.isEphemeral);
    return writers.length > 0;
  }

  #counts(link: Link): boolean {
    const { filling, sites } = this.#parts;
    if (link.hello?.role !== "writer") return false;
    if (this.#foundEqual.has(link) || filling.isCompleteAt(link)) return true;
    return sites.list.get(link.peerId)?.report?.state === "ready";
  }
}
