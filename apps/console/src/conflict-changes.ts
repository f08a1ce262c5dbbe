/** A conflict as the peer lists it, and the differences that a decision about it makes. */
import { readableNodes } from "./rich-text.ts";
import { differences } from "./values.ts";
import type { Difference, Path } from "./values.ts";

export interface Conflict {
  readonly id: string;
  readonly name: string;
  readonly kind: "overwritten" | "orphaned" | "deleted";
  readonly root: string | null;
  readonly path: Path | null;
  readonly text: string;
  readonly value: unknown;
  readonly current?: unknown;
  readonly changes?: readonly (Difference & { readonly root: string })[];
  readonly word?: { readonly group: string; readonly text: string | null; readonly current: string };
  readonly unlisted?: number;
  readonly by: string | null;
  readonly at: string;
}

/** The kinds that the console tells apart, with their labels. */
export const KIND_LABELS = {
  overwritten: "overwritten",
  disputed: "disputed text",
  orphaned: "part removed",
  deleted: "document deleted",
} as const;

export function kindOf({ kind, word, unlisted }: Conflict): keyof typeof KIND_LABELS {
  return (word ?? unlisted) === undefined ? kind : "disputed";
}

export function isRestorable({ word, unlisted }: Conflict): boolean {
  return word?.text !== null && unlisted === undefined;
}

/** Content that restoring inserts has no `current`, because it replaces nothing. */
export function changesOf(conflict: Conflict): Difference[] {
  const { kind, root, path, text, value, current, word, changes = [] } = conflict;
  if (word !== undefined) {
    const hasLine = current !== undefined && word.text !== null;
    const sides = hasLine ? { current, value } : { current: word.current, value: word.text ?? undefined };
    return [{ path: placeOfText(conflict), ...sides }];
  }
  const replaced = changes.flatMap((one) => differences(one.current, readable(one), [one.root, ...one.path]));
  // The edits of a whole document are a list of parts, and `changes` covers only its maps and arrays.
  const parts = root === null && Array.isArray(value) ? (value as (Partial<Conflict> | null)[]) : [];
  const inserted = parts.flatMap((part) =>
    part?.root && !changes.some((one) => one.root === part.root)
      ? { path: placeOfText(part), value: readable(part) }
      : [],
  );
  if (replaced.length + inserted.length > 0) return [...replaced, ...inserted];
  if (root === null && Array.isArray(value) && value.length === 0 && text === "") return [];
  if (kind !== "overwritten" || path === null)
    return [{ path: placeOfText(conflict), value: readableNodes(value) ?? text }];
  return [{ path: root === null ? [] : [root, ...path], current, value: readable(conflict) }];
}

/** The peer lists current rich text as a string. If it lists nodes, the application stores them as plain JSON. */
function readable({ current, value }: Pick<Difference, "current" | "value">): unknown {
  return typeof current === "object" ? value : (readableNodes(value) ?? value);
}

/** The last indexes of a path into a text count the nodes of an editor, which a reader does not see. */
function placeOfText({ root, path }: Partial<Conflict>): Path {
  const place = typeof root === "string" ? [root, ...(path ?? [])] : [];
  return place.slice(0, place.findLastIndex((key) => typeof key === "string") + 1);
}
