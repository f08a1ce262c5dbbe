/** Which conflicts a caller can see. */
import { YarrowError } from "@yarrow/protocol";
import type { Conflict } from "../../api/conflicts.ts";

export interface Viewer {
  readonly user: string | undefined;
  readonly history?: boolean | undefined;
}

interface Owned extends Pick<Conflict, "by"> {
  readonly word?: unknown;
  readonly unlisted?: number | undefined;
}

/** A user without `history` sees their own, and that a word is disputed. */
export function visibleTo<One extends Owned>(viewer: Viewer, conflicts: readonly One[]): One[] {
  return conflicts.filter(
    ({ by, word, unlisted }) => viewer.history !== false || by === viewer.user || (word ?? unlisted) !== undefined,
  );
}

/** A sender's state only claims which characters it has seen, so even a user's own side of a word may not be for them. */
export function maySeeWord(viewer: Viewer, quotes: readonly (string | null)[]): boolean {
  return viewer.history !== false || quotes.every((user) => user === viewer.user);
}

/** Leaves out what other users have written and is deleted, if the viewer lacks `history`. */
export function withoutRemoved(viewer: Viewer, conflict: Conflict): Conflict {
  if (viewer.history !== false) return conflict;
  const { changes = [], ...rest } = conflict;
  const { word } = conflict;
  if (word !== undefined) {
    const by = conflict.by === viewer.user ? conflict.by : null;
    if (maySeeWord(viewer, word.quotes)) return { ...conflict, by };
    return { ...rest, by, value: null, text: "", word: { ...word, text: null, quotes: [] } };
  }
  // The `changes` that bring back a removed object have its other fields.
  const isOwn = changes.every(({ path }) => conflict.path?.every((at, depth) => path[depth] === at) ?? true);
  return isOwn ? conflict : rest;
}

export function conflictNotFound(name: string, id: unknown): YarrowError {
  const shown = JSON.stringify(String(id).slice(0, 40));
  return new YarrowError(
    "YARROW_CONFLICT_NOT_FOUND",
    `${name} has no open conflict with the id ${shown} on this peer`,
    {
      hint: "List the document's conflicts to get their ids. Another user may have restored or dismissed it.",
    },
  );
}
