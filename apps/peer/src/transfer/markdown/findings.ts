/** Lists the files and documents that an import or export of Markdown has not transferred as they are. */
import { EXIT_CODES } from "../../exit-code.ts";
import type { ExitCode } from "../../exit-code.ts";
import { printJson, printLine } from "../../stdout.ts";
import { printable } from "../../terminal/paint.ts";
import type { ProgressBar } from "../../terminal/progress-bar.ts";

/**
 * - `ignored`: it is another kind of file or document, so the command does not apply to it.
 * - `leftOut`: it should have been transferred and was not, which fails the command.
 * - `lossy`: it was transferred with differences, as `--lossy` allows.
 * - `notes`: it was transferred with differences that do not need `--lossy`.
 */
type Kind = "ignored" | "leftOut" | "lossy" | "notes";

export interface Finding {
  /** The document, in an export. In an import, absent for a file that is ignored. */
  readonly name?: string;
  readonly file?: string;
  readonly reason: string;
  readonly differences?: readonly string[];
}

const LABELS: Readonly<Record<Kind, string>> = {
  ignored: "ignored",
  leftOut: "skipped",
  lossy: "lossy",
  notes: "note",
};

/** Prints each finding at once, and keeps it only for `--json`. */
export class Findings {
  readonly #json: boolean;
  readonly #bar: ProgressBar;
  readonly #counts: Record<Kind, number> = { ignored: 0, leftOut: 0, lossy: 0, notes: 0 };
  readonly #kept: Record<Kind, Finding[]> = { ignored: [], leftOut: [], lossy: [], notes: [] };

  constructor(json: boolean, bar: ProgressBar) {
    this.#json = json;
    this.#bar = bar;
  }

  add(kind: Kind, finding: Finding): void {
    this.#counts[kind] += 1;
    if (this.#json) return void this.#kept[kind].push(finding);
    const { name, file = name, reason, differences = [] } = finding;
    const lines = [`${LABELS[kind]}: ${file}: ${reason}`, ...differences.map((difference) => `  ${difference}`)];
    this.#bar.end();
    process.stderr.write(`${lines.map((line) => printable(line)).join("\n")}\n`);
  }

  /** Prints the command's result: `totals` with `--json`, and otherwise `summary`. */
  async report(totals: object, summary: string): Promise<ExitCode> {
    const kinds = (["lossy", "leftOut", "ignored"] as const).filter((kind) => this.#counts[kind] > 0);
    const rest = kinds.map((kind) => `${this.#counts[kind]} ${LABELS[kind]}`).join(", ");
    if (this.#json) await printJson({ ...totals, ...this.#kept });
    else await printLine(rest === "" ? summary : `${summary}; ${rest}`);
    return this.#counts.leftOut === 0 ? EXIT_CODES.good : EXIT_CODES.failed;
  }
}
