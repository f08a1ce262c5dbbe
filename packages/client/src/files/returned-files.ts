/** Sends the files of a record that the device gives back to a peer. That peer may have lost them too. */
import * as Y from "yjs";
import { identifying } from "../base/record-writers.ts";
import { serially } from "../base/serially.ts";
import type { ClientInternals } from "../document/internals.ts";
import type { FileCache } from "./cache.ts";
import { RECORD_FATES_MAX, SCAN_MS } from "./limits.ts";
import { areRelated, isOwn, mentionsIn } from "./store.ts";
import type { KeptFile } from "./store.ts";
import type { UploadQueue } from "./uploads.ts";

export class ReturnedFiles {
  readonly #client: ClientInternals;
  readonly #queue: UploadQueue;
  readonly #cache: FileCache;
  /** The records that a peer has refused to take back. */
  readonly #refused = new Set<string>();
  /** The states of the records whose files have yet to be looked up. */
  readonly #returning = new Map<string, Uint8Array>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #lookUp = serially(() => this.#giveBack());

  constructor(client: ClientInternals, queue: UploadQueue, cache: FileCache) {
    this.#client = client;
    this.#queue = queue;
    this.#cache = cache;
    queue.on("scanned", () => this.#markRefused());
  }

  returning(name: string, state: Uint8Array): void {
    this.#refused.delete(name);
    this.#returning.set(name, state);
    this.#queue.expect(this.#lookUp());
  }

  refused(name: string): void {
    if (this.#refused.add(name).size > RECORD_FATES_MAX) this.#refused.delete(this.#refused.values().next().value!);
    this.#markRefused();
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #markRefused(): void {
    for (const entry of this.#queue.entries.values()) entry.isRecordRefused = this.#refused.has(entry.file.name);
  }

  async #giveBack(): Promise<void> {
    clearTimeout(this.#timer);
    try {
      const own = (await this.#cache.list()).filter(({ key }) => isOwn(key));
      // It also visits the records that are added meanwhile.
      for (const [name, state] of this.#returning) {
        const writers = own.length ? [...Y.parseUpdateMeta(state).to.keys()] : [];
        const mentions = mentionsIn(state);
        for (const { key } of own.filter((file) => belongs(file, name, writers, mentions))) {
          const content = await this.#cache.read(key);
          if (!content || this.#client.isClosed) continue;
          this.#queue.giveBack(name, key, { ...content, writers: identifying(writers) });
        }
        this.#returning.delete(name);
      }
    } catch {
      // The outbox is not saved while a store that exists cannot be read.
      if (!this.#client.isClosed) this.#timer = setTimeout(this.#lookUp, SCAN_MS);
      (this.#timer as { unref?: () => void } | undefined)?.unref?.();
    }
    this.#markRefused();
  }
}

/**
 * It takes two of three signs. Names are used again, unrelated records can share a writer, and a record can refer to a
 * file of another.
 */
function belongs(file: KeptFile, name: string, writers: readonly number[], mentions: (id: string) => boolean): boolean {
  const hasName = file.name === name;
  const hasWriter = areRelated(writers, file.writers);
  return (hasName && hasWriter) || ((hasName || hasWriter) && mentions(file.key));
}
