/**
 * Delivers committed changes to subscribers and acknowledges them to their authors, either immediately or once enough
 * other peers have copies. A browser treats the echo of its edit as the acknowledgement, so only that echo is delayed.
 * All other subscribers see the change immediately.
 */
import type { Entry } from "../catalog/entry.ts";
import type { StagedChange, StagedEdit } from "../catalog/staged-change.ts";
import { mergeUpdates } from "../document/updates/merge.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { encodeStateVector } from "../document/encoding/state-vector.ts";
import { stripChange } from "../document/updates/strip-deleted.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import type { Deferral, Effect, Saved } from "../effect.ts";
import type { SubscriberId } from "../event.ts";
import type { LogSegment } from "../store.ts";
import type { Authored, Wrote } from "../copies/account.ts";
import type { ReplicaConfig } from "../config.ts";
import type { Confirmations } from "../copies/confirmations.ts";
import { deferEchoes, authoredIn } from "../copies/deferral.ts";
import type { Authorship } from "../copies/deferral.ts";

export interface AcknowledgementsParts {
  readonly config: ReplicaConfig;
  readonly confirmations: Confirmations;
  /** How many subscribers have the document open. */
  readonly countSubscribers: (name: string) => number;
  /** The document that a subscriber has open. */
  readonly nameOf: (id: SubscriberId) => string | undefined;
  readonly emit: (effect: Effect) => void;
  /** Still attached. */
  readonly isPresent: (id: SubscriberId) => boolean;
  /** True for a browser session, false for an embedded handle. */
  readonly takesEcho: (id: SubscriberId) => boolean;
  /** Called when too many of a subscriber's edits would have to wait for copies. */
  readonly overloaded: (id: SubscriberId, name: string) => void;
}

const NO_WRITERS: ReadonlyMap<SubscriberId, Wrote> = new Map();

export class Acknowledgements {
  readonly #parts: AcknowledgementsParts;
  /** Sessions that may have pending updates, by document. Tracked only when echoes wait for copies. */
  readonly #pendingAuthors = new Map<string, Set<SubscriberId>>();

  /** See `Authorship.claims`; by document. */
  readonly #claims = new Map<string, Map<SubscriberId, Map<number, number>>>();

  constructor(parts: AcknowledgementsParts) {
    this.#parts = parts;
  }

  show(change: StagedChange, now: number): void {
    const { confirmations } = this.#parts;
    const { entry, segments } = change;
    const merged = segments.length === 0 ? undefined : this.#merge(change, segments);
    const authorship = this.#authorship(change);
    const authored = confirmations.active ? authoredIn(change, authorship) : undefined;
    if (authored === undefined) this.#show(change, merged, [], NO_WRITERS);
    else this.#showAuthored(change, merged, authored, authorship, now);
    if (entry.pending.length === 0) this.#pendingAuthors.delete(entry.name);
    this.#settleClaims(entry);
  }

  /** Registers a new session and its state vector. `staged` holds the document's segments in the current batch. */
  attached(
    id: SubscriberId,
    { name, lattice }: Entry,
    clocks: ReadonlyMap<number, number>,
    staged: readonly LogSegment[],
  ): void {
    if (!this.#parts.confirmations.active) return;
    // Staged segments have not been delivered yet, so for this session they count as later changes.
    const starts = new Map<number, number>();
    for (const { update } of staged) {
      for (const { client, start } of scanUpdate(update, MERGED_LIMITS).sections) {
        starts.set(client, Math.min(start, starts.get(client) ?? start));
      }
    }
    const shown = (client: number): number => starts.get(client) ?? lattice.stateVector.get(client) ?? 0;
    const ahead = [...clocks].filter(([client, clock]) => clock > shown(client));
    if (ahead.length === 0) return;
    this.#claims.getOrInsertComputed(name, () => new Map()).set(id, new Map(ahead));
  }

  /** The state vector to announce to clients. It leaves out edits that still wait for copies. */
  stateVector({ name, lattice }: Entry): Uint8Array {
    const { confirmations } = this.#parts;
    if (!confirmations.active || !confirmations.hidesAny(name)) return lattice.encodeStateVector();
    const kept = new Map(lattice.stateVector);
    confirmations.hide(name, kept);
    return encodeStateVector(kept);
  }

  /** The subscriber is gone. */
  forget(id: SubscriberId, name: string): void {
    this.#pendingAuthors.get(name)?.delete(id);
    this.#claims.get(name)?.delete(id);
    this.#parts.confirmations.forget(id, name);
  }

  /** Delivers a change that was at least partly written here, when copies are required. */
  #showAuthored(
    change: StagedChange,
    merged: Uint8Array | undefined,
    authored: Authored,
    authorship: Authorship,
    now: number,
  ): void {
    const { confirmations } = this.#parts;
    if (!confirmations.synchronous) {
      this.#show(change, merged, [], NO_WRITERS);
      confirmations.take(change.entry, authored, NO_WRITERS, now);
      return;
    }
    const { wrote, deferred } = deferEchoes(change, authorship, merged, (part) => this.#merge(change, part));
    this.#show(change, merged, deferred, wrote);
    for (const id of confirmations.take(change.entry, authored, wrote, now))
      this.#parts.overloaded(id, change.entry.name);
  }

  /** `wrote` lists the subscribers that wait for copies of the change. */
  #show(
    { entry, edits, fromRow }: StagedChange,
    update: Uint8Array | undefined,
    deferred: readonly Deferral[],
    wrote: ReadonlyMap<SubscriberId, Wrote>,
  ): void {
    const { name, incarnation } = entry;
    if (update !== undefined) {
      const writers = new Set(edits.filter(({ outcome }) => outcome !== "echo").map(({ subscriber }) => subscriber));
      const sequence = entry.row!.lastSequence;
      const previous = fromRow?.lastSequence ?? 0;
      const deliver = {
        type: "deliver",
        name,
        incarnation,
        update,
        sequence,
        previous,
        writers: [...writers],
      } as const;
      this.#parts.emit(deferred.length === 0 ? deliver : { ...deliver, deferred });
    }
    this.#acknowledge(entry, edits, wrote);
  }

