/** `yarrow show`: prints one document, for reading or for piping to another program. */
import { text } from "node:stream/consumers";
import { YarrowError, defaultRootCandidates } from "@yarrow/core/command";
import type { DocumentDetail, PastDetail, RootContent } from "@yarrow/core";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import type { ControlClient } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { print, printJson, printLine } from "../stdout.ts";
import { ink, printable, safeLines } from "../terminal/paint.ts";
import { formatBytes } from "../terminal/quantity.ts";
import { formatFacts } from "../terminal/table.ts";
import { missingDocument } from "./missing-document.ts";
import { archiveArgument, choiceOption, durationArgument, instantOption, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { inArchiveOf } from "./spaces.ts";
import { waitForOption } from "./wait-for-option.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

type ShowRequest = NonNullable<Parameters<ControlClient["show"]>[1]>;

interface ShowOptions extends ControlOptions {
  readonly from?: string;
  readonly at?: number;
  /** Set by `yarrow versions show`. */
  readonly version?: string;
  readonly format?: "json" | "text" | "update" | "markdown" | "prosemirror" | "delta";
  readonly root?: string;
  readonly as?: RootContent["kind"];
  readonly waitFor?: string;
  readonly timeout: number;
}

export function defineShow(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Show a document and its content. Yjs does not record whether a root is text, a map, an array or XML, so the kind is " +
        "inferred from the content. Use --root with --as to override it.",
    )
    .argument("<name>", "document name (not URL-encoded): the part after the host in the editor's URL")
    .addOption(
      choiceOption(
        "--format <format>",
        "print everything as JSON (json), one root as plain text (text), rich text (markdown, prosemirror, delta), or the raw bytes of one Yjs update (update)",
        ["json", "text", "update", "markdown", "prosemirror", "delta"],
        { md: "markdown", txt: "text", plain: "text", yupdate: "update", binary: "update" },
      ),
    )
    .addOption(
      instantOption(
        command,
        "--at <time>",
        "show the document as it was at this time: 2026-11-23T14:30, 2026-11-23, 14:30, -2h or '2h ago'",
        "peer",
      ),
    )
    .addOption(
      new Option(
        "--from <url>",
        "read from an archive instead of a peer: file:///PATH or s3://BUCKET/PREFIX",
      ).argParser(archiveArgument),
    )
    .option("--root <name>", "show only this root")
    .addOption(
      choiceOption("--as <kind>", "read the root as this kind", ["text", "map", "array", "xml"], {
        string: "text",
        object: "map",
        list: "array",
      }),
    )
    .addOption(
      new Option("--timeout <duration>", "stop waiting for --wait-for after this time")
        .argParser(durationArgument)
        .default(10_000, "10s"),
    )
    .action(async (name: string, options: ShowOptions) => end(await show(name, options)));
  waitForOption(command);
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "--at accepts the formats that `date`, SQL and logs print, a date, a time of day, a relative time, Unix time, or a backup's file name. A time without a zone is in this machine's zone. Ambiguous values (01/02/2026, CST) are rejected.",
  "With --json: {name, state, incarnation, fingerprint, contentDigest, pending, roots{NAME:{kind, value}}}. With --at it also has at, changedAt and whole, which is false if part of that history is damaged. Exit codes: 1 the document does not exist, or is deleted and the format is text or update; 2 --format text needs --root because there are several roots.",
  "With --json and --format markdown, prosemirror or delta: {name, base, content}. Pass the base to `yarrow write --base`.",
  examples(
    "yarrow show notes/today --data ./a",
    "yarrow show notes/today --data ./a --json | jq .contentDigest",
    "yarrow show notes/today --data ./a --format text --root body",
    "yarrow show handbook/rules --data ./a --format markdown",
    'yarrow show notes/today --data ./a --at "yesterday 18:00"',
    'yarrow show notes/today --from s3://notes-archive/live --at "2026-03-01 09:30:05"',
    "yarrow show board --data ./a --root tasks --as array",
    'yarrow show notes/today --data ./b --wait-for "$TOKEN"',
    "yarrow show notes/today --data ./a --format update > today.yupdate",
  ),
];

export async function show(name: string, options: ShowOptions): Promise<ExitCode> {
  if (options.as !== undefined && options.root === undefined)
    throw usageError("--as needs --root NAME: it says how to read that root");
  if (options.format === "markdown" || options.format === "prosemirror" || options.format === "delta")
    return showRichText(name, options.format, options);
  if (options.json && options.format !== undefined && options.format !== "json") {
    throw usageError(`--json cannot be combined with --format ${options.format}`);
  }
  const format = options.json ? "json" : options.format;
  const printShown = async (document: Shown): Promise<ExitCode> => {
    if (format === "json") await printJson(withoutUpdate(document));
    else if (format === undefined) await printLine(formatDocument(document));
    else await printContent(document, format);
    return EXIT_CODES.good;
  };
  if (options.from !== undefined) return printShown(await readArchived(options.from, name, options));
  return withPeer(options, async (peer) => {
    if (options.waitFor !== undefined) await peer.waitFor(options.waitFor, { timeoutMs: options.timeout });
    return printShown(await readDocument(peer, name, options));
  });
}

