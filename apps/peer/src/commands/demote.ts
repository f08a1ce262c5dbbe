/** `yarrow demote`: makes every space of a peer reject writes, and then waits until the linked peers have its data. */
import { setTimeout as delay } from "node:timers/promises";
import { listNames, YarrowError } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { replicasOf, withPeer } from "../control.ts";
import type { StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { describeFailure } from "../failure.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { withName } from "../terminal/peer-name.ts";
import { formatBytes, formatDuration } from "../terminal/quantity.ts";
import { AT_ONCE, printReport, printReports, runEach, statusOfHost } from "./each-space.ts";
import type { Report } from "./each-space.ts";
import { addHelp, examples } from "./help.ts";
import { durationArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { changeRole, SWITCHOVER_EXAMPLE } from "./role.ts";

interface DemoteOptions extends ControlOptions {
  readonly allowUnconfirmed?: true;
  readonly timeout: number;
}

type LinkedPeer = NonNullable<StatusReport["demotion"]>["peers"][number];

interface Result {
  readonly peers: readonly LinkedPeer[];
  /** Why the demotion is not confirmed, and what to do next. */
  readonly failure?: { readonly reason: string; readonly hint: string };
}

const TIMEOUT_MS = 5 * 60_000;
/** The pause between two looks at the status doubles from the first value to the second. */
const POLL_MS_MIN = 10;
const POLL_MS_MAX = 250;
const PROGRESS_MS = 2_000;

const KEEP = "Keep this peer's data folder, and promote no peer that has not confirmed.";
const RETRY = `${KEEP} Remove the cause, and repeat this command. If a peer still lacks data, first run yarrow promote and yarrow wait --equal on this peer.`;
const UNLINKED = `${KEEP} Link a peer, and repeat this command. To take writes again, run yarrow promote. For a peer that runs alone, --allow-unconfirmed makes this a warning.`;
const WAIT = `${KEEP} The peer goes on sending. Repeat this command to wait for it.`;

export function defineDemote(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Make a running peer a read-only follower. It rejects writes immediately and keeps serving readers, who stay connected. " +
        "The command then waits until the linked peers have stored its data, and names those that have. It fails unless at least one peer is linked and each has confirmed. The role is saved in the data folder.",
    )
    .option("--allow-unconfirmed", "only warn if the demotion is not confirmed, as for a peer that runs alone")
    .addOption(
      new Option("--timeout <duration>", "stop waiting after this time; the peer goes on sending")
        .argParser(durationArgument)
        .default(TIMEOUT_MS, "5m"),
    )
    .action(async (options: DemoteOptions) => end(await demote(options)));
  peerOptions(command);
  addHelp(
    command,
    "Promote only a peer that has confirmed. If the command fails for lack of a confirmation, the peer stays a follower until you promote it. Repeat the command to compare again, also after a restart. With --json: {peerId, role, before, writers, confirmed, peers}.",
    examples(SWITCHOVER_EXAMPLE, ["yarrow demote --allow-unconfirmed --data ./a", "make a lone peer read-only"]),
  );
}

async function demote(options: DemoteOptions): Promise<ExitCode> {
  const fence = (space: string | undefined, earlier?: StatusReport): Promise<Report> =>
    withPeer({ ...options, space }, (peer) => changeRole(peer, space, "follower", earlier));
  const wait = new ConfirmationWait(options);
  const host = await statusOfHost(options);
  if (host === undefined) {
    await printReport(await wait.report(options.space, await fence(options.space)), options);
    return wait.conclude();
  }
  // No space may go on taking writes while another records its conflicts or waits for a slow link.
  const before = await fenceAll(options, replicasOf(host));
  const fenced = await runEach(replicasOf(host), (space) => fence(space, before.get(space)), AT_ONCE);
  const report = async (space: string): Promise<Report> => {
    const outcome = fenced.find((one) => one.space === space)!;
    if ("error" in outcome) throw outcome.error;
    return wait.report(space, outcome.value);
  };
  await printReports(await runEach(replicasOf(host), report, AT_ONCE), options);
  return wait.conclude();
}

/** Demotes all spaces with one request, and returns their earlier statuses. */
async function fenceAll(options: DemoteOptions, spaces: readonly string[]): Promise<Map<string, StatusReport>> {
  const before = new Map<string, StatusReport>();
  const read = async (space: string): Promise<void> => {
    before.set(space, await withPeer({ ...options, space }, (peer) => peer.ask("GET /status")));
  };
  await runEach(spaces, read, AT_ONCE);
  // A space that fails here is asked again by itself, and reports its error then.
  if ([...before.values()].some(({ role }) => role === "writer"))
    await withPeer(options, (peer) => peer.setRole("follower")).catch(() => undefined);
  return before;
}

/** The spaces of one command share its deadline and its progress lines. */
class ConfirmationWait {
  readonly #options: DemoteOptions;
  readonly #startedAt = performance.now();
  readonly #failures: NonNullable<Result["failure"]>[] = [];
  #progressAt = this.#startedAt + PROGRESS_MS;

  constructor(options: DemoteOptions) {
    this.#options = options;
  }

  /** Waits for one replica, and adds the result to the report of its role change. */
  async report(space: string | undefined, { json, text }: Report): Promise<Report> {
    const where = space === undefined ? "" : `space ${space}: `;
    const { peers, failure } = await this.#poll(space, where).catch(unreachable);
    if (failure !== undefined) this.#failures.push({ ...failure, reason: where + failure.reason });
    const confirmed = peers.filter(({ state }) => state === "confirmed").map((peer) => `confirmed by ${label(peer)}`);
    return { json: { ...json, confirmed: failure === undefined, peers }, text: [text, ...confirmed].join("\n") };
  }

  conclude(): ExitCode {
    const [first] = this.#failures;
    if (first === undefined) return EXIT_CODES.good;
    const reasons = listNames(this.#failures.map(({ reason }) => printable(reason)));
    const message = `the demotion is not confirmed: ${reasons}`;
    if (this.#options.allowUnconfirmed) {
      note(`warning: ${message}`, first.hint);
      return EXIT_CODES.good;
    }
    process.stderr.write(
      describeFailure(new YarrowError("YARROW_HANDOVER_FAILED", message, { hint: first.hint }), false),
    );
    return EXIT_CODES.failed;
  }

  async #poll(space: string | undefined, where: string): Promise<Result> {
    const { timeout } = this.#options;
    let sentBefore: number | undefined;
    for (let pauseMs = POLL_MS_MIN; ; pauseMs = Math.min(POLL_MS_MAX, 2 * pauseMs)) {
      // Each new connection checks that the peer still responds.
      const status = await withPeer({ ...this.#options, space }, (peer) => peer.ask("GET /status"));
      if (status.demotion?.state !== "sending") return resultOf(status);
      const { peers } = status.demotion;
      const now = performance.now();
      if (now - this.#startedAt >= timeout)
        return { peers, failure: { reason: `after ${formatDuration(timeout)}, ${obstacles(peers)}`, hint: WAIT } };
      const sent = status.links.reduce((sum, { sentBytes }) => sum + sentBytes, 0);
      sentBefore ??= sent;
      if (now >= this.#progressAt) {
        this.#progressAt = now + PROGRESS_MS;
        const awaited = listNames(peers.filter(({ state }) => state === "sending").map(label));
        note(`${where}sent ${formatBytes(Math.max(0, sent - sentBefore))}; waiting for ${awaited || "a link"}`);
      }
      await delay(pauseMs);
    }
  }
}

function resultOf({ demotion, role }: StatusReport): Result {
  if (demotion === null) {
    const reason = `the peer was ${role === "writer" ? "promoted" : "restarted"} meanwhile`;
    return { peers: [], failure: { reason, hint: `${KEEP} Repeat this command.` } };
  }
  const { state, peers } = demotion;
  if (state === "confirmed") return { peers };
  return { peers, failure: { reason: obstacles(peers), hint: peers.length === 0 ? UNLINKED : RETRY } };
}

/** The role is already stored, so a peer that stops during the wait is demoted, but unconfirmed. */
function unreachable(error: unknown): Result {
  if (!(error instanceof YarrowError)) throw error;
  return {
    peers: [],
    failure: { reason: error.message, hint: `${KEEP} Repeat this command once the peer is running and linked.` },
  };
}

function obstacles(peers: readonly LinkedPeer[]): string {
  const sentences = peers.flatMap((peer) => (peer.detail === null ? [] : `peer ${label(peer)} ${peer.detail}`));
  return sentences.join("; ") || (peers.length === 0 ? "no peer is linked" : "a link is reconnecting");
}

function label({ peerId, name, url }: LinkedPeer): string {
  return withName(peerId, name) + (url === null ? "" : ` at ${printable(url)}`);
}
