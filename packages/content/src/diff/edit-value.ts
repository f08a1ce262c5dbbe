/** Checks a JSON value or a merge patch, and applies it to a root. */
import { TYPE_DEPTH_MAX, entryValue, rootValue } from "@yarrow/replica/content";
import * as Y from "yjs";
import { ITEMS_MAX } from "../limits.ts";
import { checkValue } from "../formats/parse-json.ts";
import { typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { invalidContent, isObject, tooLarge } from "../model/nodes.ts";
import { markEmpty, wrongKind } from "../model/roots.ts";
import type { ChosenRoot } from "../model/roots.ts";
import { editJson, mergePatch } from "./edit-json.ts";
import type { JsonDraft } from "./edit-json.ts";

/** Errors: YARROW_CONTENT_INVALID, YARROW_UPDATE_TOO_LARGE. Only nested XML causes one after the edit has begun. */
export function editValue({ root, kind }: ChosenRoot, value: unknown, isPatch: boolean, draft: JsonDraft): void {
  const { transaction, containers } = draft;
  const { doc } = transaction;
  checkValue(value, undefined);
  const wantedKind = isObject(value) ? "map" : Array.isArray(value) && !isPatch ? "array" : undefined;
  if (wantedKind === undefined)
    throw invalidContent(
      undefined,
      isPatch ? "a merge patch must be an object" : "the JSON must be an object or array",
    );
  if (isObject(value) && Object.keys(value).length > ITEMS_MAX) throw tooLarge(`${ITEMS_MAX} keys in its root`);
  if (kind !== undefined && kind !== wantedKind) throw wrongKind(root, kind);
  const shared = wantedKind === "map" ? doc.getMap(root) : doc.getArray(root);
  const old = isPatch
    ? namedPart(shared as SharedType, value as object, 1)
    : rootValue(shared as SharedType, wantedKind);
  const wanted = isPatch ? mergePatch(old, value) : value;
  const unnamed = (): number => (isPatch ? valuesInMap(shared as SharedType, 1) - valuesIn(old) : 0);
  if (containers !== undefined && valuesIn(wanted) + unnamed() > ITEMS_MAX)
    throw tooLarge(`${ITEMS_MAX} shared values`);
  editJson(shared, old, wanted, root, draft);
  if (kind === undefined) markEmpty(shared);
  // A later write may need the epoch after a rename, or on a device that cannot derive it.
  if (transaction.changed.size > 0) containers?.storeEpoch();
}

/** The value of a map with only the keys that a merge patch names, and likewise for the maps in it. */
function namedPart(map: SharedType, patch: object, depth: number): unknown {
  const fields = Object.create(null) as Record<string, unknown>;
  for (const [key, value] of Object.entries(patch)) {
    const entry = map._map.get(key);
    if (entry === undefined || entry.deleted) continue;
    const inner = mapIn(entry, depth);
    fields[key] = inner && isObject(value) ? namedPart(inner, value, depth + 1) : entryValue(entry, depth);
  }
  return fields;
}

/** Like `valuesIn`, without building the map's value. */
function valuesInMap(map: SharedType, depth: number): number {
  let count = 0;
  for (const entry of map._map.values()) {
    if (entry.deleted) continue;
    const inner = mapIn(entry, depth);
    count += 1 + (inner ? valuesInMap(inner, depth + 1) : valuesIn(entryValue(entry, depth)));
  }
  return count;
}

function mapIn(entry: Y.Item, depth: number): SharedType | undefined {
  const type = typeIn(entry);
  return type instanceof Y.Map && depth < TYPE_DEPTH_MAX ? type : undefined;
}

function valuesIn(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  return Object.values(value).reduce<number>((sum, field) => sum + 1 + valuesIn(field), 0);
}
