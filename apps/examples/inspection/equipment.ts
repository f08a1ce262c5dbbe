/** The data: each piece of equipment is a record in one collection, and its photos are files of that record. */
import * as z from "zod";

/**
 * Checks and photos are objects with a key each, so that the entries of two inspectors merge. It checks only the shape. That
 * a title must not be blank is the peers' rule.
 */
export const schema = z.object({
  title: z.string().default(""),
  note: z.string().default(""),
  checks: z.record(z.string(), z.string()).default({}),
  photos: z.record(z.string(), z.object({ by: z.string() })).default({}),
});

export type Equipment = z.output<typeof schema>;

export const PREFIX = "equipment/";
export const CHECKS = ["seal", "motor", "mounting"];
export const RESULTS: Record<string, string> = { ok: "OK", failed: "Failed" };
/** Names may have 256 bytes, including the prefix. A UTF-16 code unit takes at most three. */
export const TAG_LENGTH_MAX = 80;

export const tagOf = (name: string): string => name.slice(PREFIX.length);
export const linkTo = (name: string): string => `#${encodeURIComponent(tagOf(name))}`;
export const conflictsText = (count: number): string => (count === 1 ? "1 conflict" : `${count} conflicts`);

/** The record that the URL's fragment selects. */
export function nameInUrl(): string | undefined {
  const tag = location.hash.slice(1);
  try {
    return tag ? PREFIX + decodeURIComponent(tag) : undefined;
  } catch {
    // A mistyped address can have a stray "%".
    return PREFIX + tag;
  }
}

/** A field with two values: the record's `current` one, and another from a conflict or an unsent change. */
export interface Change {
  readonly path: readonly string[] | null;
  readonly value?: unknown;
  readonly current?: unknown;
}

/** Splits a change of an object into the single fields that differ. */
export function fieldsOf({ path, value, current }: Change): Change[] {
  if (!isObject(value) && !isObject(current))
    return JSON.stringify(value ?? "") === JSON.stringify(current ?? "") ? [] : [{ path, value, current }];
  const values = isObject(value) ? value : {};
  const currents = isObject(current) ? current : {};
  return Object.keys({ ...values, ...currents }).flatMap((key) =>
    fieldsOf({ path: [...(path ?? []), key], value: values[key], current: currents[key] }),
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
