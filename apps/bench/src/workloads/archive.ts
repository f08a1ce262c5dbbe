/**
 * Archive benchmark. Three peers share an archive while 1 % of the documents are edited, which measures the bytes
 * written and the event loop delay. Then the peers are killed, single documents are read as of random times from an S3
 * endpoint on loopback, and the whole set is restored.
 */
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { showArchived } from "@yarrow/core";
import { connectControl } from "@yarrow/core/command";
import * as Y from "yjs";
import { FolderBucket } from "../servers/folder-bucket.ts";
import { PeerSet } from "../servers/peer-set.ts";
import { type PeerProcess, YARROW, launch } from "../servers/processes.ts";
import { type Progress, silent } from "../output/progress.ts";
import { residentBytesOf } from "../measuring/resident-memory.ts";
import type { Check, Result } from "../output/results.ts";
import { CLUSTER, copyFolder, fillFolder } from "./size/filled-folder.ts";
import { documentAt, firstUpdate } from "./size/folder.ts";
import { quantile } from "../measuring/statistics.ts";
import { pause, waitUntil, within } from "../waiting.ts";

export interface ArchiveOptions {
  /** The numbers of documents to measure, one run each. */
  readonly documents?: readonly number[];
  /** Reuses the data folders kept by `size --cache`. Creating a million documents takes minutes. */
  readonly cache?: string;
  readonly progress?: Progress;
}

export const ARCHIVED_DOCUMENTS = [100_000, 1_000_000];
const PEERS = 3;
const CHANGED_EVERY = 100;
/** Concurrent edits per peer. */
const AT_ONCE = 16;
const READS = 50;
const SETTLED_MS = 10_000;
const TIMEOUT_MS = 1_200_000;
const BLOCKED_MS_MAX = 1_000;
const RESTORED_PER_SECOND_MIN = 10_000;
/** Restore speed is not checked below this size, where process start-up dominates. */
const PACED_DOCUMENTS_MIN = 500_000;
const SHARE_MAX = 3;
const READ_MS_MAX = 1_000;
const READ_BYTES_MAX = 1_000_000;
/** Fake credentials, so that the S3 client does not search for real ones. */
const CREDENTIALS = { AWS_ACCESS_KEY_ID: "bench", AWS_SECRET_ACCESS_KEY: "bench", AWS_EC2_METADATA_DISABLED: "true" };
const WORDS = "a quick note of what many people write about nothing in particular while others read".split(" ");

export async function runArchive(options: ArchiveOptions = {}): Promise<Result> {
  const { documents = ARCHIVED_DOCUMENTS, cache, progress = silent } = options;
  const found: Found[] = [];
  for (const count of documents) found.push(await measure(count, cache, progress));
  progress.end();
  return {
    workload: "archive",
    summary: `one document in ${CHANGED_EVERY} gets 20 more characters, on ${PEERS} peers that share an archive`,
    options: { documents },
    tables: tablesOf(found),
    checks: found.flatMap(judge),
  };
}

interface Found {
  readonly documents: number;
  readonly updateBytes: number;
  readonly written: number;
  readonly loopMs: number;
  /** The duration of each single-document read, in ascending order. */
  readonly ms: readonly number[];
  readonly readBytes: number;
  readonly restored: { readonly alive: number; readonly seconds: number; readonly residentBytes: number };
}

async function measure(documents: number, cache: string | undefined, progress: Progress): Promise<Found> {
  await using set = await PeerSet.make(CLUSTER);
  const { scratch } = set;
  await fillFolder(scratch.inside("peer-0"), documents, cache, progress);
  for (let at = 1; at < PEERS; at++) await copyFolder(scratch.inside("peer-0"), scratch.inside(`peer-${at}`));
  const peers = await set.addMesh(PEERS, { words: ["--archive", pathToFileURL(scratch.inside("archive")).href] });
  const before = await settled(peers, progress);
  const toldMs = Date.now();
  progress.say("changing documents");
  const updateBytes = await change(peers, documents);
  const after = await settled(peers, progress);
  await Promise.all(peers.map((peer) => peer.kill()));

  await using bucket = await FolderBucket.start(scratch.inside("archive"));
  Object.assign(process.env, CREDENTIALS);
  progress.say("reading single documents");
  const reads = await readSome(bucket, documents, toldMs);
  progress.say("restoring all");
  return {
    documents,
    updateBytes,
    written: after.bytes - before.bytes,
    loopMs: Math.max(before.loopMs, after.loopMs),
    ms: reads.map(({ ms }) => ms).sort((a, b) => a - b),
    readBytes: Math.max(...reads.map(({ bytes }) => bytes)),
    restored: await restore(bucket.url, scratch.inside("restored")),
  };
}

function tablesOf(found: readonly Found[]): Result["tables"] {
  return [
    {
      title: "Writing",
      head: ["documents", "updates kB", "written kB", "write amplification", "longest loop delay ms"],
      rows: found.map(({ documents, updateBytes, written, loopMs }) => [
        documents,
        updateBytes / 1e3,
        written / 1e3,
        written / updateBytes,
        loopMs,
      ]),
    },
    {
      title: "Reading",
      head: ["documents", "read p50 ms", "read max ms", "read max kB", "restore s", "restored/s", "memory MB"],
      rows: found.map(({ documents, ms, readBytes, restored: { alive, seconds, residentBytes } }) => [
        documents,
        quantile(ms, 0.5),
        ms.at(-1),
        readBytes / 1e3,
        seconds,
        alive / seconds,
        residentBytes / 1e6,
      ]),
    },
  ];
}

