/** A planted bug for mutation testing: a small change to production code, and the checkers that must detect it. */
export interface PlantedBug {
  readonly name: string;
  /** What the change breaks, for the results table. */
  readonly breaks: string;
  /** The path, relative to `packages`. */
  readonly file: string;
  /** The text to replace. It must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
  /** Any of these checkers may detect it. "assert" means that an assertion in the engine fails. */
  readonly checkers: readonly string[];
  /** Simulated minutes of one run; 20 when undefined. */
  readonly minutes?: number;
  /** Use severe faults in every run. */
  readonly severe?: true;
  /** What to simulate instead of hours. */
  readonly scenario?: "fleets" | "switchovers";
}
