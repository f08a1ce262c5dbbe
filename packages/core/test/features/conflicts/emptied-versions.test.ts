/** Kept versions whose late edits leave nothing to show. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { cut, heal, patch, split } from "./outage.ts";

const keptAt = async (peer) => (await peer.versions("pump")).filter(({ kept }) => kept).map(({ id }) => id);

/** The first site deletes a record. The other sets a value in it and clears that again. */
async function clearedAfterDeletion() {
  const peers = await split();
  const [office, ship] = peers;
  await patch(office, "pump", { status: "ok" });
  await heal(peers);
  await cut([office]);
  await office.delete("pump");
  await patch(ship, "pump", { note: "leaks" });
  await patch(ship, "pump", { note: null });
  await heal(peers);
  return peers;
}

it("[CNF1700] a record that was deleted, created empty and deleted again at another site is listed", async () => {
  const peers = await split();
  const [office, ship] = peers;
  for (const peer of peers) {
    await patch(peer, "pump", { status: "ok" });
    await peer.delete("pump");
  }
  await patch(office, "pump", { status: "new" });
  await office.delete("pump");
  await patch(ship, "pump", { note: "leaks" });
  await patch(ship, "pump", { note: null });
  await heal(peers);
  const [version] = await keptAt(office);
  for (const peer of peers)
    expect(await peer.conflicts()).toMatchObject([{ name: "pump", kind: "deleted", version, value: [], text: "" }]);
});

it.for(["restoreConflict", "dismissConflict", "restoreVersion"])(
  "[CNF1700] %s closes a conflict without content",
  async (method) => {
    const [office] = await clearedAfterDeletion();
    const [{ id }] = await office.conflicts();
    await office[method]("pump", id);
    expect(await office.conflicts()).toEqual([]);
    expect(await keptAt(office)).toEqual(method === "restoreVersion" ? [id] : []);
    const { roots } = await office.show("pump");
    expect(roots.data?.value).toEqual(method === "dismissConflict" ? undefined : { status: "ok" });
  },
);

it("[CNF1700] restoring a conflict without content leaves a new record of the name as it is", async () => {
  const [office] = await clearedAfterDeletion();
  await patch(office, "pump", { status: "new" });
  const [{ id, changes }] = await office.conflicts();
  await office.restoreConflict("pump", id);
  expect(changes).toEqual([]);
  expect((await office.record("pump")).value).toEqual({ status: "new" });
  expect(await office.conflicts()).toEqual([]);
});

it("[CNF1700] a version whose edits a listed one has is left out, and goes with that one", LONG, async () => {
  const peers = await split(3);
  const [ship, tender, office] = peers;
  await patch(ship, "pump", { status: "ok" });
  await heal(peers);
  await cut([office]);
  await office.delete("pump");
  await patch(ship, "pump", { note: "leaks" });
  await patch(ship, "pump", { note: null });
  await heal([ship, tender]);
  await cut([ship]);
  await patch(ship, "pump", { note: "leaks at the seal" });
  await heal([tender, office]);
  await heal(peers);
  expect(await keptAt(office)).toHaveLength(2);
  const conflicts = await office.conflicts();
  expect(conflicts).toMatchObject([{ text: "leaks at the seal" }]);
  await office.dismissConflict("pump", conflicts[0].id);
  expect(await keptAt(office)).toEqual([]);
});
