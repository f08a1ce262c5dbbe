/**
 * Keeps deleted content out of rescued edits. Late typing arrives amid the formats and attributes of a removed
 * block. Its readers may have joined since, so they get only those parts that the document still shows elsewhere.
 */
import { encodeAny, toBase64 } from "lib0/buffer";
import * as Y from "yjs";
import { canonicalJson } from "../model/nodes.ts";
import { CONTAINER } from "../schema/blocknote.ts";

/** Attributes that give an element its shape, and say nothing about its content. */
const SHAPE_ATTRS = new Set(["level", "start", "order", "colspan", "rowspan"]);

export class DeletedContext {
  /** The formats and attributes that only the removed blocks have. */
  readonly #deletedValues = new Set<string | undefined>();

  /** `old` are the items that were in the removed blocks before the late edits. */
  constructor(current: Y.Doc, old: readonly Y.Item[]) {
    for (const item of old) if (!isShape(item)) this.#deletedValues.add(describeValue(item));
    this.#deletedValues.delete(undefined);
    for (const item of [...current.store.clients.values()].flat()) {
      if (item instanceof Y.Item && !item.deleted) this.#deletedValues.delete(describeValue(item));
    }
  }

  /** Whether an update has a deleted format or attribute. */
  isIn(update: Uint8Array): boolean {
    const { structs } = Y.decodeUpdate(update);
    return structs.some((struct) => struct instanceof Y.Item && this.#deletedValues.has(describeValue(struct)));
  }
}

/** Undefined unless the item sets a format or an attribute. */
function describeValue({ content, parentSub }: Y.Item): string | undefined {
  if (content instanceof Y.ContentFormat)
    return content.value === null ? undefined : toBase64(encodeAny([content.key, content.value]));
  if (parentSub === null || content instanceof Y.ContentType || content instanceof Y.ContentDeleted) return undefined;
  const value: unknown = content instanceof Y.ContentDoc ? content.doc.guid : content.getContent().at(-1);
  return toBase64(encodeAny([parentSub, value]));
}

/** Whether a format or an attribute of rich text holds no data, like bold or the level of a heading. */
export function isShape({ content, parent, parentSub }: Y.Item): boolean {
  if (content instanceof Y.ContentFormat) return ["{}", "true"].includes(canonicalJson(content.value));
  if (!(parent instanceof Y.XmlElement) || parentSub === null) return false;
  const isBlockId = parent.nodeName === CONTAINER && parentSub === "id";
  return isBlockId || SHAPE_ATTRS.has(parentSub) || typeof content.getContent().at(-1) === "boolean";
}
