/**
 * The documents with unsent edits. An offline copy that has some is opened, so every item has a document that sends it.
 * Only a copy that another tab is changing, or that cannot be read, is listed by its name alone.
 */
import type { ClientError } from "../base/api.ts";
import { clientError, stateError } from "../base/store.ts";
import type { OutboxItem, UnsentSource } from "../base/unsent.ts";
import type { OpenDocument } from "../document/document.ts";
import type { ClientInternals } from "../document/internals.ts";
import { inspectCopies, seemsSaved } from "../document/offline-copy.ts";
import { openForSending } from "../document/stored-copies.ts";
import type { TabMessage, TabNews } from "../document/tabs.ts";
import { copiesAmong } from "../storage/user-storage.ts";
import { OTHER_TAB_MS } from "./limits.ts";
import { UnmergedEdits } from "./unmerged.ts";

/** A name whose copies have yet to be read. */
interface Unread {
  readonly timer?: ReturnType<typeof setTimeout>;
  readonly isListed: boolean;
  readonly error?: ClientError;
}

export class UnsentDocuments implements UnsentSource {
  isLoaded: boolean;
  /** Whether it has also read the copies that seem saved. */
  isComplete: boolean;
  unreadable: string | undefined;
  readonly #client: ClientInternals;
  readonly #changed: () => void;
  /** Each document that is open, or has ended with edits, and the function that stops following it. */
  readonly #documents = new Map<OpenDocument, () => void>();
  readonly #unsent = new Map<OpenDocument, OutboxItem>();
  readonly #unmerged: UnmergedEdits;
  readonly #unread = new Map<string, Unread>();
  /** For each name that has been read, its stamp if all its copies were saved. */
  readonly #stamps = new Map<string, string | undefined>();
  readonly #listeners: readonly (() => void)[];
  readonly #readOnly = stateError("read-only");
  readonly #stray = clientError("config", "an edited subdocument is not open: pass it to client.open");
  #isClosed = false;

