/**
 * The awareness (presence) table: the states of all clients per document, on this peer and on others.
 *
 * Providers echo the states of other clients back to the server, so the sender of a message is not necessarily its
 * author. The table therefore gives each client id an owner. Its rules, cited below by number:
 *
 * 1. A higher clock is accepted from any sender, which becomes the owner.
 * 2. At an equal clock, only a removal is accepted, and only from the owner. If the owner is another peer, a repeated
 *    state also renews the entry.
 * 3. For a grace period after the owner's connection breaks, a session that sends an equal clock in its first message
 *    takes over. A tab that reconnects repeats its clock.
 * 4. A lower clock is ignored. The clock of a removed client is remembered, so rules 1 to 3 still apply to it.
 * 5. A state is removed if it is not renewed in time, or when its session closes.
 * 6. Remembered clocks are evicted to make space for states. A state over a limit only renews its client, which stays
 *    visible with its previous state or an empty one.
 *
 * In a crowded document, changes of a client that stays are paced (`pacer.ts`), for sessions and other peers alike.
 *
 * A removal keeps the client's clock. `applyAwarenessUpdate` in y-protocols accepts a removal at an equal clock, and a
 * higher one would make other clients ignore the tab when it reconnects.
 */
import type { PresenceState, ProcessId } from "@yarrow/protocol";
import type { SubscriberId } from "@yarrow/replica";
import { LifetimeQueue } from "./lifetime-queue.ts";
import { Pacer } from "./pacer.ts";
import type { Pace } from "./pacer.ts";
import { GONE } from "./presence-decode.ts";
import type { DecodedState, IsEcho } from "./presence-decode.ts";
import { EMPTY_STATE, isBrief } from "./presence-between-peers.ts";
import type { RelayedState } from "./presence-between-peers.ts";
import type { RelayConfig } from "./relay-limits.ts";

/** A local session, or the remote process that holds the client's session. */
export type PresenceOwner = SubscriberId | ProcessId;

interface Entry {
  readonly document: DocumentPresence;
  readonly clientId: number;
  clock: number;
  /** JSON text; "null" if the client was removed and only its clock is remembered. */
  state: string;
  /** The latest state that can be sent whole. Usually equal to `state`. */
  brief: string;
  /** The client's latest state exceeded a limit, so `state` is an earlier one. */
  isOutdated: boolean;
  owner: PresenceOwner;
}

interface DocumentPresence {
  readonly name: string;
  readonly entries: Map<number, Entry>;
  bytes: number;
  /** The number of entries that are not removed. */
  clients: number;
}

/** A client's entry. `left` means that its owner's connection broke and it may reconnect shortly. */
export interface KnownClient {
  readonly clock: number;
  readonly owner: PresenceOwner;
  readonly is: "here" | "left" | "gone";
  /** The client's state at `clock`; undefined if it exceeded a limit. */
  readonly state: string | undefined;
}

/** Estimated memory per entry in addition to its text: the object and its slots in maps and queues. */
const ENTRY_BYTES = 200;
const INTERVAL_MS_PER_CLIENT = 1;
/** However large the states, every waiting client gets its turn within this many intervals, long before it expires. */
const TURNS_MAX = 30;

export class PresenceTable {
  readonly #config: RelayConfig;
  readonly #documents = new Map<string, DocumentPresence>();
  readonly #ownedBySession = new Map<SubscriberId, Set<Entry>>();
  /** Bridge sessions, which are exempt from the limit of clients per session. */
  readonly #bridges = new Set<SubscriberId>();
  /** Current states, ordered by their last renewal. */
  readonly #live: LifetimeQueue<Entry>;
  /** States of local sessions that have not been reported by `takeOverdue` since their last renewal. */
  readonly #renewed: LifetimeQueue<Entry>;
  /** States whose owner's connection broke. */
  readonly #grace: LifetimeQueue<Entry>;
  /** Remembered clocks of removed clients. */
  readonly #removed: LifetimeQueue<Entry>;
  /** States of local sessions, ordered by when they were last announced to other peers. */
  readonly #announced: LifetimeQueue<Entry>;
  readonly #cut: (name: string, clientId: number, bytes: number | undefined) => void;
  readonly #sessionsOf: (name: string) => number;
  readonly #moves = new Pacer<Entry>();
  #changed = new Map<string, Set<Entry>>();
  #toAnnounce = new Map<string, Set<Entry>>();
  #bytes = 0;

