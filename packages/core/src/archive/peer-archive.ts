/**
 * The main-thread side of archiving: joins the archive thread, joins again if the archiver fails, and turns its reports
 * into status, log lines and problems. The peer never waits for an upload.
 */
import { REPLICA_DEFAULTS } from "@yarrow/replica";
import type { Fact, LinkId, ReplicaConfig, Store } from "@yarrow/replica";
import { ChildController } from "../base/concurrency/child-controller.ts";
import { sleep } from "../base/time/background.ts";
import type { Delays } from "../base/time/delays.ts";
import { messageOf } from "../base/errors/error-message.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { joinThread } from "../base/threads/shared-thread.ts";
import type { Tenancy } from "../base/threads/shared-thread.ts";
import { startThread } from "../base/threads/start-thread.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";
import type { Deadline, Scheduler } from "../base/time/scheduler.ts";
import type { ArchiveOptions, ArchiveStatus } from "../api/archive.ts";
import { reserveArchiveSyncs } from "../store/durability/sync-pool.ts";
import type {
  ArchiveCommand,
  ArchiveReport,
  ArchiveSetup,
  ArchiveState,
  Probe,
  ProbeReport,
} from "./archive-messages.ts";
import { readArchiveUrl } from "./archive-mark.ts";
import { unconfirmedErasure, UNORDERED_STORE } from "./object-store/object-store.ts";
import { isFolder } from "./object-store/pinned-store.ts";
import type { Erasures } from "../documents/erasures.ts";

/**
 * How long unarchived rows are kept beyond the history window. After that they are pruned, leaving a gap in the
 * archive's history.
 */
const ARCHIVE_HOLD_MS = 24 * 3_600_000;
const FLUSH_POLL_MS = 100;
/** The pause between two checks of a hand-over that waits for its archive to return. */
const CHECK_AGAIN_MS = 1_000;
const RESTART_MS = 5_000;
/** How long an erasure waits for the archive. */
const ERASING_MS = 30_000;

const REPLACED =
  "the archive was emptied, unmounted or replaced, and this peer fills a new one in its place; if that is a folder, mount it again, or restart the peer to accept the new archive";

export interface PeerArchiveParts {
  readonly store: Pick<Store, "readPhase">;
  readonly delays: Delays;
  readonly scheduler: Scheduler;
  readonly options: ArchiveOptions;
  readonly config: Partial<Pick<ReplicaConfig, "historyMs">>;
  readonly folder: string;
  readonly authorities: Authorities;
  /** The configured peers. With any, documents that only the archive holds are expected to arrive from them. */
  readonly peers: readonly string[];
  readonly log: (line: LogLine) => void;
}

/**
 * A thread has one set of certificate authorities, and reads credentials from its own copy of the environment. Peers
 * therefore share it only if both are the same. Throws if the thread cannot be started.
 */
export function joinArchiveThread(
  { extra }: Authorities,
  setup: ArchiveSetup | Probe,
  onReport: ((report: ArchiveReport) => void) | ((report: ProbeReport) => void),
): Tenancy<ArchiveCommand> {
  const key = JSON.stringify(["archive", extra, process.env]);
  return joinThread({ key, start: () => startThread("archive", { data: extra }) }, setup, onReport);
}

/** Makes erasures list the archive that this start lacks as pending. The archiver finds them when it runs again. */
export function registerMissingArchive(folder: string, erasures: Erasures): void {
  const url = withoutCredentials(readArchiveUrl(folder) ?? "(unknown URL)");
  erasures.register({ kind: "archive", url, erase: () => Promise.resolve(undefined) });
}

export class PeerArchive {
  readonly #parts: PeerArchiveParts;
  readonly #logVersion = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #cutOff = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #links = new Set<LinkId>();
  #problems: Problems | undefined;
  #tenancy: Tenancy<ArchiveCommand> | undefined;
  readonly #restart: Deadline;
  #state: ArchiveState | undefined;
  #committed = 0;
  #written = { objects: 0, bytes: 0 };
  /** Since when the archive has not been known to hold a complete copy. */
  #incompleteSinceMs: number | undefined = Date.now();
  #threadFailure: string | undefined;
  #maintenanceFailure: string | undefined;
  #delay: string | undefined;
  #isClosed = false;
  /** The number of checks that hand-overs have asked for. */
  #checks = 0;
  /** Listeners for documents that have been erased from the archive. */
  readonly #erasing = new Set<(name: string, objects: number) => void>();

