/** The part of a prefix that a collection with `where` has. */
import { toBase64 } from "lib0/buffer";
import { digest } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import { clientError } from "../base/store.ts";
import type { CollectionOptions } from "./api.ts";
import { compile, hasJsonRoot } from "./matcher.ts";
import { load } from "./updates.ts";
import { ROOT } from "./values.ts";

export interface Selection {
  /** Equal for the same prefix and conditions, in any order. */
  readonly id: string;
  readonly prefix: string;
  readonly where: CollectionOptions["where"];
  /** `value` is that of `state`. Both are undefined if the record does not exist. */
  readonly matches: (value: object | undefined, state: Uint8Array | undefined) => boolean;
}

/** Undefined if there are no conditions. Errors: config, invalid. */
export function selectionOf(prefix: string, options: CollectionOptions | undefined): Selection | undefined {
  const { where = {}, ...others } = options ?? {};
  const [unknown] = Object.keys(others);
  if (unknown) throw clientError("config", `a collection has only the option where, got ${JSON.stringify(unknown)}`);
  const { conditions, matches } = compile(where, (...parts) => clientError("invalid", parts.join(". ")));
  if (!conditions.length) return undefined;
  return {
    id: toBase64(digest(encodeUtf8(JSON.stringify([prefix, conditions]))).subarray(0, 12)),
    prefix,
    where: JSON.parse(JSON.stringify(where)) as typeof where,
    // A document without a JSON root fails every condition, although it reads as an empty object or an array.
    matches: (value, state) => !!value && matches(value) && (hasFields(value) || hasJsonRoot(load(state), ROOT)),
  };
}

function hasFields(value: object): boolean {
  return !Array.isArray(value) && Object.keys(value).length > 0;
}
