/** Loading, events and revocation in the fault test; see README.md. */
import { expect, it, vi } from "vitest";
import { IS_FULL_RUN, LONG, sweep } from "@yarrow/testing/rounds";
import { Revocations } from "../../src/features/revocations/revocations.ts";
import { OPERATIONS } from "./operations.ts";
import { Run, SHORT, runSeed } from "./run.ts";
import { WAIT_MS } from "./sites.ts";

const named = (name) => OPERATIONS.find((operation) => operation.name === name);

it("[APP9] [APP10] random operations and faults with an application", LONG, async () => {
  await expect(IS_FULL_RUN ? runSeed(8) : runSeed(14, SHORT)).resolves.toBeUndefined();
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

it("[APP21] a row that appears under a deleted name is loaded once by two cut-off sites", LONG, async () => {
  const run = new Run(4);
  const [here, , there] = run.sites.all;
  const place = { group: "plain", name: "a", other: "a" };
  const verified = run.verify(async () => {
    for (const operation of ["type", "delete"]) await run.perform(named(operation), here, place);
    await run.heal();
    await run.application.mirror.check(run.sites, []);
    await run.sites.settle();
    await run.sites.cut(there);
    for (const site of [here, there]) await run.perform(named("edit on another server"), site, place);
    expect([...run.ledger.words.values()].slice(-2)).toMatchObject([
      { isAcknowledged: true },
      { isAcknowledged: true },
    ]);
  });
  await expect(verified).resolves.toBeUndefined();
});

it.each(sweep(["delete", "rename"]))(
  "[APP16] a cut-off site keeps what it has merged from another server, despite a concurrent %s",
  LONG,
  async (ending) => {
    const run = new Run(2);
    const [here, , there] = run.sites.all;
    const place = { group: "plain", name: "b", other: "b" };
    const verified = run.verify(async () => {
      await run.perform(named("load"), here, place);
      await run.sites.settle();
      await run.sites.cut(there);
      await run.perform(named(ending), here, { ...place, other: "c" });
      for (const site of [there, here]) await run.perform(named("edit on another server"), site, place);
      const merged = [...run.ledger.words.values()].map(({ isAcknowledged }) => isAcknowledged);
      expect(merged).toEqual([true, true, false]);
    });
    await expect(verified).resolves.toBeUndefined();
  },
);

it.each(sweep([false, true]))(
  "[HOOK6] the application follows endings after which a cut-off site has reported edits (restart: %s)",
  LONG,
  async (restarts) => {
    const run = new Run(4);
    const [here, , there] = run.sites.all;
    const places = {
      delete: { group: "plain", name: "a", other: "a" },
      rename: { group: "plain", name: "c", other: "d" },
      erase: { group: "secret", name: "a", other: "a" },
    };
    const report = async (site, operation?) => {
      for (const [ending, place] of Object.entries(places)) await run.perform(named(operation ?? ending), site, place);
      await run.perform(named("wait for the application"), site, places.delete);
    };
    const verified = run.verify(async () => {
      await report(here, "type");
      await run.sites.cut(there);
      await report(here);
      await report(there, "type");
      if (restarts) for (const site of [here, there]) await run.sites.restart(site);
    });
    await expect(verified).resolves.toBeUndefined();
  },
);

it("[HOOK6] the check lets only a departed peer's event remain the last one", LONG, async () => {
  const run = new Run(4);
  const { sites, application } = run;
  const [here, , there] = sites.all;
  const report = async (site, operation, name) => {
    await run.perform(named(operation), site, { group: "plain", name, other: name });
    await application.mirror.flush(site.peer);
  };
  const verified = run.verify(async () => {
    for (const name of ["a", "b"]) await report(here, "type", name);
    await sites.restart(there, { ephemeral: { timeoutMs: WAIT_MS }, durability: { copies: 0 } });
    await there.host.ready();
    await run.heal();
    await sites.cut(there);
    for (const name of ["a", "b"]) await report(here, "delete", name);
    await report(there, "type", "a");
    application.mirror.expectDeparture(there.peer);
    await report(there, "type", "b");
    // The consumer stops before the link returns, as it does if the close wins that race.
    await application.mirror.stop(there.peer);
    await sites.depart(there);
    await sites.restart(there);
  });
  await expect(verified).rejects.toThrow(/^mirror: the application has .* for plain\/a, and not undefined\nSteps:/);
});

it("[APP10] the check finds a revocation that peers do not apply", async () => {
  vi.spyOn(Revocations.prototype, "observe").mockImplementation(() => undefined);
  const run = new Run(2);
  const place = { group: "plain", name: "a", other: "b" };
  await expect(run.verify(() => run.perform(named("revoke"), run.sites.all[0], place))).rejects.toThrow(
    /^revocation: /,
  );
});
