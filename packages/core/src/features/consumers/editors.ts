/**
 * Finds the users who edited a document, for its event. The update log names the user of each edit that was made here
 * or arrived by gossip. Anti-entropy merges edits and drops the names, so those are looked up in the author ledger.
 */
import { MERGED_LIMITS, scanUpdate } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow, Store } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import { LEDGER_ROOT, ledgerName, parseAttributions } from "../authors/index.ts";
import type { Attribution } from "../authors/index.ts";
import { loadAlive } from "../../documents/reader.ts";
import { CONSUMER_EDITORS_MAX } from "./consumer-limits.ts";

/** The editors that have been found so far, so that a retry reads only newer rows. */
export interface Editors {
  readonly through: ArrivalSequence;
  /** The latest last. */
  readonly users: readonly string[];
}

interface EditorsHost {
  readonly store: Store;
  readonly awaitSync: () => Promise<void>;
}

/** Pages grow from the first size to the second, because most events have few rows and a row can be large. */
const FIRST_PAGE_ROWS = 4;
const PAGE_ROWS_MAX = 256;

/** Adds the editors of the log rows after `known.through`, up to the state in `row`. */
export async function findEditors(
  { store, awaitSync }: EditorsHost,
  row: DocumentRow,
  known: Editors,
  signal: AbortSignal,
): Promise<Editors> {
  const latestFirst = new Set<string>();
  let ledger: Map<number, Attribution[]> | undefined;
  let before = row.lastSequence + 1;
  for (let limit = FIRST_PAGE_ROWS; ; limit = Math.min(4 * limit, PAGE_ROWS_MAX)) {
    const rows = store.readLogBefore(row.id, before, limit).filter(({ sequence }) => sequence > known.through);
    for (const { principal, source, update } of rows.flatMap(({ segments = [] }) => segments.toReversed())) {
      if (principal !== "") latestFirst.add(principal);
      else if (source === "repair")
        for (const user of authorsOf(update, (ledger ??= readLedger(store, row)))) latestFirst.add(user);
    }
    if (rows.length < limit || latestFirst.size >= CONSUMER_EDITORS_MAX) break;
    before = rows.at(-1)!.sequence;
    await nextTurn();
    await awaitSync();
    signal.throwIfAborted();
  }
  for (const user of known.users.toReversed()) latestFirst.add(user);
  return { through: row.lastSequence, users: [...latestFirst].slice(0, CONSUMER_EDITORS_MAX).reverse() };
}

/** The attributions by Yjs client. A damaged ledger must not hold up the event. */
function readLedger(store: Store, { name, incarnation }: DocumentRow): Map<number, Attribution[]> {
  const ledger = ledgerName(name, incarnation);
  if (store.readDocument(ledger) === undefined) return new Map();
  try {
    const text = loadAlive(store, ledger)?.getText(LEDGER_ROOT).toJSON() ?? "";
    return Map.groupBy(parseAttributions(text), ({ client }) => client);
  } catch {
    return new Map();
  }
}

/** The users who wrote an update's insertions, the latest first. */
function authorsOf(update: Uint8Array, ledger: ReadonlyMap<number, readonly Attribution[]>): string[] {
  if (ledger.size === 0) return [];
  return scanUpdate(update, MERGED_LIMITS)
    .sections.flatMap(({ client, start, end }) =>
      (ledger.get(client) ?? []).filter(({ from, to }) => from < end && to > start),
    )
    .sort((one, other) => other.minute - one.minute)
    .map(({ user }) => user);
}
