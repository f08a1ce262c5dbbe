/** Operators, orders and their cursors. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { INDEXED_KEY_BYTES_MAX, PROJECTED_DOCUMENT_BYTES_MAX } from "../../../src/features/query/query-limits.ts";
import { RECORDS_PAGE_BYTES } from "../../../src/features/records/limits.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../../peers.ts";
import { ask } from "../../spaces/hosts.ts";
import { get, list, namesOf, numbered, recordsOf } from "./requests.ts";

const find = (to, prefix, body) =>
  ask(to, "POST", `/records/find?prefix=${prefix}`, { body: { timeoutMs: 60_000, ...body } });

async function pagesOf(to, prefix, body) {
  const { records, next } = (await find(to, prefix, body)).json;
  return [namesOf(records), ...(next === null ? [] : await pagesOf(to, prefix, { ...body, after: next }))];
}

it("[BLK8] refuses an invalid operator, operand or order, and says why", async () => {
  const data = temporaryFolder();
  await startPeer({ data });
  const refusals = [
    [{ where: { a: { $regex: "x" } } }, 'unknown operator "$regex"'],
    [{ where: { a: { b: 1 } } }, 'unknown operator "b"'],
    [{ where: { a: {} } }, "has no operator"],
    [{ where: { a: [1] } }, "or an object of operators"],
    [{ where: { a: { $gt: true } } }, "a number or a string"],
    [{ where: { a: { $eq: [] } } }, "a boolean or null"],
    [{ where: { a: { $in: [{}] } } }, "must be an array"],
    [{ where: { a: { $all: [] } } }, "not empty"],
    [{ where: { a: { $exists: 1 } } }, "true or false"],
    [{ where: { a: { $in: Array(1_001).fill(1) } } }, "at most 1000 values"],
    [{ where: { a: { $in: Array(40).fill("x".repeat(60_000)) } } }, "characters in all"],
    [{ sort: "-" }, "sort: a path"],
    [{ sort: "a", after: "items/1" }, "not a cursor of this query"],
  ];
  for (const [body, reason] of refusals)
    expect(await find(data, "", body), reason).toMatchObject({
      status: 400,
      json: { error: expect.stringContaining(reason) },
    });
});

it("[BLK9] a cursor works on another peer, and only with its own query", LONG, async () => {
  const [first, second] = [temporaryFolder(), temporaryFolder()];
  const writer = await startPeer({ data: first, indexes: ["n"] });
  const follower = await startPeer({ data: second, role: "follower", peers: [writer.url] });
  await writer.writeRecords(numbered("a/", 9));
  await until(() => rootsEqual([writer, follower]));
  const query = { prefix: "a/", where: '{"even":true,"n":{"$gt":0}}', sort: "-n", limit: 2 };
  const { records, next: after } = (await get(first, query)).json;
  expect(namesOf(records)).toEqual(["a/0008", "a/0006"]);
  const reordered = { where: { n: { $gt: 0 }, even: true }, sort: "-n", after };
  expect(await pagesOf(second, "a/", reordered)).toEqual([["a/0004", "a/0002"]]);
  const { sort: _sort, ...unsorted } = query;
  for (const other of [{ ...query, sort: "n" }, { ...query, prefix: "a" }, { ...query, where: "{}" }, unsorted])
    expect((await get(first, { ...other, after })).status).toBe(400);
});

it.each([["v"], ["-v"]])(
  "[BLK9] a cursor among long values stays short, and outlasts its record (%s)",
  LONG,
  async (sort) => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, indexes: ["v"] });
    const start = "x".repeat(40 * INDEXED_KEY_BYTES_MAX);
    const values = {
      "a/6": "w" + start,
      "a/5": start + "1",
      "a/4": start + "2",
      "a/2": start + "3",
      "a/3": start + "3",
      "a/1": "y" + start,
    };
    const records = Object.entries(values).map(([name, v]) => ({ name, value: { v } }));
    const order = namesOf(sort === "v" ? records : records.toReversed());
    await peer.writeRecords(records);
    const seen = [];
    for (let after; after !== null;) {
      const page = (await find(data, "a/", { sort, limit: 1, after })).json;
      seen.push(page.records[0].name);
      await peer.delete(page.records[0].name);
      after = page.next;
      expect(String(after).length).toBeLessThan(2 * INDEXED_KEY_BYTES_MAX);
    }
    expect(seen).toEqual(order);

    await peer.writeRecords(records);
    const { next } = (await find(data, "a/", { sort, limit: 2 })).json;
    for (const name of order.slice(1, 3)) await peer.delete(name);
    expect(await find(data, "a/", { sort, after: next })).toMatchObject({
      status: 410,
      json: { code: "YARROW_CURSOR_LOST" },
    });
  },
);

it("[BLK9] large records take their place in an order, and end its pages", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, indexes: ["n"] });
  const text = " ".repeat(RECORDS_PAGE_BYTES / 2);
  await peer.writeRecords([
    ...numbered("a/", 4),
    ...recordsOf({ "b/1": { n: 3, text }, "b/2": { n: 2, text }, "b/3": { n: 1, text } }),
  ]);
  const doc = new Y.Doc();
  doc.getText("manual").insert(0, " ".repeat(PROJECTED_DOCUMENT_BYTES_MAX));
  await peer.importUpdate("a/0001", Y.encodeStateAsUpdate(doc));
  expect(await pagesOf(data, "a/", { sort: "-n", limit: 3 })).toEqual([["a/0003", "a/0002", "a/0001"], ["a/0000"]]);
  expect(namesOf(await list(peer, { prefix: "a/", where: { n: { $in: [1, 3] } } }))).toEqual(["a/0001", "a/0003"]);
  expect(await pagesOf(data, "b/", { sort: "n" })).toEqual([["b/3", "b/2"], ["b/1"]]);
});

it("[BLK8] finds by a value that is too long for a URL, and leaves notes out", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const title = "я".repeat(60_000);
  await peer.writeRecords(recordsOf({ "a/1": { title }, "a/2": { title: `${title}!` } }));
  await peer.write("a/note", "# Note", { format: "markdown" });
  expect(await pagesOf(data, "a/", { where: { title } })).toEqual([["a/1"]]);
  expect(await pagesOf(data, "a/", { where: { closed: { $exists: false } } })).toEqual([["a/1", "a/2"]]);
  expect(await pagesOf(data, "a/", { sort: "title" })).toEqual([["a/note", "a/1", "a/2"]]);
});
