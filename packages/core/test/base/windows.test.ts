/** Runs the branches for Windows on this system. */
import childProcess from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { canWriteTo, lookAtFolder } from "../../src/backup/hand-over.ts";
import { removeSync } from "../../src/base/files/held-files.ts";
import { createDataFolder } from "../../src/base/files/private-file.ts";
import { shellQuote } from "../../src/base/errors/shell-quote.ts";
import { restrictAccess } from "../../src/base/files/windows-access.ts";
import { makeTemporaryFolder } from "../store/temporary-folder.ts";

beforeEach(() => void vi.spyOn(process, "platform", "get").mockReturnValue("win32"));
afterEach(() => void vi.restoreAllMocks());

test("removal on Windows follows no link, and reports a missing file unless it is forced", () => {
  const [kept, folder] = [makeTemporaryFolder(), path.join(makeTemporaryFolder(), "Köln")];
  fs.mkdirSync(path.join(folder, "inner"), { recursive: true });
  for (const parent of [kept, path.join(folder, "inner")]) fs.writeFileSync(path.join(parent, "file"), "");
  fs.symlinkSync(kept, path.join(folder, "link"));
  expect(() => removeSync(folder, { force: true })).toThrow(/EISDIR|EPERM|is a directory/);
  removeSync(folder, { recursive: true });
  expect([fs.existsSync(folder), fs.readdirSync(kept)]).toEqual([false, ["file"]]);
  removeSync(folder, { recursive: true, force: true });
  expect(() => removeSync(folder)).toThrow("ENOENT");
});

test.for([
  [
    "NTFS",
    ["EIGENTÜMERRECHTE", "NT-AUTORITÄT\\SYSTEM", "VORDEFINIERT\\Administratoren"].map((name) => `${name}:(F)`),
    0,
  ],
  ["exFAT", ["No permissions are set. All users have full control."], 1],
] as const)("restricting a file on %s warns only if no access list was stored", ([, lines, warnings]) => {
  vi.spyOn(childProcess, "execFileSync").mockReturnValue(`D:\\owner.key ${lines.join("\r\n")}\r\n`);
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  restrictAccess("owner.key", "file");
  expect(warn).toHaveBeenCalledTimes(warnings);
});

test("[WIN3] a data folder whose path is too long for SQLite is refused before it is created", () => {
  const parent = makeTemporaryFolder();
  expect(() => createDataFolder(path.join(parent, "a".repeat(220 - parent.length)))).toThrow("at most 220 characters");
  expect(fs.readdirSync(parent)).toEqual([]);
});

test.for([
  ["C:\\Köln\\", "C:\\Köln\\"],
  ["C:\\my data", '"C:\\my data"'],
  ["C:\\my data\\", '"C:\\my data\\\\"'],
  ["C:\\$it's", "'C:\\$it''s'"],
] as const)("a hint on Windows quotes %s as %s", ([text, quoted]) => {
  expect(shellQuote(text)).toBe(quoted);
});

test("a peer on Windows writes a backup directly only into a folder where it can create a file", () => {
  const seen = lookAtFolder(makeTemporaryFolder());
  expect([canWriteTo(seen), fs.readdirSync(seen.path)]).toEqual([true, []]);
  vi.spyOn(fs, "writeFileSync").mockImplementation(() => {
    throw new Error("EPERM");
  });
  expect(canWriteTo(seen)).toBe(false);
});
