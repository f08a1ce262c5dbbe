/**
 * The lifecycle of a running peer. `peer-services.ts` wires its parts, and `peer-methods.ts` is its public interface.
 *
 * The lifecycle is starting → ready → closing → closed, and any state can lead to failed. An ephemeral peer hands over
 * its data before it is closing (`peer-departure.ts`). Invariants:
 * 1. No connection is accepted before the engine can serve it, or after closing has begun.
 * 2. The store is closed last and only once, so everything committed earlier is on disk.
 */
import { YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import type { Compacted } from "@yarrow/replica";
import { describeStop } from "../engine/fact-log.ts";
import { LAST_COMPACTION_MS } from "../base/limits.ts";
import type { InternalPeer } from "../api/internal.ts";
import type { PeerEvents } from "../api/peer.ts";
import { ProcessFrontend } from "../server/frontend.ts";
import type { Frontend } from "../server/frontend.ts";
import { notHandedOver } from "../base/errors/not-handed-over.ts";
import { Arrival } from "./peer-arrival.ts";
import { Departure } from "./peer-departure.ts";
import { createBackend } from "./peer-backend.ts";
import { createPeerMethods } from "./peer-methods.ts";
import { checkPeerName } from "../members/peer-names.ts";
import { PeerServices } from "./peer-services.ts";
import type { Lifecycle, PeerContext } from "./peer-context.ts";
import type { PeerParts } from "./peer-services.ts";
import { SyncWait } from "./sync-wait.ts";
import type { Operation } from "../scopes/operations.ts";
import { registerPeer } from "../settling/replicas.ts";

export class RunningPeer implements PeerContext {
  readonly parts: PeerParts;
  readonly services: PeerServices;
  readonly peer: InternalPeer;
  readonly frontend: Frontend;
  readonly arrival: Arrival = new Arrival(this);
  readonly syncWait: SyncWait = new SyncWait(this);
  /** See `Kernel.closing`. */
  readonly #releasing = new AbortController();
  readonly #watches: (() => void)[];
  #lifecycle: Lifecycle = "starting";
  #failure: Error | undefined;
  #closing: Promise<void> | undefined;
  /** Undefined if the folder outlives this peer. */
  #ephemeral: PeerParts["options"]["ephemeral"];
  #departure: Departure | undefined;
  #handingOver: Promise<Error | undefined> | undefined;
  #failing: Promise<void> | undefined;

  constructor(parts: PeerParts) {
    this.parts = parts;
    this.#ephemeral = parts.options.ephemeral;
    this.services = new PeerServices(parts, {
      peer: () => this.peer,
      assertOpen: () => (this.#lifecycle === "leaving" ? undefined : this.assertAcceptsCalls()),
      enter: (operation, name) => this.enter(operation, name),
      closing: this.#releasing.signal,
      fail: (error) => void (this.#failing ??= this.#fail(error)),
    });
    this.peer = createPeerMethods(this);
    const { loop, awaitsState } = this.services;
    const { consumers } = this.services.features;
    registerPeer(this.peer, parts.options.name, { ...parts, loop, consumers, awaitsState }, () =>
      this.assertAcceptsCalls(),
    );
    const backend = createBackend(this);
    parts.hosting?.built(backend, this.services.features.revocations);
    this.frontend = parts.hosting?.createFrontend(backend) ?? new ProcessFrontend(parts, backend, this.peer);
    this.#watches = this.services.watch();
  }

  get lifecycle(): Lifecycle {
    return this.#lifecycle;
  }

  get isOver(): boolean {
    return this.#lifecycle === "closed" || this.#lifecycle === "failed";
  }

  /** Starts serving. Errors: YARROW_LISTEN_FAILED. Called once, by `createPeer`. */
  async start(): Promise<void> {
    const { bridge, problems, kernel, features, loop } = this.services;
    bridge.start();
    await this.#clearHandOvers();
    await features.files.loadUploads();
    await this.frontend.openToOperators();
    features.backups.start();
    features.fileCheck.start();
    features.archive?.start(problems);
    features.queries.start();
    features.revocations.start();
    features.erasures.start();
    features.authors.start();
    kernel.queue.start();
    features.files.start();
    await features.consumers.start();
    await features.rows?.followRole();
    this.#lifecycle = "ready";
    if (this.#failure === undefined) this.#watches.push(this.services.reportHealth(), this.services.reportCutOff());
    this.frontend.openToClients();
    await loop.committed();
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Removes backups that were prepared for download and never fetched. */
  async #clearHandOvers(): Promise<void> {
    await this.services.features.handOvers.clear().catch((error: unknown) => {
      const message = "cannot remove backups that were prepared for download";
      this.parts.options.log({ level: "warn", message, fields: { detail: String(error) } });
    });
  }

  enter({ scope, hasTarget, isBestEffort, reachesOldCopies }: Operation, name?: unknown, target?: unknown): void {
    const { names } = this.services;
    if (!isBestEffort) this.assertAcceptsCalls();
    if (scope !== "name") return;
    if (!reachesOldCopies || !names.isFormer(name)) names.check(name as string);
    if (hasTarget) names.checkTarget(target as string);
    if (!isBestEffort) checkName(name as string);
  }

  assertAcceptsCalls(): void {
    if (this.lifecycle === "leaving" || this.lifecycle === "closing" || this.isOver) throw closedError();
  }

  drain(): Promise<void> | undefined {
    if (this.#ephemeral === undefined) return this.services.drain();
    if (this.#lifecycle === "ready") {
      this.#lifecycle = "draining";
      this.#departure = new Departure(this, this.#ephemeral.timeoutMs);
    }
    return this.#departure?.drained;
  }

  handOver(): Promise<Error | undefined> {
    this.#handingOver ??= this.#handOver();
    return this.#handingOver;
  }

  keepFolder(): void {
    if (this.#departure === undefined) this.#ephemeral = undefined;
  }

  close(by: PeerEvents["closed"]): Promise<void> {
    this.#closing ??= this.#close(by);
    return this.#closing;
  }

  async #close(by: PeerEvents["closed"]): Promise<void> {
    const failure = this.#ephemeral && (await this.handOver());
    await this.#shutDown(by);
    // A peer that has failed is still releasing its data folder for a moment.
    await this.#failing;
    if (failure !== undefined) throw failure;
  }

  async #handOver(): Promise<Error | undefined> {
    const { folder, log } = this.parts.options;
    if (this.#ephemeral === undefined) return undefined;
    await this.drain();
    if (this.#departure === undefined) return notHandedOver("the peer has failed", folder);
    if (!this.isOver) this.#lifecycle = "leaving";
    const failure = await this.#departure.handOver();
    if (failure === undefined) log({ level: "info", message: "the data folder is no longer needed", fields: {} });
    else log({ level: "error", message: failure.message, fields: { code: failure.code, folder } });
    return failure;
  }

  async #shutDown(by: PeerEvents["closed"]): Promise<void> {
    const { bridge, loop, sessions, features, links, idle, listeners } = this.services;
    const draining = this.#departure === undefined ? this.services.drain() : undefined;
    if (draining !== undefined) await draining;
    const answering = this.parts.hosting ? undefined : this.parts.listener.finishRequests();
    if (answering !== undefined) await answering;
    if (this.isOver) return;
    this.#lifecycle = "closing";
    this.frontend.stopAccepting();
    bridge.close();
    await features.consumers.close();
    // Commit and acknowledge pending edits, then close the client sessions. Links close last, so that other peers
    // receive the clients' final edits and awareness removals.
    await loop.committed();
    await sessions.closeAll();
    loop.submit({ type: "closing", isNamed: this.parts.options.name !== checkPeerName(undefined) });
    await loop.committed();
    await features.authors.flush();
    this.#warnOfUnsentWrites();
    await links.closeAll();
    await loop.committed();
    if (this.#ephemeral === undefined) await this.#compactLongTails();
    await this.#release(closedError());
    if (this.isOver) return;
    this.peer.status();
    this.#lifecycle = "closed";
    idle.runNow();
    this.parts.store.close();
    listeners.emit("closed", by);
  }

  #warnOfUnsentWrites(): void {
    const { replica, options } = this.parts;
    if (!replica.hasUnsentWrites) return;
    const message = "closing without having linked to any peer; the writes of this run are only in this data folder";
    const hint = options.ephemeral ? undefined : "With the ephemeral option, close waits until a writer has them.";
    options.log({ level: "warn", message, fields: { folder: options.folder, hint } });
  }

  /** Makes the first open after a restart faster. Compaction that does not finish in time is skipped. */
  async #compactLongTails(): Promise<void> {
    const signal = AbortSignal.timeout(LAST_COMPACTION_MS);
    const build = (request: number) => ({ type: "compact", request, onlyLongTails: true }) as const;
    await this.services.requests.ask<Compacted>(build, { signal }).catch(() => undefined);
  }

  async #fail(cause: unknown): Promise<void> {
    const { bridge, sessions, links, listeners } = this.services;
    if (this.isOver) return;
    this.#lifecycle = "failed";
    const error = cause instanceof Error ? cause : new Error(String(cause));
    this.#failure = error;
    this.parts.options.log(describeStop(error));
    this.frontend.stopAccepting();
    bridge.close();
    sessions.terminateAll();
    links.terminateAll();
    await this.#release(closedError(error));
    // The store itself may have failed. Its commits are on disk even if it cannot close cleanly.
    try {
      this.parts.store.close();
    } catch {}
    listeners.emit("failed", error);
  }

  /** Releases every resource except the store. */
  async #release(reason: Error): Promise<void> {
    const { features, loop, sessions, problems, idle, handles, requests, feed, pool } = this.services;
    const closingWork = this.#closeBackgroundWork(reason);
    loop.stop();
    sessions.stop();
    for (const stop of this.#watches) stop();
    problems.close();
    idle.stop();
    handles.endAll(reason);
    requests.close(reason);
    feed.close(reason);
    await Promise.all([
      pool.close(),
      features.consumers.close(),
      closingWork,
      features.backups.close(),
      // The next start removes any files that are left.
      features.transfers.stop("it is stopping").catch(() => undefined),
      features.fileCheck.close(),
      features.archive?.close(),
      features.queries.close(reason),
      this.frontend.close().then(() => this.#clearHandOvers()),
    ]);
  }

  async #closeBackgroundWork(reason: Error): Promise<void> {
    const { kernel, features } = this.services;
    this.#releasing.abort(reason);
    features.authors.stop();
    features.loader?.close(reason);
    await Promise.all([
      features.revocations.close(),
      kernel.tasks.close(),
      features.erasures.close(),
      kernel.queue.close(),
    ]);
    await features.files.close();
  }
}

/** The error for calls on a closed peer. */
function closedError(cause?: unknown): YarrowError {
  return new YarrowError("YARROW_PEER_CLOSED", "the peer is closed", { cause });
}
