/** Shows where the time of a test run went, from the report of `test/times-reporter.ts`. */
import { relative } from "node:path";

const slowestShown = 20;

/** The phases in the order in which `vitest.config.ts` runs them. A file belongs to the last that matches. */
const phases = [
  { name: "first", files: /\.first\./ },
  { name: "tests", files: /^(?!.*\.first\.)/ },
  { name: "e2e and deploy", files: /(?<!\.first)\.e2e\.|\/deploy\/test\// },
  { name: "last", files: /\.last\./ },
];

/** Files of one phase run concurrently, so their times add up to more than the phase. */
export function describeTimes(times, root) {
  const files = times.map(({ name, startTime, endTime }) => {
    const path = relative(root, name);
    return { path, startTime, endTime, phase: phases.findLast((phase) => phase.files.test(path)) };
  });
  const byPhase = phases.flatMap((phase) => {
    const own = files.filter((file) => file.phase === phase);
    if (own.length === 0) return [];
    const ms = Math.max(...own.map((file) => file.endTime)) - Math.min(...own.map((file) => file.startTime));
    return row(ms, `${phase.name} (${own.length} ${own.length === 1 ? "file" : "files"})`);
  });
  const slowest = files
    .map(({ path, startTime, endTime }) => ({ path, ms: endTime - startTime }))
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, slowestShown)
    .map(({ path, ms }) => row(ms, path));
  return ["", "Slowest files", ...slowest, "", "Phases of the tests", ...byPhase].join("\n");
}

function row(ms, label) {
  return `  ${(ms / 1000).toFixed(1).padStart(7)} s  ${label}`;
}
