/**
 * The seeded fault test of the `store` hook: three processes of the guide's server on one PostgreSQL table. Every third
 * seed has partitions. With an even seed, `store` deletes rows, and revisions are counters that start again in each row.
 * `TEST_SEEDS="$(seq 20)"` selects other seeds.
 */
import { beforeAll, expect, onTestFailed, test } from "vitest";
import * as Y from "yjs";
import { Random } from "@yarrow/core/test/faults/random.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { ERASURE_STEP } from "@yarrow/protocol";
import { DELETING_STORE, EMPTY_ANSWER, USERS, createPage, db, openTab, rowOf, usePostgres } from "./database.ts";
import { startInstances } from "./instances.ts";

const SEEDS = process.env["TEST_SEEDS"]?.split(/\s+/).filter(Boolean).map(Number) ?? [1, 3, 6];
const STEPS = 70;
const COUNTERS = [
  ["revision FROM", "counter AS revision FROM"],
  ["revision = $2", "counter = $2"],
  ["RETURNING revision", "RETURNING counter AS revision"],
];

usePostgres();
beforeAll(() =>
  db.query(`ALTER TABLE pages ADD counter integer NOT NULL DEFAULT 0;
    CREATE FUNCTION raise_counter() RETURNS trigger LANGUAGE plpgsql AS
      'BEGIN NEW.counter = OLD.counter + 1; RETURN NEW; END';
    CREATE TRIGGER counting BEFORE UPDATE ON pages FOR EACH ROW EXECUTE FUNCTION raise_counter()`),
);

const deletesRows = (seed) => seed % 2 === 0;
const wordsIn = (text) => text.match(/w\d+z/g) ?? [];
const bodyOf = (doc) => doc.getXmlFragment("default");
const wordsOfUpdate = (update) => wordsIn(bodyOf(docOf(update)).toJSON());
/** Whatever stands between spaces and tags, whether or not it is a word. */
const tokensOf = (update) =>
  bodyOf(docOf(update))
    .toJSON()
    .split(/<[^>]*>|\s/)
    .filter(Boolean);
const jsonOf = (words) => ({
  type: "doc",
  content: words.map((text) => ({ type: "paragraph", content: [{ type: "text", text }] })),
});

function docOf(update) {
  const doc = new Y.Doc();
  if (update) Y.applyUpdate(doc, update);
  return doc;
}

function addParagraph(doc, word) {
  const paragraph = new Y.XmlElement("paragraph");
  doc.transact(() => {
    bodyOf(doc).push([paragraph]);
    paragraph.push([new Y.XmlText(word)]);
  });
}

class Page {
  /** The words that users were told are saved, those of the last rewrite, and those that were erased. */
  saved = [];
  rewritten = [];
  erased = [];
  /** The old server's copy. It overwrites the row with it, and drops it when the backend replaces the row. */
  oldCopy;
  /** Words that the old server has stored. The backend may replace the row before a peer has read them. */
  oldWords = [];
  all = [];
  /** The words that a rewrite has removed from the row. */
  dropped = [];
  /** The incarnation of its latest erasure. */
  erasure = 0;

  constructor(name) {
    this.name = name;
  }
}

class Run {
  readonly steps = [];
  readonly #tabs = new Map();
  #words = 0;

  constructor(seed, instances) {
    this.random = new Random(seed);
    this.instances = instances;
    this.pages = ["a", "b", "c"].map((letter) => new Page(`${seed}-${letter}`));
    this.hasPartitions = seed % 3 === 0;
    this.deletesRows = deletesRows(seed);
  }

  async step() {
    const [page, instance] = [this.random.pick(this.pages), this.random.pick(this.instances)];
    const weights = { type: 10, rewrite: 4, storeByOldServer: 3, flush: 3, slowDown: 2, fail: 1, kill: 1, deploy: 1 };
    const choices = Object.entries({ ...weights, erase: 2, cutOff: this.hasPartitions ? 2 : 0 });
    const operation = this.random.pick(choices.flatMap(([name, weight]) => Array(weight).fill(name)));
    this.steps.push(`${operation} ${page.name} at ${this.instances.indexOf(instance)}`);
    await this[operation](page, instance);
    for (const { name } of this.pages) expect(await rowOf(name), `the row of ${name}`).toBeDefined();
  }

