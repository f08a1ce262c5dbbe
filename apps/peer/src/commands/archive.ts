/**
 * `yarrow archive`: inspects, verifies and erases from an archive. It reads the object store directly, without a peer.
 */
import type { ArchiveSummary } from "@yarrow/core";
import { archivedReplicas, requireAll, spaceArchiveUrl, spaceOf, UNLISTED } from "@yarrow/core/command";
import type { Part } from "@yarrow/core/command";
import type { Command } from "commander";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { createProgressBar } from "../terminal/progress-bar.ts";
import { ink, printable } from "../terminal/paint.ts";
import { count, formatBytes, formatDuration, formatInstant } from "../terminal/quantity.ts";
import { formatFacts, formatTable } from "../terminal/table.ts";
import { withBackupProgress } from "./backup.ts";
import { archiveArgument, instantOption, jsonOption, spaceOption, tlsCaOption } from "./options.ts";
import { mergeParts, printReport, printReports, runEach } from "./each-space.ts";
import type { Report } from "./each-space.ts";
import type { SpaceOption } from "./spaces.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface ArchiveOptions extends SpaceOption {
  readonly json?: true;
}

interface ListOptions extends ArchiveOptions {
  readonly at?: number;
  readonly prefix?: string;
  readonly deleted?: true;
}

const URL_ARGUMENT = ["<url>", "file:///PATH or s3://BUCKET/PREFIX", archiveArgument] as const;

export function defineArchive(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("Inspect an archive written by `yarrow serve --archive`. No running peer is needed.")
    // Options belong to the subcommands. An option here means that the subcommand is missing, so report that instead.
    .allowUnknownOption();
  command
    .command("status")
    .description("Show how far back an archive reaches, its size, and which peers wrote to it last.")
    .argument(...URL_ARGUMENT)
    .action(async (url: string, options: ArchiveOptions) => end(await showStatus(url, options)));
  command
    .command("verify")
    .description("Read every object of an archive and report those that are damaged or missing.")
    .argument(...URL_ARGUMENT)
    .action(async (url: string, options: ArchiveOptions) => end(await verify(url, options)));
  command
    .command("erase")
    .description("Erase a deleted document's content from the whole history of an archive. Its name remains.")
    .argument(...URL_ARGUMENT)
    .argument("<name>", "name of the document")
    .action(async (url: string, name: string, options: ArchiveOptions) => end(await erase(url, name, options)));
  const list = command
    .command("list")
    .description("List the documents in an archive by name. This reads the whole archive.")
    .argument(...URL_ARGUMENT);
  list
    .addOption(
      instantOption(
        list,
        "--at <time>",
        "list them as they were at a point in time: 2026-11-23T14:30, -2h or '2h ago'",
      ),
    )
    .option("--prefix <text>", "list only names that start with this text")
    .option("--deleted", "include deleted documents")
    .action(async (url: string, options: ListOptions) => end(await listDocuments(url, options)));
  for (const part of command.commands)
    part
      .addOption(spaceOption("use only the archive of this space, or _unlisted for the one at the URL itself"))
      .addOption(jsonOption());
  for (const part of command.commands) tlsCaOption(part);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "`yarrow restore URL --data DIR` restores an archive; `yarrow show NAME --from URL` reads one document.",
  "With --json: status {url, clusterId, since, peers[{peer, lastWrittenAt}], log{objects, bytes}, bases[]}; verify {objects, bytes, rows, bad[{key, detail}], gaps[{fromMs, untilMs}]}; erase {name, objects}; list {documents[{name, state, incarnation, changedAt}]}. Exit code 1: the archive is damaged, incomplete or unreachable, or does not exist.",
  examples(
    "yarrow archive status s3://notes-archive/live",
    "yarrow archive verify file:///srv/archive",
    "yarrow archive erase file:///srv/archive notes/private",
    'yarrow archive list file:///srv/archive --prefix notes/ --at "yesterday 18:00"',
  ),
];

/** Runs a subcommand on the archive that `--space` selects, or else on every archive at the URL. */
async function reportOnArchives(
  url: string,
  options: ArchiveOptions,
  run: (space: string, isExpected: boolean) => Promise<Report>,
  merge = mergeParts,
): Promise<ExitCode> {
  const replicas = options.space === undefined ? await archivedReplicas(url) : [];
  if (replicas.length === 0) return printReport(await run(options.space ?? UNLISTED, false), options);
  return printReports(await runEach(replicas, (space) => run(space, true), 1), options, merge);
}

async function showStatus(url: string, options: ArchiveOptions): Promise<ExitCode> {
  const { summarizeArchive } = await import("@yarrow/core");
  const run = async (space: string): Promise<Report> => {
    const summary = await summarizeArchive(url, { space });
    return { json: { ...summary, since: summary.since ?? null }, text: formatSummary(summary) };
  };
  return reportOnArchives(url, options, run, mergeSummaries);
}

