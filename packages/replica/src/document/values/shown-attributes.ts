/**
 * Collects the attributes of rich text that a reader sees or follows, such as a mention's label, a caption or a link's
 * address. The others would add words such as `left` and `noopener` to every page.
 */
import * as Y from "yjs";
import type { SharedType } from "./type-name.ts";

/** `link` is Quill's name, `altText` is Lexical's, and `latex` and `equation` hold formulas. */
const NAMES = new Set([
  "label",
  "name",
  "title",
  "caption",
  "alt",
  "altText",
  "latex",
  "equation",
  "href",
  "link",
  "url",
]);
/** Lexical stores each property with two underscores. */
const ELEMENT_KEYS = new Set([...NAMES].flatMap((name) => [name, `__${name}`]));
/** A media type or its end must follow, so that a caption such as "Data: 2024" is no address. */
const DATA_ADDRESS = /^\s*data:(?:[\w.+-]+\/|[;,])/i;

export class ShownAttributes {
  readonly #values = new Set<string>();

  /** Each distinct value on a line of its own, in the order in which they were added. */
  get text(): string {
    return [...this.#values].join("\n");
  }

  addElement(element: SharedType): void {
    const attributes = element._map;
    if (attributes.size === 0) return;
    const keys = showsId(element) ? ["id"] : [];
    for (const key of attributes.keys()) if (ELEMENT_KEYS.has(key)) keys.push(key);
    // The map's own order depends on the order in which updates arrived.
    for (const key of keys.sort()) {
      const item = attributes.get(key)!;
      if (!item.deleted) this.#add(item.content.getContent().at(-1));
    }
  }

  /** A ProseMirror mark has an object of attributes. A Quill format is itself one. */
  addFormat({ key, value }: Y.ContentFormat): void {
    if (typeof value !== "object") {
      if (NAMES.has(key)) this.#add(value);
    } else if (value !== null) {
      for (const [name, attribute] of Object.entries(value)) if (NAMES.has(name)) this.#add(attribute);
    }
  }

  #add(value: unknown): void {
    if (typeof value === "string" && value !== "" && !DATA_ADDRESS.test(value)) this.#values.add(value);
  }
}

/** Tiptap shows the id of a mention that has no label. */
function showsId(element: SharedType): boolean {
  if (!(element instanceof Y.XmlElement) || element.nodeName !== "mention") return false;
  return element.hasAttribute("id") && typeof element.getAttribute("label") !== "string";
}
