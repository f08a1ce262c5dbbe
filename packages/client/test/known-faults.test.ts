/**
 * Each known fault (†) of the guarantees is shown by a test or a scene, which fails once the fault is repaired. Remove its
 * row then, and turn the assertion around.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { restoreBackup } from "@yarrow/core/src/backup/offline.ts";
import {
  contentOf,
  cut,
  edit,
  heal,
  removeRoof,
  roofAsHeading,
  split,
} from "@yarrow/core/test/features/conflicts/outage.ts";
import { patch, startClinics } from "@yarrow/core/test/features/moves/clinics.ts";
import { startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { Wire, openConnected } from "./clients.ts";
import { stored } from "./collection/collections.ts";
import { FAULT_SCENES } from "./simulation/fault-scenes.ts";

/** The faults without a scene in the simulation, each with the file and the title of its test. */
const FAULT_TESTS = {
  "A late removal in moved content": ["known-faults.test.ts", "† a removed block stays"],
  "A deletion soon after a restore": ["known-faults.test.ts", "† a deleted note returns"],
  "One conflict that two disconnected sites restore": ["known-faults.test.ts", "† two sites restore one sale twice"],
  "An edit while another tab removes the offline copy": ["document/removal-race.test.ts", "† a last edit is lost"],
  "A [move between spaces](documents.md#late-changes)": [
    "known-faults.test.ts",
    "† late changes miss a moved document",
  ],
};

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");

it("[COL362] every known fault has a scene or a test, and every such scene or test has its row", () => {
  const rows = [...read("../../../docs/reference/guarantees.md").matchAll(/^\| (.+) † +\|/gm)].map(
    ([, title]) => title,
  );
  expect(new Set(rows)).toEqual(new Set([...Object.keys(FAULT_SCENES), ...Object.keys(FAULT_TESTS)]));
  for (const [file, title] of Object.values(FAULT_TESTS))
    expect(read(file)).toMatch(new RegExp(`${title}.*",\\s+(LONG|async)`));
});

it("a removed block is listed if another site has restyled it", async () => {
  const peers = await split();
  await edit(peers[0], removeRoof, { principal: "ann" });
  await edit(peers[1], roofAsHeading, { principal: "bob" });
  await heal(peers);
  expect(await peers[0].conflicts({ name: "a" })).toMatchObject([{ by: "ann", current: "The roof needs a repair." }]);
});

it("† a removed block stays if another site has restyled it and rewritten most of it", async () => {
  const peers = await split();
  await edit(peers[0], removeRoof, { principal: "ann" });
  await edit(peers[1], roofAsHeading, { principal: "bob" });
  await edit(peers[1], rewriteRoof, { principal: "bob" });
  await heal(peers);
  expect(await contentOf(peers[0])).toContain("## The tiles arrive on Monday");
  expect(await peers[0].conflicts({ name: "a" })).toEqual([]);
});

function rewriteRoof(doc) {
  const text = doc.getXmlFragment("default").get(1).get(0);
  text.delete(4, text.length - 4);
  text.insert(4, "tiles arrive on Monday");
}

it("† a deleted note returns if a restored office has had it only from a tab", async () => {
  const [office, shop] = await split(2, { discovery: false });
  const folder = temporaryFolder();
  await office.backup(join(folder, "backup"));
  await office.close();
  await shop.write("note", "old", { format: "text" });
  await shop.delete("note");
  await shop.write("note", "new", { format: "text" });
  await restoreBackup(join(folder, "backup"), join(folder, "data"));
  const settings = { cluster: "test", discovery: false, listen: new URL(office.url).host };
  const restored = await startPeer({ ...settings, data: join(folder, "data") });

  const wire = await Wire.to(shop);
  const note = await openConnected({ peers: [wire.url, restored.url] });
  wire.cut();
  await until(() => restored.documents({ prefix: "note" }).length > 0);
  note.close();
  await restored.delete("note");
  await heal([restored, shop]);
  expect(await restored.read("note", { format: "text" })).toMatchObject({ content: "new" });
});

it("† two sites restore one sale twice", async () => {
  const peers = await split();
  const sell = (peer, sales, principal) => peer.writeRecords([{ name: "bill", value: { sales } }], { principal });
  await sell(peers[0], ["water"], "ann");
  await heal(peers);
  await cut(peers);
  for (const [at, user] of ["ann", "bob"].entries()) await sell(peers[at], ["water", "tea"], user);
  await heal(peers);
  await cut(peers);
  await sell(peers[1], ["water", "tea", "cake"], "bob");
  for (const peer of peers) await peer.restoreConflict("bill", (await peer.conflicts({ name: "bill" }))[0].id);
  await heal(peers);
  expect((await stored(peers[0], "bill")).sales.toSorted()).toEqual(["cake", "tea", "tea", "tea", "water"]);
});

it("† late changes miss a moved document", async () => {
  const { hospital, clinic, duringOutage } = await startClinics();
  for (const name of ["north/deleted", "north/versioned"]) await patch(clinic, name, { dose: 1 });
  await duringOutage(async () => {
    for (const id of ["deleted", "versioned"]) {
      const { update, fingerprint } = await hospital.show(`north/${id}`);
      await hospital.importUpdate(`south/${id}`, update);
      await hospital.delete(`north/${id}`, { expects: fingerprint, moved: { files: [] } });
    }
    await clinic.delete("north/deleted");
    await clinic.saveVersion("north/versioned", { label: "Signed" });
  });
  expect(await stored(hospital, "south/deleted")).toEqual({ dose: 1 });
  expect(await hospital.versions("south/versioned")).toEqual([]);
  expect(await hospital.conflicts({ prefix: "north/" })).toEqual([]);
});