/** No time can be restored as a whole while one archive is incomplete. */
function mergeSummaries(parts: readonly Part<object>[]): object {
  const isComplete = parts.every(({ value }) => "since" in value && value.since !== null);
  return { ...mergeParts(parts), ...(isComplete ? {} : { since: null }) };
}

function formatSummary({ url, clusterId, since, peers, log, bases }: ArchiveSummary): string {
  const incomplete = ink("incomplete: no peer has finished its first full copy", "yellow");
  const lastBase = bases.at(-1);
  return formatFacts([
    ["archive", ink(printable(url), "bold")],
    ["cluster", clusterId],
    ["history", since === undefined ? incomplete : `every second since ${since.toISOString()}`],
    ["log", `${count(log.objects, "object")}, ${formatBytes(log.bytes)}`],
    ["bases", lastBase === undefined ? "none yet" : `${bases.length}, the latest from ${lastBase.toISOString()}`],
    ...peers.map(({ peer, lastWrittenAt }) => {
      const age = formatDuration(Math.max(0, Date.now() - lastWrittenAt.getTime()));
      return ["written by", `${printable(peer)}, ${age} ago`] as const;
    }),
  ]);
}

async function verify(url: string, options: ArchiveOptions): Promise<ExitCode> {
  const { verifyArchive } = await import("@yarrow/core");
  let cancelled: AbortSignal | undefined;
  return reportOnArchives(url, options, async (space, isExpected) => {
    cancelled?.throwIfAborted();
    const json = await withBackupProgress(options.json ?? false, (onProgress, signal) =>
      verifyArchive(url, { space, isExpected, onProgress, signal: (cancelled = signal) }),
    );
    const { objects, bytes, rows, bad, gaps } = json;
    const lines = bad.map(({ detail }) => `${ink("bad", "red")}  ${printable(detail)}`);
    for (const { fromMs, untilMs } of gaps) {
      const period = `${new Date(fromMs).toISOString()} to ${new Date(untilMs).toISOString()}`;
      lines.push(`${ink("gap", "yellow")}  history from ${period} is incomplete after an earlier loss`);
    }
    const sound = bad.length === 0 ? ink("sound", "green") : ink(`${bad.length} bad`, "red");
    lines.push(`${count(objects, "object")}, ${formatBytes(bytes)}, ${count(rows, "row")}: ${sound}`);
    return { json, text: lines.join("\n"), code: bad.length === 0 ? EXIT_CODES.good : EXIT_CODES.failed };
  });
}

/** After a split, the archive of the unlisted documents holds an old copy of a space's document. */
async function erase(url: string, name: string, options: ArchiveOptions): Promise<ExitCode> {
  const { eraseArchived } = await import("@yarrow/core");
  const archived = options.space === undefined ? await archivedReplicas(url) : [];
  const holders = archived.filter((space) => space === UNLISTED || space === spaceOf(name));
  const spaces = holders.length === 0 ? [options.space ?? UNLISTED] : holders;
  const outcomes = await runEach(spaces, (space) => eraseArchived(spaceArchiveUrl(url, space), name), 1);
  const objects = requireAll(outcomes).reduce((total, { value }) => total + value, 0);
  if (options.json) await printJson({ name, objects });
  else if (objects === 0) await printLine(`the archive holds no content of ${printable(name)}`);
  else {
    await printLine(`erased ${printable(name)} from ${count(objects, "object")}`);
    await printLine(
      "if peers are writing to this archive, run this again in ten minutes, in case one was merging the same objects",
    );
  }
  return EXIT_CODES.good;
}

async function listDocuments(url: string, options: ListOptions): Promise<ExitCode> {
  const { json, space, at, prefix = "", deleted = false } = options;
  const { listArchived } = await import("@yarrow/core");
  const bar = createProgressBar(json ?? false);
  const onProgress = (done: number, total: number, waiting?: string): void => {
    const stage = "reading documents";
    if (waiting === undefined) bar.at(stage, done, total);
    else
      bar.say(
        json ? JSON.stringify({ stage, done, total, waiting }) : `waiting for the archive: ${printable(waiting)}`,
      );
  };
  const documents = await listArchived(url, { space, at, prefix, deleted, onProgress }).finally(() => bar.end());
  if (json) await printJson({ documents });
  else {
    const rows = documents.map(({ name, state, changedAt }) => [
      printable(name),
      state,
      changedAt ? formatInstant(changedAt) : "",
    ]);
    await printLine(formatTable([{ title: "NAME" }, { title: "STATE" }, { title: "CHANGED" }], rows));
    await printLine(count(documents.length, "document"));
  }
  return EXIT_CODES.good;
}
