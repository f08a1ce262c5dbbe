/**
 * The limit on concurrent client sessions: the configured maximum, capped by the process's open file limit minus a
 * reserve for storage and peer links. Further clients are told to retry, and the peer logs a warning.
 */
import { readOpenFilesMax } from "../base/files/file-limit.ts";
import { SESSIONS_MAX } from "../base/limits.ts";
import type { LogLine } from "../base/monitoring/log.ts";

/**
 * Descriptors reserved for handshakes, commands, the store, threads and rejected connections. Open links take theirs as
 * they come, and `FileLimit`, which tracks real use, then turns clients away first.
 */
const OTHER_FILES = 256;
/** Sessions get at least this share of a low file limit, because most of the reserve is then unused. */
const SESSIONS_SHARE_MIN = 1 / 2;
/** Minimum interval between warnings, since rejections come in bursts. */
const TOLD_AGAIN_MS = 60_000;

export interface SessionLimitOptions {
  /** Default {@link SESSIONS_MAX}. */
  readonly maxSessions?: number;
  readonly log?: (line: LogLine) => void;
  /** A monotonic clock in milliseconds. */
  readonly clock?: () => number;
  /** Default: the process's open file limit. */
  readonly openFilesMax?: number;
}

export class SessionLimit {
  readonly max: number;
  readonly #options: Required<SessionLimitOptions>;
  #toldAt = Number.NEGATIVE_INFINITY;
  #refused = 0;

  constructor(options: SessionLimitOptions = {}) {
    const { maxSessions = SESSIONS_MAX, log = () => undefined, clock = Date.now } = options;
    const openFilesMax = options.openFilesMax ?? readOpenFilesMax();
    this.#options = { maxSessions, log, clock, openFilesMax };
    this.max = Math.min(maxSessions, Math.max(openFilesMax * SESSIONS_SHARE_MIN, openFilesMax - OTHER_FILES));
  }

  /** Whether one more session fits, given the number that are open. */
  admits(sessions: number): boolean {
    if (sessions < this.max) return true;
    this.#refused += 1;
    this.#tell(sessions);
    return false;
  }

  #tell(sessions: number): void {
    const { maxSessions, log, clock, openFilesMax } = this.#options;
    const now = clock();
    if (now < this.#toldAt + TOLD_AGAIN_MS) return;
    this.#toldAt = now;
    const remedy = this.max < maxSessions ? "raise the open file limit (ulimit -n, LimitNOFILE)" : "raise max-sessions";
    const message = `the session limit is reached, so new clients are rejected; ${remedy}`;
    log({ level: "warn", message, fields: { sessions, maxSessions, openFilesMax, refused: this.#refused } });
    this.#refused = 0;
  }
}
