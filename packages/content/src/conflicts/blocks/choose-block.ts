/**
 * Restores one side of a block that both sides have deleted. The other copies are removed, but nothing that was typed into
 * them: that goes into the chosen copy, or stays where it is if the chosen side has no place for it.
 */
import * as Y from "yjs";
import { isRowElement } from "../../diff/align-blocks.ts";
import { matchEqual } from "../../diff/align-keys.ts";
import { recordUpdate } from "../../merge/derived-edit.ts";
import { idSetOf } from "../../model/id-sets.ts";
import { parentOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { splitRuns } from "../../model/sequences.ts";
import type { Unit } from "../../model/units.ts";
import { dropUnusedFormats } from "../../model/unused-formats.ts";
import { isLetter } from "../../words/split-words.ts";
import type { Tree } from "../model/assemble.ts";
import { leaf, treesOf } from "../model/trees.ts";
import { Writer, formatsAfter } from "../restore/writer.ts";
import type { WriterOptions } from "../restore/writer.ts";
import { joinRuns } from "../words/choose-word.ts";
import { BlockText, contentOf } from "./block-text.ts";
import type { StoredLine } from "./stored-block.ts";

export interface PresentLine {
  readonly stored: StoredLine;
  readonly type: SharedType;
  readonly text: BlockText;
}

export interface BlockChoice {
  /** Empty if the side has removed the block. */
  readonly kept: readonly PresentLine[];
  readonly dropped: readonly PresentLine[];
}

interface Plan {
  /** What each kept line will have. */
  readonly merged: ReadonlyMap<PresentLine, BlockText>;
  /** What each dropped line keeps. */
  readonly remains: ReadonlyMap<PresentLine, BlockText>;
}

const NO_TEXT = new BlockText([]);

export function planChoice({ kept, dropped }: BlockChoice): Plan {
  const bySource = new Map(kept.map((line) => [line.stored.source.join(), line]));
  const merged = new Map(kept.map((line) => [line, line.text]));
  const remains = new Map<PresentLine, BlockText>();
  for (const line of dropped) {
    const target = bySource.get(line.stored.source.join());
    // A block of code takes only text, and an image nothing.
    const takesAll =
      target !== undefined &&
      target.type._start !== null &&
      (!isCode(target) || line.text.units.every(({ text }) => text !== ""));
    const { units, typed } = mergeLines(line.stored.base, takesAll ? merged.get(target)! : NO_TEXT, line.text);
    if (takesAll) merged.set(target, new BlockText(units));
    remains.set(line, remainsOf(line.text, typed));
  }
  return { merged, remains };
}

/** Writes the kept lines again. If they merely stayed, two sites that choose different sides would delete both. */
export function chooseBlock(choice: BlockChoice, options: WriterOptions): Uint8Array | undefined {
  const { merged, remains } = planChoice(choice);
  return recordUpdate(choice.dropped[0]!.type.doc!, (transaction) => {
    const writer = new Writer(transaction, options);
    const trees = [...merged].map(([line, { units }]) => [line.type, treeOf(line, units)] as const);
    for (const [type, tree] of trees) {
      writer.write({ parent: parentOf(type)!, left: type._item }, [tree]);
      type._item!.delete(transaction);
    }
    const staying = new Set([...remains.values()].flatMap(({ units }) => units));
    const removed = choice.dropped.flatMap(({ text }) => text.units.filter((unit) => !staying.has(unit)));
    const ids = idSetOf(removed.map(({ id }) => ({ id, length: 1 })));
    Y.iterateDeletedStructs(transaction, ids, (item) => (item as Y.Item).delete(transaction));
    dropUnusedFormats(transaction, [...transaction.changed.keys()]);
    for (const [{ type, stored }, { units }] of remains)
      if (units.length === 0) removeEmpty(transaction, type, Y.createID(...stored.top));
  });
}

/** A three-way merge by token. `typed` has the indexes of the new tokens of `other` that clash with a change of `own`. */
function mergeLines(base: readonly string[], own: BlockText, other: BlockText): { units: Unit[]; typed: number[] } {
  const inOwn = new Map(matchEqual(base, own.keys));
  const inOther = new Map(matchEqual(base, other.keys));
  const copied = new Set(inOther.values());
  const anchors = [...inOwn].flatMap(([old, ours]) =>
    inOther.has(old) ? { old, ours, theirs: inOther.get(old)! } : [],
  );
  const parts: Unit[][] = [];
  const typed: number[] = [];
  let start = { old: 0, ours: 0, theirs: 0 };
  for (const end of [...anchors, { old: base.length, ours: own.keys.length, theirs: other.keys.length }]) {
    const old = base.slice(start.old, end.old).join();
    const ours = own.keys.slice(start.ours, end.ours).join();
    const theirs = other.keys.slice(start.theirs, end.theirs).join();
    const ownUnits = own.around(start.ours, end.ours);
    const otherUnits = other.around(start.theirs, end.theirs);
    const last = ownUnits.at(-1)?.text;
    if (theirs === old || theirs === ours) parts.push(ownUnits);
    else if (ours === old) parts.push(otherUnits);
    else if (old === "" && !(isLetter(last) && isLetter(otherUnits[0]!.text)))
      parts.push(ownUnits, otherUnits.slice(last === " " && otherUnits[0]!.text === " " ? 1 : 0));
    else {
      parts.push(ownUnits);
      for (let index = start.theirs; index < end.theirs; index++) if (!copied.has(index)) typed.push(index);
    }
    parts.push(own.unitsAt(end.ours));
    start = { old: end.old + 1, ours: end.ours + 1, theirs: end.theirs + 1 };
  }
  return { units: parts.flat(), typed };
}

/** The typed tokens, with a space wherever there was one between them. Punctuation alone is not worth a block. */
function remainsOf(line: BlockText, typed: readonly number[]): BlockText {
  if (typed.every((index) => /^\p{P}$/u.test(line.tokens[index]!.text))) return NO_TEXT;
  const spaceBefore = (index: number, at: number): Unit | Unit[] =>
    (at > 0 && line.around(typed[at - 1]! + 1, index).findLast(({ text }) => /\s/.test(text))) || [];
  return new BlockText(typed.flatMap((index, at) => [spaceBefore(index, at), line.unitsAt(index)].flat()));
}

/** The line's element with this content. */
function treeOf(line: PresentLine, units: readonly Unit[]): Tree {
  const element = treesOf([line.type._item!])[0]!;
  if (line.type._start === null) return element;
  const isNode = ({ text }: Unit): boolean => text === "";
  const nodes = units.filter(isNode);
  const formats = new Map(units.map(({ item }) => [item, {}]));
  if (!isCode(line))
    for (const item of formats.keys()) formats.set(item, formatsAfter(item.parent as SharedType, item));
  const children = splitRuns(units, isNode).flatMap((characters, at) => {
    const runs = joinRuns(characters.map(({ text, item }) => ({ text, formats: formats.get(item)! })));
    const text = leaf(element.id, { shape: { type: "xml-text", name: "" } });
    const node = treesOf(nodes.slice(at, at + 1).map(({ item }) => item));
    return runs.length === 0 ? node : [{ ...text, children: runs.map((run) => leaf(element.id, run)) }, ...node];
  });
  return { ...element, children };
}

/** Removes the largest empty element around a line, up to `top`. A cell stays, and so does a first child that a schema may require. */
function removeEmpty(transaction: Y.Transaction, type: SharedType, top: Y.ID): void {
  const item = type._item!;
  const parent = parentOf(type)!;
  if (!Y.compareIDs(item.id, top) && contentOf(parent).length === 0) return removeEmpty(transaction, parent, top);
  const isFirst = parent instanceof Y.XmlElement && item.prev === null;
  const isRequired =
    isFirst &&
    (typeIn(item.next ?? undefined) as Y.XmlElement | undefined)?.nodeName !== (type as Y.XmlElement).nodeName;
  if (!isRequired && !isRowElement(parent)) item.delete(transaction);
}

function isCode({ type }: PresentLine): boolean {
  return /code/i.test((type as Y.XmlElement).nodeName);
}
