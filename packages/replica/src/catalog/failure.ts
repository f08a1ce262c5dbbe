/** How an unexpected exception in one document is reported. `quarantine/isolation.ts` closes that document. */
import { YarrowError } from "@yarrow/protocol";

const DETAIL_LENGTH_MAX = 300;

/** Wraps an unexpected exception in the error that the document's writers receive. */
export function asRefusal(name: string, error: unknown): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${JSON.stringify(name)} failed: ${describeFailure(error)}`, {
    cause: error,
  });
}

export function describeFailure(error: unknown): string {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return text.slice(0, DETAIL_LENGTH_MAX);
}
