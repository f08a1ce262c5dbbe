/** A shared device with its pages, its store and its lines to two real peers, and the checks of the fault test. */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { onTestFinished } from "vitest";
import { incarnationOf } from "@yarrow/core/src/documents/reader.ts";
import { lookUp } from "@yarrow/core/src/settling/replicas.ts";
import { settle, startLine } from "@yarrow/core/test/peers.ts";
import { isAlive, lastErasure } from "@yarrow/protocol";
import { namespaceOf } from "../../src/storage/user-storage.ts";
import { Wire } from "../clients.ts";
import { authorize } from "../collection/collections.ts";
import { Ledger, copiesAt } from "./ledger.ts";
import { Page } from "./page.ts";
import { Runtime } from "./runtime.ts";
import { findStrays, noteErasure } from "./strays.ts";

export const USERS = ["ann", "ben"];
export const SHELVES = [1, 2];
const STOCK = SHELVES.flatMap((shelf) => ["a", "b"].map((id) => ({ name: `stock/${id}/${shelf}`, value: { shelf } })));
const TICK_MS = 250;
/** After this many ticks, which are over ten minutes on its own clock, the device counts as stuck. */
const TICKS_MAX = 1_500;

export class Device {
  readonly clock = { ms: 0 };
  readonly ledger = new Ledger();
  readonly trace = [];
  readonly violations: string[] = [];
  /** The users who have logged out, and not in again. */
  readonly absent = new Set();
  readonly notes = ["notes/a", "notes/b"];
  readonly orders = ["orders/a", "orders/b", "orders/c"];
  /** The names that get files without a patch. */
  readonly albums = ["notes/a", "orders/a", "orders/b"];
  /** Records that are only ever deleted, each once. */
  readonly obsolete = ["orders/x", "orders/y", "orders/z"];
  /** By name, the incarnation after its last erasure. */
  readonly #erasures = new Map();
  /** That of the next page's client. */
  release = "current";
  authorize = authorize;
  /** While it is set, every call to storage waits for it. */
  stall;
  endStall;
  #yarrow;
  readonly #pages = [];
  readonly #checks: Promise<void>[] = [];

  async start(store) {
    this.store = store;
    this.#yarrow = new Runtime(this.clock, store.globals).yarrow;
    this.peers = await startLine(2, { authorize: this.authorize, durability: "normal" });
    const [peer] = this.peers;
    await peer.writeRecords(
      [...this.orders, ...this.obsolete].map((name) => ({ name, value: { status: "open", isOriginal: true } })),
    );
    await peer.writeRecords(STOCK);
    for (const name of this.notes) await peer.write(name, "start", { format: "text", root: "body" });
    await settle(...this.peers);
    this.wires = await Promise.all(this.peers.map((one) => Wire.to(one)));
    onTestFinished(() => this.pages.forEach((page) => page.kill()));
    return this;
  }

