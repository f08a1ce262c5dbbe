/** A real peer on a disk whose syncs are slow, stall or fail. */
import { once } from "node:events";
import fs from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import type { Peer } from "../../src/api/peer.ts";
import type { PeerOptions } from "../../src/api/options.ts";
import { BACKLOG_BYTES_MAX } from "../../src/base/limits.ts";
import { UPLOAD_SMALL_BYTES } from "../../src/base/memory/upload-budget.ts";
import { Problems } from "../../src/base/monitoring/problems.ts";
import { withSnapshot } from "../../src/store/connections/snapshots.ts";
import { ReplicaSource } from "../../src/store/connections/snapshots.ts";
import { SyncedFile } from "../../src/store/durability/sync-file.ts";
import { syncInPool } from "../../src/store/durability/sync-pool.ts";
import { STALLED_SYNC_MS, watchSyncs } from "../../src/store/durability/sync-watch.ts";
import { startOnStore } from "../peer-on-store.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, connectSynced } from "../stock-client.ts";
import { IO_ERROR, slowDisk } from "./slow-disk.ts";

async function write(peer: Peer, name: string, text: string): Promise<void> {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, text);
  await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
}

/** A peer with two clients, one of which has typed an edit that is committed and whose sync is stalled. */
async function stalledEdit(options: Partial<PeerOptions> = {}) {
  const disk = slowDisk();
  const data = temporaryFolder();
  const peer = await startPeer({ data, ...options });
  const [writer, reader] = await Promise.all([connectSynced(peer.url!, "n"), connectSynced(peer.url!, "n")]);
  const handle = await peer.open("n");
  const before = { cursor: peer.cursor(), status: peer.status() };
  disk.stall();
  disk.inline = 0;
  writer.text.insert(0, "secret");
  await until(() => disk.stalled.length === 1);
  /** Moves the writer's cursor and waits until the reader sees it. Anything sent earlier has arrived by then. */
  const moveCursor = async (at: number): Promise<void> => {
    writer.provider.awareness.setLocalState({ at });
    await until(() => reader.provider.awareness.getStates().get(writer.doc.clientID)?.["at"] === at);
  };
  return { disk, data, peer, writer, reader, handle, before, moveCursor };
}

