/**
 * A base identifies the state of a document that a caller has read. Its form is `incarnation.fingerprint.time`. The
 * first two parts identify the state on every peer. The time of the last change tells a peer where in its history to
 * look for it. The HTTP API may append a signature, which it checks itself.
 */
import { YarrowError } from "@yarrow/protocol";
import type { DisputedWord, Incarnation } from "@yarrow/protocol";
import { DISPUTED_WORDS_MAX } from "./limits.ts";

export interface Base {
  readonly incarnation: Incarnation;
  /** 32 hex digits. */
  readonly fingerprint: string;
  readonly changedMs: number;
}

export function formatBase({ incarnation, fingerprint, changedMs }: Base): string {
  return `${incarnation}.${fingerprint}.${Math.floor(changedMs)}`;
}

/** Returns undefined for any other text, such as the id of a version. */
export function parseBase(text: string): Base | undefined {
  const [, incarnation, fingerprint, changedMs] =
    /^(\d{1,15})\.([0-9a-f]{32})\.(\d{1,15})(?:\.[\w-]{22})?$/.exec(text) ?? [];
  if (fingerprint === undefined) return undefined;
  return { incarnation: Number(incarnation), fingerprint, changedMs: Number(changedMs) };
}

export function unknownBase(name: string, reason: string): YarrowError {
  return new YarrowError("YARROW_BASE_UNKNOWN", `${name}: ${reason}; nothing was written`, {
    hint: "Read the document again from this peer, and write with the new base.",
  });
}

/** The write conflicts with what has happened since its base. */
export function staleBase(problem: string): YarrowError {
  return new YarrowError("YARROW_BASE_UNKNOWN", `the base is out of date: ${problem}; nothing was written`, {
    hint: "Read the document again, and write with the new base.",
  });
}

export function baseRequired(name: string, root: string): YarrowError {
  const message =
    `${name}: a write without a base would replace the content of the root ${JSON.stringify(root)}, including edits ` +
    "that its sender has not seen; nothing was written. Pass the base of a read, If-Match or expects, or else " +
    "overwrite: true (?overwrite=true, --overwrite)";
  return new YarrowError("YARROW_BASE_REQUIRED", message, {
    hint: "With a base, the edits made since the read are kept. To add to a text, use append.",
  });
}

/** The write and another edit have changed the same words in different ways. */
export function disputedWords(words: readonly DisputedWord[]): YarrowError {
  const which = words.length === 1 ? "a word" : `${words.length} words`;
  const message = `the base is out of date: someone has changed ${which} that the write changes too; nothing was written`;
  return new YarrowError("YARROW_BASE_UNKNOWN", message, {
    hint: "Take back your change of each listed word, and write again with the same base.",
    words: words.slice(0, DISPUTED_WORDS_MAX),
  });
}

export const DELETED_SINCE = "the document was deleted or recreated after the base was read";
