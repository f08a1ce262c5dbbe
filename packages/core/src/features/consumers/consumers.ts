/** The registry of a peer's consumers, including its webhook. The delivery code is loaded when the first one starts. */
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import type { ConsumeHandler, ConsumeOptions, Consumer, ConsumerStatus } from "../../api/consumers.ts";
import { atMost } from "../../base/concurrency/at-most.ts";
import type { Authorities } from "../../base/network/trusted-authorities.ts";
import { encodeTokenText } from "../../documents/fresh-reads.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import { CONSUMER_DRAIN_MS } from "./consumer-limits.ts";
import { checkConsume, STORE_GROUP, STORE_SETTINGS, WEBHOOK_GROUP } from "./consumer-options.ts";
import type { WebhookSettings } from "./consumer-options.ts";
import type { Dispatcher, DispatcherHost, DispatcherOptions } from "./dispatcher.ts";
import { shortHash } from "./event.ts";
import type { PeerConflicts } from "../conflicts/index.ts";
import type { Loader } from "../loading/index.ts";

interface ConsumersParts extends Pick<
  Kernel,
  "committed" | "scheduler" | "log" | "store" | "names" | "replica" | "clock" | "handles" | "problems"
> {
  readonly conflicts: PeerConflicts;
  readonly loader: Loader | undefined;
  readonly options: {
    readonly folder: string;
    readonly peers: readonly string[];
    readonly ephemeral: object | undefined;
    readonly webhook: WebhookSettings | undefined;
    readonly authorities: Authorities;
  };
  /** Resolves when the deletions that have been called are committed. Undefined if they all are. */
  readonly pendingDeletions: () => Promise<unknown> | undefined;
}

export class Consumers {
  readonly #parts: ConsumersParts;
  /** By group name in lower case, because some file systems ignore case. */
  readonly #dispatchers = new Map<string, Dispatcher>();
  readonly #prefixes = new WeakMap<Dispatcher, string>();
  /** The groups that wait for the delivery code to be loaded. */
  readonly #loading = new Set<string>();
  #draining: Promise<void> | undefined;
  #isClosed = false;

  constructor(kernel: Kernel, uses: Uses<ConsumersParts>) {
    this.#parts = { ...kernel, ...uses };
  }