  async create(page) {
    await createPage(page.name, this.#newRow(page, []));
  }

  async type(page, instance) {
    // An erasure discards what is typed at a peer that has not heard of it. That peer may still store its old document.
    if (!this.hasPartitions) await until(() => this.#knowsErasure(page, instance));
    else if (!(await this.#knowsErasure(page, instance))) return this.flush(page, instance);
    const user = this.random.pick(USERS);
    if (!this.#tabs.has(user) || this.random.chance(0.5)) {
      this.#close(user);
      this.#tabs.set(user, { page, instance, tab: openTab(instance, page.name, user) });
    }
    const open = this.#tabs.get(user);
    // A tab cannot be authorized without the database.
    if (!open.tab.synced) open.instance.setDown(false);
    await until(() => open.tab.synced);
    const word = this.#newWord(open.page);
    const text = this.random.pick(bodyOf(open.tab.document).toArray())?.get(0);
    if (text !== undefined && this.random.chance(0.5)) text.insert(text.length, ` ${word}`);
    else addParagraph(open.tab.document, word);
    await until(() => !open.tab.hasUnsyncedChanges);
    open.page.saved.push(word);
  }

  /** It keeps some of the row's words, as an import of an edited export does. */
  async rewrite(page) {
    const seen = wordsIn(JSON.stringify((await rowOf(page.name)).content));
    const kept = seen.filter(() => this.random.chance(0.5));
    page.dropped = [...page.dropped, ...seen].filter((word) => !kept.includes(word));
    const { content, ydoc } = this.#newRow(page, kept);
    await db.query("UPDATE pages SET content = $2, ydoc = $3 WHERE name = $1", [page.name, content, ydoc]);
  }

  #newRow(page, kept) {
    const words = [...kept, this.#newWord(page)];
    const doc = new Y.Doc();
    for (const word of words) addParagraph(doc, word);
    const ydoc = this.random.chance(0.5) ? Y.encodeStateAsUpdate(doc) : null;
    Object.assign(page, { rewritten: words, oldCopy: undefined, oldWords: [] });
    return { content: jsonOf(words), ydoc };
  }

  async storeByOldServer(page) {
    const { ydoc } = await rowOf(page.name);
    if (ydoc === null) return;
    page.oldCopy ??= docOf(ydoc);
    const word = this.#newWord(page);
    addParagraph(page.oldCopy, word);
    await db.query("UPDATE pages SET ydoc = $2 WHERE name = $1", [page.name, Y.encodeStateAsUpdate(page.oldCopy)]);
    page.oldWords.push(word);
  }

  /** The next steps run meanwhile. */
  flush({ name }, instance) {
    instance.call("flush", name).catch(() => undefined);
  }

  slowDown(_, instance) {
    instance.delayMs = this.random.pick([0, 30, 250]);
  }

  fail(_, instance) {
    instance.setDown(true);
    if (this.random.chance(0.5)) instance.setDown(false);
  }

  async kill(_, instance) {
    this.#closeAll((open) => open.instance === instance);
    await this.#connect();
    await instance.kill();
  }

  async deploy(_, instance) {
    this.#closeAll((open) => open.instance === instance);
    await this.#connect();
    await instance.deploy();
  }

  cutOff(_, instance) {
    return instance.call("pauseLinks", this.random.chance(0.6));
  }

  /** The name is used for a new page as soon as the call returns. Another peer may lose its links during the call. */
  async erase(page, instance) {
    const { name } = page;
    this.#closeAll((open) => open.page === page);
    instance.setDown(false);
    // An erasure does not cover a document that was created after another erasure, of which its peer has not heard.
    await this.#connect();
    await this.#converge();
    await db.query("DELETE FROM rights WHERE page = $1", [name]);
    if (!this.deletesRows || this.random.chance(0.3)) await db.query("DELETE FROM pages WHERE name = $1", [name]);
    const logged = instance.log.length;
    const erasing = instance.call("erase", name);
    if (this.hasPartitions) {
      const other = this.random.pick(this.instances.filter((one) => one !== instance));
      const next = { name, erasure: page.erasure + ERASURE_STEP };
      if (this.random.chance(0.6)) await until(() => this.#knowsErasure(next, other));
      await other.call("pauseLinks", true);
    }
    await erasing;
    Object.assign(page, { erased: [...page.all], saved: [], erasure: page.erasure + ERASURE_STEP });
    await until(() => this.#knowsErasure(page, instance));
    // On a busy machine, the slow database can be silent for a whole second.
    if (instance.log.includes("has not settled its row", logged)) {
      this.steps.push("  (not settled)");
      await this.#connect();
      await instance.call("flush", name, { timeoutMs: 120_000 });
      await this.#converge();
    }
    expect(await rowOf(name)).toBeUndefined();
    await this.create(page);
  }

  async #knowsErasure({ name, erasure }, instance) {
    return erasure === 0 || (await instance.call("show", name).catch(() => undefined))?.incarnation >= erasure;
  }

  /** A peer that has missed an erasure stores the new page under erased ids. The status then asks for a reset. */
  async #resetWhereAsked() {
    for (const { detail } of (await this.#statuses()).flatMap(({ problems }) => problems)) {
      const name = /"([^"]+)": its row has content that was erased/.exec(detail)?.[1];
      if (name === undefined || this.steps.includes(`reset ${name}`)) continue;
      this.steps.push(`reset ${name}`);
      await this.instances[0].call("reset", name);
    }
  }

  async heal() {
    this.#closeAll(() => true);
    for (const instance of this.instances) {
      instance.delayMs = 0;
      instance.setDown(false);
    }
    await this.#connect();
    await this.#converge();
    // No peer hears that the old server or the backend has had the last word until a user opens the page.
    for (const { name } of this.pages) {
      const instance = this.random.pick(this.instances);
      await until(async () => (await instance.call("status")).sessions === 0);
      const tab = openTab(instance, name, "ann");
      await until(() => tab.synced);
      await until(async () => {
        await this.#resetWhereAsked();
        return this.#isStored(name);
      });
      tab.destroy();
    }
    await until(async () => {
      await this.#resetWhereAsked();
      return (await this.#statuses()).every(({ background = [] }) => background.length === 0);
    });
    await this.#converge();
  }

  async check(page) {
    const { name } = page;
    const instance = this.random.pick(this.instances);
    const inRow = wordsOfUpdate((await rowOf(name)).ydoc);
    const kept = [...inRow, ...wordsIn(JSON.stringify(await instance.call("conflicts", { name })))];
    for (const { id } of await instance.call("versions", name))
      kept.push(...wordsOfUpdate(await instance.call("openVersion", name, id)));
    const isInRow = (word) => inRow.includes(word);
    return {
      isStored: await this.#isStored(name),
      lost: [...page.saved, ...page.rewritten, ...page.oldWords].filter((word) => !kept.includes(word)),
      returned: [...page.erased.filter((word) => kept.includes(word)), ...page.dropped.filter(isInRow)],
      invented: tokensOf((await rowOf(name)).ydoc).filter((token) => !page.all.includes(token)),
      twice: this.hasPartitions ? [] : inRow.filter((word, index) => inRow.indexOf(word) !== index),
    };
  }

  async #isStored(name) {
    const { ydoc } = await rowOf(name);
    const shown = await Promise.all(this.instances.map((instance) => instance.call("show", name)));
    const stored = bodyOf(docOf(ydoc)).toJSON();
    return ydoc !== null && shown.every(({ update }) => bodyOf(docOf(update)).toJSON() === stored);
  }

  #newWord(page) {
    page.all.push(`w${this.#words++}z`);
    return page.all.at(-1);
  }

  #close(user) {
    this.#tabs.get(user)?.tab.destroy();
    this.#tabs.delete(user);
  }

  #closeAll(selects) {
    for (const [user, open] of this.#tabs) if (selects(open)) this.#close(user);
  }

  async #connect() {
    for (const instance of this.instances) await instance.call("pauseLinks", false);
  }

  #statuses() {
    return Promise.all(this.instances.map((instance) => instance.call("status")));
  }

  #converge() {
    return until(async () => new Set((await this.#statuses()).map(({ root }) => root)).size === 1);
  }
}

test.each(SEEDS)(
  "[ROW9] rows and documents end equal, and nothing is lost (seed %i)",
  { timeout: 600_000 },
  async (seed) => {
    const changes = deletesRows(seed) ? [...EMPTY_ANSWER, ...DELETING_STORE, ...COUNTERS] : [];
    const run = new Run(seed, await startInstances(changes));
    onTestFailed(() => console.error(run.steps.join("\n"), ...run.instances.map(({ log }) => log.slice(-4_000))));
    for (const page of run.pages) await run.create(page);
    for (let step = 0; step < STEPS; step++) await run.step();
    await run.heal();
    for (const page of run.pages)
      expect(await run.check(page), page.name).toEqual({
        isStored: true,
        lost: [],
        returned: [],
        invented: [],
        twice: [],
      });
  },
);
