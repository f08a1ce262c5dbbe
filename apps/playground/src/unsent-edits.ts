/** Keeps what is typed while a peer is unreachable in the tab's storage, so that it outlasts a reload. */
import * as Y from "yjs";

export class UnsentEdits {
  readonly #key: string;
  readonly #doc: Y.Doc;

  /** Applies the edits that an earlier page has kept under `key`. */
  constructor(key: string, doc: Y.Doc) {
    this.#key = key;
    this.#doc = doc;
    const kept = sessionStorage.getItem(key);
    if (kept !== null) Y.applyUpdate(doc, Uint8Array.from(JSON.parse(kept) as number[]));
  }

  keep(): void {
    sessionStorage.setItem(this.#key, JSON.stringify([...Y.encodeStateAsUpdate(this.#doc)]));
  }

  forget(): void {
    sessionStorage.removeItem(this.#key);
  }
}
