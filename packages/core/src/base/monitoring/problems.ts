/**
 * Health tracking for the parts of a peer that can fail while it keeps serving, such as the admin listener or the
 * archive. A problem is logged when it starts and ends, and appears in `status` in between.
 */
import { PROBLEMS } from "@yarrow/protocol";
import type { ProblemPart } from "@yarrow/protocol";
import type { LogLine } from "./log.ts";

/** The problems that are reported and logged here. */
type Part = { [Name in ProblemPart]: (typeof PROBLEMS)[Name] extends { message: string } ? Name : never }[ProblemPart];

export function isProblemMessage(message: string): boolean {
  return Object.values(PROBLEMS).some((kind) => "message" in kind && kind.message === message);
}

export class Problems {
  readonly #log: (line: LogLine) => void;
  readonly #known = new Map<Part, Problem>();
  readonly #ends = new Map<Part, NodeJS.Timeout>();

  constructor(log: (line: LogLine) => void) {
    this.#log = log;
  }

  get all(): readonly Problem[] {
    return [...this.#known.values()];
  }

  /**
   * Reports a problem, and logs it unless the detail is unchanged. It lasts until {@link end} or, with `lastsMs`, until
   * it has not been reported for that long.
   */
  report(part: Part, detail: string, lastsMs?: number): void {
    const known = this.#known.get(part);
    if (known?.detail !== detail) {
      this.#known.set(part, { part, detail, sinceMs: known?.sinceMs ?? Date.now() });
      this.#log({
        level: "isWarning" in PROBLEMS[part] ? "warn" : "error",
        message: PROBLEMS[part].message,
        fields: { detail },
      });
    }
    clearTimeout(this.#ends.get(part));
    if (lastsMs !== undefined) this.#ends.set(part, setTimeout(() => this.end(part), lastsMs).unref());
  }

  end(part: Part): void {
    if (this.#known.delete(part)) this.#log({ level: "info", message: "problem resolved", fields: { part } });
  }

  /** Cancels the timers when the peer closes. */
  close(): void {
    for (const timer of this.#ends.values()) clearTimeout(timer);
  }
}

export interface Problem {
  /** The affected part, such as `backup` or `disk-space`. The troubleshooting guide explains each one. */
  readonly part: ProblemPart;
  readonly detail: string;
  /** When the problem started, in milliseconds since the Unix epoch. */
  readonly sinceMs: number;
}
