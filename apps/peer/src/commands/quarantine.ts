/** `yarrow quarantine`: lists damaged or failing documents, and retries one. */
import type { QuarantinedDocument } from "@yarrow/core";
import type { Command } from "commander";
import { YarrowError } from "@yarrow/core/command";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { ink, printable } from "../terminal/paint.ts";
import { formatDuration, formatInstant } from "../terminal/quantity.ts";
import { formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";
import { reportOnPeer } from "./each-space.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

const COLUMNS: readonly Column[] = [
  { title: "NAME" },
  { title: "REASON" },
  { title: "SINCE" },
  { title: "HEALING" },
  { title: "DETAIL" },
];

export function defineQuarantine(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "List and retry quarantined documents. A damaged document is served from its surviving rows until a comparison with another peer " +
        "shows that it is complete again. A document that caused an internal error is closed and retried every minute.",
    )
    // Options belong to the subcommands. An option here means that the subcommand is missing, which is the more useful
    // error.
    .allowUnknownOption();
  command
    .command("list")
    .description("List quarantined documents with the reason, the start time and the state of their repair.")
    .action(async (options: ControlOptions) => end(await list(options)));
  command
    .command("release")
    .description("Reload a document, check its rows and let editors reconnect.")
    .argument("<name>", "document name (not URL-encoded)")
    .action(async (name: string, options: ControlOptions) => end(await release(name, options)));
  for (const part of command.commands) peerOptions(part);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "Releasing a document does not recover lost content: an unreadable document becomes empty on every peer. If another peer has the document, wait for replication to repair it instead.",
  "With --json, list prints {documents[{name, reason, since, detail, healing, retryAt}]}, where reason is damaged or failed, and healing is comparing, waiting or retrying. release prints {name, released, detail}. Exit code 1: the document is not in quarantine, or could not be released.",
  examples("yarrow quarantine list --data ./a", "yarrow quarantine release notes/today --data ./a"),
];

async function list(options: ControlOptions): Promise<ExitCode> {
  return reportOnPeer(options, async (peer) => {
    const documents = await peer.quarantined();
    const text = documents.length === 0 ? "no document is in quarantine" : formatTable(COLUMNS, documents.map(rowOf));
    return { json: { documents: documents.map(report) }, text };
  });
}

async function release(name: string, options: ControlOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { outcome, detail } = await peer.release(name);
    if (options.json) await printJson({ name, released: outcome === "released", detail });
    else if (outcome === "released") await printLine(`released ${printable(name)}: ${detail}`);
    else if (outcome === "none") {
      throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `"${printable(name)}" is not in quarantine`, {
        hint: "`yarrow quarantine list` shows the quarantined documents.",
      });
    } else {
      throw new YarrowError(
        "YARROW_DOCUMENT_QUARANTINED",
        `"${printable(name)}" could not be released: ${printable(detail)}`,
      );
    }
    return outcome === "released" ? EXIT_CODES.good : EXIT_CODES.failed;
  });
}

function report({ name, reason, sinceMs, detail, healing, retryAtMs }: QuarantinedDocument): object {
  return { name, reason, since: timeOf(sinceMs), detail, healing, retryAt: timeOf(retryAtMs) };
}

function timeOf(ms: number | undefined): string | null {
  return ms === undefined ? null : new Date(ms).toISOString();
}

function rowOf({ name, reason, sinceMs, detail, healing, retryAtMs }: QuarantinedDocument): string[] {
  return [
    printable(name),
    ink(reason, "red"),
    sinceMs === undefined ? "before the last restart" : formatInstant(new Date(sinceMs)),
    describeHealing(healing, retryAtMs),
    printable(detail),
  ];
}

function describeHealing(healing: QuarantinedDocument["healing"], retryAtMs: number | undefined): string {
  switch (healing) {
    case "comparing":
      return "comparing with linked peers";
    case "waiting":
      return ink("waiting for a peer that has it", "yellow");
    case "retrying":
      return `next retry in ${formatDuration(Math.max(0, (retryAtMs ?? 0) - Date.now()))}`;
  }
}
