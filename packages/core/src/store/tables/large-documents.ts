/**
 * Finds the documents that may be close to a limit, in short queries that read no content. A scan leaves a zone map, which
 * says where later scans need not look. Writes only widen it, so it stays true after a rollback.
 */
import type { DocumentId, DocumentRow } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

/** Rows of the document table that one query examines: about a millisecond. */
const SCAN_ROWS = 4_096;
/** Companions are counted in this many ranges of their owners' keys. */
const KEY_RANGES = 256;
/** A *cell* holds the companions whose owners' keys share this many first digits. */
const CELL_DIGITS = 4;

/** The values above which a document is listed. A fence has at most as many ids as bytes. */
export interface SizeThresholds {
  readonly bytes: number;
  readonly pendingBytes: number;
  readonly fenceBytes: number;
}

export interface GroupThresholds {
  readonly count: number;
  readonly bytes: number;
}

/** A page or range that is missing has not been scanned. */
export interface ZoneMap {
  /** Upper bounds for the documents in each page of ids. */
  readonly pages: Record<number, [bytes: number, fenceBytes: number]>;
  /** For each range of keys, the cells that may have a name with this prefix and part. */
  groups?: { readonly prefix: string; readonly part: string; readonly cells: Record<number, string[]> };
}

export class LargeDocuments {
  zones: ZoneMap = { pages: {} };
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  noteCreated(id: DocumentId): void {
    // A new id is the highest, so the rest of its page is empty.
    if (pageOf(id) > pageOf(id - 1)) this.zones.pages[pageOf(id)] = [0, 0];
  }

  noteWritten({ id, name, headBytes, tailBytes, fence }: DocumentRow & { readonly fence: Uint8Array }): void {
    const { pages, groups } = this.zones;
    const bounds = pages[pageOf(id)];
    if (bounds !== undefined) {
      bounds[0] = Math.max(bounds[0], headBytes + tailBytes);
      bounds[1] = Math.max(bounds[1], fence.length);
    }
    if (groups === undefined || !name.startsWith(groups.prefix) || !name.includes(groups.part)) return;
    const cell = name.slice(groups.prefix.length, groups.prefix.length + CELL_DIGITS);
    const cells = groups.cells[Number.parseInt(cell.slice(0, 2), 16)];
    if (cells?.includes(cell) === false) cells.push(cell);
  }

  /** Yields the stored names of live documents, a page at a time. The thresholds may rise between pages. */
  *list(thresholds: () => SizeThresholds): Generator<string[]> {
    const lastId = this.#connection.query<[number | null]>("SELECT max(id) FROM document").get()?.[0] ?? 0;
    const page = this.#connection.query<[string]>(
      `SELECT name FROM document
       WHERE id > @after AND id <= @through AND incarnation % 2 = 1
         AND (head_bytes + tail_bytes > @bytes OR fence_bytes > @fenceBytes OR id IN (
           SELECT document FROM pending WHERE document > @after AND document <= @through
           GROUP BY document HAVING sum(length(segment)) > @pendingBytes))`,
    );
    const measure = this.#connection.query<[number, number]>(
      `SELECT ifnull(max(head_bytes + tail_bytes), 0), ifnull(max(fence_bytes), 0) FROM document
       WHERE id > @after AND id <= @through AND incarnation % 2 = 1`,
    );
    const pending = this.#connection.query(
      "SELECT 1 FROM pending WHERE document > @after AND document <= @through LIMIT 1",
    );
    const { pages } = this.zones;
    for (let at = 0; at <= pageOf(lastId); at++) {
      const [ids, above] = [{ after: at * SCAN_ROWS, through: (at + 1) * SCAN_ROWS }, thresholds()];
      const [bytes, fenceBytes] = (pages[at] ??= measure.get(ids)!);
      const mayExceed = bytes > above.bytes || fenceBytes > above.fenceBytes;
      const names = mayExceed || pending.get(ids) !== undefined ? page.all({ ...above, ...ids }).flat() : [];
      if (mayExceed && names.length === 0) pages[at] = measure.get(ids)!;
      yield names;
    }
  }

  /**
   * Groups the live documents named `<prefix><key>/…` that contain `part` by that key, and yields one name from
   * each group that exceeds a threshold.
   */
  *listGroups(prefix: string, part: string, thresholds: () => GroupThresholds): Generator<string[]> {
    if (this.zones.groups?.prefix !== prefix || this.zones.groups.part !== part)
      this.zones.groups = { prefix, part, cells: this.#initialCells(prefix) };
    const { cells } = this.zones.groups;
    const members = "FROM document WHERE name > ? AND name < ? AND incarnation % 2 = 1 AND instr(name, ?) > 0";
    const listCells = this.#connection.query<[string]>(
      `SELECT DISTINCT substr(name, ${prefix.length + 1}, ${CELL_DIGITS}) ${members}`,
    );
    const page = this.#connection.query<[string]>(
      `SELECT min(name) ${members}
       GROUP BY substr(name, ${prefix.length + 1}, 16)
       HAVING count(*) > ? OR sum(head_bytes + tail_bytes) > ?`,
    );
    for (let range = 0; range < KEY_RANGES; range++) {
      const from = prefix + range.toString(16).padStart(2, "0");
      const { count, bytes } = thresholds();
      const used = (cells[range] ??= listCells.all(from, `${from}g`, part).flat());
      yield used.flatMap((cell) => page.all(prefix + cell, `${prefix}${cell}g`, part, count, bytes).flat());
    }
  }

  /** If no name has the prefix, as in a new store, all ranges are known to be empty without a query for each. */
  #initialCells(prefix: string): Record<number, string[]> {
    const first = this.#connection.query("SELECT 1 FROM document WHERE name > ? AND name < ? LIMIT 1");
    if (first.get(prefix, `${prefix}g`) !== undefined) return {};
    return Object.fromEntries(Array.from({ length: KEY_RANGES }, (_, range) => [range, []]));
  }
}

function pageOf(id: DocumentId): number {
  return Math.floor((id - 1) / SCAN_ROWS);
}
