/** Decides which compiler errors in the examples of the previous manual are faults. */
import type { Break } from "./broken-examples.ts";

export interface Evidence {
  /** The errors against the previous release, each after the `PAGE:LINE` of its example. */
  readonly before: readonly string[];
  /** The errors against the working tree. */
  readonly after: readonly string[];
  readonly breaks: readonly Break[];
  /** The part of the changelog that is newer than the previous release. */
  readonly changes: string;
}

const EXAMPLE = /^\S+\.md:\d+(?= )/;
/** The projects do not install it. */
const HOCUSPOCUS = /'@hocuspocus/;

/** Returns a line for each fault. */
export function judgeExamples({ before, after, breaks, changes }: Evidence): string[] {
  // An error outside the examples can keep the compiler from checking anything.
  const faults = [...before, ...after].filter((error) => !EXAMPLE.test(error) && !HOCUSPOCUS.test(error));

  // Most examples are fragments that a strict compiler rejects in any release, so only new errors count.
  const known = new Set(before.map(placeOf));
  const added = after.filter((error) => EXAMPLE.test(error) && !known.has(placeOf(error)));
  const broken = new Set(added.map(exampleOf));
  const listed = new Set(breaks.flatMap(({ examples }) => examples));
  faults.push(...added.filter((error) => !listed.has(exampleOf(error))));
  for (const example of listed)
    if (!broken.has(example)) faults.push(`${example} is listed as broken, but has no new error`);

  const oldForms = changes.match(/(?<=^\|)(?:\\\||[^|\n])+/gm) ?? [];
  for (const { oldForm } of breaks) {
    const hasRow = oldForm.trim() !== "" && oldForms.some((cell) => cell.includes(oldForm));
    if (!hasRow) faults.push(`the changelog's table of breaks has no row whose old form contains "${oldForm}"`);
  }
  return faults;
}

function exampleOf(error: string): string {
  return EXAMPLE.exec(error)![0];
}

/** The rest of a message names types and paths, which may change. */
function placeOf(error: string): string {
  return error.split(/(?<=error TS\d+):/)[0]!;
}
