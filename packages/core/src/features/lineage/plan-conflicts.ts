/**
 * Moves the entries of ledgers to a renamed document's new names, and erases the ledgers of erased incarnations. The old
 * ledger is emptied and not deleted, because a deletion would discard what a disconnected peer still adds to it.
 */
import { ERASURE_STEP } from "@yarrow/protocol";
import {
  addEntries,
  isEmpty,
  ledgerName,
  missingEntries,
  readLedgers,
  removeEntries,
} from "../../companions/conflict-ledger.ts";
import type { Ledger } from "../../companions/conflict-ledger.ts";
import { idOf } from "./destinations.ts";
import { overlap } from "./identity.ts";
import { isFull } from "./planning.ts";
import type { Planning } from "./planning.ts";

export function planConflicts(planning: Planning): void {
  const { store, row, lineages, plan } = planning;
  for (const ledger of lineages.size === 0 ? [] : readLedgers(store, row.name)) {
    const isErased = lineages.get(ledger.holder)?.erasures.some(({ origins }) => overlap(origins, ledger.origins));
    if (isErased) plan.writes.push({ name: ledger.row.name, incarnation: ERASURE_STEP });
    else if (!isEmpty(ledger) && !isFull(plan)) move(planning, ledger);
  }
}

/** The conflicts of a deleted document stay under its name, because a later document may move to other readers. */
function move({ store, reader, row, plan }: Planning, ledger: Ledger): void {
  const { holder, origins } = ledger;
  const place = { name: row.name, incarnation: holder };
  const { found, isIncomplete, cycle } = reader.following({ origins }).destinationsOf(place);
  const targets = found.filter((target) => idOf(target) !== idOf(place)).map((target) => ({ ...target, origins }));
  const writes = targets.flatMap((target) => {
    const name = ledgerName(target);
    const isErased = (store.readDocument(name)?.incarnation ?? 0) > 1;
    const missing = missingEntries(
      ledger,
      readLedgers(store, target.name).find((one) => one.row.name === name),
    );
    return isErased || isEmpty(missing) ? [] : addEntries(target, missing);
  });
  plan.writes.push(...writes);
  if (isIncomplete || cycle !== undefined) plan.waits = true;
  else if (targets.length > 0 && writes.length === 0) plan.writes.push(...removeEntries(ledger, ledger));
}
