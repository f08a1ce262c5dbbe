/**
 * The command line run in the process of the test: what is said does not depend on a process of its own, and there are many cases. That
 * a command also ends its process, and with which code, is proved with `run`, once for each.
 */
import { vi } from "vitest";
import { runCommandLine } from "../../src/main.ts";
import type { Outcome } from "./command.ts";

/** One command at a time; what the test itself prints meanwhile counts as said. */
export async function say(words: readonly string[]): Promise<Outcome> {
  const said = { stdout: "", stderr: "" };
  const spies = (["stdout", "stderr"] as const).map((name) =>
    vi.spyOn(process[name], "write").mockImplementation((chunk, ...rest) => {
      said[name] += String(chunk);
      for (const done of rest) if (typeof done === "function") done();
      return true;
    }),
  );
  const bringBackColours = takeColoursAway();
  const removeListeners = watchLifetimeListeners();
  try {
    return { code: await runCommandLine(words), ...said };
  } finally {
    removeListeners();
    bringBackColours();
    for (const spy of spies) spy.mockRestore();
  }
}

/** The command line keeps these listeners until its process exits. The returned function removes them. */
function watchLifetimeListeners(): () => void {
  const list = () => [
    ...process.listeners("SIGHUP").map((listener) => [process, "SIGHUP", listener]),
    ...process.stdout.listeners("error").map((listener) => [process.stdout, "error", listener]),
    ...process.stderr.listeners("error").map((listener) => [process.stderr, "error", listener]),
  ];
  const before = new Set(list().map(([, , listener]) => listener));
  return () => {
    for (const [emitter, event, listener] of list()) if (!before.has(listener)) emitter.off(event, listener);
  };
}

/** Other variables that a test has set stay as they are. */
function takeColoursAway(): () => void {
  const before = ["NO_COLOR", "FORCE_COLOR"].map((name) => [name, process.env[name]] as const);
  process.env["NO_COLOR"] = "1";
  delete process.env["FORCE_COLOR"];
  return () => {
    for (const [name, value] of before) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
  };
}
