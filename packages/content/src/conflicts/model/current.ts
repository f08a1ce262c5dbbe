/** Reads what a document has at the place of a conflict now. */
import { inferKind, nestedKind, rootValue } from "@yarrow/replica/content";
import * as Y from "yjs";
import { CONFLICT_VALUE_CHARACTERS_MAX } from "../../limits.ts";
import type { SharedType } from "../../model/items.ts";
import type { HiddenContent } from "./assemble.ts";
import { visibleTextIn } from "./clues.ts";
import type { Path } from "./finding.ts";
import { entryOf, locate, stepsOf } from "./locate.ts";
import type { ElementsById } from "./locate.ts";
import { jsonOf } from "./render.ts";

export interface Current {
  /** With the indexes that the elements have now. */
  readonly path?: Path;
  /** Absent if nothing is there, or if it is too large. Rich text is plain text. */
  readonly current?: unknown;
}

/** Many conflicts can share one large container, which the returned function reads once. */
export function currentIn(doc: Y.Doc): (conflict: HiddenContent) => Current {
  const shown = new Map<unknown, Current>();
  const known: ElementsById = new Map();
  return (conflict) => {
    const { place, key } = conflict;
    const root = place.root === null || place.route === null ? undefined : doc.share.get(place.root);
    if (root === undefined) return {};
    const { parent, plain, gone, path: above } = locate(root, stepsOf(conflict), known);
    const path = key === null ? above : [...above, place.field?.path.at(-1) ?? key];
    const holder = plain.at(-1)?.value ?? parent;
    const value = key === null ? holder : entryOf(holder, key)?.value;
    if (gone.length > 0 || value === undefined) return { path };
    if (!shown.has(value)) {
      const current = jsonOfStored(value);
      shown.set(value, JSON.stringify(current).length > CONFLICT_VALUE_CHARACTERS_MAX ? {} : { current });
    }
    return { path, ...shown.get(value) };
  };
}

export function jsonOfStored(value: unknown): unknown {
  if (!(value instanceof Y.AbstractType)) return jsonOf(value);
  const type = value as SharedType;
  const kind = type._item === null ? (inferKind(type) ?? "text") : nestedKind(type);
  return kind === "xml" ? visibleTextIn(type) : jsonOf(rootValue(type, kind));
}
