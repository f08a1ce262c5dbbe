/** Counting records. `random-finds.test.ts` compares counts with lists for random conditions and indexes. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { PROJECTED_DOCUMENT_BYTES_MAX } from "../../../src/features/query/query-limits.ts";
import { TURN_NAMES_MAX } from "../../../src/features/records/limits.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { ask } from "../../spaces/hosts.ts";
import { get, numbered } from "./requests.ts";

it("[BLK23] counts the existing documents under a prefix, also without queries", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, query: false, authors: true });
  await peer.writeRecords([...numbered("a/", TURN_NAMES_MAX + 3), ...numbered("b/", 2)], { principal: "ann" });
  await peer.delete("a/0001");
  await peer.saveVersion("b/0000", { label: "Draft" });
  const count = async (query) => (await get(data, { count: true, ...query })).json;
  expect(await count({ prefix: "a/" })).toEqual({ records: [], next: null, total: TURN_NAMES_MAX + 2 });
  expect(await count({})).toMatchObject({ total: TURN_NAMES_MAX + 4 });
  expect(await count({ prefix: "c/" })).toMatchObject({ total: 0 });
  expect(await count({ where: '{"n":1}' })).toMatchObject({ code: "YARROW_QUERY_OFF" });
  expect(await count({ prefix: "b/", count: false })).toEqual({ records: numbered("b/", 2), next: null });
});

it("[BLK23] counts the matches, also those that are too large for the projection", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, indexes: ["even"] });
  await peer.writeRecords(numbered("a/", 5));
  const doc = new Y.Doc();
  doc.getText("manual").insert(0, " ".repeat(PROJECTED_DOCUMENT_BYTES_MAX));
  await peer.importUpdate("a/0002", Y.encodeStateAsUpdate(doc));
  expect((await get(data, { prefix: "a/", where: '{"even":true}', count: true })).json.total).toBe(3);
  await peer.delete("a/0001");
  const body = { where: { even: false }, count: true };
  expect((await ask(data, "POST", "/records/find?prefix=a/", { body })).json.total).toBe(1);
});

it("[BLK23] refuses the options of a page", async () => {
  const data = temporaryFolder();
  await startPeer({ data });
  for (const [option, value] of Object.entries({ sort: "n", fold: true, after: "a", limit: 1 }))
    expect(await get(data, { count: true, [option]: value })).toMatchObject({
      status: 400,
      json: { error: expect.stringContaining(`takes no ${option}`) },
    });
});
