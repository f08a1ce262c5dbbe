/** Patches at all sites, for which most searches are skipped. `TEST_SEEDS` selects the seeds. */
import { afterEach, expect, it, vi } from "vitest";
import { ONLINE_MS } from "@yarrow/content/conflicts";
import { LONG } from "@yarrow/testing/rounds";
import { Catalog } from "@yarrow/replica/src/catalog/catalog.ts";
import { settle } from "../peers.ts";
import { Run } from "./run.ts";

afterEach(() => vi.restoreAllMocks());

const SEEDS = (process.env.TEST_SEEDS ?? "1").trim().split(/\s+/).map(Number);
const RECORDS = 4;
const ROUNDS = 9;

function randomPatch(random) {
  const some = () => random.shuffled(["a", "b", "c", "d"]).slice(0, random.between(0, 3));
  const number = () => random.between(0, 9);
  const [key, value] = random.pick([
    ["price", number()],
    ["size", { [random.pick(["width", "height"])]: number() }],
    ["tags", some()],
    ["lines", some().map((id) => ({ id, count: number() }))],
    ["entries", some().map((id) => ({ key: id, val: number() }))],
  ]);
  return { [key]: random.chance(0.1) ? null : value };
}

it.each(SEEDS)("[FLT5] no search that random patches skip would find a conflict (seed %i)", LONG, async (seed) => {
  const run = new Run(seed);
  const { sites, random } = run;
  const names = Array.from({ length: RECORDS }, (_, index) => `${sites.prefix}records/${index}`);
  const patch = ({ peer, label }) => {
    const records = [...names, ...names].map((name) => ({ name, value: randomPatch(random) }));
    for (const record of records) run.note(`${label}: ${JSON.stringify(record)}`);
    return peer.writeRecords(records, { principal: label });
  };
  const steps = async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const writers = random.shuffled(sites.all).slice(0, round % 3 === 1 ? 3 : 1);
      run.note(`round ${round}`);
      await Promise.all(writers.map(patch));
      await settle(...sites.all.map(({ peer }) => peer));
    }
  };
  await run.verify(steps, `TEST_SEEDS=${seed} vitest run packages/core/test/faults/skipped-searches.test.ts`);
  expect(sites.skippedSearches.count).toBeGreaterThan(RECORDS * ROUNDS);
});

it("[FLT5] the test finds the conflict when peers take every update for proven", async () => {
  const { offer } = Catalog.prototype;
  vi.spyOn(Catalog.prototype, "offer").mockImplementation(function (staged, update, principal, source, rest, options) {
    return offer.call(this, staged, update, principal, source, rest, { ...options, madeOn: staged.entry.fingerprint });
  });
  const run = new Run(1);
  const [here, there] = run.sites.all;
  const patch = ({ peer }, status) => peer.write("record", { status }, { format: "merge-patch" });
  const failure = run.verify(async () => {
    await patch(here, "new");
    await run.sites.settle();
    await run.sites.cut(there);
    await patch(here, "sold");
    await patch(there, "lost");
  });
  await expect(failure).rejects.toThrow(/^unsearched: . has skipped a search that finds a conflict in record/);
});

it("[FLT5] the test accepts a skipped search that would only remove settled rivals from the ledger", async () => {
  const run = new Run(1);
  const { sites } = run;
  const [here, there] = sites.all;
  const patch = ({ peer, label }, value) => peer.writeRecords([{ name: "record", value }], { principal: label });
  const countConflicts = () =>
    Promise.all(sites.all.map(async ({ peer }) => (await peer.conflicts({ name: "record" })).length));
  await run.verify(async () => {
    await patch(here, { tags: ["a", "b", "c"] });
    await sites.settle();
    await sites.cut(there);
    await patch(here, { sizes: [1] });
    await patch(there, { sizes: [2] });
    await sites.heal();
    expect(await countConflicts()).toEqual([2, 2, 2]);

    // A search reads the ledger only if it suspects a conflict. Without the older rows, it takes "b" and "d" for rivals.
    const { now } = Date;
    vi.spyOn(Date, "now").mockImplementation(() => now() + 2 * ONLINE_MS);
    const skippedBefore = sites.skippedSearches.count;
    await patch(here, { tags: ["b", "d"], sizes: [] });
    await sites.settle();
    expect(sites.skippedSearches.count).toBeGreaterThan(skippedBefore);
    expect(await countConflicts()).toEqual([0, 0, 0]);
  });
});
