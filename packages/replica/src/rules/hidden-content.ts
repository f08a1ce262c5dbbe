/** Finds the ways in which an update could show a rule other content than it shows the document's readers. */
import * as Y from "yjs";
import { nestedKind } from "../document/values/infer-kind.ts";
import { scanWith } from "../document/encoding/scan-update.ts";
import type { SharedType } from "../document/values/type-name.ts";
import { UpdateReader } from "../document/encoding/update-reader.ts";
import type { Reference } from "../document/encoding/update-reader.ts";

/** Whether a root has ever been written both as a map and as a sequence. Readers then take it for a sequence. */
export function isMapAndSequence(root: SharedType): boolean {
  if (root._start === null) return false;
  for (const key of root._map.keys()) if (!isLexicalAttribute(key)) return true;
  return false;
}

/** Whether a root has live content of several kinds, of which its JSON would show only one. */
export function hasMixedContent(root: SharedType, wasArray: boolean): boolean {
  if (root._start === null) return false;
  const kinds = new Set<"text" | "array" | "xml" | "map">();
  let [hasCharacters, hasTypes] = [false, false];
  for (let item: Y.Item | null = root._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    const { content } = item;
    if (content instanceof Y.ContentString) hasCharacters = true;
    else if (content instanceof Y.ContentFormat || content instanceof Y.ContentEmbed) kinds.add("text");
    else if (!(content instanceof Y.ContentType)) kinds.add("array");
    else if (nestedKind(content.type as SharedType) === "xml") kinds.add("xml");
    else hasTypes = true;
  }
  if (hasCharacters) kinds.add("text");
  // Between characters, a nested type is an embed.
  if (hasTypes && (wasArray || !hasCharacters)) kinds.add("array");
  for (const [key, item] of root._map) if (!item.deleted && !isLexicalAttribute(key)) kinds.add("map");
  return kinds.size > 1;
}

/**
 * Whether an update that `doc` has applied puts an item between neighbours of different types or keys. Yjs never writes
 * one, and whether it shows one depends on the deleted content that a reader still has.
 */
export function hasMisplacedItem(doc: Y.Doc, update: Uint8Array): boolean {
  const finder = new MisplacedFinder(update, doc);
  scanWith(finder);
  return finder.hasFound;
}

/**
 * Whether a running transaction has written an object under the key `__proto__`, or changed one. `Y.Map.toJSON()` makes
 * it the prototype, so that its fields pass for those of the map.
 */
export function changesPrototype({ doc, beforeState }: Y.Transaction, changed: ReadonlySet<SharedType>): boolean {
  for (const { _item: item } of changed) if (item !== null && isPrototype(item)) return true;
  for (const [client, structs] of doc.store.clients) {
    const from = beforeState.get(client) ?? 0;
    for (let at = structs.length - 1; at >= 0 && structs[at]!.id.clock >= from; at--)
      if (structs[at] instanceof Y.Item && isPrototype(structs[at] as Y.Item)) return true;
  }
  return false;
}

function isPrototype({ parentSub, deleted, content }: Y.Item): boolean {
  return parentSub === "__proto__" && !deleted && typeof content.getContent().at(-1) === "object";
}

/** `Y.decodeUpdate` would build the update's content a second time. */
class MisplacedFinder extends UpdateReader {
  hasFound = false;
  readonly #doc: Y.Doc;
  #left: Y.ID | undefined;

  constructor(update: Uint8Array, doc: Y.Doc) {
    super(update, "YARROW_UPDATE_INVALID");
    this.#doc = doc;
  }

  override skipStruct(client: number, clock: number): number {
    this.#left = undefined;
    return super.skipStruct(client, clock);
  }

  protected override refersTo(as: Reference, client: number, clock: number): void {
    if (as === "left") this.#left = Y.createID(client, clock);
    if (as !== "right" || this.#left === undefined) return;
    const [left, right] = [this.#placed(this.#left), this.#placed(Y.createID(client, clock))];
    this.hasFound ||= left?.parent !== right?.parent || left?.parentSub !== right?.parentSub;
  }

  #placed(id: Y.ID): Y.Item | undefined {
    const struct: unknown = Y.getItem(this.#doc.store, id);
    return struct instanceof Y.Item && (struct.parent as SharedType)._item?.deleted !== true ? struct : undefined;
  }
}

/** Lexical keeps properties such as `__dir` on the root of its rich text. */
function isLexicalAttribute(key: string): boolean {
  return key.startsWith("__");
}
