/** Local integrity check: verifies that a document's record and set tree entry match its stored rows. */
import type { DocumentKey } from "@yarrow/protocol";
import { toHex } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import { isFenceDamaged } from "../catalog/entry.ts";
import { MISSING_ROWS, readStored } from "../catalog/stored-updates.ts";
import { equalFingerprints, toBytes } from "../document/lattice/fingerprint.ts";
import type { FingerprintKey } from "../document/lattice/fingerprint.ts";
import { Lattice } from "../document/lattice/lattice.ts";
import { absorbAll } from "../catalog/entry-loader.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { DocumentRow, Store } from "../store.ts";
import { digestOf } from "./record-check.ts";

/** A page ends early once its documents reach this size. Higher: longer pauses for clients. */
const PAGE_BYTES = 4 * 1024 * 1024;

export interface Problem {
  readonly what: string;
  /** What is unreadable or missing, if the document must be rebuilt from its other rows. */
  readonly damage: string | undefined;
}

/** Returns the first problem found, if any. Reads every row of the current incarnation. Call when nothing is staged. */
export function checkDocument(store: Store, tree: SetTree, key: FingerprintKey, row: DocumentRow): Problem | undefined {
  if (isFenceDamaged(row)) return damaged("the list of fenced client ids");
  const checkpoint = store.readCheckpoint(row.id);
  if (checkpoint !== undefined && checkpoint.lattice === undefined) return damaged("the lattice checkpoint");
  const { parts, damage } = readStored(store, row);
  if (damage !== undefined) return damaged(damage);
  const lattice = new Lattice(key);
  absorbAll(
    lattice,
    parts.map((update) => ({ update })),
  );
  if (!equalFingerprints(lattice.fingerprint, lattice.recomputeFingerprint()))
    return problem("a fingerprint differs from its recomputed value");
  if (toHex(toBytes(lattice.fingerprint)) !== toHex(row.fingerprint)) {
    const rows = toHex(toBytes(lattice.fingerprint));
    // A record that the store had to reconstruct has no fingerprint.
    if (row.quarantined) return damaged("the document's record");
    const what = `its rows have fingerprint ${rows}, but the recorded fingerprint is ${toHex(row.fingerprint)}`;
    return { what, damage: MISSING_ROWS };
  }
  if (row.quarantined) return problem("a damaged row was quarantined and is not yet repaired");
  const item = tree.itemOf(row.key);
  if (row.incarnation > 0 && (item === undefined || toHex(item) !== toHex(digestOf(key, row)))) {
    return problem("the set tree does not agree with its record");
  }
  return undefined;
}

function problem(what: string): Problem {
  return { what, damage: undefined };
}

function damaged(what: string): Problem {
  return { what, damage: what };
}

/** The first of these records whose content has at most `bytesMax` together, and at least one. */
export function withinBytes(rows: readonly DocumentRow[], bytesMax: number): DocumentRow[] {
  const page: DocumentRow[] = [];
  let bytes = 0;
  for (const row of rows) {
    bytes += row.headBytes + row.tailBytes;
    if (page.length > 0 && bytes > bytesMax) break;
    page.push(row);
  }
  return page;
}

/**
 * Checks a page of documents after a key, and quarantines damaged rows so that other peers can restore them. One
 * transaction saves SQLite from locking for each row. Call when nothing is staged.
 */
export function checkPage(
  { store, tree, catalog }: { readonly store: Store; readonly tree: SetTree; readonly catalog: Catalog },
  after: DocumentKey | "",
  limit: number,
  now: number,
): { readonly checked: number; readonly bad: readonly string[]; readonly next: DocumentKey | "" } {
  const listed = store.listDocumentsByKey(after, limit);
  const rows = withinBytes(listed, PAGE_BYTES);
  const problems = store.transaction(() => rows.map((row) => checkDocument(store, tree, catalog.key, row)));
  const bad: string[] = [];
  for (const [i, { name }] of rows.entries()) {
    const found = problems[i];
    if (found === undefined) continue;
    // Loading a document also corrects its item in the set tree.
    if (found.damage === undefined) catalog.evictUnused(name);
    const entry = catalog.entry(name, now);
    if (found.damage !== undefined) catalog.rebuild(entry, found.damage);
    bad.push(`${name}: ${found.what}`);
  }
  const isLast = listed.length < limit && rows.length === listed.length;
  return { checked: rows.length, bad, next: isLast ? "" : (rows.at(-1)?.key ?? "") };
}
