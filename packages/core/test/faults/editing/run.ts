/** The editing test: users edit one page and one record at three sites, under faults. See ../README.md. */
import { YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";
import { wordsIn } from "../ledger.ts";
import { Random } from "../random.ts";
import { Sites, waitUntil } from "../sites.ts";
import { ACTIONS, NEEDS_QUIET, editInTab, restoreConflict } from "./actions.ts";
import { Tab } from "./tab.ts";
import { installDom } from "./tiptap.ts";
import { Words, contentOf, copyAt, visibleIn } from "./words.ts";

const STEPS = 120;
const EDITS_WHILE_HANGING = 8;
const USERS = ["ann", "bob", "cyd"];
/** The refusals that users can meet without a fault of the product. */
const EXPECTED =
  /^YARROW_(DOCUMENT_(NOT_FOUND|EXISTS|DELETED|CHANGED)|BASE_UNKNOWN|CONTENT_INVALID|HISTORY_GONE|CONFLICT_UNRESTORABLE)$/;

export class EditingRun {
  readonly words = new Words();
  readonly names = new Set();
  /** By site and name. */
  readonly reads = new Map();
  readonly sites;
  readonly random;
  tabs = [];
  hasExpiredHistory = false;
  readonly #trace = [];
  readonly #seed;
  readonly #print;

  constructor(seed, print?) {
    this.#seed = seed;
    this.#print = print;
    this.random = new Random(seed);
    const authorize = ({ token }) => ({ user: token, access: "write", history: false });
    const options = { authorize, insecureLinks: true, log: () => {} };
    this.sites = new Sites({ hasSpaces: seed % 3 === 0, hasArchive: false, options, onStart: () => {} });
  }

  /** Creates the documents, runs `steps` and checks the outcome. Throws an error that says how to replay the run. */
  async verify(steps, replay = `npm run simulate -- --features --only editing --seed ${this.#seed}`) {
    await using _dom = installDom();
    try {
      await this.sites.start();
      await this.#create();
      await steps();
      await this.check();
      this.sites.skippedSearches.assertNoConflict();
    } catch (cause) {
      throw new Error([cause.message, "Steps:", ...this.#trace, `Replay: ${replay}`].join("\n"), { cause });
    } finally {
      for (const tab of this.tabs) tab.close();
      await this.sites.close();
    }
  }

  note(line) {
    this.#trace.push(`  ${line}`);
    this.#print?.(line);
  }

  /** `stopAfter` is the number of commits that the site may still make. */
  async perform(action, site, { kind = "page", stopAfter = Number.POSITIVE_INFINITY, ...choices } = {}) {
    if (NEEDS_QUIET.has(action)) await this.#finishWork(() => this.sites.settle());
    // Each step has a stream of its own, so that the timing of one cannot change the choices of the next.
    const random = this.random.fork();
    const known = [...this.names].filter((name) => name.includes(kind));
    const alive = site.peer.documents().filter(({ name }) => known.includes(name));
    const name = random.pick(alive)?.name ?? known.at(-1);
    const user = USERS[(this.sites.all.indexOf(site) + Number(random.chance(0.2))) % USERS.length];
    const { peer } = site;
    Object.assign(site, { commitsLeft: stopAfter, announces: random.chance(0.5) });
    const outcome = await action(this, { site, name, user, random, ...choices }).catch((error) => {
      const isRefusal = error instanceof YarrowError && EXPECTED.test(error.code);
      if (!isRefusal && !(error instanceof YarrowError && (site.isStopped || site.peer !== peer))) throw error;
      return `${action.name} fails with ${error.code}`;
    });
    await this.spread();
    if (outcome === undefined) return;
    this.note(`${site.label}, ${user}, ${name}: ${outcome}${site.peer === peer ? "" : "; the peer was stopped"}`);
    this.#print?.(`    ${contentOf(await copyAt(site.peer, name))}`);
  }

  async tabAt(site, name, user) {
    let tab = this.tabs.find((one) => one.site === site && one.name === name && one.user === user);
    if (tab === undefined) this.tabs.push((tab = new Tab(site, name, user, this.words)));
    await tab.sync();
    return tab;
  }

  /**
   * Waits until every connected tab and peer has every edit, but not for background work. Editors that are online thus
   * never race, and the test needs no exception for them.
   */
  async spread() {
    await waitUntil("the edits have spread", async () => {
      const before = this.#state();
      for (const tab of this.tabs) await tab.sync();
      if (this.sites.all.some(({ isStopped }) => isStopped)) await this.sites.recover();
      else return this.sites.areEqual() && this.#state() === before;
      return false;
    });
    await this.sites.recover();
    for (const tab of this.tabs) if (tab.isClosed) tab.close();
    this.tabs = this.tabs.filter(({ isClosed }) => !isClosed);
  }

  /** Heals the cluster, and throws if it differs from what the oracle knows. Resolves to the open conflicts. */
  async check() {
    this.note("heal and check");
    for (const tab of this.tabs) tab.isOffline = false;
    for (const site of this.sites.all) await this.sites.connect(site);
    await this.spread();
    const lists = await this.#finishWork(() => this.sites.heal());
    const [[conflicts], [site]] = [lists, this.sites.all];
    const shown = new Map();
    for (const name of this.names) shown.set(name, visibleIn(await copyAt(site.peer, name)));
    for (const { name, id, kind, text, by } of conflicts)
      this.#print?.(`    ${name} ${id} ${kind} by ${by}: ${JSON.stringify(text)}`);
    // A preview takes removed objects from the history of the peer that answers.
    const comparable = (conflict) => (this.hasExpiredHistory ? { ...conflict, changes: undefined } : conflict);
    const violations = [
      ...(new Set(lists.map((list) => JSON.stringify(list.map(comparable)))).size > 1
        ? [`disagreement: the peers list different conflicts: ${JSON.stringify(lists)}`]
        : []),
      ...this.words.violations(shown, conflicts),
      ...(await this.#leaks(site, conflicts, [...shown.values()].flat())),
    ];
    if (violations.length > 0) throw new Error(violations.join("\n"));
    return conflicts;
  }

  /** Repeats `settle` until no peer changes any more. Resolves to each peer's conflicts, which ends its searches. */
  async #finishWork(settle) {
    let lists;
    await waitUntil("the peers have nothing left to do", async () => {
      const before = this.#state();
      await settle();
      await this.spread();
      lists = await Promise.all(this.sites.all.map(({ peer }) => peer.conflicts()));
      return this.#state() === before;
    });
    return lists;
  }

  /** No user has the right `history`, so each must get only their own conflicts and the disputed words. */
  async #leaks({ host }, conflicts, visible) {
    const violations = [];
    for (const user of USERS) {
      const url = `http://localhost/conflicts?prefix=${this.sites.prefix}&token=${user}`;
      const listed = (await (await host.fetch(new Request(url))).json()).conflicts;
      const own = conflicts.filter(({ by, word }) => by === user || word !== undefined);
      if (listed.map(({ id }) => id).join() !== own.map(({ id }) => id).join())
        violations.push(`access: ${user} gets other conflicts than their own`);
      const foreign = wordsIn(JSON.stringify(listed)).filter(
        (word) => !visible.includes(word) && this.words.get(word).written === 1 && this.words.get(word).user !== user,
      );
      if (foreign.length > 0) violations.push(`access: ${user} can read ${foreign.join(" ")}`);
    }
    return violations;
  }

  async #create() {
    const [{ peer }, principal, created] = [this.sites.all[0], USERS[0], []];
    const newWord = () => `${created[created.push(this.words.create(principal)) - 1]} `;
    const [page, record] = ["page-0", "record-0"].map((name) => this.sites.prefix + name);
    const paragraphs = [0, 1, 2].map(() => (newWord() + newWord() + newWord()).trim());
    await peer.write(page, paragraphs.join("\n\n"), { format: "markdown", principal });
    const doc = new Y.Doc();
    doc.getMap("data").set("x", new Y.Map([["x", new Y.Text(newWord())]]));
    doc.getMap("data").set("y", Y.Array.from([new Y.Map([["x", newWord()]])]));
    await peer.importUpdate(record, Y.encodeStateAsUpdate(doc), { principal });
    this.names.add(page).add(record);
    this.words.write(created);
    this.words.acknowledge(created);
    await this.spread();
  }

  #state() {
    return this.sites.all.map(({ peer }) => peer.status().root).join();
  }
}

