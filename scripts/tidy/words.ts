/** Checks every text file for unfinished-work markers and machine-specific paths. */
import type { Rule, Violation } from "./workspace.ts";

interface Banned {
  readonly pattern: RegExp;
  readonly reason: string;
}

const BANNED: readonly Banned[] = [
  { pattern: /\b(?:TODO|FIXME|XXX|HACK)\b/, reason: "unfinished work belongs in an issue, not in a comment" },
  { pattern: /(?<![\w.])\/(?:work|home|root|Users)\/[a-z]/, reason: "machine-specific path" },
  { pattern: /\/tmp\/(?:research|team)\b/, reason: "machine-specific path" },
  { pattern: /\bshared\/(?:design|data|notes|prototypes)\b/, reason: "refers to files outside the repository" },
];

/** This rule and its test have to contain the banned words. */
export const EXEMPT_FROM_WORDS = ["scripts/tidy/words.ts", "scripts/test/tidy.test.ts"];

export const words: Rule = (workspace) => {
  const violations: Violation[] = [];
  for (const [path, text] of workspace.files) {
    if (EXEMPT_FROM_WORDS.includes(path)) continue;
    for (const [index, line] of text.split("\n").entries()) {
      for (const { pattern, reason } of BANNED) {
        const found = pattern.exec(line)?.[0];
        if (found === undefined) continue;
        violations.push({ rule: "words", where: `${path}:${index + 1}`, message: `"${found}": ${reason}` });
      }
    }
  }
  return violations;
};
