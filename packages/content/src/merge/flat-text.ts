/** The text of a root as one string, without its blocks, and the Yjs id of each character. */
import * as Y from "yjs";
import { NODE } from "../diff/align-text.ts";
import { itemsOf, offsetId, typeIn } from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import { lastWhere } from "../model/search.ts";
import { offsetsBetween } from "../model/sequences.ts";
import { formatsAfter } from "../model/units.ts";
import type { Formats } from "../model/units.ts";
import { COMMON_NAMES } from "../schema/editor-names.ts";

/** Consecutive characters of one item, an embed, or an element without children, such as an image. */
export interface Span extends IdRange {
  readonly item: Y.Item;
  readonly parent: SharedType;
  readonly start: number;
  readonly formats: Formats;
}

export class FlatText {
  readonly text: string;
  readonly spans: Span[] = [];
  /** The half-open range of offsets that each element and text covers. */
  readonly ranges = new Map<SharedType, readonly [number, number]>();
  readonly #byClient: Map<number, Span[]>;
  #withLineFeeds: string | undefined;

  /** `shown` selects the parts of an item that count. The default is what the document shows. */
  constructor(top: SharedType, shown = (item: Y.Item): readonly IdRange[] => (item.deleted ? [] : [item])) {
    const parts: string[] = [];
    let offset = 0;
    const visit = (parent: SharedType): void => {
      const start = offset;
      let formats: Formats = {};
      for (const item of itemsOf(parent)) {
        const [{ content }, type] = [item, typeIn(item)];
        for (const { id, length } of shown(item)) {
          if (content instanceof Y.ContentFormat) formats = formatsAfter(formats, item);
          else if (type instanceof Y.XmlText || (type instanceof Y.XmlElement && !isLeaf(type as Y.XmlElement)))
            visit(type);
          else {
            this.spans.push({ id, length, item, parent, start: offset, formats });
            const skip = id.clock - item.id.clock;
            parts.push(
              content instanceof Y.ContentString ? content.str.slice(skip, skip + length) : NODE.repeat(length),
            );
            if (type !== undefined) this.ranges.set(type, [offset, offset + 1]);
            offset += length;
          }
        }
      }
      this.ranges.set(parent, [start, offset]);
    };
    visit(top);
    this.text = parts.join("");
    this.#byClient = Map.groupBy(this.spans, ({ id }) => id.client);
    for (const spans of this.#byClient.values()) spans.sort((one, other) => one.id.clock - other.id.clock);
  }

  /** The text with a line feed in place of each hard break. */
  get withLineFeeds(): string {
    return (this.#withLineFeeds ??= this.text.replaceAll(NODE, (node, at: number) =>
      isHardBreak(this.spanAt(at).item) ? "\n" : node,
    ));
  }

  spanAt(offset: number): Span {
    return lastWhere(this.spans, ({ start }) => start <= offset)!;
  }

  idAt(offset: number): Y.ID {
    const { id, start } = this.spanAt(offset);
    return offsetId(id, offset - start);
  }

  /** Returns -1 if the text does not have that character. */
  offsetOf({ client, clock }: Y.ID): number {
    const span = lastWhere(this.#byClient.get(client) ?? [], ({ id }) => id.clock <= clock);
    return span === undefined || clock >= span.id.clock + span.length ? -1 : span.start + clock - span.id.clock;
  }

  /** Whether two offsets exist and are in the same shared text. */
  isSameText(one: number, other: number): boolean {
    const exists = (offset: number): boolean => offset >= 0 && offset < this.text.length;
    return exists(one) && exists(other) && this.spanAt(one).parent === this.spanAt(other).parent;
  }

  /** Whether a line or a shared text ends before an offset. */
  startsLine(offset: number): boolean {
    return this.text[offset - 1] === "\n" || !this.isSameText(offset - 1, offset);
  }

  /** The offsets within an element or a text. */
  offsetsIn(type: SharedType | undefined): number[] {
    const [start, end] = (type && this.ranges.get(type)) ?? [0, 0];
    return offsetsBetween(start, end);
  }

  /** The next offset in a direction that is not a space. It may be just outside the text. */
  beyond(offset: number, step: 1 | -1): number {
    let next = offset + step;
    while (this.isSpace(next)) next += step;
    return next;
  }

  isSpace(offset: number): boolean {
    return /\s/.test(this.text.charAt(offset));
  }
}

export function isHardBreak(item: Y.Item): boolean {
  const type = typeIn(item);
  return type instanceof Y.XmlElement && COMMON_NAMES.roleOf(type.nodeName) === "hardBreak";
}

/** Empty paragraphs come and go as a user presses Enter, and cannot be told apart. */
function isLeaf({ _start: first, nodeName }: Y.XmlElement): boolean {
  return first === null && nodeName !== "paragraph";
}
