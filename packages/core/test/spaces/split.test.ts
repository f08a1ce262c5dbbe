/** What happens to the old set when one of its prefixes becomes a space. */
import fs from "node:fs";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { ERASURE_STEP } from "@yarrow/protocol";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { createApplicationKey } from "../../src/auth/application-key.ts";
import { authorizeByToken, exportStates } from "../../src/index.ts";
import { signJwt } from "../integration/application.ts";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";
import { anyUser, ask, namesOf, put, refusalOf, textOf, updateOf } from "./hosts.ts";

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

const WITH_LOGIN = { cluster: "acme", keepUnlisted: true, authorize: anyUser };
const read = async (host, name, token) => (await ask(host.url, "GET", `/documents/${name}`, { token })).status;

it("[MOV1400] a new space is closed until it has every old document, also across a restart, and then stays open", async () => {
  const { data, host, copy } = await startUnsplit({ "shop/a": "1", "shop/b": "2", "shop/gone": "3" }, WITH_LOGIN);
  await host.delete("shop/gone");
  await host.setSpaces({ shop: {}, fresh: {} });
  expect([await read(host, "shop/a"), await read(host, "fresh/a")]).toEqual([503, 404]);
  expect(await refusalOf(`${host.url}/shop/a?token=ann`)).toMatch(/^1013 space shop is closed/);
  expect((await ask(host.url, "GET", "/readyz")).status).toBe(200);
  await copy(({ name }) => name === "shop/a");
  await host.close();

  const again = await startPeer({ data, ...WITH_LOGIN, spaces: { shop: {} } });
  expect(await read(again, "shop/b")).toBe(503);
  expect(again.status().problems).toContainEqual(
    expect.objectContaining({ detail: expect.stringContaining("shop/b") }),
  );
  await again.erase("shop/b");
  expect(await read(again, "shop/a")).toBe(200);

  const site = await startPeer({ cluster: "acme", peers: [again.url] });
  await put(site, "shop/0-late", "written without the setting");
  await until(() => again.status().problems.some(({ detail }) => detail.includes("shop/0-late")));
  expect(await read(again, "shop/a")).toBe(200);
  await again.close();
  expect(await read(await startPeer({ data, ...WITH_LOGIN, spaces: { shop: {} } }), "shop/a")).toBe(200);
});

it("[MOV1400] a space that has never opened gives its prefix back when it leaves the list", async () => {
  const { host } = await startUnsplit({ "shop/a": "old" }, WITH_LOGIN);
  await host.setSpaces({ shop: {} });
  await host.setSpaces({});
  expect(await read(host, "shop/a")).toBe(200);
});

it("[MOV1400] a space of a folder without marks is not closed over documents that were never copied", async () => {
  const { data, host } = await startUnsplit({ "shop/a": "old" }, WITH_LOGIN);
  await host.setSpaces({ shop: {} });
  await host.close();
  fs.rmSync(join(data, "splits"), { recursive: true });
  expect(await read(await startPeer({ data, ...WITH_LOGIN, spaces: { shop: {} } }), "shop/a")).toBe(404);
});

it("[MOV1400] a new peer keeps an empty space closed over the old set that it receives, but not one with documents", async () => {
  const { host } = await startUnsplit({ "shop/a": "old", "wiki/a": "old" }, WITH_LOGIN);
  await host.setSpaces({ wiki: {} });
  await put(host, "wiki/b", "new");
  const fresh = await startPeer({ ...WITH_LOGIN, peers: [host.url], spaces: { shop: {}, wiki: {} } });
  await fresh.ready();
  expect([await read(fresh, "shop/a"), await read(fresh, "wiki/b")]).toEqual([503, 200]);
});

it("[MOV1400] a space opens by itself after a copy of more documents than one check covers", LONG, async () => {
  const { data, host } = await startUnsplit({});
  const records = Array.from({ length: 2_500 }, (_, at) => ({ name: `shop/${at}`, value: { at } }));
  await host.writeRecords(records);
  await host.setSpaces({ shop: {} });
  await host.writeRecords(records);
  await expect.poll(() => fs.readdirSync(join(data, "splits"))).toEqual(["shop.opened"]);
});

