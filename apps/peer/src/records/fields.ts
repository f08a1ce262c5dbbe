/** The nested fields of a record, and their form as the headers and cells of a table. */
import { isDeepStrictEqual } from "node:util";

export type Fields = Record<string, unknown>;
export type Path = readonly string[];

/** The column in which an export has the full name of each record. */
export const NAME_COLUMN = "_name";
/** The column in which an export has the `Stamp` of each record. */
export const STAMP_COLUMN = "_yarrow";

/**
 * The places where a spreadsheet could begin a formula: the start of a cell, and the start of what becomes a cell if
 * the file is opened with another separator. Apostrophes that are already there count too, so the guard is reversible.
 */
const FORMULA = String.raw`(?=(?:['"]|[^\S\t\r\n])*[-=+@－＝＋＠])`;
const UNGUARDED = new RegExp(String.raw`(?<=^|[;\t\r\n])${FORMULA}|^(?='*[\t\r])`, "g");
const GUARD = new RegExp(String.raw`(?<=^|[;\t\r\n])'${FORMULA}|^'(?='*[\t\r])`, "g");

export function guardFormulas(text: string): string {
  return text.replaceAll(UNGUARDED, "'");
}

export function unguardFormulas(cell: string): string {
  return cell.includes("'") ? cell.replaceAll(GUARD, "") : cell;
}

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Yields the values that get a cell of their own: everything but objects with fields. */
export function* leavesOf(fields: Fields, above: Path = []): Generator<readonly [Path, unknown], void> {
  for (const [key, value] of Object.entries(fields)) {
    if (hasFields(value)) yield* leavesOf(value, [...above, key]);
    else yield [[...above, key], value];
  }
}

export function valueAt(fields: Fields, path: Path): unknown {
  let value: unknown = fields;
  for (const key of path) value = isFields(value) && Object.hasOwn(value, key) ? value[key] : undefined;
  return value;
}

/**
 * The merge patch that gives `stored` the fields of `value`. It also removes the other keys for which `isRemoved` holds.
 * Leaving out equal fields keeps a stored null, which the same null in a merge patch would remove.
 */
export function changesOf(value: Fields, stored: Fields, isRemoved?: (path: Path) => boolean): Fields {
  const removed = Object.keys(stored).filter((key) => !Object.hasOwn(value, key) && isRemoved?.([key]) === true);
  const changed = Object.entries(value).flatMap(([key, field]): [string, unknown][] => {
    const before = valueAt(stored, [key]) ?? null;
    if (isDeepStrictEqual(field, before)) return [];
    if (!isFields(field) || !isFields(before)) return [[key, field]];
    const inner = changesOf(field, before, (path) => isRemoved?.([key, ...path]) === true);
    return Object.keys(inner).length === 0 ? [] : [[key, inner]];
  });
  return Object.fromEntries([...changed, ...removed.map((key) => [key, null] as const)]);
}

/** The keys of a stored object that a merge patch of it removes. */
export function removedKeys(patch: unknown, stored: unknown): Path[] {
  if (patch === undefined || !isFields(stored)) return [];
  return Object.keys(stored).flatMap((key) => {
    const inner = isFields(patch) ? valueAt(patch, [key]) : null;
    return inner === null ? [[key]] : removedKeys(inner, stored[key]).map((path) => [key, ...path]);
  });
}

/** Whether text is spelled as an export spells a number or a boolean. */
export function looksTyped(text: string): boolean {
  return /^(?:-?\d+(?:\.\d+)?(?:e[-+]?\d+)?|true|false)$/i.test(text);
}

/** The text of a value's cell, before formulas are guarded. */
export function cellOf(value: unknown): string {
  if (value === undefined || value === null || hasFields(value)) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Removes the differences that editors and operating systems introduce when they save text. */
export function normalText(text: string): string {
  return /[^ -~]/.test(text) ? text.toWellFormed().normalize("NFC").replaceAll(/\r\n?/g, "\n") : text;
}

/** Equal for headers that differ only in letter case and spacing. */
export function foldHeader(header: string): string {
  return header.normalize("NFKC").toLowerCase().replaceAll(/\s/g, "");
}

/** A path that dots cannot express, such as a key with a dot in it, is written as a JSON array. */
export function headerOf(path: Path): string {
  const [dotted, exact] = [path.join("."), JSON.stringify(path)];
  const isReserved = ["", NAME_COLUMN, STAMP_COLUMN].includes(foldHeader(dotted));
  return !isReserved && JSON.stringify(pathOf(dotted)) === exact ? dotted : exact;
}

/** The dots of abbreviations, as in "No." or "Max. weight", do not nest. */
export function pathOf(header: string): Path {
  const exact = parseContainer(header);
  if (Array.isArray(exact) && exact.length > 0 && exact.every((key) => typeof key === "string")) return exact;
  const plain = normalText(header).trim().replaceAll(/\s+/g, " ");
  const keys = plain.split(".");
  return keys.every((key) => key !== "" && key === key.trim()) ? keys : [plain];
}

/** Returns undefined unless the text is a JSON array or object whose numbers lose no digits. */
export function parseContainer(text: string): unknown {
  try {
    if (!/^[[{]/.test(text)) return undefined;
    const value: unknown = JSON.parse(text);
    const longDigits = (json: string): string | undefined =>
      json
        .match(/\d{16,}/g)
        ?.sort()
        .join();
    return longDigits(text) === longDigits(JSON.stringify(value)) ? value : undefined;
  } catch {
    return undefined;
  }
}

export function hasFields(value: unknown): value is Fields {
  return isFields(value) && Object.keys(value).length > 0;
}
