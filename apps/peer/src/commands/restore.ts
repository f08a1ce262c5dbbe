/** `yarrow restore`: creates the data folder of a new peer from a backup or an archive. */
import type { Command } from "commander";
import type { RestoredBackup, RestoredPast } from "@yarrow/core";
import { shellQuote, spaceClusterName, spaceFolder, YarrowError } from "@yarrow/core/command";
import { isArchiveUrl } from "../config/archive-url.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";

import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { formatManifest, withBackupProgress, withoutParts } from "./backup.ts";
import { instantOption, jsonOption, pathArgument, sourceArgument, spaceOption, tlsCaOption } from "./options.ts";
import { restoreFromArchive } from "./restore-archive.ts";
import { archiveOf } from "./spaces.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface RestoreOptions {
  readonly data: string;
  readonly at?: number;
  readonly cluster?: string | undefined;
  readonly space?: string;
  readonly acceptDamage?: true;
  readonly json?: true;
}

export function defineRestore(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Restore a backup or an archive into the data folder of a new peer, verifying it on the way. The folder is isolated " +
        "(apart) until it is started with --peer or --cluster. Joining the cluster is safe however old the backup is. " +
        "Nothing is overwritten.",
    )
    .argument("<source>", "a backup file, or an archive URL: file:///PATH or s3://BUCKET/PREFIX", sourceArgument)
    .requiredOption("--data <dir>", "restore into this folder, which must be new or empty", pathArgument)
    .addOption(
      instantOption(
        command,
        "--at <time>",
        "restore the documents as they were at a point in time: 2026-11-23T14:30, -2h or '2h ago'",
      ),
    )
    .option("--cluster <name>", "assign the folder to this cluster; a different cluster never syncs with the original")
    .option("--accept-damage", "restore what is left if a backup has damaged rows or an archive has missing objects")
    .addOption(spaceOption("restore this space into spaces/NAME in the data folder, which may hold other spaces"))
    .addOption(jsonOption())
    .action(async (file: string, options: RestoreOptions) => end(await restore(...inSpace(file, options))));
  tlsCaOption(command);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "With --json: {data, peerId, backup, clusterId, apart}, and with --at also at and documents{alive, deleted, damaged[]}. For an archive: {data, peerId, clusterId, at, documents{alive, deleted}, lastChange, isComplete, missing[], apart}.",
  "No running peer is needed. The folder appears complete or not at all. Exit codes: 5 there is no archive at the URL yet; 1 any other failure, such as an unreachable store.",
  examples(
    "yarrow restore /backup/notes.backup --data ./new",
    ["yarrow serve --data ./new --peer ws://site-b:4321", "join the cluster, or"],
    ["yarrow serve --data ./new --apart --listen 127.0.0.1:4999", "inspect the copy in isolation"],
    [
      "yarrow restore /backup/notes.backup --at -24h --cluster yesterday --data ./then",
      "restore yesterday's state as a separate cluster",
    ],
    "yarrow serve --data ./then --listen 127.0.0.1:4999",
    ["yarrow restore s3://notes-archive/live --data ./new", "restore the latest archived state"],
    ["yarrow restore s3://notes-archive/live --space shop-7 --data ./hq", "restore one space"],
  ),
];

/** Derives a space's archive, folder and cluster name from those of its peer, as the peer itself does. */
function inSpace(source: string, options: RestoreOptions): [source: string, options: RestoreOptions] {
  const { data, cluster, space } = options;
  if (space === undefined) return [source, options];
  return [
    isArchiveUrl(source) ? archiveOf(source, options) : source,
    { ...options, data: spaceFolder(data, space), cluster: cluster && spaceClusterName(cluster, space) },
  ];
}

async function restore(file: string, options: RestoreOptions): Promise<ExitCode> {
  const { data, at, cluster, acceptDamage, json } = options;
  if (isArchiveUrl(file)) {
    return restoreFromArchive(file, options, (restored) => printNextSteps(restored, options));
  }
  if (options.space !== undefined) await refuseOtherSpace(file, options.space);
  if (at !== undefined) return restoreInstant(file, { ...options, at });
  // Imported on demand, so that other commands start without loading the store.
  const { restoreBackup } = await import("@yarrow/core");
  const restored = await withBackupProgress(json ?? false, (onProgress, signal) =>
    restoreBackup(file, data, { cluster, acceptDamage: acceptDamage ?? false, onProgress, signal }),
  );
  const { manifest, peerId, clusterId, apart } = restored;
  if (json) await printJson({ data, peerId, backup: withoutParts(manifest), clusterId: clusterId ?? null, apart });
  else {
    await printLine(formatManifest("restored", file, manifest));
    await printLine(`\n${printable(data)} is the data folder of the new peer ${peerId}`);
    await printNextSteps(membershipOf(restored), options);
  }
  return EXIT_CODES.good;
}

