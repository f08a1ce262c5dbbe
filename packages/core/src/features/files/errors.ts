/** The errors of files and uploads. */
import { YarrowError } from "@yarrow/protocol";
import { FILE_BYTES_MAX, FILE_ID_MAX } from "./limits.ts";

/** A client discards its file after this error. */
export class ErasedError extends YarrowError {
  constructor(name: string) {
    super("YARROW_DOCUMENT_DELETED", `${name} has been erased`);
  }
}

export function fileNotFound(name: string, id: unknown): YarrowError {
  const shown = JSON.stringify(String(id).slice(0, FILE_ID_MAX));
  return new YarrowError("YARROW_FILE_NOT_FOUND", `${name} has no file with the id ${shown} on this peer`, {
    hint: "List the document's files to get their ids. A file that was added on another peer may not have arrived yet.",
  });
}

export function fileIncomplete(name: string, id: string): YarrowError {
  return new YarrowError("YARROW_FILE_INCOMPLETE", `this peer does not have all of the file ${id} of ${name}`, {
    hint: "Try again later, or use the peer where the file was added.",
  });
}

export function fileExists(name: string, id: string): YarrowError {
  return new YarrowError("YARROW_FILE_EXISTS", `${name} already has a file with the id ${id} and different content`, {
    hint: "Files cannot be changed. Choose another id.",
  });
}

export function fileTooLarge(): YarrowError {
  const message = `the file is larger than the limit of ${FILE_BYTES_MAX} bytes; nothing was stored`;
  return new YarrowError("YARROW_FILE_TOO_LARGE", message);
}

/** Throws an error of the file system again, as YARROW_STORE_FULL if the disk is full. */
export function rethrowDiskError(cause: unknown): never {
  if (!["ENOSPC", "EDQUOT"].includes((cause as NodeJS.ErrnoException).code ?? "")) throw cause;
  throw new YarrowError("YARROW_STORE_FULL", "the disk has no space for the file; nothing was stored", { cause });
}
