/**
 * A file beside a large database with what a start would otherwise compute from every document: the branches of the set
 * tree, and the tallies and zone map of the document table. All of it is derived, so the file may be missing, damaged
 * or of any age. It is not in the database, so that backups and repairs never carry it along.
 *
 * 1. A clean stop *seals* the cache with the database's last start and its file's identity, size and times. Any program
 *    that writes or replaces the database breaks the seal.
 * 2. The tallies and the zone map are used only under an unbroken seal.
 * 3. Without one, the set tree compares every branch with its leaves at once, and otherwise before its first link. The
 *    branches are also saved while the peer runs, so that few of them differ after a crash.
 */
import fs from "node:fs";
import path from "node:path";
import type { NodePath } from "@yarrow/protocol";
import type { BranchCache, BucketRow, SavedBranches } from "@yarrow/replica";
import { clearTimeout, nextTurn, setTimeout } from "../../base/time/background.ts";
import { replaceFile } from "../../base/files/private-file.ts";
import { leafChecksum } from "../tables/bucket-table.ts";
import type { BucketTable } from "../tables/bucket-table.ts";
import { textSeed } from "../damage/checksum.ts";
import type { Connection } from "../connections/connection.ts";
import type { DocumentTable, Tallies } from "../tables/document-table.ts";
import type { LargeDocuments, ZoneMap } from "../tables/large-documents.ts";

const FILE = "start-cache";
/** Part of the checksum, so that a file in another format is ignored. */
const FORMAT = 1;
/** The length of a branch's path in this format. */
const BRANCH_DIGITS = 3;
/** Lower: more writes of about 250 KB. Higher: a start after a crash reads more leaves. */
const SAVE_INTERVAL_MS = 30_000;
/** A running peer saves the branches only after it has written this many leaves. */
const LEAF_WRITES_MIN = 64;
/** Branches whose stamps are read in one turn of the event loop: about 10 ms with two million documents. */
const STAMPS_PER_TURN = 256;

export interface StartCacheParts {
  readonly connection: Connection;
  readonly buckets: BucketTable;
  readonly documents: DocumentTable;
  readonly large: LargeDocuments;
  /** The result of {@link describeClosedFile} from before the database was opened. */
  readonly closedFile: string | undefined;
}

interface Content {
  readonly branches: readonly number[];
  readonly seal?: { readonly file: string; readonly boot: string; readonly tallies: Tallies; readonly zones: ZoneMap };
}

/** Changes whenever the database is written or replaced. Undefined while its write-ahead log may hold commits. */
export function describeClosedFile(file: string): string | undefined {
  if ((fs.statSync(`${file}-wal`, { throwIfNoEntry: false })?.size ?? 0) > 0) return undefined;
  const stats = fs.statSync(file, { bigint: true, throwIfNoEntry: false });
  return stats && [stats.ino, stats.size, stats.mtimeNs, stats.ctimeNs].join(" ");
}

export class StartCache implements BranchCache {
  readonly stampOf: BranchCache["stampOf"] = leafChecksum;
  readonly #parts: StartCacheParts;
  readonly #file: string;
  #saved: SavedBranches | undefined;
  /** The stamps that were read ahead. Each is used once, when the tree is built. */
  readonly #stamps = new Map<NodePath, number>();
  #current: () => readonly number[] | undefined = () => undefined;
  /** The number of leaf writes that the file includes. */
  #savedWrites = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;

  /** Create it before anything is written. */
  constructor(parts: StartCacheParts) {
    this.#parts = parts;
    this.#file = path.join(parts.connection.folder, FILE);
    const { branches, seal } = this.#read() ?? {};
    const isSealed = seal !== undefined && seal.file === parts.closedFile && seal.boot === this.#lastBoot();
    this.#saved = branches && { branches, isSealed };
    if (!isSealed) return;
    parts.documents.tallies = seal.tallies;
    parts.large.zones = seal.zones;
    this.#savedWrites = 0;
  }

  /** If the tree will soon need the stamps, reads them in short turns. Call it before the replica is created. */
  async readAhead({ expectsLink }: { readonly expectsLink: boolean }): Promise<void> {
    if (this.#saved === undefined || (this.#saved.isSealed && !expectsLink)) return;
    // The tree then compares them at once, before a write can outdate them.
    this.#saved = { ...this.#saved, isSealed: false };
    for (let at = 0; at < 16 ** BRANCH_DIGITS; at++) {
      if (at % STAMPS_PER_TURN === 0) await nextTurn();
      const branch = at.toString(16).padStart(BRANCH_DIGITS, "0");
      this.#stamps.set(branch, this.#parts.buckets.sumChecksums(branch));
    }
  }

  attach(current: () => readonly number[] | undefined): SavedBranches | undefined {
    const saved = this.#parts.buckets.writes === 0 ? this.#saved : undefined;
    this.#saved = undefined;
    this.#current = current;
    this.#timer ??= setTimeout(() => void this.#saveChanges(), SAVE_INTERVAL_MS).unref();
    return saved;
  }

  readStamp(branch: NodePath): number {
    const stamp = this.#stamps.get(branch) ?? this.#parts.buckets.sumChecksums(branch);
    this.#stamps.delete(branch);
    return stamp;
  }

  listLeaves(branch: NodePath): BucketRow[] {
    return this.#parts.buckets.listUnder(branch);
  }

  /** Call it after the last commit of a clean stop, and its result once the database is closed. */
  prepareSeal(): () => void {
    const { connection, documents, large } = this.#parts;
    const [branches, boot] = [this.#current(), this.#lastBoot()];
    return () => {
      if (branches === undefined) return;
      this.#write(() => {
        const file = describeClosedFile(connection.file);
        return file === undefined
          ? { branches }
          : { branches, seal: { file, boot, tallies: documents.tallies, zones: large.zones } };
      });
    };
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  async #saveChanges(): Promise<void> {
    // A write to a disk that hangs would block the event loop.
    await this.#parts.connection.syncs.synced();
    if (this.#timer === undefined) return;
    const { writes } = this.#parts.buckets;
    this.#timer.refresh();
    if (writes < this.#savedWrites + LEAF_WRITES_MIN) return;
    this.#savedWrites = writes;
    const branches = this.#current();
    if (branches !== undefined) this.#write(() => ({ branches }));
  }

  #lastBoot(): string {
    return (
      this.#parts.connection.query<[string]>("SELECT epoch FROM boot ORDER BY number DESC LIMIT 1").get()?.[0] ?? ""
    );
  }

  #read(): Content | undefined {
    try {
      const [checksum, json = ""] = fs.readFileSync(this.#file, "utf8").split("\n");
      return textSeed(FORMAT + json) === Number(checksum) ? (JSON.parse(json) as Content) : undefined;
    } catch {
      return undefined;
    }
  }

  #write(content: () => Content): void {
    try {
      const json = JSON.stringify(content());
      replaceFile(this.#file, `${textSeed(FORMAT + json)}\n${json}`, { isDurable: false });
    } catch {
      // The next start only takes longer. A full or failing disk is reported by the commits.
    }
  }
}
