/** Removes the rows and lists of a prefix from the offline store. Edits stay, and have their own bases. */
import type { ObjectStore } from "../../storage/backend.ts";
import { EARLIER, SELECTED, keysUnder } from "./stored-rows.ts";
import type { StoredLists } from "./stored-rows.ts";

/** It writes no ended rows, because those would hide the records when the user's right returns. */
export async function forgetRows(
  { rows, complete }: Record<"rows" | "complete", ObjectStore>,
  prefix: string,
): Promise<void> {
  const keys = await keysUnder(rows, prefix);
  for (const key of keys) rows.delete(key);
  const hasLostRows = (wider: string): boolean => keys.length > 0 && prefix.startsWith(wider);
  for (const other of await complete.getAllKeys<string>())
    if (other.startsWith(prefix) || hasLostRows(other)) complete.delete(other);
  for (const key of [EARLIER, SELECTED]) {
    const selections = await rows.get<StoredLists["selections"]>(key);
    if (!(selections instanceof Map)) continue;
    for (const [id, selection] of selections) {
      if (selection.prefix.startsWith(prefix)) selections.delete(id);
      else if (hasLostRows(selection.prefix)) selections.set(id, { ...selection, isComplete: false });
    }
    rows.put(selections, key);
  }
}
