import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join } from "node:path";
import { StoreFailedError, StoreFullError } from "@yarrow/replica";
import Database from "better-sqlite3";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { IdleCheckpoint, KEPT_LOG_BYTES_MAX } from "../../src/store/durability/idle-checkpoint.ts";
import { IDLE_CHECKPOINT_MS } from "../../src/base/limits.ts";
import { startOnStore } from "../peer-on-store.ts";
import { settle, startPeer, temporaryFolder } from "../peers.ts";

describe("IdleCheckpoint", () => {
  beforeEach(() => void vi.useFakeTimers());

  function createIdle(checkpoint: (mode: string) => boolean): { idle: IdleCheckpoint; failures: unknown[] } {
    const failures: unknown[] = [];
    const syncs = { afterCheckpoint: async <T>(body: () => T) => body(), logBytes: KEPT_LOG_BYTES_MAX + 1 };
    return { idle: new IdleCheckpoint({ checkpoint, syncs }, (error) => failures.push(error)), failures };
  }

  it("sets no timer once it is stopped", () => {
    const { idle } = createIdle(() => true);
    idle.stop();
    idle.postpone();
    expect(vi.getTimerCount()).toBe(0);
  });

  it("runs once after the last commit, not between commits", () => {
    const checkpoint = vi.fn<(mode: string) => boolean>(() => true);
    const { idle } = createIdle(checkpoint);
    for (let commits = 0; commits < 5; commits++) {
      idle.postpone();
      vi.advanceTimersByTime(IDLE_CHECKPOINT_MS - 1);
    }
    expect(checkpoint).not.toHaveBeenCalled();
    vi.advanceTimersByTime(IDLE_CHECKPOINT_MS);
    expect(checkpoint.mock.calls).toEqual([["truncate"]]);
    idle.postpone();
    idle.stop();
    vi.advanceTimersByTime(IDLE_CHECKPOINT_MS);
    expect(checkpoint).toHaveBeenCalledTimes(1);
  });

  it("tolerates a full disk, and reports a failing one", () => {
    const full = createIdle(() => {
      throw new StoreFullError("no room");
    });
    full.idle.runNow();
    expect(full.failures).toEqual([]);
    const error = new StoreFailedError("the disk said no");
    const failed = createIdle(() => {
      throw error;
    });
    failed.idle.runNow();
    expect(failed.failures).toEqual([error]);
  });
});

/** The log's header, and the one frame that restarts it. */
const TRUNCATED_BYTES = 32 + 24 + 4_096;

async function startWithText(text: string) {
  const data = temporaryFolder();
  const postpone = vi.spyOn(IdleCheckpoint.prototype, "postpone");
  const { peer, store } = await startOnStore(data);
  await peer.write("n", text, { format: "text" });
  await settle(peer);
  const idle = postpone.mock.contexts.at(-1) as IdleCheckpoint;
  postpone.mockRestore();
  const log = join(data, "yarrow.db-wal");
  const logBytes = () => statSync(log).size;
  const logHas = (word: string) => spawnSync("grep", ["-q", word, log]).status === 0;
  /** A background part that is reading the database keeps the log. */
  const untilTruncated = () => expect.poll(() => idle.run().then(logBytes)).toBe(TRUNCATED_BYTES);
  return { peer, data, store, idle, logBytes, logHas, untilTruncated };
}

it("[SYN11] empties a large write-ahead log of a peer that has committed, when its time has come", async () => {
  const { peer, logBytes, untilTruncated } = await startWithText("x".repeat(KEPT_LOG_BYTES_MAX));
  expect(logBytes()).toBeGreaterThan(KEPT_LOG_BYTES_MAX);
  await untilTruncated();
  const { content } = await peer.read("n", { format: "text" });
  expect(content.length).toBe(KEPT_LOG_BYTES_MAX);
});

it("[SYN11] keeps a small log for the next writes, and leaves nothing only there", async () => {
  const { peer, data, idle, logBytes } = await startWithText("x".repeat(50_000));
  const bytes = logBytes();
  for (let burst = 0; burst < 10; burst++) {
    await peer.writeRecords([{ name: `sale/${burst}`, value: { burst } }]);
    await settle(peer);
    await idle.run();
  }
  expect(logBytes()).toBeGreaterThanOrEqual(bytes);
  const copy = temporaryFolder();
  // Closing the file in this process would release SQLite's locks.
  spawnSync("cp", [join(data, "yarrow.db"), copy]);
  const copied = await startPeer({ data: copy });
  expect(copied.documents({ prefix: "sale/" })).toHaveLength(10);
});

it("[SYN11] every space gives up its log once, after a write has found the disk full", async () => {
  const full = await startWithText("a");
  const resting = await startWithText("b");
  await resting.idle.run();
  const postpone = vi.spyOn(resting.idle, "postpone");
  full.store.limitPages(1);
  const fill = () =>
    full.store.transaction(() => full.store.writeBucket({ path: "f", items: new Uint8Array(100_000) }));
  expect(fill).toThrow(StoreFullError);
  full.store.limitPages(0);
  expect(postpone).toHaveBeenCalledOnce();
  for (const { peer, idle, logBytes, untilTruncated } of [full, resting]) {
    await untilTruncated();
    await peer.write("n", "later", { format: "text", overwrite: true });
    await idle.run();
    expect(logBytes()).toBeGreaterThan(TRUNCATED_BYTES);
  }
});

it.each([
  ["an erasure", (peer) => peer.erase("n")],
  ["a compaction", (peer) => peer.compact()],
])("[SYN11] %s leaves no old content in a log that was kept", async (_title, clean) => {
  const { peer, idle, logHas } = await startWithText("Xylophone ".repeat(5_000));
  await idle.run();
  expect(logHas("Xylophone")).toBe(true);
  await clean(peer);
  expect(logHas("Xylophone")).toBe(false);
});

it("[SYN11] a log that a reader kept during a compaction is emptied after the next pause", async () => {
  const { data, store, untilTruncated } = await startWithText("Xylophone");
  await store.shrink();
  store.probeSpace();
  const reader = new Database(join(data, "yarrow.db"), { readonly: true });
  onTestFinished(() => void reader.close());
  reader.exec("BEGIN; SELECT count(*) FROM document");
  expect(await store.shrink()).toBeUndefined();
  reader.close();
  await untilTruncated();
});
