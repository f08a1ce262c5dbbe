/**
 * Removes the selections that are no longer used, and then the rows that nothing needs.
 *
 * Invariants
 *
 * 1. A run starts at most once a day. Each step is a transaction of its own that stores how far the run has come, so any
 *    tab or later page continues it.
 * 2. A step reads the selections again before it removes rows, because a list may have opened since the last one.
 * 3. The rows are read only if the store has a note that some may be surplus.
 */
import type { KeyRange } from "../../storage/backend.ts";
import { EXPIRY_INTERVAL_MS, STORE_PAGE_ROWS } from "../../wire/collection-limits.ts";
import type { Row } from "../model/row.ts";
import { readPlacer } from "./placement.ts";
import type { Placement, RowContext, RowStores } from "./placement.ts";
import { checkRow, readSound } from "./readable.ts";
import { EXPIRY, SELECTED, SURPLUS, nameOf, readCopies, spanOf } from "./stored-rows.ts";
import type { Span } from "./stored-rows.ts";
import { removeUnused } from "./stored-selections.ts";
import type { SelectionKey } from "./stored-selections.ts";
import { placeRows } from "./write-rows.ts";

export interface ExpiryStep {
  /** Of the rows that it has moved or removed. */
  readonly placements: ReadonlyMap<string, Placement>;
  /** When the run has started, in ms since 1970. */
  readonly startedAt: number;
  readonly isDone: boolean;
}

type Position =
  | { readonly phase: "selections"; readonly from?: SelectionKey }
  | { readonly phase: "rows"; readonly from: string }
  | { readonly phase: "done" };

interface Run {
  readonly startedAt: number;
  readonly position: Position;
}

const DONE: Position = { phase: "done" };

/** Whether a run that has started at this time is over a day old, or from before the clock was set back. */
export function isExpiryDue(startedAt: number, now: number): boolean {
  return Math.abs(now - startedAt) >= EXPIRY_INTERVAL_MS;
}

/** Handles at most one page of selections and one of rows. */
export async function stepExpiry(stores: RowStores, context: RowContext): Promise<ExpiryStep> {
  const { rows } = stores;
  const run = currentRun(await rows.get<Run>(EXPIRY), context.now);
  const { startedAt } = run;
  let { position } = run;
  let placements = new Map<string, Placement>();
  if (position.phase === "done") return { placements, startedAt, isDone: true };

  if (position.phase === "selections") position = await stepSelections(stores, position.from, context.now);
  if (position.phase === "rows") ({ position, placements } = await stepRows(stores, position.from, context));
  rows.put({ startedAt, position } satisfies Run, EXPIRY);
  return { placements, startedAt, isDone: position.phase === "done" };
}

/** The stored value may be damaged. */
function currentRun(stored: Run | null | undefined, now: number): Run {
  const isCurrent = stored?.position && (stored.position.phase !== "done" || !isExpiryDue(stored.startedAt, now));
  return isCurrent ? stored : { startedAt: now, position: { phase: "selections" } };
}

async function stepSelections({ rows }: RowStores, from: SelectionKey | undefined, now: number): Promise<Position> {
  const next = await removeUnused(rows, from, now);
  if (next) return { phase: "selections", from: next };
  if ((await rows.get(SURPLUS)) === undefined) return DONE;
  rows.delete(SURPLUS);
  return { phase: "rows", from: "" };
}

async function stepRows(
  stores: RowStores,
  from: string,
  context: RowContext,
): Promise<{ position: Position; placements: Map<string, Placement> }> {
  const { rows: store } = stores;
  const { isVerified } = context;
  const [, last] = spanOf("");
  const rest: KeyRange = [
    [SELECTED, from],
    [SELECTED, last],
  ];
  const keys = await store.getAllKeys(rest, STORE_PAGE_ROWS + 1);
  const [next] = keys.splice(STORE_PAGE_ROWS);
  const position: Position = next === undefined ? DONE : { phase: "rows", from: nameOf(next) };
  if (!keys.length) return { position, placements: new Map() };

  // The list that needs a damaged row downloads it again.
  const isSound = (row: Row): unknown => checkRow(row, isVerified);
  const rows = await readSound(store, [keys[0]!, keys.at(-1)!], isSound, () => {});
  const place = await readPlacer(stores, keys.map(nameOf), context, 0);
  const misplaced = rows.filter((row) => place(row) !== "selected").map(({ name }) => name);
  const spans = misplaced.map((name): Span => [name, name]);
  const { copies } = await readCopies(store, spans, isVerified);
  const changes = new Map(misplaced.map((name) => [name, {}]));
  return { position, placements: placeRows(store, changes, copies, place, isVerified) };
}
