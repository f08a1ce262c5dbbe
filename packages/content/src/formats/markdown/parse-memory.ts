/**
 * Limits the memory of Markdown parses on a thread that cannot be stopped when its heap is full. The limit is ambient,
 * because it must also cover the parses with which the Markdown writer verifies its output.
 */
import { YarrowError } from "@yarrow/protocol";

/** The memory of a parse for each of these things, including what is built from it, in bytes. */
const BYTES_OF = { lines: 100, tokens: 300, nodes: 800, linkCharacters: 8, jsonCharacters: 24 } as const;

let limit: { readonly bytesMax: number; error?: YarrowError } | undefined;

/** Runs synchronous work. Errors: its own, and YARROW_UPDATE_TOO_LARGE if one of its parses needs more memory. */
export function withParseMemory<T>(bytesMax: number, work: () => T): T {
  const outer = limit;
  limit = { bytesMax };
  try {
    const result = work();
    // The writer takes a failed parse for content that Markdown cannot express.
    if (limit.error !== undefined) throw limit.error;
    return result;
  } finally {
    limit = outer;
  }
}

/** Throws if a parse may not have so many things of this kind. */
export function checkParseMemory(kind: keyof typeof BYTES_OF, count: number): void {
  if (limit === undefined || count * BYTES_OF[kind] <= limit.bytesMax) return;
  const message = `parsing the Markdown needs more than ${Math.floor(limit.bytesMax / 2 ** 20)} MiB of memory`;
  const hint = "Split it across several documents, or give the peer more memory.";
  throw (limit.error = new YarrowError("YARROW_UPDATE_TOO_LARGE", message, { hint }));
}
