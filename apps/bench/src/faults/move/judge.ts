/** Turns the reports of a live migration into tables and checks. */
import type { Check, Result } from "../../output/results.ts";
import { quantile } from "../../measuring/statistics.ts";
import type { MoveOptions, MoveReport } from "./move.ts";

/** The longest allowed time from a keystroke until another tab shows it. */
const WAIT_MS_MAX = 2_000;

export function moveResult(reports: readonly MoveReport[], options: Omit<MoveOptions, "progress">): Result {
  const { tabs, documents, paceMs, stepSeconds } = options;
  return {
    workload: "move",
    summary: `${tabs} tabs type into ${documents} documents while they are moved from another server to a peer`,
    options: { tabs, documents, paceMs, stepSeconds },
    tables: [
      {
        title: "Moves",
        head: ["from", "characters", "lost", "duplicated", "p50 ms", "max ms"],
        rows: reports.map(({ server, typed, lost, doubled, steps }) => {
          const waits = steps.flatMap((step) => step.waits).toSorted((one, other) => one - other);
          return [
            server.name,
            typed,
            lost,
            doubled,
            quantile(waits, 0.5).toFixed(2),
            (waits.at(-1) ?? Number.NaN).toFixed(0),
          ];
        }),
      },
      {
        title: "Longest wait of each step, ms",
        head: ["from", ...(reports[0]?.steps.map(({ name }) => name) ?? [])],
        rows: reports.map(({ server, steps }) => [
          server.name,
          ...steps.map(({ waits }) => (waits.at(-1) ?? Number.NaN).toFixed(0)),
        ]),
      },
    ],
    checks: reports.flatMap((report) => checksOf(report, tabs)),
  };
}

function checksOf({ server, lost, doubled, alive, seeing, steps }: MoveReport, tabs: number): Check[] {
  const longestMs = Math.max(...steps.map(({ waits }) => waits.at(-1) ?? Infinity));
  const from = (words: string): string => `from ${server.name}: ${words}`;
  return [
    { name: from("no character is lost"), good: lost === 0, found: `${lost}` },
    { name: from("no character is duplicated"), good: doubled === 0, found: `${doubled}` },
    {
      name: from("no tab reloads"),
      good: alive === tabs,
      found: `${alive} of ${tabs} kept their document`,
    },
    { name: from("every tab sees all cursors"), good: seeing === tabs, found: `${seeing} of ${tabs}` },
    {
      name: from(`no latency exceeds ${WAIT_MS_MAX / 1_000} s`),
      good: longestMs <= WAIT_MS_MAX,
      found: `${longestMs.toFixed(0)} ms`,
    },
  ];
}
