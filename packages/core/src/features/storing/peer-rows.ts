/** Wires the `store` hook, runs its consumer group while the peer is a writer, and implements `flush` and `reset`. */
import { YarrowError } from "@yarrow/protocol";
import type { Fact } from "@yarrow/replica";
import type { ConsumeHandler, Consumer, FlushOptions } from "../../api/consumers.ts";
import type { ResetResult } from "../../api/load.ts";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import { performance } from "../../base/time/performance.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { scopedTimeout } from "../../base/time/scoped-timeout.ts";
import type { DeletingCall, RowEvidence } from "../../companions/row-marks.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { TIMER_MS_MAX } from "../../engine/loop.ts";
import { CONSUMER_FLUSH_MS } from "../consumers/consumer-limits.ts";
import { isRefusal } from "../loading/index.ts";
import type { LoadHook, Loader, Storing } from "../loading/index.ts";
import { DeletingCalls } from "./deleting-calls.ts";
import { PendingDeletions } from "./pending-deletions.ts";
import { RowKeeper } from "./row-keeper.ts";
import type { RowKeeperParts } from "./row-keeper.ts";
import { RowMemory } from "./row-memory.ts";
import { RowWriter, notStored } from "./row-writer.ts";
import type { RowWriterParts } from "./row-writer.ts";
import { watchOf } from "./silence-watch.ts";
import type { Consumers } from "../consumers/index.ts";

interface PeerRowsParts
  extends
    Pick<Kernel, "tasks" | "replica" | "clock" | "isFollower">,
    Pick<RowKeeperParts, "store" | "writer" | "versions" | "closing">,
    Omit<RowWriterParts, "hook"> {
  readonly hook: LoadHook;
  readonly loading: Loader;
  readonly consumers: Consumers;
}

export class PeerRows {
  readonly pendingDeletions: PendingDeletions = new PendingDeletions();
  readonly #parts: PeerRowsParts;
  readonly #keeper: RowKeeper;
  readonly #deletions: DeletingCalls;
  readonly #roleChanges = new NameLocks();
  #consumer: Consumer | undefined;

  constructor(kernel: Kernel, uses: Uses<PeerRowsParts>) {
    const parts = { ...kernel, ...uses };
    const { store, writer, loading } = parts;
    this.#parts = parts;
    const memory = new RowMemory(store, writer);
    const hook = parts.hook.store;
    const rows = hook && new RowWriter({ ...parts, hook });
    const shared: RowKeeperParts = {
      ...parts,
      calls: loading.calls,
      states: loading.states,
      merger: loading.merger,
      memory,
      onBehind: (name) => parts.consumers.repeat(name),
      countLinks: () => parts.replica.status(parts.clock()).links.filter(({ state }) => state === "open").length,
      run: parts.tasks.of("rows"),
      rows: () => (this.#obstacle() === undefined ? rows : undefined),
      incarnationOf: (name) => store.syncs.peek(() => incarnationOf(store, name)),
    };
    this.#keeper = new RowKeeper(shared);
    this.#deletions = new DeletingCalls({
      ...shared,
      keeper: this.#keeper,
      watch: watchOf(parts.hook),
      pending: this.pendingDeletions,
    });
  }

  /** Undefined without the `store` hook, and while this peer may not store. */
  get storing(): Storing | undefined {
    return this.#parts.hook.store !== undefined && this.#obstacle() === undefined ? this.#keeper : undefined;
  }

  /** Joins or leaves the group. Call it at the start, and whenever the role has changed. */
  followRole(): Promise<void> {
    const { hook, isFollower, consumers } = this.#parts;
    return this.#roleChanges.hold("", undefined, async () => {
      if (hook.store !== undefined && !isFollower())
        this.#consumer ??= await consumers.consumeForStore(this.#handle, (name) =>
          this.#keeper.mayHaveStoredLate(name),
        );
      else {
        await this.#consumer?.stop();
        this.#consumer = undefined;
      }
    });
  }

  observe(fact: Fact): void {
    // Only a peer that is closing fails to join.
    if (fact.kind === "role") this.followRole().catch(() => undefined);
  }

  /** See `Peer.flush`. The group's delivery names the editors, and the second pass proves that the row has the state. */
  async flush(name: string, { timeoutMs = CONSUMER_FLUSH_MS, signal }: FlushOptions = {}): Promise<void> {
    if (this.#parts.hook.store === undefined) throw needsHook("flush");
    this.#check(name, timeoutMs);
    const startedAt = performance.now();
    await this.followRole();
    const delivered = this.#consumer?.flush(name, { timeoutMs, signal });
    // The delivery waits for a running removal, whose hook may be the caller of this flush.
    await Promise.race([delivered, this.#deletions.whenOutlasting(name) ?? delivered]);
    await this.#within(name, startedAt + timeoutMs - performance.now(), signal, (ended) =>
      this.#keeper.flush(name, ended),
    );
  }

  /** See `EndDocument`. Returns undefined, and does nothing, if this peer does not store. */
  end<T>(call: DeletingCall, work: (evidence: RowEvidence) => Promise<T>): Promise<T> | undefined {
    return this.storing && this.#deletions.end(call, work);
  }

  /** See `Peer.reset`. */
  async reset(name: string, { timeoutMs = CONSUMER_FLUSH_MS, signal }: FlushOptions = {}): Promise<ResetResult> {
    this.#check(name, timeoutMs);
    return this.#within(name, timeoutMs, signal, (ended) => this.#keeper.reset(name, ended));
  }

  /** A refused row is no failure. The peer keeps the edits, and stores them when the document is next opened. */
  readonly #handle: ConsumeHandler = async ({ name, editors, loaded }, { signal }) => {
    const store = (): Promise<void> => this.#keeper.store(name, { editors, loaded, signal });
    await this.#deletions.deliver(name, signal, store).catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
      const message = "a document is not stored, because the application refuses its row";
      this.#parts.log({ level: "warn", message, fields: { name, refusal: error.message } });
    });
  };

  /** An isolated copy is often a restored backup, which must not write to the production database. */
  #obstacle(): string | undefined {
    const { store, replica, isFollower } = this.#parts;
    if (isFollower()) return "this peer is a follower";
    return store.syncs.peek(() => store.readPhase()) === "apart" ? "this peer is isolated" : replica.notYet();
  }

  #check(name: string, timeoutMs: number): void {
    this.#parts.writer.check(name, { timeoutMs });
    const obstacle = this.#parts.hook.store && this.#obstacle();
    if (obstacle !== undefined) throw notStored(name, obstacle);
  }

  async #within<T>(
    name: string,
    ms: number,
    signal: AbortSignal | undefined,
    work: (ended: AbortSignal) => Promise<T>,
  ): Promise<T> {
    using late = new ChildController(this.#parts.closing, signal);
    const message = `the application has not finished with ${name} in time, and may still do so`;
    const giveUp = (): void => late.abort(new YarrowError("YARROW_TIMEOUT", message));
    using _timer = scopedTimeout(giveUp, Math.min(ms, TIMER_MS_MAX));
    return await unlessAborted(work(late.signal), late.signal);
  }
}

/** Errors: YARROW_CONFIG_INVALID if the peer has no `load` hook. */
export function rowsFor(call: "flush" | "reset", { rows }: { readonly rows: PeerRows | undefined }): PeerRows {
  if (rows === undefined) throw needsHook(call);
  return rows;
}

function needsHook(call: "flush" | "reset"): YarrowError {
  const hook = call === "flush" ? "store" : "load";
  return new YarrowError("YARROW_CONFIG_INVALID", `${call} needs the option ${hook} (--${hook}-url)`);
}
