/**
 * Resumes an update whose transfer was interrupted. The receiver keeps the bytes that arrived, and lists them in `kept`
 * on its next link to that peer. When a round reaches the document, the sender sends only the `remainder`.
 *
 * An edit changes the bytes of a document's difference, so the sender retains the interrupted update too, and finishes
 * that one first. An old update is always safe to apply. A sender that has lost it can still resume if the document has
 * not changed.
 *
 * Invariants
 * 1. The sender resumes only an update that begins with the kept bytes, which it checks by their hash.
 * 2. Kept bytes are never stored, shown or forwarded. The joined update is validated like any other.
 * 3. The round asks for the document again after a remainder, so nothing depends on either cache.
 * 4. Neither cache holds content of an incarnation that has ended here.
 */
import { digest as sha256 } from "lib0/hash/sha256";
import type {
  DocumentDifference,
  Incarnation,
  Kept,
  KeptUpdate,
  PartialUpdate,
  PeerId,
  Remainder,
} from "@yarrow/protocol";
import { decodePartial, equalBytes, KEPT_UPDATES_MAX, YarrowError } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";
import type { Store } from "../store.ts";
import type { CachedUpdate } from "./update-cache.ts";
import { UpdateCache } from "./update-cache.ts";

/** A smaller update is sent again from its start. */
const RESUMED_BYTES_MIN = 1024;

type Identity = Pick<CachedUpdate, "name" | "incarnation" | "total">;

export class Resumption {
  readonly #store: Store;
  readonly #open = new Map<PeerId, Link>();
  readonly #movedAt = (peerId: PeerId): number => this.#open.get(peerId)?.pieceAt ?? Number.NEGATIVE_INFINITY;
  readonly #received = new UpdateCache(this.#movedAt);
  readonly #sent = new UpdateCache(this.#movedAt);
  /** What this peer and the other one listed as kept on each link. */
  readonly #ours = new WeakMap<Link, readonly KeptUpdate[]>();
  readonly #theirs = new WeakMap<Link, Map<string, KeptUpdate>>();

  constructor(store: Store) {
    this.#store = store;
  }

  linkOpened(link: Link): void {
    this.#open.set(link.peerId!, link);
    if (!link.feedsUs) return;
    const updates = this.#received.of(link.peerId!).map((update) => describe(update, this.#received.bytesOf(update)));
    this.#ours.set(link, updates);
    if (updates.length > 0) link.send({ type: "kept", updates });
  }

