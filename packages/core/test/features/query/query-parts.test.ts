import Database from "better-sqlite3";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { readCacheUsage } from "../../../src/base/caches/cache-accounts.ts";
import { createPeer } from "../../../src/peer/create-peer.ts";
import { CommitMarks } from "../../../src/features/query/commit-marks.ts";
import { OpenDocuments } from "../../../src/features/query/open-documents.ts";
import { PassPlanner } from "../../../src/features/query/pass-planner.ts";
import { ProjectionTable } from "../../../src/features/query/projection-table.ts";
import { Projector } from "../../../src/features/query/projector.ts";
import { QueryChild } from "../../../src/features/query/query-child.ts";
import type { QueryReply } from "../../../src/features/query/query-child.ts";
import {
  COMMIT_MARKS_MAX,
  PASS_DOCUMENTS_MAX,
  PASS_REINDEXED_BYTES_MAX,
  PROJECTED_BODY_LENGTH_MAX,
} from "../../../src/features/query/query-limits.ts";
import { ReplicaSource } from "../../../src/store/connections/snapshots.ts";
import { SharedReplies } from "../../../src/features/query/shared-replies.ts";
import { TEXT_INDEXES } from "../../../src/features/query/text-indexes.ts";
import { openCaches, shrinkCaches } from "../../caches.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { wipe } from "./tables.ts";

interface Row {
  readonly name: string;
  readonly error: string | null;
  readonly body: string | null;
}

/** A projector in this thread, and what it has projected. */
function openProjector(
  folder: string,
  unreadable: readonly number[] = [],
  sweepMax?: number,
): { projector: Projector; rows: () => Row[] } {
  const source = new ReplicaSource(folder);
  const table = new ProjectionTable(folder);
  const reader = new Database(join(folder, "query.db"), { readonly: true });
  onTestFinished(() => {
    source.close();
    table.close();
    reader.close();
  });
  const rows = (): Row[] => reader.prepare<[], Row>("SELECT name, error, body FROM documents ORDER BY id").all();
  const open = new OpenDocuments(openCaches());
  return { projector: new Projector(source, table, unreadable, () => undefined, open, undefined, sweepMax), rows };
}

function everything(): PassPlanner {
  const planner = new PassPlanner();
  planner.hurry(Infinity);
  return planner;
}

function passes(projector: Projector): number {
  let count = 1;
  while (projector.pass(everything()).more) count++;
  return count;
}

it("[ERA1] data removed from the projection is scrubbed in place, without space for a second copy", () => {
  const folder = temporaryFolder();
  const table = new ProjectionTable(folder);
  for (const index of TEXT_INDEXES) table.textIndexes.fill(index);
  const file = join(folder, "query.db");
  const write = (id: number, word: string): void => {
    const place = {
      id,
      name: `${id}`,
      incarnation: 1,
      fingerprint: new Uint8Array(),
      headBytes: 0,
      tailBytes: 0,
      lastArrivalMs: 0,
      lastSequence: id,
    };
    table.transaction(() => table.write(place, { kinds: "{}", body: JSON.stringify(word.repeat(50_000)), text: word }));
  };
  write(1, "Xylophonquartett");
  write(2, "Streichquartett");
  table.transaction(() => table.remove(1));
  expect(table.emptyLog()).toBe(true);
  expect(readFileSync(file).includes("Xylophon")).toBe(true);
  Array.from(table.purgeIndexes());
  expect(statSync(`${file}-wal`).size).toBeLessThan(100_000);
  expect(table.emptyLog()).toBe(true);
  wipe(folder, table);
  expect(readFileSync(file).toString("latin1").toLowerCase()).not.toContain("xylophon");
  const reader = new Database(file);
  expect(reader.prepare("SELECT body FROM documents").pluck().all()).toEqual([
    JSON.stringify("Streichquartett".repeat(50_000)),
  ]);
  expect(reader.pragma("integrity_check", { simple: true })).toBe("ok");
  reader.close();
});

