/** Records that are written with the base of their read. */
import { expect, it } from "vitest";
import { startPeer } from "../../peers.ts";
import { get, list, numbered, outcomesOf, post } from "./requests.ts";

async function addDefect(peer, defect) {
  await using handle = await peer.open("pumps/1");
  handle.doc.getMap("data").get("defects").push([defect]);
  await handle.saved();
}

it("[EDT311] a record that is written with its base keeps what a user has added since the read", async () => {
  const peer = await startPeer();
  await peer.writeRecords([{ name: "pumps/1", value: { defects: ["noise"] } }]);
  const record = await peer.record("pumps/1");
  await addDefect(peer, "rust");
  const records = [{ ...record, value: { defects: [...record.value.defects, "leak"] } }, ...numbered("new/", 2)];
  expect(outcomesOf(await peer.writeRecords(records))).toEqual([true, true, true]);
  expect(outcomesOf(await peer.writeRecords(records))).toEqual([false, false, false]);
  expect((await peer.record("pumps/1")).value.defects.toSorted()).toEqual(["leak", "noise", "rust"]);
});

it("[EDT311] a base that is not one of the record fails only that record", async () => {
  const peer = await startPeer();
  await peer.writeRecords(numbered("a/", 2));
  const { base } = await peer.record("a/0000");
  const value = { n: 9 };
  const { results } = await peer
    .writeRecords([
      { name: "a/0001", base, value },
      { name: "copy", base, value },
      { name: "a/0001", base: 7, value },
      { name: "a/0001", base, delete: true },
      { name: "a/0000", base, value },
    ])
    .catch((error) => error);
  const [unknown, invalid] = ["YARROW_BASE_UNKNOWN", "YARROW_CONTENT_INVALID"];
  expect(outcomesOf(results)).toEqual([unknown, unknown, invalid, invalid, true]);
});

it("[EDT311] a read record that is written under another name, or after its deletion, fails with the remedy", async () => {
  const peer = await startPeer();
  await peer.writeRecords([{ name: "pumps/1", value: { hours: 12 } }]);
  const record = await peer.record("pumps/1");
  await peer.delete("pumps/1");
  const { results } = await peer.writeRecords([{ ...record, name: "pumps/2" }, record]).catch((error) => error);
  const refusal = { code: "YARROW_BASE_UNKNOWN", error: expect.stringContaining("pass only its name and value") };
  expect(results).toMatchObject([refusal, refusal]);
  await peer.writeRecords([{ name: record.name, value: record.value }]);
  expect((await peer.record("pumps/1")).value).toEqual({ hours: 12 });
});

it("[EDT311] lists give bases only on request", async () => {
  const peer = await startPeer();
  const records = [...numbered("a/", 3), { name: "a/large", value: { n: 4, even: true, text: "x".repeat(200_000) } }];
  await peer.writeRecords(records);
  const based = await Promise.all(records.map(({ name }) => peer.record(name)));
  expect(await list(peer)).toEqual(records);
  expect(await list(peer, { bases: true })).toEqual(based);
  expect(await list(peer, { bases: true, where: { even: true }, sort: "-n" })).toEqual([based[3], based[2], based[0]]);
});

it("[EDT311] a user without history writes only with the earlier bases of their own reads", async () => {
  const peer = await startPeer({
    authorize: ({ token, name, prefix }) =>
      (name ?? prefix)?.startsWith("pumps/") ? { user: token, access: "write", history: false } : undefined,
  });
  const query = { prefix: "pumps/" };
  await peer.writeRecords([{ name: "pumps/1", value: { defects: [] } }]);
  const [listed] = (await get(peer.url, { ...query, bases: true })).json.records;
  const unsigned = await peer.record("pumps/1");
  await addDefect(peer, "rust");
  const write = async (record, user) =>
    outcomesOf((await post(peer.url, query, [{ ...record, value: { defects: ["leak"] } }], user)).json.results);
  expect(await write(unsigned, "ann")).toEqual(["YARROW_BASE_UNKNOWN"]);
  expect(await write(listed, "bob")).toEqual(["YARROW_BASE_UNKNOWN"]);
  expect(await write(listed, "ann")).toEqual([true]);
  expect((await peer.record("pumps/1")).value.defects.toSorted()).toEqual(["leak", "rust"]);
});
