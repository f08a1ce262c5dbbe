/** Lists, finds, writes and deletes many JSON records at once. */
import type { Kernel, Uses } from "../../documents/kernel.ts";
import type { ListParts } from "./list-records.ts";
import type { WriteParts } from "./write-records.ts";

export { listRecords, readPage } from "./list-records.ts";
export type { ListParts, PageRequest } from "./list-records.ts";
export { readRecord } from "./record-bases.ts";
export { selectNames } from "./select-records.ts";
export { readInWorker, readSmallValue } from "./stored-records.ts";
export { asksToDelete, namesOf, writeEach, writeRecords } from "./write-records.ts";

export type Records = ListParts & WriteParts;

export function createRecords(kernel: Kernel, uses: Uses<Records>): Records {
  return { ...kernel, ...uses };
}
