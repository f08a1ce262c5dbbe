/**
 * Finds the content whose deletion changes nothing that a reader can see. Every Y.Doc makes such deletions by itself,
 * without any update listing them:
 *
 * 1. It deletes the losers of concurrent map values, and the children of removed objects. No later edit undoes that.
 * 2. It deletes redundant formatting marks. Which ones depends on the order in which it got the updates, and a later
 *    edit can give such a mark an effect again.
 */
import * as Y from "yjs";
import { addRanges, countDeleted, encodeDeleteSet } from "../encoding/delete-set.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import { loadDoc } from "../values/load-doc.ts";
import { decodeDeletes } from "../updates/merge.ts";
import { Ranges } from "../encoding/ranges.ts";

export interface InvisibleContent {
  /** The first kind, as an encoded delete set. */
  readonly implied: Uint8Array;
  /** The runs that can do without at least one of their marks. */
  readonly runs: readonly MarkRun[];
}

/** The marks of one attribute that have no visible content between them. The last one formats what follows. */
export interface MarkRun {
  readonly marks: readonly Mark[];
  /** Whether the following content would look different without any of them. */
  readonly isNeeded: boolean;
}

interface Mark {
  readonly client: number;
  readonly clock: number;
  /** Whether the following content would look the same if this were the last mark. */
  readonly mayBeLast: boolean;
}

/** Loads the document. Errors from Yjs propagate. */
export function findInvisible(parts: readonly Uint8Array[], deleteSet: Uint8Array): InvisibleContent {
  const deleted = new Map<number, Ranges>();
  const texts = new Set<Y.Text>();
  for (const [client, structs] of loadDoc(parts, deleteSet, { gc: true }).store.clients) {
    const bounds: number[] = [];
    for (const struct of structs) {
      if (struct.deleted) bounds.push(struct.id.clock, struct.id.clock + struct.length);
      else if (struct instanceof Y.Item && struct.content instanceof Y.ContentFormat)
        texts.add(struct.parent as Y.Text);
    }
    deleted.set(client, Ranges.from(bounds));
  }
  return {
    implied: encodeDeleteSet(subtractDeletes(deleted, decodeDeletes(deleteSet))),
    runs: [...texts].flatMap(runsOf).filter(({ marks, isNeeded }) => marks.length > 1 || !isNeeded),
  };
}

/** Whether these deletions remove only marks, and together leave all formatting as it is. */
export function areRedundantMarks(deletes: DeleteSet, runs: readonly MarkRun[]): boolean {
  let unexplained = countDeleted(deletes);
  for (const { marks, isNeeded } of runs) {
    const kept = marks.filter(({ client, clock }) => deletes.get(client)?.contains(clock, clock + 1) !== true);
    const looksSame = kept.at(-1)?.mayBeLast ?? !isNeeded;
    if (!looksSame) return false;
    unexplained -= marks.length - kept.length;
  }
  return unexplained === 0;
}

export function subtractDeletes(deletes: DeleteSet, known: DeleteSet): Map<number, Ranges> {
  const rest = new Map<number, Ranges>();
  for (const [client, ranges] of deletes) {
    addRanges(rest, client, Ranges.from(ranges.minus(known.get(client) ?? Ranges.empty())));
  }
  return rest;
}

function runsOf(text: Y.Text): MarkRun[] {
  const runs: MarkRun[] = [];
  const attributes = new Map<string, string>();
  const open = new Map<string, (Omit<Mark, "mayBeLast"> & { readonly value: string })[]>();
  const endRuns = (hasContent: boolean): void => {
    for (const [key, marks] of open) {
      const last = marks.at(-1)!.value;
      runs.push({
        marks: marks.map(({ client, clock, value }) => ({ client, clock, mayBeLast: !hasContent || value === last })),
        isNeeded: hasContent && last !== (attributes.get(key) ?? "null"),
      });
      attributes.set(key, last);
    }
    open.clear();
  };
  for (let item = text._start; item !== null; item = item.right) {
    const { content, id } = item;
    if (item.deleted) continue;
    if (content instanceof Y.ContentFormat) {
      const marks = open.getOrInsert(content.key, []);
      marks.push({ client: id.client, clock: id.clock, value: JSON.stringify(content.value) });
    } else endRuns(true);
  }
  endRuns(false);
  return runs;
}
