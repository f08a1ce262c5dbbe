/** Reads the text of every editor alike. A line is a whole Y.Text, or one paragraph of rich text. */
import * as Y from "yjs";
import { findItem, itemsOf, offsetId, parentOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { countWhile } from "../../model/search.ts";
import { UNKNOWN } from "../../words/split-words.ts";
import { isTextNode } from "../model/lexical.ts";

/** Two users who type into one empty paragraph each add a text, so the line is the paragraph. */
export function lineAround(text: SharedType): SharedType {
  const parent = parentOf(text);
  return text instanceof Y.XmlText && parent instanceof Y.XmlElement ? parent : text;
}

/** Includes formats and deleted items. */
export function* itemsOfLine(line: SharedType): Generator<Y.Item> {
  for (const item of itemsOf(line)) {
    const type = typeIn(item);
    if (!(line instanceof Y.XmlElement && type instanceof Y.XmlText)) yield item;
    else if (!item.deleted) yield* itemsOf(type);
  }
}

/** Formats, and Lexical's marks for them, take no space. Anything else that is not text ends a line. */
export function textOfItem(item: Y.Item): string {
  const { content, length, parent } = item;
  if (content instanceof Y.ContentString) return content.str;
  if (content instanceof Y.ContentFormat || isTextNode(typeIn(item))) return "";
  return (content instanceof Y.ContentDeleted && !(parent instanceof Y.XmlElement) ? UNKNOWN : "\n").repeat(length);
}

/** What a line shows. It is valid until the document changes. */
export class Line {
  readonly type: SharedType;
  readonly text: string;
  readonly #starts = new Map<Y.Item, number>();
  readonly #visible: Y.Item[] = [];

  constructor(type: SharedType) {
    this.type = type;
    let text = "";
    for (const item of itemsOfLine(type)) {
      this.#starts.set(item, text.length);
      const own = item.deleted ? "" : textOfItem(item);
      if (own !== "") this.#visible.push(item);
      text += own;
    }
    this.text = text;
  }

  /** For a deleted character, it is the offset at which that was. */
  offsetOf(item: Y.Item, id: Y.ID): number | undefined {
    const start = this.#starts.get(item);
    return start === undefined || item.deleted ? start : start + id.clock - item.id.clock;
  }

  /** Undefined unless this line shows the character. */
  visibleOffsetOf(id: Y.ID): number | undefined {
    const item = findItem(this.type.doc!, id);
    return item?.deleted === false ? this.offsetOf(item, id) : undefined;
  }

  idAt(offset: number): Y.ID {
    const items = this.#visible;
    const item = items[countWhile(items.length, (at) => this.#starts.get(items[at]!)! <= offset) - 1]!;
    return offsetId(item.id, offset - this.#starts.get(item)!);
  }
}

/** The lines of a document, each of which is read once. */
export class Lines {
  readonly doc: Y.Doc;
  readonly #read = new Map<SharedType, Line>();
  #all: Line[] | undefined;

  constructor(doc: Y.Doc) {
    this.doc = doc;
  }

  of(type: SharedType): Line {
    return this.#read.getOrInsertComputed(type, () => new Line(type));
  }

  /** Undefined if the character has not arrived, or its line is deleted. */
  find(id: Y.ID): { readonly line: Line; readonly offset: number; readonly isDeleted: boolean } | undefined {
    const item = findItem(this.doc, id);
    if (item === undefined || (item.parent as SharedType)._item?.deleted === true) return undefined;
    const line = this.of(lineAround(item.parent as SharedType));
    const offset = line.offsetOf(item, id);
    return offset === undefined ? undefined : { line, offset, isDeleted: item.deleted };
  }

  all(): readonly Line[] {
    return (this.#all ??= [...linesIn(this.doc)].map((type) => this.of(type)));
  }
}

function linesIn(doc: Y.Doc): Set<SharedType> {
  const lines = new Set<SharedType>();
  const types: SharedType[] = [...doc.share.values()];
  for (const type of types)
    for (const item of [...itemsOf(type), ...type._map.values()].filter(({ deleted }) => !deleted)) {
      const nested = typeIn(item);
      if (nested !== undefined) types.push(nested);
      else if (item.content instanceof Y.ContentString) lines.add(lineAround(type));
    }
  return lines;
}
