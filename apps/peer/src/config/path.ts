/**
 * Parses file paths and lists of paths. Values from variables, unit files and configuration files have not been through
 * a shell, so they may still contain `~`, quotes and escaped spaces.
 */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, sep } from "node:path";
import { windowsPathProblem } from "@yarrow/core/command";
import type { Parsed } from "./parsed.ts";
import { unwrapped } from "./plain-text.ts";

/** A quoted item, or a run of characters without a list separator. */
const WORD = /"[^"]*"|'[^']*'|“[^”]*”|[^\s,;]+/g;
/** A key or a URL (`es256:…`, `https://…`), which never contains a space. */
const HAS_SCHEME = /^[a-z][a-z\d]+:/i;
/** The most words that one unquoted path in a list may have. This bounds the number of file system lookups. */
const PATH_WORDS_MAX = 32;

/**
 * Resolves the path that the user meant. A path that exists exactly as written is used unchanged, so that data in a
 * folder named `~` is found.
 */
export function parsePath(text: string): Parsed<string> {
  if (text !== "" && existsSync(text)) return { value: text };
  const path = unescapeSpaces(unwrapped(text));
  if (path === "") return { problem: "must name a file or folder" };
  if (path === "~" || path.startsWith("~/") || path.startsWith(`~${sep}`))
    return { value: join(homedir(), path.slice(1)) };
  if (path.startsWith("~"))
    return { problem: `"${path}": only a shell can expand another user's home folder; write the full path` };
  if (/^(?:\$\{?\w+\}?|%\w+%?)(?:[/\\]|$)/.test(path)) {
    return {
      problem: `"${path}" begins with a variable that was not expanded; write the full path, or ~ for the home folder`,
    };
  }
  if (path.startsWith("--")) return { problem: `"${path}" looks like an option; write ./${path} if you mean a path` };
  if (process.platform !== "win32" && /^[a-z]:[\\/]/i.test(path))
    return { problem: `"${path}" is a Windows path, which this system cannot use` };
  if (/^[a-z][a-z\d+.-]+:\/\//i.test(path)) return { problem: `"${path}" is a URL; write only the path` };
  const problem = process.platform === "win32" ? windowsPathProblem(path) : undefined;
  return problem === undefined ? { value: path } : { problem: `"${path}": ${problem}` };
}

/**
 * Splits a list of existing files, keys or URLs. Spaces, commas and semicolons separate items, but may also occur
 * within a path, so the file system decides: the longest run of words that names a file is one item. Words that
 * name nothing stay together up to the next comma or semicolon, so that the error shows the whole missing path.
 */
export function splitPaths(text: string): string[] {
  if (exists(text)) return [text];
  const bare = unwrapped(text);
  // In `"a b" "c d"` the outermost quotes are not a pair.
  const list = (/["'”][\s,;]+["'“]/.test(bare) ? text : bare).replace(/^\s*\[(.*)\]\s*$/s, "$1");
  const words = [...list.matchAll(WORD)].map(({ index, 0: word }) => ({ start: index, end: index + word.length }));
  const span = (first: number, last: number): string => list.slice(words[first]?.start, words[last]?.end);
  const isQuoted = (at: number): boolean => /^(?:".*"|'.*'|“.*”)$/s.test(span(at, at));
  /** The last word of the item that begins at `first`, or undefined if no file, key or quoted item begins there. */
  const endOfItem = (first: number): number | undefined => {
    if (isQuoted(first) || HAS_SCHEME.test(span(first, first))) return first;
    for (let last = Math.min(words.length, first + PATH_WORDS_MAX) - 1; last >= first; last--)
      if (exists(span(first, last))) return last;
    return undefined;
  };
  const items: string[] = [];
  for (let first = 0; first < words.length;) {
    let last = endOfItem(first);
    if (last === undefined) {
      last = first;
      const continues = (at: number): boolean => /^ +$/.test(list.slice(words[at - 1]?.end, words[at]?.start));
      while (last + 1 < words.length && continues(last + 1) && endOfItem(last + 1) === undefined) last++;
    }
    items.push(unwrapped(span(first, last)));
    first = last + 1;
  }
  return items.filter((item) => item !== "");
}

function exists(text: string): boolean {
  const parsed = parsePath(text);
  return "value" in parsed && existsSync(parsed.value);
}

/** Terminals write `my\ files` when a folder is dropped on them. On Windows a backslash separates folders instead. */
function unescapeSpaces(path: string): string {
  if (process.platform === "win32" || existsSync(path)) return path;
  const folder = dirname(path);
  return folder.includes("\\ ") && existsSync(folder) ? path : path.replaceAll("\\ ", " ");
}