describe("the projector", () => {
  it("[QRY38] projects a change in a pass that also reads large documents again", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal" });
    await peer.writeRecords([{ name: "large", value: { text: "x".repeat(PASS_REINDEXED_BYTES_MAX) } }]);
    const { projector, rows } = openProjector(data);
    passes(projector);
    await peer.writeRecords([{ name: "changed", value: { n: 1 } }]);
    projector.touch("large");
    projector.pass(everything());
    expect(rows().map(({ name }) => name)).toEqual(["large", "changed"]);
  });

  it("[QRY3, QRY11] projects a hot document once a pass, and records what it cannot read", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal" });
    const documents = await Promise.all(["good", "large", "bad", "torn"].map((name) => peer.open(name)));
    for (const handle of documents) handle.doc.getText("t").insert(0, "words");
    const [good, large] = documents;
    large?.doc.getMap("m").set("much", "x".repeat(PROJECTED_BODY_LENGTH_MAX - 10_000));
    large?.doc.getMap("m").set("more", "x".repeat(20_000));
    for (const handle of documents) await handle.saved();
    const idOf = new Database(join(data, "yarrow.db"));
    const id = (name: string): number =>
      Number(idOf.prepare("SELECT id FROM document WHERE name = ?").pluck().get(name));
    const { projector, rows } = openProjector(data, [id("bad")]);
    idOf.prepare("UPDATE update_log SET segments = zeroblob(length(segments)) WHERE document = ?").run(id("torn"));
    idOf.close();
    passes(projector);
    const byName = new Map(rows().map((row) => [row.name, row]));
    expect(byName.get("good")).toEqual({ name: "good", error: null, body: '{"t":"words"}' });
    expect(byName.get("large")).toEqual({ name: "large", error: "too large", body: null });
    expect(byName.get("bad")).toEqual({ name: "bad", error: "unreadable", body: null });
    expect(byName.get("torn")).toEqual({ name: "torn", error: "damaged", body: null });
    for (let index = 0; index < 50; index++) {
      good?.doc.getText("t").insert(0, "y");
      await good?.saved();
    }
    expect(projector.pass(everything())).toMatchObject({ documents: 1, more: false });
    expect(rows().find(({ name }) => name === "good")?.body).toBe(`{"t":"${"y".repeat(50)}words"}`);
    // It is kept open by now, and only what is new is applied to it.
    good?.doc.getText("t").insert(0, "z");
    await good?.saved();
    expect(projector.pass(everything())).toMatchObject({ documents: 1, more: false });
    expect(rows().find(({ name }) => name === "good")?.body).toBe(`{"t":"z${"y".repeat(50)}words"}`);
    expect(projector.pass(everything())).toMatchObject({ documents: 0, more: false });
  });

  it("[QRY3] builds in bounded passes, goes on where it stood, and sweeps what left the log unseen", LONG, async () => {
    const data = temporaryFolder();
    const peer = await createPeer({ data, historyMs: 0, durability: "normal" });
    onTestFinished(() => peer.close());
    const names = Array.from({ length: PASS_DOCUMENTS_MAX + 10 }, (_, index) => `n${index}`);
    for (let index = 0; index < names.length; index += 100) {
      const handles = await Promise.all(names.slice(index, index + 100).map((name) => peer.open(name)));
      for (const handle of handles) handle.doc.getText("t").insert(0, "a");
      await Promise.all(handles.map((handle) => handle.saved()));
      await Promise.all(handles.map((handle) => handle.close()));
    }
    const first = openProjector(data, [], PASS_DOCUMENTS_MAX);
    expect(first.projector.pass(everything())).toMatchObject({
      more: true,
      position: { sweptThrough: PASS_DOCUMENTS_MAX },
    });
    const second = openProjector(data);
    expect(passes(second.projector)).toBe(1);
    expect(second.rows()).toHaveLength(names.length);
    const handle = await peer.open("n7");
    handle.doc.getText("t").insert(1, "b");
    await handle.saved();
    await peer.delete("n8");
    await peer.compact();
    passes(second.projector);
    expect(second.rows()).toHaveLength(names.length - 1);
    expect(second.rows().find(({ name }) => name === "n7")?.body).toBe('{"t":"ab"}');
  });

  it("[QRY3] a sweep takes large passes, and later changes take small ones", LONG, async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal" });
    const count = PASS_DOCUMENTS_MAX + 10;
    const writeAll = (round) =>
      peer.writeRecords(Array.from({ length: count }, (_, index) => ({ name: `n${index}`, value: { round } })));
    await writeAll(1);
    const { projector } = openProjector(data);
    expect(projector.pass(everything())).toMatchObject({ documents: count, more: false });
    await writeAll(2);
    expect(projector.pass(everything())).toMatchObject({ documents: PASS_DOCUMENTS_MAX, more: true });
  });

  it("[QRY2] a document that leaves the cache while its changes are under way is whole nevertheless", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal" });
    const handles = await Promise.all(["a", "b", "c"].map((name) => peer.open(name)));
    for (const { doc } of handles) doc.getText("t").insert(0, "x".repeat(2_000));
    await Promise.all(handles.map((handle) => handle.saved()));
    shrinkCaches(1);
    const { projector, rows } = openProjector(data);
    for (const _ of [1, 2, 3]) {
      passes(projector);
      for (const { doc } of [...handles].reverse()) doc.getText("t").insert(0, "y");
      await Promise.all(handles.map((handle) => handle.saved()));
    }
    passes(projector);
    expect(rows().map(({ body }) => body)).toEqual(handles.map(({ doc }) => `{"t":"${doc.getText("t").toString()}"}`));
  });

  it("[QRY35] indexes new pages in one pass, and changed ones in short passes", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal" });
    const { projector } = openProjector(data);
    passes(projector);
    const handles = await Promise.all([..."abcdef"].map((name) => peer.open(name)));
    const passesAfter = async (text) => {
      for (const { doc } of handles) doc.getText("t").insert(0, text);
      await Promise.all(handles.map((handle) => handle.saved()));
      return passes(projector);
    };
    expect(await passesAfter("x".repeat(PASS_REINDEXED_BYTES_MAX / 2))).toBe(1);
    expect(await passesAfter("y")).toBe(3);
  });

  it("[QRY36] keeps documents decoded if the edited ones fit into the cache, or queries wait for all", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal" });
    const handles = await Promise.all(Array.from({ length: 12 }, (_, index) => peer.open(`n${index}`)));
    shrinkCaches(8);
    const { projector } = openProjector(data);
    const thirdRound = async (count, plannerOf) => {
      let misses;
      for (const _ of [1, 2, 3]) {
        for (const handle of handles.slice(0, count)) {
          handle.doc.getText("t").insert(0, "x".repeat(2_000));
          await handle.saved();
        }
        misses = projector.pass(plannerOf()).cacheMisses;
      }
      const { size, budget } = readCacheUsage().find(({ name }) => name === "indexed-documents");
      return { misses, decoded: (8 * size) / budget };
    };
    const onePrefix = () => {
      const planner = new PassPlanner();
      planner.demand({ prefixes: new Map([["n", Infinity]]), awaitedThrough: 0, overdueThrough: 0 });
      return planner;
    };
    const tooMany = await thirdRound(12, onePrefix);
    expect(tooMany.misses).toBeGreaterThanOrEqual(11);
    expect(tooMany.decoded).toBeLessThanOrEqual(1);
    expect(await thirdRound(6, onePrefix)).toMatchObject({ misses: 0 });
    expect(await thirdRound(12, everything)).toEqual({ misses: 4, decoded: 8 });
  });

  it("[QRY2] a cached document reads the same as a freshly loaded one", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const handle = await peer.open("n");
    handle.doc.getText("t").insert(0, "x".repeat(2_000));
    await handle.saved();
    const { projector, rows } = openProjector(data);
    for (let step = 0; step < 20; step++) {
      handle.doc.transact(() => {
        handle.doc.getText("t").delete(step * 3, 2);
        handle.doc.getMap("m").set(`k${step % 3}`, new Y.Array());
        handle.doc
          .getMap<Y.Array<number>>("m")
          .get(`k${step % 3}`)
          ?.push([step]);
      });
      await handle.saved();
      projector.pass(everything());
    }
    const kept = rows();
    projector.clear();
    passes(projector);
    expect(rows()).toEqual(kept);
    expect(JSON.parse(kept[0]?.body ?? "")).toMatchObject({ m: { k0: [18], k1: [19], k2: [17] } });
  });
});

