/**
 * `yarrow append`: appends a line to a document and reports where it is stored. It is meant for trying Yarrow out, and
 * for scripts that check that a peer accepts writes.
 */
import { COPIES_MAX } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { hostedSpaces, withPeer } from "../control.ts";
import type { ControlClient, StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface AppendOptions extends ControlOptions {
  readonly root?: string;
  readonly copies?: number;
  readonly timeout: number;
  readonly token?: true;
}

const TIMEOUT_MS = 10_000;
/** The control socket accepts no longer lines. Larger content should come from an editor. */
const LINE_BYTES_MAX = 16 * 1024;

export function defineAppend(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Append a line of text to a document, creating the document if needed. This is an ordinary edit. " +
        "The command returns once the edit is on this peer's disk and on the required number of other peers.",
    )
    .argument("<name>", "document name (not URL-encoded)")
    .argument("<line>", `text to append, at most ${LINE_BYTES_MAX / 1024} KiB; a newline is added`)
    .option("--root <name>", "append to this Y.Text root (default: the document's only text root, or body)")
    .addOption(
      new Option(
        "--copies <n>",
        "wait until this many other peers have stored the edit (default: the peer's --copies setting)",
      ).argParser(wholeArgument(0, COPIES_MAX)),
    )
    .addOption(
      new Option("--timeout <duration>", "stop waiting for other peers after this time")
        .argParser(durationArgument)
        .default(TIMEOUT_MS, "10s"),
    )
    .option(
      "--token",
      "print only a consistency token; `yarrow show --wait-for TOKEN` waits for this write on any peer",
    )
    .action(async (name: string, line: string, options: AppendOptions) => end(await append(name, line, options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: {name, root, copies, token}.",
  "If too few peers confirm in time, the command fails with YARROW_COPIES_MISSING. The line is still stored on this peer and replicates later.",
  examples(
    'yarrow append notes/today "buy oranges" --data ./a',
    ['yarrow append notes/today "buy oranges" --data ./a --copies 2', "wait until two other peers have it on disk"],
    'TOKEN=$(yarrow append notes/today "buy oranges" --data ./a --token)',
    ['yarrow show notes/today --data ./b --wait-for "$TOKEN"', "read it on another peer"],
  ),
];

async function append(name: string, line: string, options: AppendOptions): Promise<ExitCode> {
  if (Buffer.byteLength(line) > LINE_BYTES_MAX) {
    throw usageError(`the line is ${Buffer.byteLength(line)} bytes long; the limit is ${LINE_BYTES_MAX}`);
  }
  const { copies, timeout } = options;
  return withPeer(options, async (peer) => {
    // A token that is limited to some documents may append to them, but may not read the status.
    const status = await statusFor(peer, name).catch(() => undefined);
    const before = copies === undefined ? status?.copies : undefined;
    const query = { root: options.root, timeoutMs: timeout, ...(copies === undefined ? {} : { copies }) };
    const { token, others, root = "" } = await peer.ask("POST /documents/{name}", { name, query, body: line });
    // A degraded peer acknowledges without replicas, and counts the edits for which it did not wait.
    const skips = before !== undefined && before.skipped !== (await statusFor(peer, name)).copies.skipped;
    const reached = copies ?? (skips ? 0 : (before?.wanted ?? 0));
    if (others.length > 0) process.stderr.write(`${printable(whereElse(name, root, others))}\n`);
    if (options.json) await printJson({ name, root, copies: reached, token });
    else if (options.token) await printLine(token);
    else
      await printLine(
        `appended to ${printable(name)}; it is on this peer's disk${skips ? DEGRADED : elsewhere(reached)}`,
      );
    return EXIT_CODES.good;
  });
}

/** The status of the replica that holds a document. */
async function statusFor(peer: ControlClient, name: string): Promise<StatusReport> {
  const status = await peer.ask("GET /status");
  const space = hostedSpaces(status).find((hosted) => name.startsWith(`${hosted}/`));
  return space === undefined ? status : peer.ask("GET /status", { space });
}

/** Warns that the line went to a new root, because an editor shows only the root that it is bound to. */
function whereElse(name: string, root: string, others: readonly string[]): string {
  return `${name} had no text root "${root}", so an editor bound to ${others.join(" or ")} will not show this line; choose the root with --root`;
}

const DEGRADED = ", but no other peer confirmed it: too few are reachable, and the peer is in degraded mode";

function elsewhere(copies: number): string {
  return copies === 0 ? "" : ` and on ${count(copies, "other peer")}`;
}
