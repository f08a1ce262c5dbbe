/** A tab with its own copy of the client. It uses only the public interface, as an application does. */
import { FaultyStorage } from "../faults/faulty-storage.ts";
import { loadClient } from "../faults/runtime.ts";
import { fetchFrom } from "./network.ts";
import { URLS } from "./sites.ts";
import { TabStorage } from "./tab-storage.ts";
import { wordsIn, wordsOf } from "./words.ts";

/** The lists that a tab can open. They overlap, and two are the same. */
export const LISTS = {
  all: { prefix: "jobs/" },
  open: { prefix: "jobs/", where: { status: "open" } },
  twin: { prefix: "jobs/", where: { status: "open" } },
  paid: { prefix: "jobs/", where: { status: "paid" } },
  active: { prefix: "jobs/", where: { status: { $in: ["open", "paid"] } } },
  team: { prefix: "jobs/a/" },
  unpaid: { prefix: "jobs/a/", where: { status: { $ne: "paid" } } },
};

export class Tab {
  status: "running" | "killed" = "running";
  readonly world;
  readonly device;
  readonly label;
  readonly storage;
  readonly client;
  /** The open collections, by their key in `LISTS`. */
  readonly lists = new Map();
  /** All documents that it has opened, and those of them that it has not closed. */
  readonly documents = new Set();
  readonly #editors = new Set();
  /** By name, the photo that the user has picked, and has not saved yet. */
  readonly forms = new Map();
  outbox;
  /** If they are set, its requests and their answers each wait for the promise of their direction. */
  gates;
  /** Whether a list has published a state that the checks have not seen. */
  hasChanged = false;
  /** Removes the listeners of its requests' signals, for which Node.js would keep the whole run in memory. */
  readonly killed = new AbortController();
  /** While the tab is frozen, it resolves at the end of that. The tab gets only the messages of other tabs meanwhile. */
  resuming: Promise<void> | undefined;
  #endFreeze;
  readonly #yarrow;
  readonly #events = new EventTarget();
  readonly #document = new EventTarget();
  readonly #tabStorage;

  constructor(world, device, slot, site) {
    this.world = world;
    this.device = device;
    this.label = `${device.user}.${slot}`;
    this.log(`starts, and prefers site ${site}`);
    const whileRunning =
      (start) =>
      (callback, ms, ...values) => {
        const timer = start(() => (this.isRunning ? callback(...values) : clearTimeout(timer)), ms);
        timer.isHeld = () => !!device.waking || (!!this.resuming && this.isRunning);
        return timer;
      };
    const globals = {
      setTimeout: whileRunning(setTimeout),
      setInterval: whileRunning(setInterval),
      fetch: (url, init) => fetchFrom(this, url, init),
      WebSocket: undefined,
      document: this.#document,
    };
    this.#yarrow = loadClient(globals, this.#events);
    this.storage = new FaultyStorage(device.backEnd, this);
    this.#tabStorage = new TabStorage(this.storage.backEnd, this);
    this.client = this.#yarrow.connect({
      peers: site === 0 ? URLS : URLS.toReversed(),
      token: async () => device.user,
      offline: device.user,
      storage: this.#tabStorage.backEnd,
    });
  }

  get isRunning(): boolean {
    return this.status === "running";
  }

  /** Each call to storage waits for this. */
  get stall() {
    return this.device.diskTurn();
  }

  log(line): void {
    this.world.log(`${this.label} ${line}`);
  }

  kill(): void {
    this.status = "killed";
    this.killed.abort();
    this.storage.closeConnections(false);
  }

  emit(type): void {
    if (!this.resuming) this.#events.dispatchEvent(new Event(type));
  }

  freeze(): void {
    this.log("is frozen");
    this.#emitAtDocument("freeze");
    this.resuming = new Promise((resolve) => (this.#endFreeze = resolve));
    for (const name of this.#tabStorage.connections.values())
      this.world.report("frozen", "", `${this.label} keeps ${JSON.stringify(name)} open`);
  }

  resume(): void {
    if (!this.resuming) return;
    this.log("resumes");
    this.resuming = undefined;
    this.#emitAtDocument("resume");
    this.#endFreeze();
  }

  forget(prefix) {
    this.log(`forgets ${prefix}`);
    return this.#yarrow.forget(this.client, prefix);
  }

  openOutbox() {
    this.outbox ??= this.#yarrow.outbox(this.client);
    return this.outbox;
  }

  /** A photo may wait for its record for an hour, so the checks treat it apart. */
  get unsentRecords() {
    return this.outbox.state.items.filter(({ kind }) => kind !== "file");
  }

  get unsentFiles() {
    return this.outbox.state.items.filter(({ kind }) => kind === "file");
  }

  open(key) {
    if (this.lists.has(key)) return this.lists.get(key);
    this.log(`opens the list "${key}"`);
    const { prefix, where } = LISTS[key];
    const list = this.#yarrow.collection(this.client, prefix, { where });
    list.subscribe(() => (this.hasChanged = true));
    this.lists.set(key, list);
    return list;
  }

  close(key): void {
    this.log(`closes the list "${key}"`);
    this.lists.get(key).close();
    this.lists.delete(key);
  }

  openDocument(name) {
    const open = this.#editorOf(name);
    if (open) return open;
    this.log(`opens ${name} as a document`);
    const document = this.client.open(name);
    this.documents.add(document);
    this.#editors.add(document);
    return document;
  }

  closeDocument(name): void {
    const document = this.#editorOf(name);
    if (!this.#editors.delete(document)) return;
    this.log(`closes the document ${name}`);
    document.close();
  }

  /** The result has the file's `id`, and `isStored` from the moment at which the client says so. */
  addPhoto(name) {
    const uploads = this.#yarrow.uploads(this.client);
    const photo = { id: this.#yarrow.addFile(this.client, name, new File(["photo"], "photo.jpg")), isStored: false };
    uploads.subscribe(() => {
      photo.isStored ||= this.isRunning && uploads.state.pending.some(({ id, stored }) => id === photo.id && stored);
    });
    return photo;
  }

  /** The words of a record in all lists and in the outbox. */
  shownWords(name): string[] {
    const records = [...this.lists.values()].flatMap(({ state }) => state.records);
    return wordsOf([...records, ...(this.outbox?.state.items ?? [])], name);
  }

  /** The words in the documents of this name that are still running, or else in those that were deleted. */
  documentWords(name, areDeleted = false): string[] {
    const isMeant = (one) => one.name === name && (areDeleted ? one.state.connection === "deleted" : !hasEnded(one));
    return wordsIn([...this.documents].filter(isMeant).map(({ doc }) => doc.getMap("data").toJSON()));
  }

  /** Whether a rule refuses the open document, of which no peer has anything. */
  isRefusedDraft(name): boolean {
    const { ledger } = this.world;
    const isRefused = this.#editorOf(name)?.state.error?.code === "invalid";
    const isOwnTyping = (word) => ledger.changeOf(word).tab === this && !ledger.savedInSessions.has(word);
    return isRefused && this.documentWords(name).every((word) => ledger.changeOf(word).isTyped && isOwnTyping(word));
  }

  /** The event passes the window first. */
  #emitAtDocument(type): void {
    this.#events.dispatchEvent(Object.defineProperty(new Event(type), "target", { value: this.#document }));
    this.#document.dispatchEvent(new Event(type));
  }

  #editorOf(name) {
    return [...this.#editors].find((document) => document.name === name && !hasEnded(document));
  }
}

function hasEnded({ state }): boolean {
  return ["deleted", "closed"].includes(state.connection);
}
