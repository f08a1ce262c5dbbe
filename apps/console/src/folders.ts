/** Derives folders from the sorted list of names. It skips over each folder, so their sizes do not matter. */
import { ask } from "./api.ts";

export interface Listed {
  readonly name: string;
  readonly state: "alive" | "deleted";
  readonly incarnation: number;
  readonly fingerprint: string;
  readonly bytes: number;
  readonly changedAt: string;
}

export interface ListPage {
  readonly documents: readonly Listed[];
  readonly next: string | null;
}

interface FolderPage {
  /** Full prefixes, each ending in a slash. */
  readonly folders: readonly string[];
  readonly documents: readonly Listed[];
  readonly next: string | undefined;
}

/** A prefix with this ending sorts after the names that start with the prefix. */
export const PREFIX_END = "\u{10ffff}";
const NAMES_PER_REQUEST = 100;

/** Lists at most `limit` direct children of a folder. */
export async function listFolder(
  prefix: string,
  from: string,
  limit: number,
  signal: AbortSignal,
): Promise<FolderPage> {
  const folders: string[] = [];
  const documents: Listed[] = [];
  for (let after = from; ;) {
    const page = await ask<ListPage>("documents", { query: { prefix, after, limit: NAMES_PER_REQUEST }, signal });
    for (const listed of page.documents) {
      const folder = listed.name.slice(0, listed.name.indexOf("/", prefix.length) + 1);
      if (folder !== folders.at(-1)) {
        if (folders.length + documents.length === limit) return { folders, documents, next: after };
        if (folder === "") documents.push(listed);
        else folders.push(folder);
      }
      after = folder === "" || listed.name.startsWith(folder + PREFIX_END) ? listed.name : folder + PREFIX_END;
    }
    if (page.next === null) return { folders, documents, next: undefined };
  }
}

/** The folders that contain a name, from the top, which is "". */
export function foldersOf(name: string): string[] {
  return ["", ...Array.from(name.matchAll(/\//g), ({ index }) => name.slice(0, index + 1))];
}