  /**
   * Any change can contain text that was deleted before a reader could see it: a catch-up, an imported update, or
   * several updates that are committed together. The log keeps them as they arrived.
   */
  #merge(change: StagedChange, segments: readonly LogSegment[]): Uint8Array {
    const merged = mergeUpdates(segments.map((segment) => segment.update));
    const mustStrip = this.#parts.config.keepDeleted === 0 && this.#isNewToAnyReader(change, segments);
    return mustStrip ? stripChange(merged, change.entry.lattice.deletes) : merged;
  }

  /** False if the document has no subscriber, or a single one that has just sent exactly these updates. */
  #isNewToAnyReader({ entry, edits }: StagedChange, segments: readonly LogSegment[]): boolean {
    const { countSubscribers, nameOf } = this.#parts;
    const readers = countSubscribers(entry.name);
    if (readers !== 1) return readers > 0;
    if (edits.length !== segments.length) return true;
    return edits.some(
      ({ subscriber, update }, index) => nameOf(subscriber) !== entry.name || update !== segments[index]!.update,
    );
  }

  #authorship({ entry: { name }, edits }: StagedChange): Authorship {
    let authors = this.#pendingAuthors.get(name);
    for (const { subscriber, written } of edits) {
      if (written?.whole !== false || !this.#parts.isPresent(subscriber)) continue;
      if (authors === undefined) this.#pendingAuthors.set(name, (authors = new Set()));
      authors.add(subscriber);
    }
    return {
      isPresent: this.#parts.isPresent,
      takesEcho: this.#parts.takesEcho,
      pendingAuthors: authors ?? new Set(),
      claims: this.#claims.get(name) ?? new Map(),
    };
  }

  /** Drops claims to content that has now arrived. */
  #settleClaims({ name, lattice }: Entry): void {
    const claims = this.#claims.get(name);
    for (const [id, ahead] of claims ?? []) {
      for (const [client, clock] of ahead) if (clock <= (lattice.stateVector.get(client) ?? 0)) ahead.delete(client);
      if (ahead.size === 0) claims?.delete(id);
    }
    if (claims?.size === 0) this.#claims.delete(name);
  }

  #acknowledge(entry: Entry, edits: readonly StagedEdit[], wrote: ReadonlyMap<SubscriberId, Wrote>): void {
    const { emit } = this.#parts;
    const counts = new Map<SubscriberId, number>();
    const gaps = new Set<SubscriberId>();
    let transitions: Map<SubscriberId, Pick<Saved, "transition">> | undefined;
    for (const { subscriber, outcome, update, written, between } of edits) {
      if (!this.#parts.isPresent(subscriber)) continue;
      if (between !== undefined) {
        const after = { ...between.before, fingerprint: between.after, changedMs: entry.row?.lastArrivalMs ?? 0 };
        (transitions ??= new Map()).set(subscriber, { transition: { before: between.before, after } });
      }
      counts.set(subscriber, (counts.get(subscriber) ?? 0) + 1);
      if (outcome === "echo" && (written === undefined || !wrote.has(subscriber)))
        emit({ type: "echo", subscriber, update });
      if (outcome === "pending") gaps.add(subscriber);
    }
    for (const [subscriber, count] of counts) {
      const waits = wrote.get(subscriber)?.edits ?? 0;
      if (count > waits) emit({ type: "saved", subscriber, edits: count - waits, ...transitions?.get(subscriber) });
      if (waits > 0) emit({ type: "saved", subscriber, edits: waits, waits: true, ...transitions?.get(subscriber) });
    }
    for (const subscriber of gaps) emit({ type: "gap", subscriber, stateVector: this.stateVector(entry) });
  }
}
