/** `yarrow verify`: checks the local replica for damage and compares it with the linked peers. */
import { Option } from "commander";
import type { Command } from "commander";
import { combineRoots } from "@yarrow/core/command";
import type { Part } from "@yarrow/core/command";
import type { ControlClient, VerifyReport } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { ink, printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { withName } from "../terminal/peer-name.ts";
import { formatTable } from "../terminal/table.ts";
import { mergeParts, reportOnPeer } from "./each-space.ts";
import type { Report } from "./each-space.ts";
import { durationArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface VerifyOptions extends ControlOptions {
  readonly deep?: true;
  readonly allowMissing?: true;
  readonly timeout: number;
}

const TIMEOUT_MS = 30_000;
/** A suggested timeout is this many times what the documents need, because the history is checked after them. */
const TIMEOUT_MARGIN = 3;

/** The most differing documents to print per peer. The JSON output is not cut to this. */
const DOCUMENTS_SHOWN_MAX = 20;

const MISSING_ADVICE =
  "not every peer was compared: restore the links, or pass --allow-missing to check only the linked peers";

export function defineVerify(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Check this replica for damage and compare it with every linked peer. --deep also reads every document and " +
        "compares digests of the content, which takes time in proportion to the amount of data.",
    )
    .option("--deep", "compare the content itself, not only fingerprints")
    .option("--allow-missing", "only name a peer that should be linked but is not, instead of failing")
    .addOption(
      new Option("--timeout <duration>", "stop checking and comparing after this long")
        .argParser(durationArgument)
        .default(TIMEOUT_MS, "30s"),
    )
    .action(async (options: VerifyOptions) =>
      end(await reportOnPeer(options, (peer) => verify(peer, options), { merge })),
    );
  peerOptions(command);
  addHelp(command, ...lesson);
}

const lesson: readonly Block[] = [
  "Each linked peer is reported as equal, different, moving (written to during the comparison) or unreachable. Peers that should be linked but are not are listed as not compared. History rows are checked last, as time allows; damage to them is reported but does not change the result.",
  "With --json: {equal, root, local{checked, unchecked, bad[], past{damaged[], complete}}, peers[{peerId, name, result, documents[{name, mine, theirs}]}], missing[{peerId, name, url, reason}]}. unchecked is present only if the timeout has ended the check.",
  "Exit codes: 0 equal; 3 a document differs or is being written; 1 this replica is damaged or was not fully checked, a linked peer did not respond, or a peer is not linked and --allow-missing is not set.",
  examples("yarrow verify --data ./a", "yarrow verify --data ./a --deep --timeout 5m --json"),
];

async function verify(peer: ControlClient, options: VerifyOptions): Promise<Report> {
  const deep = options.deep ?? false;
  const report = await withSpinner(
    deep ? "comparing content" : "comparing",
    peer.ask("POST /verify", { query: { deep, timeoutMs: options.timeout } }),
  );
  const lines = [formatReport(report, options.timeout), ...report.missing.map(formatMissing)];
  if (report.missing.length > 0 && !options.allowMissing) lines.push(MISSING_ADVICE);
  return { json: report, text: lines.join("\n"), code: exitCodeFor(report, options.allowMissing) };
}

function merge(parts: readonly Part<object>[]): object {
  const roots = parts.map(({ space, value }) => ({ name: space, root: (value as VerifyReport).root }));
  return { ...mergeParts(parts), root: combineRoots(roots) };
}

/** A difference takes precedence over an unreachable peer, because it is the finding that needs action. */
export function exitCodeFor(report: VerifyReport, allowMissing: boolean = false): ExitCode {
  if (report.peers.some((peer) => peer.result === "different" || peer.result === "moving")) return EXIT_CODES.different;
  if (!allowMissing && report.missing.length > 0) return EXIT_CODES.failed;
  return report.equal ? EXIT_CODES.good : EXIT_CODES.failed;
}

export function formatReport(report: VerifyReport, timeoutMs: number): string {
  const { bad, checked, unchecked } = report.local;
  const lines = [
    `this replica: ${formatVerdict(report.local)}, ${count(checked, "document")} checked, set ${report.root}`,
  ];
  for (const name of bad) lines.push(`  ${printable(name)}`);
  if (unchecked !== undefined) {
    const neededMs = (timeoutMs * (checked + unchecked)) / Math.max(1, checked);
    const minutes = Math.ceil((TIMEOUT_MARGIN * neededMs) / 60_000);
    lines.push(`the timeout left ${count(unchecked, "document")} unchecked; run again with --timeout ${minutes}m`);
  }
  lines.push(...formatPast(report.local.past));
  if (report.peers.length === 0) lines.push("no linked peer to compare with");
  for (const peer of report.peers) {
    const colour = peer.result === "equal" ? "green" : peer.result === "different" ? "red" : "yellow";
    lines.push(`peer ${withName(peer.peerId, peer.name)}: ${ink(peer.result, colour)}`);
    if (peer.documents.length > 0) lines.push(indent(formatDifferences(peer.documents)));
  }
  return lines.join("\n");
}

function formatVerdict({ bad, unchecked }: VerifyReport["local"]): string {
  if (bad.length > 0) return ink(`${count(bad.length, "document")} damaged`, "red");
  return unchecked === undefined ? ink("sound", "green") : ink("not fully checked", "yellow");
}

function formatMissing({ peerId, name, url, reason }: VerifyReport["missing"][number]): string {
  const who = [peerId && withName(peerId, name), url].filter((part) => part !== null).join(" at ");
  return `peer ${printable(who)}: ${ink("not compared", "yellow")} (${printable(reason)})`;
}

/** Damage to history rows is reported, but the replica still counts as sound because current content is unaffected. */
function formatPast({ damaged, complete }: VerifyReport["local"]["past"]): string[] {
  const lines = damaged.slice(0, DOCUMENTS_SHOWN_MAX).map((what) => `  ${printable(what)}`);
  if (damaged.length > 0) lines.unshift(`its history: ${ink(`${count(damaged.length, "row")} damaged`, "yellow")}`);
  if (!complete) lines.push(`its history: ${ink("not fully checked before the timeout", "yellow")}`);
  return lines;
}

function formatDifferences(documents: VerifyReport["peers"][number]["documents"]): string {
  const rows = documents
    .slice(0, DOCUMENTS_SHOWN_MAX)
    .map((document) => [printable(document.name), printable(document.mine), printable(document.theirs)]);
  const table = formatTable([{ title: "DOCUMENT" }, { title: "HERE" }, { title: "THERE" }], rows);
  const more = documents.length - DOCUMENTS_SHOWN_MAX;
  return more > 0 ? `${table}\nand ${more} more; --json lists them all` : table;
}

function indent(text: string): string {
  return text.replaceAll(/^/gm, "  ");
}
