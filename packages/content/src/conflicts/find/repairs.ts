/**
 * Recognizes the deletions with which an editor repairs a merge. They look like a user's, but no editor could show their
 * content: y-prosemirror deletes an element whose children violate the schema, and Lexical deletes stranded text.
 */
import * as Y from "yjs";
import { readFragment } from "../../formats/read-fragment.ts";
import { isShape } from "../../merge/deleted-context.ts";
import { idSetOf, intersection, rangesOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsIn, itemsOf, parentOf, typeIn, withContent } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { GROUP } from "../../schema/blocknote.ts";
import { EditorSchema } from "../../schema/editor-schema.ts";
import { isLexicalElement, strandedIn } from "../model/lexical.ts";

export class Repairs {
  readonly #doc: Y.Doc;
  readonly #configured: string | undefined;
  /** By fragment. Undefined if it is not in the layout of y-prosemirror. */
  readonly #schemas = new Map<SharedType, EditorSchema | undefined>();

  constructor(doc: Y.Doc, schema: string | undefined) {
    this.#doc = doc;
    this.#configured = schema;
  }

  /** The content among `deletions` that no editor could show. Call it before they are applied. */
  unseenIn(deletions: IdSet): IdSet {
    const items = rangesOf(deletions)
      .filter(({ id }) => id.clock < Y.getState(this.#doc.store, id.client))
      .flatMap((range) =>
        [...itemsIn(this.#doc, range)].filter(({ deleted, parentSub }) => !deleted && parentSub === null),
      );
    const unseen = [...Map.groupBy(items, ({ parent }) => parent as SharedType)].flatMap(([parent, children]) => {
      if (isLexicalElement(parent)) return unseenByLexical(parent, children, deletions);
      const isOutermost = parent._item === null || !Y.isDeleted(deletions, parent._item.id);
      return isOutermost ? this.#unseenByProseMirror(parent, children, deletions) : [];
    });
    return intersection(idSetOf(unseen), deletions);
  }

  #unseenByProseMirror(parent: SharedType, deleted: readonly Y.Item[], deletions: IdSet): Y.Item[] {
    const tops = deleted.filter((item) => typeIn(item) instanceof Y.XmlElement);
    if (tops.length === 0) return [];
    let fragment = parent;
    while (fragment instanceof Y.XmlElement && fragment._item !== null) fragment = parentOf(fragment)!;
    const rejected = new Set<Y.Item>();
    // The editor deletes an invalid child first, which can make its parent invalid too.
    for (const item of withContent(tops).reverse()) {
      const element = typeIn(item);
      if (!(element instanceof Y.XmlElement)) continue;
      const all = [...itemsOf(element)];
      // A user who has not seen the merge names only the children that were valid together.
      const children = all.filter((one) => !one.deleted && !rejected.has(one) && Y.isDeleted(deletions, one.id));
      // What one editor has written is valid, even if the schema here does not know that.
      const isMerged = children.length < all.length || children.some(({ id }) => id.client !== item.id.client);
      if (isMerged && this.#schemaOf(fragment)?.allows(element.nodeName, children.flatMap(nodeNameOf)) === false)
        rejected.add(item);
    }
    // Only a root that does not take any number of blocks can be invalid.
    if (parent === fragment && (this.#configured !== undefined || nodeNameOf(tops[0]!)[0] === GROUP)) {
      const names = [...itemsOf(parent)].filter((one) => !one.deleted).flatMap(nodeNameOf);
      const schema = this.#schemaOf(fragment);
      if (schema?.allows(schema.topNode, names) === false) for (const top of tops) rejected.add(top);
    }
    return rejected.size === 0 ? [] : worthListing(withContent(rejected), this.#schemaOf(fragment)!);
  }

  #schemaOf(fragment: SharedType): EditorSchema | undefined {
    return this.#schemas.getOrInsertComputed(fragment, () => schemaOf(fragment, this.#configured));
  }
}

/** Any client can write XML that has no schema, and its document must still be searched. */
function schemaOf(fragment: SharedType, configured: string | undefined): EditorSchema | undefined {
  try {
    return new EditorSchema(configured, {
      document: readFragment(fragment as Y.XmlFragment),
      root: "",
      format: "prosemirror",
    });
  } catch {
    return undefined;
  }
}

/** The binding sometimes deletes the right number of positions at the wrong offset. */
function unseenByLexical(element: SharedType, deleted: readonly Y.Item[], deletions: IdSet): Y.Item[] {
  const stranded = strandedIn(element).filter((item) => !item.deleted);
  if (stranded.length === 0) return [];
  const count = (ids: IdSet): number => rangesOf(ids).reduce((sum, { length }) => sum + length, 0);
  const isRepair = count(intersection(idSetOf(deleted), deletions)) === count(idSetOf(stranded));
  return isRepair ? withContent(deleted) : stranded;
}

/** Each author gets a conflict, which needs their content and their own elements around it. */
function worthListing(items: readonly Y.Item[], schema: EditorSchema): Y.Item[] {
  const [all, kept] = [new Set(items), new Set<Y.Item>()];
  const above = (item: Y.Item): Y.Item => (item.parent as SharedType)._item!;
  for (const item of items) {
    const type = typeIn(item);
    if (item.content instanceof Y.ContentFormat) kept.add(item);
    else if (item.content instanceof Y.ContentString || (type instanceof Y.XmlElement && schema.isLeaf(type.nodeName)))
      for (let own = item; all.has(own) && own.id.client === item.id.client; own = above(own)) kept.add(own);
  }
  const isListed = (attribute: Y.Item): boolean =>
    kept.has(above(attribute)) && (above(attribute).id.client === attribute.id.client || !isShape(attribute));
  return items.filter((item) => (item.parentSub === null ? kept.has(item) : isListed(item)));
}

function nodeNameOf(item: Y.Item): string[] {
  const type = typeIn(item);
  return type instanceof Y.XmlElement ? [type.nodeName] : type?._length === 0 ? [] : ["text"];
}