describe("the age of a projection", () => {
  it("[QRY5] is the time since the first commit that it lacks", () => {
    const marks = new CommitMarks(10, 10, 0);
    expect(marks.lagMs(10, 1_000)).toBe(0);
    expect(marks.committed(10, 1_000)).toBe(false);
    expect(marks.committed(12, 1_000)).toBe(true);
    expect(marks.committed(15, 1_100)).toBe(true);
    expect([10, 11, 12, 13, 15].map((sequence) => marks.lagMs(sequence, 1_500))).toEqual([500, 500, 400, 400, 0]);
    marks.projected(15, 1_500);
    expect(marks.lagMs(15, 9_999)).toBe(0);
    // A query that began before then is still told the truth.
    expect(marks.lagMs(13, 1_500)).toBe(400);
    marks.committed(16, 2_000);
    expect(marks.lagMs(15, 2_050)).toBe(50);
    marks.committed(17, 99_000);
    marks.projected(16, 99_000);
    expect([16, 17].map((sequence) => marks.lagMs(sequence, 99_300))).toEqual([300, 0]);
  });

  it("is never underestimated, however many commits it lacks", () => {
    const marks = new CommitMarks(0, 0, 0);
    for (let sequence = 1; sequence <= 3 * COMMIT_MARKS_MAX; sequence++) marks.committed(sequence, sequence * 20);
    const now = 60 * COMMIT_MARKS_MAX;
    for (let sequence = 0; sequence < 3 * COMMIT_MARKS_MAX; sequence += 7) {
      const age = marks.lagMs(sequence, now);
      const truth = now - (sequence + 1) * 20;
      expect(age).toBeGreaterThanOrEqual(truth);
      expect(age).toBeLessThanOrEqual(truth + 1_000);
    }
  });
});

