/** Says which fields of an object an edit has changed, so that restoring it leaves the others alone. */
import { createHash } from "node:crypto";
import type { FieldChange, Place } from "./finding.ts";
import { identityOf, isPlainObject } from "./identity.ts";
import { entryOf, jsonTextOf } from "./locate.ts";

/** The edit has removed the whole value, which is then listed as null. */
export const REMOVAL: readonly FieldChange[] = [[[]]];

export function isRemoval({ changes }: Place): boolean {
  return changes?.[0]?.[0].length === 0;
}

/** Undefined unless both are versions of one object. */
export function changesBetween(base: unknown, value: unknown): FieldChange[] | undefined {
  if (!isPlainObject(base) || !isPlainObject(value) || identityOf(base) !== identityOf(value)) return undefined;
  return Object.keys({ ...base, ...value }).flatMap((key): FieldChange[] => {
    const [old, now] = [entryOf(base, key), entryOf(value, key)];
    if (now === undefined) return [[[key], hashOfValue(old!.value)]];
    const inner = changesBetween(old?.value, now.value);
    if (inner !== undefined) return inner.map(([path, ...rest]) => [[key, ...path], ...rest]);
    return old !== undefined && jsonTextOf(old.value) === jsonTextOf(now.value) ? [] : [[[key]]];
  });
}

/**
 * The changes against any of the possible bases, of which the first is the likeliest, without the fields that the winner
 * has too. Null if that leaves none of them, so that nothing is lost.
 */
export function lostChanges(
  bases: readonly unknown[],
  value: unknown,
  winner: unknown,
): FieldChange[] | null | undefined {
  const each = bases.map((base) => changesBetween(base, value));
  if (each.length === 0 || !each.every((changes) => changes !== undefined)) return undefined;
  const byPath = Map.groupBy(each.flat(), ([path]) => JSON.stringify(path));
  const isInChangedField = (path: readonly string[]): boolean =>
    path.some((_, length) => byPath.has(JSON.stringify(path.slice(0, length))));
  const all = [...byPath.values()].map(([change]) => change!).filter(([path]) => !isInChangedField(path));
  if (all.length === 0 || winner === undefined || identityOf(winner) !== identityOf(value)) return all;
  const textAt = (object: unknown, path: readonly string[]): string => {
    const field = path.reduce((holder, key) => entryOf(holder, key)?.value, object);
    return field === undefined ? "" : jsonTextOf(field);
  };
  const lost = all.filter(([path]) => textAt(value, path) !== textAt(winner, path));
  return lost.length === 0 ? null : lost;
}

export function hashOfValue(value: unknown): number {
  return createHash("sha256").update(jsonTextOf(value)).digest().readUInt32BE();
}