export function runEditingSeed(seed, { print, steps = STEPS } = {}) {
  const run = new EditingRun(seed, print);
  if (seed % 2 === 0) run.sites.shrinkCaches();
  const { random, sites } = run;
  const actions = ACTIONS.flatMap(({ weight, action }) => Array.from({ length: weight }, () => action));
  return run.verify(async () => {
    for (const site of sites.all.slice(1)) await cut(run, site);
    for (let step = 0; step < steps; step++) {
      const [site, kind] = [random.pick(sites.all), random.chance(0.65) ? "page" : "record"];
      const stopAfter = random.chance(0.02) ? random.between(1, 3) : undefined;
      if (random.chance(0.12)) await fault(run, site);
      else await run.perform(random.pick(actions), site, { kind, stopAfter });
    }
    await editWhileLinksHang(run);
    for (const { name, id } of await run.check()) {
      const site = random.pick(sites.all);
      const conflict = (await site.peer.conflicts({ name })).find((open) => open.id === id);
      if (conflict !== undefined) await run.perform(restoreConflict, site, { conflict });
    }
  });
}

/** The users of two sites edit one page. Each is online, and neither sees the other's edits. */
async function editWhileLinksHang(run) {
  const { random, sites } = run;
  await run.check();
  const [here, there] = random.shuffled(sites.all);
  const name = here.peer.documents().find((one) => run.names.has(one.name) && one.name.includes("page"))?.name;
  if (name === undefined) return;
  const steps = [here, there].map((site) => ({ site, name, user: USERS[sites.all.indexOf(site)], random }));
  for (const { site, user } of steps) await run.tabAt(site, name, user);
  await run.spread();
  run.note(`the links of ${there.label} hang`);
  await sites.hang(there, "both", async () => {
    for (let edit = 0; edit < EDITS_WHILE_HANGING; edit++) {
      const step = steps[edit % 2];
      run.note(`${step.site.label}, ${step.user}, ${name}: ${await editInTab(run, step)}`);
      for (const tab of run.tabs) await tab.sync();
    }
  });
  await run.spread();
}

export async function cut(run, site) {
  run.note(`cut off ${site.label}`);
  await run.sites.cut(site);
}

async function fault(run, site) {
  const { random, sites } = run;
  const [choice, victim, stopAfter] = [random.next(), random.pick(sites.all), random.between(1, 12)];
  if (choice < 0.35) await cut(run, site);
  else if (choice < 0.7) {
    const returning = site.isCut ? site : (sites.all.find(({ isCut }) => isCut) ?? site);
    const stops = choice < 0.42;
    run.note(`connect ${returning.label}${stops ? `; ${victim.label} stops after ${stopAfter} commits` : ""}`);
    if (stops) victim.commitsLeft = stopAfter;
    await sites.connect(returning);
  } else if (choice < 0.84) {
    await run.check();
    for (const other of sites.all) if (other !== site) await cut(run, other);
  } else if (choice < 0.9) {
    run.note(`the history of ${site.label} expires`);
    run.hasExpiredHistory = true;
    await sites.expireHistory(site);
  } else if (!site.isCut && sites.all.some((other) => other !== site && !other.isCut)) {
    run.note(`${site.label} loses its disk`);
    await sites.loseDisk(site);
  }
  await run.spread();
}
