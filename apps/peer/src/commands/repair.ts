/** `yarrow repair`: repairs the damaged database of a stopped peer, and prints what was lost. */
import path from "node:path";
import type { Command } from "commander";
import { assertReadable, loadRepair, requireAll, storedReplicas, UNLISTED, YarrowError } from "@yarrow/core/command";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { runEach } from "./each-space.ts";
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
  "Exits with 1 if anything was lost. A file without damage is left alone. With spaces, it checks each of them, and exits with 1 if one cannot be read.",
  "With --json: {replicas: [{space, repaired, lost, incomplete, names, missing, mayLackDocuments, history, kept}]}.",
  examples("yarrow repair --data ./a", ["yarrow repair --data ./a --space shop-7 --keep", "only this space"]),
];

async function repair({ data, space, json, keep = false }: RepairOptions): Promise<ExitCode> {
  const { runRepair, describeLoss, hasLost } = await loadRepair();
  const all = storedReplicas(data);
  const chosen = [...all.keys()].filter((name) => space === undefined || name === space);
  if (chosen.length === 0) {
    const message = `${path.resolve(data)} has no database${space === undefined ? "" : ` of the space ${space}`}`;
    throw new YarrowError("YARROW_CONFIG_INVALID", message, { hint: "Name the peer's data folder with --data." });
  }
  const hasSpaces = [...all.keys()].some((name) => name !== UNLISTED);
  const repairOne = async (name: string): Promise<{ readonly lost: boolean }> => {
    const folder = all.get(name)!;
    assertReadable(folder);
    const { repaired, loss, kept = null } = await withSpinner("repairing", runRepair(folder, keep));
    const replica = { space: hasSpaces ? name : null, repaired, lost: hasLost(loss), ...loss, kept };
    if (json) return replica;
    const result = repaired ? `repaired: ${describeLoss(loss)}` : "the database has no damage";
    await printLine(hasSpaces ? `${name}: ${result}` : result);
    for (const document of loss.names) await printLine(`  ${JSON.stringify(document)}`);
    if (loss.incomplete > loss.names.length) await printLine(`  and ${loss.incomplete - loss.names.length} more`);
    if (kept !== null) await printLine(`the damaged file is ${kept}${keep ? "" : RETAINED}`);
    return replica;
  };
  const outcomes = await runEach(chosen, repairOne, 1);
  const replicas = outcomes.flatMap((outcome) => ("value" in outcome ? [outcome.value] : []));
  if (json && replicas.length > 0) await printJson({ replicas });
  requireAll(outcomes);
  return replicas.some(({ lost }) => lost) ? EXIT_CODES.failed : EXIT_CODES.good;
}
