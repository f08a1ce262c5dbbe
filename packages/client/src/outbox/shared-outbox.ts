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
 * 6. Records and files join in the call that starts them. Nothing is `saved` while the device has some, and their code is
 *    missing.
 */
import { serially } from "../base/serially.ts";
import { Store, clientError } from "../base/store.ts";
import type { OutboxItem, PartKind, UnsentSource } from "../base/unsent.ts";
import type { UnsentRecords } from "../collection/views/unsent.ts";
import type { ClientInternals } from "../document/internals.ts";
import { sendStoredCopies } from "../document/stored-copies.ts";
import type { CopySource } from "../ended/check.ts";
import { endedOf } from "../ended/client-check.ts";
import type { OutboxState } from "./api.ts";
import { UnsentDocuments } from "./documents.ts";
import type { UnsentFiles } from "../files/unsent.ts";
import { REFRESH_MS } from "./limits.ts";
import { PART_KINDS, PartLoader } from "./part-loader.ts";

const FIELDS = ["kind", "name", "id", "sent", "waiting", "value", "error"] as const;

export class SharedOutbox extends Store<OutboxState> {
  users = 0;
  isClosed = false;
  /** The first error of an item that is not being tried again. It can change without the state, so it emits `checked`. */
  finalError: OutboxItem["error"];
  readonly #client: ClientInternals;
  readonly #byKind: { readonly document: UnsentDocuments; record?: UnsentRecords; file?: UnsentFiles };
  readonly #loader: PartLoader;
  readonly #stopWatching: () => void;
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
    this.#byKind = { document: new UnsentDocuments(client, this.#changed) };
    this.#loader = new PartLoader(client, this.#changed);
    client.hasOutbox = true;
    for (const kind of PART_KINDS) this.#join(kind);
    this.#stopWatching = client.on("part", (kind: PartKind) => {
      const joined = this.#join(kind);
      this.#changed();
      void this.#read(async (source) => (source === joined ? source.refresh(true) : undefined)).then(this.#checkEnded);
    });
    const refresh = serially(async () => {
      await (this.state.loaded ? this.refresh(false) : this.#load());
      this.#checkEnded();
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
    const kind = item?.kind === "deletion" ? "record" : item?.kind;
    if (kind !== "document" && !PART_KINDS.includes(kind))
      throw clientError("config", "discard takes one of the outbox's items");
    const source = this.#byKind[kind];
    if (item.error === this.#unreadable || (item.error && !item.name && !source)) throw item.error;
    // An item of an earlier outbox may come before this one has loaded its kind.
    await (source ?? (await this.#whenJoined(kind as PartKind)))?.discard(item);
    this.#publish();
  }

  close(): void {
    this.isClosed = true;
    clearInterval(this.#timer);
    this.#stopWatching();
    for (const kind of PART_KINDS) this.#loader.stop(kind);
    for (const source of this.#sources) source.close();
    const client = this.#client;
    client.hasOutbox = false;
    if (!this.#byKind.document.isComplete) void sendStoredCopies(client, () => !client.hasOutbox);
  }

  get #sources(): UnsentSource[] {
    return Object.values(this.#byKind);
  }

  /** Invariant 6. */
  #join(kind: PartKind): UnsentSource | undefined {
    const source = this.#client.parts[kind]?.openSource(this.#changed);
    if (!source) return undefined;
    Object.assign(this.#byKind, { [kind]: source });
    for (const message of this.#loader.messages.get(kind) ?? []) source.receive?.(message);
    this.#loader.stop(kind);
    return source;
  }

  /** Resolves to undefined if the device has nothing of the kind. Errors: storage. */
  async #whenJoined(kind: PartKind): Promise<UnsentSource | undefined> {
    await this.#loader.refresh();
    const failure = await this.#loader.whenLoaded(kind);
    if (failure) throw failure;
    await this.#byKind[kind]?.refresh(true);
    return this.#byKind[kind];
  }

  /** A check without a part's code would put off that part's copies for a day. */
  readonly #checkEnded = (): void => {
    if (this.isClosed || !this.#byKind.document.isComplete || !this.#areAllKindsKnown) return;
    const { record } = this.#byKind;
    endedOf(this.#client).check.checkAll(record && storedRecords(this.#client, record));
  };

  /** Whether each kind has its source, or the device has nothing of it. */
  get #areAllKindsKnown(): boolean {
    const { missing, wereAbsent } = this.#loader;
    return !missing.size && PART_KINDS.every((kind) => this.#byKind[kind] ?? wereAbsent.has(kind));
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
    await Promise.all([...this.#sources.map(readSource), this.#loader.refresh()]);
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
    const others = documents.concat(record?.items() ?? []);
    if (!file) return others;
    const areAllKnown = this.#isComplete && this.#sources.every((source) => !source.unreadable);
    const documentNames = new Set(documents.map(({ name }) => name));
    const fileNames = file.items().map(({ name }) => name);
    const busy = fileNames.filter((name) => documentNames.has(name) || record?.has(name));
    file.noteOtherWork(areAllKnown ? new Set(busy) : undefined);
    return others.concat(file.items());
  }

  /** Whether all that the device has stored has been read, or has failed. */
  get #isComplete(): boolean {
    return (
      this.#areAllKindsKnown && this.#byKind.document.isComplete && this.#sources.every(({ isLoaded }) => isLoaded)
    );
  }

  /** The start of a kind of which the device had nothing does not take `loaded` back. */
  get #isLoaded(): boolean {
    const { missing, wereAbsent } = this.#loader;
    const isLoaded = (kind: PartKind): boolean =>
      wereAbsent.has(kind) || !!missing.get(kind) || !!this.#byKind[kind]?.isLoaded;
    return this.#persisted !== undefined && this.#byKind.document.isLoaded && PART_KINDS.every(isLoaded);
  }

  #publish(): void {
    if (this.isClosed || this.#client.isClosed) return;
    const earlier = this.#items;
    const items = this.#listItems();
    for (const kind of ["document", "record", "file"] as const) {
      const source = this.#byKind[kind];
      if (source?.unreadable && this.#exists.get(source)) items.push({ kind, name: "", error: this.#unreadable });
    }
    for (const [kind, error] of this.#loader.missing) if (error) items.push({ kind, name: "", error });
    this.#items = items;
    this.finalError = items.find((item) => item.error && !this.#byKind.record?.isRetrying(item))?.error;
    const isSame =
      items.length === earlier.length &&
      items.every((item, at) => item === earlier[at] || FIELDS.every((field) => item[field] === earlier[at]![field]));
    if (!isSame) this.#copies = items.map((item, at) => (item === earlier[at] ? this.#copies[at]! : { ...item }));
    const loaded = this.#isLoaded;
    const isEmpty = !items.length && this.#isComplete && !this.#byKind.file?.isExpecting;
    this.set({
      loaded,
      saved: loaded && isEmpty && this.#sources.every((source) => !source.unreadable || this.#exists.has(source)),
      items: isSame ? this.state.items : this.#copies.slice(),
      persisted: !!this.#persisted,
    });
    this.emit("checked");
  }
}

/** Only the daily check needs this code, so no list loads it. */
function storedRecords({ tokens }: ClientInternals, { engine }: UnsentRecords): CopySource {
  const load = async (): Promise<CopySource> =>
    new (await import("../collection/engine/stored-records.ts")).StoredRecords(engine, tokens.prefixes);
  return {
    names: async () => (await load()).names(),
    copies: async (reported) => (await load()).copies(reported),
  };
}