describe("between a commit and its sync", () => {
  test("[SYN1, SYN90] no client, handle, feed, status or HTTP response sees the edit, and the event loop is free", async () => {
    const { disk, peer, reader, handle, before, moveCursor } = await stalledEdit({ admin: "127.0.0.1:0" });
    const answered: string[] = [];
    const note = <T>(what: string, answer: Promise<T>) => answer.finally(() => answered.push(what));
    const shown = note("show", peer.show("n"));
    const change = note("feed", peer.changes({ since: before.cursor })[Symbol.asyncIterator]().next());
    const listed = note("list", fetch(new URL("/documents", peer.adminUrl)));
    const late = connectClient(peer.url!, "n");
    await until(() => late.provider.wsconnected);
    await moveCursor(1);

    expect([reader.text, late.text, handle.doc.getText("body")].map(String)).toEqual(["", "", ""]);
    expect(answered).toEqual([]);
    expect(peer.cursor()).toBe(before.cursor);
    expect(peer.status()).toMatchObject({ root: before.status.root, documents: before.status.documents });
    expect((await fetch(new URL("/status", peer.adminUrl))).status).toBe(200);

    disk.release();
    expect((await shown)?.roots["body"]?.value).toBe("secret");
    expect((await change).value).toMatchObject({ name: "n" });
    expect(await (await listed).json()).toMatchObject({ documents: [{ name: "n" }] });
    await until(() => [reader.text, late.text, handle.doc.getText("body")].every((text) => String(text) === "secret"));
    expect(peer.status().root).not.toBe(before.status.root);
    expect(disk.inline).toBe(0);
  });

  test("[SYN1] no other peer receives the edit", async () => {
    const disk = slowDisk();
    const data = temporaryFolder();
    const first = await startPeer({ data, cluster: "test" });
    const second = await startPeer({ cluster: "test", peers: [first.url!] });
    const client = await connectSynced(first.url!, "n");
    await write(first, "other", "x");
    await until(() => second.status().documents.alive === 1);
    const handle = await first.open("n");
    const sent = vi.spyOn(WebSocket.prototype, "send");
    const wasSent = () => sent.mock.calls.some(([bytes]) => Buffer.from(bytes as Uint8Array).includes("secret"));
    disk.stall(join(data, "yarrow.db-wal"));
    handle.doc.getText("body").insert(0, "secret");
    await until(() => disk.stalled.length === 1);
    expect(wasSent()).toBe(false);
    disk.release();
    await until(async () => (await second.show("n")) !== undefined && client.text.length > 0);
    expect(wasSent()).toBe(true);
  });

  test("[SYN2] a reader that cannot wait syncs the log itself", async () => {
    const { disk, peer, data } = await stalledEdit();
    expect(withSnapshot(data, () => disk.inline)).toBe(1);
    expect(peer.documents().map(({ name }) => name)).toEqual(["n"]);
    expect(disk.inline).toBe(2);
    disk.release();
    await write(peer, "m", "x");
    const source = new ReplicaSource(data);
    onTestFinished(() => source.close());
    expect(source.read(() => disk.inline)).toBe(3);
  });

  test("[SYN1] a consumer gets no event, and does not block the event loop", async () => {
    const { disk, peer, writer, moveCursor } = await stalledEdit();
    disk.release();
    const names: string[] = [];
    await peer.consume("test", ({ name }) => void names.push(name), { debounceMs: 0 });
    await until(() => names.length === 1);
    disk.inline = 0;
    disk.stall();
    writer.text.insert(0, "more");
    await until(() => disk.stalled.length === 1);
    await moveCursor(1);
    expect(names).toHaveLength(1);
    disk.release();
    for (let edits = 0; edits < 50; edits++) await write(peer, "m", "x");
    await until(() => names.includes("m"));
    expect(disk.inline).toBe(0);
  });

  test("[SYN3] cursors pass, also those that follow a waiting edit", async () => {
    const { writer, reader, moveCursor } = await stalledEdit();
    writer.text.insert(0, "more");
    await moveCursor(1);
    await moveCursor(2);
    expect(String(reader.text)).toBe("");
  });

  test("[SYN3] cursors cross a chain of peers that all wait for their disks, and edits do not", async () => {
    const disk = slowDisk();
    const options = { cluster: "test", discovery: false };
    const first = await startPeer(options);
    const middle = await startPeer({ ...options, peers: [first.url!] });
    const last = await startPeer({ ...options, peers: [middle.url!] });
    await write(first, "n", "x");
    await until(() => last.status().documents.alive === 1);
    const [writer, reader] = await Promise.all([connectSynced(first.url!, "n"), connectSynced(last.url!, "n")]);
    const hasCursor = (at: number) => reader.provider.awareness.getStates().get(writer.doc.clientID)?.["at"] === at;
    writer.provider.awareness.setLocalState({ at: 0 });
    await until(() => hasCursor(0));
    disk.stall();
    const writes = [middle, last].map((peer) => write(peer, "other", "x"));
    await until(() => disk.stalled.length === 2);
    // The first move is in the same step as the edit, and the second arrives during its sync.
    writer.text.insert(0, "secret");
    for (const at of [1, 2]) {
      writer.provider.awareness.setLocalState({ at });
      await until(() => hasCursor(at));
    }
    expect(disk.stalled).toHaveLength(3);
    expect(String(reader.text)).toBe("x");
    disk.release();
    await Promise.all(writes);
    await until(() => String(reader.text) === "secretx");
  });

  test("[SYN4] a failed sync stops the peer and acknowledges nothing", async () => {
    const { disk, peer, writer, reader, handle } = await stalledEdit();
    const failed = new Promise((resolve) => peer.on("failed", resolve));
    handle.doc.getText("other").insert(0, "x");
    const outcomes = Promise.allSettled([handle.saved(), peer.show("n")]);
    disk.release(IO_ERROR);
    expect(await failed).toMatchObject({ code: "YARROW_STORE_FAILED", message: expect.stringContaining("EIO") });
    expect((await outcomes).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    await until(() => writer.closes.length > 0 && reader.closes.length > 0);
    expect([reader.text, handle.doc.getText("body")].map(String)).toEqual(["", ""]);
  });

  test("[SYN5] the backlog is bounded: at its limit the peer stops reading until the disk answers", LONG, async () => {
    const { disk, peer, reader } = await stalledEdit();
    const socket = new WebSocket(`${peer.url}/flood`);
    onTestFinished(() => socket.terminate());
    await once(socket, "open");
    // Larger messages would wait for the upload budget before they reach the backlog.
    const frame = Buffer.alloc(UPLOAD_SMALL_BYTES / 2);
    const flood = (bytes) => {
      for (let sent = 0; sent < bytes; sent += frame.length) socket.send(frame);
    };
    flood((7 / 8) * BACKLOG_BYTES_MAX);
    await until(() => peer.counters().receivedBytes >= (7 / 8) * BACKLOG_BYTES_MAX);
    expect(disk.inline).toBe(0);
    flood(BACKLOG_BYTES_MAX / 8);
    await until(() => String(reader.text) === "secret");
    expect(disk.inline).toBe(1);
  });

  test("closing waits for the sync and acknowledges the edit", async () => {
    const { disk, peer, reader } = await stalledEdit();
    const closed = peer.close();
    disk.release();
    await closed;
    expect(String(reader.text)).toBe("secret");
  });
});

test("a write outside the engine's step resolves only when it is synced, without blocking", async () => {
  const disk = slowDisk();
  const { store } = await startOnStore(temporaryFolder());
  disk.stall();
  disk.inline = 0;
  const resolved = vi.fn<() => void>();
  const written = store.syncs.write(() => store.transaction(() => store.writeRole("writer"))).then(resolved);
  await until(() => disk.stalled.length === 1);
  expect(resolved).not.toHaveBeenCalled();
  disk.release();
  await written;
  expect(disk.inline).toBe(0);
});

describe("a checkpoint", () => {
  const LARGE = "x".repeat(6_000_000);

  test.each(["full", "normal"] as const)(
    "[SYN6] never blocks the event loop, durability %s",
    LONG,
    async (durability) => {
      const disk = slowDisk();
      const data = temporaryFolder();
      const peer = await startPeer({ data, durability });
      // The log's header counts its restarts. Its size proves nothing, because one step may write several snapshots.
      const restarts = (): number => fs.readFileSync(join(data, "yarrow.db-wal")).readUInt32BE(12);
      const restartsBefore = restarts();
      disk.inline = 0;
      for (let round = 0; round < 3; round++) await write(peer, `n${round}`, LARGE);
      await write(peer, "last", "x");
      expect(disk.inline).toBe(0);
      expect(fs.statSync(join(data, "yarrow.db")).size).toBeGreaterThan(2 * LARGE.length);
      expect(restarts()).toBeGreaterThan(restartsBefore);
    },
  );

  test("[SYN6] keeps the log until the database file is synced, and forever if that fails", LONG, async () => {
    const disk = slowDisk();
    const data = temporaryFolder();
    const file = join(data, "yarrow.db");
    const peer = await startPeer({ data });
    const failed = new Promise((resolve) => peer.on("failed", resolve));
    const unwritten = fs.statSync(file).size;
    disk.stall(file);
    await write(peer, "n", LARGE);
    await until(() => disk.stalled.length === 1);
    const other = new Database(file, { timeout: 0 });
    expect(other.pragma("wal_checkpoint(truncate)")).toMatchObject([{ busy: 1 }]);
    other.close();
    disk.release(IO_ERROR);
    expect(await failed).toMatchObject({ code: "YARROW_STORE_FAILED" });
    // The pages that the failed sync lost.
    fs.writeFileSync(file, fs.readFileSync(file).fill(0, unwritten));
    const restarted = await startPeer({ data });
    expect((await restarted.show("n"))?.roots["body"]?.value).toHaveLength(LARGE.length);
  });
});

test("a disk counts as slow after repeated slow syncs, and as fast again after many fast ones", () => {
  let [now, syncMs] = [0, 0.3];
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(fs, "fdatasyncSync").mockImplementation(() => void (now += syncMs));
  vi.spyOn(fs, "fdatasync").mockImplementation((_, done) => {
    now += syncMs;
    done(null);
  });
  const path = join(temporaryFolder(), "file");
  fs.writeFileSync(path, "");
  const file = new SyncedFile(path);
  onTestFinished(() => file.close());
  const isSlowAfter = (times: number, ms: number): boolean => {
    syncMs = ms;
    for (let sync = 0; sync < times; sync++) {
      if (file.isSlow) file.syncLater(() => undefined);
      else file.syncNow();
    }
    return file.isSlow;
  };
  expect(isSlowAfter(50, 0.3)).toBe(false);
  expect(isSlowAfter(1, 500)).toBe(false);
  expect(isSlowAfter(2, 5)).toBe(true);
  expect(isSlowAfter(50, 5)).toBe(true);
  expect(isSlowAfter(15, 0.3)).toBe(true);
  expect(isSlowAfter(1, 0.3)).toBe(false);
});

test("[SYN7] syncs of many peers proceed while libuv's share of them hangs, and report their errors", async () => {
  const disk = slowDisk();
  const file = fs.openSync(join(temporaryFolder(), "file"), "w");
  onTestFinished(() => fs.closeSync(file));
  disk.stall();
  const results: unknown[] = [];
  for (let peer = 0; peer < 20; peer++) syncInPool(file, (error) => results.push(error));
  syncInPool(2 ** 30, (error) => results.push(error?.code));
  await until(() => results.length + disk.stalled.length === 21);
  expect(disk.stalled).toHaveLength(3);
  expect(results.filter((result) => result !== null)).toEqual(["EBADF"]);
  disk.release();
  await until(() => results.length === 21);
});

test("[SYN5] a stalled sync is reported as a problem until it returns", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const problems = new Problems(() => undefined);
  const syncs = { waitingMs: STALLED_SYNC_MS };
  const stop = watchSyncs(syncs, problems);
  vi.advanceTimersByTime(STALLED_SYNC_MS);
  expect(problems.all).toMatchObject([{ part: "disk" }]);
  syncs.waitingMs = 3;
  vi.advanceTimersByTime(STALLED_SYNC_MS);
  expect(problems.all).toEqual([]);
  stop();
});
