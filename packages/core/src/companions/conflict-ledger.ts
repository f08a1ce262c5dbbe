/**
 * The storage format of conflicts. A ledger is a companion document with two lists of encoded entries: findings, which
 * hold hidden content, and sets of Yjs ids that are resolved. Every peer adds what it finds, and readers take the union
 * of all ledgers of a name. A finding is removed once its ids are resolved, and the ids stay, so it cannot return.
 */
import { Buffer } from "node:buffer";
import type { Incarnation } from "@yarrow/protocol";
import type { DocumentRow, Origin, Store } from "@yarrow/replica";
import * as Y from "yjs";
import { companionName } from "./names.ts";
import { incarnationOf, loadAlive } from "../documents/reader.ts";
import { keptRecord, listAll } from "./records.ts";
import type { NamedIncarnation } from "./records.ts";

export interface Entries {
  readonly findings: readonly Uint8Array[];
  readonly resolved: readonly Uint8Array[];
}

export interface Ledger extends Entries {
  readonly row: DocumentRow;
  /** The incarnation of the document that it was written in or moved to. */
  readonly holder: Incarnation;
  readonly origins: readonly Origin[];
  readonly doc: Y.Doc;
}

/** Unrelated documents that had the same name and incarnation have different origins, and so different ledgers. */
export interface LedgerPlace extends NamedIncarnation {
  readonly origins: readonly Origin[];
}

/** Fits `StateWrite`. */
export interface LedgerWrite {
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly update?: Uint8Array;
  readonly waiting?: Uint8Array;
  readonly records?: readonly string[];
}

const LISTS = ["findings", "resolved"] as const;
const PART = "conflicts";
/** Origins in the name of a ledger. The number is part of the stored name, and keeps it within 100 characters. */
const ORIGINS_MAX = 7;

export function isLedger(companion: string): boolean {
  return companion.includes(`/${PART}/`);
}

/** Says that a name has had a ledger. It is listed together with the records of kept versions. */
export function ledgerRecord(name: string): string {
  return keptRecord(name, PART);
}

/** The ledgers since the document's last erasure. Errors: YARROW_DOCUMENT_QUARANTINED. */
export function readLedgers(store: Store, name: string): Ledger[] {
  const prefix = companionName(name, incarnationOf(store, name), `${PART}/`);
  return listAll(store, prefix).flatMap((row) => {
    const doc = loadAlive(store, row);
    if (doc === undefined) return [];
    const [holder, ...origins] = row.name
      .slice(prefix.length)
      .split("-")
      .map((part) => Number.parseInt(part, 36));
    return { row, holder: holder!, origins, doc, ...entriesIn(doc) };
  });
}

export function ledgerName({ name, incarnation, origins }: LedgerPlace): string {
  const numbers = [incarnation, ...origins.slice(0, ORIGINS_MAX)].map((number) => number.toString(36));
  return companionName(name, incarnation, `${PART}/${numbers.join("-")}`);
}

export function entriesIn(doc: Y.Doc): Entries {
  const [findings = [], resolved = []] = LISTS.map((list) => doc.getArray<Uint8Array>(list).toArray());
  return { findings, resolved };
}

/** The Yjs item of each of `findings`. Bytes never share one. */
export function findingItemsOf({ doc }: Ledger): Y.Item[] {
  const items: Y.Item[] = [];
  for (let item = doc.getArray("findings")._start; item !== null; item = item.right)
    if (!item.deleted) items.push(item);
  return items;
}

/** An update that adds these entries to any ledger. */
export function encodeEntries(entries: Partial<Entries>): Uint8Array {
  // A random guid would cost more than the rest of this function.
  const doc = new Y.Doc({ guid: "" });
  for (const list of LISTS) doc.getArray(list).push((entries[list] ?? []).map((entry) => new Uint8Array(entry)));
  return Y.encodeStateAsUpdate(doc);
}

export function addEntries(place: LedgerPlace, entries: Partial<Entries>): LedgerWrite {
  const update = encodeEntries(entries);
  return { name: ledgerName(place), incarnation: 1, update, records: [ledgerRecord(place.name)] };
}

/** Empty if the ledger has none of them. It changes `ledger.doc`. */
export function removeEntries({ row, doc }: Ledger, entries: Partial<Entries>): LedgerWrite[] {
  const writes: LedgerWrite[] = [];
  // A deletion is not a whole document, so it is merged like an update with dependencies.
  doc.once("update", (waiting: Uint8Array) => writes.push({ name: row.name, incarnation: row.incarnation, waiting }));
  doc.transact(() => {
    for (const list of LISTS) {
      const [array, unwanted] = [doc.getArray<Uint8Array>(list), keysOf(entries[list] ?? [])];
      for (const [index, entry] of [...array.toArray().entries()].reverse())
        if (unwanted.has(keyOf(entry))) array.delete(index);
    }
  });
  return writes;
}

/** The entries that `known` lacks. */
export function missingEntries(entries: Entries, known: Entries | undefined): Entries {
  const [findings = [], resolved = []] = LISTS.map((list) => {
    const present = keysOf(known?.[list] ?? []);
    return entries[list].filter((entry) => !present.has(keyOf(entry)));
  });
  return { findings, resolved };
}

export function isEmpty({ findings, resolved }: Entries): boolean {
  return findings.length + resolved.length === 0;
}

function keysOf(entries: readonly Uint8Array[]): Set<string> {
  return new Set(entries.map(keyOf));
}

function keyOf(entry: Uint8Array): string {
  return Buffer.from(entry.buffer, entry.byteOffset, entry.length).toString("latin1");
}
