/** `yarrow status`: shows a peer's status, once or continuously. */
import { setTimeout as delay } from "node:timers/promises";
import { YarrowError } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import type { StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { onStopSignal } from "../signals.ts";
import { endWithReader, printJson, printLine } from "../stdout.ts";
import { ink } from "../terminal/paint.ts";
import { createScreen } from "../terminal/screen.ts";
import { durationArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { formatStatus } from "./status-view.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface StatusOptions extends ControlOptions {
  readonly watch?: true;
  readonly interval: number;
}

const INTERVAL_MS = 1_000;
const INTERVAL_MS_MIN = 100;
/** Node treats a longer delay as one millisecond. */
const INTERVAL_MS_MAX = 2 ** 31 - 1;

export function defineStatus(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Show a running peer's documents, sessions, store, links and problems, and the fingerprint of all its documents.",
    )
    .option("--watch", "keep refreshing until Ctrl-C; with --json, print one line per refresh")
    .addOption(
      new Option("--interval <duration>", "set the refresh interval of --watch")
        .argParser(durationArgument)
        .default(INTERVAL_MS, "1s"),
    )
    .action(async (options: StatusOptions) =>
      end(options.watch ? await watchStatus(options) : await showStatus(options)),
    );
  peerOptions(command);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "LAG is an upper bound on how far this peer is behind the other. `merged` lines show the changes received from peers that had been disconnected, and when the two were last known to be equal. --watch continues across restarts of the peer.",
  "With --json: the PeerStatus type of docs/reference/api.md, with null for absent values.",
  "On a peer with spaces, the status lists every space. With --space, it shows the details of one.",
  "Two peers with the same fingerprint hold the same documents, byte for byte.",
  examples(
    "yarrow status --data ./a",
    "yarrow status --data ./a --watch",
    "yarrow status --data ./a --json | jq .root",
  ),
];

async function showStatus(options: StatusOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const status = await peer.ask("GET /status");
    if (options.json) await printJson(status);
    else await printLine(formatStatus(status));
    return EXIT_CODES.good;
  });
}

/** The peer must be running at first. After that, the watch continues across restarts. */
async function watchStatus(options: StatusOptions): Promise<ExitCode> {
  endWithReader();
  using stop = onStopSignal();
  const ended = new AbortController();
  void stop.requested.then(() => ended.abort());
  const intervalMs = Math.min(INTERVAL_MS_MAX, Math.max(INTERVAL_MS_MIN, options.interval));
  const screen = createScreen(process.stdout);
  try {
    let status: StatusReport | Absence = await withPeer(options, (peer) => peer.ask("GET /status"));
    while (!ended.signal.aborted) {
      if (options.json) await printJson(status);
      else screen.show("peerId" in status ? formatStatus(status) : formatAbsence(status));
      await delay(intervalMs, undefined, { signal: ended.signal }).catch(() => {});
      if (!ended.signal.aborted) status = await readStatus(options);
    }
    return EXIT_CODES.good;
  } finally {
    screen.close();
  }
}

interface Absence {
  readonly state: "not-running" | "busy" | "unavailable";
}

async function readStatus(options: StatusOptions): Promise<StatusReport | Absence> {
  try {
    return await withPeer(options, (peer) => peer.ask("GET /status"));
  } catch (error) {
    if (error instanceof YarrowError && error.code === "YARROW_PEER_NOT_RUNNING") return { state: "not-running" };
    if (error instanceof YarrowError && error.code === "YARROW_PEER_BUSY") return { state: "busy" };
    if (error instanceof YarrowError && error.code === "YARROW_SPACE_UNAVAILABLE") return { state: "unavailable" };
    throw error;
  }
}

function formatAbsence({ state }: Absence): string {
  if (state === "unavailable") return `${ink("the space is not running", "yellow")}; waiting for it`;
  if (state === "busy") return `${ink("the peer does not answer", "yellow")}; waiting for it`;
  return `${ink("no peer is running here", "yellow")}; waiting for it to come back`;
}
