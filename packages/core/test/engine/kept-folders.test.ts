/** The connections that worker threads keep, as the system's list of open files shows them. */
import fs from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { KEPT_CONNECTION_IDLE_MS, WORK_RELEASE_MS } from "../../src/base/limits.ts";
import { SharedWorkers } from "../../src/engine/shared-workers.ts";
import { descriptorOf } from "../../src/store/startup/open-files.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { releaseThreads } from "../warm-threads.ts";

const CONNECTIONS_MAX = 3;

beforeAll(releaseThreads);

const isOpen = (folder) => descriptorOf(join(folder, "yarrow.db")) !== undefined;

/** Each folder counts as a peer of the workers. No peer runs on it, so only the threads open its files. */
async function setUp(count) {
  const data = temporaryFolder();
  await (await startPeer({ data })).close();
  const folders = Array.from({ length: count }, () => temporaryFolder());
  const workers = new SharedWorkers(undefined, CONNECTIONS_MAX);
  const joined = new Set(folders);
  for (const folder of folders) {
    fs.copyFileSync(join(data, "yarrow.db"), join(folder, "yarrow.db"));
    workers.join();
  }
  const leave = async (folder) => joined.delete(folder) && workers.leave([], folder);
  onTestFinished(async () => void (await Promise.all(folders.map(leave))));
  const run = (folder, post) =>
    new Promise((done) =>
      workers.submit({ folder, isLarge: false, timeoutMs: 600_000, idleMs: 600_000, post, done, runInline: done }),
    );
  return { folders, leave, run, use: (folder) => run(folder, (send) => send(editIn(folder))) };
}

function editIn(folder) {
  return { kind: "task", module: "content", task: "edit", folder, name: "a", args: [{ format: "text", source: "x" }] };
}

test("[SHR20] a thread keeps connections up to the budget, and closes the unused ones", async () => {
  const { folders, use } = await setUp(5);
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  for (const folder of folders) await use(folder);
  expect(folders.filter(isOpen)).toEqual([folders[0], folders[1], folders[4]]);
  now.mockReturnValue(KEPT_CONNECTION_IDLE_MS);
  await use(folders[1]);
  expect(folders.filter(isOpen)).toEqual([folders[1]]);
});

test("[SHR20] a peer's files are closed in an idle, a busy and a blocked thread, and no other job fails", async () => {
  const { folders, use, run, leave } = await setUp(4);
  const [first, second, third, staying] = folders;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  for (const folder of [first, second, third]) await use(folder);
  await leave(first);
  expect(folders.filter(isOpen)).toEqual([second, third]);

  const busy = use(third);
  await leave(second);
  expect(folders.filter(isOpen)).toEqual([third]);
  expect(await busy).toMatchObject({ kind: "task", value: expect.anything() });

  // The deadline passes within this turn of the event loop, so no answer can arrive before it.
  let attempts = 0;
  const blocked = run(staying, (send) => {
    attempts++;
    send(editIn(staying));
  });
  const leaving = leave(third);
  vi.advanceTimersByTime(WORK_RELEASE_MS);
  await leaving;
  expect(isOpen(third)).toBe(false);
  expect(await blocked).toMatchObject({ kind: "task", value: expect.anything() });
  expect(attempts).toBe(2);
});
