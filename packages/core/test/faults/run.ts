/** The two ways to run the fault test: random steps from a seed, and a stop after every commit of one operation. */
import { YarrowError } from "@yarrow/protocol";
import { Application } from "./application.ts";
import { check, noteDisputed } from "./checks.ts";
import { DAMAGES, damageFile, failReads, hang, readDatabase } from "./disks.ts";
import { addFile } from "./files.ts";
import { Ledger } from "./ledger.ts";
import { OPERATIONS, saveVersion, type } from "./operations.ts";
import { Random } from "./random.ts";
import { Sites, WAIT_MS, waitUntil } from "./sites.ts";

const STEPS = 70;
const STEPS_AFTER_TRANSFER = 5;
const STEPS_BEFORE_DEPARTURE = 10;
const STEPS_AFTER_DAMAGE = 3;
const STEPS_WHILE_HANGING = 4;
/** The short forms, for a plain `npm test`. */
export const SHORT = { steps: 20, commits: 2 };
const USERS = ["ann", "bob", "cyd"];
/** The refusals that users can meet without a fault of the product. */
const EXPECTED =
  /^YARROW_(DOCUMENT_(NOT_FOUND|EXISTS|DELETED)|VERSION_NOT_FOUND|FILE_INCOMPLETE|BASE_UNKNOWN|FOLLOWER|LOAD_FAILED)$/;

export class Run {
  readonly ledger = new Ledger();
  readonly names = new Set();
  readonly trace = [];
  readonly sites;
  readonly application;
  readonly random;
  readonly #memory = new Map();
  readonly #seed;
  readonly #print;

  constructor(seed, print?) {
    this.#seed = seed;
    this.#print = print;
    this.random = new Random(seed);
    this.application = seed % 2 === 0 ? new Application(this.ledger, seed % 4 === 0) : undefined;
    const hasSpaces = seed % 3 === 0;
    this.sites = new Sites({
      hasSpaces,
      hasArchive: seed % 5 === 0 && !hasSpaces,
      options: this.application?.options,
      onStart: (peer, prefix) => this.application?.mirror?.join(peer, prefix),
    });
  }

  /** Runs `steps`, heals the cluster and checks it. Throws an error that says how to replay the run. */
  async verify(steps, replay = `npm run simulate -- --features --seed ${this.#seed}`) {
    try {
      await this.sites.start();
      await steps();
      await this.heal();
      const violations = await check(this.sites, this.ledger, this.names);
      violations.push(...((await this.application?.check(this.sites, this.names)) ?? []));
      if (violations.length > 0) throw new Error(violations.join("\n"));
      this.sites.skippedSearches.assertNoConflict();
    } catch (cause) {
      throw new Error([cause.message, "Steps:", ...this.trace, `Replay: ${replay}`].join("\n"), { cause });
    } finally {
      this.application?.device.close();
      this.application?.tablets.close();
      await this.sites.close();
    }
  }

  async heal() {
    this.note("heal");
    await this.sites.recover();
    await this.sites.heal();
    this.ledger.healed();
  }

  note(line) {
    this.trace.push(`  ${line}`);
    this.#print?.(line);
  }

