/**
 * Writes a replica's revocation records, and applies those of all peers to this process's grants.
 *
 * Invariants
 * 1. Stored records are read before any client is served, and a new record in the step that commits it.
 * 2. A space's records apply only to its own names, because its members are trusted with nothing else.
 * 3. A peer deletes only its own expired records, so a wrong clock cannot remove those of other peers.
 * 4. The records of operators and of users are in separate documents, so users cannot fill the operators' one.
 * 5. A record that the database has lost still applies from the second copy. Its peer stores it again for the others.
 * 6. An operator's record never expires for a token with `iat`. After 90 days it spares tokens without that claim,
 *    because their user could otherwise never return. A user's record expires after 90 days.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { REVOCATIONS_PREFIX } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow, Fact } from "@yarrow/replica";
import * as Y from "yjs";
import type { RevokeOptions } from "../../api/revoke.ts";
import { RepeatedRevocations } from "../../auth/repeated-revocations.ts";
import { RevocationList } from "../../auth/revocation-list.ts";
import type { Revocation } from "../../auth/revocation-list.ts";
import type { Revoker } from "../../auth/revoker.ts";
import { appendEdit } from "../../documents/append-edit.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import { continuedId } from "../../documents/own-clients.ts";
import type { Output } from "../../engine/loop.ts";
import type { Authentication } from "../../sessions/authentication.ts";
import { Quota } from "./quota.ts";
import { RECORDS_ROOT, checkRevocation, dayOf, isPermanent, readRecords, withoutSuperseded } from "./records.ts";
import { RevocationCopy } from "./revocation-copy.ts";
import type { Copied } from "./revocation-copy.ts";

interface RevocationsParts extends Pick<Kernel, "store" | "reader" | "log" | "writer" | "names" | "isFollower"> {
  /** Undefined if authentication is off. The peer can still write records for the others. */
  readonly authentication: Authentication | undefined;
}

/** How far a document has been read. */
interface Position {
  readonly incarnation: number;
  readonly sequence: ArrivalSequence;
  readonly clocks: Map<number, number>;
  /** Counted only for the documents of this peer. */
  readonly quota: Quota;
}

interface Inherited {
  readonly entries: readonly Copied[];
  readonly compared: number;
  readonly missing: readonly Copied[];
}

interface Queued {
  readonly record: Revocation;
  readonly resolve: (token: Promise<string>) => void;
}

/** If a document has this many unread log rows, it is read as a whole instead. */
const LOG_ROWS_MAX = 10_000;
const DAY_MS = 86_400_000;
/** How long users' records are kept, and how long any record applies to tokens without `iat`. */
const RECENT_MS = 90 * DAY_MS;
/** What follows the day in the name of a document with users' records. */
const USERS = "/users/";

export class Revocations {
  readonly #parts: RevocationsParts;
  readonly #recent = new RevocationList();
  /** The permanent records that are no longer recent. */
  readonly #old = new RevocationList({ sparesUndated: true });
  readonly #copy: RevocationCopy;
  readonly #positions = new Map<string, Position>();
  /** The records in force, with their documents. It only grows, until a daily read replaces it. */
  #entries: Copied[] = [];
  /** See {@link inherit}: how many of another replica's entries have been compared, and those that were missing. */
  #inherited: Inherited = { entries: [], compared: 0, missing: [] };
  #isInheriting = false;
  /** On a slow disk, a fact arrives both before and after the sync. */
  readonly #observed = new WeakSet<Fact>();
  /** The requests that wait for the next write, by the name of the document that gets their records. */
  readonly #queued = new Map<string, Queued[]>();
  /** Resolves when the records that have arrived so far are applied to the open sessions. */
  #applied: Promise<unknown> = Promise.resolve();
  #passes: RepeatedRevocations | undefined;
  /** The days before this one are in `#old`, and are read again only at the next start. */
  #oldBefore = "";
  #expiry: NodeJS.Timeout | undefined;

  constructor(kernel: Kernel, uses: Uses<RevocationsParts>) {
    this.#parts = { ...kernel, ...uses };
    this.#copy = new RevocationCopy(kernel.store.folder, kernel.log);
  }

