/** The fault test of the features above the engine; see README.md. */
import { describe, expect, it, vi } from "vitest";
import { IS_FULL_RUN, LONG, seedsOr } from "@yarrow/testing/rounds";
import { Finisher } from "../../src/features/lineage/finisher.ts";
import { check } from "./checks.ts";
import { OPERATIONS } from "./operations.ts";
import { Run, SHORT, runSeed } from "./run.ts";

const named = (name) => OPERATIONS.find((operation) => operation.name === name);
const PLACE = { group: "plain", name: "a", other: "b" };
const LENGTH = IS_FULL_RUN ? {} : SHORT;

it.each(seedsOr(IS_FULL_RUN ? [1, 2, 3, 4, 5, 6] : [3]))(
  "[FLT1] [FLT4] random operations and faults lose, double and misattribute nothing (seed %i)",
  LONG,
  async (seed) => {
    await expect(runSeed(seed, LENGTH)).resolves.toBeUndefined();
  },
);

it("[FLT1] [LIN10] documents that two sites create under one name stay apart", LONG, async () => {
  const run = new Run(1);
  const [here, , there] = run.sites.all;
  const verified = run.verify(async () => {
    await run.sites.cut(there);
    for (let page = 0; page < 4; page++)
      await run.perform(named("create one name at two sites and rename it"), here, PLACE);
  });
  await expect(verified).resolves.toBeUndefined();
});

it(
  "[FLT1] [ARC15] a site that is restored from the archive has its edits to renamed and deleted documents",
  LONG,
  async () => {
    const run = new Run(5);
    const [here, , there] = run.sites.all;
    const places = { rename: PLACE, delete: { ...PLACE, name: "c" } };
    const verified = run.verify(async () => {
      for (const place of Object.values(places)) await run.perform(named("type"), here, place);
      await run.sites.settle();
      await run.sites.cut(there);
      for (const [ending, place] of Object.entries(places)) {
        await run.perform(named(ending), here, place);
        await run.perform(named("type"), there, place);
      }
      await run.sites.replace(there);
    });
    await expect(verified).resolves.toBeUndefined();
  },
);

it("[FLT1] [BLK1] bulk writes at cut-off sites give the same conflicts as single ones", LONG, async () => {
  const run = new Run(1);
  const [here, , there] = run.sites.all;
  // The record before the outage, and the patch of each site.
  const cases = Object.entries({
    field: [{ n: 0 }, { n: 1 }, { n: 2 }],
    equal: [{ n: 0 }, { n: 1 }, { n: 1 }],
    nested: [{ n: 0 }, { size: { width: 1 } }, { size: { height: 2 } }],
    removed: [{ size: { width: 1 } }, { size: null }, { size: { width: 2 } }],
    created: [undefined, { n: 1 }, { n: 2 }],
  });
  const nameOf = (way, name) => `${run.sites.prefix}${way}/${name}`;
  const write = async ({ peer, label: principal }, step) => {
    const recordsOf = (way) =>
      cases.map(([name, steps]) => ({ name: nameOf(way, name), value: steps[step] })).filter(({ value }) => value);
    await peer.writeRecords(recordsOf("bulk"), { principal });
    for (const { name, value } of recordsOf("single"))
      await peer.write(name, value, { format: "merge-patch", shared: true, principal });
  };
  // Which of two values wins depends on the name, so the visible and the hidden ones are compared together.
  const outcomeOf = async (name) => {
    const conflicts = await here.peer.conflicts({ name });
    const { n, ...rest } = (await here.peer.read(name, { format: "json" })).content;
    const values = new Set([n, ...conflicts.map(({ value }) => value)]);
    return { rest, values, conflicts: conflicts.map(({ kind, path }) => ({ kind, path })) };
  };
  await run.verify(async () => {
    await write(here, 0);
    await run.sites.settle();
    await run.sites.cut(there);
    await write(here, 1);
    await write(there, 2);
    await run.sites.connect(there);
    await run.sites.settle();
    const outcomesOf = (way) => Promise.all(cases.map(([name]) => outcomeOf(nameOf(way, name))));
    const bulk = await outcomesOf("bulk");
    expect(bulk).toEqual(await outcomesOf("single"));
    expect(bulk.map(({ conflicts }) => conflicts.length)).toEqual([1, 0, 0, 1, 1]);
  });
});

it("[FLT1] [COL13] tablets that move between three cut-off sites leave every hidden value listed", LONG, async () => {
  const run = new Run(2);
  const [, ...others] = run.sites.all;
  const verified = run.verify(async () => {
    for (const site of others) await run.sites.cut(site);
    for (const site of run.sites.all) await run.perform(named("carry tablets from site to site"), site, PLACE);
  });
  await expect(verified).resolves.toBeUndefined();
});

describe("the checks of the fault test", () => {
  it("[FLT1] find the edits that a rename drops when peers do not forward them, and say how to replay", async () => {
    vi.spyOn(Finisher.prototype, "dueAfter").mockReturnValue([]);
    const run = new Run(1);
    const [here, there] = run.sites.all;
    const failure = run.verify(async () => {
      await run.perform(named("type"), here, PLACE);
      await run.sites.settle();
      await run.sites.cut(there);
      await run.perform(named("type"), there, PLACE);
      await run.perform(named("rename"), here, PLACE);
    });
    await expect(failure).rejects.toThrow(/^lost: [^]*Replay: npm run simulate -- --features --seed 1$/);
  });

  it("[FLT1] each fail when the cluster differs from the ledger in that respect", LONG, async () => {
    const run = new Run(1);
    const { sites, ledger } = run;
    const [, there] = sites.all;
    const kindsFound = async () => (await check(sites, ledger, run.names)).map((line) => line.split(":")[0]);
    const whenAltered = async (entry, changes) => {
      const before = { ...entry };
      Object.assign(entry, changes);
      const kinds = await kindsFound();
      Object.assign(entry, before);
      return [...new Set(kinds)];
    };
    await run.verify(async () => {
      for (const name of ["type", "save a version"]) await run.perform(named(name), sites.all[0], PLACE);
      await run.heal();
      const [[word], [version]] = [ledger.words.values(), ledger.versions.values()];
      expect(await whenAltered(word, { timesMax: 0 })).toEqual(["doubled"]);
      expect(await whenAltered(ledger.words, { has: () => false })).toEqual(["torn"]);
      delete ledger.words.has;
      expect(await whenAltered(word, { authors: new Set(["nobody"]) })).toEqual(["misattributed"]);
      expect(await whenAltered(word, { isErased: true })).toEqual(["not erased"]);
      expect(await whenAltered(version, { isRemoved: true })).toEqual(["version back"]);
      expect(await whenAltered(version, { text: "other" })).toEqual(["version changed"]);
      await sites.cut(there);
      await sites.all[0].peer.removeVersion("plain/a", [...ledger.versions.keys()][0]);
      await sites.all[0].peer.delete("plain/a");
      await sites.settle();
      expect(await kindsFound()).toEqual(["disagreement", "lost", "version lost"]);
      version.mayBeGone = word.isRemoved = true;
      await run.heal();
      // The deleted text is still in the history on disk.
      expect(await whenAltered(word, { isErased: true })).toEqual(["not erased"]);
    });
  });
});