  constructor(client: ClientInternals, changed: () => void) {
    this.isLoaded = !client.offline;
    this.isComplete = this.isLoaded;
    this.#client = client;
    this.#changed = changed;
    this.#unmerged = new UnmergedEdits(client);
    this.#listeners = [
      client.on("unmerged", changed),
      client.watch((document) => this.#follow(document)),
      client.on("stranded", (document: OpenDocument) => this.#documents.has(document) || this.#follow(document)),
      client.on("elsewhere", ([name, news, id]: [string, TabNews, string]) => this.#receive(name, news, id)),
    ];
    for (const document of client.stranded) this.#follow(document);
  }

  items(): OutboxItem[] {
    const unread = [...this.#unread].flatMap(([name, { isListed, error }]) => (isListed ? itemOf(name, error) : []));
    const byName = new Map<string, OutboxItem>();
    for (const item of [...this.#unsent.values(), ...unread])
      if (!byName.get(item.name)?.error) byName.set(item.name, item);
    return [...byName.values(), ...this.#unmerged.items()];
  }

  /** Reads the copies that do not seem saved, and leaves the others to `refresh`. It never rejects. */
  load(): Promise<void> {
    return this.#scan((name) => (seemsSaved(this.#client.storage, name) ? "defer" : "read"));
  }

  /** Tabs report their changes, so only a thorough refresh reads the copies again that were saved. */
  refresh(isThorough = false): Promise<void> {
    const isKnown = (name: string): boolean => this.#stamps.has(name) || (this.isComplete && this.#unread.has(name));
    return this.#scan((name) => (isThorough || !isKnown(name) ? "read" : "skip"));
  }

  async discard({ name, id, error }: OutboxItem): Promise<void> {
    if (id) return this.#unmerged.discard(id);
    const { storage } = this.#client;
    if (this.#unread.has(name)) await this.#read(name);
    // A deleted document can share its name with a new one, whose edits are not meant.
    const named = [...this.#unsent].filter(([, item]) => item.name === name);
    const isDeleted = error?.code === "deleted";
    const meant = named.filter(([, item]) => (item.error?.code === "deleted") === isDeleted);
    for (const [document] of meant.length || isDeleted ? meant : named) {
      // The offline copy lacks the edits of a closed document, and may be in use.
      if (this.#client.stranded.delete(document) && document.state.connection === "closed") {
        this.#documents.get(document)!();
        this.#changed();
        continue;
      }
      const tabs = storage?.openChannel<TabMessage>(storage.namespace);
      tabs?.post([name, { isDiscarded: true }, document.id]);
      tabs?.close();
      await document.discard();
      this.#check(document);
    }
    if (!storage) return;
    if (this.#unread.get(name)?.error) await storage.delete(storage.namespace + name).catch(() => {});
    await this.#read(name);
    const failure = this.#unread.get(name)?.error;
    if (failure) throw failure;
  }

  close(): void {
    this.#isClosed = true;
    for (const stop of [...this.#listeners, ...this.#documents.values()]) stop();
    for (const { timer } of this.#unread.values()) clearTimeout(timer);
  }

  async #scan(plan: (name: string) => "read" | "skip" | "defer"): Promise<void> {
    const names = await this.#namesToRead().catch(() => undefined);
    const failed = [...this.#unread].flatMap(([name, { error }]) => (error ? name : []));
    let hasDeferred = false;
    // One at a time, so that memory does not grow with the number of saved copies.
    for (const name of names ?? []) {
      const step = plan(name);
      if (step === "read") await this.#read(name, true);
      if (step === "defer") hasDeferred = true;
    }
    for (const name of failed) await this.#read(name);
    this.unreadable = names && !this.#unmerged.isUnreadable ? undefined : this.#client.offline;
    this.isLoaded = true;
    this.isComplete = !hasDeferred;
    this.#changed();
  }

  /** A copy that is known to be saved matters only if an item may still stand for it. */
  async #namesToRead(): Promise<string[]> {
    const { storage } = this.#client;
    if (!storage) return [];
    const ended = [...this.#unsent.keys()].flatMap(({ name, hasEnded }) => (hasEnded ? name : []));
    const doubtful = new Set([...ended, ...this.#unread.keys()]);
    const stored = doubtful.size ? await storage.copies() : [];
    const unsettled = await storage.list(storage.namespace, "updates");
    await this.#unmerged.refresh(unsettled);
    return [...new Set([...copiesAmong(storage, unsettled), ...stored.filter((name) => doubtful.has(name))])];
  }

  #follow(document: OpenDocument): void {
    const listeners = ["update", "renamed"].map((event) => document.on(event, () => this.#check(document)));
    document.isHeld = true;
    this.#documents.set(document, () => {
      for (const remove of listeners) remove();
      document.isHeld = false;
      this.#documents.delete(document);
      this.#unsent.delete(document);
    });
    // The copy of a deleted document is offered again whenever its name is opened.
    if (document.isDisplaced)
      this.#forgetEnded((ended) => ended.id === document.id && !this.#client.stranded.has(ended));
    // A Y.Doc that is opened again brings its edits along.
    this.#forgetEnded(({ doc }) => doc === document.doc);
    this.#check(document);
  }

  #check(document: OpenDocument): void {
    const { name, hasEnded, hasEdits, isDisplaced, isSilent, state } = document;
    const isStray = !hasEnded && document.subdocuments.hasStrayEdits;
    // A silent document has left its earlier edits to a successor, and its later ones are listed as unmerged.
    const isUnsent =
      (hasEdits && !isSilent) ||
      isStray ||
      this.#client.stranded.has(document) ||
      (isDisplaced && !hasEnded && state.storage !== "ready");
    const earlier = this.#unsent.get(document);
    if (!isUnsent) {
      if (hasEnded) this.#documents.get(document)?.();
      this.#unsent.delete(document);
      // Releasing the copy may bring edits of another tab to light.
      if (state.connection === "deleted" && this.#client.offline) void this.#read(name);
      if (earlier) this.#changed();
      return;
    }
    const error = isStray ? this.#stray : this.#refusalOf(document);
    if (earlier?.name === name && earlier.error === error) return;
    this.#unsent.set(document, itemOf(name, error));
    this.#changed();
  }

  #refusalOf({ hasEnded, isRefused, state: { connection, readOnly, error } }: OpenDocument): ClientError | undefined {
    if (hasEnded || isRefused || connection === "refused") return error;
    return readOnly && connection === "connected" ? this.#readOnly : undefined;
  }

  #forgetEnded(matches: (document: OpenDocument) => boolean): void {
    for (const document of this.#unsent.keys())
      if (document.hasEnded && matches(document)) this.#documents.get(document)!();
  }

  #receive(name: string, news: TabNews, id: string): void {
    if (news.awareness) return;
    if (news.isDiscarded) this.#forgetEnded((document) => document.id === id);
    const wasListed = !!this.#unread.get(name)?.isListed;
    // An update with acknowledgements only answers a tab that has opened the document.
    const isListed = wasListed || (!!news.update && !news.acknowledged);
    for (const known of [name, news.renamedTo ?? []].flat()) {
      clearTimeout(this.#unread.get(known)?.timer);
      this.#unread.set(known, { isListed, timer: setTimeout(() => void this.#read(known), OTHER_TAB_MS) });
    }
    if (news.isDiscarded || isListed !== wasListed) this.#changed();
  }

  /** Opens the copies of a name that have unsent edits. It never rejects. */
  async #read(name: string, exists = false): Promise<void> {
    const unread = this.#unread.get(name);
    clearTimeout(unread?.timer);
    try {
      if (exists || (await storedNames(this.#client)).includes(name)) await this.#openUnsaved(name);
      if (this.#unread.get(name) === unread) this.#unread.delete(name);
    } catch (cause) {
      const error = unread?.error ?? clientError("storage", `the offline copy of ${name} cannot be read`, cause);
      this.#unread.set(name, { isListed: true, error });
    }
    this.#changed();
  }

  async #openUnsaved(name: string): Promise<void> {
    const client = this.#client;
    // A database that was opened now would outlive a logout.
    if (this.#isClosed) return;
    const { unsaved, stamp } = await inspectCopies(client.storage!, name, this.#stamps.get(name));
    this.#stamps.set(name, unsaved.length ? undefined : stamp);
    // Another tab has handed these over.
    const wasStored = (ended: OpenDocument): boolean => ended.state.storage === "ready" && !client.stranded.has(ended);
    this.#forgetEnded((ended) => ended.name === name && wasStored(ended) && !unsaved.includes(ended.id));
    const unopened = unsaved.filter((id) => ![...this.#documents.keys()].some((document) => document.id === id));
    if (this.#isClosed || !unopened.length) return;
    const document = await openForSending(client, name);
    if (document.state.storage === "failed" && !document.hasEdits) throw new Error("the offline store has failed");
    if (!this.#isClosed) for (const id of unopened) if (id !== document.id) client.sendCopy(name, id);
  }
}

/** The names that have offline copies. */
async function storedNames({ storage }: ClientInternals): Promise<string[]> {
  return (await storage?.copies()) ?? [];
}

function itemOf(name: string, error: ClientError | undefined): OutboxItem {
  return { kind: "document", name, error };
}
