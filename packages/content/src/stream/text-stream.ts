/** Writes growing plain text into a Y.Text that other users are editing. Each piece follows the previous one. */
import * as Y from "yjs";
import { withLineEndsOf } from "../formats/line-ends.ts";
import { findPassage } from "../formats/replace-passage.ts";
import { itemsOf, offsetId } from "../model/items.ts";
import type { IdRange } from "../model/items.ts";
import { NONE } from "../model/nodes.ts";
import type { ContentWarning } from "../types.ts";
import { deleteRange, itemEndingAt } from "./characters.ts";
import type { RootStream } from "./root-stream.ts";

export class TextStream implements RootStream {
  readonly hasRemovedText = false;
  readonly parsedItems = 0;
  readonly #text: Y.Text;
  /** A line end as the stored text has them. */
  readonly #lineEnd: string;
  /** The characters of the passage, until the first piece replaces them. */
  readonly #passage: IdRange[] = [];
  /** The character that the next piece follows. */
  #last: Y.ID | undefined;
  /** Carriage returns that a line feed may follow. */
  #held = "";

  constructor(text: Y.Text, find: string | undefined) {
    const stored = text.toJSON();
    this.#text = text;
    this.#lineEnd = stored.includes("\r\n") ? "\r\n" : "\n";
    const { from, to } = find === undefined ? { from: 0, to: 0 } : findPassage(stored, find, "text");
    let position = 0;
    for (const item of itemsOf(text)) {
      if (find === undefined) this.#last = item.lastId;
      if (item.deleted || !(item.content instanceof Y.ContentString)) continue;
      const [start, end] = [Math.max(from - position, 0), Math.min(to - position, item.length)];
      position += item.length;
      if (start >= end) continue;
      this.#passage.push({ id: offsetId(item.id, start), length: end - start });
      this.#last = offsetId(item.id, end - 1);
    }
  }

  write(piece: string): void {
    const text = this.#held + piece;
    let end = text.length;
    while (text[end - 1] === "\r") end--;
    this.#held = text.slice(end);
    if (end > 0) this.#insert(withLineEndsOf(this.#lineEnd, text.slice(0, end)));
  }

  finish(): readonly ContentWarning[] {
    this.#insert(this.#held);
    return NONE;
  }

  stop(): void {
    if (this.#held !== "") this.#insert(this.#held);
  }

  /** Y.Text's own methods take an index, which costs a search of the whole text. */
  #insert(added: string): void {
    const [text, doc] = [this.#text, this.#text.doc!];
    doc.transact((transaction) => {
      for (const range of this.#passage.splice(0)) deleteRange(transaction, range);
      if (added === "") return;
      const left = this.#last === undefined ? null : itemEndingAt(transaction, this.#last);
      const right = left === null ? text._start : left.right;
      const id = Y.createID(doc.clientID, Y.getState(doc.store, doc.clientID));
      const content = new Y.ContentString(added);
      new Y.Item(id, left, this.#last ?? null, right, right?.id ?? null, text, null, content).integrate(transaction, 0);
      this.#last = offsetId(id, added.length - 1);
    });
  }
}