  constructor(parts: PeerArchiveParts) {
    this.#parts = parts;
    this.#restart = parts.scheduler.deadline("archive", () => this.#run());
    parts.scheduler.register("archive", { pending: () => this.pending(), hurry: (retries) => this.#hurry(retries) });
  }

  start(problems: Problems): void {
    this.#problems = problems;
    this.#run();
  }

  /** Call it after every batch, with the last sequence number. */
  committed(sequence: number): void {
    this.#committed = sequence;
    Atomics.store(this.#logVersion, 0, sequence);
  }

  observe(fact: Fact): void {
    if (fact.kind === "link-up") this.#links.add(fact.link);
    else if (fact.kind !== "link-down" || !this.#links.delete(fact.link)) return;
    Atomics.store(this.#cutOff, 0, this.#links.size === 0 ? 1 : 0);
  }

  /** The archive exists before the replica does, so it joins the erasures later. */
  registerWith(erasures: Erasures): void {
    erasures.register({ kind: "archive", url: this.status.url, erase: (name, signal) => this.erase(name, signal) });
  }

  get status(): ArchiveStatus {
    const { waitingSinceMs, waitingRows = 0, isComplete = false, lastSequence = Infinity } = this.#state ?? {};
    const behindSinceMs = Math.min(waitingSinceMs ?? Infinity, this.#incompleteSinceMs ?? Infinity);
    return {
      url: withoutCredentials(this.#parts.options.url),
      behindMs: Math.max(0, Date.now() - behindSinceMs),
      waitingRows: waitingRows + Math.max(0, this.#committed - lastSequence),
      isComplete,
      written: this.#written,
      failure: this.#failure(),
    };
  }

  /** Lowers the history's pruning cutoff so that unarchived rows are kept, by at most `ARCHIVE_HOLD_MS`. */
  holdBack(cutoffMs: number): number {
    const waitingSinceMs = this.#state === undefined ? 0 : (this.#state.waitingSinceMs ?? Infinity);
    return Math.max(Math.min(cutoffMs, waitingSinceMs), cutoffMs - ARCHIVE_HOLD_MS);
  }

  /**
   * Erases a document from the archive, and resolves to the number of objects that contained it. Resolves to undefined
   * if the object store is too slow or unreachable, or its folder may be unmounted; the erasure then completes in the background.
   * Errors: YARROW_ARCHIVE_REFUSED if the store lists out of order.
   */
  async erase(name: string, signal: AbortSignal): Promise<number | undefined> {
    const objects = await this.#erase(name, signal);
    if (this.#state?.isUnordered === true) throw unconfirmedErasure(name);
    return objects;
  }

  async #erase(name: string, signal: AbortSignal): Promise<number | undefined> {
    using deadline = new ChildController(signal, AbortSignal.timeout(ERASING_MS));
    const { promise: erased, resolve } = Promise.withResolvers<number>();
    const told = (erasedName: string, objects: number): void => {
      if (erasedName === name) resolve(objects);
    };
    this.#erasing.add(told);
    this.#tenancy?.send({ kind: "erase", name });
    try {
      const objects = await unlessAborted(erased, deadline.signal);
      return this.#state?.isReplacement === true && isFolder(this.#parts.options) ? undefined : objects;
    } catch {
      signal.throwIfAborted();
      return undefined;
    } finally {
      this.#erasing.delete(told);
    }
  }

  /** Resolves when the archiver has stopped. It first spends up to a few seconds uploading the last changes. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#restart.clear();
    this.#tenancy?.leave();
    await this.#tenancy?.ended;
  }

  /** Resolves when the archive has everything that is committed. Rejects when the signal aborts. */
  async flush(signal: AbortSignal): Promise<void> {
    while (this.pending() !== undefined || !this.status.isComplete) {
      this.#hurry(true);
      await sleep(FLUSH_POLL_MS, undefined, { signal });
    }
  }

  /** Like {@link flush}, and then checks that the uploads have reached the archive that a restore would find. */
  async confirm(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.flush(signal);
      const number = ++this.#checks;
      while (this.#state?.checked !== number) {
        // Repeated, because the archiver may have started again.
        this.#tenancy?.send({ kind: "check", number });
        await sleep(FLUSH_POLL_MS, undefined, { signal });
      }
      if (this.unconfirmed() === undefined) return;
      await sleep(CHECK_AGAIN_MS, undefined, { signal });
    }
  }

  /** What keeps {@link confirm} from resolving. */
  unconfirmed(): string | undefined {
    const { isReplacement = false, checked = 0 } = this.#state ?? {};
    if (isReplacement && isFolder(this.#parts.options)) return "in a folder that has been emptied or unmounted";
    return this.pending() ?? (checked < this.#checks ? "being checked" : undefined);
  }

  /** What is left to do. An isolated copy archives nothing, however long the caller waits. */
  pending(): string | undefined {
    if (this.#parts.store.readPhase() === "apart") return undefined;
    const failure = this.#threadFailure ?? this.#state?.failure;
    if (failure !== undefined) return `retrying after a failure (${failure})`;
    const { isComplete, waitingRows } = this.status;
    if (!isComplete) return "uploading a complete copy";
    if (waitingRows > 0) return "uploading recent changes";
    return this.#erasing.size > 0 || this.#state?.isErasing === true ? "erasing documents" : undefined;
  }

  #hurry(retries: boolean): void {
    if (!this.#restart.isSet) this.#tenancy?.send({ kind: "hurry", retries });
    else if (retries) this.#restart.within(0);
  }

  #run(): void {
    const { options, config, folder, authorities, delays } = this.#parts;
    const { historyMs = REPLICA_DEFAULTS.historyMs } = config;
    const onReport = (report: ArchiveReport): void => this.#onReport(report);
    try {
      const setup = {
        ...options,
        folder,
        historyMs,
        logVersion: this.#logVersion,
        cutOff: this.#cutOff,
        delays: delays.archive,
      };
      this.#tenancy = joinArchiveThread(authorities, setup, onReport);
      if (isFolder(options)) void this.#tenancy.ended.then(reserveArchiveSyncs());
      void this.#tenancy.ended.then(({ failure }) => this.#ended(failure));
    } catch (error) {
      // The system may be out of threads for the moment.
      this.#ended(messageOf(error));
    }
  }

  #ended(failure: string | undefined): void {
    this.#threadFailure = failure;
    this.#delay = undefined;
    if (failure !== undefined) this.#updateProblem();
    if (!this.#isClosed) this.#restart.within(RESTART_MS);
  }

  #onReport(report: ArchiveReport): void {
    const { log } = this.#parts;
    if (report.kind === "written") {
      const { objects, bytes } = this.#written;
      this.#written = { objects: objects + 1, bytes: bytes + report.bytes };
    } else if (report.kind === "erased") {
      for (const told of this.#erasing) told(report.name, report.objects);
    } else if (report.kind === "gap") {
      const message =
        "changes were pruned before they were archived; uploading the current documents, but the archive's history has a gap";
      log({ level: "error", message, fields: {} });
    } else if (report.kind === "missing") {
      const { objects, example } = report;
      const hint = "Check the bucket for lifecycle rules that expire objects, and use --archive-keep instead.";
      log({ level: "error", message: "objects are missing from the archive", fields: { objects, example, hint } });
    } else if (report.kind === "replaced") {
      log({ level: "warn", message: "the archive was emptied, unmounted or replaced; filling it again", fields: {} });
    } else if (report.kind === "returned") {
      const message = "the earlier archive has returned; uploading what it lacks and repeating the erasures";
      log({ level: "info", message, fields: {} });
    } else if (report.kind === "repaired") {
      log({ level: "info", message: "uploaded the documents that were missing from the archive", fields: {} });
    } else if (report.kind === "delay") {
      this.#delay = report.failure;
    } else if (report.kind === "maintenance") {
      this.#maintenanceFailure = report.failure && `merging or expiring old objects failed: ${report.failure}`;
    } else {
      this.#state = report;
      this.#threadFailure = undefined;
      this.#incompleteSinceMs = report.isComplete ? undefined : (this.#incompleteSinceMs ?? Date.now());
    }
    this.#updateProblem();
  }

  /** The most serious reason why the archive is not doing its job, and whether erasures are overdue. */
  #failure(): string | undefined {
    const name = this.#parts.peers.length === 0 ? this.#state?.notRestored : undefined;
    const notRestored =
      name &&
      `the archive holds documents that this peer lacks, such as ${JSON.stringify(name)}; restore the archive into an empty folder and link the two peers`;
    const { failure, isReplacement = false, overdueErasures = 0 } = this.#state ?? {};
    const replaced = isReplacement ? REPLACED : undefined;
    const unordered = this.#state?.isUnordered === true ? UNORDERED_STORE : undefined;
    const reason =
      this.#threadFailure ?? notRestored ?? failure ?? this.#delay ?? unordered ?? replaced ?? this.#maintenanceFailure;
    if (overdueErasures === 0) return reason;
    const overdue = `erasures are overdue, so the archive may still hold erased content (documents: ${overdueErasures})`;
    return reason === undefined ? overdue : `${reason}; ${overdue}`;
  }

  #updateProblem(): void {
    const failure = this.#failure();
    if (failure === undefined) this.#problems?.end("archive");
    else this.#problems?.report("archive", failure);
  }
}

function withoutCredentials(url: string): string {
  return url.replace(/\/\/[^/@]*@/, "//");
}
