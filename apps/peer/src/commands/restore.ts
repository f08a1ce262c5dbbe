/** `yarrow restore`: creates the data folder of a new peer from a backup or an archive. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { Command } from "commander";
import {
  archivedReplicas,
  isBackupSet,
  restoreTogether,
  shellQuote,
  spaceClusterName,
  spaceFolder,
  storedReplicas,
  UNLISTED,
  YarrowError,
} from "@yarrow/core/command";
import { isArchiveUrl } from "../config/archive-url.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { describeFailure } from "../failure.ts";
import { printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { withBackupProgress } from "./backup.ts";
import { backupOf } from "./backup-set.ts";
import { mergeParts, printReport, printReports, runAll } from "./each-space.ts";
import { instantOption, jsonOption, pathArgument, sourceArgument, spaceOption, tlsCaOption } from "./options.ts";
import type { RestoreJob, Restored } from "./restore-file.ts";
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
    .argument("<source>", "a backup, or an archive URL: file:///PATH or s3://BUCKET/PREFIX", sourceArgument)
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
    .addOption(spaceOption("restore only this space, into spaces/NAME in the data folder, which may hold others"))
    .addOption(jsonOption())
    .action(async (file: string, options: RestoreOptions) => end(await restore(file, options)));
  tlsCaOption(command);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "With --json: {data, peerId, backup, clusterId, apart}, and with --at also at and documents{alive, deleted, damaged[]}. For an archive: {data, peerId, clusterId, at, documents{alive, deleted}, lastChange, isComplete, missing[], apart}.",
  "The backup or archive of a peer with spaces is restored whole, and --json then adds spaces[] with these keys for each.",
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

async function restore(source: string, options: RestoreOptions): Promise<ExitCode> {
  try {
    const spaces = options.space === undefined ? await spacesIn(source) : [];
    return await (spaces.length === 0 ? restoreOne(source, options) : restoreAll(source, spaces, options));
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "NoArchiveError") throw error;
    process.stderr.write(describeFailure(error, false));
    return EXIT_CODES.noArchive;
  }
}

/** Empty unless the source is the backup or the archive of a peer with spaces. */
async function spacesIn(source: string): Promise<string[]> {
  if (isArchiveUrl(source)) return archivedReplicas(source);
  return isBackupSet(source) ? [...storedReplicas(source).keys()] : [];
}

async function restoreOne(source: string, options: RestoreOptions): Promise<ExitCode> {
  const { data, space = UNLISTED, json = false } = options;
  const restored = await withBackupProgress(json, (onProgress, signal) =>
    restoreReplica(source, space, data, options, { onProgress, signal }),
  );
  // A peer writes the scheduled backups of its spaces next to those of its unlisted documents.
  if (options.space === undefined && !isArchiveUrl(source) && existsSync(dirname(spaceFolder(dirname(source), "any"))))
    note("this file holds no spaces; restore each from the folder spaces next to it, with --space NAME");
  return printReport({ ...restored, text: [restored.text, ...nextSteps(restored, options)].join("\n") }, options);
}

async function restoreAll(source: string, spaces: readonly string[], options: RestoreOptions): Promise<ExitCode> {
  const { data, json = false } = options;
  const parts = await withBackupProgress(json, (onProgress, signal) =>
    restoreTogether(data, (staging) =>
      runAll(spaces, (space) => restoreReplica(source, space, staging, options, { onProgress, signal }, true)),
    ),
  ).catch((error: unknown) => {
    // Scripts start an empty peer if there is no archive, which is wrong if only one space lacks it.
    if (error instanceof Error && error.name === "NoArchiveError") error.name = "YarrowError";
    if (!(error instanceof YarrowError) || error.code !== "YARROW_HISTORY_GONE") throw error;
    // A new space cannot be told from one whose history has expired, so leaving it out is the operator's decision.
    throw new YarrowError(error.code, error.message, {
      hint: "Choose a later time. If the space was added after that time, restore each of the others with --space NAME.",
    });
  });
  // A manifest describes one file, so it appears only under `spaces`.
  const code = await printReports(parts, options, (all) => ({ ...mergeParts(all), data, backup: undefined }));
  if (json) return code;
  const list = spaces.filter((space) => space !== UNLISTED).join(",");
  await printLine(
    `start it with its old settings, or: yarrow serve --data ${printable(shellQuote(data))} --spaces ${list}`,
  );
  if (options.cluster === undefined)
    await printLine(
      "it is isolated (apart) until it has --cluster or --peer; if your clients authenticate, add --auth",
    );
  return code;
}

/** Derives a space's archive, folder and cluster name from those of its peer, as the peer itself does. */
async function restoreReplica(
  source: string,
  space: string,
  folder: string,
  { data, at, cluster, acceptDamage }: RestoreOptions,
  watch: Pick<RestoreJob, "onProgress" | "signal">,
  isExpected = false,
): Promise<Restored> {
  const job = {
    data: spaceFolder(data, space),
    into: spaceFolder(folder, space),
    at,
    cluster: space === UNLISTED ? cluster : cluster && spaceClusterName(cluster, space),
    acceptDamage: acceptDamage ?? false,
    ...watch,
  };
  // Imported on demand, so that help and usage errors need not load the store.
  if (isArchiveUrl(source))
    return (await import("./restore-archive.ts")).restoreFromArchive(source, space, job, isExpected);
  const { refuseOtherSpace, restoreFromFile } = await import("./restore-file.ts");
  const file = backupOf(source, space);
  if (space !== UNLISTED) refuseOtherSpace(file, space);
  return restoreFromFile(file, job);
}

/** Says which cluster the folder belongs to and how to start it. */
function nextSteps({ apart, isSameCluster, knowsKeys }: Restored, options: RestoreOptions): string[] {
  const { data, cluster, space = UNLISTED } = options;
  if (space !== UNLISTED) {
    const joins = apart ? "; it links to other peers once that peer has --cluster, or the space has a peer" : "";
    return [`to serve it, list ${space} in the spaces setting of the peer${joins}`];
  }
  const start = `yarrow serve --data ${printable(shellQuote(data))}`;
  if (apart) {
    return [
      "it is isolated (apart): it does not link to other peers or write to an archive until you assign it to a cluster",
      ...(knowsKeys ? [] : ["if your clients authenticate, start it with their usual --auth"]),
      `to inspect it:        ${start} --apart --listen 127.0.0.1:PORT`,
      `to join the cluster:  ${start} --peer ws://HOST:PORT`,
    ];
  }
  const mixes = isSameCluster
    ? "its original cluster, and joins it when started"
    : "and never syncs with its original cluster";
  return [`it belongs to the cluster "${printable(cluster ?? "")}", ${mixes}`, `start it with: ${start}`];
}
