/**
 * The cursor of a sorted page. It holds a position in the order, so it works on every peer and outlasts changes.
 *
 * Its size is bounded, so it keeps only the head of a long sort key. That is enough unless the page ends among records
 * whose keys have the same head. The cursor then names the records on both sides of the gap, with digests of their keys,
 * and the next page reads the whole key from one that has not changed.
 */
import type { Condition } from "@yarrow/content/where";
import { hash } from "node:crypto";
import { NAME_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import type { Order, Position } from "../query/index.ts";
import { headOf, isLong } from "../query/index.ts";

export interface SortedQuery {
  readonly prefix: string;
  readonly conditions: readonly Condition[];
  readonly order: Order;
}

/** The digest of the query, a name, and either the key in base64 or the records that may still have it. */
type Cursor = readonly [query: string, name: string, key: string | readonly Witness[]];
type Witness = readonly [name: string, keyDigest: string];

const MARK = "sorted.";

export function formatCursor(query: SortedQuery, last: Position, following: Position): string {
  return (
    MARK + Buffer.from(JSON.stringify([digestOfQuery(query), ...placeOf(query, last, following)])).toString("base64url")
  );
}

export function isCursor(text: string): boolean {
  return parse(text) !== undefined;
}

/**
 * Resolves to the position after which the page begins. `keyOf` reads the present sort key of a record.
 * Errors: YARROW_CONFIG_INVALID, YARROW_CURSOR_LOST.
 */
export async function readCursor(
  query: SortedQuery,
  text: string,
  keyOf: (name: string) => Promise<Buffer | undefined>,
): Promise<Position> {
  const [digest, name = "", key = ""] = parse(text) ?? [];
  const witnesses = typeof key === "string" ? [] : key;
  if (digest !== digestOfQuery(query) || witnesses.some(([witness]) => !witness.startsWith(query.prefix)))
    throw foreignCursor();
  if (typeof key === "string") return { name, key: Buffer.from(key, "base64") };
  const [lastDigest] = witnesses.map(([, keyDigest]) => keyDigest);
  for (const [witness, keyDigest] of witnesses) {
    const found = await keyOf(witness);
    if (found === undefined || digestOf(found) !== keyDigest) continue;
    if (keyDigest === lastDigest) return { name, key: found };
    // The page begins with the first record that has the following key.
    return { key: found, name: query.order.isDescending ? "\u{10ffff}".repeat(NAME_BYTES_MAX / 4 + 1) : "" };
  }
  throw new YarrowError(
    "YARROW_CURSOR_LOST",
    "the page ended among long values that begin alike, and these have changed",
    {
      hint: "Start again without `after`.",
    },
  );
}

export function foreignCursor(): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", "after is not a cursor of this query", {
    hint: "Pass the `next` of the previous page, with the same prefix, where, sort and fold.",
  });
}

function placeOf({ order }: SortedQuery, last: Position, following: Position): [Cursor[1], Cursor[2]] {
  if (!isLong(last.key)) return [last.name, last.key.toString("base64")];
  const head = headOf(last.key);
  if (head.equals(headOf(following.key)))
    return [last.name, [last, following].map(({ name, key }) => [name, digestOf(key)])];
  // This position is past all keys with that head, because no string has the byte 0xff.
  return ["", (order.isDescending ? head : Buffer.concat([head, Buffer.of(0xff)])).toString("base64")];
}

function parse(text: string): Cursor | undefined {
  if (!text.startsWith(MARK)) return undefined;
  const isStrings = (value: unknown): boolean =>
    Array.isArray(value) && value.length === 2 && value.every((part) => typeof part === "string");
  try {
    const [query, name, key] = JSON.parse(Buffer.from(text.slice(MARK.length), "base64url").toString()) as unknown[];
    const hasKey = typeof key === "string" || (Array.isArray(key) && key.length === 2 && key.every(isStrings));
    return isStrings([query, name]) && hasKey ? ([query, name, key] as Cursor) : undefined;
  } catch {
    return undefined;
  }
}

/** The order in which a client writes its conditions does not count. */
function digestOfQuery({ prefix, conditions, order }: SortedQuery): string {
  return digestOf(JSON.stringify([prefix, order, conditions.map((condition) => JSON.stringify(condition)).sort()]));
}

function digestOf(data: string | Buffer): string {
  return hash("sha256", data, "base64url").slice(0, 16);
}
