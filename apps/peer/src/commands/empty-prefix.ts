import { usageError } from "../failure.ts";

/** An empty prefix usually comes from a variable that is not set, and would export the documents of every tenant. */
export function refuseEmptyPrefix(prefix: string | undefined): void {
  if (prefix === "") throw usageError("--prefix must not be empty", "To export all names, omit --prefix.");
}
