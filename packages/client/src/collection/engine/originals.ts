/**
 * Lends a document the unsent edits that it has taken, as they were written. The document goes on merging while they are
 * refused or on their way, and would send a value that has lost as deleted. It therefore sends these originals first.
 *
 * The offline copy keeps them too, because the next page may connect the document without having read the edits.
 */
import * as Y from "yjs";
import type { OpenDocument } from "../../document/document.ts";
import type { Context } from "../edits/context.ts";
import type { Edit } from "../model/edit.ts";
import { EMPTY_UPDATE, covers, mergeStates } from "../updates.ts";
import { hasMergedSince } from "./received.ts";

export class Originals {
  readonly #context: Context;
  readonly #document: OpenDocument;
  /** The edits that the document is known to contain. */
  readonly #taken = new WeakSet<Edit>();
  /** The ids of the edits in the offline copy. Undefined if this tab has not put them there. */
  #storedIds: string | undefined;

  constructor(context: Context, document: OpenDocument) {
    this.#context = context;
    this.#document = document;
    document.exchange.lentOriginals = () => this.#lend();
  }

  /** Call it when the record's edits have changed, the document has taken some, or a store has been read. */
  store(): void {
    const { state, exchange } = this.#document;
    if (state.storage !== "ready" || this.#context.offline?.state !== "read") {
      this.#storedIds = undefined;
      return;
    }
    const unsent = this.#unsent();
    const edits = unsent.some(({ isPatch }) => isPatch) ? this.#takenOf(unsent) : [];
    const ids = edits.map(({ id }) => id).join();
    if (ids === this.#storedIds) return;
    this.#storedIds = ids;
    if (edits.length || exchange.storedOriginals)
      this.#document.storeOriginals(edits.length ? runsOf(edits) : undefined);
  }

  #lend(): Uint8Array[] {
    const stored = this.#context.offline?.state === "read" ? undefined : this.#document.exchange.storedOriginals;
    const edits = this.#unsent();
    const areNeeded = edits.length > 0 && (edits[0]!.refused?.code === "denied" || this.#hasMergedAfter(edits));
    return [...(stored ?? []), ...(areNeeded ? runsOf(this.#takenOf(edits)) : [])];
  }

  /** Empty unless a peer may still accept the first one as it is. */
  #unsent(): readonly Edit[] {
    const edits = this.#context.queue.of(this.#document.name);
    const [first] = edits;
    const code = first?.refused?.code;
    return first?.update && (!code || code === "denied" || code === "invalid") ? edits : [];
  }

  #takenOf(edits: readonly Edit[]): Edit[] {
    let own: Uint8Array | undefined;
    for (const edit of edits) {
      if (!edit.update || this.#taken.has(edit)) continue;
      own ??= Y.encodeStateAsUpdate(this.#document.doc);
      if (covers(own, mergeStates([edit.base, edit.update]))) this.#taken.add(edit);
    }
    return edits.filter((edit) => this.#taken.has(edit));
  }

  #hasMergedAfter(edits: readonly Edit[]): boolean {
    if (edits.slice(1).some(({ followsMerge }) => followsMerge)) return true;
    const { base, update = EMPTY_UPDATE } = edits.at(-1)!;
    return hasMergedSince(this.#document, mergeStates([base, update]));
  }
}

/** One state for the edits between two merges. */
function runsOf(edits: readonly Edit[]): Uint8Array[] {
  const runs: Uint8Array[][] = [];
  for (const { base, update, followsMerge } of edits) {
    if (followsMerge || !runs.length) runs.push([]);
    runs.at(-1)!.push(base, update!);
  }
  return runs.map((parts) => mergeStates(parts));
}
