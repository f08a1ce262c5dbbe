/** Writing many records at once. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { RECORDS_ASKING_MAX, RECORDS_PAGE_MAX, RECORDS_WRITING_MAX } from "../../../src/features/records/limits.ts";
import { RecordsFailedError } from "../../../src/index.ts";
import { startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { anyUser, ask } from "../../spaces/hosts.ts";
import { get, list, namesOf, numbered, outcomesOf, post, recordsOf } from "./requests.ts";

it("[BLK1] patches each record in order, under its author, and leaves an unchanged one alone", async () => {
  const peer = await startPeer();
  const patches = [{ a: 1, b: { c: 1 } }, { a: null, b: { d: [2] } }, { b: { c: 1 } }];
  const records = [...patches.map((value) => ({ name: "x", value })), { name: "empty", value: {} }];
  expect(outcomesOf(await peer.writeRecords(records, { principal: "ann" }))).toEqual([true, true, false, true]);
  expect(await list(peer)).toEqual(recordsOf({ empty: {}, x: { b: { c: 1, d: [2] } } }));
  expect(JSON.stringify(await peer.history("x"))).toContain('"ann"');
  const cursor = peer.cursor();
  expect(outcomesOf(await peer.writeRecords(await list(peer)))).toEqual([false, false]);
  expect(peer.cursor()).toBe(cursor);
  await using handle = await peer.open("x");
  expect(handle.doc.getMap("data").get("b")).toBeInstanceOf(Y.Map);
});

it("[BLK2] a bad record fails alone, and the method rejects with all results", async () => {
  const peer = await startPeer();
  await peer.write("text", "words", { format: "text", root: "data" });
  const badNames = [null, 7, { value: {} }, ...recordsOf({ "": {}, "a\0": {} })];
  const badValues = [
    { name: "a", value: {}, price: 1 },
    ...recordsOf({ b: null, c: [], d: { n: NaN }, text: { n: 1 } }),
  ];
  const error = await peer.writeRecords([...badNames, ...badValues, { name: "good", value: {} }]).catch((e) => e);
  expect(error).toBeInstanceOf(RecordsFailedError);
  expect(error).toMatchObject({ code: "YARROW_RECORDS_FAILED", message: expect.stringContaining("10 of 11") });
  expect(outcomesOf(error.results)).toEqual([
    ...badNames.map(() => "YARROW_NAME_INVALID"),
    ...badValues.map(() => "YARROW_CONTENT_INVALID"),
    true,
  ]);
  expect(namesOf(peer.documents())).toEqual(["good", "text"]);
  await expect(peer.writeRecords({})).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
});

it("[BLK2] HTTP alters no value silently, and refuses too many records", async () => {
  const peer = await startPeer({ authorize: anyUser });
  const headers = { authorization: "Bearer ann", "content-type": "application/json" };
  const send = (body) => peer.fetch(new Request("http://localhost/records", { method: "POST", headers, body }));
  const bodyOf = (...values) => `{"records":[${values.map((n, at) => `{"name":"${at}","value":{"n":${n}}}`).join()}]}`;
  const response = await send(bodyOf("9007199254740993", "1e999", "1e30"));
  expect(response.status).toBe(422);
  expect(outcomesOf((await response.json()).results)).toEqual([
    "YARROW_CONTENT_INVALID",
    "YARROW_CONTENT_INVALID",
    true,
  ]);
  expect((await send(Buffer.from(bodyOf('"ü"'), "latin1"))).status).toBe(400);
  expect((await post(peer.url, {}, numbered("", RECORDS_PAGE_MAX + 1))).json.error).toContain("at most 1000 records");
  expect(await list(peer)).toEqual(recordsOf({ 2: { n: 1e30 } }));
});

it("[BLK1] waits for copies, and a follower lists records but takes none", LONG, async () => {
  const [peer, other] = await startLine(2);
  const records = numbered("a/", 3);
  await peer.writeRecords(records, { copies: 1 });
  await other.setRole("follower");
  expect(await list(other)).toEqual(records);
  expect(await list(other, { where: { n: 1 } })).toEqual([records[1]]);
  await expect(other.writeRecords(records)).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
});

it("[BLK1] commits every record while copies are missing, and stops waiting when it is aborted", LONG, async () => {
  const peer = await startPeer();
  const records = numbered("a/", RECORDS_WRITING_MAX + 1);
  const stop = new AbortController();
  const written = peer.writeRecords(records, { copies: 1, timeoutMs: 600_000, signal: stop.signal }).catch((e) => e);
  await until(() => peer.documents({ limit: 1_000 }).length === records.length);
  stop.abort();
  expect(await written).toBe(stop.signal.reason);
});

it("[BLK1] loads a few records at a time before it patches them", async () => {
  const doc = new Y.Doc();
  doc.getMap("data").set("stored", true);
  const calls = { running: 0, most: 0 };
  const load = async ({ name }) => {
    calls.most = Math.max(calls.most, ++calls.running);
    await new Promise(setImmediate);
    calls.running--;
    return name === "0000" ? { refusal: "archived" } : { format: "update", content: Y.encodeStateAsUpdate(doc) };
  };
  const peer = await startPeer({ load });
  const { results } = await peer.writeRecords(numbered("", 20)).catch((error) => error);
  expect(outcomesOf(results)).toEqual(["YARROW_LOAD_REFUSED", ...Array(19).fill(true)]);
  expect((await list(peer))[0].value).toEqual({ n: 1, even: false, stored: true });
  expect(calls.most).toBeLessThanOrEqual(RECORDS_ASKING_MAX);
});

it("[BLK2] writes to one space, which may be named records", LONG, async () => {
  const data = temporaryFolder();
  const host = await startPeer({ data, spaces: { records: {}, two: {} }, indexes: ["n"] });
  const mixed = recordsOf({ "": {}, "records/a": { n: 1 }, "two/a": {} });
  const { results } = await host.writeRecords(mixed).catch((error) => error);
  expect(outcomesOf(results)).toEqual(["YARROW_NAME_INVALID", true, "YARROW_SPACE_MISMATCH"]);
  const posted = await post(data, { space: "two" }, mixed);
  expect(outcomesOf(posted.json.results)).toEqual(["YARROW_NAME_INVALID", "YARROW_SPACE_MISMATCH", true]);
  expect(await host.writeRecords([])).toEqual([]);
  expect((await ask(data, "GET", "/records/records")).json.records).toEqual([mixed[1]]);
  expect((await get(data, { prefix: "records/", where: '{"n":1}' })).json.records).toEqual([mixed[1]]);
  const indexes = "SELECT count(*) FROM sqlite_schema WHERE sql LIKE '%data.n%'";
  expect((await host.space("records").query(indexes, [], { timeoutMs: 60_000 })).rows).toEqual([[1]]);
});
