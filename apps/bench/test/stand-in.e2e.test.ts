/** Runs the workloads against a correct fake server and a lossy one, to show that their checks can fail. */
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { rounds } from "@yarrow/testing/rounds";
import { chaosResult, runChaos } from "../src/faults/chaos/chaos.ts";
import { runFolders } from "../src/faults/folders.ts";
import { endAllProcesses } from "../src/servers/processes.ts";
import { runTrace, traceResult } from "../src/faults/trace.ts";

const path = fileURLToPath(new URL("./stand-in/peer.ts", import.meta.url));
const honest = { path };
const forgetful = { path, env: { FORGETFUL: "1" } };

afterAll(endAllProcesses);

test("chaos finds nothing missing where updates are stored before they are shown", async () => {
  const options = { kills: rounds(3), seed: 3, program: honest };
  const report = await runChaos(options);
  // How many kills meet a commit depends on what else the machine does; the first of this seed follows edits at once.
  const bad = chaosResult(report, options).checks.filter(({ good, name }) => !good && !name.includes("in flight"));
  expect(bad).toEqual([]);
  expect(report.killsInFlight).toBeGreaterThan(0);
});

test("chaos finds what is missing where updates are shown before they are stored", async () => {
  // In the end all peers are killed at once: that alone must be noticed.
  const report = await runChaos({ kills: 1, seed: 3, program: forgetful });
  expect(report.missing.length).toBeGreaterThan(0);
});

test("a trace whose result differs from the recorded one is detected", async () => {
  const trace = {
    agents: 2,
    transactions: [
      { parents: [], agent: 0, patches: [[0, 0, "ab"]] as const },
      { parents: [], agent: 1, patches: [[0, 0, "cd"]] as const },
      { parents: [0, 1], agent: 0, patches: [[4, 0, "!"]] as const },
    ],
    endContent: "abcd!",
  };
  const report = await runTrace({ trace, program: honest, timeoutMs: 120_000 });
  const wrong = (endContent: string): string[] =>
    traceResult(report, { trace: { ...trace, endContent } })
      .checks.filter((check) => !check.good)
      .map((check) => check.name);
  expect(wrong("abcd!")).toEqual([]);
  expect(wrong("cdab!")).toEqual(["the text matches the recording"]);
});

test("folders: a copy beside the first and a folder put back converge", async () => {
  const result = await runFolders({ documents: 5, program: honest });
  expect(result.checks.filter((check) => !check.good)).toEqual([]);
});