  get status(): ConsumerStatus[] {
    return Array.from(this.#dispatchers.values(), ({ status }) => status);
  }

  /** The groups that have not been asked yet what they have delivered. Empty unless the peer is ephemeral. */
  get takingOver(): string[] {
    if (!this.#takesOver) return [];
    const running = [...this.#dispatchers].flatMap(([group, { isTakingOver }]) => (isTakingOver ? group : []));
    return [...this.#loading, ...running];
  }

  get #takesOver(): boolean {
    const { options, store } = this.#parts;
    if (options.ephemeral === undefined || options.peers.length === 0 || this.#isClosed) return false;
    return store.syncs.peek(() => store.readPhase()) !== "apart";
  }

  /** Starts the webhook, if there is one. */
  async start(): Promise<void> {
    const { webhook, authorities } = this.#parts.options;
    if (webhook === undefined) return;
    const { createWebhookHandler } = await import("./webhook.ts");
    await this.#add({
      ...webhook,
      group: WEBHOOK_GROUP,
      origin: webhook.url.origin,
      scope: shortHash(WEBHOOK_GROUP, webhook.group ?? webhook.url.href, webhook.prefix),
      handler: createWebhookHandler(webhook, authorities),
    });
  }

  /** See `Peer.consume`. */
  async consume(group: string, handler: ConsumeHandler, options: ConsumeOptions = {}): Promise<Consumer> {
    const settings = checkConsume(group, handler, options);
    return this.#add({ ...settings, group, handler, scope: shortHash(group, settings.prefix) });
  }

  /** Joins the group of the `store` hook. */
  consumeForStore(handler: ConsumeHandler, hasOwnWork: (name: string) => boolean): Promise<Consumer> {
    return this.#add({ ...STORE_SETTINGS, group: STORE_GROUP, handler, hasOwnWork, scope: shortHash(STORE_GROUP, "") });
  }

  /** Call this after every batch of the engine. */
  wake(): void {
    for (const dispatcher of this.#dispatchers.values()) dispatcher.wake();
  }

  /** See {@link Dispatcher.endDiscoveryAmong}. */
  endDiscoveryAmong(peers: readonly Consumers[]): void {
    const all = peers.flatMap((peer) => [...peer.#dispatchers.values()]);
    for (const dispatcher of this.#dispatchers.values()) dispatcher.endDiscoveryAmong(all);
  }

  /** Reports the consumers whose prefix has become a space. */
  namesChanged(): void {
    this.#reportProblems();
  }

  /** Reports a document again to every consumer. */
  repeat(name: string): void {
    for (const dispatcher of this.#dispatchers.values()) dispatcher.repeat(name);
  }

  /**
   * Delivers the waiting events before the peer closes, while handlers can still read from it. `endEdits` is called
   * first. Returns undefined if there is no consumer. Never rejects.
   */
  drain(endEdits: () => void): Promise<void> | undefined {
    if (this.#dispatchers.size === 0 || this.#isClosed) return undefined;
    const deliver = async (): Promise<void> => {
      await this.#parts.committed();
      await Promise.all(Array.from(this.#dispatchers.values(), (dispatcher) => dispatcher.drain()));
    };
    const run = async (): Promise<void> => {
      endEdits();
      // The other events do not wait for these deletions, which could take all of the time.
      const deletions = this.#parts.pendingDeletions();
      await Promise.all([deliver(), deletions && atMost(CONSUMER_DRAIN_MS, deletions.then(deliver))]);
    };
    return (this.#draining ??= run());
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#dispatchers.values(), (dispatcher) => dispatcher.stop()));
  }

  async #add(options: Omit<DispatcherOptions, "file" | "onProblemChanged">): Promise<Consumer> {
    this.#loading.add(options.group);
    const loaded = await import("./dispatcher.ts").finally(() => this.#loading.delete(options.group));
    const key = options.group.toLowerCase();
    if (this.#isClosed) throw new YarrowError("YARROW_PEER_CLOSED", "the peer is closed");
    if (this.#dispatchers.has(key)) {
      throw new YarrowError(
        "YARROW_CONFIG_INVALID",
        `consumer group ${options.group} is already running on this peer`,
        {
          hint: "Stop it first, or use the concurrency option to handle more events at once.",
        },
      );
    }
    const file = path.join(this.#parts.options.folder, `consumer-${key}.json`);
    const onProblemChanged = (): void => this.#reportProblems();
    const { inheritedThrough } = this.#parts.replica.initialSync;
    const takeOver = this.#takesOver && { takesOver: true, inheritedThrough };
    const dispatcher = new loaded.Dispatcher(this.#host(), { ...options, ...takeOver, file, onProblemChanged });
    this.#dispatchers.set(key, dispatcher);
    this.#prefixes.set(dispatcher, options.prefix);
    const stop = async (): Promise<void> => {
      await dispatcher.stop();
      if (this.#dispatchers.get(key) === dispatcher) this.#dispatchers.delete(key);
      this.#reportProblems();
    };
    return { flush: (name, how) => dispatcher.flush(name, how), stop, [Symbol.asyncDispose]: stop };
  }

  #host(): DispatcherHost {
    const { store, handles, replica, clock, options, conflicts, loader } = this.#parts;
    return {
      ...this.#parts,
      awaitSync: () => store.syncs.synced(),
      awareness: handles,
      isOnlyLoaded: (...state) => loader?.states.isOnlyLoaded(...state) ?? false,
      deletionHandled: (name) => loader?.noteDeletion(name),
      conflicts: (name, hurry) => conflicts.count(name, hurry),
      token: (name) => encodeTokenText(replica.stateToken(name, clock())),
      holdsUsers: () => replica.notYet() !== undefined,
      cluster: () => {
        const { filling, links } = replica.status(clock());
        return { filling, hasLinks: links.length + options.peers.length + store.listAddresses().length > 0 };
      },
    };
  }

  #reportProblems(): void {
    const details = { webhook: [] as string[], consumer: [] as string[] };
    for (const [group, dispatcher] of this.#dispatchers) {
      // Each space runs its own webhook and store, so only consumers are left behind.
      const isOfSpace = group === WEBHOOK_GROUP || group === STORE_GROUP;
      const hasMoved = !isOfSpace && this.#parts.names.excludes(this.#prefixes.get(dispatcher) ?? "");
      const problem = hasMoved ? "its prefix has become a space; stop it and call consume again" : dispatcher.problem;
      if (problem === undefined) continue;
      if (group === WEBHOOK_GROUP) details.webhook.push(problem);
      else details.consumer.push(`group ${group}: ${problem}`);
    }
    for (const part of ["webhook", "consumer"] as const) {
      if (details[part].length === 0) this.#parts.problems.end(part);
      else this.#parts.problems.report(part, details[part].join("; "));
    }
  }
}
