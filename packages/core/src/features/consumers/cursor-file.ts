/**
 * A consumer's cursor, stored as a JSON file beside the database. It names the boot epoch that wrote it, so a database
 * that was rolled back is detected. An outdated or damaged file causes duplicates, never a missed event, which is why
 * only the first write is synced.
 */
import fs from "node:fs";
import type { ArrivalSequence, BootRow } from "@yarrow/replica";
import { z } from "zod";
import { replaceFile } from "../../base/files/private-file.ts";
import type { SavedDeliveries } from "./receipts.ts";

/** Below every sequence, including that of a restored document without log rows. */
export const BEFORE_ALL = -1;

export interface Cursor {
  /** Identifies the group and the prefix that the cursor was written for. */
  scope: string;
  /** Changes through this sequence have been delivered or queued, unless `scan` has yet to reach them. */
  read: ArrivalSequence;
  /** This peer cannot confirm the delivery of changes through this sequence. Null until an initial sync ends. */
  baseline: ArrivalSequence | null;
  /** Whether documents through `baseline` came from a sync or a restore, so that their delivery is unknown. */
  isInherited: boolean;
  /** A document that is not queued has no undelivered change through this sequence. It trails `read` in a backlog. */
  complete: ArrivalSequence;
  scan: Scan | null;
}

/** A pass over the documents in name order, for the changes between two sequences that are not read from the log. */
export interface Scan {
  readonly since: ArrivalSequence;
  /** A file may lack it. `read` then applies, which only causes duplicates. */
  readonly through: ArrivalSequence;
  readonly after: string;
}

export interface SavedCursor {
  readonly cursor: Cursor;
  readonly queued: readonly string[];
  /** For each queued document, the sequence after which its edits are undelivered. A file may lack it. */
  readonly since?: readonly ArrivalSequence[] | undefined;
  /** A file may lack it. */
  readonly deliveries?: SavedDeliveries | undefined;
}

const fileSchema = z.object({
  epoch: z.string(),
  cursor: z.object({
    scope: z.string(),
    read: z.int(),
    complete: z.int().optional(),
    baseline: z.int().nullable(),
    isInherited: z.boolean(),
    scan: z.object({ since: z.int(), through: z.int().optional(), after: z.string() }).nullable(),
  }),
  queued: z.array(z.string()),
  since: z.array(z.int()).optional(),
  deliveries: z
    .object({ beforeMs: z.number(), latest: z.array(z.tuple([z.string(), z.string(), z.number()])) })
    .optional(),
});

export function writeCursor(file: string, epoch: string, saved: SavedCursor): void {
  replaceFile(file, JSON.stringify({ epoch, ...saved }), { isDurable: !fs.existsSync(file) });
}

/** The listed deliveries in a file whose cursor is lost. They have happened, whichever database they came from. */
export function readDeliveries(file: string): SavedDeliveries | undefined {
  try {
    const { deliveries } = fileSchema.parse(JSON.parse(fs.readFileSync(file, "utf8")));
    // The group accounts for all other documents.
    return deliveries && { beforeMs: 0, latest: deliveries.latest };
  } catch {
    return undefined;
  }
}

/** `lost` means that the file is damaged or belongs to another database. */
export function readCursor(
  file: string,
  boots: readonly BootRow[],
  lastSequence: ArrivalSequence,
): SavedCursor | "missing" | "lost" {
  let stored: z.infer<typeof fileSchema>;
  try {
    stored = fileSchema.parse(JSON.parse(fs.readFileSync(file, "utf8")));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? "missing" : "lost";
  }
  const index = boots.findIndex(({ epoch }) => epoch === stored.epoch);
  if (index < 0) return "lost";
  // After a rollback, later sequences are reused for other changes.
  const end = (boots[index + 1]?.firstSequence ?? lastSequence + 1) - 1;
  const { read, complete = read, baseline, scan } = stored.cursor;
  const cursor = {
    ...stored.cursor,
    read: Math.min(read, end),
    complete: Math.min(complete, end),
    baseline: baseline === null ? null : Math.min(baseline, end),
    scan: scan && { ...scan, since: Math.min(scan.since, end), through: Math.min(scan.through ?? read, end) },
  };
  const since = stored.since?.map((sequence) => Math.min(sequence, end));
  return { cursor, queued: stored.queued, since, deliveries: stored.deliveries };
}
