/**
 * Copying and renaming documents. Both are ordinary writes and deletions, so other peers need not know about them.
 *
 * A copy is written like a seed: the visible content under one new client id. Nothing of the source's past remains.
 *
 * A rename keeps the Yjs structure instead. Invariants:
 * 1. The source is deleted only after the target is committed and has its required copies.
 * 2. The same rename writes the same item ids on every peer and in every attempt. Attempts therefore merge like edits,
 *    even if the source has changed between them.
 * 3. A name that was used before has fenced off its earlier client ids, and after renaming back those are the source's.
 *    For such a target, all ids are shifted by an amount that depends only on the two names and incarnations.
 * 4. The target gets an invisible marker, by which a retry tells it from an unrelated document.
 * 5. Every edit that this peer commits to the source before the deletion is written to the target.
 */
import { createHash } from "node:crypto";
import { YarrowError, isAlive } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { checkName, seedUpdate } from "@yarrow/replica";
import type { ReplicaDocument } from "@yarrow/replica";
import type { CopyResult } from "../api/copy.ts";
import type { WriteOptions } from "../api/documents.ts";
import type { NameLocks } from "../base/name-locks.ts";
import type { RunTask, TaskRunner } from "../engine/tasks.ts";
import { hasMarker, markerUpdate } from "./rename-marker.ts";
import { copyContent } from "./copy-content.ts";
import type { RenameWork, TASKS } from "./copy-content.ts";
import type { ImportHost } from "./import-update.ts";
import { SingleEdit, checkWrite } from "./single-edit.ts";
import type { Writes } from "./writes.ts";

export interface CopyHost extends ImportHost {
  readonly tasks: TaskRunner;
  readonly locks: NameLocks;
  readonly read: (name: string) => ReplicaDocument | undefined;
  readonly writes: Pick<Writes, "delete">;
  readonly assertMayDelete: (name: string) => void;
  readonly assertOpen: () => void;
  readonly keepDeleted: boolean;
  /** Moves data that belongs to a renamed document. It runs before the source is deleted, and again on a retry. */
  readonly carry?: (rename: Rename, options: CopyOptions) => Promise<void>;
}

export interface CopyOptions extends WriteOptions {
  /** Called with the size of the new document, for the caller's quota. */
  readonly onWrite?: (bytes: number) => void;
}

/** One rename, from one incarnation of the source to one of the target. */
export interface Rename extends RenameWork {
  readonly from: string;
  readonly to: string;
  readonly sourceIncarnation: Incarnation;
  /** The incarnation that the target has once it exists. */
  readonly incarnation: Incarnation;
}

/** Larger documents are processed in the worker thread. */
const INLINE_BYTES_MAX = 16 * 1024;
/** How often new edits are written to the target before a source that keeps changing is deleted first. */
const CATCH_UP_ROUNDS = 3;
/** How often the deletion is tried if the source changes within the same batch. */
const DELETE_ATTEMPTS = 5;
/** The state vector of an empty document. */
const NOTHING = Uint8Array.of(0);

export class DocumentCopier {
  readonly #host: CopyHost;
  readonly #run: RunTask<typeof TASKS>;

  constructor(host: CopyHost) {
    this.#host = host;
    this.#run = host.tasks.of("copy", uncopyable);
  }

  /** See `Peer.copy`. */
  async copy(from: string, to: string, options: CopyOptions = {}): Promise<CopyResult> {
    this.#check(from, to, options);
    await this.#host.handles.settled();
    this.#host.assertOpen();
    const source = this.#source(from, options.expects);
    const before = this.#host.read(to)?.row.incarnation ?? 0;
    if (isAlive(before)) throw exists(to);
    const prepared = await this.#content(source, undefined);
    const update =
      prepared === undefined ? markerUpdate(digestOf(to, before).readUint32BE()) : seedUpdate(prepared, to, before + 1);
    return { token: await this.#write(to, before, update, options) };
  }

  /** See `Peer.rename`. */
  async rename(from: string, to: string, options: CopyOptions = {}): Promise<CopyResult> {
    this.#check(from, to, options);
    this.#host.assertMayDelete(from);
    // The text is not the caller's own, so the write must not be attributed to them.
    return this.#host.locks.hold(from, options.signal, () => this.#rename(from, to, { ...options, principal: "" }));
  }

  async #rename(from: string, to: string, options: CopyOptions): Promise<CopyResult> {
    const { read, assertOpen, carry } = this.#host;
    assertOpen();
    const target = read(to);
    const targetIncarnation = target?.row.incarnation ?? 0;
    const sourceIncarnation = read(from)?.row.incarnation ?? 0;
    const rename = this.#plan(from, to, sourceIncarnation - (isAlive(sourceIncarnation) ? 0 : 1), targetIncarnation);
    const isRetry = target !== undefined && isAlive(targetIncarnation) && hasMarker(target.deleteSet, rename.marker);
    if (isRetry && !isAlive(sourceIncarnation))
      return { token: await this.#write(to, targetIncarnation, markerUpdate(rename.marker), options) };
    let written = this.#source(from, options.expects);
    if (isAlive(targetIncarnation) && !isRetry) throw exists(to);
    let token = await this.#move(rename, written, targetIncarnation, options);
    const later = { ...options, onWrite: () => undefined };
    for (let round = 0; round < CATCH_UP_ROUNDS; round++) {
      const latest = await this.#latest(rename);
      if (latest === undefined || fingerprintOf(latest) === fingerprintOf(written)) break;
      token = await this.#move(rename, (written = latest), rename.incarnation, later);
    }
    await carry?.(rename, options);
    const deleted = await this.#deleteSource(rename, options.signal);
    if (deleted === undefined || fingerprintOf(deleted) === fingerprintOf(written)) return { token };
    // The last edits now exist only in the source's history, so write them even if the caller has left.
    return { token: await this.#move(rename, deleted, rename.incarnation, { ...later, signal: undefined }) };
  }

  #plan(from: string, to: string, source: Incarnation, target: Incarnation): Rename {
    const incarnation = isAlive(target) ? target : target + 1;
    const digest = digestOf(from, source, to, incarnation);
    const shift = incarnation === 1 ? 0 : 1 + digest.readUintBE(4, 3);
    const { keepDeleted } = this.#host;
    return { from, to, sourceIncarnation: source, incarnation, shift, marker: digest.readUint32BE(), keepDeleted };
  }

  async #move(
    rename: Rename,
    source: ReplicaDocument,
    incarnation: Incarnation,
    options: CopyOptions,
  ): Promise<string> {
    const update = await this.#content(source, rename);
    return this.#write(rename.to, incarnation, update!, options);
  }

