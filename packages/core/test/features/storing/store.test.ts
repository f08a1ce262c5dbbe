import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { loadByUrl } from "../../../src/features/loading/load-by-url.ts";
import { storeByUrl } from "../../../src/features/storing/store-by-url.ts";
import { byToken, caller, startApplication, statusOf } from "../../integration/application.ts";
import { rootsEqual, settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { Table, plain, problemsOf, textOf, type, versionsOf, withText, yjs } from "./table.ts";

async function start(answer = yjs(withText("Monday")), options) {
  const table = new Table();
  table.set("page", answer);
  const peer = await table.startPeer(options);
  await peer.show("page");
  return { table, peer };
}

function fail() {
  throw new Error("the database is down");
}

describe("[ROW1] store", () => {
  test("gets the bytes, the editors and the content of one state, and is not called without a change", async () => {
    const { table, peer } = await start();
    await settle(peer);
    await type(peer, " Tuesday", "page", "ann");
    await settle(peer);
    await type(peer, " Wednesday");
    const [first, second] = table.requests;
    expect(table.requests).toHaveLength(2);
    expect(first).toMatchObject({ revision: 1, editors: [], loaded: true });
    expect(second).toMatchObject({ revision: 2, editors: ["ann"] });
    expect(second).not.toHaveProperty("loaded");
    expect(await second.read({ format: "text" })).toBe("Monday Tuesday");
    expect(await second.read({ format: "markdown", root: "missing" })).toBe("");
    await peer.flush("page");
    await peer.flush("page");
    expect([table.text(), table.requests.length]).toEqual(["Monday Tuesday Wednesday", 3]);
  });

  test("gets the edits that another server has stored, although their row has the whole document", async () => {
    const { table, peer } = await start();
    await settle(peer);
    table.set("page", yjs(withText(" Tuesday", table.bytes())));
    await (await peer.open("page")).close();
    await until(async () => (await textOf(peer)) === "Monday Tuesday");
    await settle(peer);
    expect(await table.requests.at(-1).read({ format: "text" })).toBe("Monday Tuesday");
    await peer.flush("page");
    expect(table.requests).toHaveLength(2);
  });

  test("gets an edit that only deletes", async () => {
    const { table, peer } = await start();
    await peer.write("page", "", { format: "text", overwrite: true });
    await peer.flush("page");
    expect(table.text()).toBe("");
  });

  test("covers existing documents at its first start, and the last edit at a close", async () => {
    const [data, table] = [temporaryFolder(), new Table()];
    const before = await startPeer({ data });
    await type(before, "Monday");
    await before.close();
    const peer = await table.startPeer({ data });
    await settle(peer);
    expect(table.text()).toBe("Monday");
    await type(peer, " Tuesday");
    await peer.close();
    expect(table.text()).toBe("Monday Tuesday");
  });

  test("[ROW13] is marked as loaded if the row has everything, also at its first start", async () => {
    const [data, table] = [temporaryFolder(), new Table()];
    for (const name of ["bytes", "shortened"]) table.set(name, yjs(withText("Monday")));
    for (const name of ["text", "edited"]) table.set(name, plain("Monday"));
    const before = await table.startPeer({ data, store: undefined });
    for (const name of table.rows.keys()) await before.show(name);
    await type(before, " Tuesday", "edited");
    const shortened = await before.open("shortened");
    shortened.doc.getText("text").delete(0, 3);
    await shortened.saved();
    await before.close();
    await settle(await table.startPeer({ data }));
    const marks = Object.fromEntries(table.requests.map(({ name, loaded = false }) => [name, loaded]));
    expect(marks).toEqual({ bytes: true, text: true, shortened: false, edited: false });
  });

  test("is called only while the peer is a writer, and leaves the group name `store` to the application", async () => {
    const table = new Table();
    const writer = await startPeer();
    const peer = await table.startPeer({ peers: [writer.url], role: "follower" });
    await peer.consume("store", () => {});
    await type(writer, "Monday");
    await settle(writer, peer);
    await expect(peer.flush("page")).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
    expect(table.requests).toEqual([]);
    await peer.setRole("writer");
    await until(() => table.text() === "Monday");
    await peer.setRole("follower");
    await until(() => peer.status().consumers.length === 1);
  });

  test("is not called by an isolated copy", async () => {
    const { table, peer } = await start(undefined, { apart: true });
    table.set("page", plain("Rewritten"));
    await (await peer.open("page")).close();
    for (const call of ["flush", "reset"])
      await expect(peer[call]("page")).rejects.toMatchObject({ code: "YARROW_ROW_NOT_STORED" });
    expect([table.requests, await textOf(peer)]).toEqual([[], "Monday"]);
  });

  test("runs in each space, with full names", async () => {
    const table = new Table();
    const host = await table.startPeer({ spaces: { acme: {}, zeta: {} } });
    for (const name of ["acme/page", "zeta/page"]) {
      await type(host, name, name);
      await host.flush(name);
      expect(table.text(name)).toBe(name);
    }
    expect(host.status().problems).toEqual([]);
  });

  test("needs load, and a revision in its answers", async () => {
    await expect(startPeer({ store: () => {} })).rejects.toThrow(/store \(--store-url\) needs load/);
    const peer = await startPeer({ load: () => yjs(withText("Monday")), store: () => {} });
    await expect(peer.show("page")).rejects.toThrow(/needs a revision/);
    const without = await startPeer();
    await expect(without.flush("page")).rejects.toThrow("flush needs the option store (--store-url)");
    await expect(without.reset("page")).rejects.toThrow("reset needs the option load (--load-url)");
  });

  test("[ROW6, ROW8] works over HTTP", async () => {
    let row = {
      revision: 1,
      body: '{"roots":{"text":{"format":"text","content":"Monday"}}}',
      type: "application/json",
    };
    const contents = [];
    const application = await startApplication((data, response) => {
      const headers = row && { "yarrow-revision": row.revision };
      if (!("revision" in data)) return row === undefined ? 204 : [row.type, row.body, headers];
      if (data.revision !== String(row.revision)) return 409;
      contents.push(data.content);
      const body = data.update && Buffer.from(data.update, "base64");
      row = body && { revision: row.revision + 1, body, type: "application/octet-stream" };
      response.setHeader("yarrow-revision", row?.revision ?? "");
      return 204;
    });
    const store = storeByUrl({ ...application, content: [["text", "text"]] });
    const peer = await startPeer({ load: loadByUrl(application), store, authorize: byToken });
    const call = caller(peer, "backend");
    await type(peer, " Tuesday");
    expect(await statusOf(call("POST", "/flush/page"))).toBe(200);
    row = { revision: 9, body: withText("Friday"), type: "application/octet-stream" };
    const reset = await (await call("POST", "/reset/page")).json();
    expect(reset).toEqual({ changed: true, version: (await peer.versions("page"))[0].id });
    await peer.delete("page");
    await peer.flush("page");
    expect(row).toBeUndefined();
    expect(contents).toEqual([{ text: "Monday" }, { text: "Monday Tuesday" }, { text: "Friday" }, undefined]);
  });
});

describe("[ROW2] a store that does not succeed", () => {
  test("is repeated with the edits of the server that came between", async () => {
    const { table, peer } = await start();
    await peer.write("page", "Last Monday", { format: "text", overwrite: true });
    table.beforeStore = () => {
      table.beforeStore = () => {};
      table.set("page", yjs(withText(" Tuesday", table.bytes())));
    };
    await peer.flush("page");
    expect([table.text(), await textOf(peer)]).toEqual(["Last Monday Tuesday", "Last Monday Tuesday"]);
    expect(peer.status().consumers).toMatchObject([{ group: "@store", failures: 0 }]);
  });

  test("counts as a failure after three tries", async () => {
    const { table, peer } = await start();
    table.requests.length = 0;
    let triesAtFailure;
    table.beforeStore = () => {
      if (peer.status().consumers[0].failures > 0) triesAtFailure ??= table.requests.length - 1;
      else table.set("page", yjs(table.bytes()));
    };
    await type(peer, " Tuesday");
    await peer.flush("page");
    expect([triesAtFailure, table.text()]).toEqual([3, "Monday Tuesday"]);
  });

  test.each(["beforeStore", "afterLoad"])("is reported and retried if %s throws", LONG, async (hook) => {
    const lines = [];
    const { table, peer } = await start(undefined, { log: (line) => lines.push(line) });
    table[hook] = fail;
    await type(peer, " Tuesday");
    await until(() => /group @store: cannot deliver page: .*the database is down/.test(problemsOf(peer)));
    await expect(peer.flush("page", { timeoutMs: 1 })).rejects.toMatchObject({ code: "YARROW_TIMEOUT" });
    expect(table.text()).toBe("Monday");
    expect(peer.counters().hookFailures[hook === "afterLoad" ? "load" : "store"]).toBeGreaterThan(0);
    expect(lines.filter(({ error }) => error).map(({ error }) => error.message)).toEqual(["the database is down"]);
    table[hook] = () => {};
    await until(() => table.text() === "Monday Tuesday" && !problemsOf(peer).includes("@store"));
  });

  test("leaves a refused row alone, and stores the edits when the document is next opened", async () => {
    const { table, peer } = await start();
    const row = table.rows.get("page");
    table.set("page", { refusal: "Archived." });
    await type(peer, " Tuesday");
    await expect(peer.flush("page")).rejects.toMatchObject({ code: "YARROW_LOAD_REFUSED" });
    expect([table.requests.length, peer.status().problems]).toEqual([1, []]);
    table.rows.set("page", row);
    await peer.open("page");
    await until(() => table.text() === "Monday Tuesday");
  });
});

describe("[ROW3] a row is overwritten", () => {
  test.each([
    ["no content", { format: "empty" }],
    ["an empty Yjs document", yjs(Y.encodeStateAsUpdate(new Y.Doc()))],
  ])("if it has had %s from the start", async (_, answer) => {
    const { table, peer } = await start(answer);
    await type(peer, "Monday");
    await peer.flush("page");
    expect([table.text(), await versionsOf(peer)]).toEqual(["Monday", []]);
  });

  test.each([
    ["is unchanged", plain("Monday")],
    ["is converted on each call", () => yjs(withText("Monday"))],
  ])("by another peer, if it %s and nothing has been stored", async (_, answer) => {
    const table = new Table();
    table.set("page", answer);
    const first = await table.startPeer({ store: fail });
    await type(first, " Tuesday");
    const second = await startPeer({ data: temporaryFolder(), peers: [first.url] });
    await until(() => rootsEqual([first, second]));
    await first.close();
    // Another column has changed.
    table.set("page", answer);
    const third = await table.startPeer({ peers: [second.url] });
    await until(() => table.text() === "Monday Tuesday");
    expect(await versionsOf(third)).toEqual([]);
  });

  test("if it has the content of a load without the hook, which may also be a rewrite and so is kept", async () => {
    const [data, table] = [temporaryFolder(), new Table()];
    table.set("page", { format: "markdown", content: "Monday" });
    const before = await table.startPeer({ data, store: undefined });
    await before.write("page", "Monday Tuesday", { format: "markdown", overwrite: true });
    await before.close();
    const peer = await table.startPeer({ data });
    await peer.flush("page");
    const [{ id }] = await peer.versions("page");
    expect(await table.requests[0].read({ format: "markdown" })).toBe("Monday Tuesday\n");
    expect((await peer.read("page", { format: "markdown", version: id })).content).toBe("Monday\n");
  });

  test.each([
    ["if it is an edited template", false, "Agenda"],
    ["but not as a template once the document has been stored", true, "Agenda and minutes"],
  ])("%s", async (_, isStored, text) => {
    const [table, template] = [new Table(), withText("Agenda")];
    for (const name of ["page", "other"]) table.set(name, yjs(template));
    if (!isStored) table.beforeStore = fail;
    const peer = await table.startPeer();
    for (const name of ["page", "other"]) await peer.show(name);
    const edited = withText(" and minutes", template);
    for (const name of ["page", "other"]) table.set(name, yjs(edited));
    table.beforeStore = ({ name }) => name === "other" && fail();
    await peer.flush("page");
    expect([table.text(), await textOf(peer)]).toEqual([text, text]);
  });

  test("but not if the application drops the bytes, also after a restart", LONG, async () => {
    const [data, table] = [temporaryFolder(), new Table()];
    table.set("page", plain("Monday"));
    const store = async ({ read }) => table.set("page", plain(await read({ format: "text" })));
    const before = await table.startPeer({ data, store });
    await type(before, " Tuesday");
    await before.close();
    const peer = await table.startPeer({ data, store });
    await until(() => problemsOf(peer).includes("without its Yjs bytes"));
    expect([await textOf(peer), await versionsOf(peer)]).toEqual(["Monday Tuesday", []]);
  });
});

describe("a first load", () => {
  async function loadAtBoth(table, options) {
    const one = await table.startPeer(options);
    const other = await table.startPeer({ ...options, peers: [one.url] });
    await settle(one, other);
    await one.pauseLinks(true);
    const both = Promise.withResolvers();
    let asked = 0;
    table.afterLoad = () => (++asked === 2 ? both.resolve() : both.promise);
    await Promise.all([one.show("page"), other.show("page")]);
    await one.pauseLinks(false);
    await settle(one, other);
    return (await other.show("page")).roots;
  }

  test("[ROW7] counts once if two peers convert the row at the same time", async () => {
    const table = new Table();
    table.set("page", () => yjs(withText("Agenda")));
    expect((await loadAtBoth(table)).text.value).toBe("Agenda");
  });

  test("[APP24] of several roots counts once, also without store", async () => {
    const table = new Table();
    const content = {
      title: { format: "text", content: "Agenda" },
      body: { format: "markdown", content: "First **item**" },
      notes: { format: "markdown", content: "" },
      meta: { format: "json", content: { tags: ["a"] } },
    };
    table.set("page", { format: "roots", content });
    const { title, body, meta } = await loadAtBoth(table, { store: undefined });
    expect([title.value, body.value.match(/First/g), meta.value]).toEqual(["Agenda", ["First"], { tags: ["a"] }]);
  });

  test.each([
    [{}, "1 to 64 roots"],
    [{ title: { format: "update", content: "" } }, 'the format of the root "title" must be'],
    [{ title: { format: "text", content: 7 } }, "text must be a string"],
  ])("[APP24] fails for the roots %j", async (content, message) => {
    const peer = await startPeer({ load: () => ({ format: "roots", content }) });
    await expect(peer.show("page")).rejects.toThrow(message);
  });

  test("[ROW7] does not wait for a store that hangs", async () => {
    const table = new Table();
    const answer = Promise.withResolvers();
    table.beforeStore = () => answer.promise;
    table.set("page", plain("Monday"));
    const peer = await table.startPeer();
    await type(peer, " Tuesday");
    answer.resolve();
    await peer.flush("page");
    expect([table.text(), await versionsOf(peer)]).toEqual(["Monday Tuesday", []]);
  });
});
