/** Finds a space's folder or archive, for the commands that work without a running peer. */
import { spaceArchiveUrl, spaceOf, storedReplicas, UNLISTED, YarrowError } from "@yarrow/core/command";
import { spaceRequired } from "../control.ts";

export interface SpaceOption {
  readonly space?: string | undefined;
}

/**
 * Returns the folder of the space that `--space` names or, without the option, the data folder itself unless it has
 * only spaces. Errors: YARROW_SPACE_UNKNOWN, YARROW_SPACE_REQUIRED.
 */
export function spaceFolder({ data, space }: SpaceOption & { readonly data: string }): string {
  const replicas = storedReplicas(data);
  const found = replicas.get(space ?? UNLISTED);
  if (found !== undefined) return found;
  const stored = storedSpaces(data);
  if (space === undefined && stored.length === 0) return data;
  if (space === undefined) throw spaceRequired(stored);
  throw new YarrowError("YARROW_SPACE_UNKNOWN", `${data} does not contain the space ${space}`, {
    hint: stored.length === 0 ? "It has no spaces. Check --data." : `It contains ${stored.join(", ")}.`,
  });
}

/** Runs `read` on the archive of a document's space or, if there is none, on the archive at the URL itself. */
export async function inArchiveOf<T>(
  name: string,
  url: string,
  options: SpaceOption,
  read: (url: string) => Promise<T>,
): Promise<T> {
  const space = spaceOf(name);
  if (options.space !== undefined || space === undefined) return read(spaceArchiveUrl(url, options.space ?? UNLISTED));
  try {
    return await read(spaceArchiveUrl(url, space));
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "NoArchiveError") throw error;
    return read(url);
  }
}

/** The names of the spaces in a data folder or a backup set. */
export function storedSpaces(source: string): string[] {
  return [...storedReplicas(source).keys()].filter((space) => space !== UNLISTED);
}
