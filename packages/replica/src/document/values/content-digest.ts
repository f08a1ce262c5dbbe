/**
 * A hash of a document's content, for deep verification. It does not depend on how updates were merged, split or
 * garbage-collected. It changes with the order of text, with any value, and with the set of deleted items. Peers of
 * different releases compare it, so the format must not change.
 *
 * It is SHA-256 over a text in which every string is prefixed with its length:
 * - For each client in ascending order: "c", its id, its clock, and its deleted ranges in the integrated document.
 * - For each type (roots by name, each followed by its nested types): the live elements in reading order as runs of
 *   "s", client, clock, kind and content, then the live entries as "k", sorted by key. A run continues while the next
 *   element has the same client, the next clock and the same kind.
 */
import { digest as sha256 } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import * as Y from "yjs";
import { toHex } from "@yarrow/protocol";
import { canonicalTextOfJson, canonicalText } from "./canonical-value.ts";
import { loadVisible } from "./read-roots.ts";
import { typeName, type SharedType } from "./type-name.ts";

/** 64 hex digits; "" when Yjs cannot read the content. The delete set is encoded as in an update. */
export function contentDigest(parts: readonly Uint8Array[], deleteSet: Uint8Array): string {
  try {
    return digestDoc(loadVisible(parts, deleteSet));
  } catch {
    return "";
  }
}

/** Like {@link contentDigest}, for the result of `loadVisible`. It throws if the content cannot be read. */
export function digestDoc(doc: Y.Doc): string {
  const text = new DigestText();
  for (const [client, structs] of [...doc.store.clients].sort(([left], [right]) => left - right)) {
    text.add("c", client, Y.getState(doc.store, client), deletedRanges(structs).join(" "));
  }
  const waiting: SharedType[] = [];
  for (const [name, type] of [...doc.share].sort(([left], [right]) => (left < right ? -1 : 1))) {
    // A root that was only accessed is empty and must not affect the digest.
    if (type._start === null && type._map.size === 0) continue;
    text.add("r", name);
    waiting.push(type);
    // Iterate instead of recursing: types may be nested deeper than the call stack allows.
    for (let type = waiting.pop(); type !== undefined; type = waiting.pop()) {
      text.add("t");
      for (const inner of addType(text, type).reverse()) waiting.push(inner);
    }
  }
  return text.finish();
}

/** Adds a type's live content and returns the types in it. */
function addType(text: DigestText, type: SharedType): SharedType[] {
  const inner: SharedType[] = [];
  let run: Run | undefined;
  for (let item = type._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    run = continueRun(text, run, item);
    if (item.content instanceof Y.ContentType) inner.push(item.content.type as SharedType);
  }
  finishRun(text, run);
  for (const [key, item] of [...type._map].sort(([left], [right]) => (left < right ? -1 : 1))) {
    if (item.deleted) continue;
    text.add("k", key);
    finishRun(text, continueRun(text, undefined, item));
    if (item.content instanceof Y.ContentType) inner.push(item.content.type as SharedType);
  }
  return inner;
}

interface Run {
  readonly client: number;
  readonly clock: number;
  readonly kind: number;
  readonly content: string[];
  end: number;
}

function continueRun(text: DigestText, run: Run | undefined, item: Y.Item): Run {
  const { client, clock } = item.id;
  const kind = item.content.getRef();
  const content = contentText(item.content);
  if (run !== undefined && run.client === client && run.end === clock && run.kind === kind) {
    run.content.push(content);
    run.end += item.length;
    return run;
  }
  finishRun(text, run);
  return { client, clock, kind, content: [content], end: clock + item.length };
}

function finishRun(text: DigestText, run: Run | undefined): void {
  if (run !== undefined) text.add("s", run.client, run.clock, run.end, run.kind, run.content.join(""));
}

/**
 * The canonical text of an item's content. JSON encoding turns infinities into null, while `any` encoding keeps them.
 */
export function contentText(content: Y.Item["content"]): string {
  if (content instanceof Y.ContentString) return content.str;
  if (content instanceof Y.ContentAny) return content.arr.map((value) => `${canonicalText(value)};`).join("");
  if (content instanceof Y.ContentJSON) return content.arr.map((value) => `${canonicalTextOfJson(value)};`).join("");
  if (content instanceof Y.ContentFormat) return `${canonicalText(content.key)} ${canonicalTextOfJson(content.value)}`;
  if (content instanceof Y.ContentEmbed) return canonicalTextOfJson(content.embed);
  if (content instanceof Y.ContentBinary) return toHex(content.content);
  if (content instanceof Y.ContentType) return `${typeName(content.type as SharedType)};`;
  if (content instanceof Y.ContentDoc) return `${canonicalText(content.doc.guid)} ${canonicalText(content.opts)}`;
  return "";
}

/** Deleted ranges as [start, end, start, end, …]. */
function deletedRanges(structs: readonly Y.AbstractStruct[]): number[] {
  const ranges: number[] = [];
  for (const struct of structs) {
    if (!struct.deleted) continue;
    const { clock } = struct.id;
    if (ranges.at(-1) === clock) ranges[ranges.length - 1] = clock + struct.length;
    else ranges.push(clock, clock + struct.length);
  }
  return ranges;
}

class DigestText {
  readonly #parts: string[] = [];

  add(mark: string, ...fields: readonly (string | number)[]): void {
    this.#parts.push(mark);
    for (const field of fields) this.#parts.push(typeof field === "number" ? ` ${field}` : ` ${field.length}:${field}`);
    this.#parts.push("\n");
  }

  finish(): string {
    return toHex(sha256(encodeUtf8(this.#parts.join(""))));
  }
}
