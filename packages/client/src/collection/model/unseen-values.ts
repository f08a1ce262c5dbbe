/**
 * Turns the values that a patch has replaced unseen into conflicts.
 *
 * An early patch must win, as any patch does, but its user has not seen the record. Sent as a concurrent edit, it would
 * win only by chance. So it is applied to the record, and each field that has lost a value is then set twice at once: to
 * the old value, and under a higher client id to the new one. Peers of every release list the first as hidden.
 */
import { writeVarUint } from "lib0/encoding";
import * as Y from "yjs";
import { fieldOf, isJsonObject, isSameJson } from "../json.ts";
import type { JsonObject } from "../json.ts";
import { load, record } from "../updates.ts";
import { ROOT, jsonOf } from "../values.ts";

/** Below a smaller client id, such as the fixed one of a template, a random id is too likely to be in use. */
const WINNER_ID_MIN = 2 ** 16;

interface Loss {
  /** The keys of the shared maps around the field. */
  readonly path: readonly string[];
  readonly key: string;
  readonly value: unknown;
}

/**
 * `doc` has been patched, `before` was its value, and the user has `seen` an earlier one. `loser` is an unused client id
 * below that of `doc`.
 */
export function hideUnseenValues(doc: Y.Doc, before: object, seen: object, loser: number): Uint8Array[] {
  const losses = unseenLosses(doc, before, seen);
  if (!losses.length) return [];
  const rival = load(Y.encodeStateAsUpdate(doc));
  rival.clientID = loser;
  const change = (target: Y.Doc, set: (map: Y.Map<unknown>, loss: Loss) => void): Uint8Array =>
    record(target, () => target.transact(() => losses.forEach((loss) => set(mapAt(target, loss.path), loss))))!;
  return [
    change(rival, (map, { key, value }) => map.set(key, value)),
    change(doc, (map, { key }) => setAgain(map, key)),
  ];
}

/**
 * Like `hideUnseenValues`, for a record that is open as a document. It sets no field again, because an editor may be bound
 * to the field's text or array. Each old value is written as concurrent with the present one, under a lower client id.
 */
export function hiddenCopies(doc: Y.Doc, before: object, seen: object, randomId: number): Uint8Array | undefined {
  const losses = unseenLosses(doc, before, seen)
    .map(({ path, key, value }) => ({ value, winner: mapAt(doc, path)._map.get(key)! }))
    .filter(({ winner }) => winner.id.client >= WINNER_ID_MIN);
  if (!losses.length) return undefined;
  const client = randomId % losses.reduce((least, { winner }) => Math.min(least, winner.id.client), Infinity);
  // A Y.Doc would drop the values at once. The update has one client's items from clock 0, and no deletions.
  const encoder = new Y.UpdateEncoderV1();
  for (const number of [1, losses.length, client, 0]) writeVarUint(encoder.restEncoder, number);
  for (const [clock, { value, winner }] of losses.entries()) {
    const { origin, parent, parentSub } = winner;
    const content = new Y.ContentAny([value]);
    new Y.Item(Y.createID(client, clock), null, origin, null, null, parent, parentSub, content).write(encoder, 0);
  }
  writeVarUint(encoder.restEncoder, 0);
  return encoder.toUint8Array();
}

/**
 * Whether `hiddenCopies` can list all that the patch would replace unseen. A field keeps its item if it is removed or edited
 * in place, and no value can lose against an item of a template.
 */
export function canHideCopies(doc: Y.Doc, patch: object, seen: object): boolean {
  const check = (map: Y.Map<unknown>, fields: object, known: unknown): boolean =>
    Object.entries(fields).every(([key, value]) => {
      const field = map.get(key);
      const old = fieldOf(Object(known) as JsonObject, key);
      if (field instanceof Y.Map && isJsonObject(value)) return check(field as Y.Map<unknown>, value, old);
      if (field === undefined || map._map.get(key)!.id.client >= WINNER_ID_MIN) return true;
      return field instanceof Y.AbstractType
        ? isSameJson(field.toJSON(), old)
        : value !== null || isSameJson(field, old);
    });
  return check(doc.getMap(ROOT), patch, seen);
}

function unseenLosses(doc: Y.Doc, before: object, seen: object): Loss[] {
  if (!isJsonObject(before)) return [];
  return [...lossesIn(doc.getMap(ROOT), before, JSON.parse(jsonOf(doc)) as JsonObject, [])].filter(
    ({ path, key, value }) =>
      !isSameJson(
        value,
        [...path, key].reduce<unknown>((one, step) => fieldOf(Object(one) as JsonObject, step), seen),
      ),
  );
}

function* lossesIn(
  map: Y.Map<unknown>,
  before: JsonObject,
  after: JsonObject,
  path: readonly string[],
): Generator<Loss> {
  for (const [key, value] of Object.entries(before)) {
    const [stored, now] = [map.get(key), fieldOf(after, key)];
    if (stored instanceof Y.Map && isJsonObject(value))
      yield* lossesIn(stored as Y.Map<unknown>, value, now as JsonObject, [...path, key]);
    else if (!isKept(value, now)) yield { path, key, value };
  }
}

function isKept(value: unknown, now: unknown): boolean {
  if (value === null || value === "" || isSameJson(value, now)) return true;
  if (Array.isArray(value)) return !value.length;
  return (
    isJsonObject(value) && isJsonObject(now) && Object.keys(value).every((key) => isKept(value[key], fieldOf(now, key)))
  );
}

/** Writes the value that a field has, or its absence. */
export function setAgain(map: Y.Map<unknown>, key: string): void {
  const value = map.get(key);
  map.set(key, value instanceof Y.AbstractType ? value.clone() : (value ?? null));
  if (value === undefined) map.delete(key);
}

function mapAt(doc: Y.Doc, path: readonly string[]): Y.Map<unknown> {
  return path.reduce((map, key) => map.get(key) as Y.Map<unknown>, doc.getMap(ROOT));
}
