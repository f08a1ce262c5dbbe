/** Names documents in the error of a hand-over. */
import { isReservedName } from "../document/names/reserved-names.ts";

/** Documents that are named as not handed over. */
const NAMED_MAX = 3;

export function describeNames(names: readonly string[]): string {
  const own = names.filter((name) => !isReservedName(name));
  const parts = own.slice(0, NAMED_MAX).map((name) => JSON.stringify(name));
  if (own.length > NAMED_MAX) parts.push(`at least ${own.length - NAMED_MAX} more`);
  if (own.length < names.length) parts.push("internal records such as files, versions or revocations");
  return parts.join(", ");
}
