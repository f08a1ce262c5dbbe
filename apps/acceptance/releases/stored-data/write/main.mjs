/**
 * Writes stored data with the installed release, into `out/`. Each device has synced with the office, and has then done
 * every kind of work offline. `../devices.test.ts` says what must become of it.
 */
import "fake-indexeddb/auto";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import * as core from "@yarrow/core";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { addFile, uploads } from "@yarrow/core/client/files";
import * as outboxes from "@yarrow/core/client/outbox";
import manifest from "@yarrow/core/package.json" with { type: "json" };
import * as Y from "yjs";
import { saveIndexedDb } from "../indexed-db.mjs";
import { writeArchive } from "./archive.mjs";
import { authorize, editAs, lineTo, settle, site, sitesWithConflicts, until } from "./sites.mjs";
import { writeStandby } from "./standby.mjs";
import { writeDeletions, writeWiki } from "./wiki.mjs";

const COMMAND = `node_modules/@yarrow/core/${manifest.bin.yarrow}`;
const ORDERS = ["deleted", "ended", "patched", "recreated", "refused", "renamed", "untouched"];
/** Before 0.7.0, the edit that breaks the rule is made offline, and is refused after the upgrade. */
const HAS_RULES = "WriteRefusedError" in core;
/** Marks of moves, orphaned edits and detached tables exist since 0.9.0. */
const IS_SINCE_0_9 = manifest.version.localeCompare("0.9.0", "en", { numeric: true }) >= 0;
/** Marks of `forget`, withheld rows and the originals of patches exist since 0.10.0. */
const IS_SINCE_0_10 = "forget" in outboxes;
/** Row revisions, front matter and hidden content exist since 0.11.0. */
const IS_SINCE_0_11 = manifest.version.localeCompare("0.11.0", "en", { numeric: true }) >= 0;
/** Deletions have marks of the row that their call saw since 0.12.0. */
const IS_SINCE_0_12 = manifest.version.localeCompare("0.12.0", "en", { numeric: true }) >= 0;
/** Snapshots of the archive drop deleted content since 0.13.0. */
const IS_SINCE_0_13 = manifest.version.localeCompare("0.13.0", "en", { numeric: true }) >= 0;
/** Followers keep search marks since 0.14.0. */
const IS_SINCE_0_14 = manifest.version.localeCompare("0.14.0", "en", { numeric: true }) >= 0;
/** Since 0.16.0, a device stores calls instead of edits, and an open document does not take an unsent patch. */
const IS_SINCE_0_16 = manifest.version.localeCompare("0.16.0", "en", { numeric: true }) >= 0;
/** Remembered protections, keys of CSV exports and inherited stores exist since 0.17.0. */
const IS_SINCE_0_17 = manifest.version.localeCompare("0.17.0", "en", { numeric: true }) >= 0;
/** It wins against every device. */
const HIGHEST_CLIENT = 2 ** 32 - 1;
const refuseNegative = ({ after }) => (after?.data?.count < 0 ? "negative" : undefined);
const validate = { "orders/": refuseNegative, "drafts/": refuseNegative };

mkdirSync("out");
const { office, shop } = await sitesWithConflicts(["price"], {
  authorize: readsPrices,
  ...(HAS_RULES && { validate }),
});
await shop.close();
await fillOffice();

const line = await lineTo(office);
const database = "./client/sqlite" in manifest.exports ? new DatabaseSync("out/device.db") : undefined;
const sqlite = database && (await import("@yarrow/core/client/sqlite"));
const storage = sqlite?.sqliteStorage(database);
const stores = storage ? [{}, { storage }] : [{}];
if (IS_SINCE_0_10) await withholdPrice();
if (IS_SINCE_0_11) await hideContent();
const devices = await Promise.all(stores.map(syncDevice));
if (IS_SINCE_0_10) await Promise.all(devices.map(forgetTeam));
if (IS_SINCE_0_9) await orphanEdits();
// A selection remembers a row that has left it.
await office.writeRecords([{ name: "jobs/left", value: { open: false } }]);
for (const { jobs } of devices) await until(() => !find(jobs, "jobs/left")?.value.open);
line.cut();
if (IS_SINCE_0_10) await hidePatches();
for (const device of devices) await workOffline(device);
writeFileSync("out/indexed-db.bin", await saveIndexedDb());
await storage?.idle();
if (IS_SINCE_0_9) await interruptLogout();
database?.close();

