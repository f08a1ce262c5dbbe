/**
 * Puts back what a schema has dropped. A patch replaces an array whole, so a page that appends to a schema's result would
 * otherwise erase the fields that a later version of the application has given to the elements.
 */
import { fieldOf, isJsonObject, isObject, setField } from "../json.ts";
import type { JsonObject } from "../json.ts";

/** Returns `result` with the keys that only `stored` has, at every level. It changes neither, and leaves class instances alone. */
export function withUnnamedKeys(result: unknown, stored: unknown): unknown {
  if (Array.isArray(result) && Array.isArray(stored)) {
    const sources = sourcesOf(result, stored);
    return result.map((element, at) => withUnnamedKeys(element, sources[at]));
  }
  if (!isPlainObject(result) || !isJsonObject(stored)) return result;
  const whole = { ...stored };
  for (const key of Object.keys(result)) setField(whole, key, withUnnamedKeys(result[key], fieldOf(stored, key)));
  return whole;
}

/** The stored element from which each element of a result was made. A schema may have sorted or filtered them. */
function sourcesOf(results: readonly unknown[], stored: readonly unknown[]): unknown[] {
  const sources = results.map((result, at) => (agree(result, stored[at]) ? stored[at] : undefined));
  const unpaired = new Set(stored.filter((_, at) => sources[at] === undefined));
  for (const [at, result] of results.entries()) {
    if (sources[at] !== undefined || !isObject(result)) continue;
    sources[at] = firstAgreeing(result, unpaired);
    // The schema changes values, so they cannot identify an element.
    if (!unpaired.delete(sources[at])) return results.length === stored.length ? [...stored] : sources;
  }
  return sources;
}

function firstAgreeing(result: unknown, elements: Iterable<unknown>): unknown {
  for (const element of elements) if (agree(result, element)) return element;
  return undefined;
}

/** Whether no field that both have holds two different strings, numbers or booleans. */
function agree(result: unknown, stored: unknown): boolean {
  if (!isObject(result) || !isObject(stored)) return false;
  return Object.keys(result).every((key) => {
    const value = fieldOf(stored, key);
    return value === result[key] || typeof value !== typeof result[key] || agree(result[key], value);
  });
}

function isPlainObject(value: unknown): value is JsonObject {
  return isObject(value) && Object.getPrototypeOf(value) === Object.prototype;
}
