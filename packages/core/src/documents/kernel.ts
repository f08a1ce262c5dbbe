/**
 * The kernel: the services of one replica that every feature may use. A feature names its share with `Pick`, and gets
 * other features and its settings as further parts. `peer/create-kernel.ts` builds it once.
 */
import type { Replica } from "@yarrow/replica";
import type { Counters } from "../base/monitoring/counters.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { Scheduler } from "../base/time/scheduler.ts";
import type { NameQueue } from "../engine/name-queue.ts";
import type { Requests } from "../engine/requests.ts";
import type { TaskRunner } from "../engine/tasks.ts";
import type { WorkerPool } from "../engine/worker-pool.ts";
import type { ServedNames } from "../scopes/served-names.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import type { Show } from "./document-detail.ts";
import type { HandleHost } from "./document-handle.ts";
import type { DocumentReader } from "./reader.ts";
import type { Writer } from "./writer.ts";

export interface Kernel {
  readonly store: SqliteStore;
  readonly replica: Replica;
  readonly names: ServedNames;

  readonly reader: DocumentReader;
  readonly show: Show;
  readonly writer: Writer;
  /** Opens live documents, and carries their awareness. */
  readonly handles: HandleHost;
  /** Asks the engine for something that it answers in a later step. */
  readonly requests: Requests;

  readonly queue: NameQueue;
  readonly scheduler: Scheduler;
  readonly tasks: TaskRunner;
  /** The pool of the replica's own jobs. */
  readonly pool: WorkerPool;

  readonly problems: Problems;
  readonly counters: Counters;
  readonly log: (line: LogLine) => void;
  readonly clock: () => number;

  readonly isFollower: () => boolean;
  /** Throws while a bridge to another server would bring the document back. */
  readonly assertMayDelete: (name: string) => void;
  /** Resolves when the queued edits are committed. */
  readonly committed: () => Promise<void>;
  /** After this, a read does not block on a disk sync. Errors: the reason of `closing`. */
  readonly synced: () => Promise<void>;
  /**
   * Throws YARROW_PEER_CLOSED from the moment at which the peer begins to close. It passes while an ephemeral peer hands
   * over, because its background work must still finish.
   */
  readonly assertOpen: () => void;
  /** Aborted with YARROW_PEER_CLOSED when the last edits are committed, just before the store closes. */
  readonly closing: AbortSignal;
  /** Stops the peer after an error from which it cannot recover. */
  readonly fail: (error: unknown) => void;
}

/** What a feature's constructor takes besides the kernel: other features, and its settings. */
export type Uses<Parts> = Omit<Parts, keyof Kernel>;
