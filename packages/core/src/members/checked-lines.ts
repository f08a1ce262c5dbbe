/**
 * A checksum for the lines of a file that decides about access. It precedes them, so that it also reveals a lost end.
 * A stored file may have none.
 */
import zlib from "node:zlib";

export interface CheckedLines {
  /** The lines that the checksum covers. Undefined if there is no checksum. */
  readonly checked: readonly string[] | undefined;
  readonly rest: readonly string[];
}

export function withChecksum(lines: readonly string[]): string[] {
  return [checksumOf(lines), ...lines];
}

/** Returns undefined if the lines are damaged. */
export function checkLines(lines: readonly string[]): CheckedLines | undefined {
  const [first = "", ...others] = lines;
  const [, count] = /^check (\d+) /.exec(first) ?? [];
  if (count === undefined) return lines.some(isGarbled) ? undefined : { checked: undefined, rest: lines };
  const checked = others.slice(0, Number(count));
  return first === checksumOf(checked) ? { checked, rest: others.slice(checked.length) } : undefined;
}

/** Whether a text has zeros, other control characters than white space, or bytes that were not UTF-8. */
export function isGarbled(text: string): boolean {
  return /(?!\s)[\p{Cc}\uFFFD]/u.test(text);
}

function checksumOf(lines: readonly string[]): string {
  return `check ${lines.length} ${zlib.crc32(lines.join("\n"))}`;
}
