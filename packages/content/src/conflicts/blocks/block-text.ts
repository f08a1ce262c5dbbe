/** Reads a line of ProseMirror as tokens. A line is a block of text, or a block without content, such as an image. */
import * as Y from "yjs";
import { NODE } from "../../diff/align-text.ts";
import { describeLeaf } from "../../merge/find-moves.ts";
import { itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { unitsOf } from "../../model/units.ts";
import type { Unit } from "../../model/units.ts";
import { RETYPED_SHARE } from "../../thresholds.ts";
import { tokensOf } from "../../words/split-words.ts";
import type { Token } from "../../words/split-words.ts";
import { hashOf } from "../words/word-places.ts";

export class BlockText {
  readonly units: readonly Unit[];
  readonly text: string;
  readonly tokens: readonly Token[];
  /** Equal for equal tokens. */
  readonly keys: readonly string[];

  constructor(units: readonly Unit[]) {
    this.units = units;
    this.text = units.map(({ text }) => text || NODE).join("");
    this.tokens = tokensOf(this.text);
    this.keys = this.tokens.map(({ text, start }) => {
      const node = typeIn(units[start]!.item);
      return hashOf(node === undefined ? text : describeLeaf(node)).toString(36);
    });
  }

  /** The units of the tokens from `first` up to `end`, with the spaces on both sides of them. */
  around(first: number, end: number): Unit[] {
    const previous = this.tokens[first - 1];
    return this.units.slice(
      previous === undefined ? 0 : previous.start + previous.text.length,
      this.tokens[end]?.start,
    );
  }

  /** Empty beyond the last token. */
  unitsAt(index: number): Unit[] {
    const token = this.tokens[index];
    return token === undefined ? [] : this.units.slice(token.start, token.start + token.text.length);
  }
}

/** Includes the deleted ones. */
export function linesIn(type: SharedType): SharedType[] {
  const children = [...itemsOf(type), ...type._map.values()].flatMap((item) => typeIn(item) ?? []);
  const hasText = type instanceof Y.XmlElement && children.some((child) => child instanceof Y.XmlText);
  return hasText || isLeaf(type) ? [type] : children.flatMap(linesIn);
}

/** The characters and the elements without content in a block. The default is those that it shows. */
export function contentOf(block: SharedType, isShown = ({ item }: Unit): boolean => !item.deleted): Unit[] {
  if (isLeaf(block)) return [{ id: block._item!.id, item: block._item!, text: "" }].filter(isShown);
  return [...unitsOf(block, ({ countable }) => countable)].flatMap((unit) => {
    const type = typeIn(unit.item);
    if (type !== undefined) return contentOf(type, isShown);
    return unit.text !== "" && isShown(unit) ? unit : [];
  });
}

/** The share of the tokens of `base` that a text has. It is 0 if they are too few for a copy. */
export function likenessOf(base: readonly string[], keys: ReadonlySet<string>): number {
  const share = base.filter((key) => keys.has(key)).length / base.length;
  return share > RETYPED_SHARE ? share : 0;
}

function isLeaf(type: SharedType): boolean {
  return type instanceof Y.XmlElement && type._start === null && type.nodeName !== "paragraph";
}
