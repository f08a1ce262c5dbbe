/** Finds a space's folder or archive, for the commands that work without a running peer. */
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { spaceArchiveUrl, spaceFolder as folderOf, spaceOf, YarrowError } from "@yarrow/core/command";
import { spaceRequired } from "../control.ts";

export interface SpaceOption {
  readonly space?: string | undefined;
}

/**
 * Returns the folder of the space that `--space` names or, without the option, the data folder itself unless it has
 * only spaces. Errors: YARROW_SPACE_UNKNOWN, YARROW_SPACE_REQUIRED.
 */
export function spaceFolder({ data, space }: SpaceOption & { readonly data: string }): string {
  if (space === undefined && hasDatabase(data)) return data;
  const stored = storedSpaces(data);
  if (space === undefined && stored.length === 0) return data;
  if (space === undefined) throw spaceRequired(stored);
  if (stored.includes(space)) return folderOf(data, space);
  throw new YarrowError("YARROW_SPACE_UNKNOWN", `${data} does not contain the space ${space}`, {
    hint: stored.length === 0 ? "It has no spaces. Check --data." : `It contains ${stored.join(", ")}.`,
  });
}

/** The archive of the space that `--space` names, below the URL that the peer was given. */
export function archiveOf(url: string, { space }: SpaceOption): string {
  return space === undefined ? url : spaceArchiveUrl(url, space);
}

/** Runs `read` on the archive of a document's space or, if there is none, on the archive at the URL itself. */
export async function inArchiveOf<T>(
  name: string,
  url: string,
  options: SpaceOption,
  read: (url: string) => Promise<T>,
): Promise<T> {
  const space = spaceOf(name);
  if (options.space !== undefined || space === undefined) return read(archiveOf(url, options));
  try {
    return await read(archiveOf(url, { space }));
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "NoArchiveError") throw error;
    return read(url);
  }
}

/** The names of the spaces that have a folder in this data folder. */
export function storedSpaces(data: string): string[] {
  const parent = dirname(folderOf(data, "any"));
  return existsSync(parent) ? readdirSync(parent).filter((name) => hasDatabase(folderOf(data, name))) : [];
}

function hasDatabase(folder: string): boolean {
  return existsSync(join(folder, "yarrow.db"));
}
