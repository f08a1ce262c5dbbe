/**
 * Writes restored content under client ids that are derived from the content and its position, so that two sites that
 * restore the same thing write the same items.
 *
 * An id never stands for different content. That of a shared type covers everything inside it. That of a run of text
 * covers its first character's original id, from which the rest follows, so a site that has more of the run adds to it.
 */
import { createHash } from "node:crypto";
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import { idSetOf, rangesOf, splitAt } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import type { Formats } from "../../model/units.ts";
import { findItem, itemsOf } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { canonicalJson } from "../../model/nodes.ts";
import type { Tree } from "../model/assemble.ts";
import { createType, withFormat } from "../model/finding.ts";
import type { Content, Id } from "../model/finding.ts";

/** In `parent`, after `left` or at the start. With a key, it is the value of that key. */
export interface Position {
  readonly parent: SharedType;
  readonly left: Y.Item | null;
  readonly key?: string | undefined;
}

export interface WriterOptions {
  /** Client ids that the document would reject. */
  readonly fence: ReadonlySet<number>;
  /** Writes everything under this id instead. */
  readonly client?: number | undefined;
  /** The content of the conflicts that have been resolved, or are being restored. */
  readonly settled?: IdSet | undefined;
}

export class Writer {
  readonly transaction: Y.Transaction;
  readonly #options: WriterOptions;
  readonly #restored = new Map<number, boolean>();

  constructor(transaction: Y.Transaction, options: WriterOptions) {
    this.transaction = transaction;
    this.#options = options;
  }

  /** Returns the last item. `client` is set inside a new shared type, and by `writeAsOne`. */
  write({ parent, left: start, key }: Position, trees: readonly Tree[], client?: number): Y.Item | null {
    let left = key === undefined ? start : (parent._map.get(key) ?? null);
    const add = (content: Y.Item["content"], source: unknown): Y.Item => {
      const { store } = this.transaction.doc;
      const right = key === undefined ? (left === null ? parent._start : left.right) : null;
      const own = client ?? this.#derive(source, { parent, left, key }, right);
      const id = Y.createID(own, Y.getState(store, own));
      left = new Y.Item(id, left, left?.lastId ?? null, right, right?.id ?? null, parent, key ?? null, content);
      left.integrate(this.transaction, 0);
      return left;
    };
    const inherited = key === undefined ? formatsAfter(parent, start) : {};
    let formats = inherited;
    const format = (wanted: Formats): void => {
      for (const name of Object.keys({ ...formats, ...wanted }).sort())
        if (canonicalJson(formats[name]) !== canonicalJson(wanted[name]))
          add(new Y.ContentFormat(name, (wanted[name] ?? null) as object), [name, wanted[name] ?? null]);
      formats = wanted;
    };
    for (const tree of trees) {
      if ("formats" in tree.content) format(tree.content.formats);
      const { content, id } = add(contentOf(tree.content), "text" in tree.content ? tree.id : tree);
      if (!(content instanceof Y.ContentType)) continue;
      const inside = { parent: content.type as SharedType, left: null };
      for (const [name, entry] of tree.entries) this.write({ ...inside, key: name }, [entry], id.client);
      this.write(inside, tree.children, id.client);
    }
    format(inherited);
    return left;
  }

  /** Writes elements under one id, by which a search for rivals knows that they are one value. */
  writeAsOne(position: Position, trees: readonly Tree[]): void {
    this.write(position, trees, this.#derive(trees, position, position.left?.right ?? null));
  }

  /** Splits off the item that has only this id. */
  isolate({ client, clock }: Y.ID): Y.Item {
    splitAt(this.transaction, { clients: new Map([[client, [{ clock, len: 1 }]]]) });
    return Y.getItem(this.transaction.doc.store, Y.createID(client, clock));
  }

  isSettled(id: Id): boolean {
    return Y.isDeleted(this.#options.settled ?? idSetOf([]), Y.createID(...id));
  }

  /** Whether a restore has written these characters, as their client id proves. In doubt, it has not. */
  isRestored({ id: { client }, parent }: Y.Item): boolean {
    return this.#restored.getOrInsertComputed(client, () => {
      const { origin, rightOrigin } = findItem(this.transaction.doc, Y.createID(client, 0)) ?? {};
      const position = positionText(parent as SharedType, undefined, origin, rightOrigin);
      const sources = rangesOf(this.#options.settled ?? idSetOf([]));
      return sources.some(({ id }) => derivedId([id.client, id.clock], position, 0) === client);
    });
  }

  #derive(source: unknown, { parent, left, key }: Position, right: Y.Item | null): number {
    const { client, fence } = this.#options;
    if (client !== undefined) return client;
    const position = positionText(parent, key, left?.lastId, right?.id);
    for (let round = 0; ; round++) {
      const id = derivedId(source, position, round);
      if (!fence.has(id) && !this.transaction.doc.store.clients.has(id)) return id;
    }
  }
}

function positionText(parent: SharedType, key: string | undefined, left?: Y.ID | null, right?: Y.ID | null): string {
  return JSON.stringify([parent._item?.id ?? Y.findRootTypeKey(parent), key, left, right]);
}

function derivedId(source: unknown, position: string, round: number): number {
  const bytes = encoding.encode((encoder) => encoding.writeAny(encoder, source as never));
  return createHash("sha256").update(`yarrow restore 1 ${round}${position}`).update(bytes).digest().readUInt32BE();
}

export function endOf(parent: SharedType): Position {
  return { parent, left: [...itemsOf(parent)].at(-1) ?? null };
}

export function formatsAfter(parent: SharedType, left: Y.Item | null): Formats {
  let formats: Formats = {};
  for (const item of left === null ? [] : itemsOf(parent)) {
    const { content, deleted } = item;
    if (!deleted && content instanceof Y.ContentFormat) formats = withFormat(formats, content.key, content.value);
    if (item === left) break;
  }
  return formats;
}

function contentOf(content: Content): Y.Item["content"] {
  if ("text" in content) return new Y.ContentString(content.text);
  if ("embed" in content) return new Y.ContentEmbed(content.embed);
  if ("shape" in content) return new Y.ContentType(createType(content.shape));
  if ("subdocument" in content) return new Y.ContentDoc(new Y.Doc({ guid: content.subdocument }));
  return content.value instanceof Uint8Array ? new Y.ContentBinary(content.value) : new Y.ContentAny([content.value]);
}
