/**
 * Rescues edits that arrive inside a block after a write has moved or deleted it, such as typing from an offline tab.
 *
 * The peer that made the write keeps a note of the removed ids for the history window, and looks at every later update
 * of that document. While it remembers the request, it repeats the write, which carries the edits to the block's copy.
 * Otherwise, or if that fails, it keeps them as a version, like edits that the deletion of a document had not seen. After
 * a rename, the note stays under the old name, and the updates of the new names are looked at too.
 *
 * 1. A note is on disk before its write, and means nothing until the blocks are deleted.
 * 2. The stored log position is never past an update that is still to be looked at, so a restart finds it again.
 * 3. A note covers late edits only after they have been rescued. Rescuing them twice changes nothing.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ArrivalSequence, Fact } from "@yarrow/replica";
import { messageOf } from "../base/error-message.ts";
import type { NameLocks } from "../base/name-locks.ts";
import type { Problems } from "../base/problems.ts";
import { incarnationOf } from "../companions/read-stored.ts";
import { LINEAGE_PREFIX, ownerKeyOf } from "../companions/records.ts";
import type { HandleHost } from "../documents/document-handle.ts";
import { mergeState } from "../documents/merge-state.ts";
import { SingleEdit } from "../documents/single-edit.ts";
import type { RunTask } from "../engine/tasks.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import type { TASKS } from "./content-jobs.ts";
import { parseRemoval } from "./content-work.ts";
import type { ContentEdit, Removal, Renamed } from "./content-work.ts";
import type { LargeWork } from "./large-work.ts";
import { REMEMBERED_CHARACTERS_MAX, REMOVALS_MAX, REMOVAL_CHARACTERS_MAX } from "./limits.ts";

export interface LateEditsParts {
  readonly store: SqliteStore;
  readonly host: HandleHost;
  readonly locks: NameLocks;
  readonly problems: Problems;
}

interface Note {
  readonly name: string;
  readonly after: ArrivalSequence;
  readonly characters: number;
}

/** The pause between a commit and the look at it, in which further commits gather. */
const CHECK_MS = 500;
const RETRY_MS = 10_000;
const ROWS_PER_READ = 1_000;

export class LateEdits {
  readonly #parts: LateEditsParts;
  readonly #run: RunTask<typeof TASKS>;
  readonly #large: LargeWork;
  /** By id, oldest first, as are the requests. */
  readonly #notes = new Map<string, Note>();
  readonly #requests = new Map<string, ContentEdit>();
  /** The number of notes for each name. */
  readonly #watched = new Map<string, number>();
  /** By watched name, where its renames lead, and the reverse: the watched names that lead to a name. */
  readonly #renamed = new Map<string, Renamed>();
  readonly #formerNames = new Map<string, Set<string>>();
  /** Documents to look at, each with the log position to start after. */
  readonly #due = new Map<string, ArrivalSequence>();
  #noteCharacters = 0;
  #requestCharacters = 0;
  #listed: ArrivalSequence = 0;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;
  #hasNews = false;
  #isClosed = false;

  constructor(parts: LateEditsParts, run: RunTask<typeof TASKS>, large: LargeWork) {
    this.#large = large;
    this.#parts = parts;
    this.#run = run;
  }

