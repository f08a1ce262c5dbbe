/**
 * Serializes rich text as well-formed XML. Yjs's own `toString` escapes nothing, so typed characters could pass for
 * markup, and it prints embedded values as "[object Object]".
 *
 * - Elements keep their name, in lower case as Yjs prints it. Formatting becomes elements around the text.
 * - Lexical nodes become elements named after their type, without the properties that are empty or zero.
 * - Any other embedded value becomes `<embed value="JSON">`.
 * - Characters that are not allowed in a name are written as `_xHHHH_`, as in SQL/XML.
 */
import * as Y from "yjs";
import { canonicalText } from "./canonical-value.ts";
import { nestedKind } from "./infer-kind.ts";
import { LEXICAL_FORMATS, lexicalType, startsLexicalText } from "./lexical.ts";
import type { SharedType } from "./type-name.ts";
import { TYPE_DEPTH_MAX } from "../encoding/update-limits.ts";

/** Is told the bytes of memory that a conversion is about to take, and may throw to end it. */
export type Spend = (bytes: number) => void;

interface Writer {
  /** Converts content to a JSON value. Must not produce markup: escaping it again at each level would grow exponentially. */
  readonly toJson: (value: unknown, depth: number) => unknown;
  /** Each piece of a text repeats the tags of all its formats, so a small document can have any amount of markup. */
  readonly spend: Spend | undefined;
  /** Leaves the text between the tags unescaped. The result is then for people, and not for a parser. */
  readonly isVerbatim?: boolean | undefined;
}

/** The two joined strings of one tag. */
const TAG_BYTES = 64;

type Attributes = readonly (readonly [name: string, value: unknown])[];

interface Tag {
  readonly open: string;
  readonly close: string;
}

/** A type with its own tag, if it has one. A root has none. */
export function writeXml(type: SharedType, depth: number, writer: Writer): string {
  if (depth > TYPE_DEPTH_MAX) return "";
  const children = writeChildren(type, depth, writer);
  const lexical = type._item === null ? undefined : lexicalType(type);
  if (lexical !== undefined) return wrap([tag(lexical, lexicalProperties(type, depth, writer))], children, writer);
  const name = type instanceof Y.XmlElement ? type.nodeName.toLowerCase() : undefined;
  return name === undefined ? children : wrap([tag(name, attributesOf(type, depth, writer))], children, writer);
}

function writeChildren(type: SharedType, depth: number, writer: Writer): string {
  const marks = new Map<string, Tag>();
  let lexicalTags: readonly Tag[] = [];
  let xml = "";
  let run = "";
  const write = (inner: string, around: readonly Tag[]): void => {
    if (inner === "") return;
    const tags = marks.size === 0 ? around : [...[...marks].sort(byName).map(([, mark]) => mark), ...around];
    xml += wrap(tags, inner, writer);
  };
  for (let item = type._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    const { content } = item;
    if (content instanceof Y.ContentString) {
      run += content.str;
      continue;
    }
    write(writeText(run, writer), lexicalTags);
    run = "";
    if (content instanceof Y.ContentFormat) {
      if (content.value === null) marks.delete(content.key);
      else marks.set(content.key, tag(content.key, markAttributes(content.value)));
    } else if (content instanceof Y.ContentType && startsLexicalText(content.type as SharedType)) {
      lexicalTags = lexicalTextTags(content.type as SharedType, depth + 1, writer);
    } else {
      lexicalTags = [];
      for (const child of content.getContent()) write(writeChild(child, depth + 1, writer), []);
    }
  }
  write(writeText(run, writer), lexicalTags);
  return xml;
}

function writeChild(child: unknown, depth: number, writer: Writer): string {
  if (child instanceof Y.AbstractType) {
    const type = child as SharedType;
    const kind = nestedKind(type);
    if (kind === "xml" || kind === "text" || lexicalType(type) !== undefined) return writeXml(type, depth, writer);
  }
  const value = writer.toJson(child, depth);
  return typeof value === "object"
    ? wrap([tag("embed", [["value", canonicalText(value)]])], "", writer)
    : writeText(textOf(value), writer);
}

