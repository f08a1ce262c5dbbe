/** What happens to the old set when one of its prefixes becomes a space. */
import fs from "node:fs";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { ERASURE_STEP } from "@yarrow/protocol";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { exportStates } from "../../src/index.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { namesOf, put, textOf, updateOf } from "./hosts.ts";

async function startUnsplit(texts, options = {}) {
  const data = temporaryFolder();
  const host = await startPeer({ data, cluster: "acme", keepUnlisted: true, spaces: {}, ...options });
  for (const [name, text] of Object.entries(texts)) await put(host, name, text);
  const oldStates = () => [...exportStates(data, "shop/")].filter(({ state }) => state.companion === undefined);
  const copy = async (only = () => true) => {
    for (const { name, state } of oldStates().filter(only)) await host.importState(name, state, { force: true });
  };
  return { data, host, oldStates, copy };
}

function bytesIn(folder) {
  const files = fs
    .readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /yarrow\.db(-wal)?$/.test(file));
  return files.map((file) => fs.readFileSync(join(folder, file), "latin1")).join();
}

it(
  "[MOV11] an erasure in the space covers the old copy, and a repeat keeps what is created afterwards",
  LONG,
  async () => {
    const texts = { "shop/copied": "first secret", "shop/left": "second secret", "shop/kept": "public words" };
    const { data, host, copy } = await startUnsplit(texts);
    await host.setSpaces({ shop: {} });
    await copy(({ name }) => name !== "shop/left");
    await expect(host.erase("shop/copied", { expects: "" })).rejects.toMatchObject({ code: "YARROW_DOCUMENT_CHANGED" });
    expect(bytesIn(data)).toContain("first secret");
    for (const name of ["shop/copied", "shop/left"]) expect(await host.erase(name)).toMatchObject({ was: "alive" });
    expect(new Set(bytesIn(data).match(/secret|public words/g))).toEqual(new Set(["public words"]));
    await expect(host.erase("shop/never")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_NOT_FOUND" });

    for (const name of ["shop/copied", "shop/left"]) await put(host, name, "new");
    await copy();
    expect([await textOf(host, "shop/copied"), await textOf(host, "shop/left")]).toEqual(["new", "new"]);
  },
);

it("[MOV11] an erasure on a peer that has only the space reaches the old copy, but no name outside it", async () => {
  const { host, oldStates, copy } = await startUnsplit({ "shop/a": "secret", outside: "kept" });
  await host.setSpaces({ shop: {} });
  await copy();
  const site = await startPeer({ peers: [host.space("shop").url] });
  await until(() => namesOf(site).length === 1);
  await put(site, "outside", "foreign");
  await site.erase("outside");
  await until(() => site.status().root === host.space("shop").status().root);
  await site.erase("shop/a");
  await until(() => oldStates()[0]?.state.incarnation === ERASURE_STEP);
  expect(await textOf(host, "outside")).toBe("kept");
});

it("[MOV11] [LIN12] the old set does not wait for a rename that was made in the space", async () => {
  const { host, copy } = await startUnsplit({ "shop/a": "text" });
  await host.rename("shop/a", "shop/b");
  await host.setSpaces({ shop: {} });
  await copy();
  await host.rename("shop/b", "shop/c");
  expect(await host.erase("shop/b")).toMatchObject({ renamedTo: ["shop/c"] });
  expect(await host.erase("shop/a")).toMatchObject({ was: "deleted" });
});

it("[MOV11] an erasure fails with the reason if the old copy is on a follower", async () => {
  const { host, copy } = await startUnsplit({ "shop/a": "secret" });
  await host.setSpaces({ shop: {} });
  await copy();
  await host.space("_unlisted").setRole("follower");
  await expect(host.erase("shop/a")).rejects.toThrow("the copy of shop/a from before the split was not erased");
});

it.each(["copy", "rename"])(
  "[SPC5] a %s from the old set into a space says that it cannot cross spaces",
  async (method) => {
    const { host } = await startUnsplit({ outside: "x" });
    await host.setSpaces({ shop: {} });
    await expect(host[method]("outside", "shop/a")).rejects.toThrow("cannot cross spaces");
  },
);

it("[MOV12] documents that have not been copied into their space are reported", async () => {
  const lines = [];
  const { host, copy } = await startUnsplit({ "shop/a": "old" }, { log: (line) => lines.push(line) });
  await host.setSpaces({ shop: {}, fresh: {} });
  const detail = expect.stringContaining("yarrow export - --prefix shop/ | yarrow import -");
  expect(host.status().problems.filter(({ part }) => part === "space")).toMatchObject([{ detail }]);
  expect(lines).toContainEqual({ level: "warn", message: detail, fields: { space: "shop" } });
  await copy();
  expect(host.status().problems.filter(({ part }) => part === "space")).toEqual([]);
});

it("[SPC18] bridge sessions, change feeds and consumers of a prefix do not outlive its split unnoticed", async () => {
  const { data, host } = await startUnsplit({});
  const bridge = async (path) => {
    const createConnection = () => connect(join(data, "control.sock"));
    const socket = new WebSocket(`ws://localhost/bridge${path}`, { createConnection });
    onTestFinished(() => socket.terminate());
    await once(socket, "open");
    return socket;
  };
  const [, moved, staying] = [await bridge(""), await bridge("/shop%2Fa"), await bridge("/outside")];
  const closed = once(moved, "close");
  const next = (prefix) => host.changes({ prefix })[Symbol.asyncIterator]().next();
  const [ofShop, ofAll] = [next("shop/").catch((error) => error), next("")];
  const consumer = await host.consume("orders", () => {}, { prefix: "shop/" });
  const problems = () => host.status().problems.filter(({ part }) => part === "consumer");

  await host.setSpaces({ shop: {} });
  expect((await closed).join(" ")).toMatch(/^4421 .*belongs to space shop/);
  expect(await ofShop).toMatchObject({ code: "YARROW_SPACE_MISMATCH" });
  expect(problems()).toMatchObject([{ detail: expect.stringContaining("has become a space") }]);
  await consumer.stop();
  expect(problems()).toEqual([]);
  const update = updateOf("bridged");
  staying.send(Uint8Array.of(0, 0, 1, 0));
  staying.send(Uint8Array.of(0, 1, update.length, ...update));
  expect((await ofAll).value).toMatchObject({ name: "outside" });
});
