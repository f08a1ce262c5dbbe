/** Comparisons and copies of JSON values. */

export type JsonObject = Record<string, unknown>;

const SPREAD_KEYS_MAX = 128;

/** The page may have put anything into `other`, even a cycle. */
export function isSameJson(json: unknown, other: unknown): boolean {
  if (json === other) return true;
  if (!isObject(json) || !isObject(other) || Array.isArray(json) !== Array.isArray(other)) return false;
  const keys = Object.keys(json);
  return (
    keys.length === Object.keys(other).length &&
    keys.every((key) => Object.hasOwn(other, key) && isSameJson(json[key], other[key]))
  );
}

/** Arrays count too. */
export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null;
}

export function isJsonObject(value: unknown): value is JsonObject {
  return isObject(value) && !Array.isArray(value);
}

/** A key such as `constructor` must not find what the object inherits. */
export function fieldOf(object: JsonObject, key: string): unknown {
  return Object.hasOwn(object, key) ? object[key] : undefined;
}

/** Unlike an assignment, it treats `__proto__` as any other key. */
export function setField(object: JsonObject, key: string, value: unknown): void {
  if (key !== "__proto__") object[key] = value;
  else Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
}

/** Unlike `structuredClone`, it shares the strings, which are most of a record's memory. */
export function copyOf<Value>(json: Value): Value {
  if (!isObject(json)) return json;
  if (Array.isArray(json)) return json.map(copyOf) as Value;
  // Spreading makes the smallest objects, but is slow for one with many keys.
  const isSpread = Object.keys(json).length <= SPREAD_KEYS_MAX;
  const copy: Record<string, unknown> = isSpread ? { ...json } : {};
  // Without a JIT compiler, this is faster than a loop over the keys.
  for (const key in json) {
    const field = json[key];
    if ((!isSpread || typeof field === "object") && Object.hasOwn(json, key)) setField(copy, key, copyOf(field));
  }
  return copy as Value;
}
