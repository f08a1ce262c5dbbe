/** What the decoders of text share: the description of a source, and the checks of its text. */
import { YarrowError } from "@yarrow/protocol";

/** Where bytes come from, and how to report that they are not text. */
export interface TextSource {
  /** The subject of an error message, such as a file's path. */
  readonly name: string;
  /** The declared encoding. */
  readonly encoding?: string | undefined;
  /** Ends an error message. Default: "save it as UTF-8". */
  readonly remedy?: string;
  /** Default: a `YarrowError` with the code YARROW_CONTENT_INVALID. */
  readonly toError?: (message: string) => Error;
}

/** ASCII in UTF-16 is also valid UTF-8, with a U+0000 next to each character. */
export function refuseNul(text: string, source: TextSource): void {
  if (text.includes("\0"))
    throw refusal(source, "contains NUL characters, so it may be UTF-16 without a byte order mark");
}

export function refusal({ name, remedy = "save it as UTF-8", toError }: TextSource, cause: string): Error {
  const message = `${name} ${cause}; ${remedy}`;
  return toError?.(message) ?? new YarrowError("YARROW_CONTENT_INVALID", message);
}

export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r\n?/g, "\n");
}
