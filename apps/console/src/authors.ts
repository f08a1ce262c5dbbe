/** Reads who wrote the fields of a record, and the value that a conflict has collided with. */
import { ApiError, ask } from "./api.ts";
import { readListed } from "./document-content.ts";
import type { Content } from "./document-content.ts";
import type { Path } from "./values.ts";

/** A value, or a run of text. */
export interface Authored {
  readonly path: Path;
  readonly by: string | null;
  readonly at: string | null;
}

/** Author records arrive after their edits and change no fingerprint, so they are polled. */
export const AUTHORS_REFRESH_MS = 10_000;

export interface Authors {
  readonly parts: readonly Authored[];
  /** Some authors are unknown, and the peer does not record any. */
  readonly isOff: boolean;
}

export const NO_AUTHORS: Authors = { parts: [], isOff: false };

/** Empty if the peer cannot tell, as for a document that has just been deleted. */
export async function readAuthors(name: string, root: string, signal: AbortSignal): Promise<Authors> {
  try {
    const request = { query: { name, root }, signal };
    const answer = await ask<{ recording: boolean; runs: Authored[]; fields?: Authored[] }>("authors/", request);
    const parts = [...answer.runs, ...(answer.fields ?? [])];
    return { parts, isOff: !answer.recording && parts.some(({ by }) => by === null) };
  } catch (error) {
    if (error instanceof ApiError) return NO_AUTHORS;
    throw error;
  }
}

/** Undefined if the record has changed since `content`, whose values may then have other authors. */
export async function readRecordAuthors(content: Content, signal: AbortSignal): Promise<Authors | undefined> {
  const authors = await readAuthors(content.name, "data", signal);
  const now = await readListed(content.name, signal);
  return now?.state === "alive" && now.fingerprint === content.fingerprint ? authors : undefined;
}

/** Lists the users who wrote these parts. Empty if none is known. */
export function namesOf(parts: readonly Authored[]): string {
  const users = new Set(parts.map(({ by }) => by));
  const hasUnknown = users.delete(null);
  return users.size === 0 ? "" : [...users, ...(hasUnknown ? ["an unknown user"] : [])].join(", ");
}

/** The parts of the value at a path, or the plain object that contains it. */
export function partsAt(authors: readonly Authored[], path: Path): Authored[] {
  return authors.filter((one) => one.path.slice(0, path.length).every((key, index) => key === path[index]));
}
