/**
 * Laptops that work offline while documents are renamed, swapped, deleted and replaced. Every word names its document, so the
 * check finds both a lost word and one in the wrong document. A seed fixes the steps, but not their timing.
 */
import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import { IS_FULL_RUN, LONG } from "@yarrow/testing/rounds";
import { Wire, keptTexts, startClient, storedText, textOf } from "@yarrow/client/test/clients.ts";
import { useIndexedDb } from "../indexed-db.ts";
import { startPeer, until } from "../peers.ts";
import { Random } from "./random.ts";

useIndexedDb();

const NAMES = ["a", "b", "c", "d"];
const STEPS = 60;
const SEEDS = process.env["SEED"]?.split(",").map(Number) ?? (IS_FULL_RUN ? [1, 2, 3, 4, 5, 6] : [1]);

const wordsOf = (text) => text?.split(" ").filter(Boolean) ?? [];
const documentOf = (word) => word.split(".")[0];
const isMixed = (text) => new Set(wordsOf(text).map(documentOf)).size > 1;

/** One browser profile with two tabs. */
class Laptop {
  offline = randomUUID();
  tabs = [];

  constructor(wire) {
    this.wire = wire;
    this.reload();
  }

  reload() {
    for (const tab of this.tabs) tab.close();
    this.tabs = [0, 1].map(() => startClient({ peers: [this.wire.url], offline: this.offline }));
  }

  /** Opens a document, and waits for the peer if it can be reached. */
  async open(tab, name) {
    const note = tab.open(name);
    await until(() => note.state.storage !== "loading" || note.state.connection === "deleted");
    if (this.wire.mode !== "up") return note;
    if (note.state.connection !== "connected") note.reconnect();
    const describe = () => `${note.state.connection} ${note.name}: ${note.state.error?.message}`;
    const isSettled = (state) => /^(connected|deleted) /.test(state) || isMixed(textOf(note).toJSON());
    await expect.poll(describe).toSatisfy(isSettled);
    return note;
  }
}

class World {
  /** The document under each name. */
  named = new Map();
  words = [];
  /** The words that a deletion had seen. */
  removed = new Set();
  erased = new Set();
  log = [];
  #documents = 0;

  constructor(peer, laptops, random) {
    Object.assign(this, { peer, laptops, random });
  }

  used() {
    return this.random.shuffled([...this.named.keys()]);
  }

  free() {
    return this.random.pick(NAMES.filter((name) => !this.named.has(name)));
  }

  async create(name) {
    const id = `D${++this.#documents}`;
    await this.peer.write(name, id, { root: "body", format: "text" });
    this.named.set(name, id);
    this.words.push(id);
    this.log.push(`create ${id} as ${name}`);
  }

  async rename(from, to) {
    await this.peer.rename(from, to);
    this.named.set(to, this.named.get(from)).delete(from);
    this.log.push(`rename ${from} to ${to}`);
  }

  async delete(name) {
    const url = `http${this.peer.url.slice(2)}/documents/${name}`;
    const read = await fetch(url);
    const { roots } = await read.json();
    const { status } = await fetch(url, { method: "DELETE", headers: { "if-match": read.headers.get("etag") } });
    // A laptop has written meanwhile.
    if (status === 412) return this.delete(name);
    expect(status).toBe(200);
    for (const word of wordsOf(roots.body.value)) this.removed.add(word);
    this.named.delete(name);
    this.log.push(`delete ${name}`);
  }

  async erase(name) {
    await this.peer.erase(name);
    this.erased.add(this.named.get(name));
    this.named.delete(name);
    this.log.push(`erase ${name}`);
  }

  async type(laptop) {
    const note = await laptop.open(this.random.pick(laptop.tabs), this.random.pick(NAMES));
    expect(textOf(note).toJSON(), this.log.join("\n")).not.toSatisfy(isMixed);
    const [first] = wordsOf(textOf(note).toJSON());
    if (first === undefined || note.state.connection === "deleted" || note.state.storage !== "ready") return;
    const word = `${documentOf(first)}.${this.words.length}`;
    textOf(note).insert(textOf(note).length, ` ${word}`);
    this.words.push(word);
    this.log.push(`type ${word} into ${note.name}, line ${laptop.wire.mode}`);
  }

  async faults() {
    const faults = [];
    const found = new Set();
    for (const name of NAMES) {
      for (const word of wordsOf(await storedText(this.peer, name))) {
        if (documentOf(word) !== this.named.get(name)) faults.push(`${word} is in ${name}`);
        else if (found.has(word)) faults.push(`${word} is doubled`);
        else found.add(word);
      }
    }
    const living = new Set(this.named.values());
    for (const version of await keptTexts(this.peer)) {
      const text = version.split(": ")[1];
      const id = documentOf(wordsOf(text)[0]);
      if (isMixed(text) || living.has(id) || this.erased.has(id)) faults.push(`wrongly kept: ${version}`);
      else for (const word of wordsOf(text)) found.add(word);
    }
    const mustRemain = (word) => !this.erased.has(documentOf(word)) && !this.removed.has(word);
    const lost = this.words.filter((word) => !found.has(word) && mustRemain(word));
    return [...faults, ...lost.map((word) => `${String(word)} is lost`)];
  }
}

/** Each step with its weight. */
const OPERATIONS = [
  [10, (world, laptop) => world.type(laptop)],
  [2, (_, laptop) => laptop.wire.cut()],
  [1, (_, laptop) => (laptop.wire.mode = "up")],
  [2, (_, laptop) => laptop.reload()],
  [2, (world) => world.rename(world.used()[0], world.free())],
  [
    2,
    async (world) => {
      const [[one, other], spare] = [world.used(), world.free()];
      await world.rename(one, spare);
      await world.rename(other, one);
      await world.rename(spare, other);
    },
  ],
  [2, (world) => world.named.size < NAMES.length - 1 && world.create(world.free())],
  [2, (world) => world.named.size > 2 && world[world.erases ? "erase" : "delete"](world.used()[0])],
].flatMap(([weight, operation]) => Array(weight).fill(operation));

it.each(SEEDS)(
  "[FLT1] [WEB25] offline edits reach their own document or a kept version (seed %i)",
  LONG,
  async (seed) => {
    const peer = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) });
    const random = new Random(seed);
    const laptops = [new Laptop(await Wire.to(peer)), new Laptop(await Wire.to(peer))];
    const world = Object.assign(new World(peer, laptops, random), { erases: seed % 3 === 0 });
    for (const name of NAMES.slice(0, 3)) {
      await world.create(name);
      for (const laptop of laptops) await laptop.open(laptop.tabs[0], name);
    }
    for (let step = 0; step < STEPS; step++) await random.pick(OPERATIONS)(world, random.pick(laptops));
    for (const laptop of laptops) {
      laptop.wire.mode = "up";
      laptop.reload();
    }
    const message = `${world.log.join("\n")}\nReplay with SEED=${seed}`;
    await expect.poll(() => world.faults(), { message }).toEqual([]);
  },
);