  /** Resolves to the state that was deleted, or undefined if another request or peer deleted the source first. */
  async #deleteSource(rename: Rename, signal?: AbortSignal): Promise<ReplicaDocument | undefined> {
    for (let attempt = 1; ; attempt++) {
      const latest = await this.#latest(rename);
      if (latest === undefined) return undefined;
      signal?.throwIfAborted();
      try {
        await this.#host.writes.delete(rename.from, { expects: fingerprintOf(latest) });
        return latest;
      } catch (error) {
        if (!isChanged(error) || attempt === DELETE_ATTEMPTS) throw error;
      }
    }
  }

  /** The source after all queued edits, or undefined if it is gone. Throws if the target is gone. */
  async #latest({ from, to, sourceIncarnation, incarnation }: Rename): Promise<ReplicaDocument | undefined> {
    const { handles, read, assertOpen } = this.#host;
    await handles.settled();
    assertOpen();
    if (read(to)?.row.incarnation !== incarnation) throw deletedMeanwhile(to);
    const source = read(from);
    return source?.row.incarnation === sourceIncarnation ? source : undefined;
  }

  #check(from: string, to: string, options: WriteOptions): void {
    this.#host.assertOpen();
    checkName(from);
    checkName(to);
    if (from === to) throw new YarrowError("YARROW_CONFIG_INVALID", `the source and the target are both "${from}"`);
    checkWrite(this.#host.handles, to, options);
  }

  #source(name: string, expects: string | undefined): ReplicaDocument {
    const source = this.#host.read(name);
    if (source === undefined || !isAlive(source.row.incarnation))
      throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `there is no document ${name}`);
    // Damaged rows are missing from what is read, and a rename would make that loss permanent.
    if (source.row.quarantined)
      throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} is damaged on this peer`, {
        hint: "Use another peer.",
      });
    if (expects === undefined || expects === "*" || expects === fingerprintOf(source)) return source;
    throw new YarrowError("YARROW_DOCUMENT_CHANGED", `${name} does not have the expected fingerprint`);
  }

  async #content(
    { row, parts, deleteSet }: ReplicaDocument,
    rename: RenameWork | undefined,
  ): Promise<Uint8Array | undefined> {
    const work = { parts, deleteSet, rename };
    const bytes = parts.reduce((sum, part) => sum + part.length, deleteSet.length);
    if (bytes > INLINE_BYTES_MAX) return this.#run("copyContent", row.name, work);
    try {
      return copyContent(work);
    } catch (error) {
      throw uncopyable(row.name, (error as Error).message);
    }
  }

  /** Writes to the target, which must still be in the given incarnation. Resolves to a consistency token. */
  async #write(name: string, incarnation: Incarnation, update: Uint8Array, options: CopyOptions): Promise<string> {
    const { handles, assertOpen } = this.#host;
    assertOpen();
    options.signal?.throwIfAborted();
    options.onWrite?.(update.length);
    const isNew = !isAlive(incarnation);
    const edit = { name, update, incarnation, stateVector: NOTHING };
    try {
      const outcome = await SingleEdit.write(handles, edit, { ...options, expects: isNew ? "" : "*" });
      if (outcome.state === "kept") return outcome.token;
    } catch (error) {
      if (!isChanged(error)) throw error;
    }
    throw isNew && isAlive(this.#host.read(name)?.row.incarnation ?? 0) ? exists(name) : deletedMeanwhile(name);
  }
}

function digestOf(...values: readonly (string | number)[]): Buffer {
  return createHash("sha256")
    .update(JSON.stringify(["yarrow copy 1", ...values]))
    .digest();
}

function fingerprintOf({ row }: ReplicaDocument): string {
  return Buffer.from(row.fingerprint).toString("hex");
}

function isChanged(error: unknown): boolean {
  return error instanceof YarrowError && error.code === "YARROW_DOCUMENT_CHANGED";
}

function uncopyable(name: string, detail: string): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `${name} cannot be copied: ${detail}`);
}

function exists(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_EXISTS", `the document ${name} already exists`, {
    hint: "Choose another name, or delete that document first.",
  });
}

function deletedMeanwhile(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_DELETED", `${name} was deleted while it was being written`);
}
