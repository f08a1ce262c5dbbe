/**
 * Compares two plain texts that differ too much for a minimal diff, exactly as releases up to 0.5.0 do. A write's client
 * id is derived from its edit, so a request that such a release also gets must make the same edit here.
 */
import { diffLines } from "diff";
import { COMPARED_LINES_MAX, LINE_EDITS_MAX } from "../thresholds.ts";

export interface Piece {
  readonly value: string;
  readonly added?: boolean;
  readonly removed?: boolean;
}

/** Neither text is empty. */
export function compareLines(before: string, after: string): readonly Piece[] {
  const hasFewLines = [before, after].every((text) => text.split("\n", COMPARED_LINES_MAX).length < COMPARED_LINES_MAX);
  const pieces = hasFewLines ? diffLines(before, after, { maxEditLength: LINE_EDITS_MAX }) : undefined;
  return (
    pieces ?? [
      { value: before, removed: true },
      { value: after, added: true },
    ]
  );
}
