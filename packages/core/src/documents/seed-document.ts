/**
 * Seeds a new document with initial content. The content appears once even if several peers seed it at the same time;
 * `seed.ts` in the replica package explains why.
 */
import { isUint8Array } from "node:util/types";
import { isAlive, writtenIncarnation, YarrowError } from "@yarrow/protocol";
import { checkName, doWork, seedUpdate } from "@yarrow/replica";
import type { Incarnation } from "@yarrow/protocol";
import { EMPTY_STATE } from "./writer.ts";
import type { WorkerPool } from "../engine/worker-pool.ts";
import { asEncodingV1 } from "./convert-update.ts";
import type { Acting } from "./actor.ts";
import { listDocuments } from "./document-detail.ts";
import type { Kernel } from "./kernel.ts";

/**
 * Larger content is prepared in the worker thread. For smaller content, the round trip would cost more than the work.
 */
const INLINE_BYTES_MAX = 32 * 1024;

export type SeedHost = Pick<Kernel, "handles" | "writer" | "pool" | "store" | "assertOpen">;

export class Seeds {
  readonly #host: SeedHost;

  constructor(host: SeedHost) {
    this.#host = host;
  }

  /** See {@link Peer.seed}. */
  async seed(name: string, content: unknown, options: Acting): Promise<boolean> {
    checkName(name);
    const { writer, pool } = this.#host;
    writer.check(name, options);
    const given = this.#updateOf(name, content);
    // Of two local seeds with different content, the first wins.
    return writer.change(name, options, async (document) => {
      const incarnation = await this.#incarnationOf(name);
      if (isAlive(incarnation)) return false;
      const prepared = await prepare(pool, name, await asEncodingV1(pool, name, given));
      if (prepared === undefined) return false;
      options.signal?.throwIfAborted();
      const update = seedUpdate(prepared, name, writtenIncarnation(incarnation));
      const { state } = await document.submit({ update, incarnation, stateVector: EMPTY_STATE }, options);
      return state === "saved" || undefined;
    });
  }

  async #incarnationOf(name: string): Promise<Incarnation> {
    const { store, assertOpen } = this.#host;
    await store.syncs.synced();
    assertOpen();
    // A name sorts before all longer names that start with it.
    const [found] = listDocuments(store, { prefix: name, limit: 1, deleted: true });
    return found?.name === name ? found.incarnation : 0;
  }

  /** Copies the bytes, because the caller may reuse its buffer. */
  #updateOf(name: string, content: unknown): Uint8Array {
    if (isUint8Array(content)) return new Uint8Array(content);
    try {
      return this.#host.handles.yjs().encodeStateAsUpdate(content as never);
    } catch (cause) {
      throw invalid(name, "the initial content must be a Y.Doc, or an update as a Uint8Array", cause);
    }
  }
}

async function prepare(pool: WorkerPool, name: string, update: Uint8Array): Promise<Uint8Array | undefined> {
  const job = { kind: "seed", update } as const;
  const result = update.length <= INLINE_BYTES_MAX ? doWork(job) : await pool.runWhileOpen(job, name);
  if (result.kind === "seed") return result.prepared;
  throw invalid(name, result.kind === "failed" ? result.detail : `unexpected ${result.kind} result`);
}

function invalid(name: string, what: string, cause?: unknown): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `${name}: ${what}`, { cause });
}
