/** Rows that are missing or outdated although SQLite reports no error, as after a write that the disk has lost. */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { append, putDocument } from "@yarrow/replica/test/store-samples.ts";
import { openSqliteStore, recordBoot } from "../../src/store/open-store.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, connectSynced } from "../stock-client.ts";

const idOf = (name: string): string => `(SELECT id FROM document WHERE name = '${name}')`;
const lose = (table: string, name: string): string => `DELETE FROM ${table} WHERE document = ${idOf(name)};`;
const revert = (table: string): string => `DELETE FROM ${table}; INSERT INTO ${table} SELECT * FROM old.${table};`;
const write = (peer, name: string, text: string) =>
  peer.write(name, text, { format: "text", root: "body", overwrite: true });
const textOf = async (peer, name: string) => (await peer.read(name, { format: "text", root: "body" })).content;

function change(folder: string, sql: string): void {
  const database = new Database(path.join(folder, "yarrow.db"));
  database.prepare("ATTACH ? AS old").run(path.join(folder, "old.db"));
  database.exec(sql);
  database.close();
}

function keepCopy(folder: string): void {
  fs.copyFileSync(path.join(folder, "yarrow.db"), path.join(folder, "old.db"));
}

/** A shop that is linked to the office only while a test says so. */
async function sites() {
  const office = await startPeer({ cluster: "test" });
  const data = temporaryFolder();
  const log: { message: string; fields }[] = [];
  const start = (peers: string[]) =>
    startPeer({ cluster: "test", data, peers, discovery: false, catchUp: false, log: (line) => log.push(line) });
  const both = {
    office,
    data,
    log,
    shop: await start([office.url!]),
    /** Makes the peers equal, runs the SQL on the stopped shop, and starts it cut off. */
    async damage(sql: string) {
      await until(() => rootsEqual([office, both.shop]));
      await office.pauseLinks(true);
      await both.restart(() => change(data, sql));
    },
    async restart(meanwhile = () => {}) {
      await both.shop.close();
      meanwhile();
      both.shop = await start([office.url!]);
    },
    async heal() {
      await office.pauseLinks(false);
      await both.restart();
      await until(() => both.shop.status().links.some(({ equal }) => equal) && both.shop.quarantined().length === 0);
      expect(await both.shop.verify({ deep: true })).toMatchObject({ equal: true, local: { bad: [] } });
    },
  };
  await until(() => both.shop.status().state === "ready" && both.shop.status().links.some(({ equal }) => equal));
  return both;
}

/** Returns the state of a tab that typed into the document before it was erased and written again. */
async function eraseAndReuse(peer): Promise<Uint8Array> {
  const tab = await connectSynced(peer.url, "n");
  tab.text.insert(0, "secret");
  await until(() => peer.documents().length === 1);
  tab.provider.destroy();
  await peer.erase("n");
  await write(peer, "n", "fresh");
  return Y.encodeStateAsUpdate(tab.doc);
}

/** The close code for a tab that has the state when it connects, or gets it afterwards. */
async function codeForStaleTab(peer, state: Uint8Array, when: "before" | "after" = "before") {
  const tab = when === "before" ? connectClient(peer.url, "n") : await connectSynced(peer.url, "n");
  Y.applyUpdate(tab.doc, state);
  await until(() => tab.closes.length > 0);
  tab.provider.destroy();
  return tab.closes[0];
}

