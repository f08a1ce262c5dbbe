/** One browser profile with two tabs, its lines to two peers, and the ledger of its user's work. */
import { text as readText } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { Wire } from "@yarrow/client/test/clients.ts";
import { startPeer } from "../../peers.ts";
import { waitUntil } from "../sites.ts";

export const NOTES = ["notes/a", "notes/b"];
const JOBS = ["jobs/a", "jobs/b"];
const OBSOLETE = ["jobs/old-1", "jobs/old-2", "jobs/old-3"];
const LIMITS = { redialMinMs: 20, redialMaxMs: 200, digestSettleMs: 20 };

export class Tablet {
  readonly peers = [];
  readonly wires = [];
  readonly tabs = [];
  /** The records that exist at least on the device, and those that the user may still delete. */
  readonly jobs = [...JOBS];
  readonly obsolete = [...OBSOLETE];
  readonly trace = [];
  readonly violations = new Set();
  /** Peers accept only `valid`. The application hands out `issued`, which is older while the login has expired. */
  readonly tokens = { valid: 1, issued: 1 };
  /** All work, by its unique word. */
  readonly #ledger = new Map();
  /** For each load of a tab, the words that the device had stored before. */
  readonly #loads = [];
  #checks = Promise.resolve();
  #origin;
  #profile;

  async start(browser, origin, release, start = startPeer) {
    const authorize = ({ token }) => ({
      user: "ann",
      access: "manage",
      ...(Number(token) !== this.tokens.valid && { until: 1 }),
    });
    const options = { authorize, cluster: "tablet", query: false, discovery: false, limits: LIMITS, log: () => {} };
    while (this.peers.length < 2) {
      this.peers.push(await start({ ...options, peers: this.peers.map(({ url }) => url) }));
      this.wires.push(await Wire.to(this.peers.at(-1)));
    }
    for (const name of NOTES) await this.peers[0].write(name, "Notes", { format: "text", root: "body" });
    for (const name of [...JOBS, ...OBSOLETE])
      await this.peers[0].write(name, { title: name }, { format: "merge-patch", shared: true });
    await this.#untilEqual();
    this.#origin = origin;
    this.#profile = await browser.newContext();
    onTestFinished(() => this.#profile.close());
    this.#profile.setDefaultTimeout(0);
    this.#profile.on("weberror", (event) => this.violations.add(`uncaught: ${event.error().stack}`));
    await this.#profile.exposeFunction("fetchToken", () => String(this.tokens.issued));
    await this.#profile.exposeFunction("claim", (id, own, items) =>
      this.#check("the state", [...this.#loads[id], ...own], items),
    );
    await this.load(0, release);
    await this.call(0, "openAll", NOTES);
    await this.load(1, release);
  }

