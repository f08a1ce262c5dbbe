/**
 * Decides whether a device is saved. All outboxes of a client share one of these.
 *
 * Invariants
 *
 * 1. An item leaves only when a peer has acknowledged it, its document has been erased, or it is discarded.
 * 2. The state stops changing when the client closes, because its sources then forget their items.
 * 3. `saved` turns false in the call that makes a change. It turns true only between calls, when no item is on its way
 *    from one source to another.
 * 4. A store that exists but cannot be read counts as an item, because a logout would delete what it holds.
 * 5. `loaded` does not wait for the offline copies that seem saved. `saved` does, because they may not be.
 */
import { serially } from "../base/serially.ts";
import { Store, clientError } from "../base/store.ts";
import type { OutboxItem, UnsentSource } from "../base/unsent.ts";
import { engineOf } from "../collection/engine/engine.ts";
import { StoredRecords } from "../collection/engine/stored-records.ts";
import { unsentRecords } from "../collection/views/unsent.ts";
import type { UnsentRecords } from "../collection/views/unsent.ts";
import type { ClientInternals } from "../document/internals.ts";
import { filesOf } from "../files/client-files.ts";
import type { OutboxState } from "./api.ts";
import { UnsentDocuments } from "./documents.ts";
import { unsentFiles } from "./files.ts";
import type { UnsentFiles } from "./files.ts";
import { REFRESH_MS } from "./limits.ts";

const FIELDS = ["kind", "name", "id", "sent", "waiting", "value", "error"] as const;

export class SharedOutbox extends Store<OutboxState> {
  users = 0;
  isClosed = false;
  /** The first error of an item that is not being tried again. It can change without the state, so it emits `checked`. */
  finalError: OutboxItem["error"];
  readonly #client: ClientInternals;
  readonly #byKind: Record<OutboxItem["kind"], UnsentSource> & {
    readonly document: UnsentDocuments;
    readonly file: UnsentFiles;
    readonly record: UnsentRecords;
  };
  readonly #sources: readonly UnsentSource[];
  readonly #timer: ReturnType<typeof setInterval>;
  #items: readonly OutboxItem[] = [];
  /** What the page gets of them, which it may sort or change. */
  #copies: readonly OutboxItem[] = [];
  /** For each source that could not be read at the last refresh, whether its store may exist. */
  readonly #exists = new Map<UnsentSource, boolean>();
  readonly #unreadable = clientError("storage", "the offline store cannot be read, and may hold unsent work");
  #isDue = false;
  #persisted: boolean | undefined;

  /** Errors: closed. */
  constructor(client: ClientInternals) {
    super({ loaded: false, saved: false, items: [], persisted: false });
    this.#client = client;
    const document = new UnsentDocuments(client, this.#changed);
    const record = unsentRecords(client, this.#changed);
    const file = unsentFiles(client, this.#changed);
    this.#byKind = { document, record, deletion: record, file };
    this.#sources = [document, record, file];
    const { ended } = filesOf(client);
    const rows = new StoredRecords(engineOf(client), client.tokens.prefixes);
    const refresh = serially(async () => {
      await (this.state.loaded ? this.refresh(false) : this.#load());
      if (!this.isClosed) ended.checkAll(rows);
    });
    this.#timer = setInterval(refresh, REFRESH_MS);
    // In Node.js, the timer would keep the process alive.
    (this.#timer as { unref?: () => void }).unref?.();
    void refresh();
  }

  refresh(isThorough: boolean): Promise<void> {
    return this.#read((source) => source.refresh(isThorough));
  }

  async discard(item: OutboxItem): Promise<void> {
    if (!Object.hasOwn(this.#byKind, item?.kind))
      throw clientError("config", "discard takes one of the outbox's items");
    if (item.error === this.#unreadable) throw item.error;
    await this.#byKind[item.kind].discard(item);
    this.#publish();
  }

  close(): void {
    this.isClosed = true;
    clearInterval(this.#timer);
    for (const source of this.#sources) source.close();
  }

  /** Invariant 5. */
  async #load(): Promise<void> {
    const { document } = this.#byKind;
    await this.#read((source) => (source === document ? document.load() : source.refresh(true)));
    if (!document.isComplete) await this.refresh(false);
  }

  async #read(readSource: (source: UnsentSource) => Promise<void>): Promise<void> {
    if (this.isClosed) return;
    // A page without HTTPS has no storage manager.
    const persisted = globalThis.navigator?.storage?.persisted().catch(() => false) ?? false;
    await Promise.all(this.#sources.map(readSource));
    for (const source of this.#sources) {
      if (source.unreadable === undefined) this.#exists.delete(source);
      else
        this.#exists.set(
          source,
          await this.#client.storage!.list(source.unreadable).then(
            ({ length }) => length > 0,
            () => true,
          ),
        );
    }
    this.#persisted = await persisted;
    this.#publish();
  }

  /** Invariant 3. Many changes in one call cost one list. */
  readonly #changed = (): void => {
    if (this.state.saved) return this.#publish();
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      this.#publish();
    });
  };

  #listItems(): OutboxItem[] {
    const { document, record, file } = this.#byKind;
    const documents = document.items();
    const others = documents.concat(record.items());
    const areAllKnown = document.isComplete && this.#sources.every((source) => source.isLoaded && !source.unreadable);
    const documentNames = new Set(documents.map(({ name }) => name));
    const fileNames = file.items().map(({ name }) => name);
    const busy = fileNames.filter((name) => documentNames.has(name) || record.has(name));
    file.noteOtherWork(areAllKnown ? new Set(busy) : undefined);
    return others.concat(file.items());
  }

  #publish(): void {
    if (this.isClosed || this.#client.isClosed) return;
    const earlier = this.#items;
    const items = this.#listItems();
    for (const kind of ["document", "record", "file"] as const) {
      const source = this.#byKind[kind];
      if (source.unreadable && this.#exists.get(source)) items.push({ kind, name: "", error: this.#unreadable });
    }
    this.#items = items;
    this.finalError = items.find((item) => item.error && !this.#byKind.record.isRetrying(item))?.error;
    const isSame =
      items.length === earlier.length &&
      items.every((item, at) => item === earlier[at] || FIELDS.every((field) => item[field] === earlier[at]![field]));
    if (!isSame) this.#copies = items.map((item, at) => (item === earlier[at] ? this.#copies[at]! : { ...item }));
    const loaded = this.#persisted !== undefined && this.#sources.every(({ isLoaded }) => isLoaded);
    const isEmpty = !items.length && this.#byKind.document.isComplete && !this.#byKind.file.isExpecting;
    this.set({
      loaded,
      saved: loaded && isEmpty && this.#sources.every((source) => !source.unreadable || this.#exists.has(source)),
      items: isSame ? this.state.items : this.#copies.slice(),
      persisted: !!this.#persisted,
    });
    this.emit("checked");
  }
}
