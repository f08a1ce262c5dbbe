/** Loading and revocation in the fault test; see README.md. */
import { expect, it, vi } from "vitest";
import { IS_FULL_RUN } from "../../../../scripts/test/rounds.ts";
import { Revocations } from "../../src/revocations/revocations.ts";
import { OPERATIONS } from "./operations.ts";
import { Run, SHORT, runSeed } from "./run.ts";

const named = (name) => OPERATIONS.find((operation) => operation.name === name);

it("[APP9] [APP10] random operations and faults with an application", async () => {
  await expect(runSeed(8, IS_FULL_RUN ? {} : SHORT)).resolves.toBeUndefined();
});

it("[APP9] an erasure of an unloaded name reaches a site that has loaded, edited and renamed it", async () => {
  const run = new Run(2);
  const [here, , there] = run.sites.all;
  const place = { group: "secret", name: "d", other: "d" };
  const verified = run.verify(async () => {
    await run.sites.cut(there);
    await run.perform(named("erase without loading"), here, place);
    await run.perform(named("type"), there, place);
    await run.perform(named("rename"), there, { ...place, other: "c" });
  });
  await expect(verified).resolves.toBeUndefined();
});

it("[APP9] a deletion of an unloaded name keeps the edits of a site that has loaded it", async () => {
  const run = new Run(2);
  const [here, , there] = run.sites.all;
  const place = { group: "plain", name: "d", other: "d" };
  const verified = run.verify(async () => {
    await run.sites.cut(there);
    await run.perform(named("delete without loading"), here, place);
    await run.perform(named("type"), there, place);
  });
  await expect(verified).resolves.toBeUndefined();
});

it("[APP10] the check finds a revocation that peers do not apply", async () => {
  vi.spyOn(Revocations.prototype, "observe").mockImplementation(() => undefined);
  const run = new Run(2);
  const place = { group: "plain", name: "a", other: "b" };
  await expect(run.verify(() => run.perform(named("revoke"), run.sites.all[0], place))).rejects.toThrow(
    /^revocation: /,
  );
});
