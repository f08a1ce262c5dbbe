/** Comparisons of JSON values. */

export type JsonObject = Record<string, unknown>;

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
