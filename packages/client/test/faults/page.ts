/** A tab, or one run of a native application. It uses the client as an application does, and tells the ledger. */
import { checkSaved } from "./claims.ts";
import { FaultyStorage } from "./faulty-storage.ts";
import { Runtime } from "./runtime.ts";

export class Page {
  readonly user;
  readonly release;
  readonly runtime;
  readonly storage;
  readonly client;
  readonly box;
  readonly uploads;
  /** The open collection and its condition. */
  orders;
  where;
  /** Whether it has closed its client or its user has begun to log out, and whether it has heard of a logout. */
  isEnded = false;
  hasLoggedOut = false;
  readonly #id;
  readonly #device;
  readonly #notes = new Map();
  #shelf;

  constructor(device, id, user, peers, release) {
    this.#device = device;
    this.#id = id;
    this.user = user;
    this.release = release;
    this.runtime = new Runtime(device.clock, device.store.globals, release);
    const { yarrow } = this.runtime;
    this.storage = new FaultyStorage(device.store.backEndOf(yarrow), this);
    this.client = yarrow.connect({ peers, token: device.tokenOf(user), offline: user, storage: this.storage.backEnd });
    this.client.on("logout", () => (this.hasLoggedOut = true));
    this.box = yarrow.outbox(this.client);
    this.uploads = yarrow.uploads(this.client);
  }

  get status() {
    return this.runtime.status;
  }

  get stall() {
    return this.#device.stall;
  }

  log(line): void {
    this.#device.log(`page ${this.#id} (${this.user}) ${line}`);
  }

  kill(): void {
    this.runtime.kill();
    this.storage.closeConnections(false);
  }

  select(where): void {
    this.log(`selects ${JSON.stringify(where)}`);
    this.orders?.close();
    this.where = where;
    this.orders = this.runtime.yarrow.collection(this.client, "orders/", { where });
  }

  /** Opens a list of records that never change, so it must have them all whenever it is `loaded`. */
  browse(where): void {
    this.log(`browses ${JSON.stringify(where)}`);
    this.#shelf?.close();
    this.#shelf = this.runtime.yarrow.collection(this.client, "stock/", { where });
    this.#shelf.subscribe((state) => this.status === "running" && this.#device.checkStock(this, where, state));
  }

  forget(prefix): void {
    this.log(`forgets ${prefix}`);
    this.runtime.yarrow.forget(this.client, prefix).catch(({ code }) => this.log(`fails to forget with ${code}`));
  }

  open(name) {
    const note = this.#notes.get(name);
    if (note && !["closed", "deleted"].includes(note.state.connection)) return note;
    return this.#notes.set(name, this.client.open(name)).get(name);
  }

  closeNotes(): void {
    this.log("closes its documents");
    for (const note of this.#notes.values()) note.close();
    this.#notes.clear();
  }

  type(name): void {
    const note = this.open(name);
    const change = this.#add("document", name);
    note.doc.getText("body").insert(0, `${change.word} `);
    checkSaved(this.#device, this, note, change);
  }

  patch(name, fields): void {
    const change = this.#add("record", name, JSON.stringify(fields));
    this.#follow(change, this.orders.patch(name, { ...fields, [change.word]: true }));
  }

  delete(name): void {
    this.#follow(this.#add("deletion", name), this.orders.delete(name));
  }

  addFile(name, repeats): void {
    const change = this.#add("file", name);
    change.content = change.word.repeat(repeats);
    change.id = this.runtime.yarrow.addFile(this.client, name, new File([change.content], change.word));
  }

  shows({ user, kind, name, word }): boolean {
    if (user !== this.user || this.status !== "running") return false;
    if (kind === "document") return !!this.#notes.get(name)?.doc.getText("body").toJSON().includes(word);
    return kind === "record" && !!this.orders?.state.records.some(({ value }) => value[word]);
  }

  /** Whether its outbox has taken on the change, which may be that of another page or an earlier visit. */
  guards({ user, kind, name, word, id }): boolean {
    if (user !== this.user || this.status !== "running") return false;
    const item = this.box.state.items.find((one) => one.kind === kind && one.name === name && one.id === id);
    if (!item) return false;
    // No public call shows a document that only the outbox has opened.
    if (kind === "document") return !!this.client.find(name)?.doc.getText("body").toJSON().includes(word);
    return kind !== "record" || !!item.value?.[word];
  }

  /** Whether the page says that the change is in the store. Typing has no promise, so only the state tells. */
  callsStored(change): boolean {
    if (this.status !== "running" || !this.storage.isQuiet || !change.holders.has(this)) return false;
    // Another page has no bytes to store again.
    if (change.kind === "file")
      return change.maker === this && this.uploads.state.pending.some(({ id, stored }) => id === change.id && stored);
    const source = change.kind === "document" ? this.#notes.get(change.name) : this.orders;
    return !change.isWaiting && this.shows(change) && source.state.storage === "ready";
  }

  describe(): string {
    const notes = Object.fromEntries([...this.#notes].map(([name, { state }]) => [name, state]));
    const orders = { ...this.orders?.state, records: this.orders?.state.records.map(({ name }) => name) };
    const state = { outbox: this.box.state, uploads: this.uploads.state, orders, notes };
    const json = JSON.stringify(state, (_, value) => (value instanceof Error ? value.message : value));
    return `page ${this.#id} (${this.user}, ${this.status}): ${json}`;
  }

  #add(kind, name, details = "") {
    const change = this.#device.ledger.add(this, kind, name);
    if (this.#device.meetsErased(this, name)) this.#device.ledger.erase(change);
    this.log(`writes ${change.word}: ${kind} ${name} ${details}`);
    return change;
  }

  #follow(change, written): void {
    const [{ ledger }, { orders }] = [this.#device, this];
    const { epoch } = ledger;
    change.isWaiting = true;
    const resolved = () => {
      this.log(`has applied ${change.word}, and storage is ${orders.state.storage}`);
      if (this.status !== "killed" && orders.state.storage === "ready") ledger.promise(change, epoch);
    };
    const rejected = ({ code, message }) => {
      this.log(`rejects ${change.word} with ${code}: ${message}`);
      // With `storage`, the change is still in memory.
      if (code !== "storage") change.isExcused = true;
    };
    void written.then(resolved, rejected).then(() => (change.isWaiting = false));
  }
}