  /** Resolves to whether a peer was stopped. `stopAfter` is the number of commits that `site` may still make. */
  async perform(operation, site, place, { stopAfter = Number.POSITIVE_INFINITY, retryAt } = {}) {
    const { sites, ledger, application } = this;
    if (operation.needsApplication && application === undefined) return false;
    // Each step has a stream of its own, so that the timing of one cannot change the choices of the next.
    const random = this.random.fork();
    const [name, other] = [place.name, place.other].map((one) => `${sites.prefix}${place.group}/${one}`);
    this.names.add(name).add(other);
    if (operation.needsQuiet) await sites.settle();
    await outcomeOf(site, (peer) => noteDisputed(sites, peer, name, ledger));
    const step = { sites, peer: site.peer, application, name, other, user: random.pick(USERS), group: place.group };
    const wordsBefore = ledger.words.size;
    const attempt = async (at, call) => {
      const outcome = await outcomeOf(at, call);
      const words = [...ledger.words.keys()].slice(wordsBefore).join(" ");
      const stop = at.isStopped ? `, stopped after ${stopAfter} commits` : "";
      this.note(`${at.label}: ${operation.name} ${name} (${other}, ${step.user}) ${words}: ${outcome}${stop}`);
    };
    let call;
    await outcomeOf(
      site,
      async () =>
        (call = await operation.prepare({ ...step, random, ledger, names: this.names, memory: this.#memory })),
    );
    if (call === undefined) return false;
    Object.assign(site, { commitsLeft: stopAfter, announces: random.chance(0.5) });
    await attempt(site, call);
    const wasStopped = (await sites.recover()) > 0;
    if (operation.canRetry && (wasStopped || retryAt !== undefined)) await attempt(retryAt ?? site, call);
    return wasStopped;
  }

  /** Connects a site again, and stops `victim` after that many commits. Resolves to whether it got that far. */
  async reconnect(site, victim, stopAfter) {
    this.note(`connect ${site.label}; ${victim.label} stops after ${stopAfter} commits`);
    Object.assign(victim, { commitsLeft: stopAfter, announces: this.random.chance(0.5) });
    await this.sites.connect(site);
    await this.sites.settle();
    return (await this.sites.recover()) > 0;
  }
}

export function runSeed(seed, { print, steps = STEPS, damages = [DAMAGES[seed % DAMAGES.length]] } = {}) {
  const run = new Run(seed, print);
  if (seed % 7 >= 4) run.sites.shrinkCaches();
  return run.verify(async () => {
    for (const group of ["plain", "secret"])
      await run.perform(OPERATIONS[0], run.sites.all[0], { group, name: "a", other: "b" });
    await run.sites.settle();
    const { sites, random } = run;
    let early;
    for (let step = 0; step < steps; step++) {
      if (step === steps >> 1) early = await copyDatabases(sites);
      await (random.chance(0.2) ? fault(run) : randomOperation(run));
    }
    for (const [index, kind] of damages.entries()) {
      const at = (seed + index) % sites.all.length;
      await damageFile(run, sites.all[at], kind, early?.[at]);
      for (let step = 0; step < STEPS_AFTER_DAMAGE; step++) await randomOperation(run);
    }
    await hangLinks(run);
    const typeAt = (site) => run.perform(OPERATIONS[0], site, { group: "plain", name: "a", other: "b" });
    await hang(run, random.pick(sites.all), typeAt);
    await failReads(run, random.pick(sites.all));
  });
}

/** Stops the operation after its n-th commit for every n, and then the peer that was cut off meanwhile. */
export function sweep(operation, seed, { commits: commitsMax = Number.POSITIVE_INFINITY } = {}) {
  const run = new Run(operation.needsApplication ? 2 * seed : seed);
  const [here, , there] = run.sites.all;
  const [typing, saving, adding] = [
    { name: "type", prepare: type },
    { name: "save a version", prepare: saveVersion },
    { name: "add a file", prepare: addFile },
  ];
  const steps = async () => {
    for (let commits = 1, isStopped = true; isStopped && commits <= commitsMax; commits++) {
      const place = { group: operation.group ?? "plain", name: `a${commits}`, other: `b${commits}` };
      for (const setUp of [typing, saving, adding, typing, ...(operation.beforeOutage ?? [])])
        await run.perform(setUp, here, place);
      await run.sites.settle();
      await run.sites.cut(there);
      for (const concurrent of [typing, saving, adding]) await run.perform(concurrent, there, place);
      isStopped = await run.perform(operation, here, place, { stopAfter: commits });
      isStopped = (await run.reconnect(there, there, commits)) || isStopped;
      await run.heal();
    }
  };
  return run.verify(steps, `vitest run packages/core/test/faults -t "${operation.name}"`);
}

/** An ephemeral site is cut off while users work at all sites, and then has only its hand-over to save their work. */
export function runDepartures(seed, departures) {
  const run = new Run(seed);
  const { sites, random } = run;
  const steps = async () => {
    for (let count = 0; count < departures; count++) {
      const site = random.pick(sites.all);
      for (const name of ["a", "b"]) await run.perform(OPERATIONS[0], site, { group: "plain", name, other: "c" });
      await sites.restart(site, { ephemeral: { timeoutMs: WAIT_MS }, durability: { copies: 0 } });
      await run.heal();
      run.note(`cut off ${site.label}`);
      await sites.cut(site);
      run.application?.mirror?.expectDeparture(site.peer);
      for (const name of ["a", "b"]) await run.perform(OPERATIONS[0], site, { group: "plain", name, other: "c" });
      for (let step = 0; step < STEPS_BEFORE_DEPARTURE; step++) await randomOperation(run, 0);
      run.note(`${site.label} departs`);
      await sites.depart(site);
      await run.heal();
      // A lasting peer can close together with the others.
      await sites.restart(site);
    }
    const site = random.pick(sites.all);
    await run.heal();
    await waitUntil("no erasure prevents a transfer", () => !sites.isScrubbing());
    run.note(`${site.label} starts from a copy`);
    if (!(await sites.redeploy(site)) && sites.archive === undefined) throw new Error("the site got no copy");
    for (let step = 0; step < STEPS_AFTER_TRANSFER; step++) await randomOperation(run, 0);
    await run.heal();
    await sites.restart(site);
  };
  return run.verify(steps, `TEST_SEEDS=${seed} vitest run packages/core/test/faults/departures.test.ts`);
}

/** The source of stale pages. Only a restart puts every commit into the database file. */
async function copyDatabases(sites) {
  for (const site of sites.all) await sites.restart(site);
  return sites.all.map((site) => readDatabase(sites, site));
}

async function randomOperation(run, stopChance = 0.08) {
  const { random, sites } = run;
  const operation = random.pick(OPERATIONS.flatMap((one) => Array.from({ length: one.weight }, () => one)));
  const group = operation.group ?? (random.chance(0.25) ? "secret" : "plain");
  const site = random.pick(sites.all);
  // Most operations need a document that exists, and a target that does not.
  const exists = (one) => site.peer.documents({ prefix: `${sites.prefix}${group}/${one}` }).length;
  const names = random.shuffled(["a", "b", "c", "d"]);
  if (random.chance(0.85)) names.sort((left, right) => exists(right) - exists(left));
  const [name, , , other] = names;
  const stopAfter = random.chance(stopChance) ? random.between(1, 4) : undefined;
  const retryAt = random.chance(0.2) ? random.pick(sites.all) : undefined;
  await run.perform(operation, site, { group, name, other }, { stopAfter, retryAt });
  if (random.chance(0.3)) await sites.settle();
}

/** Some operations wait for the other sites, so the line returns by itself. */
async function hangLinks(run) {
  const { random, sites } = run;
  const site = random.pick(sites.all);
  const way = random.pick(["both", "both", "in", "out"]);
  await run.heal();
  run.note(`the links of ${site.label} hang (${way})`);
  const hanging = sites.hang(site, way, () => {});
  for (let step = 0; step < STEPS_WHILE_HANGING; step++) await randomOperation(run, 0);
  await hanging;
}

async function fault(run) {
  const { random, sites } = run;
  const [site, victim, choice] = [random.pick(sites.all), random.pick(sites.all), random.next()];
  if (choice < 0.5) {
    run.note(`cut off ${site.label}`);
    await sites.cut(site);
  } else if (choice < 0.75)
    await run.reconnect(sites.all.find(({ isCut }) => isCut) ?? site, victim, random.between(1, 8));
  else if (choice < 0.85) await run.heal();
  else if (choice < 0.92 && sites.archive !== undefined) {
    run.note(`restore ${site.label} from the archive`);
    await sites.replace(site);
    // The manual says that a restore lists no joined words.
    for (const page of run.ledger.contested) page.isRestored ||= !page.isHealed;
  } else if (choice < 0.92) {
    run.note(`restart ${site.label}`);
    await sites.restart(site);
  } else {
    // A planned switchover, while a user types.
    await run.heal();
    run.note(`demote ${site.label}`);
    const typed = run.perform(OPERATIONS[0], site, { group: "plain", name: "a", other: "b" });
    await Promise.all([
      typed,
      random.chance(0.5) ? typed.then(() => site.peer.setRole("follower")) : site.peer.setRole("follower"),
    ]);
    await sites.settle();
  }
}

async function outcomeOf(site, call) {
  try {
    await call(site.peer);
    return "done";
  } catch (error) {
    if (site.isStopped || (error instanceof YarrowError && EXPECTED.test(error.code))) return error.code;
    throw error;
  }
}
