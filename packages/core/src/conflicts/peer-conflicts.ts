/** Conflicts on a running peer: the public methods. Each first finishes the searches that are due for its documents. */
import { YarrowError } from "@yarrow/protocol";
import { checkName, compareNames } from "@yarrow/replica";
import type { Fact } from "@yarrow/replica";
import { unlessAborted } from "../base/unless-aborted.ts";
import type { Conflict, ConflictsOptions, RestoreConflictOptions } from "../api/conflicts.ts";
import type { RevertOptions, RevertResult } from "../api/history.ts";
import type { AuthorRecorder } from "../authors/author-recorder.ts";
import { incarnationOf } from "../companions/read-stored.ts";
import { keptRecord } from "../companions/records.ts";
import { isVersionId } from "../companions/stored-version.ts";
import { checkPageLimit } from "../documents/document-detail.ts";
import { EMPTY_STATE, EMPTY_UPDATE } from "../documents/writer.ts";
import type { Edit, StateWrite } from "../documents/writer.ts";
import type { RunTask, TaskRunner } from "../engine/tasks.ts";
import type { ServedNames } from "../scopes/served-names.ts";
import type { PeerVersions } from "../versions/peer-versions.ts";
import { markRestored } from "../history/mark-restored.ts";
import { ConflictIndex } from "./conflict-index.ts";
import type { IndexParts } from "./conflict-index.ts";
import type { TASKS } from "./conflict-tasks.ts";
import { Searcher } from "./searcher.ts";
import type { SearcherParts } from "./searcher.ts";
import { visibleTo } from "./visibility.ts";
import type { Viewer } from "./visibility.ts";

export interface PeerConflictsParts extends SearcherParts, IndexParts {
  readonly tasks: TaskRunner;
  readonly names: ServedNames;
  readonly recorder: AuthorRecorder;
  readonly versions: PeerVersions;
  readonly settled: () => Promise<void>;
  /** Lets the work on a large document take turns with other large work. */
  readonly inTurn: <T>(name: string, work: () => Promise<T>) => Promise<T>;
}

const NO_EDIT: Edit = { update: EMPTY_UPDATE, incarnation: undefined, stateVector: EMPTY_STATE };

export class PeerConflicts {
  readonly #parts: PeerConflictsParts;
  readonly #run: RunTask<typeof TASKS>;
  readonly #index: ConflictIndex;
  readonly #searcher: Searcher;

  constructor(parts: PeerConflictsParts) {
    this.#parts = parts;
    const run = parts.tasks.of<typeof TASKS>("conflicts");
    this.#run = (task, name, ...args) =>
      task === "search" || task.endsWith("Restore")
        ? parts.inTurn(name, () => run(task, name, ...args))
        : run(task, name, ...args);
    this.#index = new ConflictIndex(parts, (name) => this.#read(name));
    this.#searcher = new Searcher(parts, this.#run, (name) => this.#index.hasLedger(name));
  }

  /** The open conflicts of all documents. */
  get total(): number {
    return this.#index.total;
  }

  observe(fact: Fact): void {
    this.#searcher.observe(fact);
  }

  /** Calls the listener whenever the open conflicts of a document have changed on this peer. */
  onChanged(listener: (name: string, count: number) => void): () => void {
    return this.#index.onChanged(listener);
  }

