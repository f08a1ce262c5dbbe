/** Restores one side of a text or an array in which Yjs has joined two values. */
import * as Y from "yjs";
import { recordUpdate } from "../../merge/derived-edit.ts";
import { splitAt } from "../../model/id-sets.ts";
import { itemsOf } from "../../model/items.ts";
import type { RivalConflict } from "../model/rivals.ts";
import { isWrittenArray } from "../../model/containers.ts";
import { treesOf } from "../model/trees.ts";
import { Writer } from "./writer.ts";
import type { WriterOptions } from "./writer.ts";

/**
 * Deletes the rivals, and writes the chosen side again. If it merely stayed, two sites that choose different sides would
 * delete both. Now their choices are rivals again.
 */
export function chooseRival(
  { container, authored, rivals }: RivalConflict,
  options: WriterOptions,
): Uint8Array | undefined {
  return recordUpdate(container.doc!, (transaction) => {
    const writer = new Writer(transaction, options);
    Y.iterateDeletedStructs(transaction, rivals, (item) => (item as Y.Item).delete(transaction));
    splitAt(transaction, authored);
    const isChosen = ({ id }: Y.Item): boolean => Y.isDeleted(authored, id);
    let run: Y.Item[] = [];
    for (const item of [...itemsOf(container)]) {
      if (isChosen(item)) run.push(item);
      if (run.length === 0 || (item.right !== null && (item.right.deleted || isChosen(item.right)))) continue;
      const [position, trees] = [{ parent: container, left: item }, treesOf(run)];
      if (trees.length > 1 && isWrittenArray(container)) writer.writeAsOne(position, trees);
      else writer.write(position, trees);
      for (const old of run) old.delete(transaction);
      run = [];
    }
  });
}
