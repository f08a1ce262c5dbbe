/** Reads and copies shared types item by item, which their public methods cannot do. */
import * as Y from "yjs";

// oxlint-disable-next-line typescript/no-explicit-any -- The event type is invariant, and no events are used here.
export type SharedType = Y.AbstractType<any>;

export function* itemsOf(type: SharedType): Generator<Y.Item> {
  for (let item = type._start; item !== null; item = item.right) yield item;
}

/** The item that contains an id, unless the document lacks it or has collected it as garbage. */
export function findItem(doc: Y.Doc, id: Y.ID): Y.Item | undefined {
  const struct = id.clock < Y.getState(doc.store, id.client) ? Y.getItem(doc.store, id) : undefined;
  return struct instanceof Y.Item ? struct : undefined;
}

export interface IdRange {
  readonly id: Y.ID;
  readonly length: number;
}

/** The items that overlap a range, which the document must have. */
export function* itemsIn(doc: Y.Doc, { id, length }: IdRange): Generator<Y.Item> {
  const structs = doc.store.clients.get(id.client) ?? [];
  for (let at = Y.findIndexSS(structs, id.clock); (structs[at]?.id.clock ?? Infinity) < id.clock + length; at++) {
    const struct = structs[at];
    if (struct instanceof Y.Item) yield struct;
  }
}

export function typeIn(item: Y.Item | undefined): SharedType | undefined {
  return item?.content instanceof Y.ContentType ? item.content.type : undefined;
}

/** Plain or rich text, or an element of rich text. */
export function isTextual(type: SharedType): boolean {
  return type instanceof Y.Text || type instanceof Y.XmlFragment;
}

/** Undefined for a root. */
export function parentOf(type: SharedType): SharedType | undefined {
  return type._item?.parent as SharedType | undefined;
}

/** The same shared type in another copy of the document. */
export function counterpart(type: SharedType, doc: Y.Doc): SharedType | undefined {
  return type._item === null ? doc.share.get(Y.findRootTypeKey(type)) : typeIn(findItem(doc, type._item.id));
}

export function offsetId({ client, clock }: Y.ID, offset: number): Y.ID {
  return Y.createID(client, clock + offset);
}

/** The keys in a fixed order, because peers receive them in different orders. */
export function sortedEntries(type: SharedType): [string, Y.Item][] {
  return [...type._map].sort(([left], [right]) => (left < right ? -1 : 1));
}

/** The items and all that is visible inside them. A container comes before its content, unless that is given first. */
export function withContent(items: Iterable<Y.Item>): Y.Item[] {
  const all = new Set(items);
  for (const item of all) {
    const type = typeIn(item);
    for (const inner of type === undefined ? [] : [...itemsOf(type), ...type._map.values()])
      if (!inner.deleted) all.add(inner);
  }
  return [...all];
}

/** Everything inside the blocks, including deleted items and overwritten entries. */
export function descendantsOf(blocks: Iterable<Y.Item>): Y.Item[] {
  const found: Y.Item[] = [];
  const addChildren = (item: Y.Item): void => {
    const type = typeIn(item);
    if (type === undefined) return;
    for (const child of itemsOf(type)) found.push(child);
    for (const last of type._map.values())
      for (let entry: Y.Item | null = last; entry !== null; entry = entry.left) found.push(entry);
  };
  for (const block of blocks) addChildren(block);
  for (const item of found) addChildren(item);
  return found;
}

export type OnCopy = (source: Y.Item, copy: Y.Item) => void;

/** Copies the entries and children of `source` into `target`, which must have no children yet. */
export function copyContent(transaction: Y.Transaction, source: SharedType, target: SharedType, onCopy?: OnCopy): void {
  for (const [, item] of sortedEntries(source)) if (!item.deleted) copyEntry(transaction, item, target, onCopy);
  copyChildren(transaction, source, target, onCopy);
}

export function copyChildren(
  transaction: Y.Transaction,
  source: SharedType,
  target: SharedType,
  onCopy?: OnCopy,
): void {
  let left: Y.Item | null = null;
  for (const item of itemsOf(source)) if (!item.deleted) left = copyItem(transaction, item, target, left, onCopy);
}

export function copyEntry(transaction: Y.Transaction, entry: Y.Item, target: SharedType, onCopy?: OnCopy): void {
  copyItem(transaction, entry, target, target._map.get(entry.parentSub ?? "") ?? null, onCopy);
}

/** Replaces a child by a copy with new ids, in the same place. */
export function renewItem(transaction: Y.Transaction, item: Y.Item): void {
  copyItem(transaction, item, item.parent as SharedType, item, undefined, item.right);
  item.delete(transaction);
}

function copyItem(
  transaction: Y.Transaction,
  item: Y.Item,
  parent: SharedType,
  left: Y.Item | null,
  onCopy: OnCopy | undefined,
  right: Y.Item | null = null,
): Y.Item {
  const { store, clientID } = transaction.doc;
  const id = Y.createID(clientID, Y.getState(store, clientID));
  const [origin, rightOrigin] = [left?.lastId ?? null, right?.id ?? null];
  const copy = new Y.Item(id, left, origin, right, rightOrigin, parent, item.parentSub, item.content.copy());
  copy.integrate(transaction, 0);
  onCopy?.(item, copy);
  const [source, target] = [typeIn(item), typeIn(copy)];
  if (source !== undefined && target !== undefined) copyContent(transaction, source, target, onCopy);
  return copy;
}

/** The index of an item among the visible content of its list or text. */
export function indexOf(item: Y.Item): number {
  let index = 0;
  for (let { left } = item; left !== null; { left } = left) if (left.countable && !left.deleted) index += left.length;
  return index;
}
