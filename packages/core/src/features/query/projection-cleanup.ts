/**
 * Scrubs erased content from `query.db`, and shrinks that file. All spaces share the projection thread, so both work in
 * short steps, and neither blocks on a reader.
 *
 * Each can be abandoned between any two steps, and repeated from its beginning.
 *
 * While the file is scrubbed, nothing in this process may open it. A writer would reuse pages that the scrubber takes for
 * free, and closing the scrubber's descriptor releases the POSIX locks of all connections in the process. Queries may
 * continue: their processes have their own locks, their connections are read-only, and only unused bytes change.
 */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { performance } from "../../base/time/performance.ts";
import { FreeSpaceScrubber } from "../../store/scrubbing/free-space-scrub.ts";
import { PROJECTION_FILE } from "./projection-schema.ts";
import { removeProjection } from "./projection-table.ts";
import type { ProjectionTable } from "./projection-table.ts";
import { READER_WAIT_MAX_MS, READER_WAIT_MIN_MS, SCRUB_STEP_MS } from "./query-limits.ts";

/**
 * What the thread does for this space before the next step.
 * - `pass`: it projects the latest changes.
 * - `hold`: it leaves the file alone.
 * - `wait`: the same, and it gives the readers time to finish.
 */
export type Interlude = "pass" | "hold" | "wait";

export type Cleanup<Result = void> = Generator<Interlude, Result, void>;

const TOO_FULL = "the disk is too full. Stop the peer and delete the file, which the next query rebuilds.";

/**
 * Leaves nothing of the removed documents in the file, and deletes a file for which that is impossible. It calls `close`
 * when it has finished with the table.
 */
export function* wipeProjection(folder: string, table: ProjectionTable, close: () => void): Cleanup {
  const isPurged = yield* withInterlude("hold", table.purgeIndexes());
  for (let waitMs = READER_WAIT_MIN_MS; !(yield* emptyLog(table, waitMs));) {
    waitMs = Math.min(2 * waitMs, READER_WAIT_MAX_MS);
    yield "pass";
  }
  close();
  const isScrubbed = isPurged && (yield* scrubFile(path.join(folder, PROJECTION_FILE)));
  if (!isScrubbed) removeProjection(folder);
}

/** Returns free space to the file system, or else the reason why some remains. */
export function* shrinkProjection(table: ProjectionTable): Cleanup<string | undefined> {
  try {
    if (!(yield* withInterlude("pass", table.shrink()))) return TOO_FULL;
    const isEmpty = yield* emptyLog(table, READER_WAIT_MAX_MS);
    return isEmpty ? undefined : "a query is reading it. Compact again when that has finished.";
  } catch (error) {
    if (error instanceof Database.SqliteError && error.code === "SQLITE_FULL") return TOO_FULL;
    throw error;
  }
}

function* withInterlude<Result>(interlude: Interlude, steps: Generator<void, Result, void>): Cleanup<Result> {
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    yield interlude;
  }
}

/** Nothing is written while this waits. Overlapping queries would otherwise keep some part of the log in use forever. */
function* emptyLog(table: ProjectionTable, waitMs: number): Cleanup<boolean> {
  const untilMs = performance.now() + waitMs;
  while (!table.emptyLog()) {
    if (performance.now() >= untilMs) return false;
    yield "wait";
  }
  return true;
}

/**
 * Overwrites the file's free space. VACUUM is avoided because it needs disk space for two more copies. The write-ahead
 * log must be empty, and this process must not have the file open. Returns false if its format does not allow scrubbing.
 */
function* scrubFile(name: string): Cleanup<boolean> {
  const file = fs.openSync(name, "r+");
  try {
    const scrubber = new FreeSpaceScrubber(file);
    if (!scrubber.isFit) return false;
    for (let page: number | undefined = 1; page !== undefined;) {
      yield "hold";
      page = scrubber.wipe([], page, SCRUB_STEP_MS);
      // One sync at the end would be a long step.
      fs.fdatasyncSync(file);
    }
    return true;
  } finally {
    fs.closeSync(file);
  }
}
