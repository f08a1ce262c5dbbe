/** A peer, a bucket, and a store that fails in every way it knows. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { eraseArchived } from "../../src/archive/erase-archived.ts";
import { restoreArchive, verifyArchive } from "../../src/archive/offline.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, write } from "./archived.ts";
import { backwards, refuse, startS3Double } from "./object-store/s3-double.ts";
import { QUICK_ARCHIVE } from "../delays.ts";

afterEach(() => void vi.unstubAllEnvs());

async function startArchiving(order = "keys") {
  const double = await startS3Double({ order });
  vi.stubEnv("AWS_ACCESS_KEY_ID", "key");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "secret");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  const url = `s3://bucket/notes?endpoint=${double.endpoint}`;
  const peer = await startPeer({ cluster: "test", ...QUICK_ARCHIVE, archive: { url } });
  for (const name of ["a", "b", "c", "d"]) await write(peer, name, `text of ${name}`);
  await archived(peer);
  return { double, url, peer };
}

/** An archive whose store fails every read of a log object, without a retry, until `double.failures` is emptied. */
async function startOutage() {
  const { double, url, peer } = await startArchiving();
  await peer.close();
  double.isLasting = true;
  double.failures = [
    (response, asked) =>
      asked.url.pathname.includes("/log/") ? refuse(response, 503, "SlowDown", { "retry-after": "3600" }) : "go on",
  ];
  return { double, url };
}

it("[ARC5] a peer brings its changes to a bucket, however the store answers meanwhile", LONG, async () => {
  const { double, url, peer } = await startArchiving();
  const refused = (status: number) => (response: { writeHead: (status: number) => { end: () => void } }) =>
    response.writeHead(status).end();
  double.failures.push(refused(403));
  double.isLasting = true;
  await write(peer, "meanwhile", "x");
  await until(() => peer.status().archive?.failure !== undefined);
  expect(peer.status().state).toBe("ready");
  double.isLasting = false;
  double.failures.splice(0, 1, refused(500), refused(503));
  await archived(peer);
  expect((await showArchived(url, "a")).roots).toMatchObject({ body: { value: "text of a" } });
  expect((await restoreArchive(url, join(temporaryFolder(), "new"))).documents.alive).toBe(5);
});

it("[ARC374] a bucket that lists out of order is a problem, and still restores", LONG, async () => {
  const { url, peer } = await startArchiving(backwards);
  const problems = [{ part: "archive", detail: expect.stringContaining("out of order") }];
  expect(peer.status()).toMatchObject({ state: "ready", problems });
  await write(peer, "e", "text of e");
  await peer.close();
  const restored = await startPeer({ cluster: "test", archive: { url, restoreIfEmpty: true } });
  expect(restored.documents()).toHaveLength(5);
});

it("[ARC374] an erasure in such a bucket removes what it finds, records no search, and fails", LONG, async () => {
  const { double, url, peer } = await startArchiving(backwards);
  const at = Date.now() + 1_000;
  await until(() => Date.now() > at + 1_000);
  const failure = { code: "YARROW_ARCHIVE_REFUSED", message: expect.stringContaining("may still hold a,") };
  await expect(peer.erase("a")).rejects.toMatchObject(failure);
  expect(peer.documents().map(({ name }) => name)).toEqual(["b", "c", "d"]);
  await peer.close();
  expect((await restoreArchive(url, join(temporaryFolder(), "then"), { at })).documents.alive).toBe(3);
  await expect(eraseArchived(url, "a")).rejects.toMatchObject(failure);
  expect([...double.objects.keys()].filter((key) => key.includes("searched/"))).toEqual([]);
});

it("[ARC95] a peer reports a silent store long before it gives a large upload up", LONG, async () => {
  const { double, peer } = await startArchiving();
  double.isLasting = true;
  double.failures = [() => undefined];
  await write(peer, "large", randomBytes(2_000_000).toString("base64"));
  await expect.poll(() => peer.status().archive.failure).toContain("does not answer");
  double.failures = [];
  await archived(peer);
  await until(() => peer.status().archive.failure === undefined);
});

it("[ARC22] a restore at the start of a peer logs that it waits for the store, and continues", LONG, async () => {
  const { double, url } = await startOutage();
  const log = ({ message }) => message === "the restore is waiting for the archive" && (double.failures = []);
  const peer = await startPeer({ cluster: "test", archive: { url, restoreIfEmpty: true }, log });
  expect(peer.documents()).toHaveLength(4);
});

it("[ARC22] a verification says that it waits for the store, and can be cancelled meanwhile", LONG, async () => {
  const { double, url } = await startOutage();
  const cancel = new AbortController();
  const onWaiting = (act) => (progress) => progress.waiting?.includes("503") && act();
  const cancelled = verifyArchive(url, {
    signal: cancel.signal,
    onProgress: onWaiting(() => cancel.abort(new Error("enough"))),
  });
  await expect(cancelled).rejects.toThrow("enough");
  expect((await verifyArchive(url, { onProgress: onWaiting(() => (double.failures = [])) })).bad).toEqual([]);
});
