/** `yarrow link`: lists, pauses, resumes and rate-limits the links to other peers, and forgets removed peers. */
import type { Command } from "commander";
import { listSites, needsAttention, readPeerAddress, YarrowError } from "@yarrow/core/command";
import { replicaStatus, withPeer } from "../control.ts";
import type { ControlClient, StatusReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { parseRate } from "../config/size.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { count, formatBytes } from "../terminal/quantity.ts";
import { printReport, reportOnPeer } from "./each-space.ts";
import type { Report } from "./each-space.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { formatTroubledSites } from "./sites-view.ts";
import { formatLinks } from "./status-view.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

export function defineLink(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Manage the links to other peers. While a link is paused, both peers keep working, and they merge their changes when it is resumed.",
    )
    // Options belong to the subcommands. If one is given here, report the missing subcommand rather than an unknown
    // option.
    .allowUnknownOption();
  command
    .command("list")
    .description("List the links of a running peer.")
    .option("--problems", "list only the sites that are away, not ready or report a problem, and fail if there are any")
    .action(async (options: ControlOptions & { readonly problems?: true }) =>
      end(await (options.problems ? listProblems(options) : listLinks(options))),
    );
  for (const verb of ["pause", "resume"] as const) {
    command
      .command(verb)
      .description(verb === "pause" ? "Pause one link or all links." : "Resume one link or all links.")
      .argument("[peer]", "peer id (or a prefix of it) or address; all links if omitted")
      .action(async (peer: string | undefined, options: ControlOptions) => end(await pauseLinks(verb, peer, options)));
  }
  command
    .command("limit")
    .description(
      "Limit the bandwidth that this peer uses to send to another, until the limit is removed or this peer restarts.",
    )
    .argument("<peer>", "peer id (or a prefix of it) or address")
    .argument("<rate>", "bytes per second, such as 256KiB or 2M; `off` removes the limit")
    .action(async (peer: string, rate: string, options: ControlOptions) => end(await limitLink(peer, rate, options)));
  command
    .command("forget")
    .description("Forget a permanently removed peer. It reappears if any peer links with it again.")
    .argument("<peer>", "peer id (or a prefix of it) or address")
    .action(async (peer: string, options: ControlOptions) => end(await forgetPeer(peer, options)));
  command
    .command("skip-sync")
    .description(
      "Make a new peer serve without waiting for its initial sync. Documents that it lacks seem absent until they arrive, and merge with those that users create meanwhile.",
    )
    .action(async (options: ControlOptions) => end(await skipSync(options)));
  for (const part of command.commands) peerOptions(part);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "Below its table, `list` explains each missing link and how to fix it. The code is a system error (ECONNREFUSED), a TLS error, an HTTP status (HTTP_404), NOT_YARROW, or the remote peer's error code. A pause lasts until you resume the link or the peer restarts. Isolated mode (--apart) also survives restarts.",
  "A limit survives reconnects. Live updates, repairs and large documents share it, and heartbeats bypass it. If more than two seconds of data is queued, live updates are skipped and repaired later. A slow link therefore delays changes but never loses them.",
  "A peer that stays unreachable is dialled, and reported as a problem, until it returns or you forget it. A site that dials this peer stays listed while it is away, with its last health report, also across restarts.",
  "With --json: list {paused, links[], apart, indirect[]}; pause and resume {paused, peer}; limit {peer, limit}; forget {peer, forgotten}; skip-sync {skipped}. Exit codes: 1 no such link, or --problems found some; 2 the prefix matches several ids.",
  examples(
    "yarrow link list --data ./a",
    ["yarrow link list --problems --data ./a", "names the sites in trouble"],
    ["yarrow link pause --data ./a", "disconnects this peer from all others"],
    "yarrow link resume --data ./a",
    "yarrow link pause ws://site-b:4321 --data ./a",
    ["yarrow link limit ws://site-b:4321 256k --data ./a", "sends at most 256 KiB a second"],
    "yarrow link limit ws://site-b:4321 off --data ./a",
    ["yarrow link forget ws://site-b:4321 --data ./a", "removes a retired machine from the list"],
  ),
];

async function listLinks(options: ControlOptions): Promise<ExitCode> {
  return reportOnPeer(options, async (peer, space) => {
    const { links, paused, apart, indirect } = await replicaStatus(peer, space);
    return { json: { paused, links, apart, indirect }, text: formatLinks({ links, paused, apart, indirect }) };
  });
}

