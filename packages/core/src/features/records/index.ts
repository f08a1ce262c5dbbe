/** Lists, finds, writes and deletes many JSON records at once. */
import type { Kernel } from "../../documents/kernel.ts";
import { OPERATIONS } from "../../scopes/operations.ts";
import type { Operation } from "../../scopes/operations.ts";
import type { Deletions } from "../deletions/index.ts";
import type { ListParts } from "./list-records.ts";
import type { WriteParts } from "./write-records.ts";

export { listRecords, readPage } from "./list-records.ts";
export type { ListParts, PageRequest } from "./list-records.ts";
export { readRecord } from "./record-bases.ts";
export { selectNames } from "./select-records.ts";
export { readInWorker, readSmallValue } from "./stored-records.ts";
export { asksToDelete, namesOf, writeEach, writeRecords } from "./write-records.ts";

export type Records = ListParts & WriteParts;

interface Uses extends Pick<Records, "queries" | "content" | "loader"> {
  readonly deletions: Deletions;
  /** See `PeerContext.enter`. */
  readonly enter: (operation: Operation, name: string) => void;
}

export function createRecords(kernel: Kernel, { deletions, enter, ...uses }: Uses): Records {
  return {
    ...kernel,
    ...uses,
    enter: (name) => enter(OPERATIONS.write, name),
    delete: (name, by, bulk) => {
      enter(OPERATIONS.delete, name);
      return deletions.delete(name, by, undefined, bulk);
    },
  };
}
