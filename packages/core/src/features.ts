/**
 * Wires the features that are built on documents: history, authors, versions, content, seeds, copies and erasures. They
 * share one task runner, which waits for queued edits, and one lock per document name.
 */
import type { Fact, Replica } from "@yarrow/replica";
import type { PeerArchive } from "./archive/peer-archive.ts";
import { AuthorRecorder } from "./authors/author-recorder.ts";
import { NameLocks } from "./base/name-locks.ts";
import type { Problems } from "./base/problems.ts";
import { PeerContent } from "./content/peer-content.ts";
import { DocumentCopier } from "./documents/copy.ts";
import { listDocuments } from "./documents/document-detail.ts";
import type { HandleHost } from "./documents/document-handle.ts";
import { Erasures } from "./documents/erasures.ts";
import { Seeds } from "./documents/seed-document.ts";
import { Writes } from "./documents/writes.ts";
import { TaskRunner } from "./engine/tasks.ts";
import type { WorkerPool } from "./engine/worker-pool.ts";
import type { ArrivalTimes } from "./history/arrival-times.ts";
import { PeerHistory } from "./history/peer-history.ts";
import type { CheckedOptions } from "./options.ts";
import type { Queries } from "./query/queries.ts";
import type { SqliteStore } from "./store/sqlite-store.ts";
import { PeerVersions } from "./versions/peer-versions.ts";

export interface FeatureParts {
  readonly options: CheckedOptions;
  readonly store: SqliteStore;
  readonly replica: Replica;
  readonly archive: PeerArchive | undefined;
  readonly clock: () => number;
  readonly times: ArrivalTimes;
  readonly host: HandleHost;
  readonly pool: WorkerPool;
  readonly queries: Queries;
  readonly problems: Problems;
  readonly assertOpen: () => void;
  /** Throws while a bridge to another server would bring the document back. */
  readonly assertMayDelete: (name: string) => void;
  readonly onFailed: (error: unknown) => void;
}

export class Features {
  readonly history: PeerHistory;
  readonly authors: AuthorRecorder;
  readonly versions: PeerVersions;
  readonly content: PeerContent;
  readonly seeds: Seeds;
  readonly writes: Writes;
  readonly copier: DocumentCopier;
  readonly erasures: Erasures;
  readonly #tasks: TaskRunner;

  constructor(parts: FeatureParts) {
    const { options, store, replica, clock, host, pool, assertOpen, assertMayDelete } = parts;
    const settled = (): Promise<void> => host.settled();
    const tasks = (this.#tasks = new TaskRunner({ folder: options.folder, pool, settled, assertOpen }));
    const shared = { ...parts, tasks, locks: new NameLocks(), handles: host };
    this.history = new PeerHistory(shared);
    this.authors = new AuthorRecorder({
      ...shared,
      isEnabled: options.authors,
      host: { ...host, holds: (name, update) => replica.holds(name, update, clock()) },
      historyMs: replica.config.historyMs,
    });
    this.versions = new PeerVersions({ ...shared, history: this.history, recorder: this.authors });
    this.content = new PeerContent({ ...shared, editorSchema: options.editorSchema, readVersion: this.versions.read });
    this.seeds = new Seeds({
      ...shared,
      documents: async (query) => {
        await store.syncs.synced();
        assertOpen();
        return listDocuments(store, query);
      },
    });
    this.writes = new Writes(shared, assertMayDelete);
    this.copier = new DocumentCopier({
      ...shared,
      carry: (rename, carried) => this.versions.carry(rename, carried),
      read: (name) => replica.read(name, clock()),
      writes: this.writes,
      keepDeleted: replica.config.keepDeleted > 0,
    });
    this.erasures = new Erasures({ ...shared, requests: host.requests, log: options.log });
  }

  /** Resumes work that the previous process left unfinished. */
  start(): void {
    this.erasures.start();
    this.authors.start();
  }

  observe(fact: Fact): void {
    this.erasures.observe(fact);
    this.authors.observe(fact);
  }

  /** Writes what is held in memory. The peer calls it before it closes its links. */
  async flush(): Promise<void> {
    await this.authors.flush();
  }

  async close(reason: Error): Promise<void> {
    this.authors.stop();
    await Promise.all([this.#tasks.close(), this.erasures.close(reason)]);
  }
}
