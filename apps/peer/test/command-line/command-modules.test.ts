/** Parts of the command that need no process: signals, exit codes and static files. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { mergeParts } from "../../src/commands/each-space.ts";
import { exitCodeFor, formatReport } from "../../src/commands/verify.ts";
import type { VerifyReport } from "../../src/control.ts";
import { readStaticFile } from "../../src/demo/playground-files.ts";
import { onStopSignal } from "../../src/signals.ts";

afterEach(() => vi.restoreAllMocks());

describe("signals", () => {
  test("[CLI10] the first signal starts a graceful shutdown, an immediate repeat is ignored, and a later one exits at once", async () => {
    const exit = vi.spyOn(process, "exit").mockImplementation(() => undefined as never);
    const clock = vi.spyOn(performance, "now").mockReturnValue(1_000);
    const atOnce = vi.fn<() => void>();
    const stop = onStopSignal(atOnce);
    process.emit("SIGINT", "SIGINT");
    expect(await stop.requested).toBe("SIGINT");
    clock.mockReturnValue(1_100);
    process.emit("SIGINT", "SIGINT");
    expect(exit).not.toHaveBeenCalled();
    clock.mockReturnValue(2_000);
    process.emit("SIGTERM", "SIGTERM");
    expect(atOnce).toHaveBeenCalledOnce();
    expect(exit).toHaveBeenCalledExactlyOnceWith(1);
    stop.release();
  });
});

describe("verify", () => {
  const reportOf = (
    equal: boolean,
    bad: string[],
    ...results: VerifyReport["peers"][number]["result"][]
  ): VerifyReport => ({
    equal,
    root: "",
    missing: [],
    local: { checked: 1, bad, past: { damaged: [], complete: true } },
    peers: results.map((result) => ({ peerId: "" as VerifyReport["peers"][number]["peerId"], result, documents: [] })),
  });

  test.each([
    ["all equal", reportOf(true, [], "equal", "equal"), 0],
    ["no peer linked", reportOf(true, []), 0],
    ["one different", reportOf(false, [], "equal", "different"), 3],
    ["one moving", reportOf(false, [], "moving"), 3],
    ["one different, one silent", reportOf(false, [], "unreachable", "different"), 3],
    ["one silent", reportOf(false, [], "equal", "unreachable"), 1],
    ["own rows damaged", reportOf(false, ["x"], "equal"), 1],
  ])("[CLI20] %s", (_title, report, code) => expect(exitCodeFor(report)).toBe(code));

  test("[CLI20] a check that the timeout has ended is not called sound, in whichever space", () => {
    const whole = reportOf(true, []);
    const cut = { ...whole, equal: false, local: { ...whole.local, checked: 100, unchecked: 300 } };
    expect(formatReport(whole, 30_000)).toContain("sound");
    const text = formatReport(cut, 30_000);
    expect(text).not.toContain("sound");
    expect(text).toContain("300 documents unchecked; run again with --timeout 6m");
    expect(mergeParts([{ value: whole }, { value: cut }]).local).toMatchObject({ checked: 101, unchecked: 300 });
  });
});

describe("static files", () => {
  test("only files inside the page's folder are served, and a folder gives its index", async () => {
    const folder = mkdtempSync(join(tmpdir(), "yarrow-page-"));
    const root = join(folder, "page");
    mkdirSync(join(root, "assets"), { recursive: true });
    writeFileSync(join(root, "index.html"), "<p>");
    writeFileSync(join(root, "assets", "a.js"), "1");
    writeFileSync(join(folder, "secret"), "x");
    expect(await readStaticFile(root, "/")).toMatchObject({ mediaType: "text/html; charset=utf-8", immutable: false });
    expect(await readStaticFile(root, "/assets/a.js")).toMatchObject({
      mediaType: "text/javascript; charset=utf-8",
      immutable: true,
    });
    for (const path of ["/../secret", "/assets/../../secret", "/assets", "/none", "/index.html\0"]) {
      expect(await readStaticFile(root, path), path).toBeUndefined();
    }
    rmSync(folder, { recursive: true });
  });
});
