/** Converts the replica's eviction of a subscriber, or its refusal of a write, into the error that the caller sees. */
import { YarrowError } from "@yarrow/protocol";
import type { Evict } from "@yarrow/replica";
import { TOMBSTONE_HINT } from "../base/errors/tombstone-hint.ts";

/** A rule of the `validate` option has refused the write. */
export class WriteRefusedError extends YarrowError {
  /** What the rule returned or threw, as one line of text. */
  readonly reason: string;

  constructor(message: string, reason: string) {
    super("YARROW_WRITE_REFUSED", message);
    this.reason = reason;
  }
}

/** Prefixes the message with the document's name, unless it already starts with it. */
export function evictedError(name: string, failure: Pick<Evict, "code" | "detail">): YarrowError {
  const { code, detail } = failure;
  const hasName = code !== "YARROW_WRITE_REFUSED" && detail.startsWith(JSON.stringify(name));
  return hasName ? new YarrowError(code, detail) : failedWrite(name, failure);
}

export function failedWrite(name: string, { code, detail }: Pick<Evict, "code" | "detail">): YarrowError {
  const message = `${name}: ${detail}`;
  if (code === "YARROW_DOCUMENT_TOO_LARGE")
    return new YarrowError(code, message, { hint: `Delete or split content. ${TOMBSTONE_HINT}` });
  return code === "YARROW_WRITE_REFUSED" ? new WriteRefusedError(message, detail) : new YarrowError(code, message);
}
