/** Restores one side of a joined word. */
import * as Y from "yjs";
import { recordUpdate } from "../../merge/derived-edit.ts";
import { findItem, offsetId } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { canonicalJson } from "../../model/nodes.ts";
import { offsetsBetween } from "../../model/sequences.ts";
import { splitWords } from "../../words/split-words.ts";
import { unusedClient } from "../model/finding.ts";
import { leaf } from "../model/trees.ts";
import { Writer, formatsAfter } from "../restore/writer.ts";
import type { Position, WriterOptions } from "../restore/writer.ts";
import type { SideRun, StoredJoin, StoredSide } from "./stored-join.ts";
import type { WordPlace } from "./word-places.ts";

export interface WordChoice {
  readonly join: StoredJoin;
  readonly place: WordPlace;
  readonly side: StoredSide;
}

/** Offsets count the visible characters of the line. */
export interface WordEdit {
  readonly removed: readonly number[];
  readonly at: number;
  readonly runs: readonly Pick<SideRun, "text" | "formats">[];
}

export function editOf({ join, place, side }: WordChoice): WordEdit {
  const { line, start, at } = place;
  if (join.seam !== undefined) return { removed: [], at: start + join.seam, runs: [{ text: " ", formats: {} }] };
  // A side includes what its author has added inside it, which must not appear twice.
  const own = side.runs.flatMap(({ id, text }) =>
    offsetsBetween(0, text.length).flatMap((offset) => line.visibleOffsetOf(offsetId(Y.createID(...id), offset)) ?? []),
  );
  const isRemoved = new Set([...place.offsets, ...own]);
  const removed = [...isRemoved].sort((left, right) => left - right);
  const neighbour = (from: number, step: number): number => {
    let offset = from;
    while (isRemoved.has(offset)) offset += step;
    return offset;
  };
  // What the other side has added stays, and must not run into the word.
  const text = side.runs.map((run) => run.text).join("");
  const before = line.text[neighbour(at - 1, -1)] ?? "";
  const after = line.text[neighbour(at, 1)] ?? "";
  const space = (left: string, right: string, run: SideRun | undefined): WordEdit["runs"] =>
    run !== undefined && runTogether(left, right) ? [{ text: " ", formats: run.formats }] : [];
  return {
    removed,
    at,
    runs: [
      ...space(before, text[0] ?? "", side.runs[0]),
      ...side.runs,
      ...space(text.at(-1) ?? "", after, side.runs.at(-1)),
    ],
  };
}

/**
 * Writes the whole side again. If its characters merely stayed, two sites that choose different sides would delete both.
 * Now their choices are a join again. The word takes the formats of its place, unless `withFormats` and it has several.
 */
export function chooseWord(conflict: WordChoice, options: WriterOptions, withFormats: boolean): Uint8Array | undefined {
  const { line } = conflict.place;
  const edit = editOf(conflict);
  const { removed, runs } = edit;
  const removedIds = removed.map((offset) => line.idAt(offset));
  const isMixed = withFormats && new Set(runs.map(({ formats }) => canonicalJson(formats))).size > 1;
  const link = conflict.side.link === undefined ? {} : { link: conflict.side.link };
  return recordUpdate(line.type.doc!, (transaction) => {
    const writer = new Writer(transaction, options);
    const position = positionOf(conflict, edit, writer);
    const formats = formatsAfter(position.parent, position.left);
    const contents = isMixed ? joinRuns(runs) : [{ text: runs.map(({ text }) => text).join(""), formats }];
    const trees = contents
      .filter(({ text }) => text !== "")
      .map(({ text, formats: own }) => leaf([unusedClient(text), 0], { text, formats: { ...own, ...link } }));
    writer.write(position, trees);
    for (const id of removedIds) writer.isolate(id).delete(transaction);
  });
}

/** Call it before any item is split, because the line then no longer fits. */
function positionOf({ join, place: { line } }: WordChoice, { removed, at }: WordEdit, writer: Writer): Position {
  const doc = line.type.doc!;
  const isText = (offset: number): boolean =>
    offset >= 0 && offset < line.text.length && findItem(doc, line.idAt(offset))!.content instanceof Y.ContentString;
  const [after] = [...(removed.includes(at) ? [at] : []), at - 1].filter(isText);
  if (after === undefined && isText(at)) {
    const right = writer.isolate(line.idAt(at));
    return { parent: right.parent as SharedType, left: right.left };
  }
  // A word that has vanished between things other than text has not moved, because nothing could have led to it.
  const left = writer.isolate(after === undefined ? Y.createID(...join.start) : line.idAt(after));
  return { parent: left.parent as SharedType, left };
}

/** A run may end inside a surrogate pair. */
export function joinRuns(runs: WordEdit["runs"]): WordEdit["runs"] {
  const joined: WordEdit["runs"][number][] = [];
  for (const { text, formats } of runs) {
    const continues = joined.length > 0 && canonicalJson(joined.at(-1)!.formats) === canonicalJson(formats);
    joined.push({ text: (continues ? joined.pop()!.text : "") + text, formats });
  }
  return joined;
}

/** A currency sign beside a disputed number belongs to the chosen one. */
function runTogether(left: string, right: string): boolean {
  return (
    left !== "" &&
    !/\p{Sc}/u.test(left + right) &&
    splitWords(left + right).some(({ start, end }) => start === 0 && end > 1)
  );
}
