/**
 * Checks that the documentation and the tests agree. Every error code must have a heading in the reference and appear
 * in a test. Every SPEC rule must be named in a test title, and every id in a test title must be a SPEC rule.
 *
 * A rule of the specification is one list item of docs/internals/SPEC.md: `- **REL3** One sentence.` Its indented lines count
 * towards its length.
 */
import type { Node } from "oxc-parser";
import { visit } from "./workspace.ts";
import type { Module, Rule, Violation, Workspace } from "./workspace.ts";

const ERRORS = "packages/protocol/src/error.ts";
const REFERENCE = "docs/reference/errors.md";
const SPEC = "docs/internals/SPEC.md";

const RULE_WORDS_MAX = 80;

const RULE_LINE = /^- \*\*([A-Z]{2,5}\d+)\*\* \S/;
/** Matches a rule that is written in the wrong format. */
const STRAY_RULE_LINE = /^(?:[-*] )?(?:\*\*)?([A-Z]{2,5}-?\d+)(?:\*\*|:)/;
const TITLE_IDS = /\[((?:[A-Z]{2,5}\d+)(?:, ?[A-Z]{2,5}\d+)*)\]/g;

export const errorCodes: Rule = (workspace) => {
  const codes = new Set(workspace.files.get(ERRORS)?.match(/YARROW_[A-Z_]+/g) ?? []);
  if (codes.size === 0) return [{ rule: "error codes", where: ERRORS, message: "declares no error code" }];
  const headings = new Set(workspace.files.get(REFERENCE)?.match(/(?<=^### )YARROW_[A-Z_]+$/gm) ?? []);
  const tests = [...workspace.modules.values()].filter(isTest);
  const violations: Violation[] = [];
  const report = (message: string): void => void violations.push({ rule: "error codes", where: REFERENCE, message });
  for (const code of codes) {
    if (!headings.has(code)) report(`has no heading "### ${code}"`);
    if (!tests.some(({ text }) => new RegExp(`\\b${code}\\b`).test(text))) report(`${code} occurs in no test`);
  }
  for (const heading of headings) if (!codes.has(heading)) report(`${heading} is not an error code`);
  return violations;
};

export const spec: Rule = (workspace) => {
  const { rules, violations } = readSpec(workspace);
  const used = new Map<string, string>();
  for (const module of workspace.modules.values()) {
    if (!isTest(module)) continue;
    for (const { id, where } of titleIds(module)) used.set(id, where);
  }
  const report = (where: string, message: string): void => void violations.push({ rule: "spec", where, message });
  if (!workspace.files.has(SPEC)) report(SPEC, "is missing");
  for (const [id, where] of rules) if (!used.has(id)) report(where, `no test has [${id}] in its title`);
  for (const [id, where] of used) if (!rules.has(id)) report(where, `[${id}] is not a rule of the specification`);
  return violations;
};

function readSpec(workspace: Workspace): { rules: Map<string, string>; violations: Violation[] } {
  const rules = new Map<string, string>();
  const violations: Violation[] = [];
  const lines = (workspace.files.get(SPEC) ?? "").split("\n");
  for (const [index, line] of lines.entries()) {
    const where = `${SPEC}:${index + 1}`;
    const id = RULE_LINE.exec(line)?.[1];
    const stray = STRAY_RULE_LINE.exec(line)?.[1];
    if (id === undefined && stray !== undefined) {
      violations.push({ rule: "spec", where, message: `write the rule as "- **${stray.replace("-", "")}** …"` });
    }
    if (id === undefined) continue;
    const first = rules.get(id);
    if (first !== undefined) violations.push({ rule: "spec", where, message: `${id} is already defined at ${first}` });
    rules.set(id, where);
    const words = countWords(lines, index);
    if (words > RULE_WORDS_MAX) {
      const message = `${id} has ${words} words; split it into rules of at most ${RULE_WORDS_MAX}`;
      violations.push({ rule: "spec", where, message });
    }
  }
  return { rules, violations };
}

/** Counts the words of the rule that begins at line `start`, without its id and the list markers. */
function countWords(lines: readonly string[], start: number): number {
  let end = start + 1;
  while (lines[end]?.startsWith(" ")) end++;
  const words = lines.slice(start, end).flatMap((line) => line.match(/\S+/g) ?? []);
  return words.filter((word) => word !== "-").length - 1;
}

/** The SPEC ids in a module's test titles: the first argument of `test(…)`, `describe.each(…)(…)` and so on. */
function titleIds(module: Module): { id: string; where: string }[] {
  const found: { id: string; where: string }[] = [];
  visit(module.program, (node) => {
    if (node.type !== "CallExpression" || !["test", "it", "describe"].includes(rootName(node.callee))) return;
    const where = `${module.path}:${module.lineOf(node.start)}`;
    for (const [, ids = ""] of titleOf(node.arguments[0]).matchAll(TITLE_IDS)) {
      for (const id of ids.split(/, ?/)) found.push({ id, where });
    }
  });
  return found;
}

function titleOf(node: Node | undefined): string {
  if (node?.type === "Literal" && typeof node.value === "string") return node.value;
  if (node?.type === "TemplateLiteral") return node.quasis.map((quasi) => quasi.value.raw).join("…");
  return "";
}

/** Returns `test` for `test`, `test.each(rows)` and `test.for(rows)`. */
function rootName(callee: Node): string {
  if (callee.type === "Identifier") return callee.name;
  if (callee.type === "MemberExpression") return rootName(callee.object);
  return callee.type === "CallExpression" ? rootName(callee.callee) : "";
}

function isTest({ path }: Module): boolean {
  return /^(?:packages|apps)\/[^/]+\/(?:deploy\/|notes\/)?test\/|^apps\/acceptance\//.test(path);
}
