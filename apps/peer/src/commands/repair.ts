/** `yarrow repair`: repairs the damaged database of a stopped peer, and prints what was lost. */
import path from "node:path";
import type { Command } from "commander";
import { loadRepair, storedReplicas, UNLISTED, YarrowError } from "@yarrow/core/command";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";
import { folderOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";

interface RepairOptions extends ControlOptions {
  readonly keep?: boolean;
}

const RETAINED = "; the peer removes it after the history window, or at an erasure";

export function defineRepair(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Repair the damaged database of a stopped peer, by copying every readable row into a new file. A peer that has " +
        "ever taken changes from another peer does this by itself. For any other, restore a backup if you have one.",
    )
    .option("--keep", "keep the damaged file, which may still contain deleted and erased content")
    .action(async (options: RepairOptions) => end(await repair(options)));
  folderOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "Exits with 1 if anything was lost. A file without damage is left alone. With spaces, it checks each of them.",
  "With --json: {replicas: [{space, repaired, lost, incomplete, names, missing, mayLackDocuments, history, kept}]}.",
  examples("yarrow repair --data ./a", ["yarrow repair --data ./a --space shop-7 --keep", "only this space"]),
];

async function repair({ data, space, json, keep = false }: RepairOptions): Promise<ExitCode> {
  const { runRepair, describeLoss, hasLost } = await loadRepair();
  const all = [...storedReplicas(data)];
  const chosen = all.filter(([name]) => space === undefined || name === space);
  if (chosen.length === 0) {
    const message = `${path.resolve(data)} has no database${space === undefined ? "" : ` of the space ${space}`}`;
    throw new YarrowError("YARROW_CONFIG_INVALID", message, { hint: "Name the peer's data folder with --data." });
  }
  const hasSpaces = all.some(([name]) => name !== UNLISTED);
  const replicas = [];
  for (const [name, folder] of chosen) {
    const { repaired, loss, kept = null } = await withSpinner("repairing", runRepair(folder, keep));
    replicas.push({ space: hasSpaces ? name : null, repaired, lost: hasLost(loss), ...loss, kept });
    if (json) continue;
    const result = repaired ? `repaired: ${describeLoss(loss)}` : "the database has no damage";
    await printLine(hasSpaces ? `${name}: ${result}` : result);
    for (const document of loss.names) await printLine(`  ${JSON.stringify(document)}`);
    if (loss.incomplete > loss.names.length) await printLine(`  and ${loss.incomplete - loss.names.length} more`);
    if (kept !== null) await printLine(`the damaged file is ${kept}${keep ? "" : RETAINED}`);
  }
  if (json) await printJson({ replicas });
  return replicas.some(({ lost }) => lost) ? EXIT_CODES.failed : EXIT_CODES.good;
}
