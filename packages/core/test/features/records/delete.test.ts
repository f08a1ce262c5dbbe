/** Deleting records in bulk. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { rootsEqual, startLine, startPeer, until } from "../../peers.ts";
import { list, namesOf, numbered, outcomesOf, post } from "./requests.ts";

const deletionOf = (name) => ({ name, delete: true });

it("[BLK10] deletions and patches of one name apply in order, and a deletion has no token", async () => {
  const peer = await startPeer();
  const patch = (value) => ({ name: "a", value });
  const results = await peer.writeRecords([
    patch({ old: 1 }),
    deletionOf("a"),
    deletionOf("a"),
    patch({ fresh: 1 }),
    deletionOf("b"),
  ]);
  expect(outcomesOf(results)).toEqual([true, true, false, true, false]);
  expect(results[1]).toStrictEqual({ name: "a", changed: true });
  expect(await list(peer)).toEqual([patch({ fresh: 1 })]);
});

it("[BLK10] a deletion needs the right to manage, takes no value, and loads nothing", async () => {
  const loaded = [];
  const authorize = ({ name, prefix }) => ({ user: "ann", access: (name ?? prefix) === "0000" ? "write" : "manage" });
  const peer = await startPeer({ authorize, load: ({ name }) => loaded.push(name) && "empty" });
  await peer.writeRecords(numbered("", 4));
  loaded.length = 0;
  const records = ["0000", "0001", "unloaded"].map(deletionOf);
  const invalid = [
    { name: "0002", delete: true, value: {} },
    { name: "0003", delete: "yes" },
  ];
  const { status, json } = await post(peer.url, {}, [...records, ...invalid]);
  expect(status).toBe(422);
  expect(outcomesOf(json.results)).toEqual([
    "YARROW_ACCESS_DENIED",
    true,
    true,
    "YARROW_CONTENT_INVALID",
    "YARROW_CONTENT_INVALID",
  ]);
  expect(namesOf(await list(peer))).toEqual(["0000", "0002", "0003"]);
  expect(loaded).toEqual([]);
});

it("[BLK10] the edits of a site that was cut off from a deletion in bulk become conflicts", LONG, async () => {
  const [office, shop] = await startLine(2);
  const records = numbered("items/", 3);
  await office.writeRecords(records);
  await until(() => rootsEqual([office, shop]));
  await shop.pauseLinks(true);
  await office.writeRecords(namesOf(records).map(deletionOf));
  await shop.writeRecords([{ name: "items/0001", value: { stock: 7 } }]);
  await shop.pauseLinks(false);
  await expect.poll(() => office.conflicts()).toMatchObject([{ name: "items/0001", kind: "deleted" }]);
  expect(await list(shop)).toEqual([]);
});

it("[BLK12] a patch with exists changes a record, but neither creates nor revives one", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) });
  await peer.writeRecords(["kept", "gone"].map((name) => ({ name, value: { old: 1 } })));
  const patch = (name, value = { fresh: 1 }) => ({ name, value, exists: true });
  const missing = [patch("gone"), patch("gone", {}), patch("never"), patch("never", { long: "x".repeat(200_000) })];
  const invalid = [
    { ...patch("never"), exists: false },
    { ...deletionOf("kept"), exists: true },
  ];
  const { json } = await post(peer.url, {}, [patch("kept"), patch("kept"), deletionOf("gone"), ...missing, ...invalid]);
  expect(outcomesOf(json.results)).toEqual([
    ...[true, false, true],
    ...missing.map(() => "YARROW_DOCUMENT_NOT_FOUND"),
    ...invalid.map(() => "YARROW_CONTENT_INVALID"),
  ]);
  const records = await Promise.all(["kept", "gone", "never"].map((name) => peer.record(name)));
  expect(records).toStrictEqual([
    { name: "kept", value: { fresh: 1, old: 1 }, base: expect.any(String) },
    undefined,
    undefined,
  ]);
});

it("[BLK12] a deletion wins over a patch with exists that is being prepared", async () => {
  const peer = await startPeer();
  const records = numbered("", 20);
  await peer.writeRecords(records);
  const patches = records.map(({ name }, index) => ({ name, value: { text: "x".repeat(index ** 4) }, exists: true }));
  await Promise.allSettled([peer.writeRecords(patches), ...records.map(({ name }) => peer.delete(name))]);
  expect(await list(peer)).toEqual([]);
});
