/**
 * Converts a stored document to the columns of the SQL projection: canonical JSON, and plain text for full-text search.
 *
 * Equal state gives byte-identical output on every peer. Keys are sorted at every depth, and nothing depends on arrival
 * order, on how updates were merged, or on deleted content that only some peers still have.
 */
import * as Y from "yjs";
import { canonicalText } from "./canonical-value.ts";
import { nestedKind } from "./infer-kind.ts";
import { isLexicalLeaf, startsLexicalText } from "./lexical.ts";
import { applyParts, loadDoc } from "./load-doc.ts";
import { jsonValue, rootKinds, rootValue } from "./read-roots.ts";
import { ShownAttributes } from "./shown-attributes.ts";
import type { SharedType } from "./type-name.ts";
import { TYPE_DEPTH_MAX } from "../encoding/update-limits.ts";

export interface ReadableContent {
  /** A JSON object: the value of each root under its name. */
  readonly body: string;
  /** A JSON object: the kind of each root under its name. */
  readonly kinds: string;
  /** Every string in the document, one per line, sorted by root and key. XML tags are left out. */
  readonly text: string;
  /** The attributes of rich text that a reader sees or follows, one per line. */
  readonly attributes: string;
}

interface Strings {
  readonly lines: string[];
  readonly attributes: ShownAttributes;
}

/** The strings of a decoded value, and its greatest depth. */
interface Found {
  readonly lines: string[];
  depth: number;
}

const NO_DELETES = new Uint8Array(0);

/** A read-only document. If Yjs throws on unreadable content, the instance must not be used again. */
export class ReadableDocument {
  readonly #doc: Y.Doc;

  /** The parts are all stored updates of the document, encoding V1, oldest first. */
  constructor(parts: readonly Uint8Array[]) {
    this.#doc = loadDoc(parts, NO_DELETES, { gc: true });
  }

  /**
   * Gives the result of {@link read} for a document whose only root is a map, and is already decoded with a `Map` for
   * each Y.Map and an array for each Y.Array. Returns undefined if they nest too deeply.
   */
  static readMap(name: string, root: ReadonlyMap<string, unknown>): ReadableContent | undefined {
    const key = JSON.stringify(name);
    const found: Found = { lines: [], depth: 0 };
    const body = `{${key}:${writeDecoded(root, found, 1)}}`;
    if (found.depth > TYPE_DEPTH_MAX) return undefined;
    return { body, kinds: `{${key}:"map"}`, text: found.lines.join("\n"), attributes: "" };
  }

  /** Applies later updates. Duplicates are harmless. */
  apply(parts: readonly Uint8Array[]): void {
    applyParts(this.#doc, parts);
  }

  read(): ReadableContent {
    const bodies: string[] = [];
    const kinds: string[] = [];
    const strings: Strings = { lines: [], attributes: new ShownAttributes() };
    for (const [name, kind] of [...rootKinds(this.#doc)].sort(byKey)) {
      const root = this.#doc.share.get(name);
      if (root === undefined) continue;
      const key = JSON.stringify(name);
      bodies.push(`${key}:${canonicalText(rootValue(root, kind))}`);
      kinds.push(`${key}:"${kind}"`);
      if (kind === "map") collectEntries(root, strings, 1);
      else collectSequence(root, strings, 1);
    }
    return {
      body: `{${bodies.join(",")}}`,
      kinds: `{${kinds.join(",")}}`,
      text: strings.lines.join("\n"),
      attributes: strings.attributes.text,
    };
  }

  /** Frees its memory immediately. */
  destroy(): void {
    this.#doc.destroy();
  }
}

/** Returns the canonical JSON of a value, and collects its strings. */
function writeDecoded(value: unknown, found: Found, depth: number): string {
  found.depth = Math.max(found.depth, depth);
  if (Array.isArray(value)) return `[${value.map((element) => writeDecoded(element, found, depth + 1)).join(",")}]`;
  if (value instanceof Map) {
    const keys = [...(value as Map<string, unknown>).keys()];
    const fields = keys.sort().map((key) => `${JSON.stringify(key)}:${writeDecoded(value.get(key), found, depth + 1)}`);
    return `{${fields.join(",")}}`;
  }
  collectValue(value, found.lines);
  return canonicalText(jsonValue(value));
}

function collectType(type: SharedType, strings: Strings, depth: number): void {
  if (depth > TYPE_DEPTH_MAX) return;
  if (nestedKind(type) === "map") collectEntries(type, strings, depth);
  else collectSequence(type, strings, depth);
}

function collectEntries(type: SharedType, strings: Strings, depth: number): void {
  for (const [, item] of [...type._map].sort(byKey)) {
    if (item.deleted) continue;
    // If an item holds several values, the last one is the key's value.
    if (item.content instanceof Y.ContentType) collectType(item.content.type as SharedType, strings, depth + 1);
    else collectValue(item.content.getContent().at(-1), strings.lines);
  }
}

/** Adjacent characters form one line, regardless of formatting between them. */
function collectSequence(type: SharedType, strings: Strings, depth: number): void {
  const { lines, attributes } = strings;
  attributes.addElement(type);
  let run = "";
  const endRun = (): void => {
    if (run !== "") lines.push(run);
    run = "";
  };
  /** The formats since the last content. The marks of a link can outlive its text, and then apply to nothing. */
  let formats: Map<string, Y.ContentFormat> | undefined;
  for (let item = type._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    const { content } = item;
    if (content instanceof Y.ContentFormat) {
      formats ??= new Map();
      formats.set(content.key, content);
      continue;
    }
    formats?.forEach((format) => attributes.addFormat(format));
    formats = undefined;
    if (content instanceof Y.ContentString) run += content.str;
    else if (content instanceof Y.ContentType) {
      const inner = content.type as SharedType;
      // In Lexical's rich text, maps hold node properties. A map can occur in the middle of a word.
      const isRichText = type instanceof Y.XmlText;
      if (isRichText && startsLexicalText(inner)) continue;
      endRun();
      if (isRichText && isLexicalLeaf(inner)) continue;
      collectType(inner, strings, depth + 1);
    } else if (item.countable) {
      endRun();
      for (const value of content.getContent()) collectValue(value, lines);
    }
  }
  endRun();
}

function collectValue(value: unknown, lines: string[]): void {
  if (typeof value === "string") {
    if (value !== "") lines.push(value);
  } else if (Array.isArray(value)) {
    for (const element of value) collectValue(element, lines);
  } else if (
    typeof value === "object" &&
    value !== null &&
    !(value instanceof Uint8Array) &&
    !(value instanceof Y.Doc)
  ) {
    for (const [, field] of Object.entries(value).sort(byKey)) collectValue(field, lines);
  }
}

function byKey([left]: readonly [string, unknown], [right]: readonly [string, unknown]): number {
  return left < right ? -1 : 1;
}
