/** Finds what each client has inserted at one place of a text or an element, in a form that can be compared. */
import * as Y from "yjs";
import { itemsOf, sortedEntries, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { canonicalJson } from "../model/nodes.ts";

export interface Insertion {
  readonly client: number;
  /** The client's own children of the type, including deleted ones. */
  readonly items: readonly Y.Item[];
  /** Whether another client has inserted something between them. */
  readonly isInterrupted: boolean;
  /** All clients that have inserted at that place, even if their content has been deleted. */
  readonly neighbours: readonly number[];
}

/** What an insertion says. */
export interface Wording {
  /** Its sentences, lines and elements without text, each with the blocks that it is in. */
  readonly parts: readonly string[];
  readonly characters: number;
  /** The formats that it switches on. */
  readonly marks: ReadonlySet<string>;
}

/** After a line, or after a sentence. */
const PART_END = /(?<=[\n。！？]|[.!?]\s)/u;

/** The insertions at each place where several clients have inserted. Places are separated by content that is kept. */
export function* competingInsertions(type: SharedType, isNew: (id: Y.ID) => boolean): Generator<Insertion[]> {
  let place: Y.Item[] = [];
  for (const item of [...itemsOf(type), undefined]) {
    if (item !== undefined && isNew(item.id)) place.push(item);
    else if (item === undefined || (!item.deleted && item.countable)) {
      if (place.some(({ id }) => id.client !== place[0]?.id.client)) yield insertionsIn(place);
      place = [];
    }
  }
}

function insertionsIn(place: readonly Y.Item[]): Insertion[] {
  const byClient = new Map<number, { items: Y.Item[]; isInterrupted: boolean }>();
  const present = new Set<number>();
  let previous: number | undefined;
  for (const item of place) {
    const { client } = item.id;
    const found = byClient.getOrInsert(client, { items: [], isInterrupted: false });
    found.items.push(item);
    if (item.deleted) continue;
    found.isInterrupted ||= present.has(client) && previous !== client;
    present.add(client);
    previous = client;
  }
  const neighbours = [...byClient.keys()];
  return [...byClient].flatMap(([client, found]) => (present.has(client) ? { client, ...found, neighbours } : []));
}

/** `counts` selects the items to read, so that the wording can be the current one or the original one. */
export function wordingOf(items: Iterable<Y.Item>, counts: (item: Y.Item) => boolean): Wording {
  const wording = { parts: [] as string[], characters: 0, marks: new Set<string>() };
  const read = (children: Iterable<Y.Item>, path: string): void => {
    let text = "";
    const endText = (): void => {
      wording.characters += text.length;
      for (const part of text.split(PART_END)) if (part.trim() !== "") wording.parts.push(`${path} ${part.trim()}`);
      text = "";
    };
    for (const item of children) {
      if (!counts(item)) continue;
      const [{ content }, type] = [item, typeIn(item)];
      if (content instanceof Y.ContentString) text += content.str;
      else if (content instanceof Y.ContentFormat) {
        if (content.value !== null) wording.marks.add(canonicalJson([content.key, content.value]));
      } else if (type === undefined) text += `\n${canonicalJson(item.deleted ? item.id : content.getContent())}\n`;
      else {
        endText();
        const inner = path + labelOf(type, counts);
        if (type._start === null && isAtom(type)) wording.parts.push(inner);
        read(itemsOf(type), inner);
      }
    }
    endText();
  };
  read(items, "");
  return wording;
}

/** An empty paragraph is a place to type in. Other empty elements, such as images, are content. */
function isAtom(type: SharedType): boolean {
  return !(type instanceof Y.Text) && !(type instanceof Y.XmlElement && type.nodeName === "paragraph");
}

/** The name and the attributes of an element. Each write makes up its own `id`. */
function labelOf(type: SharedType, counts: (item: Y.Item) => boolean): string {
  if (type instanceof Y.Text) return "";
  const attributes: unknown[] = [];
  for (const [key, last] of sortedEntries(type)) {
    let entry: Y.Item | null = last;
    while (entry !== null && !counts(entry)) entry = entry.left;
    if (entry !== null && key !== "id") attributes.push(key, typeIn(entry) ? entry.id : entry.content.getContent());
  }
  return canonicalJson([type instanceof Y.XmlElement ? type.nodeName : "", ...attributes]);
}
