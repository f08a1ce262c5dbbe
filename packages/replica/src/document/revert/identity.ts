/**
 * Says which object an element of an array is, for writes, conflicts and reverts.
 *
 * An element is identified by its own id fields. Without any, it may have an alias: the key of `{ key, val }`, as in
 * y-utility's YKeyValue, or the id of its only nested object, as in y-excalidraw. An alias is weaker, because two comments
 * can have one author. It counts only where it is unique, and never shows that two additions are the same.
 *
 * Both are JSON text, which conflicts store.
 */
import * as Y from "yjs";
import { canonicalJson, jsonValue } from "../values/read-roots.ts";
import type { SharedType } from "../values/type-name.ts";
import { entryOf, isLive } from "./content-text.ts";
import type { View } from "./content-text.ts";

/** Fields that identify an object. */
export const ID_FIELDS: ReadonlySet<string> = new Set(["id", "_id", "uuid"]);

/** That of a value without id fields. */
export const NO_IDENTITY = "[null,null,null]";

/** The identity of each element of the array that one writer saw. */
export function identitiesOf(elements: readonly unknown[], view: View = isLive): string[] {
  const aliases = elements.map((element) => aliasOf(element, view));
  const counts = new Map<string | undefined, number>();
  for (const alias of aliases) counts.set(alias, (counts.get(alias) ?? 0) + 1);
  return aliases.map((alias, at) =>
    alias !== undefined && counts.get(alias) === 1 ? alias : identityOf(elements[at], view),
  );
}

/** Whether two identities contradict each other. An object that only gains or loses an id field may be the same. */
export function areDistinct(one: string, other: string): boolean {
  if (one === other || one === NO_IDENTITY || other === NO_IDENTITY) return false;
  const [left, right] = [JSON.parse(one) as unknown[], JSON.parse(other) as unknown[]];
  const differs = (id: unknown, at: number): boolean =>
    id !== null && right[at] !== null && canonicalJson(id) !== canonicalJson(right[at]);
  return left.length === right.length && left.some(differs);
}

/** A list with the value of each of an object's own id fields. */
export function identityOf(value: unknown, view: View = isLive): string {
  if (!isRecord(value)) return NO_IDENTITY;
  return canonicalJson([...ID_FIELDS].map((name) => idIn(fieldOf(value, name, view), view)));
}

/** A list with the field that holds the identified value, and the key or identity of that value. */
export function aliasOf(element: unknown, view: View = isLive): string | undefined {
  if (!isRecord(element) || identityOf(element, view) !== NO_IDENTITY) return undefined;
  const names = element instanceof Y.Map ? [...element._map.keys()] : Object.keys(element);
  const fields = names.map((name) => [name, fieldOf(element, name, view)] as const);
  const entry = Object.fromEntries(fields);
  if (isKeyValue(entry)) return JSON.stringify(["val", entry.key]);
  const nested = fields.filter(([, field]) => isRecord(field));
  const identity = nested.length === 1 ? identityOf(nested[0]![1], view) : NO_IDENTITY;
  return identity === NO_IDENTITY ? undefined : JSON.stringify([nested[0]![0], JSON.parse(identity)]);
}

/** Whether a value has the form of an entry of YKeyValue. */
export function isKeyValue(value: unknown): value is { readonly key: string; readonly val: unknown } {
  return isPlainObject(value) && typeof value["key"] === "string" && "val" in value && Object.keys(value).length === 2;
}

export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  return [Object.prototype, null].includes(Object.getPrototypeOf(value) as object | null);
}

function isRecord(value: unknown): value is Y.Map<unknown> | Record<string, unknown> {
  return value instanceof Y.Map || isPlainObject(value);
}

function fieldOf(record: Y.Map<unknown> | Record<string, unknown>, name: string, view: View): unknown {
  if (!(record instanceof Y.Map)) return record[name];
  return entryOf(record as unknown as SharedType, name, view)
    ?.content.getContent()
    .at(-1);
}

/** Some bindings store every string as a shared text. */
function idIn(field: unknown, view: View): unknown {
  if (!(field instanceof Y.Text))
    return field instanceof Y.AbstractType || field instanceof Y.Doc ? null : jsonValue(field);
  let text = "";
  for (let item = field._start; item !== null; item = item.right)
    if (view(item) && item.content instanceof Y.ContentString) text += item.content.str;
  return text || null;
}
