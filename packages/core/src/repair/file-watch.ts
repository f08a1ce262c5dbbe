/**
 * Schedules the check of the database file: once a month, and after a crash. It runs one part at a time while the peer
 * is idle, and records its progress in a small file, so that it continues after a restart.
 *
 * Damage that only this check finds is in no user's way yet. It therefore stops only a space, which its host restarts
 * and so repairs. Any other peer reports it and keeps serving.
 */
import path from "node:path";
import { StoreCorruptError } from "@yarrow/replica";
import { backupSlots, runInBackupThread } from "../backup/index.ts";
import { readOrEmpty } from "../base/files/read-or-empty.ts";
import type { Delays } from "../base/time/delays.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { replaceFile } from "../base/files/private-file.ts";
import type { Kernel, Uses } from "../documents/kernel.ts";
import { mayRepairItself, requestRepair } from "../store/damage/damage-mark.ts";
import type { FileCheckJob, FileCheckResult } from "./file-check.ts";

const PROGRESS_FILE = "last-check";
const DAY_MS = 24 * 60 * 60_000;
/** The time between two checks of the file. Higher: damage is found later. Lower: more reading. */
const CHECK_INTERVAL_MS = 30 * DAY_MS;
/** A part that has waited this many pauses for an idle one runs anyway. Higher: a busy peer is checked more slowly. */
const BUSY_PAUSES_MAX = 60;

interface FileWatchParts extends Pick<Kernel, "store" | "problems" | "log" | "fail"> {
  readonly options: { readonly delays: Delays };
  /** Only a space has a path. */
  readonly hosting?: { readonly path: string } | undefined;
}

interface Progress {
  /** When the last complete check ended. */
  readonly endedMs: number;
  readonly nextPart: number;
}

export class FileWatch {
  readonly #parts: FileWatchParts;
  readonly #pauseMs: number;
  readonly #closing = new AbortController();
  #progress: Progress = { endedMs: 0, nextPart: 0 };
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;

  constructor(kernel: Kernel, uses: Uses<FileWatchParts>) {
    this.#parts = { ...kernel, ...uses };
    this.#pauseMs = uses.options.delays.fileCheckPauseMs;
  }

  start(): void {
    const { store } = this.#parts;
    const stored = this.#read() ?? { endedMs: store.listBoots()[0]?.startedMs ?? Date.now(), nextPart: 0 };
    this.#progress = store.wasLeftOpen ? { ...stored, endedMs: 0 } : stored;
    this.#wait(this.#pauseMs);
  }

  /** Resolves when the thread has closed the file. SQLite cannot be interrupted within a part. */
  async close(): Promise<void> {
    this.#closing.abort();
    clearTimeout(this.#timer);
    await this.#running;
  }

  #wait(ms: number, busyPauses = 0): void {
    if (this.#closing.signal.aborted) return;
    const { store } = this.#parts;
    const sequence = store.lastSequence();
    this.#timer = setTimeout(() => {
      // The clock may have been set back.
      const leftMs = CHECK_INTERVAL_MS - Math.abs(Date.now() - this.#progress.endedMs);
      const isBusy = store.lastSequence() !== sequence;
      if (leftMs > 0) this.#wait(Math.min(leftMs, DAY_MS));
      else if (isBusy && busyPauses < BUSY_PAUSES_MAX) this.#wait(this.#pauseMs, busyPauses + 1);
      else this.#running = this.#checkPart();
    }, ms).unref();
  }

  async #checkPart(): Promise<void> {
    const { store, log, problems } = this.#parts;
    const { signal } = this.#closing;
    const job: FileCheckJob = { kind: "check-file", folder: store.folder, part: this.#progress.nextPart };
    try {
      const { damage, isLast } = await backupSlots.run(() => runInBackupThread<FileCheckResult>(job), signal);
      if (signal.aborted) return;
      if (damage !== undefined) {
        // The position stays, so the next attempt finds the damage again, or that it was only a failed read.
        this.#wait(DAY_MS);
        return this.#report(damage);
      }
      problems.end("damage");
      this.#progress = isLast ? { endedMs: Date.now(), nextPart: 0 } : { ...this.#progress, nextPart: job.part + 1 };
      const { endedMs, nextPart } = this.#progress;
      // Even a write without a sync would block the event loop on a disk that hangs.
      await store.syncs.synced();
      replaceFile(path.join(store.folder, PROGRESS_FILE), `${endedMs} ${nextPart}\n`, { isDurable: false });
      this.#wait(this.#pauseMs);
    } catch (error) {
      if (signal.aborted) return;
      log({
        level: "warn",
        message: "could not check the database file; retrying in a day",
        fields: { error: messageOf(error) },
      });
      this.#wait(DAY_MS);
    }
  }

  #report(damage: string): void {
    const { store, problems, hosting, fail } = this.#parts;
    if (!mayRepairItself(store.folder))
      return problems.report("damage", `${damage}; restore a backup, or stop the peer and run \`yarrow repair\``);
    requestRepair(store.folder, damage);
    problems.report("damage", `${damage}; the next start repairs it`);
    if (hosting !== undefined && hosting.path !== "") fail(new StoreCorruptError(damage));
  }

  /** Undefined if the file is missing or unreadable. */
  #read(): Progress | undefined {
    const text = readOrEmpty(path.join(this.#parts.store.folder, PROGRESS_FILE));
    const found = /^(\d{1,15}) (\d{1,3})\n$/.exec(text);
    return found === null ? undefined : { endedMs: Number(found[1]), nextPart: Number(found[2]) };
  }
}
