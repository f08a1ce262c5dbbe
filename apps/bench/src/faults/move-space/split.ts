/** Splits a prefix out of a set into a space while tabs type, following the steps of docs/guides/move-a-space.md. */
import { createPeer } from "@yarrow/core";
import * as Y from "yjs";
import type { Status } from "../../servers/processes.ts";
import { type Progress, silent } from "../../output/progress.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { openStockClient } from "../../clients/stock-client.ts";
import { waitUntil } from "../../waiting.ts";
import { CLUSTER, Group, SPACE } from "./group.ts";
import { type Typed, Typists, typingChecks } from "./typists.ts";

const CLOSED_MS_MAX = 30_000;
const PACE_MS = 200;
/** Every tenth document is deleted. */
const DELETED_EVERY = 10;
/** How many deleted documents a stale tab opens afterwards. */
const STALE_TABS_MAX = 50;
/** Documents that are created in one transaction. */
const FILL_AT_ONCE = 500;
const CLOSE_DELETED = 4404;

export interface SplitOptions {
  readonly documents: number;
  readonly tabs: number;
  readonly peers: number;
}

export interface SplitReport extends Typed {
  readonly closedMs: number;
  readonly exportMs: number;
  readonly importMs: number;
  /** Live documents that the space lacks. */
  readonly missing: number;
  /** Deleted documents that are not recorded as deleted in the space. */
  readonly back: number;
}

export async function runSplit(
  { documents, tabs, peers }: SplitOptions,
  progress: Progress = silent,
): Promise<SplitReport> {
  await using scratch = await makeScratch("split");
  progress.say("creating the documents");
  const deleted = await fill(scratch.inside("set-0"), documents);
  // The other peers start empty, and would otherwise hold no unlisted documents.
  await using group = await Group.start(scratch, "set", peers, {}, ["--keep-unlisted"]);
  if (peers > 1) await group.run("wait", "--equal", "--links", String(peers - 1));
  const typedInto = Math.ceil(tabs / 2);
  using typists = new Typists(group.urls, tabs, typedInto);
  await typists.start(PACE_MS);

  progress.say("splitting");
  const file = scratch.inside("split.jsonl");
  const closedAt = performance.now();
  await group.list({ closed: true });
  const exportMs = await timed(() => group.run("export", file, "--prefix", `${SPACE}/`));
  const importMs = await timed(() => group.run("import", file));
  await group.waitUntilEqual(peers - 1);
  await group.list({});
  const closedMs = performance.now() - closedAt;

  progress.say("checking");
  await typists.connected();
  process.setMaxListeners(process.getMaxListeners() + STALE_TABS_MAX);
  await Promise.all(deleted.slice(0, STALE_TABS_MAX).map((at) => openStale(group.urls[at % peers]!, at)));
  const typed = await typists.finish(group.urls);
  await group.waitUntilEqual(peers - 1);
  const counts = JSON.parse(await group.peers[0]!.admin(`/status?space=${SPACE}`)) as Status;
  const missing = documents - deleted.length + typedInto - counts.documents.alive;
  return { ...typed, closedMs, exportMs, importMs, missing, back: deleted.length - counts.documents.deleted };
}

export function splitResult(report: SplitReport, options: SplitOptions): Result {
  const { closedMs, exportMs, importMs, lost, missing, back } = report;
  const seconds = (ms: number): string => (ms / 1_000).toFixed(1);
  return {
    workload: "split",
    summary: `${options.documents} documents are split into a space on ${options.peers} peers while ${options.tabs} tabs type`,
    options: { ...options },
    tables: [
      {
        title: "Split",
        head: ["closed s", "export s", "import s", "characters lost", "deleted documents back"],
        rows: [[seconds(closedMs), seconds(exportMs), seconds(importMs), lost, back]],
      },
    ],
    checks: [
      ...typingChecks(report, options.tabs),
      { name: "every live document arrives", good: missing === 0, found: `${missing} missing` },
      { name: "deleted documents stay deleted", good: back === 0, found: `${back} came back` },
      {
        name: `the space is closed for at most ${CLOSED_MS_MAX / 1_000} s`,
        good: closedMs <= CLOSED_MS_MAX,
        found: `${seconds(closedMs)} s`,
      },
    ],
  };
}

const nameOf = (at: number): string => `${SPACE}/stored/${at}`;

/** The same bytes for the same number, so that a stale tab can have them too. */
function contentOf(at: number): Uint8Array {
  const doc = new Y.Doc();
  doc.clientID = at + 1;
  doc.getText("text").insert(0, `Order ${at}. `.repeat(85));
  return Y.encodeStateAsUpdate(doc);
}

/** Returns the numbers of the deleted documents. */
async function fill(data: string, documents: number): Promise<number[]> {
  await using peer = await createPeer({ data, cluster: CLUSTER });
  await peer.importUpdate(`${SPACE}0/stays`, contentOf(0));
  const all = Array.from({ length: documents }, (_, at) => at);
  for (let from = 0; from < documents; from += FILL_AT_ONCE)
    await Promise.all(all.slice(from, from + FILL_AT_ONCE).map((at) => peer.importUpdate(nameOf(at), contentOf(at))));
  const deleted = all.filter((at) => at % DELETED_EVERY === 0);
  await Promise.all(deleted.map((at) => peer.delete(nameOf(at))));
  return deleted;
}

/** Connects a tab with the content of a deleted document, until the peer has rejected or accepted it. */
async function openStale(url: string, at: number): Promise<void> {
  const client = openStockClient(url, nameOf(at));
  Y.applyUpdate(client.doc, contentOf(at));
  let isRejected = false;
  client.provider.on("connection-close", (event) => (isRejected ||= event?.code === CLOSE_DELETED));
  await waitUntil(() => isRejected || client.provider.synced, { describe: () => `an answer for ${nameOf(at)}` });
  client.close();
}

async function timed(run: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await run();
  return performance.now() - began;
}
