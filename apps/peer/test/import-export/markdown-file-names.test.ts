/** The paths of exported Markdown files. */
import { windowsPathProblem } from "@yarrow/core/command";
import { expect, test } from "vitest";
import { collisionKey, entryOf, partOf } from "../../src/transfer/markdown/file-names.ts";
import { isStray } from "../../src/transfer/read-import.ts";

test.each([
  ["Übersicht – 2026", "Übersicht – 2026.md", "Übersicht – 2026"],
  ["100% done", "100% done.md", "100% done"],
  ["a%20b", "a%20b.md", "a%20b"],
  ["in%2Fout", "in%2Fout.md", "in%2Fout"],
  ["What? A: B", "What%3F A%3A B.md", "What%3F A%3A B"],
  ["a%3F", "a%253F.md", "a%253F"],
  ["back\\slash", "back%5Cslash.md", "back%5Cslash"],
  ["Etc.", "Etc..md", "Etc%2E"],
  ["..", "%2E..md", "%2E%2E"],
  [".git", "%2Egit.md", "%2Egit"],
  ["CON", "%43ON.md", "%43ON"],
  ["nul.txt", "%6Eul.txt.md", "%6Eul.txt"],
  ["e\u0301", "e%CC%81.md", "e%CC%81"],
  ["", "%~1.md", "%~1"],
  ["a%~2", "a%25~2.md", "a%25~2"],
])("[MOV21] %j is the file %j and the folder %j", (part, file, folder) => {
  expect([entryOf(part, ".md", 1), entryOf(part, "", 1)]).toEqual([file, folder]);
});

test("[MOV21] every short name has an entry that is safe on all systems, and that is read back as the name", () => {
  const pieces = ["", ".", " ", "%", "3F", "25", "~", "2", "?", "\\", "\n", "\u0301", "é", "con", "__MACOSX", ".md"];
  const parts = new Set(pieces.flatMap((a) => pieces.flatMap((b) => pieces.map((c) => a + b + c))));
  const wrong = [];
  for (const part of parts)
    for (const extension of [".md", ""])
      for (const number of [1, 2]) {
        const entry = entryOf(part, extension, number);
        const isUnsafe = /^\.|[\\/\p{Cc}]/u.test(entry) || windowsPathProblem(entry) !== undefined || isStray(entry);
        const read = [entry, entry.normalize("NFD")].map((one) => partOf(one, extension === "" ? "folder" : "file"));
        if (isUnsafe || read.some((one) => one !== part)) wrong.push({ part, entry, read });
      }
  expect(wrong).toEqual([]);
});

test.each([
  ["Plan", "plan"],
  ["Straße", "STRASSE"],
  ["é", "e\u0301"],
  ["ab", "a\u200cb"],
  ["\u212a", "k"],
])("[MOV21] %j and %j count as the same entry", (one, other) => {
  expect(collisionKey(one)).toBe(collisionKey(other));
});
