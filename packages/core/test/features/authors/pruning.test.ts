import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { LEDGER_ROOT, formatAttributions } from "../../../src/features/authors/attributions.ts";
import { OBSOLETE_MAX, planPruning } from "../../../src/features/authors/plan-pruning.ts";
import { withSnapshot } from "../../../src/store/connections/snapshots.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { append, edit } from "../versions/helpers.ts";
import { ANN, BOB, editEachMinute, movableDate, recordsOf } from "./long-use.ts";

const report = (doc, minute) => doc.getMap("status").set("pump", minute);
const type = (doc) => doc.getText("body").insert(doc.getText("body").length, "x");

function importRecords(peer, records) {
  const ledger = new Y.Doc();
  ledger.getText(LEDGER_ROOT).insert(0, formatAttributions(records));
  return peer.importState("a", {
    incarnation: 1,
    fence: [],
    update: Y.encodeStateAsUpdate(ledger),
    companion: "0/authors",
  });
}

it(
  "[WHO20] the records of overwritten values do not grow with time or with renames, and the history keeps its names",
  LONG,
  async () => {
    const [data, nextMinute] = [temporaryFolder(), movableDate()];
    const peer = await startPeer({ data, authors: true });
    await append(peer, "a", "Pumps", BOB);
    const { runs } = await peer.authors("a", { root: "body" });
    await using note = await peer.open("a", { principal: ANN });
    await editEachMinute(note, 100, nextMinute, report);
    await settle(peer);
    expect(recordsOf(data, "a").map(({ to }) => to)).toContain(100);
    expect(recordsOf(data, "a").length).toBeLessThan(40);
    const { entries } = await peer.history("a");
    expect(new Set(entries.flatMap(({ writers }) => writers.map(({ principal }) => principal)))).toEqual(
      new Set([ANN, BOB]),
    );
    await peer.rename("a", "b");
    expect(recordsOf(data, "b").length).toBeLessThan(40);
    expect((await peer.authors("b", { root: "body" })).runs).toEqual(runs);
  },
);

it("[WHO20] a former name keeps a summary, while the new name and its versions keep every minute", async () => {
  const [data, nextMinute] = [temporaryFolder(), movableDate()];
  const peer = await startPeer({ data, authors: true });
  await using note = await peer.open("a", { principal: ANN });
  await editEachMinute(note, 40, nextMinute, type);
  const { id } = await peer.saveVersion("a", { label: "full" });
  const before = await peer.authors("a", { version: id });
  await edit(peer, "a", (body) => body.delete(20, 20), BOB);
  await peer.rename("a", "b");
  await until(() => recordsOf(data, "a").length === 1);
  expect(withSnapshot(data, (store) => planPruning(store, "b"))).toBeUndefined();
  expect(recordsOf(data, "b")).toHaveLength(40);
  expect(await peer.authors("b", { version: id })).toEqual(before);
});

it("[WHO22] moving a document back and forth does not multiply its records, and its history keeps the names", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, authors: true });
  await append(peer, "a", "Pumps", ANN);
  const { runs } = await peer.authors("a");
  for (let trip = 0; trip < 3; trip++) {
    await peer.rename("a", "b");
    await peer.rename("b", "a");
  }
  const scopesOf = (name) => recordsOf(data, name).map(({ scope }) => scope);
  expect({ a: scopesOf("a"), b: scopesOf("b") }).toEqual({ a: ["1", "7"], b: ["1", "5"] });
  expect((await peer.authors("a")).runs).toEqual(runs);
  const { entries } = await peer.history("a");
  expect(entries.filter(({ writers }) => writers.some(({ principal }) => principal === ANN))).toHaveLength(4);
});

it("[WHO20] compacting shrinks a ledger that is no longer written, including records without a scope", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, authors: true });
  const written = new Y.Doc();
  for (let minute = 0; minute < 1_000; minute++) report(written, minute);
  await peer.importUpdate("a", Y.encodeStateAsUpdate(written));
  const record = (from) => ({
    client: written.clientID,
    from,
    to: from + 1,
    minute: from,
    user: "ann",
    scope: undefined,
  });
  await importRecords(
    peer,
    Array.from({ length: 1_000 }, (_, from) => record(from)),
  );
  await peer.compact();
  expect(recordsOf(data, "a").toSorted((a, b) => a.from - b.from)).toEqual([
    { ...record(998), from: 0, isSummary: true },
    record(999),
  ]);
});

it("[WHO21] the oldest records that cannot be joined are dropped after the history window, unless two users claim them", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, authors: true, historyMs: 2, limits: { sweepIntervalMs: 20 } });
  const count = OBSOLETE_MAX + 100;
  const written = new Y.Doc();
  written.getText("body").insert(0, "x".repeat(count));
  written.getText("body").delete(1, count - 1);
  await peer.importUpdate("a", Y.encodeStateAsUpdate(written));
  await until(async () => {
    await append(peer, "other", "x");
    return withSnapshot(data, (store) => store.prunedThroughMs()) > 0;
  });

  // Two users take turns under one client id, and a third claims one of the oldest clocks.
  const record = (from, user) => ({ client: written.clientID, from, to: from + 1, minute: from, user, scope: "1" });
  const records = Array.from({ length: count }, (_, from) => record(from, from % 2 === 0 ? "ann" : "bob"));
  await importRecords(peer, [...records, record(5, "eve")]);
  await append(peer, "a", "!", "ann");
  await settle(peer);
  expect(recordsOf(data, "a").length).toBeLessThan(count);
  const kept = recordsOf(data, "a").filter(({ client }) => client === written.clientID);
  expect(kept.filter(({ from }) => from < 100)).toEqual([records[0], records[5], record(5, "eve")]);
  expect(kept).toHaveLength(OBSOLETE_MAX + 3);
});
