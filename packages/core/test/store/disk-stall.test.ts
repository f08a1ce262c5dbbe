/** A real peer whose disk hangs for longer than its clients should wait. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { DISK_STALL_MS } from "../../src/base/limits.ts";
import { DISK_STALLED, DiskStall } from "../../src/store/durability/disk-stall.ts";
import { QUICK_DISK_STALL } from "../delays.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { anyUser, ask, hocuspocus, isLinked, put, refusalOf, textOf } from "../spaces/hosts.ts";
import { connectSynced } from "../stock-client.ts";
import { hangDisk } from "./hung-disk.ts";
import type { HungDisk } from "./hung-disk.ts";

const anybody = () => anyUser({ token: "ann" });

function hang(folder: string): HungDisk {
  const disk = hangDisk(folder);
  onTestFinished(() => disk.release());
  return disk;
}

async function statusOf(url: string, path: string): Promise<number> {
  return (await ask(url, "GET", path)).status;
}

test("[SYN9] a peer turns clients away while its disk hangs, and then resumes with every edit", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ ...QUICK_DISK_STALL, data, authorize: anybody });
  const url = peer.url!;
  const tab = await connectSynced(url, "page");
  const shared = hocuspocus(url);
  const providers = [shared.open("one"), shared.open("two")];
  await until(() => providers.every(({ isSynced }) => isSynced));
  const disk = hang(data);
  const answered = vi.fn<() => void>();
  const accepted = ask(url, "PUT", "/documents/accepted", { body: "early" }).finally(answered);
  await until(() => disk.waiting === 1);
  tab.text.insert(0, "typed");
  providers[0].text.insert(0, "typed too");

  await until(() => tab.closes.length > 0 && shared.closes.length > 0);
  expect([tab.closes[0], shared.closes[0]]).toEqual([1013, 1013]);
  expect(await ask(url, "GET", "/readyz")).toMatchObject({ status: 503, json: { status: DISK_STALLED } });
  expect([await statusOf(url, "/healthz"), await statusOf(data, "/status")]).toEqual([200, 200]);
  expect(await statusOf(url, "/documents/page")).toBe(503);
  const refused = await ask(url, "PUT", "/documents/refused", { body: "late" });
  expect(refused).toMatchObject({ status: 503, json: { code: "YARROW_PEER_BUSY" } });
  await expect(refusalOf(`${url}/page`)).rejects.toThrow("503");
  expect(answered).not.toHaveBeenCalled();
  expect(disk.blocking).toBe(0);

  disk.release();
  expect((await accepted).status).toBe(200);
  expect(await statusOf(url, "/readyz")).toBe(200);
  await until(async () => (await textOf(peer, "page")) === "typed" && (await textOf(peer, "one")) === "typed too");
  await until(() => tab.provider.synced && providers.every(({ isSynced }) => isSynced));
  expect(peer.documents().map(({ name }) => name)).toEqual(["accepted", "one", "page"]);
});

test("[SYN9] a stalled peer reads no link and accepts no new one, and catches up afterwards", LONG, async () => {
  const data = temporaryFolder();
  const stalled = await startPeer({ ...QUICK_DISK_STALL, data, cluster: "test", discovery: false });
  const options = { cluster: "test", discovery: false, peers: [stalled.url!] };
  const neighbour = await startPeer(options);
  await until(() => isLinked(stalled) && neighbour.status().state === "ready");
  const disk = hang(data);
  const written = put(stalled, "own", "x");
  await until(async () => (await statusOf(stalled.url!, "/readyz")) === 503);
  const received = stalled.counters().linkReceivedBytes;
  await put(neighbour, "theirs", "y");
  const late = await startPeer(options);
  await until(() => late.status().links[0]?.trouble?.code === "HTTP_503");
  expect(stalled.counters().linkReceivedBytes).toBe(received);

  disk.release();
  await written;
  await until(() => rootsEqual([stalled, neighbour]));
  expect(await textOf(stalled, "theirs")).toBe("y");
});

test("[SYN91] a stalled space refuses only its own clients, and makes the process unready", async () => {
  const data = temporaryFolder();
  const host = await startPeer({ ...QUICK_DISK_STALL, data, authorize: anybody, spaces: { a: {}, b: {} } });
  const url = host.url!;
  const disk = hang(join(data, "spaces", "a"));
  const written = put(host, "a/1", "x");
  await until(async () => (await statusOf(url, "/readyz")) === 503);
  await put(host, "b/1", "y");
  const paths = ["/a/readyz", "/documents/a/1", "/documents", "/b/readyz", "/documents/b/1"];
  expect(await Promise.all(paths.map((path) => statusOf(url, path)))).toEqual([503, 503, 503, 200, 200]);
  expect(await refusalOf(`${url}/a/1`)).toBe(`1013 ${DISK_STALLED}`);
  expect(host.status().state).toBe("ready");

  disk.release();
  await written;
  expect(await statusOf(url, "/readyz")).toBe(200);
});

test("[SYN9] neither a jump of the clock nor a series of slow syncs is a stall", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const syncs = { runningSync: {}, onceSyncReturns: vi.fn<(listener: () => void) => void>() };
  const stall = new DiskStall(() => undefined);
  onTestFinished(stall.start(syncs, DISK_STALL_MS));
  for (let sync = 0; sync < 3; sync++) {
    syncs.runningSync = {};
    vi.setSystemTime(Date.now() + 3_600_000);
    vi.advanceTimersByTime(DISK_STALL_MS);
    expect(stall.isStalled).toBe(false);
  }
  vi.advanceTimersByTime(DISK_STALL_MS / 10);
  expect(stall.isStalled).toBe(true);
  syncs.onceSyncReturns.mock.lastCall![0]();
  expect(stall.isStalled).toBe(false);
});
