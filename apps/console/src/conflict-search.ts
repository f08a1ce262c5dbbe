/** Finds one page of the conflicts of several spaces. The peer pages by document and has no filter, so this scans. */
import { ApiError, ask } from "./api.ts";
import { changesOf, kindOf } from "./conflict-changes.ts";
import type { Conflict } from "./conflict-changes.ts";
import { CARDS_MAX } from "./conflict-list.ts";
import { printable } from "./format.ts";
import type { ConflictSelection } from "./location.ts";
import { fold, isIn, wordsOf } from "./search-words.ts";
import type { Word } from "./search-words.ts";
import { formatPlace, keysAndValuesOf } from "./values.ts";

export interface ConflictPage {
  readonly conflicts: readonly Conflict[];
  /** The matches that were counted, including those on other pages. */
  readonly matches: number;
  /** Whether all conflicts were read, so that there are no further matches. */
  readonly isComplete: boolean;
  /** Sentences about the documents and spaces whose conflicts may be missing. */
  readonly failures: readonly string[];
}

interface Listed {
  readonly conflicts: readonly Conflict[];
  readonly next: string | null;
  readonly unreadable?: readonly string[];
}

const DOCUMENTS_PER_REQUEST = 500;
/** Once its page is full, a filter reads on only this far to count its matches. */
const COUNTED_MAX = 5_000;

export function isFiltered({ search, kind }: ConflictSelection): boolean {
  return search.trim() !== "" || kind !== "";
}

export async function findConflicts(
  spaces: readonly (string | undefined)[],
  selection: ConflictSelection,
  signal: AbortSignal,
): Promise<ConflictPage> {
  const words = wordsOf(selection.search);
  const start = skippedOf(selection);
  const end = start + CARDS_MAX;
  // The status has the number of all conflicts, so without a filter one more than the page is enough.
  const limit = isFiltered(selection) ? DOCUMENTS_PER_REQUEST : Math.min(DOCUMENTS_PER_REQUEST, end + 1);
  const countedMax = isFiltered(selection) ? COUNTED_MAX : 0;
  const conflicts: Conflict[] = [];
  const failures: string[] = [];
  let matches = 0;
  let scanned = 0;
  for (const space of spaces) {
    let after: string | null = "";
    while (after !== null) {
      if (matches > end && scanned >= countedMax) return { conflicts, matches, isComplete: false, failures };
      const query = { space, after: after || undefined, limit };
      const listed: Listed = await ask<Listed>("conflicts", { query, signal }).catch((error: unknown) => {
        // One space that is still starting must not hide the others.
        if (!(error instanceof ApiError) || spaces.length === 1) throw error;
        failures.push(`The conflicts of ${space} are missing. ${error.message}`);
        return { conflicts: [], next: null };
      });
      const found = listed.conflicts.filter((conflict) => isMatch(conflict, selection.kind, words));
      conflicts.push(...found.slice(Math.max(0, start - matches), Math.max(0, end - matches)));
      for (const name of listed.unreadable ?? [])
        failures.push(`The peer cannot read all conflicts of ${printable(name)}.`);
      matches += found.length;
      scanned += listed.conflicts.length;
      after = listed.next;
    }
  }
  return { conflicts, matches, isComplete: true, failures };
}

/** The URL may have any text here. */
export function skippedOf({ skipped }: ConflictSelection): number {
  return /^\d{1,9}$/.test(skipped) ? Number(skipped) : 0;
}

function isMatch(conflict: Conflict, kind: string, words: readonly Word[]): boolean {
  if (kind !== "" && kindOf(conflict) !== kind) return false;
  if (words.length === 0) return true;
  const changes = changesOf(conflict).map(({ path, current, value }) => [formatPlace(path), current, value]);
  const folded = fold(keysAndValuesOf([conflict.name, conflict.by, changes]).join("\n"));
  return words.every((word) => isIn(folded, word));
}
