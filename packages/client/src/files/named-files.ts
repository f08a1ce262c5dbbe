/**
 * Sends a pending file to the document into which its user writes its id. A patch can end in another document than the
 * one that the page had when the file was added, because that one may be outdated.
 *
 * Invariants
 *
 * 1. Only the user's own write moves a file, and only to a record of the same name. What others write moves none.
 * 2. The first patch that names a file decides. Only the open document to which it was added takes it back from that.
 */
import type * as Y from "yjs";
import { recordWriters } from "../base/record-writers.ts";
import type { RecordPatch } from "../base/record-writers.ts";
import type { ClientInternals } from "../document/internals.ts";
import { mentionsIn } from "./store.ts";
import { bindingOf } from "./uploads.ts";
import type { Binding, Entry, UploadQueue } from "./uploads.ts";

export class NamedFiles {
  readonly #client: ClientInternals;
  readonly #queue: UploadQueue;
  /** The documents that the page has shown when the files were added, if the files are going elsewhere. */
  readonly #earlier = new WeakMap<Entry, Binding>();
  /** Each stops watching the open document of a file. */
  readonly #watches = new WeakMap<Entry, () => void>();

  constructor(client: ClientInternals, queue: UploadQueue) {
    this.#client = client;
    this.#queue = queue;
    queue.on("added", (entry: Entry) => this.#watch(entry));
    queue.on("finished", (entry: Entry) => this.#watches.get(entry)?.());
  }

  patched({ name, update, awaitsRecord }: RecordPatch): void {
    const mentions = mentionsIn(update);
    for (const entry of this.#queue.entries.values()) {
      const { file, leaving } = entry;
      const mayMove = !leaving && !file.isNamed && !file.isResent && !file.isDropped;
      if (!mayMove || file.name !== name || !mentions(file.id)) continue;
      const binding = this.#bindingOfPatch(name, awaitsRecord);
      if (binding && !isSameRecord(binding, file)) {
        if (!this.#earlier.has(entry)) this.#earlier.set(entry, file);
        this.#queue.move(entry, binding);
      }
      this.#queue.update(entry, { isNamed: true, ...(binding?.hasUnlistedPatch && { hasUnlistedPatch: true }) });
    }
  }

  #bindingOfPatch(name: string, awaitsRecord: boolean): Binding | undefined {
    const shown = recordWriters(this.#client, name);
    if (!shown || !awaitsRecord) return bindingOf(shown);
    return { writers: [], awaitsDocument: true, replaced: shown.replaced, incarnation: shown.incarnation };
  }

  #watch(entry: Entry): void {
    const doc = this.#client.find(entry.file.name)?.doc;
    if (!doc) return;
    const shown = recordWriters(this.#client, entry.file.name);
    if (shown?.creation) this.#earlier.set(entry, bindingOf({ ...shown, creation: undefined })!);
    const stop = (): void => doc.off("update", check);
    const check = (update: Uint8Array, _origin: unknown, _doc: Y.Doc, { local }: Y.Transaction): void => {
      if (!local || !mentionsIn(update)(entry.file.id)) return;
      stop();
      const earlier = this.#earlier.get(entry);
      if (earlier?.writers.length) this.#queue.move(entry, earlier);
      this.#queue.update(entry, { isNamed: true });
    };
    doc.on("update", check);
    this.#watches.set(entry, stop);
  }
}

function isSameRecord(one: Binding, other: Binding): boolean {
  if (!one.writers.length) return !other.writers.length && !!other.awaitsDocument;
  return one.writers.some((writer) => other.writers.includes(writer));
}
