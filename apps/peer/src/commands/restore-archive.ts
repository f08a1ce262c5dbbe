/** `yarrow restore URL`: restores an archive. */
import type { RestoredArchive } from "@yarrow/core";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { describeFailure } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { ink, printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { withBackupProgress } from "./backup.ts";

export interface RestoreArchiveOptions {
  readonly data: string;
  readonly at?: number;
  readonly cluster?: string | undefined;
  readonly acceptDamage?: true;
  readonly json?: true;
}

/** `printNextSteps` prints which cluster the folder belongs to and how to start it. */
export async function restoreFromArchive(
  url: string,
  options: RestoreArchiveOptions,
  printNextSteps: (restored: Pick<RestoredArchive, "apart" | "isSameCluster">) => Promise<void>,
): Promise<ExitCode> {
  const { data, at, cluster, acceptDamage, json } = options;
  const { restoreArchive } = await import("@yarrow/core");
  const restored = await withBackupProgress(json ?? false, (onProgress, signal) =>
    restoreArchive(url, data, { at, cluster, acceptDamage, onProgress, signal }),
  ).catch((error: unknown) => {
    if (!(error instanceof Error) || error.name !== "NoArchiveError") throw error;
    process.stderr.write(describeFailure(error, false));
    return undefined;
  });
  if (restored === undefined) return EXIT_CODES.noArchive;
  const { peerId, clusterId, documents, changedMs, sinceMs, missing, apart } = restored;
  const lastChange = changedMs === 0 ? null : new Date(changedMs);
  const isComplete = sinceMs !== undefined && missing.length === 0;
  if (json) {
    const instant = at === undefined ? null : new Date(at);
    await printJson({ data, peerId, clusterId, at: instant, documents, lastChange, isComplete, missing, apart });
    return EXIT_CODES.good;
  }
  await printLine(`${printable(data)} is the data folder of the new peer ${peerId}`);
  await printLine(`with ${count(documents.alive, "document")}, and ${count(documents.deleted, "deletion")}`);
  if (lastChange !== null) await printLine(`its latest change is from ${lastChange.toISOString()}`);
  for (const detail of missing) await printLine(ink(printable(detail), "yellow"));
  if (sinceMs === undefined) {
    const warning = "no peer had finished its first full copy to the archive, so documents may be missing";
    await printLine(ink(warning, "yellow"));
  }
  await printNextSteps(restored);
  return EXIT_CODES.good;
}
