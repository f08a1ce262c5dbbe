/** Removes the rows and lists of a prefix from the offline store. Edits stay, and have their own bases. */
import type { RowStores } from "./placement.ts";
import { findWholePrefixes } from "./prefixes.ts";
import { keysUnder, spanOf } from "./stored-rows.ts";
import { forgetSelections } from "./stored-selections.ts";

/** It writes no ended rows, because those would hide the records when the user's right returns. */
export async function forgetRows({ rows, complete }: RowStores, prefix: string): Promise<void> {
  const keys = await keysUnder(rows, prefix);
  for (const key of keys) rows.delete(key);
  const hadRows = keys.length > 0;
  const within = await complete.getAllKeys(spanOf(prefix));
  const wider = hadRows ? await findWholePrefixes(complete, [prefix]) : [];
  for (const other of [...within, ...wider]) complete.delete(other);
  await forgetSelections(rows, prefix, hadRows);
}
