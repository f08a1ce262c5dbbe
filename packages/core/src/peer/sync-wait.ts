/**
 * Holds back the calls of a peer that lacks the cluster's documents, which would take a document that has not arrived
 * for one that does not exist. The table of operations says which calls wait. Waiting calls run in their order, and a
 * plain write stays behind the waiting writes of its names.
 */
import { YarrowError } from "@yarrow/protocol";
import { SavedContext, setTimeout } from "../base/time/background.ts";
import { needsDocuments, OPERATIONS, signalIn } from "../scopes/operations.ts";
import type { Operation } from "../scopes/operations.ts";
import { changesOf } from "./call-order.ts";
import { describeLinks } from "./peer-arrival.ts";
import type { PeerContext } from "./peer-context.ts";

const POLL_MS = 20;
const SKIP = "To serve without the cluster's documents, run `yarrow link skip-sync` or call peer.skipInitialSync().";
export const NO_CLUSTER =
  "If its cluster has a name, restart it with that name (--cluster, option cluster), and run `yarrow link skip-sync`. " +
  "If it begins a new cluster, restart it without --peer (option peers), or give all new peers the same --cluster.";

/** The options on which it depends whether a call waits, and for how long. */
interface CallOptions {
  readonly expects?: unknown;
  readonly base?: unknown;
  readonly format?: unknown;
  readonly dryRun?: unknown;
  readonly timeoutMs?: unknown;
}

interface WaitingCall {
  readonly sinceMs: number;
  /** The caller's own limit, which progress does not extend. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly written: readonly string[];
  readonly run: () => void;
  readonly reject: (error: unknown) => void;
}

export class SyncWait {
  readonly #running: PeerContext;
  readonly #waiting = new Set<WaitingCall>();
  /** The names that the waiting calls write. */
  readonly #written = new Set<string>();

  constructor(running: PeerContext) {
    this.#running = running;
  }

  get #lacksDocuments(): boolean {
    return this.#running.parts.replica.initialSync.lacksDocuments;
  }

  /** Runs `call` synchronously unless it must wait. Errors: YARROW_TIMEOUT, YARROW_PEER_BUSY, the signal's reason. */
  run(operation: Operation, args: readonly unknown[], call: () => unknown): unknown {
    if (!this.#mustWait(operation, args)) return call();
    if (operation.isIterable) return this.#iterate(operation, args, call);
    if (operation.isSync) throw this.#busy("This method cannot wait, so await peer.ready() first.");
    return this.#enqueue(operation, args, call);
  }

  /** For HTTP requests, which are refused because another peer can answer. Errors: YARROW_PEER_BUSY. */
  assertSynced(operation: Operation): void {
    if (needsDocuments(operation) && this.#lacksDocuments)
      throw this.#busy("Wait for it with `yarrow wait`, or use another peer.");
  }

  /** See `Peer.skipInitialSync`. */
  async skip(): Promise<void> {
    const { loop } = this.#running.services;
    if (!this.#hasCluster) {
      throw new YarrowError("YARROW_CLUSTER_UNDECIDED", "this peer does not know its cluster, so it cannot serve", {
        hint: NO_CLUSTER,
      });
    }
    loop.submit({ type: "skip-initial-sync" });
    await loop.committed();
  }

  get #hasCluster(): boolean {
    const { store } = this.#running.parts;
    return store.syncs.peek(() => store.readClusterId()) !== undefined;
  }

  #mustWait(operation: Operation, args: readonly unknown[]): boolean {
    if (!needsDocuments(operation)) return false;
    if (this.#lacksDocuments && (!operation.skipsSync || hasCondition(operation, args))) return true;
    return this.#written.size > 0 && writtenBy(operation, args).some((name) => this.#written.has(name));
  }

  async *#iterate(operation: Operation, args: readonly unknown[], call: () => unknown): AsyncGenerator {
    yield* (await this.#enqueue(operation, args, call)) as AsyncIterable<unknown>;
  }

  #enqueue(operation: Operation, args: readonly unknown[], call: () => unknown): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const { timeoutMs } = optionsIn(args);
    const context = new SavedContext();
    const written = writtenBy(operation, args);
    if (this.#waiting.size === 0) setTimeout(() => this.#poll(), POLL_MS);
    for (const name of written) this.#written.add(name);
    this.#waiting.add({
      sinceMs: this.#running.parts.clock(),
      timeoutMs: typeof timeoutMs === "number" ? timeoutMs : Number.POSITIVE_INFINITY,
      signal: signalIn(args),
      written,
      run: () => resolve(context.runInAsyncScope(call)),
      reject,
    });
    return promise;
  }

  #poll(): void {
    const calls = [...this.#waiting];
    const isOver = !this.#lacksDocuments;
    this.#waiting.clear();
    this.#written.clear();
    for (const call of calls) {
      try {
        this.#running.assertAcceptsCalls();
        call.signal?.throwIfAborted();
        if (isOver) call.run();
        else this.#keep(call);
      } catch (error) {
        call.reject(error);
      }
    }
    if (!isOver && this.#waiting.size > 0) setTimeout(() => this.#poll(), POLL_MS);
  }

  /** Errors: YARROW_TIMEOUT if the call has waited long enough. */
  #keep(call: WaitingCall): void {
    const { replica, clock } = this.#running.parts;
    const stalledAt = Math.max(call.sinceMs, replica.initialSync.progressedAt) + replica.config.fillCallMs;
    if (clock() >= Math.min(stalledAt, call.sinceMs + call.timeoutMs)) {
      const message = `the call was not made, because the peer is waiting for its initial sync (${describeLinks(this.#running.peer.status())})`;
      const listen = "If peers link through your own server, make it listen first, before you read documents.";
      throw new YarrowError("YARROW_TIMEOUT", message, { hint: `${listen} ${this.#wayOut}` });
    }
    this.#waiting.add(call);
    for (const name of call.written) this.#written.add(name);
  }

  #busy(advice: string): YarrowError {
    const message = "this peer has not finished its initial sync, so it does not know which documents exist";
    return new YarrowError("YARROW_PEER_BUSY", message, { hint: `${advice} ${this.#wayOut}` });
  }

  get #wayOut(): string {
    return this.#hasCluster ? SKIP : NO_CLUSTER;
  }
}

/** Whether the outcome of a write depends on what its documents hold. */
function hasCondition(operation: Operation, args: readonly unknown[]): boolean {
  if (operation === OPERATIONS.writeRecords) return Array.isArray(args[0]) && args[0].some(isConditionalRecord);
  // The options of the other writes follow the name and the content.
  const { expects, base, format, dryRun } = optionsIn(args.slice(2));
  return expects !== undefined || base !== undefined || format === "replace" || dryRun === true;
}

function isConditionalRecord(record: { readonly exists?: unknown; readonly delete?: unknown } | null): boolean {
  return record?.exists !== undefined || record?.delete !== undefined;
}

function writtenBy(operation: Operation, args: readonly unknown[]): readonly string[] {
  return operation.writes ? changesOf(operation, args).written : [];
}

function optionsIn(args: readonly unknown[]): CallOptions {
  return args.at(-1) ?? {};
}