  /** The test's own access to the store, without faults. */
  get backEnd() {
    return this.store.backEndOf(this.#yarrow);
  }

  get pages() {
    return this.#pages.filter(({ status }) => status !== "killed");
  }

  tokenOf(user) {
    return user;
  }

  log(line): void {
    this.trace.push(`${(this.clock.ms / 1000).toFixed(2).padStart(9)} s  ${line}`);
  }

  openPage(user, preferredPeer = 0) {
    const urls = this.wires.map(({ url }) => url);
    const page = new Page(this, this.#pages.length, user, preferredPeer === 0 ? urls : urls.toReversed(), this.release);
    page.log(`opens with the ${this.release} client, and prefers peer ${preferredPeer}`);
    this.absent.delete(user);
    this.#pages.push(page);
    return page;
  }

  /** Moves the device's clock, and gives storage and the peers some real time. */
  async tick(ms = TICK_MS, realMs = 1): Promise<void> {
    this.clock.ms += ms;
    for (const page of this.pages) page.runtime.runTimers();
    await pause(realMs);
    await nextTurn();
    for (const change of this.ledger.changes) {
      const page = !change.isPromised && !change.isExcused && this.pages.find((one) => one.callsStored(change));
      if (page) this.ledger.promise(change);
      if (page && change.isPromised) page.log(`calls ${change.word} stored`);
    }
  }

  /** The clock slows down as it goes, so that a busy machine makes no request time out again and again. */
  async until(what, condition): Promise<void> {
    for (let ticks = 0; !(await condition()); ticks++) {
      if (ticks === TICKS_MAX) throw new Error(`stuck: ${what}`);
      await this.tick(2 * TICK_MS, 1 + ticks / 20);
    }
  }

  /** Resolves to the promise's outcome, or to nothing if its page is killed first. */
  async outcome(what, page, promise) {
    let outcome;
    void Promise.allSettled([promise]).then(([first]) => (outcome = first));
    await this.until(`${what} does not end`, () => outcome || page.status === "killed");
    page.log(`ends ${what}: ${outcome?.reason ?? outcome?.status ?? "killed"}`);
    return page.status === "killed" ? undefined : outcome;
  }

  /** Excuses the changes so far. See `meetsErased` for later ones. */
  async erase(name): Promise<void> {
    const [peer] = this.peers;
    if (incarnationAt(peer, name) === 0) return;
    await noteErasure(peer, this.ledger, name);
    this.log(`${name} is erased`);
    for (const change of this.ledger.changes) if (change.name === name) this.ledger.erase(change);
    await peer.erase(name);
    this.#erasures.set(name, lastErasure(incarnationAt(peer, name)));
  }

  /** Whether a new change goes to an erased record, because its page still shows that or a peer still has it. */
  meetsErased(page, name): boolean {
    if (!this.#erasures.has(name)) return false;
    if (this.peers.some((peer) => incarnationAt(peer, name) < this.#erasures.get(name))) return true;
    const value = page.orders?.state.records.find((record) => record.name === name)?.value ?? {};
    return value.isOriginal || this.ledger.changes.some(({ word, isErased }) => isErased && value[word]);
  }

  async clear(): Promise<void> {
    await this.ledger.clearing(this.pages, async () => {
      await Promise.all((await this.backEnd.list()).map((name) => this.backEnd.delete(name)));
    });
  }

  healStorage(): void {
    this.endStall?.();
    this.stall = undefined;
    for (const page of this.pages) page.storage.heal();
  }

  async healNetwork(): Promise<void> {
    for (const wire of this.wires) {
      if (wire.mode === "frozen") wire.cut();
      Object.assign(wire, { mode: "up", allow: (bytes) => bytes });
      wire.release();
    }
    await this.peers[1].pauseLinks(false);
    for (const page of this.pages) page.runtime.emit("online");
  }

  /** Once `saved()` resolves, a peer must have what the page holds, and what any page had promised before the call. */
  askSaved(page): void {
    const { ledger } = this;
    const { epoch } = ledger;
    const isCovered = ({ user, isPromised, isWaiting, holders }) =>
      user === page.user && (isPromised || (!isWaiting && holders.has(page)));
    const covered = ledger.owed().filter(isCovered);
    const check = async () => {
      page.log("says that everything is saved");
      const due = covered.filter(({ holders }) => epoch === ledger.epoch || holders.has(page));
      for (const change of due)
        if (!(await this.#hasArrived(change)) && !change.isExcused) this.#report("not saved", change);
    };
    page.box.saved().then(
      () => page.status === "killed" || this.#checks.push(check()),
      () => {},
    );
  }

  checkStock(page, where, { loaded, connection, records }): void {
    const expected = STOCK.filter(({ value }) => !where || value.shelf === where.shelf);
    if (!loaded || connection === "closed" || records.length === expected.length) return;
    this.violations.push(`loaded without its rows: ${JSON.stringify(where)} has ${records.length}`);
    page.log(this.violations.at(-1));
  }

  /** Pages that are at work may still be deleting. */
  async checkLogouts(): Promise<void> {
    if (this.pages.some(({ storage }) => storage.isBusy)) return;
    for (const user of this.absent) {
      const databases = await this.backEnd.list();
      // The other user's copies have the words in documents and records too, but not those in files.
      const own = this.ledger.changes.filter((one) => one.user === user && (one.id || databases.length === 0));
      const text = this.store.rawText();
      const left = [
        ...databases.filter((name) => name.startsWith(namespaceOf(user))),
        ...own.map(({ word }) => word).filter((word) => text.includes(word)),
      ];
      if (left.length === 0) continue;
      this.violations.push(`left after a logout: ${JSON.stringify(left)}`);
      this.log(this.violations.at(-1));
      this.absent.delete(user);
    }
  }

  /** Ends all faults, lets each user's outbox finish, and returns the violations. */
  async verify() {
    this.log("all faults end");
    this.healStorage();
    for (const page of this.pages) if (page.status === "cached") page.runtime.restore();
    await this.healNetwork();
    await this.until("storage stays busy", () => !this.pages.some(({ storage }) => storage.isBusy));
    await this.checkLogouts();
    for (const user of USERS) this.openPage(user);
    const pages = this.pages.filter(({ isEnded }) => !isEnded);
    const isListed = (change) =>
      pages.some(({ user, box }) => user === change.user && box.state.items.some((item) => reports(item, change)));
    // A file waits for as long as its name has no record.
    const isMissing = (name) => !isAlive(incarnationAt(this.peers[0], name));
    const hasEnded = ({ kind, name, error }) => name && (isFinal(error) || (kind === "file" && isMissing(name)));
    const isDone = ({ box }) => box.state.loaded && box.state.items.every(hasEnded);
    await this.until("an outbox does not finish", () => pages.every(isDone));
    await Promise.all(this.#checks);
    await settle(...this.peers);
    for (const change of this.ledger.owed()) {
      const copies = await copiesAt(this.peers[0], change);
      if (copies > 1 || (copies === 0 && !isListed(change))) this.#report(copies ? "repeated" : "lost", change);
    }
    this.violations.push(...(await findStrays(this.peers[0], this.ledger)));
    for (const page of pages) await this.#checkSelection(page);
    return this.violations;
  }

  async #checkSelection(page): Promise<void> {
    if (!page.orders || page.box.state.items.some(({ kind }) => kind !== "file")) return;
    const plain = (records) => records.map(({ name, value }) => [name, value]);
    await this.until(`the selection of ${page.describe()} differs from the peers' records`, async () => {
      const records = await Array.fromAsync(this.peers[0].records({ prefix: "orders/" }));
      const selected = records.filter(({ value }) => !page.where || value.status === page.where.status);
      return isDeepStrictEqual(plain(page.orders.state.records), plain(selected));
    });
  }

  async #hasArrived(change): Promise<boolean> {
    return (await Promise.all(this.peers.map((peer) => copiesAt(peer, change).catch(() => 0)))).some(Boolean);
  }

  #report(what, { word, kind, name }): void {
    this.violations.push(`${what}: ${kind} ${name} ${word}`);
    this.log(this.violations.at(-1));
  }
}

const incarnationAt = (peer, name) => incarnationOf(lookUp(peer).replicas()[0].running.store, name);

/** These peers refuse nothing, so no other error may outlast the faults. */
const isFinal = (error) => ["deleted", "storage"].includes(error?.code);

/** A file that the store has kept cannot be reported as lost. */
const reports = (item, { kind, name, id, word, isPromised }) =>
  item.kind === kind &&
  (!item.value || item.value[word]) &&
  item.name === name &&
  item.id === id &&
  !(isPromised && item.error?.code === "storage");
