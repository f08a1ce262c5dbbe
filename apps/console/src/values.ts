/** Compares, summarizes and patches JSON values. */
import { printable } from "./format.ts";
import { isRichText, readableText } from "./rich-text.ts";

export type Fields = Readonly<Record<string, unknown>>;
export type Path = readonly (string | number)[];

/** A change from `current` to `value`. The side on which the field does not exist is undefined. */
export interface Difference {
  readonly path: Path;
  readonly current?: unknown;
  readonly value?: unknown;
}

/** A mistake that the user can correct. Its message is shown as it is. */
export class InputError extends Error {}

const SUMMARY_CHARACTERS_MAX = 200;
const TITLES = new Set(["title", "name", "label"]);
/** The roots in which the usual editors keep their text. Their names mean nothing to a reader. */
const EDITOR_ROOTS = new Set(["default", "prosemirror", "root", "document-store", "quill", "monaco", "codemirror"]);

export function isFields(value: unknown): value is Fields {
  return isNested(value) && !Array.isArray(value);
}

export function isNested(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/** Ignores inherited properties, so that a field may be called `valueOf`. */
export function valueAt(root: unknown, path: Path): unknown {
  return path.reduce((at, key) => (isNested(at) && Object.hasOwn(at, key) ? (at as Fields)[key] : undefined), root);
}

/** Yjs keeps no order of keys. This one puts a title first, and nested values last. */
export function inDisplayOrder(fields: Iterable<[string, unknown]>): [string, unknown][] {
  const rank = ([key, value]: [string, unknown]): number => (isNested(value) ? 2 : Number(!TITLES.has(key)));
  return [...fields].sort((a, b) => rank(a) - rank(b) || a[0].localeCompare(b[0]));
}

export function formatPath(path: Path): string {
  return printable(path.map((key) => (typeof key === "number" ? `item ${key + 1}` : key)).join(" › "));
}

/** Names a place in a document. Its path starts with the root. */
export function formatPlace([root, ...path]: Path): string {
  if (root === undefined) return "Document";
  if (root === "data") return formatPath(path) || "Fields";
  // Only a map begins with a key. In rich text, the indexes count nodes that a reader does not see.
  const isText = EDITOR_ROOTS.has(String(root)) && typeof path[0] !== "string";
  return formatPath(isText ? ["Text", ...path.filter((key) => typeof key === "string")] : [root, ...path]);
}

/** The keys, numbers and lines of text that a reader sees in a value. */
export function keysAndValuesOf(value: unknown): string[] {
  if (typeof value === "string") return value.split("\n");
  if (!isNested(value)) return value === null || value === undefined ? [] : [JSON.stringify(value)];
  if (Array.isArray(value)) return value.flatMap(keysAndValuesOf);
  return Object.entries(value).flatMap(([key, inner]) => [key, ...keysAndValuesOf(inner)]);
}

/** One short line. */
export function summarize(value: unknown): string {
  let text = isNested(value) ? "" : String(value);
  if (isRichText(text)) text = readableText(text);
  for (const [key, part] of isNested(value) ? Object.entries(value) : []) {
    if (text.length > SUMMARY_CHARACTERS_MAX) break;
    if (text !== "") text += isNested(part) ? " · " : ", ";
    text += Array.isArray(value) ? summarize(part) : `${key}: ${summarize(part)}`;
  }
  return text.length > SUMMARY_CHARACTERS_MAX ? `${text.slice(0, SUMMARY_CHARACTERS_MAX)}…` : text;
}

/** Arrays of different lengths differ as a whole. */
export function differences(current: unknown, value: unknown, path: Path = []): Difference[] {
  if (Array.isArray(current) && Array.isArray(value) && current.length === value.length)
    return current.flatMap((part, index) => differences(part, value[index], [...path, index]));
  if (!isFields(current) || !isFields(value)) return current === value ? [] : [{ path, current, value }];
  return Object.keys({ ...current, ...value }).flatMap((key) =>
    differences(valueAt(current, [key]), valueAt(value, [key]), [...path, key]),
  );
}

/**
 * The JSON merge patch of a user's edit from `shown` to `edited`. Throws an {@link InputError} if it would replace a
 * value of `stored` that the user has not seen, or if a patch cannot express the edit.
 */
export function patchOf(shown: unknown, edited: unknown, stored: unknown, path: Path = []): unknown {
  const isEqual = (left: unknown, right: unknown): boolean => differences(left, right).length === 0;
  if (edited === null)
    throw new InputError(`${formatPath(path)} cannot be set to null. Remove the field, or give it a value.`);
  if (![shown, edited, stored].every(isFields) && !isEqual(stored, shown) && !isEqual(stored, edited)) {
    const change = stored === undefined ? "removed" : `changed to “${summarize(stored)}”`;
    throw new InputError(
      `${formatPath(path)} was ${change} while you were editing. Discard your edit to start from that.`,
    );
  }
  if (!isFields(edited)) return edited ?? null;
  const entries = Object.keys({ ...(isFields(shown) ? shown : {}), ...edited }).flatMap((key) => {
    const [old, wanted, now] = [shown, edited, stored].map((side) =>
      isFields(side) ? valueAt(side, [key]) : undefined,
    );
    return isEqual(old, wanted) ? [] : [[key, patchOf(old, wanted, now, [...path, key])]];
  });
  return Object.fromEntries(entries);
}

/** Reads the text of a form field with the type of the value that it replaces. Throws an {@link InputError}. */
export function parseLike(old: unknown, text: string, label: string): unknown {
  // A text area reports every line break as \n.
  if (typeof old === "string") return old.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
  const exact = (value: unknown): unknown => {
    if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    throw new InputError(`${label} has a number that is too large to store exactly.`);
  };
  if (typeof old === "number") {
    if (isDecimal(text.trim())) return exact(Number(text));
    throw new InputError(`${label} must be a number, such as 12 or 4.5.`);
  }
  try {
    return JSON.parse(text, (_, value) => exact(value));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new InputError(`${label} must be JSON, with text in double quotes. ${error.message}`);
  }
}

export function isDecimal(text: string): boolean {
  return /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i.test(text) && Number.isFinite(Number(text));
}
