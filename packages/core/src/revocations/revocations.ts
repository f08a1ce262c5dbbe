/**
 * Writes a replica's revocation records, and applies those of all peers to this process's grants.
 *
 * Invariants
 * 1. Stored records are read before any client is served, and a new record in the step that commits it.
 * 2. A space's records apply only to its own names, because its members are trusted with nothing else.
 * 3. A peer deletes only its own expired records, so a wrong clock cannot remove those of other peers.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import type { ArrivalSequence, Deleted, DocumentRow, Fact, Replica } from "@yarrow/replica";
import * as Y from "yjs";
import type { RevokeOptions } from "../api/revoke.ts";
import { RevocationList } from "../auth/revocation-list.ts";
import type { Revocation } from "../auth/revocation-list.ts";
import { REVOCATIONS_PREFIX } from "../companions/names.ts";
import type { HandleHost } from "../documents/document-handle.ts";
import { SingleEdit, checkWrite } from "../documents/single-edit.ts";
import type { ServedNames } from "../scopes/served-names.ts";
import type { Authentication } from "../sessions/authentication.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { RECORDS_ROOT, checkRevocation, dayOf, readRecords } from "./records.ts";

export interface RevocationsParts {
  readonly store: SqliteStore;
  readonly replica: Pick<Replica, "read">;
  readonly clock: () => number;
  readonly host: HandleHost;
  readonly names: ServedNames;
  /** Undefined if authentication is off. The peer can still write records for the others. */
  readonly authentication: Authentication | undefined;
}

/** How far a document has been read. */
interface Position {
  readonly incarnation: number;
  readonly sequence: ArrivalSequence;
  readonly clocks: Map<number, number>;
}

interface Queued {
  readonly record: Revocation;
  readonly resolve: (token: Promise<string>) => void;
}

/** Records that one peer accepts per day and space. */
const RECORDS_PER_DAY_MAX = 10_000;
const DAY_MS = 86_400_000;
const KEEP_MS = 90 * DAY_MS;

export class Revocations {
  readonly #parts: RevocationsParts;
  readonly #list = new RevocationList();
  readonly #positions = new Map<string, Position>();
  readonly #queue: Queued[] = [];
  /** Has the records that this process wrote to its current document, so that they share one Yjs client id. */
  #own: { readonly name: string; readonly doc: Y.Doc } | undefined;
  #isWriting = false;
  /** Resolves when the records that have arrived so far are applied to the open sessions. */
  #applied: Promise<unknown> = Promise.resolve();
  #expiry: NodeJS.Timeout | undefined;

  constructor(parts: RevocationsParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#apply(this.#readAll());
    this.#expiry = setInterval(() => this.#readAll(), DAY_MS).unref();
  }

  observe(fact: Fact): void {
    if (fact.kind !== "reserved-changed" || !fact.name.startsWith(REVOCATIONS_PREFIX)) return;
    const row = this.#parts.store.readDocument(fact.name);
    if (row !== undefined) this.#apply(this.#read(row));
  }