async function listProblems(options: ControlOptions): Promise<ExitCode> {
  return reportOnPeer(options, async (peer, space) => {
    const status = await replicaStatus(peer, space);
    const sites = listSites(status);
    const troubled = new Set(sites.filter(needsAttention).map(({ entry }) => entry));
    const links = status.links.filter((link) => troubled.has(link));
    const indirect = status.indirect.filter((other) => troubled.has(other));
    return {
      json: { paused: status.paused, links, apart: status.apart, indirect },
      text: formatTroubledSites(status) || `no problems at ${count(sites.length, "other peer")}`,
      code: troubled.size > 0 ? EXIT_CODES.failed : EXIT_CODES.good,
    };
  });
}

async function pauseLinks(
  verb: "pause" | "resume",
  other: string | undefined,
  options: ControlOptions,
): Promise<ExitCode> {
  const run = async (peer: ControlClient, space: string | undefined): Promise<Report> => {
    const named = other === undefined ? undefined : resolveLink(verb, other, (await replicaStatus(peer, space)).links);
    await peer.pauseLinks(verb === "pause", named);
    const which = named === undefined ? "all links" : `the link to ${printable(named)}`;
    const all = verb === "resume" && (await replicaStatus(peer, space)).paused ? "; all links are still paused" : "";
    const text = verb === "pause" ? `paused ${which}; undo this with \`yarrow link resume\`` : `resumed ${which}${all}`;
    return { json: { paused: verb === "pause", peer: named ?? null }, text };
  };
  // Each space links under its own peer id and address, so a named link belongs to one of them.
  if (other === undefined) return reportOnPeer(options, run);
  return printReport(await withPeer(options, (peer) => run(peer, options.space)), options);
}

async function skipSync(options: ControlOptions): Promise<ExitCode> {
  return reportOnPeer(options, async (peer, space) => {
    const skipped = (await replicaStatus(peer, space)).filling !== null;
    await peer.ask("POST /links/skip-sync");
    const text = skipped
      ? "serving the documents that this peer has; the others arrive when it links with a peer that has them"
      : "this peer is not waiting for its initial sync";
    return { json: { skipped }, text };
  });
}

async function limitLink(other: string, rate: string, options: ControlOptions): Promise<ExitCode> {
  const parsed = parseRate(rate);
  if ("problem" in parsed) throw usageError(parsed.problem);
  const bytesPerSecond = Number.isFinite(parsed.value) ? parsed.value : undefined;
  return withPeer(options, async (peer) => {
    const named = resolveLink(
      bytesPerSecond === undefined ? "resume" : "pause",
      other,
      (await replicaStatus(peer, options.space)).links,
    );
    await peer.limitLink(named, bytesPerSecond);
    if (options.json) await printJson({ peer: named, limit: bytesPerSecond ?? null });
    else {
      const speed = bytesPerSecond === undefined ? "without a limit" : `at most ${formatBytes(bytesPerSecond)}/s`;
      await printLine(`sends ${speed} to ${printable(named)}`);
    }
    return EXIT_CODES.good;
  });
}

async function forgetPeer(other: string, options: ControlOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    // A peer may still be remembered after it has left the list, so a full id or address is passed on unchecked.
    const named = resolveLink("forget", other, (await replicaStatus(peer, options.space)).links);
    await peer.forgetPeer(named);
    if (options.json) await printJson({ peer: named, forgotten: true });
    else await printLine(`forgot ${printable(named)}; it reappears if any peer links with it again`);
    return EXIT_CODES.good;
  });
}

/**
 * Resolves an address, a peer id or an id prefix. Only listed links can be paused, which catches typos. A paused link
 * may have left the list, so resuming accepts any full id or address.
 */
function resolveLink(verb: "pause" | "resume" | "forget", given: string, links: StatusReport["links"]): string {
  const address = readPeerAddress(given);
  const wanted = "address" in address ? address.address : given.trim();
  if (links.some((link) => link.url === wanted || link.peerId === wanted)) return wanted;
  const ids = new Set(
    links.flatMap((link) => link.peerId ?? []).filter((id) => wanted !== "" && id.startsWith(wanted)),
  );
  const [only] = ids;
  if (only !== undefined && ids.size === 1) return only;
  if (ids.size > 1) throw usageError(`"${printable(given)}" matches ${ids.size} peer ids`, "Give a longer prefix.");
  if (verb !== "pause" && (/^[0-9a-f]{32}$/.test(wanted) || wanted.includes("://"))) return wanted;
  throw new YarrowError("YARROW_LINK_NOT_FOUND", `no link to "${printable(given)}"`, {
    hint: "`yarrow link list` shows the known peers and addresses.",
  });
}