  /** The number of conflicts found so far that a user may see, for each document under a prefix that has any. */
  counts(prefix: string, viewer: Viewer): Map<string, number> {
    const names = [...this.#index.names].filter((name) => name.startsWith(prefix) && this.#parts.names.has(name));
    const counts = names.map((name) => [name, visibleTo(viewer, this.#index.of(name)).length] as const);
    return new Map(counts.filter(([, count]) => count > 0));
  }

  /** Once `hurry` has aborted, this counts only the conflicts that have been found so far. */
  async count(name: string, hurry?: AbortSignal): Promise<number> {
    if (hurry === undefined) await this.#settle([name]);
    else if (!hurry.aborted)
      await unlessAborted(this.#settle([name]), hurry).catch((error: unknown) => {
        if (!hurry.aborted) throw error;
      });
    return this.#index.of(name).length;
  }

  /** See `Peer.conflicts`. */
  async list(options: ConflictsOptions = {}): Promise<Conflict[]> {
    const { names } = this.#parts;
    const { name, prefix = "", after, limit } = checkOptions(options);
    if (name !== undefined) {
      checkName(name);
      // The index is due as long as it could not read the document, and then reading it here reports why.
      const isEmpty = (await this.count(names.check(name))) === 0 && this.#index.due.after(name) === undefined;
      return isEmpty ? [] : this.#read(name);
    }
    const isWanted = (one: string): boolean =>
      one.startsWith(prefix) && (after === undefined || compareNames(one, after) > 0) && names.has(one);
    await this.#settle(isWanted);
    const page: Conflict[][] = [];
    for (const one of [...this.#index.names].filter(isWanted).sort(compareNames)) {
      const conflicts = await this.#read(one);
      if (conflicts.length > 0 && page.push(conflicts) === limit) break;
    }
    return page.flat();
  }

  /** See `Peer.restoreConflict`. */
  async restore(name: string, id: string, options: RestoreConflictOptions = {}): Promise<void> {
    const { copies, timeoutMs, signal, principal } = options;
    await this.#restore("prepareRestore", name, checkId(id), { copies, timeoutMs, signal, principal });
  }

  /** See `Peer.restoreVersion`. */
  restoreVersion(name: string, id: string, options: RevertOptions = {}): Promise<RevertResult> {
    const { store, versions } = this.#parts;
    const isKept = isVersionId(id) && store.syncs.peek(() => incarnationOf(store, keptRecord(name, id))) > 0;
    return isKept ? this.#restore("prepareKeptRestore", name, id, options) : versions.restore(name, id, options);
  }

  /** See `Peer.dismissConflict`. */
  async dismiss(name: string, id: string): Promise<boolean> {
    this.#parts.writer.check(name);
    await this.#settle([name]);
    const writes = await this.#run("prepareDismissal", name, checkId(id));
    await this.#write(name, writes ?? []);
    await this.#index.due.finish([name]);
    return writes !== undefined;
  }

  /** If the peer stops between the edit and the resolution, the conflict stays open. */
  async #restore(
    task: "prepareRestore" | "prepareKeptRestore",
    name: string,
    id: string,
    options: RevertOptions,
  ): Promise<RevertResult> {
    const { writer, versions, editorSchema } = this.#parts;
    writer.check(name, options);
    await this.#settle([name]);
    const { edit, version, resolution } = await writer.change(name, options, async (document) => {
      const prepared = await this.#run(task, name, id, editorSchema);
      if (prepared.version !== undefined) return prepared;
      // Submitted as the lock is released, so that a second request finds the conflict closed.
      let closing: Promise<void> | undefined;
      const close = async (): Promise<void> => {
        const marking = markRestored(this.#parts, name, prepared.source ?? 0, incarnationOf(this.#parts.store, name));
        await Promise.all([marking, this.#write(name, prepared.resolution)]);
      };
      const onCommitted = (): void => void (closing = close()).catch(() => undefined);
      const { state } = await document.submit({ ...(prepared.edit ?? NO_EDIT), onCommitted }, options);
      await closing;
      return state === "moved" ? undefined : prepared;
    });
    let result: RevertResult = { changed: edit !== undefined, recreated: false };
    if (version !== undefined) {
      // A conflict must not replace a document that was created meanwhile.
      const expects = task === "prepareRestore" ? "" : options.expects;
      try {
        result = await versions.restore(name, version, { ...options, expects });
      } catch (error) {
        if (task !== "prepareRestore" || (error as YarrowError).code !== "YARROW_DOCUMENT_CHANGED") throw error;
        return this.#restore(task, name, id, options);
      }
      await this.#write(name, resolution);
    }
    await this.#index.due.finish([name]);
    return result;
  }

  #read(name: string): Promise<Conflict[]> {
    return this.#run("list", name, this.#parts.recorder.through);
  }

  async #write(name: string, writes: readonly StateWrite[]): Promise<void> {
    await Promise.all(writes.map((write) => this.#parts.writer.merge(write, { copies: 0 }, name)));
  }

  async #settle(names: Parameters<ConflictIndex["due"]["finish"]>[0]): Promise<void> {
    await this.#parts.settled();
    await this.#searcher.due.finish(names);
    await this.#index.due.finish(names);
  }
}

/** JavaScript callers may pass anything. */
function checkOptions(options: ConflictsOptions): ConflictsOptions {
  const { name, prefix, after, limit } = options ?? {};
  const isValid =
    typeof options === "object" && [name, prefix, after].every((text) => typeof (text ?? "") === "string");
  if (!isValid)
    throw new YarrowError("YARROW_CONFIG_INVALID", "pass { name } or { prefix, after, limit }, with names as strings");
  if (name !== undefined && [prefix, after, limit].some((other) => other !== undefined))
    throw new YarrowError("YARROW_CONFIG_INVALID", "name cannot be combined with prefix, after or limit");
  return { name, prefix, after, limit: limit === undefined ? undefined : checkPageLimit(limit) };
}

/** Anything but a string is the id of no conflict. */
function checkId(id: unknown): string {
  return typeof id === "string" ? id : "";
}
