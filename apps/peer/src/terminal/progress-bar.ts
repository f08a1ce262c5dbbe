/**
 * Progress reporting on stderr for work that takes more than a second: a bar on a terminal, occasional lines elsewhere,
 * and JSON lines with `--json`.
 */
import { paint } from "./paint.ts";
import { formatDuration } from "./quantity.ts";

const CELLS = 24;
const SHOW_AFTER_MS = 1_000;
const REDRAW_INTERVAL_MS = 100;
const LINE_INTERVAL_MS = 2_000;

/** Disposing of it removes the bar. */
export interface ProgressBar extends Disposable {
  /** Reports `done` of `total` for the stage named by `label`. */
  at(label: string, done: number, total: number): void;
  /** Prints a line that stays, in place of the bar. */
  say(line: string): void;
  /** Removes the bar. */
  end(): void;
}

export function createProgressBar(json: boolean, out: NodeJS.WriteStream = process.stderr): ProgressBar {
  const startedMs = performance.now();
  const interval = out.isTTY && !json ? REDRAW_INTERVAL_MS : LINE_INTERVAL_MS;
  // Work that finishes quickly shows no bar.
  let shownMs = startedMs + SHOW_AFTER_MS - interval;
  let drawn = false;
  const end = (): void => {
    if (drawn) out.write("\r\u001b[K");
  };
  return {
    at(label, done, total) {
      const now = performance.now();
      if (now - shownMs < interval) return;
      shownMs = now;
      const share = total > 0 ? Math.min(1, done / total) : 0;
      if (json) return void out.write(`${JSON.stringify({ stage: label, done, total })}\n`);
      const percent = `${Math.floor(share * 100)} %`.padStart(5);
      if (!out.isTTY) return void out.write(`${label}: ${percent.trim()}\n`);
      const full = Math.round(share * CELLS);
      const bar = paint("█".repeat(full), "cyan") + paint("░".repeat(CELLS - full), "dim");
      out.write(`\r${bar} ${percent} ${label} ${paint(formatDuration(now - startedMs), "dim")}\u001b[K`);
      drawn = true;
    },
    say(line) {
      out.write(`${drawn ? "\r\u001b[K" : ""}${line}\n`);
    },
    end,
    [Symbol.dispose]: end,
  };
}
