/**
 * Removes the pieces of uploads that failed or were interrupted by a crash. Only the peer that wrote them does this: to
 * any other, they look like a file whose description is still on its way.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { describedIn, listPieces, unfinishedPrefix } from "../../companions/stored-file.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { unlessFollower } from "../../documents/writer.ts";
import type { DueNames, Handler } from "../../engine/name-queue.ts";

type UnfinishedUploadsParts = Pick<
  Kernel,
  "store" | "replica" | "clock" | "writer" | "queue" | "committed" | "assertOpen"
>;

interface Running {
  readonly abort: AbortController;
  readonly ended: Promise<void>;
}

export class UnfinishedUploads implements Handler {
  readonly #parts: UnfinishedUploadsParts;
  readonly #due: DueNames;
  readonly #running = new Map<string, Running>();
  /** Uploads of this process that have ended and are not cleaned up yet. No other peer can have more of them. */
  readonly #ended = new Set<string>();

  constructor(parts: UnfinishedUploadsParts) {
    this.#parts = parts;
    this.#due = parts.queue.register("files", this);
  }

  /** Whether an upload of this process may have left pieces so far. */
  get hasPieces(): boolean {
    return this.#running.size > 0 || this.#ended.size > 0;
  }

  /** Makes the running uploads fail, and resolves when they have. */
  async interrupt(): Promise<void> {
    const running = [...this.#running.values()];
    for (const { abort } of running) abort.abort(new YarrowError("YARROW_PEER_CLOSED", "the peer is closed"));
    await Promise.all(running.map(({ ended }) => ended));
  }

  /** Runs `write`, which must create `marker` before any piece. If it fails, the pieces are removed. */
  async during(path: string, write: (marker: string, interrupted: AbortSignal) => Promise<void>): Promise<void> {
    const marker = this.#prefix + path;
    const abort = new AbortController();
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    this.#running.set(marker, { abort, ended });
    try {
      await write(marker, abort.signal);
    } finally {
      this.#running.delete(marker);
      this.#due.add(marker, Number.MAX_SAFE_INTEGER);
      this.#ended.add(marker);
      await this.#due.finish([marker]).finally(resolve);
    }
  }

  dueAfter(): string[] {
    return [];
  }

  unfinished(): string[] {
    const query = { prefix: this.#prefix, limit: Number.MAX_SAFE_INTEGER, include: "alive" } as const;
    return this.#parts.store.listDocuments(query).map(({ name }) => name);
  }

  async handle(marker: string): Promise<boolean> {
    const { store, replica, clock, writer, committed, assertOpen } = this.#parts;
    if (this.#running.has(marker)) return true;
    // The disk may be an old snapshot, and other peers may have the rest of the upload.
    if (!this.#ended.has(marker) && replica.status(clock()).catchingUp !== undefined) return false;
    await committed();
    await store.syncs.synced();
    assertOpen();
    const path = marker.slice(this.#prefix.length);
    const pieces =
      describedIn(store, path) > 0 ? [] : listPieces(store, path).filter((row) => isAlive(row.incarnation));
    // A follower continues when it is promoted.
    await Promise.all(pieces.map(({ name }) => writer.delete({ by: "peer", name })))
      .then(() => writer.delete({ by: "peer", name: marker }))
      .catch(unlessFollower);
    this.#ended.delete(marker);
    return true;
  }

  get #prefix(): string {
    return unfinishedPrefix(this.#parts.store.readPeerId());
  }
}
