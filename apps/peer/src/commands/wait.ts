/**
 * `yarrow wait`: blocks until a peer is ready, linked, or in sync with its linked peers. Scripts use it between steps
 * instead of sleeping.
 */
import { setTimeout as delay } from "node:timers/promises";
import { shellQuote, UNLISTED, YarrowError } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { hasOnlySpaces, hostedSpaces, withPeer } from "../control.ts";
import type { ControlClient, StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { describeFailure } from "../failure.ts";
import { printJson, printLine } from "../stdout.ts";
import { count, formatDuration } from "../terminal/quantity.ts";
import { durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface WaitOptions extends ControlOptions {
  readonly links?: number;
  readonly equal?: true;
  readonly timeout: number;
}

const TIMEOUT_MS = 30_000;
/** A peer has up to 1,024 links by default, and an embedded one may raise that. */
const LINKS_MAX = 65_536;
const UNSYNCED = "the initial sync is not complete; it needs a link to a synced peer, or to every peer in --peer";
const POLL_INTERVAL_MS = 50;
/** A comparison that is cut short reports a difference, so one that starts just before the deadline may overrun it. */
const COMPARE_MS_MIN = 1_000;

export function defineWait(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Wait until a peer is running and ready to serve documents. With --links, also wait for open links. With " +
        "--equal, also wait until it has completed its initial sync, and has the same documents as every linked peer that it replicates with. Use it between the steps of a script.",
    )
    .addOption(
      new Option(
        "--links <n>",
        "wait for at least this many open links (default: 1 with --equal, otherwise 0)",
      ).argParser(wholeArgument(0, LINKS_MAX)),
    )
    .option("--equal", "wait until a comparison finds no differences, apart from edits made meanwhile")
    .addOption(
      new Option("--timeout <duration>", "give up after this time")
        .argParser(durationArgument)
        .default(TIMEOUT_MS, "30s"),
    )
    .action(async (options: WaitOptions) => end(await waitFor(options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "On a peer with spaces, --links and --equal apply to each space that it hosts. With --space, the command waits for that space alone, even if it is not listed yet.",
  "Users may keep typing. If the peers are not equal within three seconds, it is enough that each has what the other had when the comparison began, and the command says so.",
  "With --json: {state, links, equal}, and in that case `moving`, the number of documents that were still being edited.",
  "Exit codes: 0 success; 1 not ready or not linked in time; 3 not equal in time; 4 no peer is running.",
  examples(
    ["yarrow wait --data ./a", "wait for a peer that was just started"],
    ["yarrow wait --data ./b --equal", "before promoting or upgrading a peer, or removing one that has no users"],
    ["yarrow wait --space shop-7 --equal --links 5", "before switching the route of a space that is being moved"],
    "yarrow wait --data ./b --links 2 --timeout 5m",
  ),
];

/** The result of one poll. */
type Poll =
  | { readonly done: true; readonly links: number; readonly peers: number; readonly moving: number }
  | { readonly done: false; readonly code: ExitCode; readonly why: string };

/** The whole peer, or one of its spaces. */
interface Replica {
  readonly peer: ControlClient;
  readonly space: string | undefined;
  readonly status: StatusReport;
  /** When to give up, on the clock of `performance.now`. */
  readonly deadline: number;
}

/** Errors that may go away. A space appears only when the peer has reloaded its settings. */
const PASSING: readonly string[] = [
  "YARROW_PEER_BUSY",
  "YARROW_SPACE_UNKNOWN",
  "YARROW_SPACE_AWAY",
  "YARROW_SPACE_UNAVAILABLE",
] satisfies YarrowError["code"][];

async function waitFor(options: WaitOptions): Promise<ExitCode> {
  const deadline = performance.now() + options.timeout;
  for (;;) {
    const polledAt = performance.now();
    const found = await poll(options, deadline - polledAt);
    if (found.done) return report(found, options);
    const now = performance.now();
    // Comparing many documents takes time. Polling again immediately would keep the peer busy with nothing else.
    const pauseMs = Math.max(POLL_INTERVAL_MS, now - polledAt);
    if (now + pauseMs >= deadline) return giveUp(found, options);
    await delay(pauseMs);
  }
}

async function poll(options: WaitOptions, leftMs: number): Promise<Poll> {
  try {
    return await withPeer(options, async (peer): Promise<Poll> => {
      const deadline = performance.now() + leftMs;
      const status = await peer.ask("GET /status");
      if (status.state !== "ready") return missing(EXIT_CODES.failed, `the peer is ${status.state}`);
      const total = { done: true as const, links: 0, peers: 0, moving: 0 };
      for (const space of replicasOf(status, options)) {
        const own = space === options.space ? status : await peer.ask("GET /status", { space });
        const found = await pollReplica({ peer, space, status: own, deadline }, options);
        if (!found.done) return space === undefined ? found : missing(found.code, `space ${space}: ${found.why}`);
        total.links += found.links;
        total.peers += found.peers;
        total.moving += found.moving;
      }
      // A plain `wait` does not ask the spaces, so their links come from the overview.
      if (options.links === undefined && options.equal === undefined)
        for (const { links } of status.spaces ?? []) total.links += links;
      return total;
    });
  } catch (error) {
    if (!(error instanceof YarrowError)) throw error;
    if (error.code === "YARROW_PEER_NOT_RUNNING") return missing(EXIT_CODES.notRunning, "no peer is running");
    if (PASSING.includes(error.code)) return missing(EXIT_CODES.failed, error.message);
    throw error;
  }
}

/** The spaces to check. Undefined stands for the peer itself. */
function replicasOf(status: StatusReport, { space, links, equal }: WaitOptions): (string | undefined)[] {
  // Health checks use a plain `wait`, and one failed space must not get the whole process restarted.
  if (space !== undefined || (links === undefined && equal === undefined)) return [space];
  const spaces = hostedSpaces(status);
  return hasOnlySpaces(status) && spaces.length > 0 ? spaces : [spaces.length > 0 ? UNLISTED : undefined, ...spaces];
}

async function pollReplica(replica: Replica, { links, equal }: WaitOptions): Promise<Poll> {
  const { status } = replica;
  if (status.state !== "ready") return missing(EXIT_CODES.failed, `the peer is ${status.state}`);
  const wanted = links ?? (equal ? 1 : 0);
  const open = openLinks(status);
  if (open < wanted) return missing(EXIT_CODES.failed, `${open} of ${count(wanted, "link")} open`);
  // Equal peers may all lack the cluster's documents.
  if (equal && status.unsynced) return missing(EXIT_CODES.failed, UNSYNCED);
  return equal ? compare(replica) : { done: true, links: open, peers: 0, moving: 0 };
}

function openLinks({ links }: StatusReport): number {
  return links.filter(({ state }) => state === "open").length;
}

/** Ignores links between followers that do not replicate to each other, because those may differ indefinitely. */
async function compare({ peer, space, status, deadline }: Replica): Promise<Poll> {
  const exchanging = status.links.filter(({ state, feedsUs, takesOurs }) => state === "open" && (feedsUs || takesOurs));
  if (exchanging.length === 0) return missing(EXIT_CODES.failed, "no linked peer replicates with it");
  const timeoutMs = Math.max(COMPARE_MS_MIN, Math.ceil(deadline - performance.now()));
  // Spaces are compared one after another, so none waits for all of its documents to be equal at once.
  const perDocument = space !== undefined || Array.isArray(status.spaces);
  const query = { timeoutMs, perDocument, acceptMoving: true };
  const { peers, local } = await peer.ask("POST /verify", { space, query });
  if (local.bad.length > 0) return missing(EXIT_CODES.different, `${count(local.bad.length, "document")} damaged here`);
  const equal = new Set(peers.filter(({ result }) => result === "equal").map(({ peerId }): string => peerId));
  const others = exchanging.filter(({ peerId }) => peerId === null || !equal.has(peerId));
  if (others.length > 0) return missing(EXIT_CODES.different, `not equal to ${count(others.length, "linked peer")}`);
  const moving = new Set(
    peers.flatMap(({ peerId, documents }) => (equal.has(peerId) ? documents : [])).map(({ name }) => name),
  );
  return { done: true, links: openLinks(status), peers: exchanging.length, moving: moving.size };
}

function missing(code: ExitCode, why: string): Poll {
  return { done: false, code, why };
}

async function report(
  { links, peers, moving }: Extract<Poll, { done: true }>,
  { json, equal }: WaitOptions,
): Promise<ExitCode> {
  const since = moving === 0 ? "" : ` apart from edits to ${count(moving, "document")} made during the comparison`;
  if (json) await printJson({ state: "ready", links, equal: equal ? true : null, ...(moving > 0 ? { moving } : {}) });
  else
    await printLine(
      equal ? `ready, and equal to ${count(peers, "linked peer")}${since}` : `ready, ${count(links, "open link")}`,
    );
  return EXIT_CODES.good;
}

/**
 * Returns an exit code for the unmet condition instead of the generic one, so that scripts can tell the cases apart.
 */
function giveUp({ code, why }: Extract<Poll, { done: false }>, { data, timeout }: WaitOptions): ExitCode {
  const error = new YarrowError("YARROW_TIMEOUT", `${data}: timed out after ${formatDuration(timeout)}: ${why}`, {
    hint: `Check the peer with: yarrow status --data ${shellQuote(data)}`,
  });
  process.stderr.write(describeFailure(error, false));
  return code;
}
