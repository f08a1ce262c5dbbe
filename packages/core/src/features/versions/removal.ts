/** The writes that remove a version. Their mark tells a removal from the deletion that follows a move to a new name. */
import { deletionOf, isAlive } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import { incarnationOf } from "../../documents/reader.ts";
import { removedRecord } from "../../companions/records.ts";
import { REMOVED_MARK, versionNames } from "../../companions/stored-version.ts";
import type { StateWrite } from "../../documents/writer.ts";

/** Empty if the name has no such version. */
export function removalOf(store: Pick<Store, "readDocument">, name: string, id: string): StateWrite[] {
  const { description, state } = versionNames(name, incarnationOf(store, name), id);
  // Both companions always get the same incarnation, but one of them may not have arrived yet.
  const incarnation = Math.max(incarnationOf(store, description), incarnationOf(store, state));
  if (!isAlive(incarnation)) return [];
  return [description, state].map((companion) => ({
    name: companion,
    incarnation: deletionOf(incarnation),
    fence: [REMOVED_MARK],
    records: [removedRecord(name, id)],
  }));
}
