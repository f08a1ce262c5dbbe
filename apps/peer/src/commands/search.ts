/** `yarrow search`: full-text search over the documents of a running peer. */
import type { SearchResult } from "@yarrow/core";
import { listNames } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { ink, printable } from "../terminal/paint.ts";
import { count } from "../terminal/quantity.ts";
import { durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface SearchCommandOptions extends ControlOptions {
  readonly prefix?: string;
  readonly typeahead?: true;
  readonly loose?: true;
  readonly limit?: number;
  readonly offset?: number;
  readonly timeout: number;
}

/** The first search on a data folder has to wait until the index is built. */
const TIMEOUT_MS = 60_000;

export function defineSearch(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Find the documents that contain all of the given words, best match first. Case and accents are ignored, and no " +
        "character has a special meaning.",
    )
    .argument("<words...>", "the words to find")
    .option("--prefix <text>", "search only names that start with this prefix")
    .option("--typeahead", "let the last word match every word that begins with it")
    .option("--loose", "also match other word endings, the end of the name, integers, and only some of the words")
    .option("--limit <n>", "show at most this many results, up to 100 (default: 20)", wholeArgument(1, 100))
    .option("--offset <n>", "skip this many results", wholeArgument(0, Number.MAX_SAFE_INTEGER))
    .addOption(
      new Option("--timeout <duration>", "wait this long for the index and the results, up to 1m")
        .argParser(durationArgument)
        .default(TIMEOUT_MS, "1m"),
    )
    .action(async (words: string[], options: SearchCommandOptions) => end(await search(words.join(" "), options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: {results[{name, score, snippet, highlights[{start, end}]}], total}, and {unreadable[]} if documents are lost. Use `yarrow query` for phrases, wildcards and OR.",
  examples("yarrow search quarterly report --data ./a", "yarrow search budget --prefix team/7/ --json --data ./a"),
];

async function search(q: string, options: SearchCommandOptions): Promise<ExitCode> {
  const { prefix, typeahead, loose, limit, offset, timeout: timeoutMs } = options;
  return withPeer(options, async (peer) => {
    const found = await peer.ask("GET /search", { query: { q, prefix, typeahead, loose, limit, offset, timeoutMs } });
    if (options.json) await printJson(found);
    else {
      for (const result of found.results) await printLine(`${printable(result.name)}\n  ${highlighted(result)}`);
      await printLine(`${found.results.length} of ${count(found.total, "matching document")}`);
      if (found.unreadable) await printLine(`unreadable, and not searched: ${printable(listNames(found.unreadable))}`);
    }
    return EXIT_CODES.good;
  });
}

function highlighted({ snippet, highlights }: SearchResult): string {
  let line = "";
  let position = 0;
  for (const { start, end } of highlights) {
    line += printable(snippet.slice(position, start)) + ink(printable(snippet.slice(start, end)), "bold");
    position = end;
  }
  return line + printable(snippet.slice(position));
}
