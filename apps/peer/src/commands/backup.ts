/** `yarrow backup`: backs up a running peer, or verifies an existing backup. */
import { resolve } from "node:path";
import { backupInSet, doubtAbout, isBackupSet, listNames, storedReplicas, YarrowError } from "@yarrow/core/command";
import type { Part } from "@yarrow/core/command";
import type { BackupManifest, BackupProgress } from "@yarrow/core";
import { Option } from "commander";
import type { Command } from "commander";
import { replicasOf, withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { onStopSignal } from "../signals.ts";
import { note } from "../terminal/note.ts";
import { ink, printable } from "../terminal/paint.ts";
import { createProgressBar } from "../terminal/progress-bar.ts";
import { count, formatBytes, formatNumber } from "../terminal/quantity.ts";
import { formatFacts } from "../terminal/table.ts";
import { backupOf, writeBackupSet } from "./backup-set.ts";
import { printReport, printReports, runAll, statusOfHost } from "./each-space.ts";
import type { Report } from "./each-space.ts";
import { pathArgument, peerOptions, rateArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface BackupCommandOptions extends ControlOptions {
  readonly force?: true;
  readonly rate?: number;
  readonly verify?: true;
  readonly every?: string;
}

const STAGES: Readonly<Record<BackupProgress["stage"], string>> = {
  wait: "waiting for another backup",
  copy: "copying pages",
  hash: "hashing pages",
  rows: "checking rows",
  documents: "writing documents",
};

export function defineBackup(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Write a consistent snapshot of a running peer to one file with checksums. The peer keeps serving reads and writes. " +
        "The file appears only when it is complete. Use --verify to check an existing backup.",
    )
    .argument("<file>", "the backup file; it must not exist, unless --force or --verify is given", pathArgument)
    .option("--force", "replace the file if it exists, unless the new backup is doubtful")
    .addOption(
      new Option(
        "--rate <size>",
        "limit reading to this many bytes per second, or unlimited (default: 128MiB)",
      ).argParser(rateArgument),
    )
    .option("--verify", "verify every byte and row of an existing backup instead of writing one")
    .addOption(new Option("--every <duration>", "explain how to schedule backups").hideHelp())
    .action(async (file: string, options: BackupCommandOptions) => end(await backup(file, options)));
  peerOptions(command, "verify");
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "The path is interpreted by this command. If the peer cannot write to that folder (in a container, or in a unit with a private /tmp), it writes the backup in its data folder and the command downloads it. That disk then needs the space too.",
  "For a peer with spaces, the backup is a folder with one file for each hosted space and one for the unlisted documents. `restore`, `export --from` and --verify accept that folder. With --space, the backup is one file.",
  "A backup is doubtful if it is damaged, from an unfinished initial sync, empty while the existing file is not, or from another peer or cluster and has fewer documents. The exit code is then 1. An existing file is kept, and the new backup is saved as FILE.doubtful.",
  "With --json: the backup's manifest (BackupManifest in docs/reference/api.md), or {spaces[]} with one for each file.",
  "Ctrl-C cancels the backup and removes the partial file. Progress goes to stderr, as JSON lines with --json.",
  examples(
    "yarrow backup /backup/notes.backup --data ./a",
    "yarrow backup /backup/notes.backup --data ./a --rate 20MiB --force",
    ["yarrow backup --verify /backup/notes.backup", "verify an existing backup"],
    "yarrow restore /backup/notes.backup --data ./new",
    ["yarrow serve --backup-dir DIR --backup-every 1h --backup-keep 48", "schedule backups"],
  ),
];

async function backup(file: string, options: BackupCommandOptions): Promise<ExitCode> {
  if (options.every !== undefined) {
    throw usageError(
      "scheduled backups are a setting of the peer, not of this command",
      `Start it with: yarrow serve --backup-dir DIR --backup-every ${options.every} --backup-keep 48`,
    );
  }
  if (file === "-") {
    throw usageError(
      "a backup cannot be written to or read from a pipe",
      "Give a file name (./- for a file named -). `yarrow export -` writes documents to stdout.",
    );
  }
  const done = await withBackupProgress(options.json ?? false, (onProgress, signal) =>
    options.verify ? verify(file, options.space, { onProgress, signal }) : write(file, options, { onProgress, signal }),
  );
  // The manifests of different replicas have no meaningful total.
  return Array.isArray(done) ? printReports(done, options, () => ({})) : printReport(done, options);
}

interface Watch {
  readonly onProgress: (progress: BackupProgress) => void;
  readonly signal: AbortSignal;
}

async function verify(source: string, space: string | undefined, watch: Watch): Promise<Report | Part<Report>[]> {
  // Imported on demand, so that other commands start without loading the store.
  const { verifyBackup } = await import("@yarrow/core");
  const verifyFile = async (file: string): Promise<Report> => {
    const manifest = await verifyBackup(file, watch);
    return {
      ...reportOf("sound", file, manifest),
      code: manifest.rows.damaged === 0 ? EXIT_CODES.good : EXIT_CODES.failed,
    };
  };
  if (space !== undefined || !isBackupSet(source)) return verifyFile(backupOf(source, space));
  return runAll([...storedReplicas(source).keys()], (one) => verifyFile(backupInSet(source, one)));
}

async function write(
  path: string,
  options: BackupCommandOptions,
  { onProgress, signal }: Watch,
): Promise<Report | Part<Report>[]> {
  const { force = false, rate: maxBytesPerSecond } = options;
  const writeFile = (space: string | undefined, file: string, toldAs?: string): Promise<BackupManifest> =>
    withPeer(
      { ...options, space },
      (peer) => peer.backup(file, { onProgress, force, maxBytesPerSecond, toldAs }),
      signal,
    );
  try {
    const status = await statusOfHost(options);
    if (status === undefined) return reportWritten(path, await writeFile(options.space, resolve(path)));
    return await writeBackupSet(resolve(path), replicasOf(status), force, async (space, file) => {
      signal.throwIfAborted();
      const final = backupInSet(path, space);
      return reportWritten(final, await writeFile(space, file, resolve(final)));
    });
  } catch (error) {
    if (!(error instanceof YarrowError) || error.code !== "YARROW_PEER_NOT_RUNNING") throw error;
    const hint = `No backup was written. Copy a stopped peer's folder with \`cp -a\`, or run the peer. ${error.hint ?? ""}`;
    throw new YarrowError(error.code, error.message, { hint: hint.trim(), cause: error });
  }
}

/** A doubtful backup gets the requested name only if that was free. */
function reportWritten(file: string, manifest: BackupManifest): Report {
  const report = reportOf("written", file, manifest);
  const doubt = doubtAbout(manifest);
  if (doubt === undefined) return report;
  note(`the backup for ${file} is doubtful: ${doubt}`);
  return { ...report, code: EXIT_CODES.failed };
}

function reportOf(word: string, file: string, manifest: BackupManifest): Report {
  return { json: withoutParts(manifest), text: formatManifest(word, file, manifest) };
}

/** Runs a job with a progress bar, and cancels it on a stop signal. */
export async function withBackupProgress<T>(
  json: boolean,
  work: (onProgress: (progress: BackupProgress) => void, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  using bar = createProgressBar(json);
  using stop = onStopSignal();
  const ended = new AbortController();
  void stop.requested.then((by) => ended.abort(new YarrowError("YARROW_BACKUP_FAILED", `cancelled by ${by}`)));
  const onProgress = (progress: BackupProgress): void => {
    const { stage, done, total, waiting } = progress;
    if (waiting === undefined) bar.at(json ? stage : STAGES[stage], done, total);
    else bar.say(json ? JSON.stringify(progress) : `waiting for the archive: ${printable(waiting)}`);
  };
  return await work(onProgress, ended.signal);
}

/** Returns the manifest as stable JSON, without the hash of each part. */
export function withoutParts({ database, ...manifest }: BackupManifest): object {
  const { bytes, pageBytes, sha256 } = database;
  return {
    ...manifest,
    clusterId: manifest.clusterId ?? null,
    root: manifest.root ?? null,
    database: { bytes, pageBytes, sha256 },
  };
}

export function formatManifest(word: string, file: string, manifest: BackupManifest): string {
  const { documents, database, rows, unreadable } = manifest;
  const damage = `${count(rows.damaged, "row")} already damaged on the original disk: ${rows.examples.join(", ")}`;
  return formatFacts([
    ["backup", `${ink(printable(file), "bold")}  ${ink(word, "green")}`],
    ["taken", new Date(manifest.takenMs).toISOString()],
    ["peer", `${manifest.peerId}  ${ink(`release ${manifest.version}, schema ${manifest.schema}`, "dim")}`],
    ["cluster", manifest.clusterId ?? "not decided"],
    ["fingerprint", manifest.root ?? "unknown"],
    ["documents", `${formatNumber(documents.alive)} alive, ${formatNumber(documents.deleted)} deleted`],
    [
      "size",
      `${formatBytes(database.bytes)}, ${count(rows.checked, "row")}, ${formatNumber(manifest.logRows)} of them in the log`,
    ],
    ...(documents.quarantined ? [["quarantined", ink(count(documents.quarantined, "document"), "red")] as const] : []),
    ...(manifest.filling ? [["initial sync", ink("unfinished, so documents may be missing", "red")] as const] : []),
    ...(unreadable ? [["unreadable", ink(printable(listNames(unreadable)), "red")] as const] : []),
    ...(rows.damaged === 0 ? [] : [["damage", ink(damage, "red")] as const]),
  ]);
}
