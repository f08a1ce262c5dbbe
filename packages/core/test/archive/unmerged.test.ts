/** A restore is the first to merge the edits of sites that were cut off from each other. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { createRow } from "../../src/archive/archive-row.ts";
import { restoreArchive } from "../../src/archive/offline.ts";
import { needsSearch } from "../../src/archive/unmerged.ts";
import { cut, tab } from "../features/versions/helpers.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../peers.ts";

/** Two connected editors set one field without seeing each other's value. */
async function race(peers, name, field) {
  const tabs = await Promise.all(peers.map((peer) => tab(peer, name, "ann")));
  for (const [at, { doc }] of tabs.entries()) doc.getMap("data").set(field, `${field} ${at}`);
  for (const [at, peer] of peers.entries())
    await until(async () => Y.parseUpdateMeta((await peer.show(name)).update).to.has(tabs[at].doc.clientID));
  for (const { provider } of tabs) provider.destroy();
}

async function restore(url) {
  const data = join(temporaryFolder(), "restored");
  await restoreArchive(url, data);
  const peer = await startPeer({ data });
  await settle(peer);
  return peer;
}

it(
  "[ARC380] a restore lists the value that two cut-off sites hide, and no old race in other documents",
  LONG,
  async () => {
    const url = pathToFileURL(temporaryFolder()).href;
    const sites = await startLine(2, { archive: { url } });
    for (const name of ["patient", "board"]) await sites[0].writeRecords([{ name, value: { dose: "1 mg" } }]);
    await settle(...sites);
    await race(sites, "board", "across");
    await race([sites[0], sites[0]], "board", "beside");
    await race(sites, "patient", "earlier");
    await settle(...sites);
    expect(await sites[0].conflicts({})).toEqual([]);
    for (const site of sites) await cut(site);
    await race(sites, "patient", "dose");
    for (const site of sites) {
      await settle(site);
      await site.close();
    }

    const peer = await restore(url);
    const { value } = await peer.record("patient");
    const conflicts = await peer.conflicts({});
    expect(conflicts.map(({ name, path }) => `${name} ${path[0]}`).sort()).toEqual(["patient dose", "patient earlier"]);
    expect(new Set([value.dose, conflicts.find(({ path }) => path[0] === "dose").value])).toEqual(
      new Set(["dose 0", "dose 1"]),
    );
  },
);

function rowsOf(...changes) {
  return changes.map((change) => {
    const doc = new Y.Doc();
    doc.getMap("data").set("dose", "5 mg");
    return createRow({ name: "patient", incarnation: 1, update: Y.encodeStateAsUpdate(doc), ...change });
  });
}

it.each([
  ["a minute apart", true, [{ arrivedMs: 0 }, { arrivedMs: 60_000 }]],
  ["together", false, [{ arrivedMs: 0 }, { arrivedMs: 50 }]],
  ["together at one cut-off peer", false, [0, 50].map((arrivedMs) => ({ arrivedMs, cutOffPeer: "a" }))],
  ["together at two cut-off peers", true, ["a", "b"].map((cutOffPeer) => ({ arrivedMs: 0, cutOffPeer }))],
])("[ARC380] two values that have arrived %s need a search: %s", async (_, isSearched, changes) => {
  const rows = rowsOf(...changes);
  const merged = Y.mergeUpdates(rows.map(({ update }) => update));
  expect(await needsSearch(rows, merged)).toBe(isSearched);
});
