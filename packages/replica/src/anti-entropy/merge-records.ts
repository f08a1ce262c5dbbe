/**
 * A short record of what anti-entropy merged from each peer, such as the edits of a writer that returned after a crash
 * or partition. It is only shown in the status and affects no decisions.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";

/** Repairs from one peer form one record until they pause for this long, or the two peers become equal. */
const PAUSE_MS = 60_000;
/** The newest are kept. */
const RECORDS_MAX = 32;
/** Peers whose last time of equality is remembered. The least recently equal one is dropped first. */
const PEERS_MAX = 4_096;

export interface MergeRecord {
  readonly peerId: PeerId;
  readonly documents: number;
  /** Size of the received updates. */
  readonly bytes: number;
  /** When the two peers were last known to be equal, in ms since 1970. Undefined if this process never saw that. */
  readonly sinceMs: number | undefined;
  /** When the latest of these changes was merged. */
  readonly atMs: number;
}

export class MergeRecords {
  /** Oldest first. */
  #records: MergeRecord[] = [];
  readonly #equalAt = new Map<PeerId, number>();

  /** Records that differences from a link changed this many documents. */
  received({ peerId }: Link, documents: number, bytes: number, now: number): void {
    if (peerId === undefined || documents === 0) return;
    const equalAt = this.#equalAt.get(peerId);
    const last = this.#records.findLast((record) => record.peerId === peerId);
    const goesOn = last !== undefined && now - last.atMs < PAUSE_MS && (equalAt ?? 0) <= last.atMs;
    const others = goesOn ? this.#records.filter((record) => record !== last) : this.#records;
    const record = {
      peerId,
      documents: documents + (goesOn ? last.documents : 0),
      bytes: bytes + (goesOn ? last.bytes : 0),
      sinceMs: goesOn ? last.sinceMs : equalAt,
      atMs: now,
    };
    this.#records = [...others, record].slice(-RECORDS_MAX);
  }

  equal({ peerId }: Link, now: number): void {
    if (peerId === undefined) return;
    this.#equalAt.delete(peerId);
    this.#equalAt.set(peerId, now);
    if (this.#equalAt.size > PEERS_MAX) this.#equalAt.delete(this.#equalAt.keys().next().value!);
  }

  /** The time since this process last found itself equal to a peer, on any link. */
  lastEqualMs(peerId: PeerId | undefined, now: number): number | undefined {
    const equalAt = peerId === undefined ? undefined : this.#equalAt.get(peerId);
    return equalAt === undefined ? undefined : now - equalAt;
  }

  list(): readonly MergeRecord[] {
    return this.#records;
  }
}
