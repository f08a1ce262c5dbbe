/**
 * Checks whether a backup may still contain an erased document, in which case it must be deleted to complete the
 * erasure.
 */
import type { Incarnation } from "@yarrow/protocol";
import { WIPED } from "../store/scrubbing/scrub-schedule.ts";
import { openAtRest } from "./read-database.ts";

/**
 * Returns false if the document did not exist yet or was already erased and scrubbed. Content that has left the history
 * may remain in unused pages, which a backup copies as they are. Returns true for an unreadable file.
 */
export function mayHold(file: string, name: string, erasure: Incarnation): boolean {
  try {
    using database = openAtRest(file);
    const incarnation = database
      .prepare<[string], number>("SELECT incarnation FROM document WHERE name = ?")
      .pluck()
      .get(name);
    const mark = database.prepare("SELECT value FROM meta WHERE key = 'wiping'").pluck().get();
    return incarnation !== undefined && (incarnation < erasure || mark !== WIPED);
  } catch {
    return true;
  }
}
