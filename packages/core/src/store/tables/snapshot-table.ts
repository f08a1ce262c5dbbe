/**
 * The tables of snapshots and lattice checkpoints. A document is loaded from these, and then its newer log rows are
 * applied.
 */
import type { Incarnation } from "@yarrow/protocol";
import type {
  ArrivalSequence,
  Checkpoint,
  DocumentId,
  SnapshotHeader,
  SnapshotKind,
  SnapshotRow,
} from "@yarrow/replica";
import { checked, checksumOf, mixSeed } from "../damage/checksum.ts";
import type { Command, Connection, Query } from "../connections/connection.ts";
import type { DamagedTable } from "../damage/damaged-table.ts";

type StoredSnapshot = [
  sequence: number,
  stateVectorChecksum: number,
  stateVector: Buffer,
  contentChecksum: number,
  content: Buffer,
];

export class SnapshotTable {
  readonly #damaged: DamagedTable;
  readonly #read: Query<StoredSnapshot>;
  readonly #readHeader: Query<[sequence: number, checksum: number, stateVector: Buffer]>;
  readonly #write: Command;
  readonly #delete: Command;
  readonly #copyHeadToBase: Command;
  readonly #readCheckpoint: Query<[sequence: number, lattice: Buffer, checksum: number]>;
  readonly #writeCheckpoint: Command;
  readonly #deleteCheckpoint: Command;

  constructor(connection: Connection, damaged: DamagedTable) {
    this.#damaged = damaged;
    const where = "WHERE document = ? AND incarnation = ? AND kind = ?";
    this.#read = connection.query(
      `SELECT sequence, state_vector_checksum, state_vector, content_checksum, content FROM snapshot ${where}`,
    );
    // These columns precede the content in the row, so SQLite does not read the content's pages.
    this.#readHeader = connection.query(`SELECT sequence, state_vector_checksum, state_vector FROM snapshot ${where}`);
    this.#write = connection.command(
      `INSERT OR REPLACE INTO snapshot
         (document, incarnation, kind, sequence, state_vector_checksum, state_vector, content_checksum, content)
       VALUES (?, ?, ?, ?, ?, ?, ?, ?)`,
    );
    this.#delete = connection.command(`DELETE FROM snapshot ${where}`);
    const copied = "document, incarnation, sequence, state_vector_checksum, state_vector, content_checksum, content";
    this.#copyHeadToBase = connection.command(
      `INSERT INTO snapshot (kind, ${copied}) SELECT 'base', ${copied} FROM snapshot ${where}`,
    );
    this.#readCheckpoint = connection.query("SELECT sequence, lattice, checksum FROM checkpoint WHERE document = ?");
    this.#writeCheckpoint = connection.command(
      "INSERT OR REPLACE INTO checkpoint (document, sequence, lattice, checksum) VALUES (?, ?, ?, ?)",
    );
    this.#deleteCheckpoint = connection.command("DELETE FROM checkpoint WHERE document = ?");
  }

  read(document: DocumentId, incarnation: Incarnation, kind: SnapshotKind): SnapshotRow | undefined {
    const stored = this.#read.get(document, incarnation, kind);
    if (stored === undefined) return undefined;
    const [sequence, stateVectorChecksum, stateVector, contentChecksum, content] = stored;
    const seed = snapshotSeed(document, incarnation, sequence);
    return {
      document,
      incarnation,
      kind,
      sequence,
      stateVector: checked(stateVector, stateVectorChecksum, seed),
      update: checked(content, contentChecksum, seed),
    };
  }

  readHeader(document: DocumentId, incarnation: Incarnation, kind: SnapshotKind): SnapshotHeader | undefined {
    const stored = this.#readHeader.get(document, incarnation, kind);
    if (stored === undefined) return undefined;
    const [sequence, checksum, stateVector] = stored;
    return { sequence, stateVector: checked(stateVector, checksum, snapshotSeed(document, incarnation, sequence)) };
  }

  write(row: SnapshotRow & { readonly update: Uint8Array; readonly stateVector: Uint8Array }): void {
    const { document, incarnation, kind, sequence, stateVector, update } = row;
    const seed = snapshotSeed(document, incarnation, sequence);
    const checksums = [checksumOf(stateVector, seed), checksumOf(update, seed)] as const;
    this.#write.run(document, incarnation, kind, sequence, checksums[0], stateVector, checksums[1], update);
  }

  delete(document: DocumentId, incarnation: Incarnation, kind: SnapshotKind): void {
    this.#delete.run(document, incarnation, kind);
  }

  copyHeadToBase(document: DocumentId, incarnation: Incarnation): void {
    this.#copyHeadToBase.run(document, incarnation, "head");
  }

  quarantine(document: DocumentId, incarnation: Incarnation, kind: SnapshotKind): void {
    const stored = this.#read.get(document, incarnation, kind);
    if (stored === undefined) return;
    const [sequence, , , , content] = stored;
    this.#damaged.keep({ kind: `snapshot ${kind}`, document, incarnation, sequence, content });
    this.delete(document, incarnation, kind);
  }

  readCheckpoint(document: DocumentId): Checkpoint | undefined {
    const stored = this.#readCheckpoint.get(document);
    if (stored === undefined) return undefined;
    const [sequence, lattice, checksum] = stored;
    return { sequence, lattice: checked(lattice, checksum, checkpointSeed(document, sequence)) };
  }

  writeCheckpoint(document: DocumentId, sequence: ArrivalSequence, lattice: Uint8Array): void {
    this.#writeCheckpoint.run(document, sequence, lattice, checksumOf(lattice, checkpointSeed(document, sequence)));
  }

  deleteCheckpoint(document: DocumentId): void {
    this.#deleteCheckpoint.run(document);
  }
}

/** The checksum seed of a snapshot. */
export function snapshotSeed(document: DocumentId, incarnation: Incarnation, sequence: ArrivalSequence): number {
  return mixSeed(mixSeed(document, incarnation), sequence);
}

/** The checksum seed of a lattice checkpoint. */
export function checkpointSeed(document: DocumentId, sequence: ArrivalSequence): number {
  return mixSeed(document, sequence);
}