  /** Loads or reloads a tab, which then has nothing open but the outbox. `first` is the peer that it prefers. */
  async load(index, release = "current", first = 0) {
    this.trace.push(`tab ${index} loads the ${release} client and prefers peer ${first}`);
    const page = this.tabs[index]?.page ?? (await this.#profile.newPage());
    this.tabs[index] = { page, release };
    await page.goto(`${this.#origin}/${release}`);
    const id = this.#loads.push(this.#storedWords()) - 1;
    const peers = [this.wires[first].url, this.wires[1 - first].url];
    await page.evaluate(`void (window.app = yarrow.startPage(yarrow, ${JSON.stringify({ id, peers })}))`);
  }

  call(index, method, argument?) {
    return this.tabs[index].page.evaluate(`app.${method}(${JSON.stringify(argument)})`);
  }

  /** A photo's content is its word, `repeats` times. */
  async work(index, kind, name, repeats?) {
    const work = { kind, name, repeats, word: `(${kind} ${this.#ledger.size})` };
    this.trace.push(`tab ${index}: ${work.word} in ${name} ${repeats ?? ""}`);
    this.#ledger.set(work.word, work);
    await this.call(index, kind, work);
    work.isStored = true;
  }

  /** Calls `saved()`, which covers the other tab too. Resolves to false after a refusal or a reload. */
  async askSaved(index) {
    const words = this.#storedWords();
    const isSaved = await this.call(index, "saved").then(
      () => true,
      () => false,
    );
    if (isSaved) await this.#check("saved()", words);
    return isSaved;
  }

  /** Connections that have lost bytes in a silence are closed. */
  repair(wire) {
    if (wire.mode === "frozen") wire.cut();
    wire.mode = "up";
    wire.allow = (bytes) => bytes;
    wire.release();
  }

  async heal() {
    this.trace.push("heal");
    for (const wire of this.wires) this.repair(wire);
    this.tokens.issued = this.tokens.valid;
    await this.peers[1].pauseLinks(false);
  }

  /** Every outbox must empty by itself. Both peers must then have all work exactly once, nothing else, and no conflict. */
  async verify() {
    for (const index of this.tabs.keys()) {
      const state = () => this.call(index, "state");
      const isSaved = async () => JSON.parse(await state()).saved && (await this.askSaved(index));
      await waitUntil(`tab ${index} is saved`, isSaved).catch(async () =>
        this.violations.add(`stuck: ${await state()}`),
      );
    }
    await this.#checks;
    await this.#untilEqual();
    for (const work of this.#ledger.values()) {
      const count = await countAt(this.peers[0], work);
      if (count !== 1) this.violations.add(`${count === 0 ? "lost" : "doubled"}: ${work.word}`);
    }
    for (const { name } of this.peers[0].documents()) {
      for (const stray of await this.#straysIn(name)) this.violations.add(`invented: ${stray} in ${name}`);
    }
    for (const { name, text } of await this.peers[0].conflicts()) this.violations.add(`conflict: ${text} in ${name}`);
    return [...this.violations];
  }

  /** The text, fields and files of a document that nobody gave it. */
  async #straysIn(name) {
    const [peer] = this.peers;
    const { body, data } = (await peer.show(name)).roots;
    const { title = name, checks = {}, ...others } = data?.value ?? {};
    const parts = [
      ...(body?.value.replace("Notes", "").match(/\([^()]*\)|./gs) ?? []),
      ...Object.keys({ ...checks, ...others }),
      ...(title === name ? [] : [title]),
      ...(await peer.files(name)).map(({ filename }) => filename),
    ];
    return parts.filter((part) => this.#ledger.get(part)?.name !== name);
  }

  #storedWords() {
    return [...this.#ledger.values()].filter(({ isStored }) => isStored).map(({ word }) => word);
  }

  /** Work that is not among `items` must be on a peer. Otherwise one unsent item would mask the loss of all others. */
  #check(source, words, items = []) {
    const step = this.trace.length;
    return (this.#checks = this.#checks.then(async () => {
      for (const work of words.map((word) => this.#ledger.get(word))) {
        if (items.some(({ kind, name }) => kind === work.kind && name === work.name)) continue;
        for (const peer of this.peers) work.hasArrived ||= (await countAt(peer, work)) > 0;
        if (!work.hasArrived) this.violations.add(`not saved: ${work.word}, despite ${source} in step ${step}`);
      }
    }));
  }

  #untilEqual() {
    return waitUntil("the peers are equal", () => this.peers[0].status().root === this.peers[1].status().root);
  }
}

async function countAt(peer, { kind, name, word, repeats }) {
  if (kind === "deletion") return peer.documents().some((document) => document.name === name) ? 0 : 1;
  if (kind !== "file") return JSON.stringify((await peer.show(name))?.roots ?? {}).split(word).length - 1;
  const files = (await peer.files(name)).filter(({ filename, complete }) => filename === word && complete);
  const contents = await Promise.all(files.map(async ({ id }) => readText(await peer.readFile(name, id))));
  return contents.filter((content) => content === word.repeat(repeats)).length;
}
