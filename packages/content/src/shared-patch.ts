/** Applies a shared merge patch to a live Y.Doc, exactly as a peer would. It runs in browsers too. */
import { encodeUtf8 } from "lib0/string";
import * as Y from "yjs";
import { editValue } from "./diff/edit-value.ts";
import { checkValue, parseJson } from "./formats/parse-json.ts";
import { stringifyJson } from "./formats/stringify-json.ts";
import { CONTENT_BYTES_MAX } from "./limits.ts";
import { Containers } from "./model/containers.ts";
import type { Place } from "./model/containers.ts";
import { typeIn } from "./model/items.ts";
import { tooLarge } from "./model/nodes.ts";
import { chooseRoot } from "./model/roots.ts";

const DEFAULT_ORIGIN = Symbol("shared patch");

/**
 * Patches the root `data` in one transaction. Give `place` only if a peer has said that the document exists in that
 * incarnation. No undo manager may track `origin`, because undoing a container would remove other users' fields.
 * Errors, which leave the content unchanged: YARROW_CONTENT_INVALID, YARROW_UPDATE_TOO_LARGE.
 */
export function applySharedPatch(doc: Y.Doc, patch: unknown, place?: Place, origin: unknown = DEFAULT_ORIGIN): void {
  const source = sourceOf(patch);
  const apply = (target: Y.Doc): void => {
    const [root, value] = [chooseRoot(target, "data", "merge-patch"), parseJson(source)];
    target.transact((transaction) => {
      editValue(root, value, true, {
        transaction,
        containers: new Containers(transaction, { place }),
        guarded: new Set(),
        set: (map, key, field) => void map.set(key, field),
        onCopy: () => {},
      });
    }, origin);
  };
  // A transaction cannot be rolled back, and a change to nested XML is found only halfway through it.
  if (hasXml(doc)) apply(copyOf(doc));
  apply(doc);
}

/** The patch's present value, as plain JSON. Errors: those of {@link applySharedPatch} that depend on no document. */
export function copyPatch(patch: unknown): unknown {
  const value = parseJson(sourceOf(patch));
  checkValue(value, undefined);
  return value;
}

function sourceOf(patch: unknown): string {
  const source = stringifyJson(patch, true);
  if (encodeUtf8(source).length > CONTENT_BYTES_MAX) throw tooLarge(`${CONTENT_BYTES_MAX} bytes`);
  return source;
}

function hasXml({ store }: Y.Doc): boolean {
  return [...store.clients.values()].some((structs) => structs.some(isXml));
}

function isXml(struct: Y.Item | Y.GC): boolean {
  const type = struct instanceof Y.Item ? typeIn(struct) : undefined;
  return type instanceof Y.XmlFragment || type instanceof Y.XmlText;
}

function copyOf(doc: Y.Doc): Y.Doc {
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));
  return copy;
}
