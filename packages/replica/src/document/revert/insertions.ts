/**
 * Writes the content that a revert restores, under client ids that are derived from that content and its position.
 *
 * Two peers that restore the same content while they are partitioned therefore write the same Yjs items, which merge
 * into one copy. Each insertion has its own id, so this also holds if the documents differ in other places. The
 * ids do not depend on the name, because a rename merges the states of a document under different names.
 *
 * 1. An id is a hash of everything that is written under it, so different items share an id no more often than two
 *    browsers do.
 * 2. An id that the document or its fence contains is hashed again, because its items may have been deleted since.
 */
import * as encoding from "lib0/encoding";
import { digest as sha256 } from "lib0/hash/sha256";
import * as Y from "yjs";
import { itemFrom, itemUpTo } from "./cut-items.ts";
import type { SharedType } from "../values/type-name.ts";
import { entryOf, unitTexts } from "./content-text.ts";
import type { View } from "./content-text.ts";

/** Every client id stays in the document's state vector, so beyond this many insertions, they share ids. */
const CLIENTS_MAX = 64;

/** A run of content to write into a sequence, or one value to write under a key. */
export interface Insertion {
  readonly parent: SharedType;
  readonly key: string | null;
  readonly origin: Y.ID | null;
  readonly rightOrigin: Y.ID | null;
  readonly contents: readonly Copy[];
  /** The same content word by word, so that peers which lack overlapping parts of it write each word the same way. */
  readonly parts?: readonly Insertion[];
}

export interface Copy {
  /** Unused content. A shared type is still empty. */
  readonly content: Y.Item["content"];
  /** The item that it was copied from, which holds the children of a shared type. */
  readonly source: Y.Item;
}

/** Either one fixed, unused client id, or the ids that derived ids must avoid. */
export type Writer = { readonly clientId: number } | { readonly fence: ReadonlySet<number> };

/** `then` selects the children that are copied with a shared type. */
export function writeInsertions(
  transaction: Y.Transaction,
  insertions: readonly Insertion[],
  then: View,
  writer: Writer,
): void {
  if ("clientId" in writer) {
    for (const insertion of insertions) write(transaction, insertion, then, writer.clientId);
    return;
  }
  const groups = new Map<number, { readonly insertion: Insertion; readonly text: string }[]>();
  const isFew = insertions.length <= CLIENTS_MAX;
  const written = isFew ? insertions.flatMap((whole) => (whole.parts?.length ? whole.parts : whole)) : insertions;
  for (const [index, insertion] of written.entries()) {
    const digest = digestOf(insertion, then);
    const key = isFew ? index : digest[0]! % CLIENTS_MAX;
    groups.getOrInsert(key, []).push({ insertion, text: digest.join() });
  }
  for (const group of groups.values()) {
    const texts = group.map(({ text }) => text).join(" ");
    let client = deriveId("", texts);
    while (transaction.doc.store.clients.has(client) || writer.fence.has(client))
      client = deriveId(String(client), texts);
    for (const { insertion } of group) write(transaction, insertion, then, client);
  }
}

/** Whether a revert has derived this id from the items that have it. The document must still have their content. */
export function isRevertClient({ store }: Y.Doc, client: number): boolean {
  const isOwn = (item: Y.Item | null): boolean => item?.id.client === client;
  const insertions: (Insertion & { readonly contents: Copy[] })[] = [];
  for (const item of store.clients.get(client) ?? []) {
    if (!(item instanceof Y.Item) || item.content instanceof Y.ContentDeleted) return false;
    const { origin, rightOrigin, parentSub: key, content } = item;
    const parent = item.parent as SharedType;
    if (isOwn(parent._item)) continue;
    if (origin?.client !== client) insertions.push({ parent, key, origin, rightOrigin, contents: [] });
    insertions.at(-1)?.contents.push({ content, source: item });
  }
  const texts = insertions.map((insertion) => digestOf(insertion, isOwn).join()).join(" ");
  let id = deriveId("", texts);
  // Only an id that is taken is derived again.
  for (let left = store.clients.size; left > 0 && id !== client && store.clients.has(id); left--)
    id = deriveId(String(id), texts);
  return id === client;
}

export function typeOf(item: Y.Item | undefined): SharedType | undefined {
  return item?.content instanceof Y.ContentType ? (item.content.type as SharedType) : undefined;
}

export function itemsOf(type: SharedType, view: View): Y.Item[] {
  const found: Y.Item[] = [];
  for (let item = type._start; item !== null; item = item.right) if (view(item)) found.push(item);
  return found;
}

export function copyOf(source: Y.Item): Copy {
  return { content: source.content.copy(), source };
}

function write(transaction: Y.Transaction, insertion: Insertion, then: View, client: number): void {
  const { parent, key, origin, rightOrigin, contents } = insertion;
  const right = rightOrigin === null ? null : itemFrom(transaction, rightOrigin);
  let left = origin === null ? null : itemUpTo(transaction, origin);
  for (const { content, source } of contents) {
    const id = Y.createID(client, Y.getState(transaction.doc.store, client));
    left = new Y.Item(id, left, left?.lastId ?? null, right, rightOrigin, parent, key, content);
    left.integrate(transaction, 0);
    const [empty, full] = [typeOf(left), typeOf(source)];
    if (empty === undefined || full === undefined) continue;
    const inside = { parent: empty, origin: null, rightOrigin: null };
    write(transaction, { ...inside, key: null, contents: itemsOf(full, then).map(copyOf) }, then, client);
    for (const name of [...full._map.keys()].sort()) {
      const entry = entryOf(full, name, then);
      if (entry !== undefined) write(transaction, { ...inside, key: name, contents: [copyOf(entry)] }, then, client);
    }
  }
}

function digestOf(insertion: Insertion, then: View): Uint8Array {
  return sha256(encoding.encode((encoder) => describe(encoder, insertion, then)));
}

/** The description does not depend on how the content is split into items, which differs between peers. */
function describe(encoder: encoding.Encoder, insertion: Insertion, then: View): void {
  const { parent, key, origin, rightOrigin, contents } = insertion;
  const place = [parent._item?.id ?? Y.findRootTypeKey(parent), key, origin, rightOrigin];
  encoding.writeVarString(encoder, JSON.stringify(place));
  let text = "";
  for (const { content, source } of contents) {
    if (content instanceof Y.ContentString) {
      text += content.str;
      continue;
    }
    for (const unit of unitTexts(content instanceof Y.ContentType ? source.content : content, then)) {
      encoding.writeVarString(encoder, text);
      encoding.writeVarString(encoder, unit);
      text = "";
    }
  }
  encoding.writeVarString(encoder, text);
}

/** An id has 32 bits, like those of browsers, because released versions of Yrs cannot read more. */
function deriveId(salt: string, content: string): number {
  const bytes = encoding.encode((encoder) => {
    for (const part of ["yarrow revert 1", salt, content]) encoding.writeVarString(encoder, part);
  });
  return new DataView(sha256(bytes).buffer).getUint32(0);
}