await office.writeRecords([{ name: "orders/patched", value: { table: 4 } }]);
await office.rename("orders/renamed", "orders/renamed-2");
await office.delete("orders/ended");
if (IS_SINCE_0_9) await moveCard();
await settle(office);
await office.backup("out/office.backup");
await office.close();
copyFileSync("office/yarrow.db", "out/office.db");
execFileSync(process.execPath, [COMMAND, "export", "out/office.jsonl", "--full", "--data", "office"]);
if (IS_SINCE_0_11) await writeWiki();
if (IS_SINCE_0_12) await writeDeletions();
await writeArchive({ isTrimmed: IS_SINCE_0_13 });
if (IS_SINCE_0_14) await writeStandby();
// The first releases lack what it imports.
if (IS_SINCE_0_17) await (await import("./shop.mjs")).writeShop(COMMAND);
if (!IS_SINCE_0_16) execFileSync(process.execPath, [`${import.meta.dirname}/edits.mjs`], { stdio: "inherit" });
process.exit(0);

async function fillOffice() {
  await office.writeRecords([
    ...ORDERS.map((key) => ({ name: `orders/${key}`, value: { count: 1, box: { size: 1, lid: true } } })),
    ...["closed", "left", "patched"].map((key) => ({ name: `jobs/${key}`, value: { open: true, title: key } })),
  ]);
  await office.write("notes/edited", "Monday", { format: "text", principal: "bob" });
  await office.saveVersion("notes/edited", { label: "first" });
  await office.addFile("notes/edited", Buffer.from("plan"), { id: "plan" });
  await office.write("notes/erased", "secret", { format: "text" });
  await office.erase("notes/erased");
  if (!IS_SINCE_0_9) return;
  await office.writeRecords([
    { name: "jobs/erased", value: { open: true, title: "secret" } },
    { name: "cards/moved", value: { title: "Ada", phone: "1" } },
  ]);
  await office.addFile("cards/moved", Buffer.from("scan"), { id: "scan" });
  if (!IS_SINCE_0_10) return;
  await office.writeRecords([
    { name: "prices/tea", value: { cents: 1 } },
    { name: "team/plan", value: { title: "Forgotten" } },
    { name: "tasks/hidden", value: { owner: "nobody" } },
  ]);
}

function readsPrices(question) {
  const isPrice = (question.name ?? question.prefix)?.startsWith("prices/");
  return isPrice ? { user: "ann", access: "read" } : authorize(question);
}

/** Each device reads a price, and then meets a peer that has lost it. The user has no right to give it back. */
async function withholdPrice() {
  const { update } = await office.show("prices/tea");
  const before = await site("before", { authorize: readsPrices });
  const restored = await site("restored", { authorize: readsPrices });
  for (const peer of [before, restored]) await peer.importUpdate("prices/tea", update);
  await before.writeRecords([{ name: "prices/tea", value: { cents: 2 } }]);
  for (const options of stores) {
    await readPrice(before, 2, options);
    await readPrice(restored, 1, options);
  }
  await Promise.all([before.close(), restored.close()]);
}

async function readPrice(peer, cents, options) {
  const client = connect({ peers: [peer.url], token: "ann", offline: "ann", ...options });
  const prices = collection(client, "prices/");
  await until(() => prices.state.loaded && find(prices, "prices/tea")?.value.cents === cents);
  await prices.saved();
  client.close();
  await storage?.idle();
}

async function forgetTeam({ client }) {
  const [team, plan] = [collection(client, "team/"), client.open("team/plan")];
  await until(() => team.state.loaded && plan.state.storage === "ready" && plan.doc.getMap("data").size > 0);
  await outboxes.forget(client, "team/");
}

/** A patch loses to Bob's concurrent value. If the record's open document takes both, only the original has the patch's. */
async function hidePatches() {
  await editAs(office, "tasks/hidden", HIGHEST_CLIENT, "bob", (doc) => doc.getMap("data").set("owner", "bob"));
  const { update } = await office.show("tasks/hidden");
  for (const { tasks, task } of devices) {
    await until(() => [tasks, task].every(({ state }) => state.connection === "offline"));
    await tasks.patch("tasks/hidden", { owner: "ann" });
    if (IS_SINCE_0_16) continue;
    await until(() => task.doc.getMap("data").get("owner") === "ann");
    Y.applyUpdate(task.doc, update);
  }
}

/** Another user's value waits behind a refused edit, and loses to Bob's meanwhile. */
async function hideContent() {
  await office.writeRecords([{ name: "drafts/hidden", value: { owner: "nobody" } }]);
  const clients = stores.map((options) => connect({ peers: [office.url], token: "cleo", offline: "cleo", ...options }));
  const drafts = clients.map((client) => client.open("drafts/hidden"));
  for (const draft of drafts) {
    const data = draft.doc.getMap("data");
    await until(() => draft.state.storage === "ready" && data.size > 0);
    data.set("count", -1);
    data.set("owner", "cleo");
    await until(() => draft.state.error);
  }
  await editAs(office, "drafts/hidden", HIGHEST_CLIENT, "bob", (doc) => doc.getMap("data").set("owner", "bob"));
  await until(() => drafts.every(({ doc }) => doc.getMap("data").get("owner") === "bob"));
  for (const client of clients) client.close();
  await storage.idle();
}