function attributesOf(type: SharedType, depth: number, writer: Writer): Attributes {
  if (type._map.size === 0) return [];
  const live = [...type._map].filter(([, item]) => !item.deleted);
  return live.map(([name, item]) => [name, writer.toJson(item.content.getContent().at(-1), depth + 1)]);
}

function markAttributes(value: unknown): Attributes {
  if (value === true) return [];
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.entries(value)
    : [["value", value]];
}

function lexicalProperties(type: SharedType, depth: number, writer: Writer): Attributes {
  const set = attributesOf(type, depth, writer).filter(
    ([name, value]) => name !== "__type" && value !== null && value !== "" && value !== 0,
  );
  // Both "__name" and "name" may be present, and an attribute must not appear twice.
  return set.map(([name, value]) => [
    name.startsWith("__") && !type._map.has(name.slice(2)) ? name.slice(2) : name,
    value,
  ]);
}

/** A plain text node has no tag of its own, only one for each of its formats. */
function lexicalTextTags(node: SharedType, depth: number, writer: Writer): Tag[] {
  const properties = lexicalProperties(node, depth, writer);
  const format = properties.find(([name]) => name === "format")?.[1];
  const formats = LEXICAL_FORMATS.filter((_, bit) => typeof format === "number" && (format & (1 << bit)) !== 0);
  const others = properties.filter(([name]) => name !== "format");
  const name = lexicalType(node) ?? "text";
  return [
    ...(name === "text" && others.length === 0 ? [] : [tag(name, others)]),
    ...formats.map((one) => tag(one, [])),
  ];
}

function tag(name: string, attributes: Attributes): Tag {
  const escaped = escapeName(name);
  if (attributes.length === 0) return { open: `<${escaped}>`, close: `</${escaped}>` };
  const written = attributes
    .toSorted(byName)
    .map(([key, value]) => ` ${escapeName(key)}="${escapeAttribute(textOf(value))}"`);
  return { open: `<${escaped}${written.join("")}>`, close: `</${escaped}>` };
}

function wrap(tags: readonly Tag[], inner: string, { spend }: Writer): string {
  spend?.(tags.reduce((bytes, { open, close }) => bytes + TAG_BYTES + 2 * (open.length + close.length), 0));
  return tags.reduceRight((xml, { open, close }) => open + xml + close, inner);
}

function writeText(text: string, { spend, isVerbatim }: Writer): string {
  if (text === "") return "";
  const escaped = isVerbatim ? text : escapeText(text);
  spend?.(2 * escaped.length);
  return escaped;
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : canonicalText(value);
}

function byName([left]: readonly [string, unknown], [right]: readonly [string, unknown]): number {
  return left < right ? -1 : 1;
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\t": "&#9;",
  "\n": "&#10;",
  "\r": "&#13;",
};

/** XML 1.0 has no way to write the other control characters, so they become U+FFFD. */
function escapeText(text: string): string {
  return text.replace(/[&<>]|[^\t\n -\uFFFD]/g, (character) => ENTITIES[character] ?? "\uFFFD");
}

/** Parsers turn literal tabs and line breaks in an attribute into spaces. */
function escapeAttribute(text: string): string {
  return escapeText(text).replaceAll(/["\t\n]/g, (character) => ENTITIES[character] ?? character);
}

/** A subset of NameStartChar in XML 1.0. */
const LETTERS = String.raw`A-Za-z_\u00C0-\u00D6\u00D8-\u00F6\u00F8-\u02FF\u0370-\u037D\u037F-\u1FFF\u3001-\uD7FF`;
/** Also matches the underscore of a literal `_xHHHH_`, so that different names stay different. */
const NOT_IN_NAME = new RegExp(`^[^${LETTERS}]|[^${LETTERS}0-9.:-]|_(?=x[0-9A-F]{4}|x_)`, "g");

function escapeName(name: string): string {
  if (name === "") return "_x_";
  return name.replace(
    NOT_IN_NAME,
    (character) => `_x${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}_`,
  );
}
