/** Makes a file share the fate of the patches that it waits for. `named-files.ts` decides which those are. */
import { identifying } from "../base/record-writers.ts";
import { isAlive } from "../wire/incarnation.ts";
import { RECORD_FATES_MAX } from "./limits.ts";
import type { UnsentFile } from "./store.ts";
import type { UploadQueue } from "./uploads.ts";

/** The file of a `dropped` patch stays with an error. That of an `abandoned` draft leaves. */
type Fate = "dropped" | "abandoned";

export class PatchFiles {
  readonly #queue: UploadQueue;
  /** By signature, oldest first. Their files may not have been read from the store yet. */
  readonly #fates = new Map<number, Fate>();

  constructor(queue: UploadQueue) {
    this.#queue = queue;
    queue.on("scanned", () => this.#apply());
  }

  givenUp(signature: number, fate: Fate): void {
    if (this.#fates.set(signature, fate).size > RECORD_FATES_MAX) this.#fates.delete(this.#fates.keys().next().value!);
    // A page that deletes a draft and creates it again in one step must see no change in between.
    queueMicrotask(() => this.#apply());
  }

  /**
   * A patch without a record may have been sent on one that has ended meanwhile. Its signature is then in no document, so
   * its files need that record's writers to share its fate.
   */
  settled(signature: number, writers: readonly number[]): void {
    if (!writers.length || this.#fates.has(signature)) return;
    for (const entry of this.#queue.entries.values()) {
      const { file } = entry;
      if (file.writers.includes(signature) && !file.isDropped)
        this.#queue.update(entry, { writers: identifying(new Set([...file.writers, ...writers])) });
    }
  }

  #apply(): void {
    for (const entry of this.#queue.entries.values()) {
      const fate = entry.leaving ? undefined : this.#fateOf(entry.file);
      if (fate === "abandoned") this.#queue.abandon(entry);
      if (fate === "dropped") this.#queue.refuseDropped(entry);
    }
  }

  /** Undefined while a patch may still bring the file. */
  #fateOf({ writers, signatures, incarnation = 1 }: UnsentFile): Fate | undefined {
    // A stored file of a new record may have its signature only among its writers, and then has an ended incarnation.
    if (!signatures)
      return !isAlive(incarnation) && writers.some((one) => this.#fates.has(one)) ? "dropped" : undefined;
    const fates = signatures.map((signature) => this.#fates.get(signature));
    if (fates.includes(undefined)) return undefined;
    return fates.includes("dropped") ? "dropped" : "abandoned";
  }
}
