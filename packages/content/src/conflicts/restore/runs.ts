/**
 * Places runs of hidden text. A finding does not say what its author deleted, so a run never goes against letters that
 * it may have replaced.
 */
import * as Y from "yjs";
import { joinsWord, partsOf } from "../../merge/late-words.ts";
import type { Part, Role } from "../../merge/late-words.ts";
import type { SharedType } from "../../model/items.ts";
import { unitsOf } from "../../model/units.ts";
import type { Unit } from "../../model/units.ts";
import { kindOf } from "../../words/split-words.ts";
import type { Run, Tree } from "../model/assemble.ts";
import { findPosition } from "../model/clues.ts";
import type { TextPosition } from "../model/clues.ts";
import type { Id } from "../model/finding.ts";
import type { Position, Writer } from "./writer.ts";

/** `original` is the id of the text that the run was typed in. */
export function positionOf(writer: Writer, root: SharedType, run: Run, original: Id | undefined): Position | undefined {
  const found = findPosition(root, run.clues);
  if (found === undefined) return undefined;
  // All letters of a text that was hidden itself have come back with conflicts.
  const isRestoredText = original !== undefined && writer.isSettled(original);
  if (!isRestoredText && joinsAt(writer, found, run.trees)) return undefined;
  return { parent: found.text, left: found.after && writer.isolate(found.after) };
}

/** Separate insertions into a text that is gone must not run into each other. */
export function joinRuns(runs: readonly Run[]): Tree[] {
  return runs.flatMap(({ trees }, index) => {
    const [last, first] = [runs[index - 1]?.trees.at(-1)?.content, trees[0]!];
    const needsSpace =
      last && "text" in last && "text" in first.content && /\S$/.test(last.text) && /^\S/.test(first.content.text);
    return needsSpace ? withSpace(trees) : trees;
  });
}

/** The runs as they can be added to the end of a text or array. */
export function forEndOf(writer: Writer, text: SharedType, runs: readonly Run[]): Tree[] {
  const trees = joinRuns(runs);
  const after = [...unitsOf(text)].at(-1)?.id ?? null;
  return joinsAt(writer, { text, after }, trees) ? withSpace(trees) : trees;
}

function joinsAt(writer: Writer, { text, after }: TextPosition, trees: readonly Tree[]): boolean {
  const units = [...unitsOf(text)];
  const at = units.findIndex(({ id }) => Y.compareIDs(id, after)) + 1;
  const roleOf = ({ item }: Unit): Role => (writer.isRestored(item) ? "complete" : "kept");
  const typed = trees.flatMap(({ content }) => ("text" in content ? content.text : " ").split(""));
  const isSpace = ({ text: character }: Unit): boolean => kindOf(character) === "space";
  const start = units.findLastIndex((unit, index) => index < at && isSpace(unit)) + 1;
  const end = units.findIndex((unit, index) => index >= at && isSpace(unit));
  return joinsWord([
    ...partsOf(units.slice(start, at), roleOf),
    ...typed.map((character): Part => ({ kind: kindOf(character), role: "bare" })),
    ...partsOf(units.slice(at, end < 0 ? undefined : end), roleOf),
  ]);
}

function withSpace(trees: readonly Tree[]): Tree[] {
  return [{ ...trees[0]!, id: [0, -1], content: { text: " ", formats: {} } }, ...trees];
}
