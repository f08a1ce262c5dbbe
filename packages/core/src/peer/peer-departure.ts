/**
 * The close of an ephemeral peer, up to the point where another writer or the archive has all of its data. The engine's
 * part is in `replica/src/departure/`.
 *
 * 1. `drained`: users are turned away, and consumers get their last events. A first hand-over runs meanwhile.
 * 2. `handOver`: that first pass has shown which documents other sites have renamed or deleted. The background work
 *    rescues this peer's edits of those. Then all writing ends, and a last pass covers what has been added. If that has
 *    interrupted a rescue or an upload, writing resumes for the rescue or the removal of the pieces, and the pass repeats.
 *
 * Links are accepted throughout, because a successor may still have to dial this peer. One deadline covers everything.
 */
import { YarrowError } from "@yarrow/protocol";
import { describeNames } from "@yarrow/replica";
import type { HandedOver } from "@yarrow/replica";
import type { PeerArchive } from "../archive/index.ts";
import { sleep } from "../base/time/background.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { performance } from "../base/time/performance.ts";
import { atMost } from "../base/concurrency/at-most.ts";
import { notHandedOver } from "../base/errors/not-handed-over.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import type { PeerContext } from "./peer-context.ts";

/** The shares of the deadline after which the hand-over no longer waits for deliveries, and for sessions to close. */
const DRAIN_SHARE = 0.5;
const SESSIONS_SHARE = 0.65;
/** The same for background work that rescues no edits, such as the search for conflicts, which the writer also does. */
const BACKGROUND_SHARE = 0.75;
const POLL_MS = 20;
/** Peers that the error names. */
const NAMED_MAX = 5;

export class Departure {
  /** Resolves when the requests and deliveries that are under way have ended, or have had their time. */
  readonly drained: Promise<void>;
  readonly #running: PeerContext;
  readonly #timeoutMs: number;
  readonly #startedAt = performance.now();
  readonly #deadline = new AbortController();
  readonly #timer: NodeJS.Timeout;
  /** Set if the archive takes the place of another writer. */
  readonly #archive: PeerArchive | undefined;
  readonly #firstPass: Promise<void>;
  #isAskingWriters = false;

  constructor(running: PeerContext, timeoutMs: number) {
    const { services, parts } = running;
    this.#running = running;
    this.#timeoutMs = timeoutMs;
    this.#timer = setTimeout(() => this.#expire(), timeoutMs);
    this.#archive = parts.options.archive?.restoreIfEmpty && !parts.replica.knowsPeers ? parts.archive : undefined;
    services.loop.submit({ type: "leave", endsWrites: false });
    services.kernel.queue.leave();
    services.sessions.turnAway();
    // The last pass reports the failure.
    this.#firstPass = this.#pass("first").catch(() => undefined);
    this.drained = this.#within(DRAIN_SHARE, Promise.all([services.drain(), parts.listener.answerRequests()]));
  }

  /** Call it once, when the peer refuses the application's calls. Resolves to the failure, if there is one. */
  async handOver(): Promise<YarrowError | undefined> {
    try {
      await this.#within(SESSIONS_SHARE, this.#endSessions());
      // With a very short deadline, a peer that has nothing to hand over must still succeed.
      if (await this.#hasNothing()) return undefined;
      await unlessAborted(this.#finish(), this.#deadline.signal);
      return undefined;
    } catch (error) {
      const isExpiry = error instanceof YarrowError && error === this.#deadline.signal.reason;
      return isExpiry ? error : notHandedOver(messageOf(error), this.#running.parts.options.folder);
    } finally {
      clearTimeout(this.#timer);
      this.#deadline.abort();
    }
  }

  async #endSessions(): Promise<void> {
    const { bridge, features, loop, sessions } = this.#running.services;
    bridge.close();
    await features.consumers.close();
    await loop.committed();
    await sessions.closeAll();
  }

  async #hasNothing(): Promise<boolean> {
    const { replica } = this.#running.parts;
    if (replica.needsHandOver) return false;
    await this.#endWrites(true);
    return !replica.needsHandOver;
  }

  async #finish(): Promise<void> {
    const { kernel, features } = this.#running.services;
    const { signal } = this.#deadline;
    await this.#firstPass;
    for (;;) {
      await this.#endWrites(false);
      await this.#within(BACKGROUND_SHARE, kernel.queue.finish());
      await kernel.queue.finish("lineage");
      await kernel.queue.finish("files");
      await features.authors.flush();
      await this.#endWrites(true);
      await features.files.unfinished.interrupt();
      // While writes are ended, no upload can add a piece, and none can be removed.
      const hasPieces = features.files.unfinished.hasPieces;
      await this.#pass("last");
      await kernel.queue.finish("lineage");
      if (kernel.queue.unsaved === undefined && !hasPieces) return;
      await sleep(POLL_MS, undefined, { signal });
    }
  }

  #endWrites(endsWrites: boolean): Promise<void> {
    const { loop } = this.#running.services;
    loop.submit({ type: "leave", endsWrites });
    return loop.committed();
  }

  /** Resolves when everything that is committed now is stored elsewhere. */
  async #pass(pass: "first" | "last"): Promise<void> {
    const { signal } = this.#deadline;
    if (this.#archive !== undefined) return this.#passToArchive(this.#archive, pass);
    this.#isAskingWriters = true;
    await this.#running.services.requests.ask<HandedOver>((request) => ({ type: "hand-over", request }), { signal });
    this.#isAskingWriters = false;
  }

  async #passToArchive(archive: PeerArchive, pass: "first" | "last"): Promise<void> {
    const { signal } = this.#deadline;
    await (pass === "first" ? archive.flush(signal) : archive.confirm(signal));
    const names = this.#running.parts.store.listPendingNames();
    if (names.length > 0) throw new Error(`an archive cannot store the pending updates of ${describeNames(names)}`);
  }

  #within(share: number, work: Promise<unknown>): Promise<void> {
    return atMost(Math.max(0, this.#startedAt + share * this.#timeoutMs - performance.now()), work);
  }

  #expire(): void {
    const { isOver, parts } = this.#running;
    const reason = isOver ? "the peer has failed" : this.#describe();
    this.#deadline.abort(notHandedOver(`after ${this.#timeoutMs} ms, ${reason}`, parts.options.folder));
  }

  #describe(): string {
    const { parts, services, peer } = this.#running;
    const archiving = this.#archive?.unconfirmed();
    if (archiving !== undefined) return `the archive is still ${archiving}`;
    const { links, background = [] } = peer.status();
    const { unsaved } = services.kernel.queue;
    if (!this.#isAskingWriters) return unsaved ?? `background work is unfinished (${background.join("; ")})`;
    const { peers, written } = parts.replica.handOverObstacles();
    const linked = peers.map(({ peerId, obstacle }) => `peer ${services.peerNames.label(peerId)} ${obstacle}`);
    const missing = links.filter(({ state, url }) => state !== "open" && url !== undefined);
    const reasons = [
      ...linked,
      ...missing.map(
        ({ url, state, trouble }) => `${url}: ${trouble?.detail ?? (state === "paused" ? state : "no connection")}`,
      ),
    ];
    const what = written === undefined ? "its documents" : `its documents, including its writes to ${written}`;
    return `no writer has confirmed ${what} (${reasons.slice(0, NAMED_MAX).join("; ") || "no other peer is running"})`;
  }
}
