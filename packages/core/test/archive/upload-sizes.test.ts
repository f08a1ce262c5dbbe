/** The archive behind a proxy that ends long requests, and on a line that is too slow for its changes. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listBases, readBase } from "../../src/archive/contents.ts";
import { openS3Store } from "../../src/archive/object-store/s3-store.ts";
import { UploadLimit } from "../../src/archive/object-store/upload-limit.ts";
import { WaitingStore } from "../../src/archive/object-store/waiting-store.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { withDelays } from "../delays.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { AgingArchive, DAY_MS, save, signal } from "./aging-archive.ts";
import { archived, turn, write } from "./archived.ts";
import { startS3Double } from "./object-store/s3-double.ts";

const MINUTE_MS = 60_000;
const noise = (bytes) => randomBytes(bytes).toString("base64");
const NAMES = Array.from({ length: 12 }, (_, index) => `note ${index}`);

/** Returns a function that moves the global clock of durations on. */
function skippingClock() {
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
  onTestFinished(() => clock.mockRestore());
  return (ms) => (skippedMs += ms);
}

async function openBucket() {
  const double = await startS3Double();
  const environment = {
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_CONFIG_FILE: join(temporaryFolder(), "none"),
    AWS_ACCESS_KEY_ID: "key",
    AWS_SECRET_ACCESS_KEY: "secret",
    AWS_ENDPOINT_URL: double.endpoint,
  };
  const storage = await openS3Store("s3://bucket", environment, { tries: 5, pauseMs: 1, answerMs: 30_000 });
  return { double, storage };
}

/** From now on, a minute carries 500 kB, and a proxy ends each request after that time. Returns the sizes of those. */
function addProxy(double) {
  const skip = skippingClock();
  const ended = [];
  double.isLasting = true;
  double.failures = [
    (response, { body }) => {
      skip(MINUTE_MS * Math.min(1, body.length / 500_000));
      if (body.length <= 500_000) return "go on";
      ended.push(body.length);
      return response.writeHead(499).end();
    },
  ];
  return ended;
}

async function missingFrom(storage) {
  const missing = [];
  for (const name of NAMES) if (!(await readDocument(new ArchiveReader(storage), name, Infinity))) missing.push(name);
  return missing;
}

describe("the limit", () => {
  it.each([
    { bytes: 8_000_000, tookMs: 60_000, limit: 240_000 },
    { bytes: 300_000, tookMs: 60_000, limit: 150_000 },
    { bytes: 8_000_000, tookMs: 3_000, limit: 65_536 },
    { bytes: 8_000_000, tookMs: 2_999, limit: Infinity },
    { bytes: 65_536, tookMs: 60_000, limit: Infinity },
  ])("[ARC370] is $limit after $bytes bytes have failed in $tookMs ms", ({ bytes, tookMs, limit }) => {
    const uploads = new UploadLimit(3_000, 12);
    expect(uploads.failed(bytes, tookMs)).toBe(limit !== Infinity);
    expect(uploads.bytes).toBe(limit);
  });

  it("[ARC370] grows with each success as far as the speed allows, and beyond that with time", () => {
    const skip = skippingClock();
    const uploads = new UploadLimit(3_000, 12);
    uploads.failed(8_000_000, 60_000);
    const limits = [1, 2, 3, 4].map(() => (uploads.succeeded(uploads.bytes, uploads.bytes / 75), uploads.bytes));
    expect(limits).toEqual([480_000, 960_000, 1_500_000, 1_500_000]);
    skip(30 * MINUTE_MS);
    expect(uploads.bytes).toBe(6_000_000);
  });
});

it.each(["new changes", "a first copy"])(
  "[ARC370] one failed upload is enough to get %s through a proxy",
  async (what) => {
    const { double, storage } = await openBucket();
    const folder = temporaryFolder();
    const peer = await startPeer({ data: folder, cluster: "test" });
    const open = () => Archiver.open({ folder, storage, keepMs: undefined, report() {}, delays: { ownMs: 0 } });
    let archiver = what === "new changes" ? open() : undefined;
    if (archiver !== undefined) while (await turn(archiver, signal));
    for (const name of NAMES) await write(peer, name, noise(100_000));
    archiver ??= open();
    onTestFinished(() => archiver.close());
    const ended = addProxy(double);
    const put = vi.spyOn(storage, "put");
    const failures = [];
    while (failures.length < 5 && (await turn(archiver, signal).catch(({ code }) => failures.push(code))));
    expect(failures).toEqual(["YARROW_ARCHIVE_UNREACHABLE"]);
    expect(ended).toHaveLength(1);
    expect(await missingFrom(storage)).toEqual([]);
    const asBulk = put.mock.calls.filter(([key]) => key.startsWith("log/")).map(([, , , { isBulk }]) => isBulk);
    expect(new Set(asBulk)).toEqual(new Set([what === "a first copy"]));
  },
);

it("[ARC370] a snapshot divides the piece that has failed, and goes on", async () => {
  const { double, storage } = await openBucket();
  const archive = new AgingArchive(storage);
  for (const name of NAMES) await archive.upload({ name, ...save(new Y.Doc(), noise(100_000)) });
  archive.nowMs += DAY_MS;
  const ended = addProxy(double);
  await archive.maintenance({ keepMs: DAY_MS }).turn(signal, new WaitingStore(storage, { onWaiting() {} }));
  expect(ended).toHaveLength(1);
  const { pieces } = await readBase(storage, (await listBases(storage))[0].key);
  expect(pieces.map(({ documents }) => documents)).toEqual([2, 2, 2, 2, 2, 2]);
  expect(await missingFrom(storage)).toEqual([]);
});

it("[ARC96] new changes pass the bulk uploads that wait for the line", async () => {
  const { double, storage } = await openBucket();
  double.isLasting = true;
  double.failures = [(_response, { url }) => (url.pathname.endsWith("/new") ? "go on" : undefined)];
  const stop = new AbortController();
  const bulk = [1, 2, 3].map((one) =>
    storage.put(`old-${one}`, new Uint8Array(500_000), stop.signal, { isBulk: true }),
  );
  await until(() => double.requests.length === 2);
  await storage.put("new", new Uint8Array(80_000));
  expect([...double.objects.keys()]).toEqual(["new"]);
  stop.abort();
  await Promise.allSettled(bulk);
});

it("[ARC371] a peer reports changes that wait for a store which still answers", async () => {
  const { double } = await openBucket();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("AWS_ACCESS_KEY_ID", "key");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  const delays = withDelays({ archive: { turnMs: 20, ownMs: 0, behindMs: 200 } });
  const peer = await startPeer({
    cluster: "test",
    ...delays,
    archive: { url: `s3://bucket?endpoint=${double.endpoint}` },
  });
  await archived(peer);
  const held = [];
  double.isLasting = true;
  double.failures = [(response, { method }) => (method === "PUT" ? held.push(response) : "go on")];
  await write(peer, "large", noise(1_000_000));
  const problem = () => peer.status().problems.find(({ part }) => part === "archive")?.detail;
  await expect.poll(problem).toContain("changes have been waiting for more than 0.2 s");
  double.failures = [];
  for (const response of held) response.destroy();
  await archived(peer);
  await expect.poll(problem).toBeUndefined();
});
