/** Measures the repair of a large damaged file against a backup of it, and what the peer then fetches. */
import assert from "node:assert/strict";
import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { closeSync, openSync, rmSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createPeer, restoreBackup } from "@yarrow/core";
import * as Y from "yjs";
import { atMost } from "./backend/backend.ts";
import { onAllConnections } from "./backend/server.ts";
import { PeerProcess, YARROW, freePort, launch, rootsEqual } from "../servers/processes.ts";
import type { Progress } from "../output/progress.ts";
import { peakResidentMB } from "../measuring/resident-memory.ts";
import type { Result } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";

export interface RepairOptions {
  readonly megabytes: number;
  readonly progress: Progress;
}

const DOCUMENT_BYTES = 44_000;
const PAGE_BYTES = 4_096;
const DAMAGED_PAGES = 20;
const PATIENCE_MS = 120_000;

export async function runRepair({ megabytes, progress }: RepairOptions): Promise<Result> {
  await using scratch = await makeScratch("repair");
  const [data, backup] = [scratch.inside("site"), scratch.inside("site.backup")];
  const documents = Math.ceil((megabytes * 1e6) / DOCUMENT_BYTES);
  progress.say(`writing ${documents} documents`);
  const backupS = await fillAndBackUp(data, backup, documents);
  const fileMB = statSync(join(data, "yarrow.db")).size / 1e6;
  await restoreBackup(backup, scratch.inside("office"));
  rmSync(backup);

  progress.say("repairing");
  zeroPages(join(data, "yarrow.db"));
  const { seconds, peakMB, affected } = await repair(data);

  progress.say("fetching what was lost");
  const words = ["--no-compression", "--cluster", "repair"];
  await using office = await PeerProcess.start({ data: scratch.inside("office"), port: await freePort(), words });
  await using site = await PeerProcess.start({ data, port: await freePort(), peers: [office.url], words });
  await rootsEqual([office, site], PATIENCE_MS);
  const { links } = JSON.parse(await site.admin("/status")) as { links: { receivedBytes: number }[] };
  const fetchedMB = links.reduce((sum, { receivedBytes }) => sum + receivedBytes, 0) / 1e6;
  const affectedMB = (affected * DOCUMENT_BYTES) / 1e6;
  const rows = [
    ["file, MB", fileMB],
    ["backup without a rate limit, s", backupS],
    ["repair, s", seconds],
    ["peak memory of the repair, MB", peakMB],
    ["affected documents, MB", affectedMB],
    ["fetched, MB", fetchedMB],
  ] as const;
  return {
    workload: "repair",
    summary: `${documents} documents of ${DOCUMENT_BYTES} bytes, with ${DAMAGED_PAGES} pages zeroed at random`,
    notes: [],
    options: { megabytes, documents, damagedPages: DAMAGED_PAGES },
    tables: [{ title: "Repair", head: ["figure", "value"], rows }],
    checks: [
      atMost("the repair", seconds / backupS, 3, "times the backup"),
      atMost("its memory", peakMB, 400, "MB"),
      atMost("fetching", fetchedMB / affectedMB, 2, "times the affected documents"),
    ],
  };
}

/** Resolves to the seconds that the backup took. */
async function fillAndBackUp(data: string, backup: string, documents: number): Promise<number> {
  await using peer = await createPeer({ data, cluster: "repair", log: () => undefined });
  await onAllConnections(Array(documents).keys(), (index) => {
    const doc = new Y.Doc();
    doc.getText("body").insert(0, randomBytes((DOCUMENT_BYTES * 3) / 4).toString("base64"));
    return peer.importUpdate(`notes/${index}`, Y.encodeStateAsUpdate(doc));
  });
  const startedMs = performance.now();
  await peer.backup(backup, { maxBytesPerSecond: Infinity });
  return (performance.now() - startedMs) / 1_000;
}

function zeroPages(file: string): void {
  const descriptor = openSync(file, "r+");
  const pages = statSync(file).size / PAGE_BYTES;
  for (let left = DAMAGED_PAGES; left > 0; left--)
    writeSync(descriptor, Buffer.alloc(PAGE_BYTES), 0, PAGE_BYTES, randomInt(pages) * PAGE_BYTES);
  closeSync(descriptor);
}

async function repair(data: string): Promise<{ seconds: number; peakMB: number; affected: number }> {
  const startedMs = performance.now();
  const command = launch(process.execPath, [YARROW, "repair", "--json", "--data", data], {});
  let peakMB = 0;
  const sampling = setInterval(() => (peakMB = peakResidentMB(command.pid!) || peakMB), 50);
  const [output, errors] = await Promise.all([text(command.stdout!), text(command.stderr!), once(command, "exit")]);
  clearInterval(sampling);
  assert(output !== "", `the repair failed: ${errors}`);
  const [loss] = (JSON.parse(output) as { replicas: [{ incomplete: number; missing: number }] }).replicas;
  return { seconds: (performance.now() - startedMs) / 1_000, peakMB, affected: loss.incomplete + loss.missing };
}
