/** `yarrow restore URL`: restores the archive of one replica. */
import { restoreArchive } from "@yarrow/core";
import { ink, printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import type { RestoreJob, Restored } from "./restore-file.ts";

export async function restoreFromArchive(
  url: string,
  space: string,
  job: RestoreJob,
  isExpected: boolean,
): Promise<Restored> {
  const { data, into, ...options } = job;
  const restored = await restoreArchive(url, into, { ...options, space, isExpected });
  const { peerId, clusterId, documents, changedMs, sinceMs, missing, apart, isSameCluster } = restored;
  const at = job.at === undefined ? null : new Date(job.at);
  const lastChange = changedMs === 0 ? null : new Date(changedMs);
  const isComplete = sinceMs !== undefined && missing.length === 0;
  const warning = "no peer had finished its first full copy to the archive, so documents may be missing";
  const lines = [
    `${printable(data)} is the data folder of the new peer ${peerId}`,
    `with ${count(documents.alive, "document")}, and ${count(documents.deleted, "deletion")}`,
    ...(lastChange === null ? [] : [`its latest change is from ${lastChange.toISOString()}`]),
    ...(at === null ? [] : ["it needs a new --archive URL, because this archive still holds the later changes"]),
    ...missing.map((detail) => ink(printable(detail), "yellow")),
    ...(sinceMs === undefined ? [ink(warning, "yellow")] : []),
  ];
  const json = { data, peerId, clusterId, at, documents, lastChange, isComplete, missing, apart };
  return { json, text: lines.join("\n"), apart, isSameCluster, knowsKeys: false };
}