function judge({ documents, updateBytes, written, loopMs, ms, readBytes, restored }: Found): Check[] {
  const { alive, seconds } = restored;
  const pace = {
    name: "restores at least 10,000 documents per second",
    good: alive / seconds >= RESTORED_PER_SECOND_MIN,
    found: `${alive} in ${seconds.toFixed(1)} s`,
  };
  return [
    atMost("write amplification is at most 3", written / updateBytes, SHARE_MAX, ""),
    atMost("the event loop never blocks for a second", loopMs, BLOCKED_MS_MAX, " ms"),
    atMost("reading one document takes under a second", ms.at(-1)!, READ_MS_MAX, " ms"),
    atMost("reading one document transfers under 1 MB", readBytes, READ_BYTES_MAX, " bytes"),
    { name: "all are restored", good: alive === documents, found: `${alive} of ${documents}` },
    ...(documents < PACED_DOCUMENTS_MIN ? [] : [pace]),
  ].map((check) => ({ ...check, name: `${documents.toLocaleString("en")} documents: ${check.name}` }));
}

function phrase(words: number): string {
  return Array.from({ length: words }, () => WORDS[Math.floor(Math.random() * WORDS.length)]).join(" ");
}

/** Spreads the edits over the peers and returns their total size in bytes. */
async function change(peers: readonly PeerProcess[], documents: number): Promise<number> {
  let [next, bytes] = [0, 0];
  const write = async (peer: PeerProcess): Promise<void> => {
    const control = await connectControl(peer.options.data);
    for (let at = CHANGED_EVERY * next++; at < documents; at = CHANGED_EVERY * next++) {
      const doc = new Y.Doc();
      Y.applyUpdate(doc, firstUpdate(at));
      const before = Y.encodeStateVector(doc);
      doc.getText("text").insert(10, phrase(20).slice(0, 20));
      const update = Y.encodeStateAsUpdate(doc, before);
      bytes += update.length;
      await control.ask("POST /documents/{name}", { name: documentAt(at), body: update });
    }
    await control.close();
  };
  await Promise.all(peers.flatMap((peer) => Array.from({ length: AT_ONCE }, () => write(peer))));
  return bytes;
}

/** Waits until the archive is complete. Returns the bytes written to it and the longest event loop delay seen. */
async function settled(
  peers: readonly PeerProcess[],
  progress: Progress,
): Promise<{ readonly bytes: number; readonly loopMs: number }> {
  progress.say("waiting for the archive");
  let bytes = 0;
  let loopMs = 0;
  let restlessMs = performance.now();
  const look = async (): Promise<boolean> => {
    const scraped = await Promise.all(peers.map((peer) => peer.admin("/metrics")));
    const read = (name: string): number[] =>
      scraped.map((text) => Number(new RegExp(`^${name} (\\S+)$`, "m").exec(text)?.[1]));
    bytes = read("yarrow_archive_written_bytes_total").reduce((sum, one) => sum + one, 0);
    loopMs = Math.max(loopMs, ...read('yarrow_loop_delay_seconds\\{quantile="1"\\}').map((s) => s * 1_000));
    const statuses = await Promise.all(peers.map((peer) => peer.status()));
    if (statuses.some(({ archive }) => archive?.isComplete !== true || archive.waitingRows > 0))
      restlessMs = performance.now();
    await pause(500);
    return performance.now() - restlessMs > SETTLED_MS;
  };
  await waitUntil(look, { timeoutMs: TIMEOUT_MS, describe: () => "the archive to hold everything" });
  return { bytes, loopMs };
}

/** Reads documents spread evenly over the set, each as of a random time since `fromMs`. */
async function readSome(
  bucket: FolderBucket,
  documents: number,
  fromMs: number,
): Promise<{ readonly ms: number; readonly bytes: number }[]> {
  const reads = [];
  for (let i = 0; i < READS; i++) {
    const name = documentAt(Math.floor((i * documents) / READS));
    const at = fromMs + Math.random() * (Date.now() - fromMs);
    const [startedMs, bytesBefore] = [performance.now(), bucket.bytes];
    const { state } = await showArchived(bucket.url, name, { at });
    if (state !== "alive") throw new Error(`${name} is ${state} in the archive`);
    reads.push({ ms: performance.now() - startedMs, bytes: bucket.bytes - bytesBefore });
  }
  return reads;
}

async function restore(url: string, folder: string): Promise<Found["restored"]> {
  const startedMs = performance.now();
  const child = launch(process.execPath, [YARROW, "restore", url, "--data", folder, "--json"], CREDENTIALS);
  let residentBytes = 0;
  const watch = setInterval(() => (residentBytes = Math.max(residentBytes, residentBytesOf(child.pid!) ?? 0)), 100);
  const ended = Promise.all([text(child.stdout!), text(child.stderr!)]);
  const [said, errors] = await within(ended, TIMEOUT_MS, "the restore").finally(() => clearInterval(watch));
  if (said === "") throw new Error(`The restore failed: ${errors}`);
  const { alive } = (JSON.parse(said) as { readonly documents: { readonly alive: number } }).documents;
  return { alive, seconds: (performance.now() - startedMs) / 1_000, residentBytes };
}

function atMost(name: string, value: number, most: number, unit: string): Check {
  return { name, good: value <= most, found: `${value.toFixed(value < 10 ? 2 : 0)}${unit}, allowed ${most}${unit}` };
}
