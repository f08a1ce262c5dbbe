/**
 * Copies documents. A copy is written like a seed: the visible content under one new client id. Nothing of the source's
 * past remains. `lineage/rename.ts` shares the checks.
 */
import { createHash } from "node:crypto";
import { YarrowError, isAlive, toHex } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { checkName, seedUpdate } from "@yarrow/replica";
import type { CopyResult } from "../api/copy.ts";
import type { WriteOptions } from "../api/documents.ts";
import { WORK_SMALL_BYTES_MAX } from "../base/limits.ts";
import type { NamedIncarnation } from "../companions/records.ts";
import type { RunTask } from "../engine/tasks.ts";
import { copyContent } from "./copy-content.ts";
import type { CopyWork, TASKS } from "./copy-content.ts";
import { CopiesMissingError } from "./document-handle.ts";
import { emptyDocumentUpdate } from "./empty-document.ts";
import { incarnationOf, requireLiving } from "./reader.ts";
import type { LivingDocument, Reading } from "./reader.ts";
import { EMPTY_STATE, deletedMeanwhile } from "./writer.ts";
import type { Acting } from "./actor.ts";
import type { Kernel } from "./kernel.ts";

export interface CopyHost extends Pick<
  Kernel,
  "store" | "writer" | "committed" | "tasks" | "reader" | "assertOpen" | "replica"
> {
  /** Undefined if no document has files. Errors: YARROW_FILE_INCOMPLETE. */
  readonly filesOf: (name: string) => Promise<FilesCopy> | undefined;
}

/** The files of a document that is being copied. */
export interface FilesCopy {
  readonly bytes: number;
  readonly write: (target: NamedIncarnation, options: WriteOptions) => Promise<void>;
}

export interface CopyOptions extends Acting {
  /** Called with the size of the new document, for the caller's quota. */
  readonly onWrite?: (bytes: number) => void;
}

/** Larger documents are processed in the worker thread. */
const INLINE_BYTES_MAX = 16 * 1024;

export class DocumentCopier {
  readonly #host: CopyHost;
  readonly #run: RunTask<typeof TASKS>;

  constructor(kernel: Kernel, filesOf: CopyHost["filesOf"]) {
    this.#host = { ...kernel, filesOf };
    this.#run = kernel.tasks.of("copy", uncopyable);
  }

  /** See `Peer.copy`. */
  async copy(from: string, to: string, options: CopyOptions): Promise<CopyResult> {
    this.check(from, to, options);
    await this.#host.committed();
    this.#host.assertOpen();
    const { before, files, update } = await this.#host.reader.use(from, async (read) => {
      this.#host.assertOpen();
      const source = this.source(from, options.expects, read);
      const before = incarnationOf(this.#host.store, to);
      if (isAlive(before)) throw exists(to);
      const files = await this.#host.filesOf(from);
      return { before, files, update: await this.#updateOf(source, to, before) };
    });
    const target = { name: to, incarnation: before + 1 };
    // The files follow the document, because until it is committed, another one may take the name.
    const writeFiles = async (how: WriteOptions): Promise<void> => {
      if (files === undefined) return;
      options.onWrite?.(files.bytes);
      await files.write(target, how);
    };
    const token = await this.#write(to, before, update, options).catch(async (error: unknown) => {
      if (error instanceof CopiesMissingError) await writeFiles({ copies: 0 });
      throw error;
    });
    await writeFiles(options);
    return { token };
  }

  check(from: string, to: string, options: WriteOptions): void {
    this.#host.assertOpen();
    checkName(from);
    checkName(to);
    if (from === to) throw new YarrowError("YARROW_CONFIG_INVALID", `the source and the target are both "${from}"`);
    this.#host.writer.check(to, options);
  }

  /** Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_QUARANTINED, YARROW_DOCUMENT_CHANGED. */
  source(name: string, expects: string | undefined, read: Reading = this.#host.reader.read(name)): LivingDocument {
    const source = requireLiving(name, read);
    switch (source.state) {
      case "incomplete":
        // A rename would make the loss permanent.
        throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} is damaged on this peer`, {
          hint: "Use another peer.",
        });
      case "whole":
        if (expects === undefined || expects === "*" || expects === toHex(source.row.fingerprint)) return source;
        throw new YarrowError("YARROW_DOCUMENT_CHANGED", `${name} does not have the expected fingerprint`);
    }
  }

  content(source: LivingDocument, purpose: CopyWork["purpose"]): Promise<Uint8Array | undefined> {
    const { name } = source.row;
    const how = { purpose, keepDeleted: this.#host.replica.config.keepDeleted > 0 };
    return source.decode(
      INLINE_BYTES_MAX,
      (parts, deleteSet) => {
        try {
          return copyContent({ parts, deleteSet, ...how });
        } catch (error) {
          throw uncopyable(name, (error as Error).message);
        }
      },
      (parts, deleteSet) => this.#run("copyContent", name, { parts, deleteSet, ...how }),
    );
  }

  async #updateOf(source: LivingDocument, to: string, before: Incarnation): Promise<Uint8Array> {
    const prepared = await this.content(source, "copy");
    if (prepared === undefined) return emptyCopy(to, before);
    const seed = [prepared, to, before + 1] as const;
    return prepared.length <= WORK_SMALL_BYTES_MAX
      ? seedUpdate(...seed)
      : this.#run("seedUpdate", source.row.name, ...seed);
  }

  /** Creates the target, which must still be in the given incarnation. Resolves to a consistency token. */
  async #write(name: string, incarnation: Incarnation, update: Uint8Array, options: CopyOptions): Promise<string> {
    const { writer, assertOpen } = this.#host;
    assertOpen();
    options.signal?.throwIfAborted();
    options.onWrite?.(update.length);
    const edit = { update, incarnation, stateVector: EMPTY_STATE, isStored: true };
    try {
      const outcome = await writer.submit(name, edit, { ...options, expects: "" });
      if (outcome.state === "saved") return outcome.token;
    } catch (error) {
      if (!isChanged(error)) throw error;
    }
    throw isAlive(incarnationOf(this.#host.store, name)) ? exists(name) : deletedMeanwhile(name);
  }
}

function emptyCopy(name: string, before: Incarnation): Uint8Array {
  const digest = createHash("sha256").update(JSON.stringify(["yarrow copy 1", name, before]));
  return emptyDocumentUpdate(digest.digest().readUint32BE());
}

function isChanged(error: unknown): boolean {
  return error instanceof YarrowError && error.code === "YARROW_DOCUMENT_CHANGED";
}

function uncopyable(name: string, detail: string): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `${name} cannot be copied: ${detail}`);
}

export function exists(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_EXISTS", `the document ${name} already exists`, {
    hint: "Choose another name, or delete that document first.",
  });
}
