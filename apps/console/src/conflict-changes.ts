/** A conflict as the peer lists it, and the differences that a decision about it makes. */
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

export function isRestorable({ word, unlisted }: Conflict): boolean {
  return word?.text !== null && unlisted === undefined;
}

/** Content that restoring inserts has no `current`, because it replaces nothing. */
export function changesOf(conflict: Conflict): Difference[] {
  const { kind, root, path, text, value, current, word, changes = [] } = conflict;
  const place = root === null ? [] : [root, ...(path ?? [])];
  if (word !== undefined) {
    const hasLine = current !== undefined && word.text !== null;
    return [
      hasLine ? { path: place, current, value } : { path: place, current: word.current, value: word.text ?? undefined },
    ];
  }
  const replaced = changes.flatMap((one) => differences(one.current, one.value, [one.root, ...one.path]));
  // The edits of a whole document are a list of parts, and `changes` covers only its maps and arrays.
  const parts = root === null && Array.isArray(value) ? (value as (Partial<Conflict> | null)[]) : [];
  const inserted = parts.flatMap((part) =>
    part?.root && !changes.some((one) => one.root === part.root)
      ? { path: [part.root, ...(part.path ?? [])], value: part.value }
      : [],
  );
  if (replaced.length + inserted.length > 0) return [...replaced, ...inserted];
  return [kind === "overwritten" && path !== null ? { path: place, current, value } : { path: place, value: text }];
}
