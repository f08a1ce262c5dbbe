/**
 * Writes a peer, and three users' stores whose unsent patches are edits: Yjs updates with their bases.
 * `../edits.test.ts` says what must become of them. It runs in a process of its own, because it saves the whole IndexedDB.
 */
import "fake-indexeddb/auto";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { connect } from "@yarrow/core/client";
import { collection } from "@yarrow/core/client/collection";
import { saveIndexedDb } from "../indexed-db.mjs";
import { lineTo, settle, site, until } from "./sites.mjs";

const till = await site("till");
await till.writeRecords(["ann/1", "bob/1", "cleo/1", "cleo/2"].map((name) => ({ name, value: { open: true } })));
await leaveUnanswered();
await workOffline("bob", async (records) => {
  for (const name of ["bob/2", "bob/3"]) {
    await records.patch(name, { draft: true });
    await records.delete(name);
  }
  await records.patch("bob/3", { again: true });
});
await workOffline("cleo", async (records) => {
  for (const name of ["cleo/1", "cleo/2"]) await records.patch(name, { note: "x" });
});

mkdirSync("out", { recursive: true });
writeFileSync("out/till-indexed-db.bin", await saveIndexedDb());
await settle(till);
await till.close();
copyFileSync("till/yarrow.db", "out/till.db");
process.exit(0);

/** The peer saves Ann's patch, and its answer is lost. Another user then replaces one of the fields. */
async function leaveUnanswered() {
  const { line, client, records } = await openPage("ann");
  line.dropAnswers();
  await records.patch("ann/1", { note: "first", lines: ["tea"] });
  await until(async () => (await till.record("ann/1")).value.note === "first");
  client.close();
  await till.writeRecords([{ name: "ann/1", value: { note: "second" } }]);
}

async function workOffline(user, work) {
  const { line, client, records } = await openPage(user);
  line.cut();
  await until(() => records.state.connection === "offline");
  await work(records);
  client.close();
}

async function openPage(user) {
  const line = await lineTo(till);
  const client = connect({ peers: [line.url], token: user, offline: user });
  const records = collection(client, `${user}/`);
  await until(
    () => records.state.loaded && records.state.storage === "ready" && records.state.connection === "connected",
  );
  return { line, client, records };
}
