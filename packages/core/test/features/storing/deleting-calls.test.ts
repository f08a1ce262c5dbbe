import { cpSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { exportStates } from "../../../src/backup/export-documents.ts";
import { REMOVALS_RUNNING_MAX } from "../../../src/features/loading/load-limits.ts";
import { RECORDS_WRITING_MAX } from "../../../src/features/records/limits.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { Table, plain, problemsOf, textOf, type, withText, yjs } from "./table.ts";

async function start(options) {
  const table = new Table();
  const data = temporaryFolder();
  const removedLate = [];
  const reasons = [];
  const log = ({ message, fields }) => {
    if (message.includes("removed late")) removedLate.push(fields.name);
    if (/removed late|the row is gone/.test(message)) reasons.push(fields.reason);
  };
  table.set("page", yjs(withText("Secret")));
  const peer = await table.startPeer({ data, log, ...options });
  await peer.show("page");
  await settle(peer);
  table.requests.length = 0;
  return { table, peer, data, log, removedLate, reasons };
}

/** A peer that has the deletion, and nothing that was written after it. */
async function startWithDeletion(table, state) {
  const peer = await table.startPeer();
  await peer.importState("page", state);
  return peer;
}

const exported = (data) => exportStates(data, "page").next().value.state;
const countView = (table) => table.set("page", table.rows.get("page").answer);
const fail = () => Promise.reject(new Error("the database is down"));

const CALLS = {
  delete: (peer) => peer.delete("page"),
  erase: (peer) => peer.erase("page"),
  rename: (peer) => peer.rename("page", "moved"),
  writeRecords: (peer) => peer.writeRecords([{ name: "page", delete: true }]),
  move: async (peer) => peer.delete("page", { expects: (await peer.show("page")).fingerprint, moved: { files: [] } }),
};

describe("[ROW10] a deleting call", () => {
  test.each(Object.keys(CALLS))("has removed the row when it returns, and leaves the next one: %s", async (call) => {
    const { table, peer, removedLate, reasons } = await start();
    await CALLS[call](peer);
    expect(table.rows.has("page")).toBe(false);
    expect(reasons).toEqual(["same-row"]);
    table.set("page", plain("New"));
    await settle(peer);
    await type(peer, " page");
    await peer.flush("page");
    expect([table.text(), removedLate]).toEqual(["New page", []]);
  });

  test("follows a changing revision, and leaves a row that is inserted meanwhile to the next call", async () => {
    const { table, peer } = await start();
    table.beforeStore = () => (table.requests.length === 1 ? countView(table) : table.set("page", plain("New")));
    await peer.erase("page");
    expect([table.calls, table.rows.get("page").answer]).toEqual([["erase page", "erase page"], plain("New")]);
    table.beforeStore = () => {};
    await peer.erase("page");
    expect(table.rows.size).toBe(0);
  });

  test("changes no row if it fails", async () => {
    const { table, peer } = await start();
    await expect(peer.delete("page", { expects: "" })).rejects.toMatchObject({ code: "YARROW_DOCUMENT_CHANGED" });
    await settle(peer);
    expect([table.calls, table.text()]).toEqual([[], "Secret"]);
  });

  test("is not overtaken by a later write", async () => {
    const { table, peer } = await start();
    table.afterLoad = () => peer.versions("page");
    await Promise.all([peer.delete("page"), type(peer, "Fresh")]);
    await peer.flush("page");
    expect(table.text()).toBe("Fresh");
  });

  test.each(["afterLoad", "beforeStore"])("in bulk stops asking a database that is silent %s", LONG, async (hook) => {
    const { table, peer } = await start();
    const deleteMany = (prefix) => {
      const names = Array.from({ length: RECORDS_WRITING_MAX + 20 }, (_, index) => prefix + index);
      for (const name of names) table.set(name, yjs(withText(name)));
      return peer.writeRecords(names.map((name) => ({ name, delete: true })));
    };
    await deleteMany("answered/");
    expect([...table.rows.keys()]).toEqual(["page"]);
    table.requests.length = 0;
    const recovery = Promise.withResolvers();
    table[hook] = () => recovery.promise;
    await deleteMany("silent/");
    expect(table.requests.length).toBeLessThan(RECORDS_WRITING_MAX - REMOVALS_RUNNING_MAX);
    recovery.resolve();
    await until(() => table.rows.size === 1);
  });

  test.each(["mirror", "insert"])(
    "reaches the hook after a store that was under way, if the hooks %s",
    async (kind) => {
      const table = new Table();
      const mirror = {
        load: () => "empty",
        store: (request) => table.store({ ...request, revision: table.rows.get(request.name)?.revision }),
      };
      const peer = await table.startPeer(kind === "mirror" ? mirror : {});
      const deleted = Promise.withResolvers();
      table.beforeStore = (request) => request.type === "document.store" && deleted.promise;
      await type(peer, "Secret");
      const flushed = peer.flush("page");
      await until(() => table.requests.length === 1);
      await peer.delete("page");
      deleted.resolve();
      await flushed;
      await settle(peer);
      expect([table.calls, table.rows.size]).toEqual([["store page", "delete page"], 0]);
    },
  );

  /** The first store ends after the next read of the row, and before that read's answer arrives. */
  async function startWithOvertakingStore() {
    const table = new Table();
    const peer = await table.startPeer();
    const read = Promise.withResolvers();
    table.beforeStore = () => read.promise;
    await type(peer, "Secret");
    const flushed = peer.flush("page");
    await until(() => table.requests.length === 1);
    table.afterLoad = ({ name }) => {
      if (name !== "page") return undefined;
      table.afterLoad = () => {};
      read.resolve();
      return flushed;
    };
    return { table, peer };
  }

  test.each([
    ["delete", []],
    ["erase", []],
    ["rename", ["moved"]],
  ])("%s removes a row that the first store has inserted after the call's read", async (call, left) => {
    const { table, peer } = await startWithOvertakingStore();
    await CALLS[call](peer);
    await settle(peer);
    expect([...table.rows.keys()]).toEqual(left);
  });

  test("keeps the application's row that has replaced such a store", async () => {
    const { table, peer } = await startWithOvertakingStore();
    table.beforeStore = (request) => request.type === "document.delete" && table.set("page", plain("New page"));
    await peer.delete("page");
    await settle(peer);
    expect(table.rows.get("page").answer).toEqual(plain("New page"));
    expect(table.calls.filter((call) => call === "delete page")).toHaveLength(1);
  });
});

describe("[ROW11] a peer that has only the deletion", () => {
  async function deleteRow() {
    const { table, peer, data } = await start();
    const row = table.rows.get("page");
    let state;
    table.beforeStore = () => (state ??= exported(data));
    await peer.delete("page");
    await peer.close();
    return { table, row, state, data };
  }

  test("removes the row that the call saw", async () => {
    const { table, row, state } = await deleteRow();
    table.rows.set("page", row);
    await (await startWithDeletion(table, state)).flush("page");
    expect(table.rows.size).toBe(0);
  });

  test.each([
    ["another document's bytes and an equal revision", { answer: yjs(withText("Secret")) }],
    ["other content and an equal revision", { answer: plain("New") }],
    ["the same bytes and another revision", { revision: 99 }],
  ])("neither removes nor loads a row with %s", LONG, async (_, change) => {
    const { table, row, state } = await deleteRow();
    table.rows.set("page", { ...row, ...change });
    const peer = await startWithDeletion(table, state);
    await until(() => /page: .*remove the row, or call reset/.test(problemsOf(peer)));
    await peer.open("page");
    expect([table.calls, await textOf(peer)]).toEqual([["delete page"], ""]);
    expect(await peer.reset("page")).toMatchObject({ changed: true });
  });

  test("loads a restored row if an export has carried the absence", async () => {
    const { table, row, data } = await deleteRow();
    table.rows.set("page", row);
    const peer = await startWithDeletion(table, exported(data));
    await type(peer, " again");
    await peer.flush("page");
    expect(table.text()).toBe("Secret again");
  });
});

describe("[ROW6] a row with a view counter is removed late, and logged,", () => {
  test.each(["afterLoad", "beforeStore"])("by another peer after a failure %s", LONG, async (hook) => {
    const { table, peer, log, removedLate } = await start();
    const relay = await startPeer({ peers: [peer.url] });
    await relay.ready();
    table[hook] = fail;
    await peer.erase("page");
    await until(() => relay.status().root === peer.status().root);
    await peer.close();
    countView(table);
    table[hook] = () => {};
    await table.startPeer({ peers: [relay.url], log });
    await until(() => removedLate.length > 0);
    expect([removedLate, table.rows.size]).toEqual([["page"], 0]);
  });

  test("after a kill within the call", async () => {
    const { table, peer, data, log, removedLate } = await start();
    const killed = temporaryFolder();
    const row = table.rows.get("page");
    table.beforeStore = () => cpSync(data, killed, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    await peer.delete("page");
    await peer.close();
    table.beforeStore = () => {};
    table.set("page", row.answer);
    await settle(await table.startPeer({ data: killed, log }));
    expect([removedLate, table.rows.size]).toEqual([["page"], 0]);
  });

  test("after a deletion at a peer without hooks", async () => {
    const { table, peer, removedLate, reasons } = await start();
    const other = await startPeer({ peers: [peer.url] });
    await settle(peer, other);
    countView(table);
    await other.delete("page");
    await settle(peer, other);
    expect([removedLate, table.rows.size]).toEqual([["page"], 0]);
    expect(reasons).toEqual(["unread"]);
  });
});
