/** Errors about a single archive object. */
import { YarrowError } from "@yarrow/protocol";

/** A listed object no longer exists, usually because a peer merged it. Readers list the archive again and continue. */
export class ObjectGoneError extends YarrowError {
  override readonly name = "ObjectGoneError";
  constructor(key: string) {
    super("YARROW_ARCHIVE_DAMAGED", `${key} is missing from the archive`, {
      hint: "A peer may have merged it during the read; try again. If the error persists, run `yarrow archive verify URL`.",
    });
  }
}

/** An erasure has rewritten an object during a read. It has the same number of rows, in the same order. */
export class ObjectRewrittenError extends ObjectGoneError {}

/** An object's bytes differ from what was written. */
export class DamagedObjectError extends YarrowError {
  readonly key: string;
  constructor(key: string, detail: string) {
    super("YARROW_ARCHIVE_DAMAGED", `${key} in the archive is damaged: ${detail}`, {
      hint: "Run `yarrow archive verify URL` to list all damaged objects, and move them out of the archive. A running peer then uploads the missing documents again.",
    });
    this.key = key;
  }
}