async function syncDevice(options) {
  const client = connect({ peers: [line.url], token: "ann", offline: "ann", ...options });
  const orders = collection(client, "orders/");
  const jobs = collection(client, "jobs/", { where: { open: true } });
  const note = client.open("notes/edited");
  await until(() => orders.state.loaded && jobs.state.loaded && note.doc.getText("text").length > 0);
  if (HAS_RULES) {
    await orders.patch("orders/refused", { count: -1 });
    await until(() => orders.state.error);
  }
  const cards = IS_SINCE_0_9 ? collection(client, "cards/") : undefined;
  if (cards) await until(() => cards.state.loaded);
  if (!IS_SINCE_0_10) return { client, orders, jobs, cards, note };
  const [tasks, task] = [collection(client, "tasks/"), client.open("tasks/hidden")];
  await until(() => tasks.state.loaded && task.state.storage === "ready" && task.doc.getMap("data").size > 0);
  return { client, orders, jobs, cards, note, tasks, task };
}

/** Each device patches a record that has left its selection, without knowing that the record has been erased. */
async function orphanEdits() {
  await office.writeRecords([{ name: "jobs/erased", value: { open: false } }]);
  for (const { jobs } of devices) await until(() => !find(jobs, "jobs/erased"));
  line.cut();
  for (const { jobs } of devices) {
    await until(() => jobs.state.connection === "offline");
    await jobs.patch("jobs/erased", { by: "ann" });
  }
  await office.erase("jobs/erased");
  line.heal();
  for (const { client } of devices) {
    const box = outboxes.outbox(client);
    await until(() => box.state.items.some(({ error }) => error?.code === "deleted"));
    box.close();
  }
}

/** Another user logs out, and the process ends after it has detached their table and before it has dropped it. */
async function interruptLogout() {
  const interrupted = Promise.withResolvers();
  const untilDrop = (sql, parameters) => {
    if (!sql.startsWith("DROP TABLE yarrow_detached")) return database.prepare(sql).all(...parameters);
    interrupted.resolve();
    return new Promise(() => {});
  };
  const client = connect({ peers: [line.url], token: "bob", offline: "bob", storage: sqlite.sqliteStorage(untilDrop) });
  await collection(client, "diary/").patch("diary/1", { text: "Bob's diary" });
  // It times out if the rest of this program takes long.
  client.logout({ discard: true }).catch(() => {});
  await interrupted.promise;
}

/** The office has one space, so the target stays beside the source. Both get the marks of a move all the same. */
async function moveCard() {
  const { fingerprint } = await office.show("cards/moved");
  const files = await office.files("cards/moved");
  for (const { state } of core.exportStates("office", "cards/moved", { move: true }))
    await office.importState("south/card", state);
  await office.delete("cards/moved", { expects: fingerprint, moved: { files } });
}

async function workOffline({ client, orders, jobs, cards, note }) {
  await until(() => [orders, jobs, note].every(({ state }) => state.connection === "offline"));
  const created = client.open("notes/created");
  await until(() => [note, created].every(({ state }) => state.storage === "ready"));
  note.doc.getText("text").insert(0, "Since ");
  created.doc.getText("text").insert(0, "New");

  for (const key of ["created", "ended", "patched", "renamed"]) await orders.patch(`orders/${key}`, { count: 2 });
  await orders.patch("orders/patched", { box: { lid: null }, tags: ["a"] });
  for (const key of ["deleted", "recreated"]) await orders.delete(`orders/${key}`);
  await orders.patch("orders/recreated", { count: 3 });
  if (!HAS_RULES) await orders.patch("orders/refused", { count: -1 });
  await jobs.patch("jobs/closed", { open: false });
  for (const key of ["created", "left", "patched"]) await jobs.patch(`jobs/${key}`, { open: true, by: "ann" });
  await cards?.patch("cards/moved", { phone: null });
  await collection(client, "unloaded/").patch("unloaded/created", { count: 4 });

  addFile(client, "orders/created", new File(["photo".repeat(60_000)], "photo.png", { type: "image/png" }));
  await until(() => uploads(client).state.pending[0]?.stored);
  client.close();
}

function find({ state }, name) {
  return state.records.find((record) => record.name === name);
}
