import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { watchProcessState } from "./process-state.ts";

const { structuredClone } = globalThis;
const home = process.cwd();
const forgotten = () => {};

test.each([
  [
    "a listener for SIGWINCH on process (forgotten)",
    () => process.on("SIGWINCH", forgotten),
    () => !process.listeners("SIGWINCH").includes(forgotten),
  ],
  [
    "a change to the environment variable FORGOTTEN",
    () => (process.env.FORGOTTEN = "1"),
    () => !("FORGOTTEN" in process.env),
  ],
  ["a change to the global forgotten", () => (globalThis.forgotten = 1), () => !("forgotten" in globalThis)],
  [
    "a change to the global structuredClone",
    () => (globalThis.structuredClone = forgotten),
    () => globalThis.structuredClone === structuredClone,
  ],
  ["a change to the process's directory", () => process.chdir(tmpdir()), () => process.cwd() === home],
  ["a change to stdout's columns", () => (process.stdout.columns = 7), () => process.stdout.columns !== 7],
])("reports and undoes %s", async (leak, cause, isUndone) => {
  const restore = watchProcessState();
  cause();
  expect([await restore(), isUndone()]).toEqual([[leak], true]);
});

test("reports an interval timer that still runs, with the line that started it", async () => {
  const restore = watchProcessState(0);
  clearInterval(setInterval(forgotten, 1_000));
  const timer = setInterval(forgotten, 1_000).unref();
  onTestFinished(() => clearInterval(timer));
  expect(await restore()).toEqual([expect.stringMatching(/^an interval timer .*process-state\.test\.ts\S*:\d+/)]);
});
