/** Compatibility with release 0.2.0 (47e66048), which produced the files in `0.2.0/`. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createPeer, restoreBackup } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import { Workbench } from "@yarrow/peer/test/helpers/command.ts";
import { expectInterface } from "./interface.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

const read = (file) => readFileSync(join(import.meta.dirname, "0.2.0", file));
const released = JSON.parse(read("interface.json"));
const held = JSON.parse(read("holds.json"));
const OPTIONS = { cluster: "acme", authors: true, historyMs: 1e13, spaces: { shop: {} } };

function unpack(file, to) {
  mkdirSync(dirname(to), { recursive: true });
  writeFileSync(to, gunzipSync(read(`${file}.gz`)));
  return to;
}

async function expectHeld(peer, prefix) {
  const { documents, version, runs } = held[prefix];
  expect(peer.documents({ prefix, deleted: true })).toMatchObject(documents);
  expect(await peer.versions(`${prefix}plan`)).toMatchObject([{ id: version, label: "first", by: "ann" }]);
  expect(JSON.parse(JSON.stringify((await peer.authors(`${prefix}plan`)).runs))).toMatchObject(runs);
  expect((await peer.read(`${prefix}plan`, { format: "markdown" })).content).toBe("# Plan\n\nfirst and second\n");
  await peer.restoreVersion(`${prefix}plan`, version);
  expect((await peer.read(`${prefix}plan`, { format: "markdown" })).content).toBe("# Plan\n\nfirst\n");
}

test("[API42] every command, option, setting, route and parameter of 0.2.0 still exists", async () => {
  await expect(expectInterface(released)).resolves.toBeUndefined();
});

test("[STO38] a data folder of 0.2.0 opens with its space, unlisted documents, versions and authors", async () => {
  const data = join(bench.folder, "host");
  unpack("unlisted.db", join(data, "yarrow.db"));
  unpack("shop.db", join(data, "spaces/shop/yarrow.db"));
  await using peer = await createPeer({ ...OPTIONS, data });
  for (const one of [peer, peer.space("shop")])
    expect(released.peer.split(" ").filter((member) => !(member in one))).toEqual([]);
  await expectHeld(peer, "notes/");
  await expectHeld(peer, "shop/");
});

test("[STO38] a backup of 0.2.0 restores with its versions and authors", async () => {
  const data = join(bench.folder, "restored");
  await restoreBackup(unpack("shop.backup", join(bench.folder, "shop.backup")), join(data, "spaces/shop"));
  await using peer = await createPeer({ ...OPTIONS, data });
  await expectHeld(peer, "shop/");
});
