/**
 * An acknowledged edit is visible, was removed by a user who had seen it, or is listed, also if other edits look the same.
 * Values come from a handful, so they are counted. The real library opens the document after every step.
 */
import { describe, expect, it } from "vitest";
import { seeds } from "@yarrow/testing/rounds";
import { Random } from "../../faults/random.ts";
import { MODELS, visit } from "./boards.ts";
import { cut, heal, split } from "./outage.ts";

const VALUES = [1, 2, 3];
/** Each is one word, because a revert writes word by word, and each of its words can be a conflict of its own. */
const LINES = ["total+=1", "total+=2", "total-=1"];
const OUTAGES = 3;
const STEPS = 5;

const count = (list, wanted) => list.filter((one) => one === wanted).length;
const withId = (view, id) => view.filter((one) => one.id === id);
const without = (view, id) => view.filter((one) => one.id !== id);

/** One document, with what each site has done to it during the present outage. */
class Board {
  story = [];
  #added = 0;
  readonly #versions = [];

  constructor(name, random) {
    Object.assign(this, { name, random, model: MODELS[name] });
  }

  expect(what, actual) {
    // oxlint-disable-next-line vitest/valid-expect -- The caller adds the matcher.
    return expect(actual, `${this.name}: ${what}, after\n${this.story.join("\n")}\n`);
  }

  async open(peer, change?) {
    const view = await visit(this.model, peer, this.name, change, this.random.between(1, 2 ** 31 - 1));
    const isWhole = ({ x, lines }) => VALUES.includes(x) && lines.every((line) => LINES.includes(line));
    this.expect(
      "broken elements",
      view.filter((one) => !isWhole(one)),
    ).toEqual([]);
    return view;
  }

