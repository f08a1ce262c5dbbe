/**
 * Finds the assertions of a release's tests that have been changed or removed since. The corpus misses most behaviour, and
 * a test that was adapted to new code is often the only sign of a break.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "@yarrow/testing/run";

/** Source text by path. */
type Files = ReadonlyMap<string, string>;

interface Assertion {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

const root = fileURLToPath(new URL("../../../..", import.meta.url));
const TESTS = ["*/test/*.ts", "*/test/*.tsx", "apps/acceptance/*.ts"];

/** Compares a commit with the working tree. */
export async function assertionsChangedSince(commit: string): Promise<string[]> {
  const list = async (...command: string[]): Promise<string[]> =>
    (await run(["git", ...command, "-z", "--", ...TESTS], root)).split("\0").filter(Boolean);
  const diff = ["diff", "--name-only", "--no-renames", commit];
  const before = new Map<string, string>();
  for (const file of await list(...diff, "--diff-filter=DM"))
    before.set(file, await run(["git", "show", `${commit}:${file}`], root));
  const after = new Map<string, string>();
  for (const file of [...(await list(...diff)), ...(await list("ls-files", "--others", "--exclude-standard"))])
    if (existsSync(join(root, file))) after.set(file, readFileSync(join(root, file), "utf8"));
  return changedAssertions(before, after);
}

/** Each as `FILE:LINE: TEXT`, with its earlier place. One that was only moved or formatted has not changed. */
export function changedAssertions(before: Files, after: Files): string[] {
  const present = Map.groupBy(assertionsIn(after), keyOf);
  const take = (assertion: Assertion, fits: (other: Assertion) => boolean): boolean => {
    const equal = present.get(keyOf(assertion)) ?? [];
    const index = equal.findIndex(fits);
    if (index >= 0) equal.splice(index, 1);
    return index >= 0;
  };
  const gone = assertionsIn(before).filter((one) => !take(one, ({ file }) => file === one.file));
  return gone.filter((one) => !take(one, () => true)).map(({ file, line, text }) => `${file}:${line}: ${text}`);
}

function assertionsIn(files: Files): Assertion[] {
  return [...files].flatMap(([file, source]) => {
    const lines = source.split("\n");
    const starts = [...lines.keys()].filter((at) => /\bexpect\w*(?:[.(]|$)|\buntil\(/.test(lines[at]!));
    return starts.map((at) => ({ file, line: at + 1, text: statementAt(lines, at) }));
  });
}

/** The code is formatted, so a statement continues on lines that are indented further or that close its brackets. */
function statementAt(lines: readonly string[], start: number): string {
  const continues = new RegExp(`^ {${lines[start]!.search(/\S/)}}[ )\\]}]`);
  let end = start + 1;
  while (continues.test(lines[end] ?? "")) end++;
  return lines
    .slice(start, end)
    .map((line) => line.trim())
    .join(" ");
}

function keyOf({ text }: Assertion): string {
  return text.replaceAll(/,?\s*([()[\]{}.])\s*/g, "$1");
}