it("[MOV1401] the old set serves nothing of a space that has left the list, but the operator can list and erase it", async () => {
  const { data, host, copy, oldStates } = await startUnsplit(
    { "shop/a": "secret", "shop/b": "secret", outside: "kept" },
    WITH_LOGIN,
  );
  await host.setSpaces({ shop: {} });
  await copy();
  await host.setSpaces({});
  await host.close();
  fs.rmSync(join(data, "spaces"), { recursive: true });
  const again = await startPeer({ data, ...WITH_LOGIN, spaces: {} });

  const answers = await Promise.all([
    ask(again.url, "GET", "/documents/shop/a"),
    ask(again.url, "GET", "/documents/shop/a?space=_unlisted"),
    ask(again.url, "GET", "/documents?prefix=shop/"),
    ask(again.url, "GET", "/documents?prefix=shop/&space=_unlisted"),
    ask(again.url, "POST", "/erase/shop/a"),
  ]);
  expect(answers.map(({ json }) => json.code)).toEqual(
    answers.map(() => expect.stringMatching(/^YARROW_SPACE_(UNKNOWN|MISMATCH)$/)),
  );
  for (const path of ["/documents", "/documents?prefix=shop", "/search?q=secret"])
    expect(await ask(again.url, "GET", path)).toMatchObject({
      status: 200,
      text: expect.not.stringContaining("shop/"),
    });
  expect(await refusalOf(`${again.url}/shop/a?token=ann`)).toMatch(/^4421 /);
  await expect(put(again, "shop/a", "lost")).rejects.toMatchObject({ hint: expect.stringContaining("list it") });

  expect(namesOf(again, { prefix: "shop/" })).toEqual(["shop/a", "shop/b"]);
  expect(await again.erase("shop/a")).toMatchObject({ was: "alive" });
  expect((await ask(data, "POST", "/erase/shop/b")).json).toMatchObject({ was: "alive" });
  expect(oldStates().map(({ state }) => state.incarnation)).toEqual([ERASURE_STEP, ERASURE_STEP]);
  expect(await read(again, "outside")).toBe(200);
});

it("[MOV1402] the old set's revocations hold at a peer that has only the space, and are repeated once", async () => {
  const key = createApplicationKey();
  const login = () => ({ cluster: "acme", authorize: authorizeByToken({ issuers: [{ keys: [key.publicKey] }] }) });
  const users = ["ann", "bob", "cy", "dee"];
  const tokens = await Promise.all(users.map((user) => signJwt(key, user)));
  const before = Date.now() + 5_000;
  const { data, host, copy } = await startUnsplit({ "shop/a": "text" }, login());
  await host.revoke({ user: "ann", prefix: "wiki/", before });
  await host.revoke({ user: "bob", prefix: "shop/", before });
  await host.revoke({ user: "cy", before });
  await host.setSpaces({ shop: {} });
  await copy();
  const moved = await startPeer({ ...login(), spaces: { shop: { peer: host.url } } });
  const statuses = () => Promise.all(tokens.map((token) => read(moved, "shop/a", token)));
  await expect.poll(statuses).toEqual([200, 401, 401, 200]);

  const site = await startPeer({ cluster: "acme", peers: [host.url] });
  await site.revoke({ user: "dee", name: "shop/a", before });
  await until(async () => (await statuses())[3] === 401);

  const { root } = host.space("shop").status();
  await host.close();
  const again = await startPeer({ data, ...login(), spaces: { shop: {} } });
  await settle(again);
  expect(again.space("shop").status().root).toBe(root);
});

it("[MOV1401] a start without the spaces setting does not serve the old copies either, unless it is isolated", async () => {
  const { data, host, copy } = await startUnsplit({ "shop/a": "old", outside: "kept" }, WITH_LOGIN);
  await host.setSpaces({ shop: {} });
  await copy();
  await host.close();
  const again = await startPeer({ data, authorize: anyUser });
  expect((await ask(again.url, "GET", "/documents/shop/a")).json).toMatchObject({ code: "YARROW_SPACE_UNKNOWN" });
  expect(await read(again, "outside")).toBe(200);
  await again.close();
  expect(await textOf(await startPeer({ data, apart: true }), "shop/a")).toBe("old");
});
