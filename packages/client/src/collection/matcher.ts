/** The peer's own matcher. The published package has a bundle of it in place of this file. */
import { matcherOf, parseWhere } from "@yarrow/content/where";
import { inferKind } from "@yarrow/replica/content";
import type * as Y from "yjs";

/** Throws the result of `invalid`. The conditions are in a canonical form. */
export function compile(
  where: unknown,
  invalid: (message: string, hint?: string) => Error,
): { conditions: string[]; matches: (value: object) => boolean } {
  // The page may change its object afterwards.
  const conditions = parseWhere(where, invalid)
    .map((condition) => JSON.stringify(condition))
    .sort();
  return { conditions, matches: matcherOf(JSON.parse(`[${conditions.join()}]`) as ReturnType<typeof parseWhere>) };
}

export function hasJsonRoot(doc: Y.Doc, name: string): boolean {
  const root = doc.share.get(name);
  const kind = root && inferKind(root);
  return kind === "map" || kind === "array";
}