  start(): void {
    const { store } = this.#parts;
    this.#listed = store.removals.mark.read() ?? 0;
    for (const [id, value] of store.removals.list()) {
      const { name, after, incarnation } = parseRemoval(value) ?? { name: "", after: -1, incarnation: 0 };
      this.#add(id, { name, after, characters: value.length });
      if (incarnationOf(store, name) !== incarnation) this.#due.set(name, this.#listed);
    }
    const sorted = [...this.#notes].sort(([, left], [, right]) => left.after - right.after);
    this.#notes.clear();
    for (const [id, note] of sorted) this.#notes.set(id, note);
    this.#schedule(CHECK_MS);
  }

  observe(fact: Fact): void {
    if (fact.kind === "committed") this.#schedule(CHECK_MS);
  }

  /** Call it before the write is submitted. Errors: those of the store. */
  watch(removal: Removal): Promise<void> {
    const { id, name, after } = removal;
    this.#listed = this.#notes.size === 0 ? after : Math.min(this.#listed, after);
    const value = JSON.stringify(removal);
    this.#add(id, { name, after, characters: value.length });
    return this.#save(new Map([[id, value]]));
  }

  /** The write was refused. */
  unwatch({ id }: Removal): void {
    // A note that stays on disk costs some work after a restart, and does no harm.
    if (!this.#isClosed) this.#save(new Map(), [id]).catch(() => undefined);
  }

  /** The write is committed. Without `request`, late edits can only be kept as a version. */
  committed({ id, after }: Removal, request: ContentEdit | undefined): void {
    this.#listed = Math.min(this.#listed, after);
    this.#schedule(CHECK_MS);
    if (request === undefined || !this.#notes.has(id) || this.#requests.has(id)) return;
    this.#requests.set(id, request);
    this.#requestCharacters += sizeOf(request);
    for (const oldest of this.#requests.keys()) {
      if (this.#requestCharacters <= REMEMBERED_CHARACTERS_MAX) break;
      this.#forgetRequest(oldest);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  #schedule(delayMs: number): void {
    if (this.#isClosed || this.#notes.size === 0) return;
    this.#hasNews = true;
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(() => (this.#running = this.#turn()), delayMs).unref();
  }

  async #turn(): Promise<void> {
    this.#hasNews = false;
    // Only a store that has failed can throw here, and that stops the peer.
    await this.#checkAll().catch(() => undefined);
    this.#timer = undefined;
    if (this.#due.size > 0 || this.#hasNews) this.#schedule(this.#due.size > 0 ? RETRY_MS : CHECK_MS);
  }

  async #checkAll(): Promise<void> {
    const { store, problems } = this.#parts;
    for (let isDone = false; !isDone; await nextTurn()) {
      if (!this.#isClosed) await store.syncs.synced();
      if (this.#isClosed) return;
      const rows = store.listArrivals(this.#listed, ROWS_PER_READ);
      for (const { name, sequence } of rows)
        for (const watched of this.#watchedThrough(name))
          this.#due.set(watched, Math.min(this.#due.get(watched) ?? sequence, sequence - 1));
      this.#listed = rows.at(-1)?.sequence ?? this.#listed;
      isDone = rows.length < ROWS_PER_READ;
    }
    let failure: string | undefined;
    for (const [name, after] of this.#due) {
      try {
        await this.#check(name, after);
        this.#due.delete(name);
      } catch (error) {
        failure ??= `edits to removed blocks of ${JSON.stringify(name)} may be only in this peer's history: ${messageOf(error)}`;
      }
      if (this.#isClosed) return;
    }
    if (failure !== undefined) problems.report("unsaved", failure, 2 * RETRY_MS);
    if (this.#surplus().length > 0) await this.#save(new Map());
    else this.#writeMark();
  }

  /** The watched names that a change of this document concerns. The record of a rename concerns its document. */
  #watchedThrough(changed: string): string[] {
    const key = changed.startsWith(LINEAGE_PREFIX) ? ownerKeyOf(changed) : undefined;
    const name = (key && this.#parts.store.readDocumentByKey(key)?.name) ?? changed;
    return [...(this.#watched.has(name) ? [name] : []), ...(this.#formerNames.get(name) ?? [])];
  }

  #follow(name: string, renamed: Renamed | undefined): void {
    for (const target of new Set(this.#renamed.get(name)?.names)) {
      const former = this.#formerNames.get(target)!;
      former.delete(name);
      if (former.size === 0) this.#formerNames.delete(target);
    }
    this.#renamed.delete(name);
    if (renamed === undefined || renamed.names.length === 0 || !this.#watched.has(name)) return;
    this.#renamed.set(name, renamed);
    for (const target of renamed.names)
      this.#formerNames.set(target, (this.#formerNames.get(target) ?? new Set()).add(name));
  }

  async #check(name: string, after: ArrivalSequence): Promise<void> {
    const { locks, host } = this.#parts;
    const { reached, ended, renamed } = await this.#run(
      "findLate",
      name,
      after,
      this.#renamed.get(name)?.examined ?? [],
    );
    if (ended.length > 0) await this.#save(new Map(), ended);
    for (const removal of reached) {
      const ids = await locks.hold(name, undefined, async (release) => {
        const request = this.#requests.get(removal.id);
        const rescuing = this.#large.run(name, 0, () => this.#run("rescue", name, removal, request));
        // If repeating the write exceeds the worker's limits, the next attempt keeps a version.
        rescuing.catch(() => this.#forgetRequest(removal.id));
        const { edit, version, ...rescue } = await rescuing;
        const outcome = edit && (await SingleEdit.write(host, { ...edit, name, onCommitted: release }, { copies: 0 }));
        // Another peer has renamed or deleted the document meanwhile, which makes it due again.
        if (outcome?.state === "moved") return removal.ids;
        await Promise.all(version.map((part) => mergeState({ handles: host, policy: {} }, part, { copies: 0 }, name)));
        return rescue.ids;
      });
      if (this.#notes.has(removal.id) && ids.inside !== removal.ids.inside)
        await this.#save(new Map([[removal.id, JSON.stringify({ ...removal, ids })]]));
    }
    this.#follow(name, renamed);
  }

  /** Also removes the notes that have expired or exceed the limits. */
  #save(values: ReadonlyMap<string, string>, ended: readonly string[] = []): Promise<void> {
    const { store } = this.#parts;
    return store.syncs.write(() =>
      store.transaction(() => {
        for (const [id, value] of values) store.removals.write(id, value);
        for (const id of [...ended, ...this.#surplus()]) {
          store.removals.remove(id);
          this.#forget(id);
        }
        this.#writeMark();
      }),
    );
  }

  #writeMark(): void {
    const through = [...this.#due.values()].reduce((least, after) => Math.min(least, after), this.#listed);
    this.#parts.store.removals.mark.write(through);
  }

  #surplus(): string[] {
    const pruned = this.#parts.store.syncs.peek(() => this.#parts.store.prunedThrough());
    const ids: string[] = [];
    let characters = this.#noteCharacters;
    for (const [id, note] of this.#notes) {
      const fits = this.#notes.size - ids.length <= REMOVALS_MAX && characters <= REMOVAL_CHARACTERS_MAX;
      if (fits && note.after >= pruned) break;
      ids.push(id);
      characters -= note.characters;
    }
    return ids;
  }

  #add(id: string, note: Note): void {
    this.#forget(id);
    this.#notes.set(id, note);
    this.#noteCharacters += note.characters;
    this.#watched.set(note.name, (this.#watched.get(note.name) ?? 0) + 1);
  }

  #forget(id: string): void {
    const note = this.#notes.get(id);
    if (note === undefined) return;
    this.#notes.delete(id);
    this.#noteCharacters -= note.characters;
    this.#forgetRequest(id);
    const left = this.#watched.get(note.name)! - 1;
    if (left > 0) return void this.#watched.set(note.name, left);
    this.#watched.delete(note.name);
    this.#follow(note.name, undefined);
  }

  #forgetRequest(id: string): void {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    if (request !== undefined) this.#requestCharacters -= sizeOf(request);
  }
}

function sizeOf({ source, base }: ContentEdit): number {
  return source.length + (typeof base === "object" ? base.update.length : 0);
}
