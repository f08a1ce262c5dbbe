/**
 * Chooses the files that kept edits take along into a living document. That may be an unrelated one with other readers,
 * so it must not get the other files of the deleted document.
 */
import type { Incarnation } from "@yarrow/protocol";
import type { FileInfo } from "../../api/files.ts";
import { hashId } from "../../companions/stored-file.ts";

export interface LateFiles {
  /** That of the deleted document. */
  readonly incarnation: Incarnation;
  /** That of the living one. */
  readonly target: Incarnation;
  /** The hashed ids of the files that the deletion had seen, if they are known. */
  readonly seen: readonly string[] | undefined;
  /** The restored content as JSON text. */
  readonly content: string;
}

/** The author's files that the deletion had not seen, or that the edits refer to. `author` is null if it is unknown. */
export function isLateFile({ seen, content }: LateFiles, author: string | null): (file: FileInfo) => boolean {
  return ({ id, by }) => {
    if (author !== null && by !== undefined && by !== author) return false;
    return seen?.includes(hashId(id)) === false || namesFile(content, id);
  };
}

export function namesFile(content: string, id: string): boolean {
  return new RegExp(`(?<![\\w-])${RegExp.escape(id)}(?![\\w-])`).test(content);
}