  async begin(peer) {
    this.start = await this.open(peer, (page) => {
      while (page.view().length < 3) page.add(`e${this.#added++}`, this.random.pick(VALUES));
    });
    this.#versions.push({ id: (await peer.saveVersion(this.name, { label: "start" })).id, view: this.start });
    // The latest content of an element then comes from a revert, and differs from the one before it.
    await this.open(peer, (page) => {
      for (const { id } of this.start) page.set(id, this.random.pick(VALUES));
    });
    await peer.restoreVersion(this.name, this.#versions.at(-1).id);
    this.story.push(`an outage begins with ${JSON.stringify(this.start)}`);
    // Reverts to different versions would merge character by character, into lines that cannot be counted.
    this.version = this.random.pick(this.#versions);
    this.sites = [];
    // Every state that each element has had at either site, and the elements that were removed or reverted.
    [this.states, this.undone] = [[...this.start], new Set()];
  }

  async work(peer) {
    const site = { view: this.start, typed: [], states: [] };
    this.story.push(`site ${this.sites.push(site)}:`);
    for (let step = 0; step < STEPS; step++) {
      const expected = await this.#step(peer, site);
      site.view = await this.open(peer);
      this.expect("the result", site.view).toEqual(expected.toSorted((one, other) => one.id.localeCompare(other.id)));
      for (const { states } of [this, site]) states.push(...site.view);
    }
  }

  /** Resolves to what the site must show afterwards. */
  async #step(peer, site) {
    const { random, model, name } = this;
    const [{ id }, x, line] = [random.pick(site.view), random.pick(VALUES), random.pick(LINES)];
    const fresh = `e${this.#added++}`;
    const action = random.pick(["set", "set", "type", "type", "type", "replace", "write", "swap", "revert"]);
    this.story.push(`  ${action} ${id} ${x} ${line}`);
    const type = () => {
      site.typed.push({ id, line });
      return this.open(peer, (page) => page.type(id, line));
    };
    if (action === "type") return type();
    if (action === "set") return this.open(peer, (page) => page.set(id, x));
    if (action === "revert") {
      const { version } = this;
      await peer.restoreVersion(name, version.id);
      for (const one of [...site.view, ...version.view]) this.undone.add(one.id);
      site.typed = [];
      return version.view;
    }
    const options = { format: "json", root: model.root };
    const { content, base } = await peer.read(name, options);
    const write = (change) =>
      peer.write(
        name,
        content.map((one) => ((one.id ?? one.key) === id ? change(one) : one)),
        { ...options, base },
      );
    if (action === "write") {
      const view = await type();
      await write((one) => model.withX(one, x));
      return view.map((one) => (one.id === id ? { ...one, x } : one));
    }
    if (action === "swap") await write(() => model.json(fresh, x));
    else await this.open(peer, (page) => (page.remove(id), page.add(fresh, x)));
    this.undone.add(id);
    site.typed = site.typed.filter((one) => one.id !== id);
    return [...without(site.view, id), { id: fresh, x, lines: [] }];
  }

  /** Restores every conflict, which must show each edit that the merge has not. */
  async resolve(peer) {
    const { name } = this;
    let view = await this.open(peer);
    this.story.push(`the merge gives ${JSON.stringify(view)}`);
    const [shown, refused] = [[...view], []];
    for (let conflict; (conflict = this.random.pick(await peer.conflicts({ name })));) {
      const error = await peer.restoreConflict(name, conflict.id).catch((thrown) => thrown);
      const before = view;
      view = await this.open(peer);
      this.story.push(`restoring ${JSON.stringify([conflict.path, conflict.value, error?.message ?? view])}`);
      this.expect(
        "elements that restoring removed",
        before.filter(({ id }) => withId(view, id).length === 0),
      ).toEqual([]);
      shown.push(...view);
      if (error === undefined) continue;
      this.expect("a refusal", [error.code, view]).toEqual(["YARROW_CONFLICT_UNRESTORABLE", before]);
      refused.push(...conflict.text.split("\n"));
      await peer.dismissConflict(name, conflict.id);
    }
    this.expect("the number of elements", view.length).toBe(new Set(view.map(({ id }) => id)).size);
    for (const id of new Set([...this.states, ...shown].map((one) => one.id)))
      this.#check(id, withId(shown, id), refused);
  }

  /** `refused` has the values of the conflicts that could not be restored. Each accounts for one edit. */
  #check(id, shown, refused) {
    const [[start], states] = [withId(this.start, id), withId(this.states, id)];
    const takes = (value) => refused.includes(value) && refused.splice(refused.indexOf(value), 1).length > 0;
    const ends = this.sites.flatMap(({ view }) => withId(view, id));
    if (!this.undone.has(id)) this.expect(`the states of ${id}`, shown).not.toEqual([]);
    for (const { x } of shown)
      this.expect(
        `the values that ${id} was given`,
        states.map((one) => one.x),
      ).toContain(x);
    // Equal values count once, so a user who has replaced or removed one has seen the other site's too.
    const isSeen = (x) => this.sites.every((site) => withId(site.states, id).some((one) => one.x === x));
    const isOwed = ({ x }) => x !== start?.x && (!isSeen(x) || ends.filter((end) => end.x === x).length === 2);
    for (const { x } of ends.filter(isOwed))
      this.expect(`whether ${x} of ${id} is kept`, shown.some((one) => one.x === x) || takes(String(x))).toBe(true);
    for (const line of LINES) {
      const typed = this.sites.map((site) => withId(site.typed, id).filter((one) => one.line === line).length);
      // YKeyValue stores the lines as one value, and so does each copy of an element that both sites have brought back.
      const added = this.name === "YKeyValue" || this.undone.has(id) ? Math.max(...typed) : typed[0] + typed[1];
      let found = Math.max(0, ...shown.map(({ lines }) => count(lines, line)));
      while (found < added && takes(line)) found++;
      const lines = this.expect(`the number of "${line}" in ${id}`, found);
      if (!states.some((state) => state.lines.includes(line))) lines.toBe(0);
      else if (this.undone.has(id)) lines.toBeGreaterThanOrEqual(added);
      else lines.toBe(count(start?.lines ?? [], line) + added);
    }
  }
}

describe("repeated values", () => {
  it.each(seeds(5))("[CNF1] [CNF13] [CNF12] survive outages, writes, reverts and restores (seed %i)", async (seed) => {
    const [peers, random] = [await split(), new Random(seed)];
    const boards = Object.keys(MODELS).map((name) => new Board(name, random.fork()));
    const each = (act) => Promise.all(boards.map(act));
    let peer = peers[0];
    for (let outage = 0; outage < OUTAGES; outage++) {
      await each((board) => board.begin(peer));
      await heal(peers);
      await cut(peers);
      for (const site of peers) await each((board) => board.work(site));
      await heal(peers);
      await each((board) => board.open(random.pick(peers)));
      await heal(peers);
      const lists = await Promise.all(peers.map(async (site) => (await site.conflicts()).map(({ id }) => id)));
      expect(lists[0]).toEqual(lists[1]);
      peer = random.pick(peers);
      await each((board) => board.resolve(peer));
    }
  });
});
