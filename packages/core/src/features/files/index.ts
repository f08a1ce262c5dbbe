/** The files of documents. Most of their code loads on first use. */
import { hasFiles } from "../../companions/stored-file.ts";
import type { Erasures } from "../../documents/erasures.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { PeerFiles, PeerFilesParts } from "./peer-files.ts";
import { UnfinishedUploads } from "./unfinished-uploads.ts";
import { UploadFolder } from "./upload-folder.ts";

export { ErasedError, fileNotFound, fileTooLarge } from "./errors.ts";
export { isComplete, uploadsEverOf, uploadsOf } from "./list-files.ts";
export type { FoundFile } from "./list-files.ts";
export type { Addition, PeerFiles } from "./peer-files.ts";
export type { ResumableUploads, UploadAddress } from "./resumable-uploads.ts";
export { UploadFolder } from "./upload-folder.ts";
export type { UploadRecord } from "./upload-folder.ts";

export class Files {
  readonly unfinished: UnfinishedUploads;
  readonly #parts: PeerFilesParts;
  #loaded: Promise<PeerFiles> | undefined;

  constructor(kernel: Kernel, erasures: Erasures) {
    this.unfinished = new UnfinishedUploads(kernel);
    this.#parts = { ...kernel, unfinished: this.unfinished, uploadFolder: new UploadFolder(kernel.store.folder) };
    // Resumable uploads lie outside the database.
    erasures.register({ kind: "scrubbed", scrub: () => this.#sweepUploads() });
  }

  load(): Promise<PeerFiles> {
    this.#loaded ??= import("./peer-files.ts").then(({ PeerFiles }) => PeerFiles.load(this.#parts));
    return this.#loaded;
  }

  /** Returns undefined, and loads no code, if the store has no files. */
  prepareCopy(...request: Parameters<PeerFiles["prepareCopy"]>): ReturnType<PeerFiles["prepareCopy"]> | undefined {
    return hasFiles(this.#parts.store) ? this.load().then((files) => files.prepareCopy(...request)) : undefined;
  }

  /** Call it before accepting edits, which may need the disk space of the previous process's unfinished uploads. */
  async loadUploads(): Promise<void> {
    if (this.#parts.uploadFolder.exists) await this.load().catch(() => undefined);
  }

  start(): void {
    // A sweep that fails is repeated by its timer.
    this.#sweepUploads().catch(() => undefined);
  }

  async close(): Promise<void> {
    await (await this.#loaded?.catch(() => undefined))?.resumable.close();
  }

  async #sweepUploads(): Promise<void> {
    if (this.#loaded !== undefined || this.#parts.uploadFolder.exists) await (await this.load()).resumable.sweep();
  }
}
