import { cpSync } from "node:fs";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { readAttributions, resolveAttributions } from "../../../src/features/authors/authorship.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { connectControl } from "../../../src/http/control-client.ts";
import { settle, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { append, byName, call, cut, edit, tab, textOf } from "../versions/helpers.ts";
import { schedulerOf } from "../../delays.ts";

const runsOf = async (peer, name = "a") => (await peer.authors(name)).runs.map(({ text, by }) => [by, text]);
const namedBy = async (peer) => {
  const { entries } = await peer.history("a");
  return [...new Set(entries.flatMap(({ writers }) => writers.map(({ principal }) => principal)))].sort((x, y) =>
    x.localeCompare(y),
  );
};
const holds = (peer, text) => until(async () => (await textOf(peer, "a")) === text);
const pair = (options) => startLine(2, { authorize: byName, ...options });

it("[WHO1] authors are the same on every peer after a partition, and on a peer that joins later", async () => {
  const [a, b] = await pair({ authors: true });
  const [ann, bob] = [await tab(a, "a", "ann"), await tab(b, "a", "bob")];
  ann.body.insert(0, "Ann. ");
  await until(() => bob.body.length > 0);
  await cut(a);
  ann.body.insert(0, "Cut. ");
  bob.body.insert(5, "Bob.");
  await holds(b, "Ann. Bob.");
  expect(await runsOf(b)).toContainEqual(["bob", "Bob."]);
  await a.pauseLinks(false);
  const late = await startPeer({ cluster: "test", peers: [b.url] });
  const expected = [
    ["ann", "Cut. Ann. "],
    ["bob", "Bob."],
  ];
  await holds(late, "Cut. Ann. Bob.");
  await settle(a, b, late);
  for (const peer of [late, a, b]) expect(await runsOf(peer)).toEqual(expected);
  expect([await a.authors("a"), await b.authors("a")]).toEqual([await late.authors("a"), await late.authors("a")]);
  expect(await namedBy(late)).toEqual(["ann", "bob"]);
});

it.each([true, false])(
  "[WHO2, WHO90] a tab that carries another user's text is not named for it (authors: %s)",
  LONG,
  async (authors) => {
    const [a, b] = await pair({ authors });
    await cut(a);
    const [ann, bob] = [await tab(a, "a", "ann"), await tab(a, "a", "bob")];
    ann.body.insert(0, "Ann.");
    await until(() => bob.body.length > 0);
    bob.provider.destroy();
    await tab(b, "a", "bob", bob.doc);
    await holds(b, "Ann.");
    expect([await namedBy(b), await runsOf(b)]).toEqual([[""], [[undefined, "Ann."]]]);

    // The same while connected, as with a second provider, and for a deletion that arrives in a sync.
    ann.body.insert(4, " More!");
    Y.applyUpdate(bob.doc, Y.encodeStateAsUpdate(ann.doc));
    await holds(b, "Ann. More!");
    ann.body.delete(9, 1);
    const carol = new Y.Doc();
    Y.applyUpdate(carol, Y.encodeStateAsUpdate(ann.doc));
    await tab(b, "a", "carol", carol);
    await holds(b, "Ann. More");
    expect(await namedBy(b)).toEqual([""]);

    // Offline edits keep their author, although they arrive together with another user's.
    ann.body.insert(9, " yet.");
    const dave = new Y.Doc();
    Y.applyUpdate(dave, Y.encodeStateAsUpdate(ann.doc));
    dave.getText("body").insert(14, " Dave.");
    await tab(b, "a", "dave", dave);
    await holds(b, "Ann. More yet. Dave.");
    expect(await namedBy(b)).toEqual(["", "dave"]);
    await a.pauseLinks(false);
    const expected = authors
      ? [
          ["ann", "Ann. More yet."],
          ["dave", " Dave."],
        ]
      : [[undefined, "Ann. More yet. Dave."]];
    await holds(a, "Ann. More yet. Dave.");
    await settle(a, b);
    for (const peer of [a, b]) expect(await runsOf(peer)).toEqual(expected);
    expect((await b.verify({ deep: true })).equal).toBe(true);
  },
);

it("[WHO2] text written under another user's client id is not attributed to that user", async () => {
  const peer = await startPeer({ authorize: byName, authors: true });
  const ann = await tab(peer, "a", "ann");
  ann.body.insert(0, "Ann.");
  await holds(peer, "Ann.");
  ann.provider.destroy();
  const mallory = await tab(peer, "a", "mallory");
  const { clientID } = mallory.doc;
  mallory.doc.clientID = ann.doc.clientID;
  mallory.body.insert(4, " Forged.");
  mallory.doc.clientID = clientID;
  await holds(peer, "Ann. Forged.");
  expect(await runsOf(peer)).toEqual([
    ["ann", "Ann."],
    [undefined, " Forged."],
  ]);
});

it("[WHO2] clocks that two users claim have no author, in whatever order the claims come", () => {
  const attributions = [
    { client: 1, from: 0, to: 6, minute: 2, user: "ann" },
    { client: 1, from: 0, to: 2, minute: 1, user: "ann" },
    { client: 1, from: 4, to: 8, minute: 3, user: "bob" },
  ];
  for (const order of [attributions, attributions.toReversed()]) {
    const resolved = resolveAttributions(order)
      .get(1)
      .map(({ from, to, user, minute }) => [from, to, user, minute]);
    expect(resolved).toEqual([
      [0, 2, "ann", 1],
      [2, 4, "ann", 2],
      [4, 6, "", 2],
      [6, 8, "bob", 3],
    ]);
  }
});

it("[WHO3] a crash before the authors were recorded loses none", async () => {
  const [data, copy] = [temporaryFolder(), temporaryFolder()];
  const peer = await startPeer({ data, authors: true });
  await append(peer, "a", "one", "ann");
  await until(() => withSnapshot(data, (store) => readAttributions(store, "a").length === 1));
  schedulerOf(peer).hold("authors");
  await append(peer, "a", "two", "bob");
  cpSync(data, copy, { recursive: true, filter: (file) => file === data || /yarrow\.db(-wal)?$/.test(file) });
  expect(withSnapshot(copy, (store) => readAttributions(store, "a").length)).toBe(1);
  await (await startPeer({ data: copy, authors: true })).close();
  expect(await runsOf(await startPeer({ data: copy }))).toEqual([
    ["ann", "one"],
    ["bob", "two"],
  ]);
});

it("[WHO4] a backend writes under its own name, and a user only under theirs", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, authorize: byName, authors: true });
  await append(peer, "a", "Handle. ", "assistant");
  await call(peer, "POST", "/documents/a?principal=assistant", { user: "ann", type: "text/plain", body: "Ann." });
  expect(await runsOf(peer)).toEqual([
    ["assistant", "Handle. "],
    ["ann", "Ann.\n"],
  ]);
  await expect(peer.open("a", { principal: "x".repeat(999) })).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
  await using operator = await connectControl(data);
  await operator.ask("POST /documents/{name}", { name: "b", query: { principal: "cron" }, body: "Job." });
  expect(await runsOf(peer, "b")).toEqual([["cron", "Job.\n"]]);
});