  linkEnded(link: Link): void {
    const peerId = link.announced?.peerId;
    if (peerId === undefined) return;
    if (this.#open.get(peerId) === link) this.#open.delete(peerId);
    for (const update of [...this.#sent.of(peerId), ...this.#received.of(peerId)])
      update.activeAt = Math.max(update.activeAt, link.pieceAt);
  }

  /** Keeps the beginning of the update that a link was receiving when it ended. */
  keep(link: Link, update: PartialUpdate, now: number): void {
    if (!this.#isResumable(update)) return;
    const peerId = link.peerId!;
    const { name, incarnation, total, source } = update;
    const earlier = this.#received.of(peerId).find((one) => one.name === name);
    // A live edit probably depends on the earlier update, whereas a difference includes it.
    if (earlier !== undefined && source === "broadcast") return;
    const bytes = source === "remainder" ? this.#join(link, this.#listed(link, update), update.bytes) : update.bytes;
    if (bytes === undefined) return;
    if (bytes.length > (earlier?.arrived ?? 0)) link.progressAt = now;
    if (earlier !== undefined) this.#received.delete(earlier);
    this.#received.add({ peerId, name, incarnation, total, arrived: bytes.length, activeAt: now }, bytes, now);
    for (const oldest of this.#received.of(peerId).slice(0, -KEPT_UPDATES_MAX)) this.#received.delete(oldest);
  }

  /** Returns the whole update, or undefined if its beginning is no longer kept. Throws YARROW_FRAME_INVALID. */
  complete(link: Link, remainder: Remainder): DocumentDifference | undefined {
    const { name, incarnation, fence, offset, bytes } = remainder;
    const listed = this.#listed(link, { ...remainder, total: offset + bytes.length });
    if (listed === undefined) {
      const detail = `a remainder of ${bytes.length} bytes at offset ${offset} fits no update that this peer has kept`;
      throw new YarrowError("YARROW_FRAME_INVALID", detail);
    }
    const update = this.#join(link, listed, bytes);
    return update && { name, incarnation, fence, update, summary: undefined };
  }

  /** Retains the updates that a link was sending when it ended. That of a remainder is retained already. */
  retain(link: Link, now: number): void {
    const { peerId } = link.announced!;
    for (const update of link.outgoing.unfinished.flatMap(decodePartial)) {
      if (update.source === "remainder" || !this.#isResumable(update)) continue;
      const { name, incarnation, total, bytes } = update;
      this.#sent.add({ peerId, name, incarnation, total, arrived: 0, activeAt: now }, bytes, now);
    }
  }

  takeKept(link: Link, { updates }: Kept, now: number): void {
    if (this.#theirs.has(link)) return;
    const theirs = new Map(updates.map((update) => [update.name, update]));
    this.#theirs.set(link, theirs);
    for (const update of this.#sent.of(link.peerId!)) {
      const kept = theirs.get(update.name);
      if (kept?.total !== update.total) this.#sent.delete(update);
      else if (kept.length > update.arrived) {
        update.arrived = kept.length;
        update.activeAt = now;
        link.progressAt = now;
      }
    }
  }

  /** How many bytes the other peer lacks of an update that it has kept for this document, if it has kept one. */
  missingBytes(link: Link, name: string): number | undefined {
    const kept = this.#theirs.get(link)?.get(name);
    return kept && Math.max(0, kept.total - kept.length);
  }

  /** Returns a remainder to send in place of the difference, at most once for each link and document. */
  resume(link: Link, { name, incarnation, fence, update }: DocumentDifference, now: number): Remainder | undefined {
    const { peerId } = link;
    const kept = this.#theirs.get(link)?.get(name);
    if (kept === undefined || peerId === undefined) return undefined;
    this.#theirs.get(link)!.delete(name);
    // A smaller difference means that the other peer has received the update by another route.
    if (kept.incarnation !== incarnation || update.length <= kept.total - kept.length) return undefined;
    let whole = find(this.#sent, peerId, kept)?.bytes;
    if (whole === undefined) {
      const current = { name, incarnation, total: update.length };
      if (!isSame(current, kept) || !beginsWith(update, kept)) return undefined;
      whole = update;
      if (this.#isResumable({ ...current, bytes: update }))
        this.#sent.add({ ...current, peerId, arrived: kept.length, activeAt: now }, update, now);
    }
    return { type: "remainder", name, incarnation, fence, offset: kept.length, bytes: whole.subarray(kept.length) };
  }

  equal(link: Link): void {
    this.#theirs.get(link)?.clear();
    for (const cache of [this.#received, this.#sent]) for (const update of cache.of(link.peerId!)) cache.delete(update);
  }

  /** Call when a document has been created, deleted or erased. */
  moved(name: string, incarnation: Incarnation): void {
    this.#received.deleteBefore(name, incarnation);
    this.#sent.deleteBefore(name, incarnation);
  }

  #isResumable({ name, incarnation, total, bytes }: Identity & { readonly bytes: Uint8Array }): boolean {
    if (total < RESUMED_BYTES_MIN || bytes.length === 0) return false;
    return incarnation >= (this.#store.readDocument(name)?.incarnation ?? 0);
  }

  /** The entry of our `kept` message that a remainder continues. */
  #listed(link: Link, { name, incarnation, offset, total }: Omit<PartialUpdate, "source">): KeptUpdate | undefined {
    const kept = this.#ours.get(link)?.find((one) => one.name === name);
    return kept?.incarnation === incarnation && kept.length === offset && kept.total === total ? kept : undefined;
  }

  /** Takes the kept bytes out of the cache, and appends `more`. Another link may have replaced them meanwhile. */
  #join(link: Link, listed: KeptUpdate | undefined, more: Uint8Array): Uint8Array | undefined {
    if (listed === undefined) return undefined;
    const kept = find(this.#received, link.peerId!, listed);
    if (kept === undefined) return undefined;
    this.#received.delete(kept.update);
    const bytes = new Uint8Array(listed.length + more.length);
    bytes.set(kept.bytes.subarray(0, listed.length));
    bytes.set(more, listed.length);
    return bytes;
  }
}

function describe({ name, incarnation, total }: CachedUpdate, bytes: Uint8Array): KeptUpdate {
  return { name, incarnation, total, length: bytes.length, digest: sha256(bytes) };
}

/** Returns the cached update that begins with the kept bytes. */
function find(
  cache: UpdateCache,
  peerId: PeerId,
  kept: KeptUpdate,
): { readonly update: CachedUpdate; readonly bytes: Uint8Array } | undefined {
  for (const update of cache.of(peerId).filter((one) => isSame(one, kept))) {
    const bytes = cache.bytesOf(update);
    if (beginsWith(bytes, kept)) return { update, bytes };
  }
  return undefined;
}

function isSame({ name, incarnation, total }: Identity, kept: KeptUpdate): boolean {
  return name === kept.name && incarnation === kept.incarnation && total === kept.total;
}

function beginsWith(bytes: Uint8Array, kept: KeptUpdate): boolean {
  return kept.length <= bytes.length && equalBytes(sha256(bytes.subarray(0, kept.length)), kept.digest);
}
