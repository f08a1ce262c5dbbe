/** Turns a JSON array or JSON lines into records. Each object is a record's value, or `{ name, value }`. */
import { usageError } from "../failure.ts";
import { JsonObjects, JsonTextError } from "../transfer/json-objects.ts";
import type { FoundObject } from "../transfer/json-objects.ts";
import { parseObject } from "../transfer/read-objects.ts";
import { changesOf, foldHeader, isFields, pathOf, valueAt } from "./fields.ts";
import type { Fields } from "./fields.ts";
import { excerpt, invalidLine } from "./source.ts";
import type { ReadOptions, Source, SourceRow } from "./source.ts";

/** `parseExactly` rejects integers that `JSON.parse` would round. */
export function jsonSource(
  text: AsyncIterable<string>,
  parseExactly: (text: string, where: string) => unknown,
  options: ReadOptions,
): Source {
  if (options.text !== undefined || options.skip !== undefined)
    throw usageError(`--text and --skip apply to CSV, but ${options.place} is JSON`, "Omit these options.");
  const toRow = (found: FoundObject): SourceRow => {
    const object = parseObject(found);
    parseExactly(found.text, `line ${found.line} of ${options.place}`);
    const { name, value } = unwrap(object, options);
    const id = idOf(value, options);
    if (name === undefined && id === undefined) throw missingId(value, found.line, options);
    return { ...found, name, id };
  };
  async function* rows(): AsyncGenerator<SourceRow, void> {
    const objects = new JsonObjects();
    try {
      for await (const part of text) for (const found of objects.read(part)) yield toRow(found);
      objects.end();
    } catch (error) {
      if (!(error instanceof JsonTextError)) throw error;
      const hint = "Use an array of objects or one object per line, without comments or trailing commas.";
      throw invalidLine(options, error.line, error.message, hint);
    }
  }
  return {
    rows: rows(),
    needsSample: false,
    // A root that is an array is compared by index, so that its export changes nothing either.
    converter: () => (text, _line, stored) => ({
      kind: "patch",
      patch: changesOf(unwrap(JSON.parse(text) as Fields, options).value, { ...stored }),
    }),
    stampOf: () => undefined,
  };
}

function unwrap(object: Fields, options: ReadOptions): { readonly name?: string; readonly value: Fields } {
  const { name } = object;
  const value = Array.isArray(object["value"]) ? Object.fromEntries(object["value"].entries()) : object["value"];
  if (typeof name !== "string" || !isFields(value) || Object.keys(object).length !== 2) return { value: object };
  // The user's own objects may have these two keys as well.
  const isOwn = idOf(object, options) !== undefined && !name.startsWith(options.into ?? "");
  return isOwn && idOf(value, options) === undefined ? { value: object } : { name, value };
}

function idOf(value: Fields, { idColumn }: ReadOptions): string | undefined {
  if (idColumn === undefined) return undefined;
  const id =
    valueAt(value, pathOf(idColumn)) ??
    Object.entries(value).find(([key]) => foldHeader(key) === foldHeader(idColumn))?.[1];
  return typeof id === "string" || typeof id === "number" ? String(id) : undefined;
}

function missingId(value: Fields, line: number, options: ReadOptions): Error {
  const { idColumn } = options;
  const keys = Object.keys(value);
  const list = keys.find((key) => Array.isArray(value[key]) && isFields(value[key][0]));
  const hints = [
    "Set --id-column to a field that has a string or number in every record.",
    `This object has ${keys.slice(0, 20).map(excerpt).join(", ") || "no fields"}.`,
  ];
  if (list !== undefined) hints.push(`If the records are in ${excerpt(list)}, extract that array first.`);
  if ("update" in value || "incarnation" in value)
    hints.push("For the output of `yarrow export`, use `yarrow import`.");
  const problem = idColumn === undefined ? "has no id" : `has no id in ${excerpt(idColumn)}`;
  return invalidLine(options, line, problem, hints.join(" "));
}
