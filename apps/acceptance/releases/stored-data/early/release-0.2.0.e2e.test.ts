/** The stored data of release 0.2.0 (47e66048), which produced the files in `0.2.0/`. */
import { join } from "node:path";
import { createPeer, restoreBackup } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench, run } from "@yarrow/peer/test/helpers/command.ts";
import { fixturesOf } from "./fixtures.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const { held, unpack } = fixturesOf("0.2.0", bench.folder);
const OPTIONS = { cluster: "acme", authors: true, historyMs: 1e13, spaces: { shop: {} } };

async function expectHeld(peer, prefix) {
  const { documents, version, runs } = held[prefix];
  expect(peer.documents({ prefix, deleted: true })).toMatchObject(documents);
  expect(await peer.versions(`${prefix}plan`)).toMatchObject([{ id: version, label: "first", by: "ann" }]);
  expect(JSON.parse(JSON.stringify((await peer.authors(`${prefix}plan`)).runs))).toMatchObject(runs);
  expect((await peer.read(`${prefix}plan`, { format: "markdown" })).content).toBe("# Plan\n\nfirst and second\n");
  await peer.restoreVersion(`${prefix}plan`, version);
  expect((await peer.read(`${prefix}plan`, { format: "markdown" })).content).toBe("# Plan\n\nfirst\n");
}

test("[STO38] a data folder of 0.2.0 opens with its space, unlisted documents, versions and authors", async () => {
  const data = join(bench.folder, "host");
  unpack("unlisted.db", "host/yarrow.db");
  unpack("shop.db", "host/spaces/shop/yarrow.db");
  await using peer = await createPeer({ ...OPTIONS, data });
  await expectHeld(peer, "notes/");
  await expectHeld(peer, "shop/");
});

test("[STO38] a backup of 0.2.0 restores with its versions and authors", async () => {
  const data = join(bench.folder, "restored");
  await restoreBackup(unpack("shop.backup", "shop.backup"), join(data, "spaces/shop"));
  await using peer = await createPeer({ ...OPTIONS, data });
  await expectHeld(peer, "shop/");
});

test("[STO38] a full export of 0.2.0 imports with its deletions, versions and authors", async () => {
  const data = join(bench.folder, "imported");
  await using peer = await createPeer({ ...OPTIONS, data, spaces: undefined });
  expect(await run(["import", unpack("unlisted.jsonl", "unlisted.jsonl"), "--data", data])).toMatchObject({ code: 0 });
  await expectHeld(peer, "notes/");
});
