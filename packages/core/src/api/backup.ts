/** Public types for backups. */
import type { ClusterId, PeerId } from "@yarrow/protocol";

export interface BackupOptions {
  /** Cancels the backup and removes its partial file. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: BackupProgress) => void) | undefined;
  /** The read rate limit. Default: {@link BACKUP_BYTES_PER_SECOND}. Infinity means no limit. */
  readonly maxBytesPerSecond?: number | undefined;
  /**
   * Replace an existing file. Default false. If the new backup is [doubtful](storage.md#doubtful-backups), it is
   * saved as `FILE.doubtful` instead, and the call rejects with YARROW_BACKUP_FAILED.
   */
  readonly force?: boolean | undefined;
  /** The name to show in the log and in `status`, if the file will end up under another name. */
  readonly toldAs?: string | undefined;
}

/**
 * The results of backups since the peer started, not counting cancelled ones. `last` may be an earlier backup found in
 * the schedule's folder. Times are by the peer's clock, in ms since the Unix epoch.
 */
export interface BackupStatus {
  readonly running: Omit<BackupProgress, "waiting"> | undefined;
  readonly last: { readonly takenMs: number; readonly file: string; readonly bytes: number } | undefined;
  readonly taken: number;
  readonly failures: number;
  /** Why the last backup failed. Undefined if it succeeded. */
  readonly lastFailure: string | undefined;
}

/** The metadata stored in a backup. The format is stable: `yarrow backup --verify --json` prints it. */
export interface BackupManifest {
  readonly format: number;
  /** When the snapshot was taken, by the clock of the peer that was backed up, in ms since the Unix epoch. */
  readonly takenMs: number;
  /**
   * The backup's sequence number in its peer's schedule, which is independent of the clock. Undefined for a manual
   * backup.
   */
  readonly order?: number | undefined;
  /** The release that wrote the backup. */
  readonly version: string;
  readonly schema: number;
  readonly peerId: PeerId;
  readonly clusterId: ClusterId | undefined;
  /** The id of the peer's last start. */
  readonly epoch: string | undefined;
  /** The sequence number of the last change in the backup. */
  readonly lastSequence: number;
  /** The fingerprint of all documents, as 32 hex digits. Undefined if damaged rows prevented computing it. */
  readonly root: string | undefined;
  readonly documents: {
    readonly alive: number;
    readonly deleted: number;
    readonly pending: number;
    readonly quarantined: number;
  };
  /** Up to 100 names whose content was already lost. Absent if there are none. */
  readonly unreadable?: readonly string[] | undefined;
  /** Set if the peer had not finished its initial sync, so the backup may lack documents. */
  readonly filling?: true | undefined;
  readonly logRows: number;
  /** The public keys for client authentication that the peer received with its invitation. */
  readonly signInKeys?: readonly string[] | undefined;
  /** The number of rows checked in all tables, and those that were already damaged on the peer's disk. */
  readonly rows: { readonly checked: number; readonly damaged: number; readonly examples: readonly string[] };
  readonly database: {
    readonly bytes: number;
    readonly pageBytes: number;
    readonly sha256: string;
    readonly partBytes: number;
    /** SHA-256 of each part in order, in hex; the last part may be shorter. */
    readonly parts: readonly string[];
  };
}

export interface BackupSchedule {
  /** Created when missing. */
  readonly folder: string;
  /** The interval in ms, at least {@link BACKUP_EVERY_MS_MIN}. Default: the data folder's last value, or else one hour. */
  readonly everyMs?: number | undefined;
  /** The number of backups to keep, at least 1. Default: the data folder's last value, or else 48. */
  readonly keep?: number | undefined;
  /** The read rate limit, as for `Peer.backup`. */
  readonly maxBytesPerSecond?: number | undefined;
}

/** The progress of one stage. The unit is database pages for `copy` and `hash`, and otherwise rows or documents. */
export interface BackupProgress {
  /**
   * `wait`: another backup is running. `copy`: copying database pages. `hash`: hashing them. `rows`: verifying row
   * checksums. `documents`: writing restored documents.
   */
  readonly stage: "wait" | "copy" | "hash" | "rows" | "documents";
  readonly done: number;
  readonly total: number;
  /** Set when reading an archive has begun to wait for its store: the error of the failed request. */
  readonly waiting?: string | undefined;
}
