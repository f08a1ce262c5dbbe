/** The part of the fault test in which users delete, recreate and restore records; see `recreated-records.ts`. */
import { expect, it } from "vitest";
import { IS_FULL_RUN, LONG } from "@yarrow/testing/rounds";
import { settle } from "../peers.ts";
import { RecreatedRecords } from "./recreated-records.ts";
import { Run } from "./run.ts";

const SEEDS = process.env["TEST_SEEDS"]?.trim().split(/\s+/).map(Number) ?? (IS_FULL_RUN ? [1, 3] : [3]);
const STEPS = 60;

it.each(SEEDS)(
  "[FLT1] [CNF18] users who delete, recreate and restore records lose and join nothing (seed %i)",
  LONG,
  async (seed) => {
    // These runs have an application, which gives the tablets their tokens.
    const run = new Run(4 * seed - 2);
    const records = new RecreatedRecords(run);
    const steps = async () => {
      for (let step = 0; step < STEPS; step++) await records.step();
      await run.heal();
      await records.check();
    };
    const replay = `TEST_SEEDS=${seed} vitest run packages/core/test/faults/recreated-records.test.ts`;
    await expect(run.verify(steps, replay).finally(() => records.close())).resolves.toBeUndefined();
  },
);

it("[FLT1] [CNF25] a late file follows restored edits, after whichever commit their peer stops", LONG, async () => {
  const run = new Run(1);
  const { sites } = run;
  const [office, editor, camera] = sites.all;
  const steps = async () => {
    for (let commits = 1, wasStopped = true; wasStopped; commits++) {
      const name = `${sites.prefix}visit-${commits}`;
      const patch = ({ peer }, fields) => peer.write(name, fields, { format: "merge-patch", principal: "ann" });
      await patch(office, { patient: "Miller" });
      await run.heal();
      for (const site of [editor, camera]) await sites.cut(site);
      await camera.peer.addFile(name, Buffer.from("photo"), { id: "wound", principal: "ann" });
      await patch(editor, { photo: "wound" });
      await office.peer.delete(name);
      await patch(office, { patient: "Jones" });
      await sites.connect(editor);
      await settle(office.peer, editor.peer);
      await office.peer.restoreConflict(name, (await office.peer.conflicts({ name }))[0].id);
      expect(await office.peer.files(name)).toEqual([]);
      wasStopped = await run.reconnect(camera, office, commits);
      await run.heal();
      for (const { peer } of sites.all) expect(await peer.files(name)).toMatchObject([{ id: "wound", complete: true }]);
    }
  };
  await expect(run.verify(steps, "vitest run packages/core/test/faults/recreated-records")).resolves.toBeUndefined();
});

it("[FLT1] [LIN3] a site that has missed a deletion and a restore changes only a conflict", LONG, async () => {
  const run = new Run(1);
  const { sites } = run;
  const [office, shop, depot] = sites.all;
  const name = `${sites.prefix}order`;
  const patch = ({ peer }, fields) => peer.write(name, fields, { format: "merge-patch", root: "data", shared: true });
  const steps = async () => {
    await patch(office, { street: "Old Street" });
    await run.heal();
    for (const site of [shop, depot]) await sites.cut(site);
    await patch(shop, { town: "Leeds" });
    await office.peer.delete(name);
    await sites.connect(shop);
    await sites.settle();
    await office.peer.restoreConflict(name, (await office.peer.conflicts({ name }))[0].id);
    await patch(depot, { street: "New Street" });
    await run.heal();
    for (const { peer } of sites.all) {
      expect((await peer.show(name)).roots.data.value).toEqual({ street: "Old Street", town: "Leeds" });
      expect(await peer.conflicts({ name })).toMatchObject([
        { kind: "deleted", changes: [{ path: ["street"], value: "New Street", current: "Old Street" }] },
      ]);
    }
  };
  await expect(run.verify(steps, "vitest run packages/core/test/faults/recreated-records")).resolves.toBeUndefined();
});
