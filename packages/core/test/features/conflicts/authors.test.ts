/** The author of a conflict comes from records that a busy peer writes only every few seconds. */
import { expect, it, vi } from "vitest";
import { schedulerOf } from "../../delays.ts";
import { cut, edit, heal, split } from "./outage.ts";

it("the author of a new conflict reaches the other peers while users keep typing", async () => {
  const peers = await split(2, { authors: true });
  const [office, site] = peers;
  const write = (peer, v, principal) => peer.writeRecords([{ name: "r", value: { v } }], { principal });
  const authorsAt = async (peer) => new Set((await peer.conflicts()).map(({ by }) => by));
  await write(office, [1], "ann");
  await heal(peers);
  await cut(peers);
  await write(office, [2], "ann");
  await write(site, [3], "ann");
  await heal(peers);
  const scheduler = schedulerOf(site);
  const release = scheduler.hold("authors");
  // The new element takes the place of a rival, so no finding names its user.
  await write(site, (await site.read("r", { format: "json" })).content.v.with(1, 4), "bob");
  await expect.poll(() => Promise.all(peers.map(authorsAt))).toEqual([new Set(["ann", null]), new Set(["ann", "bob"])]);
  // The clock stops half a second later, at a keystroke, so the site never becomes idle.
  vi.spyOn(scheduler, "now").mockReturnValue(scheduler.now() + 500);
  await edit(site, (doc) => doc.getText().insert(0, "x"), { name: "b" });
  release();
  await expect.poll(() => authorsAt(office)).toEqual(new Set(["ann", "bob"]));
});
