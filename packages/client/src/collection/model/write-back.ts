/** Ends discarded patches in a document that has taken them. Yjs cannot forget an update, so earlier values are written. */
import * as Y from "yjs";
import { isSameJson } from "../json.ts";
import type { JsonObject } from "../json.ts";
import { applyPatch } from "../patch.ts";
import { covers, load, mergeStates, record } from "../updates.ts";
import { ROOT, valueOf } from "../values.ts";
import type { Edit } from "./edit.ts";
import { netPatch } from "./net-patch.ts";
import { isSameDocument } from "./row.ts";
import type { Row } from "./row.ts";
import { canHideCopies } from "./unseen-values.ts";

type Fields = Y.Map<unknown>;

/**
 * The update for a document with this state, or undefined if it shows nothing of the patches. A field that has changed
 * again since its patch stays. `writer` is an unused client id.
 */
export function writeBack(
  state: Uint8Array,
  patches: readonly Edit[],
  row: Row | undefined,
  writer: number,
): Uint8Array | undefined {
  const taken = patches.filter(({ update }) => covers(state, update!));
  const doc = load(state);
  doc.clientID = writer;
  return record(doc, () => {
    for (const patch of taken.reverse()) {
      const without = row?.state && isSameDocument(row, patch) ? mergeStates([row.state, patch.base]) : patch.base;
      const patched = load(mergeStates([without, patch.update!])).getMap(ROOT);
      restoreFields(doc.getMap(ROOT), patched, load(without).getMap(ROOT), []);
    }
  });
}

/** Whether the values that writing back this patch replaces can be listed as conflicts. */
export function canListValues(state: Uint8Array, { base, update }: Edit): boolean {
  const earlier = valueOf(base) as JsonObject;
  const patched = valueOf(mergeStates([base, update!])) as JsonObject;
  return canHideCopies(load(state), netPatch(patched, earlier), earlier);
}

function restoreFields(map: Fields, patched: Fields, earlier: Fields | undefined, path: readonly string[]): void {
  for (const key of new Set([...patched.keys(), ...(earlier?.keys() ?? [])])) {
    const present = map.get(key);
    const written = patched.get(key);
    const wanted = earlier?.get(key);
    if (isSameField(written, wanted)) continue;
    if (isMap(present) && isMap(written)) {
      restoreFields(present, written, isMap(wanted) ? wanted : undefined, [...path, key]);
      if (!isMap(wanted) && !present.size) restoreField(map, key, wanted, path);
    } else if (isSameField(present, written)) restoreField(map, key, wanted, path);
  }
}

function restoreField(map: Fields, key: string, wanted: unknown, path: readonly string[]): void {
  const present = map.get(key);
  const isEditable = [Y.Array, Y.Text].some((type) => present?.constructor === type && wanted instanceof type);
  if (isEditable) {
    // An editor may be bound to the type, and other users may be editing it.
    const patch = path.reduceRight<object>((inner, step) => ({ [step]: inner }), { [key]: plainOf(wanted) });
    applyPatch(map.doc!, patch, undefined);
  } else if (wanted === undefined) map.delete(key);
  else map.set(key, wanted instanceof Y.AbstractType ? wanted.clone() : wanted);
}

function isMap(field: unknown): field is Fields {
  return field instanceof Y.Map;
}

function isSameField(one: unknown, other: unknown): boolean {
  return isSameJson(plainOf(one), plainOf(other));
}

function plainOf(field: unknown): unknown {
  return field instanceof Y.AbstractType ? field.toJSON() : field;
}
