import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { AdminAddress } from "../../src/http/admin-address.ts";
import { Problems } from "../../src/base/monitoring/problems.ts";
import type { Sources } from "../../src/http/sources.ts";
import { watchDiskSpace } from "../../src/store/disk-space/disk-space-watch.ts";
import type { LogLine } from "../../src/base/monitoring/log.ts";
import { startPeer, until } from "../peers.ts";

/** Time is the test's, sockets are not. */
const holdTimers = (): void => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval"] });

it("[OPS13] a problem is logged when it begins and ends, not each time it is reported", () => {
  holdTimers();
  const lines: LogLine[] = [];
  const problems = new Problems((line) => void lines.push(line));
  problems.report("files", "128 files", 1_000);
  vi.advanceTimersByTime(900);
  problems.report("files", "128 files", 1_000);
  vi.advanceTimersByTime(900);
  expect(problems.all).toMatchObject([{ part: "files", detail: "128 files" }]);
  expect(lines).toHaveLength(1);
  vi.advanceTimersByTime(100);
  expect(problems.all).toEqual([]);
  expect(lines.map(({ level }) => level)).toEqual(["error", "info"]);
  problems.end("files");
  expect(lines).toHaveLength(2);
});

it("[OPS13] a peer that serves regardless takes its admin address when it is free", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  const admin = `127.0.0.1:${port}`;
  await expect(startPeer({ admin })).rejects.toMatchObject({ code: "YARROW_LISTEN_FAILED" });
  const problem = { part: "log", detail: "unread", sinceMs: 5 } as const;
  const peer = await startPeer({ admin, serveRegardless: true, problems: () => [problem] });
  expect(peer.adminUrl).toBeUndefined();
  expect(peer.status()).toMatchObject({ state: "ready", problems: [{ part: "admin" }, problem] });
  // What it does again later, at once.
  const problems = new Problems(() => undefined);
  const sources = { peer, metrics: undefined } as Partial<Sources> as Sources;
  const address = new AdminAddress({
    address: { host: "127.0.0.1", port },
    keys: () => ({ token: "token", isOpen: () => true }),
    sources,
    problems,
    serveRegardless: true,
  });
  onTestFinished(() => address.close());
  holdTimers();
  await address.open();
  expect(problems.all).toMatchObject([{ part: "admin", detail: expect.stringContaining(admin) }]);
  other.close();
  await once(other, "close");
  vi.runOnlyPendingTimers();
  vi.useRealTimers();
  await until(() => address.url !== undefined);
  expect(problems.all).toEqual([]);
});

it("[OPS13] a disk that was full at the start is reported, and retried until there is space", () => {
  holdTimers();
  const lines: string[] = [];
  const store = { full: true, probeSpace: vi.fn<() => void>(), syncs: { isBusy: false } };
  onTestFinished(
    watchDiskSpace({ store, log: ({ message }) => void lines.push(message), onFailed: vi.fn<() => void>() }),
  );
  vi.advanceTimersByTime(10_000);
  expect(store.probeSpace).toHaveBeenCalledTimes(2);
  store.syncs.isBusy = true;
  vi.advanceTimersByTime(10_000);
  expect(store.probeSpace).toHaveBeenCalledTimes(2);
  store.syncs.isBusy = false;
  store.probeSpace.mockImplementation(() => void (store.full = false));
  vi.advanceTimersByTime(10_000);
  expect(store.probeSpace).toHaveBeenCalledTimes(3);
  expect(lines).toEqual([
    "the disk is full; writes are rejected, reads still work",
    "disk space is available again; writes have resumed",
  ]);
});
