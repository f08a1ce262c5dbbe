/** The list of spaces: validation, reloading, failures, and splitting a prefix out of an existing set. */
import fs from "node:fs";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { exportDocuments, summarizeArchive } from "../../src/index.ts";
import { spaceArchiveUrl, spaceFolder } from "../../src/scopes/space-name.ts";
import { SqliteStore } from "../../src/store/sqlite-store.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, connectSynced } from "../stock-client.ts";
import { anyUser, ask, hocuspocus, namesOf, put, stateOf, storedNames, textOf } from "./hosts.ts";

const many = (count, entry) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`s${index}`, entry]));
const ready = async (host, path = "/readyz") => (await ask(host.url, "GET", path)).status;
const queried = async (peer) =>
  (await peer.query("select name from documents order by name", [], { timeoutMs: 60_000 })).rows.flat();

describe("the list", () => {
  it.each([
    [{ Shop: {} }, '"Shop" is not a valid space name'],
    [{ "../up": {} }, "is not a valid space name"],
    [{ "shop-": "away" }, "is not a valid space name"],
    [{ ["a".repeat(64)]: {} }, "is not a valid space name"],
    [{ documents: {} }, "/documents is a path of the HTTP API"],
    [many(257, {}), "at most 256 spaces, not 257"],
    [many(10_001, "away"), "at most 10000 names"],
    [["shop"], "spaces must be an object"],
    [new Map([["shop", {}]]), "spaces must be an object"],
    [{ shop: "here" }, 'spaces.shop must be an object or "away"'],
    [{ shop: { close: true } }, "close is not an option of spaces.shop"],
    [{ shop: { closed: "false" } }, "spaces.shop.closed must be true or false"],
    [{ shop: { role: "leader" } }, "spaces.shop.role must be writer or follower"],
    [{ shop: { peer: "site-b:4321" } }, "spaces.shop.peer: "],
    [{ shop: { peer: "ws://a:1", peers: ["ws://b:1"] } }, "both peer and peers"],
    [{ shop: { join: "nonsense" } }, "spaces.shop.join is not an invitation"],
  ])("[SPC1] invalid list %# fails at once and creates nothing", async (spaces, message) => {
    const data = join(temporaryFolder(), "data");
    const refusal = { code: "YARROW_CONFIG_INVALID", message: expect.stringContaining(message) };
    await expect(startPeer({ data, spaces })).rejects.toMatchObject(refusal);
    expect(fs.existsSync(data)).toBe(false);
  });

  it("[SPC7, SPC90] a new list starts and stops spaces, keeps their folders, and leaves the others alone", async () => {
    const host = await startPeer({ spaces: { stays: {}, leaves: {} } });
    const events = [];
    host.on("space", ({ name, running }) => events.push(`${name} ${running}`));
    const [staying, leaving] = [await connectSynced(host.url, "stays/a"), await connectSynced(host.url, "leaves/a")];
    await put(host, "leaves/a", "kept");
    await expect(host.setSpaces({ stays: {}, Bad: {} })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
    await host.setSpaces({ stays: {}, leaves: "away", comes: { role: "follower" } });
    expect(host.status().spaces).toMatchObject([
      { name: "comes", state: "ready", role: "follower" },
      { name: "leaves", state: "away" },
      { name: "stays", state: "ready", sessions: 1 },
    ]);
    await until(() => leaving.closes.length > 0);
    leaving.text.insert(0, "typed and ");
    // Neither call waits for the other.
    await Promise.all([
      host.setSpaces({ stays: {}, leaves: { peer: [] } }),
      host.setSpaces({ stays: {}, leaves: {}, comes: { role: "writer" } }),
    ]);
    await until(async () => (await textOf(host, "leaves/a")) === "typed and kept");
    expect(host.space("comes").role).toBe("writer");
    expect(events).toEqual(["leaves false", "comes true", "comes false", "leaves true", "comes true"]);
    expect(staying.closes).toEqual([]);
  });

  it("[SPC8, SPC90] closing a space disconnects its clients, which return with their edits when it opens", async () => {
    const host = await startPeer({ spaces: { shop: {}, other: {} } });
    const tab = await connectSynced(host.url, "shop/a");
    const socket = hocuspocus(host.url);
    const [page, neighbour] = [socket.open("shop/b"), socket.open("other/c")];
    await until(() => page.isSynced && neighbour.isSynced);
    const space = host.space("shop");
    await host.setSpaces({ shop: { closed: true }, other: {} });
    for (const { text } of [tab, page, neighbour]) text.insert(0, "typed");
    await until(() => tab.closes.length > 1 && namesOf(host).length > 0);
    expect(namesOf(host)).toEqual(["other/c"]);
    expect([await ready(host, "/shop/readyz"), await ready(host, "/other/readyz")]).toEqual([503, 200]);
    await host.setSpaces({ shop: {}, other: {} });
    await until(() => namesOf(host).length === 3);
    expect(host.space("shop")).toBe(space);
    expect(socket.closes).toEqual([]);
  });

  it("[SPC7] a data folder with spaces is used by one process, and never without its list", async () => {
    const data = temporaryFolder();
    const host = await startPeer({ data, spaces: { shop: {} } });
    await put(host, "shop/a", "kept");
    await expect(startPeer({ data, spaces: {} })).rejects.toMatchObject({ code: "YARROW_STORE_LOCKED" });
    await host.close();
    await expect(put(host, "shop/a", "late")).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
    await expect(startPeer({ data })).rejects.toThrow("holds spaces, but none are configured");
    expect(await textOf(await startPeer({ data: spaceFolder(data, "shop") }), "shop/a")).toBe("kept");
  });
});

describe("failures", () => {
  it("[SPC9] a damaged and a locked space affect only their own clients, and are retried", LONG, async () => {
    const data = temporaryFolder();
    const damaged = join(spaceFolder(data, "damaged"), "yarrow.db");
    fs.mkdirSync(spaceFolder(data, "damaged"), { recursive: true });
    fs.writeFileSync(damaged, "this is not a database".repeat(500));
    const other = await startPeer({ data: spaceFolder(data, "locked") });
    const lines = [];
    const host = await startPeer({
      data,
      spaces: { damaged: {}, locked: {}, well: {} },
      log: (line) => lines.push(line),
    });
    expect(host.status().spaces).toMatchObject([
      { state: "failed", failure: { code: "YARROW_STORE_CORRUPT" } },
      { state: "failed", failure: { code: "YARROW_STORE_LOCKED" } },
      { state: "ready" },
    ]);
    expect(host.status().problems).toMatchObject([
      { part: "space", detail: expect.stringMatching(/^space damaged: /) },
      { part: "space" },
    ]);
    expect(
      lines
        .filter(({ level }) => level === "error")
        .map(({ fields }) => String(fields.space))
        .toSorted(),
    ).toEqual(["damaged", "locked"]);
    expect([await ready(host), await ready(host, "/healthz"), await ready(host, "/locked/readyz")]).toEqual([
      200, 200, 503,
    ]);
    await put(host, "well/a", "served");
    const waiting = connectClient(host.url, "damaged/a");
    waiting.text.insert(0, "typed");
    await until(() => waiting.closes.includes(1013));
    fs.rmSync(damaged);
    await other.close();
    await until(() => host.status().spaces.every(({ state }) => state === "ready"));
    await until(async () => (await textOf(host, "damaged/a")) === "typed");
    expect(host.status().problems).toEqual([]);
    expect(host.space("locked").status().publicKey).toBe(host.status().publicKey);
    expect(fs.existsSync(join(spaceFolder(data, "locked"), "identity.key.replaced"))).toBe(true);
  });

  it("[SPC19] a listing across spaces fails instead of leaving out a space that cannot be read", async () => {
    const data = temporaryFolder();
    const other = await startPeer({ data: spaceFolder(data, "m") });
    const host = await startPeer({ data, spaces: { a: {}, m: {}, n: "away", z: {} }, authorize: anyUser });
    for (const name of ["a/1", "z/1"]) await put(host, name, "x");
    for (const options of [{}, { prefix: "m" }, { after: "a/1" }, { after: "m/1" }])
      expect(() => namesOf(host, options)).toThrow("space m has failed");
    expect((await ask(host.url, "GET", "/documents")).status).toBe(503);
    const unaffected = [{ limit: 1 }, { prefix: "z" }, { after: "n" }].map((options) => namesOf(host, options));
    expect(unaffected).toEqual([["a/1"], ["z/1"], ["z/1"]]);
    await other.close();
    await host.setSpaces({ a: { closed: true }, z: {} });
    expect([(await ask(host.url, "GET", "/documents")).status, namesOf(host)]).toEqual([503, ["a/1", "z/1"]]);
  });

  it("[SPC9] a space that fails while it runs is started again, and the host carries on", LONG, async () => {
    const data = temporaryFolder();
    const host = await startPeer({ data, spaces: { lost: {}, well: {} } });
    const [events, tab] = [[], await connectSynced(host.url, "well/a")];
    host.on("failed", () => events.push("host failed"));
    host.on("space", ({ name, running }) => events.push(`${name} ${running}`));
    const writer = await connectSynced(host.url, "lost/a");
    fs.rmSync(spaceFolder(data, "lost"), { recursive: true });
    writer.text.insert(0, "typed");
    await until(() => events.length === 2);
    expect(events).toEqual(["lost false", "lost true"]);
    await until(async () => (await textOf(host, "lost/a")) === "typed");
    expect([tab.closes, host.status().sessions]).toEqual([[], 2]);
  });

  it("[SPC9] a full space refuses its own writes only, and is reported", async () => {
    const opened = vi.spyOn(SqliteStore.prototype, "recordKeepDeleted");
    onTestFinished(() => opened.mockRestore());
    const host = await startPeer({ spaces: { full: {}, well: {} } });
    const [store] = opened.mock.contexts;
    store.limitPages(1);
    await expect(put(host, "full/a", "x".repeat(500_000))).rejects.toMatchObject({ code: "YARROW_STORE_FULL" });
    expect([stateOf(host, "full"), stateOf(host, "well")]).toEqual(["read-only", "ready"]);
    expect(host.status().problems).toMatchObject([
      { part: "space", detail: expect.stringMatching(/^space full: .*full/) },
    ]);
    await put(host, "well/a", "x".repeat(500_000));
    expect(await ready(host)).toBe(200);
  });

  it("[SPC9] when the set of unlisted names fails, the host stops and frees its folder", async () => {
    const data = temporaryFolder();
    const host = await startPeer({ data, keepUnlisted: true, spaces: { shop: {} } });
    const failed = new Promise((resolve) => host.on("failed", resolve));
    const [tab, writer] = [await connectSynced(host.url, "shop/a"), await connectSynced(host.url, "outside")];
    for (const file of ["yarrow.db", "yarrow.db-wal", "yarrow.db-shm"]) fs.rmSync(join(data, file));
    writer.text.insert(0, "typed");
    expect(await failed).toMatchObject({ code: "YARROW_STORE_FAILED" });
    await until(() => tab.closes.includes(1012));
    expect(stateOf(await startPeer({ data, spaces: { shop: {} } }), "shop")).toBe("ready");
  });

  it("[SPC14] a space that cannot reach its peers is reported, and the process is ready if another space is", async () => {
    const gone = await startPeer();
    await gone.close();
    const spaces = { new: { peer: gone.url } };
    const host = await startPeer({ spaces });
    expect([stateOf(host, "new"), await ready(host)]).toEqual(["joining", 503]);
    await until(() =>
      host.status().problems.some(({ detail }) => detail.startsWith("space new: no peer can be reached")),
    );
    await host.setSpaces({ ...spaces, well: {} });
    expect(host.status().spaces).toMatchObject([{ downLinks: 1 }, { downLinks: 0 }]);
    expect([stateOf(host, "new"), await ready(host), await ready(host, "/readyz?space=new")]).toEqual([
      "joining",
      200,
      503,
    ]);
    expect(await ready(await startPeer({ spaces: { elsewhere: "away" } }))).toBe(200);
  });
});

describe("a folder that already holds a set", () => {
  const NAMES = ["a", "shop-7", "shop-7/a", "shop-7/b", "shop-7/\u{10FFFF}c", "shop-70/a", "shop-8/a", "z"];
  const KEPT = ["a", "shop-7", "shop-70/a", "z"];

  it("[SPC6] keeps unlisted names, and stops serving the prefixes that are listed", LONG, async () => {
    const data = temporaryFolder();
    const before = await startPeer({ data, query: true });
    const since = before.cursor();
    for (const name of NAMES) await put(before, name, "old words");
    await before.close();
    const host = await startPeer({ data, spaces: { "shop-8": "away" } });
    await until(async () => (await queried(host)).length === NAMES.length - 1);
    const [moved, staying] = [await connectSynced(host.url, "shop-7/a"), await connectSynced(host.url, "shop-70/a")];
    const handle = await host.open("shop-7/b");
    await host.setSpaces({ "shop-7": { closed: true }, "shop-8": "away" });

    await until(() => moved.closes.includes(1013));
    await expect(handle.saved()).rejects.toThrow(/closed|wrong space/);
    expect(await host.show("shop-7/a")).toBeUndefined();
    expect(namesOf(host)).toEqual(KEPT);
    expect(namesOf(host, { limit: 1, after: "shop-7" })).toEqual(["shop-70/a"]);
    expect((await host.at(new Date()).documents({ limit: 3 })).map(({ name }) => name)).toEqual(KEPT.slice(0, 3));
    const unlisted = host.space("_unlisted");
    expect(await queried(unlisted)).toEqual(KEPT);
    expect((await unlisted.search("words", { timeoutMs: 60_000 })).total).toBe(KEPT.length);
    const { text } = await ask(data, "GET", `/changes?since=${since}&waitMs=0&space=_unlisted`);
    expect(
      text
        .trim()
        .split("\n")
        .flatMap((line) => JSON.parse(line).name ?? []),
    ).toEqual(KEPT);
    const consumed = [];
    await unlisted.consume("all", ({ name }) => consumed.push(name), { existing: true, debounceMs: 0 });
    await until(() => consumed.includes("z") && host.status().consumers[0].waiting === 0);
    expect(new Set(consumed)).toEqual(new Set(KEPT));
    const exported = Array.from(exportDocuments(data, "shop-7/"), ({ name }) => name);
    expect(exported).toEqual(NAMES.slice(2, 5));
    expect(staying.closes).toEqual([]);

    await host.close();
    await until(() => staying.closes.includes(1012));
    expect(await queried(await startPeer({ data }))).toEqual(NAMES);
  });

  it("[SPC6] with keepUnlisted, a new folder joins the set of unlisted names", async () => {
    const first = await startPeer({ cluster: "acme", keepUnlisted: true, spaces: { shop: {} } });
    await Promise.all([put(first, "outside", "x"), put(first, "shop/a", "x")]);
    const data = temporaryFolder();
    const second = await startPeer({
      data,
      cluster: "acme",
      keepUnlisted: true,
      spaces: { shop: {} },
      peers: [first.url],
    });
    await until(() => namesOf(second).length === 2);
    expect([storedNames(data), storedNames(spaceFolder(data, "shop"))]).toEqual([["outside"], ["shop/a"]]);
  });
});

it("[SPC15] each space has its own archive, backups and webhook deliveries, and is restored alone", LONG, async () => {
  const delivered = [];
  const receiver = createServer(async (request, response) => {
    delivered.push((await request.toArray()).join(""));
    response.end();
  });
  onTestFinished(() => void receiver.close());
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  const [url, folder] = [pathToFileURL(temporaryFolder()).href, temporaryFolder()];
  const spaces = { one: {}, two: {} };
  const host = await startPeer({
    spaces,
    archive: { url },
    backups: { folder, everyMs: 1_000, keep: 1 },
    webhook: { url: `http://127.0.0.1:${receiver.address().port}`, secret: `whsec_${"A".repeat(32)}`, debounceMs: 0 },
  });
  await Promise.all([put(host, "one/a", "first"), put(host, "two/a", "second")]);
  for (const space of ["one", "two"]) {
    await until(() => host.space(space).status().backup.taken > 0);
    expect(host.space(space).status().backup.last.file).toContain(spaceFolder(folder, space));
    await until(() => delivered.some((body) => body.includes(`${space}/a`)));
  }
  const { clusterId } = host.space("two").status();
  await host.close();
  expect(await summarizeArchive(spaceArchiveUrl(url, "two"))).toMatchObject({ clusterId });
  const restored = await startPeer({ spaces: { two: {} }, archive: { url, restoreIfEmpty: true } });
  await until(() => stateOf(restored, "two") === "ready");
  expect(namesOf(restored)).toEqual(["two/a"]);
});