  /** `cut` is called for each state that exceeds a limit, with the size of its text if known. */
  constructor(
    config: RelayConfig,
    cut: (name: string, clientId: number, bytes: number | undefined) => void,
    sessionsOf: (name: string) => number,
  ) {
    this.#config = config;
    this.#cut = cut;
    this.#sessionsOf = sessionsOf;
    this.#live = new LifetimeQueue(config.presenceMs);
    this.#renewed = new LifetimeQueue(config.presencePromptMs);
    this.#grace = new LifetimeQueue(config.presenceGraceMs);
    this.#removed = new LifetimeQueue(config.presenceRemovedMs);
    this.#announced = new LifetimeQueue(config.presenceRenewalMs);
  }

  /** The number of current states. */
  get size(): number {
    return this.#live.size;
  }

  /** The number of remembered clocks of removed clients. */
  get removedSize(): number {
    return this.#removed.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Applies states that passed `faultOfState`. `first` marks a session's first awareness message. */
  receive(name: string, owner: PresenceOwner, states: readonly DecodedState[], now: number, first: boolean): void {
    for (const state of states) {
      const entry = this.#documents.get(name)?.entries.get(state.clientId);
      if (entry === undefined) this.#insert(name, owner, state, now);
      else if (state.clock > entry.clock) this.#replace(entry, owner, state, now);
      else if (state.clock === entry.clock) this.#repeat(entry, owner, state, now, first);
      // Otherwise rule 4 applies.
    }
  }

  /** Marks a session as a bridge, which represents all clients of another server. */
  markBridge(session: SubscriberId): void {
    this.#bridges.add(session);
  }

  /** Releases the states of a closed session. If its connection was `broken`, they stay for the grace period. */
  release(session: SubscriberId, broken: boolean, now: number): void {
    this.#bridges.delete(session);
    for (const entry of [...(this.#ownedBySession.get(session) ?? [])]) {
      if (broken) this.#grace.start(entry, now);
      else this.#remove(entry, now);
    }
  }

  /** Removes the states of a peer that has become unreachable. */
  lose(origin: ProcessId, now: number): void {
    for (const { entries } of this.#documents.values()) {
      for (const entry of entries.values())
        if (entry.owner === origin && entry.state !== GONE) this.#remove(entry, now);
    }
  }

  /** Announces the local states of a document again, because another peer has opened it. */
  announceAgain(name: string): void {
    for (const entry of this.#entriesOf(name)) {
      if (typeof entry.owner === "number" && entry.state !== GONE) mark(this.#toAnnounce, entry);
    }
  }

  /**
   * Drops the remote states of a document that no local session has open. Other peers stop sending updates for it, and
   * announce their states again when it is reopened.
   */
  forgetOthers(name: string): void {
    for (const entry of [...this.#entriesOf(name)]) {
      if (typeof entry.owner === "number" || entry.state === GONE) continue;
      this.#disown(entry);
      this.#live.delete(entry);
      entry.document.clients--;
      this.#moves.delete(name, entry);
      this.#changed.get(name)?.delete(entry);
      this.#forget(entry);
    }
  }

  /** Removes expired entries, and marks the states that are due to be announced again. */
  expire(now: number): void {
    for (const entry of this.#live.takeDue(now)) this.#remove(entry, now);
    for (const entry of this.#grace.takeDue(now)) this.#remove(entry, now);
    for (const entry of this.#removed.takeDue(now)) this.#forget(entry);
    for (const entry of this.#announced.takeDue(now)) mark(this.#toAnnounce, entry);
  }

  /** The clients of local sessions that are late with their renewal. Each is returned once per clock. */
  takeOverdue(now: number): { readonly name: string; readonly clientId: number }[] {
    return this.#renewed.takeDue(now).map(({ document, clientId }) => ({ name: document.name, clientId }));
  }

  nextDeadline(): number {
    return Math.min(
      this.#renewed.nextDeadline(),
      this.#live.nextDeadline(),
      this.#grace.nextDeadline(),
      this.#removed.nextDeadline(),
      this.#announced.nextDeadline(),
      this.#moves.nextDeadline(),
    );
  }

  /** Marks the paced changes whose turn has come for delivery. */
  releaseMoves(now: number): void {
    for (const entry of this.#moves.takeDue(now, this.#paceOf)) this.#publish(entry);
  }

  /** Recognizes the states that rules 2 and 4 ignore. It does not apply to a session's first message. */
  echoesOf(name: string, session: SubscriberId): IsEcho {
    const entries = this.#documents.get(name)?.entries;
    return (clientId, clock) => {
      const entry = entries?.get(clientId);
      return entry !== undefined && (clock < entry.clock || (clock === entry.clock && entry.owner !== session));
    };
  }

  /** Whether the client's stored state is exactly this text. */
  holds(name: string, clientId: number, state: string): boolean {
    return this.#documents.get(name)?.entries.get(clientId)?.state === state;
  }

  known(name: string, clientId: number): KnownClient | undefined {
    const entry = this.#documents.get(name)?.entries.get(clientId);
    if (entry === undefined) return undefined;
    const { clock, owner } = entry;
    const state = entry.isOutdated ? undefined : entry.state;
    return { clock, owner, state, is: entry.state === GONE ? "gone" : this.#grace.has(entry) ? "left" : "here" };
  }

  /** The states of a document, optionally including removals. */
  statesOf(name: string, withRemoved: boolean): PresenceState[] {
    const states: PresenceState[] = [];
    for (const { clientId, clock, state } of this.#entriesOf(name)) {
      if (withRemoved || state !== GONE) states.push({ clientId, clock, state });
    }
    return states;
  }

  /** The changes since the last call, by document. Each client appears once, with its current state. */
  takeChanged(): ReadonlyMap<string, readonly PresenceState[]> {
    const changed = new Map<string, readonly PresenceState[]>();
    for (const [name, entries] of this.#changed) {
      changed.set(
        name,
        [...entries].map(({ clientId, clock, state }) => ({ clientId, clock, state })),
      );
    }
    this.#changed = new Map();
    return changed;
  }

  get hasAnnouncements(): boolean {
    return this.#toAnnounce.size > 0;
  }

  /** The local states to announce to other peers, by document. */
  takeAnnouncements(now: number): ReadonlyMap<string, readonly RelayedState[]> {
    const announcements = new Map<string, readonly RelayedState[]>();
    for (const [name, entries] of this.#toAnnounce) {
      // Another peer may have taken over a client since it was marked. That peer announces it instead.
      const ours = [...entries].filter((entry) => typeof entry.owner === "number");
      for (const entry of ours) if (entry.state !== GONE) this.#announced.start(entry, now);
      if (ours.length > 0) announcements.set(name, ours);
    }
    this.#toAnnounce = new Map();
    return announcements;
  }

  #entriesOf(name: string): Iterable<Entry> {
    return this.#documents.get(name)?.entries.values() ?? [];
  }

  #insert(name: string, owner: PresenceOwner, { clientId, clock, state }: DecodedState, now: number): void {
    // Providers echo every removal, so ignore it. A removal from another peer is kept: it may have overtaken its state.
    if (state === GONE && typeof owner === "number") return;
    let document = this.#documents.get(name);
    if (document === undefined) document = { name, entries: new Map<number, Entry>(), bytes: 0, clients: 0 };
    if (!this.#mayOwn(undefined, owner) || !this.#makeRoom(document)) return this.#cut(name, clientId, undefined);
    const entry: Entry = {
      document,
      clientId,
      clock,
      state: EMPTY_STATE,
      brief: EMPTY_STATE,
      isOutdated: false,
      owner,
    };
    this.#documents.set(name, document);
    document.entries.set(clientId, entry);
    this.#account(entry, bytesOf(entry));
    this.#write(entry, state);
    this.#own(entry, owner);
    this.#settle(entry, now);
  }

  /** Rule 1. */
  #replace(entry: Entry, owner: PresenceOwner, { clock, state }: DecodedState, now: number): void {
    if (state !== GONE && !this.#mayOwn(entry, owner)) return;
    // Usually the owner itself has moved its cursor.
    if (entry.owner === owner && entry.state !== GONE) this.#grace.delete(entry);
    else {
      this.#disown(entry);
      this.#own(entry, owner);
    }
    // Keeps this entry from being evicted to make space for its own state.
    this.#removed.delete(entry);
    entry.clock = clock;
    if (entry.state === GONE && state !== GONE) this.#write(entry, EMPTY_STATE);
    this.#write(entry, state);
    this.#settle(entry, now);
  }

  /** Rules 2 and 3. */
  #repeat(entry: Entry, owner: PresenceOwner, { state }: DecodedState, now: number, first: boolean): void {
    if (entry.state === GONE) return;
    if (entry.owner === owner) {
      if (state === GONE) this.#remove(entry, now);
      else if (typeof owner === "string") this.#live.start(entry, now);
      return;
    }
    // A session's first message cannot be an echo, because it has not received any states yet.
    const claims = state !== GONE && (first || typeof owner === "string");
    if (!claims || !this.#grace.has(entry) || !this.#mayOwn(entry, owner)) return;
    this.#disown(entry);
    this.#own(entry, owner);
    this.#renew(entry, now);
    if (typeof owner === "number") this.#announced.start(entry, now);
  }

  #remove(entry: Entry, now: number): void {
    this.#write(entry, GONE);
    this.#settle(entry, now);
  }

  /** Rule 6. */
  #write(entry: Entry, state: string | undefined): void {
    entry.isOutdated = false;
    if (state === entry.state) return;
    const before = bytesOf(entry);
    const brief = state !== undefined && (state === GONE || isBrief(state)) ? state : entry.brief;
    const growth = state === undefined ? 0 : bytesOf({ state, brief }) - before;
    if (state === undefined || (state !== GONE && !this.#mayGrow(entry.document, growth))) {
      entry.isOutdated = true;
      this.#cut(entry.document.name, entry.clientId, state?.length);
      return;
    }
    entry.state = state;
    entry.brief = brief;
    this.#account(entry, growth);
  }

  /** Moves a changed entry to the right queues, and marks it for delivery. */
  #settle(entry: Entry, now: number): void {
    const { document } = entry;
    const arrivals = Number(entry.state !== GONE) - Number(this.#live.has(entry));
    document.clients += arrivals;
    if (arrivals === 0 && entry.state !== GONE && this.#crowdOf(document.name) > this.#config.presenceCrowd) {
      this.#moves.add(document.name, entry);
    } else {
      this.#moves.delete(document.name, entry);
      this.#publish(entry);
    }
    if (entry.state !== GONE) {
      this.#removed.delete(entry);
      this.#renew(entry, now);
      return;
    }
    this.#disown(entry);
    this.#live.delete(entry);
    this.#removed.start(entry, now);
  }

  #renew(entry: Entry, now: number): void {
    this.#live.start(entry, now);
    if (typeof entry.owner === "number") this.#renewed.start(entry, now);
  }

  #publish(entry: Entry): void {
    mark(this.#changed, entry);
    if (typeof entry.owner === "number") mark(this.#toAnnounce, entry);
  }

  /** The clients on all peers, or the local sessions if those are more. Some sessions have no awareness state. */
  #crowdOf(name: string): number {
    return Math.max(this.#documents.get(name)?.clients ?? 0, this.#sessionsOf(name));
  }

  readonly #paceOf = (name: string): Pace<Entry> => {
    const { presenceIntervalMsMax, presenceBytesPerSecond } = this.#config;
    const intervalMs = Math.min(presenceIntervalMsMax, this.#crowdOf(name) * INTERVAL_MS_PER_CLIENT);
    const count = (entries: ReadonlySet<Entry>): number => {
      let bytesLeft = (presenceBytesPerSecond * intervalMs) / 1_000 / Math.max(1, this.#sessionsOf(name));
      let fitting = 0;
      for (const { state } of entries) if ((bytesLeft -= state.length) >= 0) fitting++;
      return Math.max(fitting, Math.ceil((this.#documents.get(name)?.clients ?? 1) / TURNS_MAX));
    };
    return { count, intervalMs };
  };

  #own(entry: Entry, owner: PresenceOwner): void {
    entry.owner = owner;
    if (typeof owner !== "number") return;
    this.#ownedBySession.getOrInsertComputed(owner, () => new Set()).add(entry);
  }

  /** Leaves `entry.owner` set, because the removal is announced on that owner's behalf. */
  #disown(entry: Entry): void {
    this.#grace.delete(entry);
    this.#announced.delete(entry);
    this.#renewed.delete(entry);
    if (typeof entry.owner !== "number") return;
    const owned = this.#ownedBySession.get(entry.owner);
    owned?.delete(entry);
    if (owned?.size === 0) this.#ownedBySession.delete(entry.owner);
  }

  #mayOwn(entry: Entry | undefined, owner: PresenceOwner): boolean {
    const owned = typeof owner === "number" ? this.#ownedBySession.get(owner) : undefined;
    if (owned === undefined || (entry !== undefined && owned.has(entry))) return true;
    if (typeof owner === "number" && this.#bridges.has(owner)) return true;
    return owned.size < this.#config.presencePerSessionMax;
  }

  /** Rule 6: makes space for one more client with an empty state. */
  #makeRoom(document: DocumentPresence): boolean {
    if (!this.#mayGrow(document, bytesOf({ state: EMPTY_STATE, brief: EMPTY_STATE }))) return false;
    if (document.entries.size < this.#config.presenceStatesMax) return true;
    for (const entry of document.entries.values()) {
      if (entry.state !== GONE) continue;
      this.#forget(entry);
      return true;
    }
    return false;
  }

  #mayGrow(document: DocumentPresence, bytes: number): boolean {
    if (bytes <= 0) return true;
    if (document.bytes + bytes > this.#config.presenceDocumentBytesMax) return false;
    while (this.#bytes + bytes > this.#config.presenceBytesMax) {
      const oldest = this.#removed.oldest();
      if (oldest === undefined) return false;
      this.#forget(oldest);
    }
    return true;
  }

  #account({ document }: Entry, bytes: number): void {
    document.bytes += bytes;
    this.#bytes += bytes;
  }

  #forget(entry: Entry): void {
    const { document } = entry;
    this.#removed.delete(entry);
    this.#account(entry, -bytesOf(entry));
    document.entries.delete(entry.clientId);
    if (document.entries.size === 0) this.#documents.delete(document.name);
  }
}

function mark(marked: Map<string, Set<Entry>>, entry: Entry): void {
  marked.getOrInsertComputed(entry.document.name, () => new Set()).add(entry);
}

function bytesOf({ state, brief }: Pick<Entry, "state" | "brief">): number {
  return ENTRY_BYTES + 2 * state.length + (brief === state ? 0 : 2 * brief.length);
}