/** With --cluster, the backup of another space would replicate its documents to every site of this one. */
async function refuseOtherSpace(file: string, space: string): Promise<void> {
  const { hasDocuments } = await import("@yarrow/core");
  try {
    if (hasDocuments(file, `${space}/`, "all") || !hasDocuments(file, "", "all")) return;
  } catch {
    // The restore itself explains what is wrong with the file.
    return;
  }
  throw new YarrowError(
    "YARROW_RESTORE_REFUSED",
    `${file} is not a backup of ${space}: no name in it starts with ${space}/`,
    {
      hint: "Pass the space that the backup was taken from as --space.",
    },
  );
}

interface Membership {
  readonly apart: boolean;
  /** True if the folder belongs to the cluster that it was copied from. */
  readonly isSameCluster: boolean;
  /** True if the folder has the keys for client authentication. */
  readonly knowsKeys?: boolean;
}

function membershipOf({
  apart,
  clusterId,
  manifest,
}: Pick<RestoredBackup, "apart" | "clusterId" | "manifest">): Membership {
  return { apart, isSameCluster: clusterId === manifest.clusterId, knowsKeys: manifest.signInKeys !== undefined };
}

/** Prints which cluster the folder belongs to and how to start it. */
async function printNextSteps(
  { apart, isSameCluster, knowsKeys }: Membership,
  { data, cluster, space }: Pick<RestoreOptions, "data" | "cluster" | "space">,
): Promise<void> {
  if (space !== undefined) {
    const joins = apart ? "; it links to other peers once that peer has --cluster, or the space has a peer" : "";
    return printLine(`to serve it, list ${space} in the spaces setting of the peer${joins}`);
  }
  const start = `yarrow serve --data ${printable(shellQuote(data))}`;
  if (apart) {
    await printLine(
      "it is isolated (apart): it does not link to other peers or write to an archive until you assign it to a cluster",
    );
    if (!knowsKeys) await printLine("if your clients authenticate, start it with --auth; otherwise anyone can connect");
    await printLine(`to inspect it:        ${start} --apart --listen 127.0.0.1:PORT`);
    return printLine(`to join the cluster:  ${start} --peer ws://HOST:PORT`);
  }
  const mixes = isSameCluster
    ? "its original cluster, and joins it when started"
    : "and never syncs with its original cluster";
  await printLine(`it belongs to the cluster "${printable(cluster ?? "")}", ${mixes}`);
  await printLine(`start it with: ${start}`);
}

async function restoreInstant(file: string, options: RestoreOptions & { readonly at: number }): Promise<ExitCode> {
  const { data, at, cluster, acceptDamage = false, json } = options;
  const { restorePast } = await import("@yarrow/core");
  const restored = await withBackupProgress(json ?? false, (onProgress, signal) =>
    restorePast(file, data, { at, cluster, acceptDamage, onProgress, signal }),
  );
  const { manifest, peerId, clusterId, documents, apart } = restored;
  const backup = withoutParts(manifest);
  if (json) await printJson({ data, peerId, clusterId, at: new Date(at), documents, backup, apart });
  else await printPast(restored, options);
  return EXIT_CODES.good;
}

async function printPast(restored: RestoredPast, options: RestoreOptions & { readonly at: number }): Promise<void> {
  const { alive, deleted, damaged } = restored.documents;
  const instant = new Date(options.at).toISOString();
  await printLine(`${printable(options.data)} is the data folder of the new peer ${restored.peerId}`);
  await printLine(`with ${count(alive, "document")} as of ${instant}, and ${count(deleted, "deletion")}`);
  for (const name of damaged) await printLine(`content is missing from ${printable(name)}`);
  if (restored.apart) await printLine("if it joins its original cluster, it receives all newer changes");
  await printNextSteps(membershipOf(restored), options);
}