describe("identical queries", () => {
  const reply: QueryReply = {
    outcome: { kind: "rows", columns: [], rows: 0, truncated: false, sequence: 1, building: false, ms: 1 },
    rows: Buffer.from("[]"),
  };

  it("[QRY18] that arrive close together run once, and a failure is not reused", async () => {
    const shared = new SharedReplies();
    let asked = 0;
    const ask = async (): Promise<QueryReply> => {
      asked++;
      if (asked === 3) throw new Error("fails");
      return reply;
    };
    const { signal } = new AbortController();
    const answers = await Promise.all([1, 2, 3].map(() => shared.reply("a", signal, ask)));
    expect(answers.map((answer) => answer.shared)).toEqual([false, true, true]);
    await shared.reply("b", signal, ask);
    expect(asked).toBe(2);
    await expect(shared.reply("c", signal, ask)).rejects.toThrow("fails");
    expect((await shared.reply("c", signal, ask)).shared).toBe(false);
  });

  it("[QRY18] are cancelled only when no caller waits for them any more", async () => {
    const shared = new SharedReplies();
    let ended = 0;
    const ask = (nobodyWaits: AbortSignal): Promise<QueryReply> =>
      new Promise((_, reject) => {
        nobodyWaits.addEventListener("abort", () => {
          ended++;
          reject(nobodyWaits.reason);
        });
      });
    const [first, second] = [new AbortController(), new AbortController()];
    const answers = [shared.reply("a", first.signal, ask), shared.reply("a", second.signal, ask)];
    const settled = Promise.allSettled(answers);
    first.abort(new Error("first"));
    await expect(answers[0]).rejects.toThrow("first");
    expect(ended).toBe(0);
    second.abort(new Error("second"));
    await settled;
    await expect(answers[1]).rejects.toThrow("second");
    expect(ended).toBe(1);
  });
});

describe("failures", () => {
  it("a process that ends fails its query, not the peer", async () => {
    let ends = 0;
    const child = new QueryChild(() => ends++);
    await expect(child.run(null as never)).rejects.toMatchObject({ code: "YARROW_QUERY_FAILED" });
    expect([child.isFree, ends]).toEqual([false, 1]);
    child.kill(undefined);
    expect(ends).toBe(1);
  });

  it("a process that has grown large answers, whole, and is not asked again", LONG, async () => {
    const file = join(temporaryFolder(), "query.db");
    new Database(file).exec("CREATE TABLE projection (sequence INTEGER, swept_through INTEGER)").close();
    let ends = 0;
    const child = new QueryChild(() => ends++);
    const ask = (sql: string): Promise<QueryReply> =>
      child.run({ file, sql, params: [], history: true, rowsMax: 1, bytesMax: 2 ** 30, timeoutMs: 60_000 });
    await ask("SELECT 1");
    expect([child.isFree, ends]).toEqual([true, 0]);
    const digits = 34_000_000;
    const { outcome, rows } = await ask(`SELECT hex(zeroblob(${digits / 2}))`);
    expect([outcome.kind, rows.length]).toEqual(["rows", digits + '[[""]]'.length]);
    expect([child.isFree, ends]).toEqual([false, 1]);
  });

  it("a projection that is not complete in time is reported", async () => {
    const peer = await startPeer();
    await expect(peer.query("SELECT 1", [], { timeoutMs: 1 })).rejects.toMatchObject({
      code: "YARROW_QUERY_NOT_READY",
    });
  });
});