it("[WHO7] authors follow a rename and a rename back, and a copy belongs to the user who made it", async () => {
  const peer = await startPeer({ authors: true });
  await append(peer, "a", "Ann. ", "ann");
  await append(peer, "a", "Bob.", "bob");
  const runs = await runsOf(peer);
  await peer.rename("a", "b");
  expect(await runsOf(peer, "b")).toEqual(runs);
  await peer.rename("b", "a");
  expect(await runsOf(peer)).toEqual(runs);
  await peer.copy("a", "c", { principal: "carol" });
  expect(await runsOf(peer, "c")).toEqual([["carol", "Ann. Bob."]]);
});

it("[WHO5] runs locate their text in rich text, also after further edits", async () => {
  const peer = await startPeer({ authorize: byName, authors: true });
  const paragraph = (text) => {
    const element = new Y.XmlElement("paragraph");
    element.insert(0, [new Y.XmlText(text)]);
    return element;
  };
  const rich = (change, user) => edit(peer, "a", (_, doc) => change(doc.getXmlFragment("default")), user);
  await rich((root) => root.insert(0, [paragraph("Title"), paragraph("😀 end")]), "ann");
  await rich((root) => root.get(1).get(0).insert(3, "bold ", { bold: {} }), "bob");
  const { root, runs } = (await call(peer, "GET", "/authors/a")).json;
  expect([root, ...runs.map(({ by, text, path, offset }) => [by, text, path, offset])]).toEqual([
    "default",
    ["ann", "Title", [0, 0], 0],
    ["ann", "😀 ", [1, 0], 0],
    ["bob", "bold ", [1, 0], 3],
    ["ann", "end", [1, 0], 8],
  ]);
  await rich((fragment) => fragment.get(1).get(0).insert(0, "12"));
  await using note = await peer.open("a");
  const indexOf = (json) =>
    Y.createAbsolutePositionFromRelativePosition(Y.createRelativePositionFromJSON(json), note.doc).index;
  expect([indexOf(runs[2].start), indexOf(runs[2].end)]).toEqual([5, 10]);
  await append(peer, "a", "second root");
  expect((await call(peer, "GET", "/authors/a")).status).toBe(400);
});

it("[WHO6] continuous typing keeps one claim per minute, and never waits for other peers", async () => {
  const data = temporaryFolder();
  const durability = { copies: 1, whenMissing: "wait" };
  const peer = await startPeer({ data, authors: true, historyMs: 2, durability });
  const note = await peer.open("a", { principal: "ann" });
  const attributions = () => withSnapshot(data, (store) => readAttributions(store, "a"));
  for (let typed = 1; typed <= 10; typed++) {
    note.doc.getText("body").insert(0, "x");
    await until(() => attributions().some(({ to }) => to === typed));
  }
  expect(attributions().length).toBeLessThanOrEqual(2);
  expect(await runsOf(peer)).toEqual([["ann", "x".repeat(10)]]);
});
