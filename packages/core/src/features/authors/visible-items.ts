/** The walk over a root that the authors of text and of fields share. */
import { YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";

/** The nesting of shared types that is followed, as for reading a document as JSON. */
const DEPTH_MAX = 256;

type SharedType = Y.AbstractType<unknown>;
type Path = readonly (number | string)[];

/**
 * Visits the visible items other than shared types, in document order. The entries of a map follow in the order of their
 * keys. `path` leads to the item's parent, and is one object for all its children. `place` is a key or a first index.
 */
export function forEachVisible(
  doc: Y.Doc,
  root: string,
  visit: (item: Y.Item, path: Path, place: number | string) => void,
): void {
  const take = (item: Y.Item, path: Path, place: number | string): void =>
    item.content instanceof Y.ContentType
      ? walk(item.content.type as SharedType, [...path, place])
      : visit(item, path, place);
  const walk = (type: SharedType, path: Path): void => {
    if (path.length > DEPTH_MAX) {
      throw new YarrowError("YARROW_DOCUMENT_TOO_LARGE", `the content is nested more than ${DEPTH_MAX} levels deep`);
    }
    let offset = 0;
    for (let item = type._start; item !== null; item = item.right) {
      if (item.deleted || !item.countable) continue;
      take(item, path, offset);
      offset += item.length;
    }
    for (const key of [...type._map.keys()].sort()) {
      const item = type._map.get(key)!;
      if (!item.deleted) take(item, path, key);
    }
  };
  const type = doc.share.get(root);
  if (type !== undefined) walk(type as SharedType, []);
}
