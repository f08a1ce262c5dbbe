/**
 * Revocation records and the reserved documents that hold them. Each peer appends to documents of its own for each day,
 * so records replicate like edits, and concurrent ones never conflict. A record is a JSON string in a Y.Array.
 */
import { inspect } from "node:util";
import { NAME_BYTES_MAX, PRINCIPAL_BYTES_MAX } from "@yarrow/protocol";
import * as Y from "yjs";
import type { RevokeOptions } from "../../api/revoke.ts";
import type { Revocation } from "../../auth/revocation-list.ts";
import { invalidConfig } from "../../base/errors/invalid-config.ts";

export const RECORDS_ROOT = "records";

const FIELDS = ["user", "name", "prefix", "before"];
/** The clock difference that is tolerated between the caller and the peer. */
const AHEAD_MS_MAX = 60_000;

/** `2026-12-26`, in UTC. */
export function dayOf(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

/** The records of operators are permanent. Those of users, who can write many more, expire. */
export function isPermanent({ by }: Revocation): boolean {
  return by === undefined;
}

/** Of the permanent records with the same user and documents, the latest one revokes all that the others do. */
export function withoutSuperseded(records: readonly Revocation[]): Revocation[] {
  const latest = new Map<string, Revocation>();
  for (const record of records) {
    const key = JSON.stringify([record.user, record.name, record.prefix]);
    if (record.before > (latest.get(key)?.before ?? Number.NEGATIVE_INFINITY)) latest.set(key, record);
  }
  return [...latest.values()];
}

/** Validates a request strictly, because a misspelled field would revoke everything. Errors: YARROW_CONFIG_INVALID. */
export function checkRevocation(options: RevokeOptions, nowMs: number): Revocation {
  if (typeof options !== "object" || options === null)
    throw invalidConfig(`revoke needs an object such as { user: "ann" }, not ${inspect(options)}`);
  const unknown = Object.keys(options).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) throw invalidConfig(`${unknown} is not an option of revoke; use ${FIELDS.join(", ")}`);
  const { user, name, prefix, before: given = nowMs } = options;
  checkText("user", user, PRINCIPAL_BYTES_MAX);
  checkText("name", name, NAME_BYTES_MAX);
  checkText("prefix", prefix, NAME_BYTES_MAX);
  if (name !== undefined && prefix !== undefined) throw invalidConfig("give either name or prefix, not both");
  const before = given instanceof Date ? given.getTime() : given;
  if (!Number.isFinite(before)) throw invalidConfig(`before must be a time in ms since 1970, not ${inspect(given)}`);
  if (before >= 1e9 && before < 1e11) throw invalidConfig("before must be in ms since 1970, but looks like seconds");
  if (before > nowMs + AHEAD_MS_MAX) throw invalidConfig("before must be at most a minute ahead of the peer's clock");
  return { user, name, prefix, before };
}

/** The records in an update that `known`, a state vector, does not include. Adds them to `known`. */
export function readRecords(update: Uint8Array, known: Map<number, number>): Revocation[] {
  return Y.decodeUpdate(update).structs.flatMap((struct) => {
    if (!(struct instanceof Y.Item)) return [];
    const { client, clock } = struct.id;
    const from = known.get(client) ?? 0;
    known.set(client, Math.max(from, clock + struct.length));
    return (struct.content.getContent() as unknown[]).slice(Math.max(0, from - clock)).flatMap(parseRecord);
  });
}

/** Skips a record that it does not understand, and ignores fields that a later release may add. */
function parseRecord(text: unknown): Revocation | [] {
  try {
    const { user, name, prefix, before, by, within } = JSON.parse(text as string) as Revocation;
    const isValid = [user, name, prefix, by, within].every((field) => field === undefined || typeof field === "string");
    return isValid && typeof before === "number" ? { user, name, prefix, before, by, within } : [];
  } catch {
    return [];
  }
}

function checkText(field: string, given: unknown, bytesMax: number): void {
  if (given === undefined) return;
  if (typeof given === "string" && given !== "" && given.isWellFormed() && Buffer.byteLength(given) <= bytesMax) return;
  throw invalidConfig(`${field} must be a string of 1 to ${bytesMax} bytes, or left out to match everything`);
}