  /** See `Peer.revoke`. */
  async revoke(options: RevokeOptions = {}): Promise<string> {
    const record = checkRevocation(options, Date.now());
    const { names } = this.#parts;
    const text = record.name ?? record.prefix ?? "";
    // The record would not reach the peers that serve these names.
    if (names.excludes(text) || this.#confine(record) === undefined) throw names.refusal(text);
    checkWrite(this.#parts.host, "the revocation", {});
    const token = await new Promise<string>((resolve) => {
      this.#queue.push({ record, resolve });
      if (!this.#isWriting) void this.#writeQueued();
    });
    await this.#applied;
    return token;
  }

  close(): void {
    clearInterval(this.#expiry);
    this.#parts.authentication?.authorizer.revocations.delete(this.#list);
  }

  /** Writes one batch at a time, because each update depends on the one before. */
  async #writeQueued(): Promise<void> {
    this.#isWriting = true;
    while (this.#queue.length > 0) {
      const name = `${REVOCATIONS_PREFIX}${dayOf(Date.now())}/${this.#parts.store.readPeerId()}`;
      const written = [...(this.#positions.get(name)?.clocks.values() ?? [])].reduce((sum, clock) => sum + clock, 0);
      const batch = this.#queue.splice(0);
      for (const { resolve } of batch.splice(Math.max(0, RECORDS_PER_DAY_MAX - written)))
        resolve(Promise.reject(tooMany()));
      if (batch.length === 0) continue;
      const isCommitted = await new Promise<boolean>((settle) => {
        const token = this.#append(name, batch, () => settle(true));
        for (const { resolve } of batch) resolve(token);
        token.catch(() => settle(false));
      });
      // The clocks of a failed write must never be used for other content.
      if (!isCommitted) this.#own = undefined;
    }
    this.#isWriting = false;
  }

  async #append(name: string, batch: readonly Queued[], onCommitted: () => void): Promise<string> {
    if (this.#own?.name !== name) this.#own = { name, doc: new Y.Doc() };
    const { doc } = this.#own;
    const stateVector = Y.encodeStateVector(doc);
    doc.getArray(RECORDS_ROOT).push(batch.map(({ record }) => JSON.stringify(record)));
    const update = Y.encodeStateAsUpdate(doc, stateVector);
    const edit = { name, update, incarnation: undefined, stateVector, onCommitted };
    const outcome = await SingleEdit.write(this.#parts.host, edit, {});
    if (outcome.state === "kept") return outcome.token;
    throw new YarrowError("YARROW_PEER_BUSY", `the revocation was not stored: ${outcome.detail}; try again`);
  }

  /** Rebuilds the list without the expired records, and returns its records. */
  #readAll(): Revocation[] {
    const { store, host } = this.#parts;
    const oldest = REVOCATIONS_PREFIX + dayOf(Date.now() - KEEP_MS);
    const rows = store.listDocuments({ prefix: REVOCATIONS_PREFIX, limit: Number.MAX_SAFE_INTEGER, include: "alive" });
    for (const { name } of rows.filter((row) => row.name < oldest && row.name.endsWith(store.readPeerId())))
      host.requests.ask<Deleted>((request) => ({ type: "delete", request, name })).catch(() => undefined);
    this.#list.clear();
    this.#positions.clear();
    return rows.filter(({ name }) => name > oldest).flatMap((row) => this.#read(row));
  }

  /** Adds a document's unread records to the list, and returns them. */
  #read(row: DocumentRow): Revocation[] {
    const { name, incarnation, lastSequence: sequence } = row;
    if (!isAlive(incarnation)) return [];
    const known = this.#positions.get(name);
    const position = known?.incarnation === incarnation ? known : undefined;
    const clocks = position?.clocks ?? new Map<number, number>();
    const { replica, clock } = this.#parts;
    const updates = (position && this.#readLog(row, position.sequence)) ?? replica.read(name, clock())?.parts ?? [];
    this.#positions.set(name, { incarnation, sequence, clocks });
    const records = updates.flatMap((update) => readRecords(update, clocks)).flatMap((one) => this.#confine(one) ?? []);
    for (const record of records) this.#list.add(record);
    return records;
  }

  /** Returns undefined if the log may lack some of the rows. */
  #readLog({ id, incarnation }: DocumentRow, after: ArrivalSequence): Uint8Array[] | undefined {
    const { store } = this.#parts;
    const rows = store.prunedThrough() > after ? [] : store.readLog(id, incarnation, after, RECORDS_PER_DAY_MAX);
    if (rows.length === 0 || rows.some(({ segments }) => segments === undefined)) return undefined;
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

  #apply(records: readonly Revocation[]): void {
    const { authentication } = this.#parts;
    if (authentication === undefined || records.length === 0) return;
    authentication.authorizer.revocations.add(this.#list);
    const arrived = new RevocationList();
    for (const record of records) arrived.add(record);
    const applied = authentication.grants.revoke((user, subject) => arrived.revokedAt(user, subject) !== undefined);
    const earlier = this.#applied;
    this.#applied = applied.then(() => earlier);
  }
}

function tooMany(): YarrowError {
  const message = `this peer has reached its limit of ${RECORDS_PER_DAY_MAX} revocations per day`;
  return new YarrowError("YARROW_REVOCATION_LIMIT", message, { hint: "Send further revocations to another peer." });
}
