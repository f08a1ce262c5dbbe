import type { WriteStream } from "node:tty";
import { YarrowError } from "@yarrow/core/command";
import { describe, expect, test } from "vitest";
import { parseInstant } from "../../src/config/instant.ts";
import { describeFailure, MultilineError } from "../../src/failure.ts";
import { formatLine } from "../../src/log.ts";
import { printable } from "../../src/terminal/paint.ts";
import { count, formatBytes, formatDuration, formatInstant } from "../../src/terminal/quantity.ts";
import { createScreen } from "../../src/terminal/screen.ts";
import { formatTable } from "../../src/terminal/table.ts";

describe("text", () => {
  test("control characters, line ends and marks of direction become escapes, all else stays", () => {
    expect(printable("a\u001b[2Jb\r\n\u202ec\u0085")).toBe("a\\u{1b}[2Jb\\u{d}\\u{a}\\u{202e}c\\u{85}");
    expect(printable("Zoë 🌾 田 ‑ ok")).toBe("Zoë 🌾 田 ‑ ok");
  });

  test("[CLI780] a name cannot add a line to an error, to its hint or to its stack", () => {
    const name = "a\nforged\u001b[2J";
    for (const [error, lineCount] of [
      [new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `there is no ${name}`, { hint: `Create ${name}.` }), 2],
      [new MultilineError("YARROW_CONFIG_INVALID", ["2 problems:", `  - ${name}`, `  - ${name}`]), 3],
      [new Error(`cannot open ${name}`, { cause: new Error(name) }), 2],
    ]) {
      const text = describeFailure(error, false);
      expect(text).toContain("a\\u{a}forged\\u{1b}[2J");
      expect(text.trimEnd().split("\n")).toHaveLength(lineCount);
      expect(describeFailure(error, true)).not.toMatch(/^forged/m);
    }
  });

  test("a line of the log for people cannot be broken by what it tells", () => {
    const json = JSON.stringify({
      level: "warn",
      time: "2026-01-02T03:04:05.678Z",
      pid: 7,
      msg: "x\ny",
      name: "\u001b[31m",
      ms: 5,
    });
    expect(formatLine(json)).toBe("03:04:05.678 warn  x\\u{a}y name=\\u{1b}[31m ms=5\n");
  });
});

test("[CLI34] a time that is shown means the same when it is typed again, on a machine in any zone", async () => {
  const at = new Date("2026-11-23T14:30:05Z");
  expect(formatInstant(at)).toBe("2026-11-23 14:30:05Z");
  expect(await parseInstant(formatInstant(at), Date.now())).toEqual({ value: at.getTime() });
});

describe("tables", () => {
  test("[CLI13] columns stand under their titles, numbers on the right, wide characters counted as two", () => {
    const table = formatTable(
      [{ title: "NAME" }, { title: "SIZE", align: "right" }],
      [
        ["田んぼ", "7"],
        ["a", "1,024"],
      ],
    );
    expect(table.split("\n")).toEqual(["NAME     SIZE", "田んぼ      7", "a       1,024"]);
    const widths = { "「メモ」、": 10, "e\u0301": 1, "🇨🇿": 2, "👩‍🌾": 2, "\u001b[31mx\u001b[39m": 1 };
    for (const [cell, width] of Object.entries(widths))
      expect(formatTable([{ title: "", align: "right" }], [["-".repeat(10)], [cell]]).split("\n")[2]).toBe(
        " ".repeat(10 - width) + cell,
      );
  });

  test.each([
    [0, "0 B"],
    [999, "999 B"],
    [1_000, "1.0 KiB"],
    [10_240, "10 KiB"],
    [1_500_000, "1.4 MiB"],
    [5 * 1024 ** 4, "5.0 TiB"],
  ])("[CLI13] %d bytes read %s", (bytes, text) => expect(formatBytes(bytes)).toBe(text));

  test.each([
    [0.42, "0.4 ms"],
    [38.4, "38 ms"],
    [2_500, "2.5 s"],
    [240_000, "4 min"],
    [10_800_000, "3 h"],
    [1_036_800_000, "12 d"],
  ])("[CLI13] %d ms read %s", (ms, text) => expect(formatDuration(ms)).toBe(text));

  test("[CLI13] one is singular", () => {
    expect([0, 1, 1_234].map((value) => count(value, "document"))).toEqual([
      "0 documents",
      "1 document",
      "1,234 documents",
    ]);
  });
});

describe("the screen", () => {
  function fakeTerminal(rows: number, columns: number): { stream: WriteStream; written: string[] } {
    const written: string[] = [];
    const stream = { isTTY: true, rows, columns, write: (chunk: string) => written.push(chunk) > 0 };
    return { stream: stream as unknown as WriteStream, written };
  }

  test("[CLI14] on a terminal a frame replaces the one before, counting the rows of long lines, and the cursor comes back", () => {
    const { stream, written } = fakeTerminal(10, 10);
    const screen = createScreen(stream);
    screen.show("short\nlonger than ten");
    screen.show("short");
    screen.close();
    expect(written).toEqual([
      "\u001b[?25l\rshort\u001b[K\nlonger than ten\u001b[K\n\u001b[J",
      "\u001b[3A\rshort\u001b[K\n\u001b[J",
      "\r\u001b[K\u001b[?25h",
    ]);
  });

  test("[CLI14] a frame higher than the terminal is cut, so that it can be replaced", () => {
    const { stream, written } = fakeTerminal(3, 80);
    createScreen(stream).show("1\n2\n3\n4");
    expect(written[0]).toBe("\u001b[?25l\r1\u001b[K\n2\u001b[K\n\u001b[J");
  });
});