  start(): void {
    this.#apply(this.#readAll(), false);
    // On a busy disk the read would block, and expired records can wait for another day.
    this.#expiry = setInterval(() => this.#parts.store.syncs.isBusy || this.#readAll(), DAY_MS).unref();
  }

  observe(fact: Fact): void {
    if (fact.kind !== "reserved-changed" || !fact.name.startsWith(REVOCATIONS_PREFIX)) return;
    if (this.#observed.has(fact)) return;
    this.#observed.add(fact);
    const row = this.#parts.store.readDocument(fact.name);
    if (row === undefined) return;
    const entries = this.#read(row);
    this.#copy.add(entries);
    this.#apply(this.#addToLists(entries, oldestRecentDay()), true);
  }

  /** A request can sync and read a step's writes while its effects still wait, so its revocations apply at once. */
  observeUnsynced(effects: readonly Output[]): void {
    this.#parts.store.syncs.peek(() => {
      for (const effect of effects) if (effect.type === "observe") this.observe(effect.fact);
    });
  }

  /** See `Peer.revoke`. */
  async revoke(options: RevokeOptions = {}, revoker: Revoker = {}): Promise<string> {
    const record = { ...checkRevocation(options, Date.now()), ...revoker };
    const { names } = this.#parts;
    const text = record.name ?? record.prefix ?? "";
    // The record would not reach the peers that serve these names.
    if (names.excludes(text) || this.#confine(record) === undefined) throw names.refusal(text);
    const token = await this.#write(this.#ownDocument(dayOf(Date.now()), record), record);
    await Promise.all([this.#applied, this.#copy.written]);
    return token;
  }

  /**
   * Repeats the records of the replica that has held this space's names before. Each keeps its day, and so expires as it
   * would there. Returns true if none is missing. Call it again otherwise, because a follower or a full disk cannot write.
   */
  inherit(old: Revocations): boolean {
    if (this.#isInheriting) return false;
    const entries = old.#entries;
    const { compared, missing } = this.#inherited.entries === entries ? this.#inherited : { compared: 0, missing: [] };
    const lacking = this.#lacking([...missing, ...entries.slice(compared)]);
    this.#inherited = { entries, compared: entries.length, missing: lacking };
    if (lacking.length === 0) return true;
    if (this.#parts.isFollower() || this.#parts.store.full) return false;
    this.#isInheriting = true;
    const writes = lacking.map(([document, record]) =>
      this.#write(this.#ownDocument(document.split("/")[0]!, record), record),
    );
    void Promise.allSettled(writes).then(() => (this.#isInheriting = false));
    return false;
  }

  close(): Promise<void> {
    clearInterval(this.#expiry);
    this.#passes?.close();
    for (const list of [this.#recent, this.#old]) this.#parts.authentication?.authorizer.revocations.delete(list);
    return this.#copy.written;
  }

  #ownDocument(day: string, record: Revocation): string {
    return REVOCATIONS_PREFIX + day + (isPermanent(record) ? "/" : USERS) + this.#parts.store.readPeerId();
  }

  /** The entries that apply to this space and that it does not have, confined to its names. */
  #lacking(entries: readonly Copied[]): Copied[] {
    const oldestDay = oldestRecentDay();
    const wanted = new Map<string, Copied>();
    for (const [document, record] of entries.filter((entry) => isInForce(entry, oldestDay))) {
      const confined = this.#confine(record);
      if (confined !== undefined) wanted.set(keyOf(confined), [document, confined]);
    }
    if (wanted.size === 0) return [];
    const times = new Set(wanted.values().map(([, { before }]) => before));
    for (const [, record] of this.#entries) {
      const confined = times.has(record.before) ? this.#confine(record) : undefined;
      if (confined !== undefined) wanted.delete(keyOf(confined));
    }
    return [...wanted.values()];
  }

  async #write(name: string, record: Revocation): Promise<string> {
    this.#parts.writer.check("the revocation");
    const queued = this.#queued.get(name) ?? this.#startBatch(name);
    return new Promise<string>((resolve) => queued.push({ record, resolve }));
  }

  /** Requests join the returned list until it is their turn to be written. */
  #startBatch(name: string): Queued[] {
    const queued: Queued[] = [];
    this.#queued.set(name, queued);
    const token: Promise<string> = this.#parts.writer.change(name, {}, async (document) => {
      this.#queued.delete(name);
      const batch = this.#withinQuota(name, queued);
      if (batch.length === 0) return "";
      for (const { resolve } of batch) resolve(token);
      const records = new Y.ContentAny(batch.map(({ record }) => JSON.stringify(record)));
      const start = continuedId(document.own, this.#positions.get(name)?.clocks ?? new Map());
      const outcome = await document.submit(appendEdit(start, RECORDS_ROOT, records), { by: "peer" });
      if (outcome.state === "saved") return outcome.token;
      throw new YarrowError("YARROW_PEER_BUSY", `the revocation was not stored: ${outcome.detail}; try again`);
    });
    // The write can fail before its turn, for example when the peer closes.
    token.catch(() => {
      if (this.#queued.get(name) === queued) this.#queued.delete(name);
      for (const { resolve } of queued) resolve(token);
    });
    return queued;
  }

  /** Rejects the requests that exceed the document's quota, and returns the others. */
  #withinQuota(name: string, batch: readonly Queued[]): Queued[] {
    // The document's own count changes only when the batch has been stored.
    const quota = new Quota(this.#positions.get(name)?.quota);
    return batch.filter(({ record, resolve }) => {
      const refusal = quota.refusal(record);
      if (refusal === undefined) quota.count(record);
      else resolve(Promise.reject(refusal));
      return refusal === undefined;
    });
  }

  /** Reads the days that were still recent at the last call, sorts their records into the lists, and returns them. */
  #readAll(): Revocation[] {
    const { store, writer } = this.#parts;
    const oldestDay = oldestRecentDay();
    const fromDay = oldestDay < this.#oldBefore ? oldestDay : this.#oldBefore;
    const isExpired = (name: string): boolean => name < REVOCATIONS_PREFIX + oldestDay && name.includes(USERS);
    const rows = store.listDocuments({ prefix: REVOCATIONS_PREFIX, limit: Number.MAX_SAFE_INTEGER, include: "alive" });
    for (const { name } of rows.filter((row) => isExpired(row.name) && row.name.endsWith(store.readPeerId())))
      writer.delete({ by: "peer", name }).catch(() => undefined);
    this.#recent.clear();
    this.#entries = this.#entries.filter(([document]) => document < fromDay);
    this.#positions.clear();
    const wanted = rows.filter(({ name }) => name > REVOCATIONS_PREFIX + fromDay && !isExpired(name));
    const stored = wanted.flatMap((row) => this.#read(row));
    const lost = this.#copy.reconcile(stored, fromDay, oldestDay);
    this.#oldBefore = oldestDay;
    // A write that fails is repeated at the next start, or after a day.
    const own = lost.filter(([name]) => name.endsWith(store.readPeerId()));
    for (const [document, record] of [...own, ...this.#adopt(lost, stored)])
      this.#write(REVOCATIONS_PREFIX + document, record).catch(() => undefined);
    return this.#addToLists([...stored, ...lost], oldestDay);
  }

  /**
   * The permanent records that another peer has deleted, because it lets all of its records expire. Each is returned
   * with this peer's document of the same day, so that it reaches the peers that lack a copy.
   */
  #adopt(lost: readonly Copied[], stored: readonly Copied[]): Copied[] {
    const { store } = this.#parts;
    const peerId = store.readPeerId();
    const deleted = lost.filter(([document, record]) => {
      if (!isPermanent(record) || document.endsWith(peerId)) return false;
      const row = store.readDocument(REVOCATIONS_PREFIX + document);
      return row !== undefined && !isAlive(row.incarnation);
    });
    if (deleted.length === 0) return [];
    // Of two equal records, the stored one comes first and is kept.
    const needed = new Set(withoutSuperseded([...stored, ...deleted].map(([, record]) => record).filter(isPermanent)));
    const adopted = deleted.filter(([, record]) => needed.has(record));
    return adopted.map(([document, record]) => [`${document.split("/")[0]}/${peerId}`, record]);
  }

  /** Returns a document's unread records. */
  #read(row: DocumentRow): Copied[] {
    const { name, incarnation, lastSequence: sequence } = row;
    if (!isAlive(incarnation)) return [];
    const known = this.#positions.get(name);
    // Records that were lost come back behind later ones, which the position would skip.
    const position = known?.incarnation === incarnation && !row.quarantined ? known : undefined;
    const clocks = position?.clocks ?? new Map<number, number>();
    const quota = position?.quota ?? new Quota();
    const { store } = this.#parts;
    const updates = (position && this.#readLog(row, position.sequence)) ?? this.#readParts(name);
    this.#positions.set(name, { incarnation, sequence, clocks, quota });
    const stored = updates.flatMap((update) => readRecords(update, clocks));
    if (name.endsWith(store.readPeerId())) for (const record of stored) quota.count(record);
    return stored.map((record) => [name.slice(REVOCATIONS_PREFIX.length), record]);
  }

  /** Returns the records as they apply here. */
  #addToLists(entries: readonly Copied[], oldestDay: string): Revocation[] {
    const confine = (some: readonly Copied[]): Revocation[] => some.flatMap(([, one]) => this.#confine(one) ?? []);
    const recent = confine(entries.filter(([document]) => document >= oldestDay));
    const old = withoutSuperseded(confine(entries.filter(([document]) => document < oldestDay)).filter(isPermanent));
    for (const entry of entries) if (isInForce(entry, oldestDay)) this.#entries.push(entry);
    for (const record of recent) this.#recent.add(record);
    for (const record of old) this.#old.add(record);
    return [...recent, ...old];
  }

  /** The records that remain of a damaged document still apply. */
  #readParts(name: string): readonly Uint8Array[] {
    const document = this.#parts.reader.read(name);
    return document.state === "absent" || document.state === "lost" ? [] : document.parts();
  }

  /** Returns undefined if the log may lack some of the rows. */
  #readLog({ id, incarnation }: DocumentRow, after: ArrivalSequence): Uint8Array[] | undefined {
    const { store } = this.#parts;
    const rows = store.prunedThrough() > after ? [] : store.readLog(id, incarnation, after, LOG_ROWS_MAX);
    if (rows.length === 0 || rows.length === LOG_ROWS_MAX) return undefined;
    if (rows.some(({ segments }) => segments === undefined)) return undefined;
    return rows.flatMap(({ segments = [] }) => segments.map(({ update }) => update));
  }

  /** Invariant 2. */
  #confine(record: Revocation): Revocation | undefined {
    const { scope } = this.#parts.names;
    if (!("only" in scope)) return record;
    const own = `${scope.only}/`;
    if ((record.name ?? record.prefix ?? "").startsWith(own)) return record;
    return record.name === undefined && own.startsWith(record.prefix ?? "") ? { ...record, prefix: own } : undefined;
  }

  #apply(records: readonly Revocation[], areNew: boolean): void {
    const { authentication } = this.#parts;
    if (authentication === undefined || records.length === 0) return;
    authentication.authorizer.revocations.add(this.#recent).add(this.#old);
    this.#passes ??= new RepeatedRevocations((matches, pass) => authentication.grants.revoke(matches, pass));
    const applied = this.#passes.apply(records, areNew);
    const earlier = this.#applied;
    this.#applied = applied.then(() => earlier);
  }
}

function isInForce([document, record]: Copied, oldestDay: string): boolean {
  return document >= oldestDay || isPermanent(record);
}

function keyOf({ user, name, prefix, before, by, within }: Revocation): string {
  return JSON.stringify([user, name, prefix, before, by, within]);
}

function oldestRecentDay(): string {
  return dayOf(Date.now() - RECENT_MS);
}