async function showRichText(
  name: string,
  format: "markdown" | "prosemirror" | "delta",
  options: ShowOptions,
): Promise<ExitCode> {
  if (options.from !== undefined) throw usageError(`--format ${format} works only with a peer, not with an archive`);
  const { root, at, version, waitFor, timeout } = options;
  return withPeer(options, async (peer) => {
    if (waitFor !== undefined) await peer.waitFor(waitFor, { timeoutMs: timeout });
    const route = (at ?? version) === undefined ? "GET /documents/{name}" : "GET /past/{name}";
    const response = await peer.open(route, { name, query: { format, root, at, version } });
    const body = await text(response);
    const content: unknown = format === "markdown" ? body : JSON.parse(body);
    if (options.json) await printJson({ name, base: response.headers["yarrow-base"] ?? null, content });
    else if (format === "markdown") await print(process.stdout.isTTY ? safeLines(body) : body);
    else await printJson(content);
    return EXIT_CODES.good;
  });
}

async function readArchived(url: string, name: string, options: ShowOptions): Promise<Shown> {
  if (options.waitFor !== undefined) throw usageError("--wait-for works only with a peer, not with an archive");
  const { showArchived } = await import("@yarrow/core");
  // A negative value is a relative time. No peer is involved here, so this machine's clock resolves it.
  const at = options.at !== undefined && options.at < 0 ? Date.now() + options.at : options.at;
  const shown = await inArchiveOf(name, url, options, (from) => showArchived(from, name, { at, ...rootAs(options) }));
  return onlyRoot(asPast(shown), name, options.root);
}

function rootAs({ root, as }: ShowOptions): ShowRequest {
  return root === undefined || as === undefined ? {} : { as: { root, kind: as } };
}

/** A document in its current state or at an earlier time. */
type Shown = DocumentDetail & { readonly past?: Pick<PastDetail, "at" | "changedAt" | "whole"> };

async function readDocument(peer: ControlClient, name: string, options: ShowOptions): Promise<Shown> {
  const { root } = options;
  const at = options.version ?? options.at;
  const roots = rootAs(options);
  const document = at === undefined ? await peer.show(name, roots) : asPast(await peer.showAt(name, at, roots));
  if (document === undefined)
    throw await missingDocument(peer, name, `document "${printable(name)}" has never existed on this peer`);
  return onlyRoot(document, name, root);
}

function onlyRoot(document: Shown, name: string, root: string | undefined): Shown {
  if (root === undefined) return document;
  const content = Object.hasOwn(document.roots, root) ? document.roots[root] : undefined;
  if (content !== undefined) return { ...document, roots: { [root]: content } };
  const known = Object.keys(document.roots).map(printable).join(", ");
  throw notFound(`"${printable(name)}" has no root "${printable(root)}"; it has ${known === "" ? "none" : known}`);
}

function asPast({ at, changedAt, firstAt, whole, state, ...content }: PastDetail): Shown {
  if (state !== "absent") return { ...content, state, pending: 0, past: { at, changedAt, whole } };
  const first =
    firstAt === undefined
      ? "has never existed here"
      : `was not on this peer at ${at.toISOString()}; it first appeared at`;
  throw notFound(`document "${printable(content.name)}" ${first} ${firstAt?.toISOString() ?? ""}`.trimEnd());
}

function notFound(message: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_NOT_FOUND", message);
}

async function printContent(document: DocumentDetail, format: "text" | "update"): Promise<void> {
  if (document.state === "deleted") {
    throw new YarrowError("YARROW_DOCUMENT_DELETED", `"${printable(document.name)}" was deleted and has no content`);
  }
  if (format === "update") return print(document.update);
  const roots = Object.keys(document.roots);
  const [only, ...more] = defaultRootCandidates(roots);
  if (more.length > 0) {
    const names = roots.map((root) => printable(root)).join(", ");
    throw usageError(
      `"${printable(document.name)}" has ${roots.length} roots: ${names}`,
      "Choose one with --root NAME.",
    );
  }
  if (only !== undefined) await printLine(asText(document.roots[only]!));
}

/** The stable JSON output, which has everything except the raw update. */
function withoutUpdate(document: Shown): object {
  const { name, state, incarnation, fingerprint, contentDigest, pending, incomplete, roots, past } = document;
  const content = { name, state, incarnation, fingerprint, contentDigest, pending, incomplete, roots };
  return past === undefined ? content : { ...content, ...past, changedAt: past.changedAt ?? null };
}

function formatDocument(document: Shown): string {
  const facts: [string, string][] = [
    ["document", ink(printable(document.name), "bold")],
    ["state", document.state === "alive" ? ink("alive", "green") : ink("deleted", "yellow")],
    ["incarnation", String(document.incarnation)],
    ["fingerprint", document.fingerprint],
    ["content", document.contentDigest],
  ];
  if (document.past !== undefined) {
    const { at, changedAt, whole } = document.past;
    facts.splice(1, 0, ["at", at.toISOString()]);
    facts.push(["changed", changedAt?.toISOString() ?? "before the start of the history"]);
    if (!whole) facts.push(["damaged", ink("some rows from that time are unreadable, so content is missing", "red")]);
  }
  if (document.incomplete) facts.push(["damaged", ink("it is quarantined, and content may be missing", "red")]);
  if (document.pending > 0)
    facts.push([
      "pending",
      `${formatBytes(document.pending)} of updates depend on changes that this peer has not received`,
    ]);
  const roots = Object.entries(document.roots).map(
    ([name, root]) => `\n${ink(printable(name), "bold")} ${ink(root.kind, "dim")}\n${safeLines(asText(root))}`,
  );
  return [formatFacts(facts), ...roots].join("\n");
}

function asText(root: RootContent): string {
  return typeof root.value === "string" ? root.value : JSON.stringify(root.value, null, 2);
}