const NOTICES = {
  "a read": (peer) => expect(textOf(peer, "n")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_QUARANTINED" }),
  "a session": async (peer) => {
    const { provider, closes } = connectClient(peer.url, "n");
    await until(() => closes.length > 0);
    provider.destroy();
    expect(closes[0]).toBe(1011);
  },
  "a compaction": (peer) => peer.compact(),
  verify: async (peer) => expect((await peer.verify()).local.bad).toEqual([expect.stringMatching(/^n: /)]),
};

for (const [how, notice] of Object.entries(NOTICES)) {
  test(`[INC90] ${how} notices a missing snapshot, and a neighbour supplies its content`, async () => {
    const both = await sites();
    await write(both.shop, "n", "one ");
    await both.shop.compact();
    await write(both.shop, "n", "one two");
    await both.damage(`DELETE FROM update_log WHERE sequence = 1; ${lose("snapshot", "n")}`);
    await notice(both.shop);
    await until(() => both.shop.quarantined().some(({ name }) => name === "n"));
    await both.heal();
    expect([await textOf(both.shop, "n"), await textOf(both.office, "n")]).toEqual(["one two", "one two"]);
  });
}

test("[INC90] a new peer gets no part of a document as if it were the whole", async () => {
  const both = await sites();
  for (const text of ["one ", "one two"]) await write(both.shop, "n", text);
  await both.damage("DELETE FROM update_log WHERE sequence = 2");
  const till = await startPeer({ cluster: "test", peers: [both.shop.url!], discovery: false });
  await until(() => rootsEqual([both.shop, till]));
  expect(both.log.filter(({ fields }) => fields?.fact === "quarantined")).toMatchObject([{ fields: { name: "n" } }]);
  await till.close();
  await both.heal();
  expect(await textOf(both.shop, "n")).toBe("one two");
});

test("[INC90] lost revocations are reported by the name of their document", async () => {
  const both = await sites();
  await both.shop.revoke({ user: "eve" });
  await both.damage("DELETE FROM update_log");
  const name = expect.stringContaining(`/${both.shop.peerId}`);
  expect(both.shop.quarantined()).toMatchObject([{ name }]);
  expect(both.log.filter(({ fields }) => fields?.fact === "quarantined")).toMatchObject([{ fields: { name } }]);
  await both.heal();
});

test("[INC91] a new document does not get the rows of a lost record, which is fetched again", async () => {
  const both = await sites();
  await write(both.shop, "lost", "salaries");
  await both.damage("DELETE FROM document WHERE name = 'lost'");
  await write(both.shop, "new", "hello");
  expect(await textOf(both.shop, "new")).toBe("hello");
  expect((await both.shop.verify()).equal).toBe(false);
  await both.heal();
  expect(await textOf(both.shop, "lost")).toBe("salaries");
  expect(both.shop.status().documents.alive).toBe(2);
  await both.shop.erase("lost");
  await both.shop.close();
  expect(fs.readFileSync(path.join(both.data, "yarrow.db")).includes("salaries")).toBe(false);
});

test("[INC91] an edit is kept although the end of the log, which a snapshot includes, was lost", async () => {
  const both = await sites();
  await both.restart(() => keepCopy(both.data));
  for (const text of ["one ", "one two "]) await write(both.shop, "n", text);
  await both.shop.compact();
  await both.damage(revert("update_log") + revert("totals"));
  await write(both.shop, "n", "one two three");
  await both.restart();
  expect(await textOf(both.shop, "n")).toBe("one two three");
});

const FENCE_LOSSES = {
  "a missing fence": lose("fence", "n"),
  "an outdated fence": revert("fence"),
  "a missing record": "DELETE FROM document WHERE name = 'n'",
};

for (const [loss, sql] of Object.entries(FENCE_LOSSES)) {
  test(`[INC92] ${loss} keeps erased text out until a neighbour supplies it, and users can type`, async () => {
    const both = await sites();
    await write(both.shop, "n", "first");
    await both.restart(() => keepCopy(both.data));
    const stale = await eraseAndReuse(both.shop);
    await both.damage(sql);
    expect(await codeForStaleTab(both.shop, stale)).toBe(1011);
    const user = await connectSynced(both.shop.url!, "n");
    user.text.insert(0, "new ");
    await expect.poll(() => textOf(both.shop, "n")).toContain("new ");
    user.provider.destroy();
    await both.restart();
    expect(await codeForStaleTab(both.shop, stale)).toBe(1011);
    expect(await codeForStaleTab(both.shop, stale, "after")).toBe(1011);
    await both.heal();
    expect(await codeForStaleTab(both.shop, stale)).toBe(4404);
    expect(await textOf(both.office, "n")).not.toContain("secret");
  });
}

test("[INC92] an operator can release a document whose fence is lost", async () => {
  const both = await sites();
  await eraseAndReuse(both.shop);
  await both.damage(lose("fence", "n"));
  const offline = new Y.Doc();
  offline.getText("body").insert(0, "offline");
  expect(await codeForStaleTab(both.shop, Y.encodeStateAsUpdate(offline))).toBe(1011);
  expect(await both.shop.release("n")).toMatchObject({ outcome: "released" });
  await connectSynced(both.shop.url!, "n", "3.1.0", offline);
  await expect.poll(() => textOf(both.shop, "n")).toContain("offline");
});

for (const table of ["document", "bucket", "checkpoint"]) {
  test(`[INC93] an outdated table ${table} loses no edit and undoes no deletion`, async () => {
    const both = await sites();
    for (const name of ["edited", "deleted"]) await write(both.shop, name, "one ");
    await both.shop.compact();
    await until(() => rootsEqual([both.office, both.shop]));
    await both.office.pauseLinks(true);
    await both.restart(() => keepCopy(both.data));
    await write(both.shop, "edited", "one two");
    await both.shop.delete("deleted");
    await both.shop.compact();
    await both.restart(() => change(both.data, revert(table)));
    await both.shop.verify();
    await both.heal();
    expect(both.office.documents().map(({ name }) => name)).toEqual(["edited"]);
    expect(await textOf(both.office, "edited")).toBe("one two");
  });
}

for (const table of ["log_place", "totals"]) {
  test(`[INC93] the log is read completely and once after ${table} was outdated`, () => {
    const folder = temporaryFolder();
    const open = () => openSqliteStore({ folder, durability: "normal", now: () => 1 });
    const fill = (store) =>
      store.transaction(() => {
        for (let row = 0; row < 2_100; row++) append(store, "a", 1, 10, "x");
        putDocument(store, "a", 1);
      });
    open().close();
    keepCopy(folder);
    const before = open();
    fill(before);
    before.close();
    change(folder, revert(table));
    const store = open();
    store.checkIndexes();
    fill(store);
    expect(store.readLog(1, 1, 0, 9_999)).toHaveLength(4_200);
    expect(store.counts()).toMatchObject({ alive: 1, logRows: 4_200 });
    store.close();
  });
}

test("[INC94] the store keeps the progress of the daily check, and makes it due after a crash", () => {
  const folder = temporaryFolder();
  const open = (at = folder) => openSqliteStore({ folder: at, durability: "normal", now: () => 1 });
  let store = open();
  recordBoot(store, 1_000);
  expect(store.readScrubMark()).toEqual({ beganMs: 1_000 });
  const positions = [
    { stage: "documents", after: "00ff00ff00ff00ff" },
    { stage: "log", after: 7 },
    { stage: "snapshots", after: "" },
    undefined,
  ];
  for (const position of positions) {
    store.transaction(() => store.writeScrubMark({ beganMs: 2_000, position }));
    store.close();
    store = open();
    expect(store.readScrubMark()).toEqual({ beganMs: 2_000, position });
  }
  store.close();
  fs.writeFileSync(path.join(folder, "yarrow.db-wal"), "");
  store = open();
  expect(store.readScrubMark()).toEqual({ beganMs: 0 });
  store.close();
});
