/** Reads a record through the application's schema. The engine and the store know nothing of it. */
import type { CheckedRecord, CollectionRecord, InvalidRecord, RecordSchema, SchemaResult } from "../api.ts";
import { copyOf } from "../json.ts";
import { withUnnamedKeys } from "./unnamed-keys.ts";

export function checkRecord(
  schema: RecordSchema,
  { value: stored, ...record }: CollectionRecord<unknown>,
): CheckedRecord<unknown, unknown> | InvalidRecord<unknown> {
  if (record.refused?.value) {
    const saved = resultOf(schema, record.refused.value);
    record.refused = { ...record.refused, value: saved.issues ? undefined : saved.value };
  }
  const result = resultOf(schema, stored);
  if (result.issues) return { ...record, stored: stored as Record<string, unknown>, issues: result.issues };
  return { ...record, stored, value: result.value };
}

function resultOf(schema: RecordSchema, stored: unknown): SchemaResult<unknown> {
  try {
    // A transformation may change its argument.
    const result = schema["~standard"].validate(copyOf(stored));
    if ("then" in result) {
      result.then(undefined, () => {});
      return { issues: [{ message: "the schema has thrown an error or is asynchronous" }] };
    }
    return result.issues ? { issues: [...result.issues] } : { value: withUnnamedKeys(result.value, stored) };
  } catch (error) {
    // The schema is the application's code, and can throw anything.
    return { issues: [{ message: `the schema has thrown ${String(error)}` }] };
  }
}
