import { expect, it } from "vitest";
import * as Y from "yjs";
import { readAttributions } from "../../../src/features/authors/authorship.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { settle, startLine, startPeer, temporaryFolder } from "../../peers.ts";
import { byName, call, cut, edit, filesWith } from "../versions/helpers.ts";

const put = (peer, value, principal) => peer.writeRecords([{ name: "r", value }], { principal });
const remove = (peer, user) => call(peer, "DELETE", "/documents/r", { user });
const fieldsOf = async (peer, options = {}, name = "r") =>
  Object.fromEntries((await peer.authors(name, options)).fields.map(({ path, by }) => [path.join("."), by ?? null]));
const writersOf = async (peer) =>
  (await peer.history("r")).entries.map(({ writers }) => new Set(writers.map(({ principal }) => principal)));

it("[WHO30, WHO32] every peer names the same users after an outage, and no nameless one", async () => {
  const data = temporaryFolder();
  const a = await startPeer({ data, cluster: "test", authors: true });
  const b = await startPeer({ cluster: "test", peers: [a.url], authors: true });
  await settle(a, b);
  await cut(a);
  await put(a, { dose: 1, home: { town: "x" }, tags: ["x", "x"] }, "ann");
  await put(b, { home: { zip: "x" } }, "bob");
  await put(a, { dose: 2, tags: ["x", "x", "x"] }, "eve");
  await put(a, { empty: {} }, "joe");
  await a.pauseLinks(false);
  await settle(a, b);
  const expected = {
    dose: "eve",
    "home.town": "ann",
    "home.zip": "bob",
    "tags.0": "ann",
    "tags.1": "ann",
    "tags.2": "eve",
  };
  expect(await fieldsOf(b)).toEqual(expected);
  expect(await a.authors("r")).toEqual(await b.authors("r"));
  for (const peer of [a, b]) expect(await writersOf(peer)).toEqual([new Set(["ann", "bob", "eve", "joe"])]);
  expect(withSnapshot(data, (store) => readAttributions(store, "r")).filter(({ user }) => user === "ann")).toHaveLength(
    1,
  );
});

it.each([
  [{ zip: 2 }, { "home.town": null, "home.zip": "eve" }],
  [{ zip: null }, { "home.town": null }],
])(
  "[WHO30] a plain object is one value, and what the shared patch %j takes over has no author",
  async (home, after) => {
    const peer = await startPeer({ authors: true });
    await peer.write("r", { home: { town: "x", zip: 1 } }, { format: "json", root: "data", principal: "ann" });
    expect(await fieldsOf(peer)).toEqual({ home: "ann" });
    await put(peer, { home }, "eve");
    expect(await fieldsOf(peer)).toEqual(after);
  },
);

it("[WHO7, WHO30] a version keeps its authors, and restored or copied values get new ones", async () => {
  const peer = await startPeer({ authors: true });
  await put(peer, { home: { town: "x", zip: 1 } }, "ann");
  const { id } = await peer.saveVersion("r", { label: "first" });
  await put(peer, { home: { zip: 2 } }, "bob");
  expect(await fieldsOf(peer, { version: id })).toEqual({ "home.town": "ann", "home.zip": "ann" });
  await peer.restoreVersion("r", id, { principal: "eve" });
  expect(await fieldsOf(peer, { since: id })).toEqual({ "home.town": "ann", "home.zip": "eve" });
  await peer.copy("r", "c", { principal: "joe" });
  expect(await fieldsOf(peer, {}, "c")).toEqual({ "home.town": "joe", "home.zip": "joe" });
});

it("[WHO30] rich text has no fields, and a root with too many still has its runs", async () => {
  const peer = await startPeer({ authors: true });
  await peer.write("note", "# Title", { format: "markdown", principal: "ann" });
  expect(await fieldsOf(peer, {}, "note")).toEqual({});
  await edit(peer, "r", (_, doc) => {
    doc.getArray("many").push([new Y.Text("x"), ...new Uint8Array(100_001)]);
    doc.getMap("long").set("k".repeat(10_000), Y.Array.from([new Y.Text("x"), ...new Uint8Array(1_000)]));
  });
  for (const root of ["many", "long"])
    expect(await peer.authors("r", { root })).toMatchObject({ runs: [{ text: "x" }], fields: undefined });
});

it("[WHO30, WHO31] fields need the rights of text, and an erasure removes all users", async () => {
  const data = temporaryFolder();
  const grants = {
    reader: { user: "reader", access: "read", history: false },
    Bartholomew: byName({ token: "Bartholomew" }),
  };
  const peer = await startPeer({ data, authors: true, authorize: ({ token }) => grants[token] });
  await put(peer, { dose: 1 }, "Bartholomew");
  await put(peer, { phone: 1 });
  const { id } = await peer.saveVersion("r", { label: "first" });
  expect((await call(peer, "GET", "/authors/r", { user: "reader" })).json.fields).toEqual([
    { path: ["dose"], by: "Bartholomew", at: expect.stringMatching(/:00\.000Z$/) },
    { path: ["phone"], by: null, at: null },
  ]);
  expect((await call(peer, "GET", `/authors/r?version=${id}`, { user: "reader" })).status).toBe(403);
  expect((await call(peer, "GET", "/authors/r", { user: "stranger" })).status).toBe(401);
  await remove(peer, "Bartholomew");
  await settle(peer);
  await peer.erase("r");
  expect(filesWith(data, "Bartholomew")).toEqual([]);
});

it.each([true, false])("[WHO31] the history names the users of each deletion (authors: %s)", async (authors) => {
  const [a, b] = await startLine(2, { authors, authorize: byName });
  await put(a, { dose: 1 }, "ann");
  await settle(a, b);
  await cut(a);
  await remove(a, "bob");
  await remove(a, "too late");
  await b.writeRecords([{ name: "r", delete: true }], { principal: "eve" });
  await a.pauseLinks(false);
  await settle(a, b);
  expect((await writersOf(b))[0]).toEqual(new Set(authors ? ["eve", "bob"] : ["eve"]));
  await put(a, { dose: 1 }, "ann");
  await remove(a, "joe");
  await settle(a, b);
  await a.compact();
  const expected = [["joe"], ["ann"], authors ? ["bob", "eve"] : ["bob"], ["ann"]];
  expect(await writersOf(a)).toEqual(expected.map((users) => new Set(users)));
  expect((await writersOf(b))[0]).toEqual(new Set(authors ? ["joe"] : []));
});
