import { describe, expect, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { VERSIONS_MAX } from "../../../src/base/limits.ts";
import { syncedTab } from "../../integration/application.ts";
import { settle, until } from "../../peers.ts";
import { Table, docOf, plain, problemsOf, textOf, type, versionsOf, withText, yjs } from "./table.ts";

async function start(answer = yjs(withText("Old plan")), options) {
  const [table, lines] = [new Table(), []];
  table.set("page", answer);
  const peer = await table.startPeer({ log: (line) => lines.push(line), ...options });
  await peer.show("page");
  await settle(peer);
  return { table, peer, lines };
}

const stateOf = async (table, peer) => ({
  row: table.text(),
  document: await textOf(peer),
  versions: await versionsOf(peer),
});

describe("[ROW4] a rewritten row wins", () => {
  test.each([
    ["new Yjs bytes", undefined, yjs(withText("New plan")), "New plan"],
    ["other content", undefined, plain("New plan"), "New plan"],
    ["an empty document", undefined, yjs(Y.encodeStateAsUpdate(new Y.Doc())), ""],
    ["the content that was first loaded", plain("Old plan"), plain("Old plan"), "Old plan"],
    [
      "the same client 0 and length",
      yjs(withText("Old plan", undefined, 0)),
      yjs(withText("New plan", undefined, 0)),
      "New plan",
    ],
    [
      "the same fixed client",
      yjs(withText("Old plan", undefined, 1)),
      yjs(withText("A new plan", undefined, 1)),
      "A new plan",
    ],
  ])("with %s", async (_, first, answer, text) => {
    const { table, peer, lines } = await start(first);
    const tab = await syncedTab(peer, "page");
    await type(peer, ", typed");
    table.set("page", answer);
    await settle(peer);
    await until(() => tab.text.toJSON() === text);
    expect(await stateOf(table, peer)).toEqual({ row: text, document: text, versions: ["Old plan, typed"] });
    const [{ id }] = await peer.versions("page");
    expect(lines.filter(({ message }) => message.includes("rewritten a row")).map(({ fields }) => fields)).toEqual([
      { name: "page", version: id },
    ]);
    expect(await peer.conflicts({ name: "page" })).toEqual([]);
    await peer.restoreVersion("page", id);
    await peer.flush("page");
    expect(table.text()).toBe("Old plan, typed");
  });

  test("when the document is opened, and needs no version if it is equal", async () => {
    const { table, peer } = await start();
    table.set("page", yjs(withText("Old plan")));
    await (await peer.open("page")).close();
    await until(() => table.requests.length === 2);
    await settle(peer);
    expect(await stateOf(table, peer)).toEqual({ row: "Old plan", document: "Old plan", versions: [] });
    table.set("page", plain("New plan"));
    const tab = await syncedTab(peer, "page");
    await until(() => tab.text.toJSON() === "New plan");
  });

  test("with its own items, so that a server which serves them can store again", async () => {
    const { table, peer } = await start();
    const served = withText("New plan");
    table.set("page", yjs(served));
    await peer.flush("page");
    await peer.write("page", "The New plan", { format: "text", overwrite: true });
    await peer.flush("page");
    table.set("page", yjs(withText(", agreed", served)));
    await peer.flush("page");
    const text = "The New plan, agreed";
    expect(await stateOf(table, peer)).toEqual({ row: text, document: text, versions: ["Old plan"] });
  });

  test.each([2, 2 ** 31])("in every root and key, whichever client id is larger (%i)", async (clientID) => {
    const record = (id, fields, root) => {
      const doc = new Y.Doc();
      doc.clientID = id;
      for (const [key, value] of Object.entries(fields)) doc.getMap("data").set(key, value);
      doc.getMap("data").set("note", new Y.Text(fields.title));
      doc.getArray(root).push([1]);
      return yjs(Y.encodeStateAsUpdate(doc));
    };
    const { table, peer } = await start(record(1_000, { title: "old", gone: true }, "before"));
    table.set("page", record(clientID, { title: "new" }, "after"));
    await peer.flush("page");
    await settle(peer);
    for (const doc of [docOf(table.bytes()), docOf((await peer.show("page")).update)]) {
      const roots = [doc.getMap("data"), doc.getArray("before"), doc.getArray("after")].map((root) => root.toJSON());
      expect(roots).toEqual([{ title: "new", note: "new" }, [], [1]]);
    }
    expect(await peer.conflicts({ name: "page" })).toEqual([]);
  });

  test("but not if it was read late, and has been rewritten again", async () => {
    const { table, peer } = await start();
    const tab = await syncedTab(peer, "page");
    const shown = [];
    tab.text.observe(() => shown.push(tab.text.toJSON()));
    table.set("page", plain("Withdrawn plan"));
    table.afterLoad = () => {
      table.afterLoad = () => {};
      table.set("page", plain("Final plan"));
    };
    await peer.flush("page");
    await until(() => shown.length > 0);
    expect(shown).toEqual(["Final plan"]);
    expect(await stateOf(table, peer)).toEqual({ row: "Final plan", document: "Final plan", versions: ["Old plan"] });
  });

  test("once, if two cut-off peers apply it at the same time", async () => {
    const { table, peer } = await start();
    const other = await table.startPeer({ peers: [peer.url] });
    await settle(peer, other);
    await peer.pauseLinks(true);
    table.set("page", () => yjs(withText("New plan")));
    const both = Promise.withResolvers();
    let stores = 0;
    table.beforeStore = () => (++stores === 2 ? both.resolve() : both.promise);
    await Promise.all([peer.flush("page"), other.flush("page")]);
    await peer.pauseLinks(false);
    await settle(peer, other);
    expect(await stateOf(table, other)).toEqual({ row: "New plan", document: "New plan", versions: ["Old plan"] });
  });

  test("once, if the answer to its store is lost", async () => {
    const table = new Table();
    table.set("page", plain("Old plan"));
    let losesAnswer = false;
    const store = async (request) => {
      const answer = await table.store(request);
      if (losesAnswer) throw new Error("the connection broke");
      return answer;
    };
    const peer = await table.startPeer({ store });
    await peer.show("page");
    await settle(peer);
    table.set("page", plain("New plan"));
    losesAnswer = true;
    await expect(peer.flush("page")).rejects.toMatchObject({ code: "YARROW_ROW_NOT_STORED" });
    expect(await textOf(peer)).toBe("Old plan");
    losesAnswer = false;
    await peer.flush("page");
    expect(await stateOf(table, peer)).toEqual({ row: "New plan", document: "New plan", versions: ["Old plan"] });
  });

  test("unless its version cannot be saved", LONG, async () => {
    const { table, peer } = await start();
    for (let count = 0; count < VERSIONS_MAX; count++) await peer.saveVersion("page", { label: "Draft" });
    table.set("page", yjs(withText("New plan")));
    await peer.open("page");
    await until(() => /page: .*rewritten.*limit of 100 versions/.test(problemsOf(peer)));
    expect([table.text(), await textOf(peer)]).toEqual(["New plan", "Old plan"]);
    await peer.removeVersion("page", (await peer.versions("page"))[0].id);
    await until(async () => (await textOf(peer)) === "New plan");
  });
});

test.each([true, false])("[ROW12] only versions without an edit give way (with store: %s)", LONG, async (hasStore) => {
  const { table, peer } = await start(undefined, hasStore ? {} : { store: undefined });
  const rewrite = async (text) => {
    table.set("page", plain(text));
    return (await peer.reset("page")).version;
  };
  const save = () => peer.saveVersion("page", { label: "Draft" });
  const loaded = await rewrite("First");
  await type(peer, ", typed");
  await settle(peer);
  // An equal row saves no version, so the edit still counts.
  await rewrite("First, typed");
  const edited = await rewrite("Second");
  await settle(peer);
  const unedited = [await rewrite("Third"), await rewrite("Fourth")];
  const left = async () => {
    const ids = (await peer.versions("page")).map(({ id }) => id);
    expect(ids).toHaveLength(VERSIONS_MAX);
    return [loaded, edited, ...unedited].filter((id) => ids.includes(id));
  };
  await Promise.all(Array.from({ length: VERSIONS_MAX - 4 }, save));
  await expect(peer.saveVersion("page", { label: "Draft", expects: "0".repeat(32) })).rejects.toThrow(/fingerprint/);
  expect(await left()).toHaveLength(4);
  // Only with store does the peer remember what it has loaded.
  if (hasStore) await save();
  const staying = hasStore ? [edited] : [loaded, edited];
  expect(await left()).toEqual([...staying, ...unedited]);
  await rewrite("Fifth");
  expect(await left()).toEqual([...staying, unedited[1]]);
  await Promise.all([save(), save()]);
  await expect(save()).rejects.toMatchObject({ code: "YARROW_VERSION_LIMIT" });
  expect(await left()).toEqual(staying);
});

test.each(["bytes", "Markdown"])("[ROW5] an offline copy brings only its own edits after new %s", async (kind) => {
  const { table, peer } = await start({ format: "markdown", content: "# Old title\n\n- Old item" });
  const tab = await syncedTab(peer, "page");
  tab.provider.disconnect();
  tab.doc.getXmlFragment("default").get(1).get(0).get(0).get(0).insert(8, " unsent");
  const doc = new Y.Doc();
  const paragraph = new Y.XmlElement("paragraph");
  doc.getXmlFragment("default").push([paragraph]);
  paragraph.push([new Y.XmlText("Replaced")]);
  table.set("page", kind === "bytes" ? yjs(Y.encodeStateAsUpdate(doc)) : { format: "markdown", content: "Replaced" });
  await peer.flush("page");
  tab.provider.connect();
  await until(async () => JSON.stringify(await peer.conflicts({ name: "page" })).includes("unsent"));
  expect((await peer.read("page", { format: "markdown" })).content).toBe("Replaced\n");
});

describe("[ROW8] reset", () => {
  test.each([true, false])("goes back to an earlier state of the same document (with store: %s)", async (hasStore) => {
    const { table, peer } = await start(undefined, hasStore ? {} : { store: undefined });
    const earlier = table.bytes();
    await peer.write("page", "Old, but vandalized", { format: "text", overwrite: true });
    await settle(peer);
    table.set("page", yjs(earlier));
    const { changed, version } = await peer.reset("page");
    await settle(peer);
    expect([changed, (await peer.versions("page")).map(({ id }) => id)]).toEqual([true, [version]]);
    expect(await stateOf(table, peer)).toEqual({
      row: "Old plan",
      document: "Old plan",
      versions: ["Old, but vandalized"],
    });
    expect(await peer.reset("page")).toEqual({ changed: false, version: undefined });
  });

  test.each(["delete", "erase"])("brings the row back after %s", async (call) => {
    const { table, peer } = await start();
    table.beforeStore = ({ type: kind }) => {
      if (kind !== "document.store") throw new Error("the row stays");
    };
    await peer[call]("page");
    expect(await peer.reset("page")).toEqual({ changed: true, version: undefined });
    await settle(peer);
    expect(await stateOf(table, peer)).toEqual({ row: "Old plan", document: "Old plan", versions: [] });
  });

  test.each([
    ["YARROW_DOCUMENT_NOT_FOUND", { format: "empty" }],
    ["YARROW_LOAD_REFUSED", { refusal: "No." }],
    ["YARROW_LOAD_FAILED", yjs(Uint8Array.of(9, 9, 9))],
  ])("fails with %s, and changes nothing", async (code, answer) => {
    const { table, peer } = await start();
    table.set("page", answer);
    await expect(peer.reset("page")).rejects.toMatchObject({ code });
    await expect(peer.reset("unknown")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_NOT_FOUND" });
    expect([await textOf(peer), await versionsOf(peer), table.requests.length]).toEqual(["Old plan", [], 1]);
  });
});
