/** `yarrow bridge`: syncs documents with another server while its clients migrate to Yarrow. */
import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { decodeSavedText } from "@yarrow/core/command";
import type { Command } from "commander";
import { Bridge, checkServer } from "../bridge/bridge.ts";
import type { BridgeReport } from "../bridge/bridge.ts";
import { KINDS } from "../bridge/other-server.ts";
import type { OtherServer } from "../bridge/other-server.ts";
import { replicaStatus, withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { onStopSignal } from "../signals.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { createProgressBar } from "../terminal/progress-bar.ts";
import { count } from "../terminal/quantity.ts";
import { findStore } from "../transfer/from/formats.ts";
import { listStore } from "../transfer/from/read-store.ts";
import { choiceOption, pathArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { spaceFolder } from "./spaces.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface BridgeCommandOptions extends ControlOptions {
  readonly documents?: string;
  readonly store?: string;
  readonly kind: OtherServer["kind"];
}

/** Minimum interval between progress lines. */
const REPORT_MS = 1_000;
/** Interval at which the end of the last comparison is checked. */
const ENDING_POLL_MS = 100;

export function defineBridge(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Sync documents and awareness in both directions with a running y-websocket or Hocuspocus server, so that you can " +
        "migrate its clients without downtime. Run it on the peer's machine, and stop it with Ctrl-C.",
    )
    .argument("<url>", "URL of the other server, as its clients use it")
    .argument("[names...]", "documents to sync even while no client has them open here, named as on the other server")
    .addOption(choiceOption("--kind <kind>", "set the type of the other server", KINDS).default("y-websocket"))
    .option("--documents <file>", "read more document names from a file, one per line", pathArgument)
    .option(
      "--store <path>",
      "sync every document in the other server's store (any source of `yarrow import`)",
      pathArgument,
    )
    .action(async (url: string, names: string[], options: BridgeCommandOptions) =>
      end(await bridge(url, names, options)),
    );
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "A document is synced from the first time a client opens it on this peer. If it is empty here, the client waits until the other server has answered, so that no page inserts its template twice. Documents cannot be deleted while the bridge runs.",
  "With --json, prints one line after each change: {documents, equal, waiting, failed[{name, reason}], came, went, trouble, mayEnd}. `came` and `went` count the edits received from and sent to the other server. `trouble` is the last error. `mayEnd` means that the other server is no longer in use.",
  "At Ctrl-C, the bridge stops delaying clients, and compares the documents that are not connected, about 20 a second. A second Ctrl-C gives up.",
  "Exit codes: 0 all documents were equal at the end; 1 it gave up, or the store lacks a file; 3 some documents were not equal; 4 no peer is running.",
  examples(
    "yarrow bridge ws://localhost:1234 --data ./a",
    ["yarrow bridge ws://localhost:1234 --store /srv/yjs-db", "also sync all stored documents"],
    ["yarrow bridge wss://old.example/yjs --documents names.txt", "also sync the listed documents"],
    'yarrow bridge "wss://old.example?token=$TOKEN" --kind hocuspocus',
  ),
];

async function bridge(
  url: string,
  names: readonly string[],
  { data, space, url: elsewhere, json, documents, store, kind }: BridgeCommandOptions,
): Promise<ExitCode> {
  if (elsewhere !== undefined)
    throw usageError("the bridge must run on the peer's machine; use --data instead of --url");
  const server = { kind, url: checkServer(url) };
  const rooms = [...names, ...(documents === undefined ? [] : await readNames(documents))];
  const { documents: stored = [], missing = [] } = store === undefined ? {} : await readStored(store);
  for (const what of missing) note(`the store is incomplete, so documents may not be synced: ${what}`);
  const folder = spaceFolder({ data, space });
  // A bridge for the unlisted documents alone would report that all are equal, while those of the spaces are not synced.
  if (space === undefined) await withPeer({ data }, (peer) => replicaStatus(peer, space));
  let wake = (): void => {};
  const running = new Bridge({ folder, server, rooms, stored, changed: () => wake() });
  const reporter = new Reporter(json === true);
  const ended = new AbortController();
  using stop = onStopSignal(() => {
    note("stopped before all documents were compared");
    // This sends the close frames at once, so that the peer does not wait for the bridge to return.
    void running.close();
  });
  void stop.requested.then(() => ended.abort());
  try {
    await running.start();
    while (!ended.signal.aborted) {
      const changed = new Promise<void>((resolve) => (wake = resolve));
      await reporter.print(running.report());
      // Also wake on a timer, because `mayEnd` becomes true without any event.
      await Promise.race([changed, delay(10 * REPORT_MS, undefined, { signal: ended.signal }).catch(() => {})]);
      await delay(REPORT_MS, undefined, { signal: ended.signal }).catch(() => {});
    }
    running.beginToEnd();
    const bar = createProgressBar(json === true);
    while (running.isComparing) {
      const { equal, documents: total } = running.report();
      bar.at("comparing documents (Ctrl-C gives up)", equal, total);
      await delay(ENDING_POLL_MS);
    }
    bar.end();
    const report = running.report();
    await reporter.print(report);
    if (report.equal < report.documents) return EXIT_CODES.different;
    return missing.length === 0 ? EXIT_CODES.good : EXIT_CODES.failed;
  } finally {
    await running.close();
  }
}

async function readNames(file: string): Promise<string[]> {
  const bytes = await readFile(file).catch((error: Error) => {
    throw usageError(`cannot read ${file}: ${error.message}`);
  });
  const text = decodeSavedText(bytes, { name: file, toError: usageError });
  return text.split("\n").filter((line) => line !== "");
}

async function readStored(place: string): Promise<Awaited<ReturnType<typeof listStore>>> {
  const store = await findStore(place);
  if (store === undefined)
    throw usageError(`${place} is not a store that yarrow import recognises; see yarrow import --help`);
  return listStore(store, (text) => note(text));
}

/** Prints the report whenever it differs from the last one. */
class Reporter {
  readonly #json: boolean;
  readonly #failures = new Set<string>();
  #last = "";

  constructor(json: boolean) {
    this.#json = json;
  }

  async print(report: BridgeReport): Promise<void> {
    const line = this.#json ? JSON.stringify(report) : describe(report);
    if (!this.#json) this.#printFailures(report);
    if (line === this.#last) return;
    this.#last = line;
    if (this.#json) await printJson(report);
    else await printLine(line);
  }

  #printFailures({ failed }: BridgeReport): void {
    for (const { name, reason } of failed) {
      if (this.#failures.has(name)) continue;
      this.#failures.add(name);
      note(`cannot sync ${name}: ${reason}`);
    }
  }
}

function describe({ documents, equal, waiting, failed, came, went, trouble, mayEnd }: BridgeReport): string {
  const parts = [
    `${equal} of ${count(documents, "document")} equal`,
    ...(waiting > 0 ? [`${waiting} waiting`] : []),
    ...(failed.length > 0 ? [`${failed.length} failed`] : []),
    `${count(came, "edit")} received, ${went} sent`,
    ...(trouble === null ? [] : [printable(trouble)]),
    ...(mayEnd ? ["the other server is idle: stop it once all clients have moved"] : []),
  ];
  return parts.join("; ");
}
