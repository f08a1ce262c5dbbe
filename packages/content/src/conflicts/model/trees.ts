/** Makes trees, which a `Writer` can write, from items and from values. */
import * as Y from "yjs";
import type { Formats } from "../../model/units.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsOf, sortedEntries, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { canonicalJson } from "../../model/nodes.ts";
import type { Tree } from "./assemble.ts";
import { idsOf, shapeOf, withFormat } from "./finding.ts";
import type { Content, Id } from "./finding.ts";

/** Gives a shared type that has been removed with its content, and with the hidden content in `inserted` where possible. */
export type RemovedObjects = (id: Id, inserted: IdSet) => Tree | undefined;

/** The ids of the trees and of everything in them. */
export function idsIn(trees: readonly Tree[]): IdSet {
  const all = [...trees];
  for (const { entries, children } of all)
    for (const inner of [...entries.map(([, one]) => one), ...children]) all.push(inner);
  return idsOf(all);
}

/** Names each place at which the formats of a text change, with the new ones. It does not matter where items end. */
export function* formatChangesIn(trees: readonly Tree[], path = ""): Generator<string> {
  let offset = 0;
  let previous = "{}";
  for (const { content, entries, children } of trees) {
    const place = `${path}/${offset}`;
    const formats = canonicalJson("formats" in content ? content.formats : {});
    if (formats !== previous) yield `${place} ${formats}`;
    for (const [key, entry] of entries) yield* formatChangesIn([entry], `${place}/${key}`);
    yield* formatChangesIn(children, place);
    previous = formats;
    offset += "text" in content ? content.text.length : 1;
  }
  if (previous !== "{}") yield `${path}/${offset} {}`;
}

export function leaf(id: Id, content: Content): Tree {
  return { id, content, entries: [], children: [] };
}

/** The visible content of consecutive items. */
export function treesOf(items: Iterable<Y.Item>, isShown = ({ deleted }: Y.Item): boolean => !deleted): Tree[] {
  let formats: Formats = {};
  return [...items].flatMap((item) => {
    const [{ content, id }, type, deleted] = [item, typeIn(item), !isShown(item)];
    if (!deleted && content instanceof Y.ContentFormat) formats = withFormat(formats, content.key, content.value);
    return (deleted ? [] : contentsOf(item, formats)).map((own, offset): Tree => {
      const tree = leaf([id.client, id.clock + offset], own);
      if (type === undefined) return tree;
      const entries = sortedEntries(type).flatMap(([key, last]) => {
        let entry = last;
        while (!isShown(entry) && entry.left !== null) entry = entry.left;
        return treesOf([entry], isShown)
          .slice(-1)
          .map((one) => [key, one] as const);
      });
      return { ...tree, entries, children: treesOf(itemsOf(type), isShown) };
    });
  });
}

export function contentsOf({ content }: Y.Item, formats: Formats): Content[] {
  if (content instanceof Y.ContentString) return [{ text: content.str, formats }];
  if (content instanceof Y.ContentEmbed) return [{ embed: content.embed, formats }];
  if (content instanceof Y.ContentType) return [{ shape: shapeOf(content.type as SharedType) }];
  if (content instanceof Y.ContentDoc) return [{ subdocument: content.doc.guid }];
  return content.getContent().map((value: unknown) => ({ value }));
}
