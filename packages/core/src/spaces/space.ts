/**
 * Supervises one space: starts its peer, and starts it again whenever it fails.
 *
 * 1. `backend` is set only while the peer accepts work.
 * 2. After `stop` has been called, no further attempt begins.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import { clearTimeout, setTimeout, withoutContext } from "../base/time/background.ts";
import type { InternalPeer } from "../api/internal.ts";
import type { SpaceStatus } from "../api/spaces.ts";
import { messageOf } from "../base/errors/error-message.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Hosting, PeerBackend } from "../server/hosting.ts";

/** The delay before a failed space is tried again starts here and doubles. */
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 30_000;

/** Called by a peer when it starts to accept work, and with undefined when it stops. */
export type Accepting = (backend: PeerBackend | undefined) => void;

/** A validated entry of the list. */
export interface SpacePlan {
  readonly closed: boolean;
  /** The role in the space's own entry. */
  readonly role: Role | undefined;
  readonly peers: readonly string[];
  /** Identifies the options that need a restart when they change. */
  readonly identity: string;
  readonly start: (hosting: Hosting) => Promise<InternalPeer>;
}

export interface SpaceParts {
  readonly name: string;
  readonly plan: SpacePlan;
  readonly hosting: (accepting: Accepting) => Hosting;
  /** Called when `backend` has changed. */
  readonly changed: () => void;
  /** Whether the space is new, and lacks documents that the root set has under its prefix. */
  readonly awaitsCopy: () => boolean;
  readonly log: (line: LogLine) => void;
}

export class Space {
  readonly name: string;
  backend: PeerBackend | undefined;
  failure: SpaceStatus["failure"];
  readonly #parts: SpaceParts;
  #plan: SpacePlan;
  #peer: InternalPeer | undefined;
  #attempt: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #retryMs = RETRY_FIRST_MS;
  #isStopped = false;

  constructor(parts: SpaceParts) {
    this.#parts = parts;
    this.name = parts.name;
    this.#plan = parts.plan;
  }

  /** Whether clients are refused. */
  get closed(): boolean {
    return this.#plan.closed || this.backend?.lacksLogin() === true || this.#parts.awaitsCopy();
  }

  get isListedAsClosed(): boolean {
    return this.#plan.closed;
  }

  get role(): SpacePlan["role"] {
    return this.#plan.role;
  }

  get peers(): SpacePlan["peers"] {
    return this.#plan.peers;
  }

  /** Applies a plan without a restart. Returns false, and changes nothing, if the plan needs one. */
  adopt(plan: SpacePlan): boolean {
    if (plan.identity !== this.#plan.identity) return false;
    if (JSON.stringify(plan.peers.toSorted()) !== JSON.stringify(this.#plan.peers.toSorted())) {
      if (this.backend === undefined) return false;
      // Initial sync, catch-up and isolation depend on the addresses that the peer started with.
      const { state, apart } = this.backend.peer.status();
      if (state === "joining" || apart) return false;
      this.backend.setPeers(plan.peers);
    }
    this.#plan = plan;
    return true;
  }

  /** Resolves when the attempt has succeeded or failed. Never rejects. */
  start(): Promise<void> {
    if (!this.#isStopped) this.#attempt = withoutContext(() => this.#run());
    return this.#attempt ?? Promise.resolve();
  }

  /** Closes the peer and keeps its folder. Resolves to the reason if it did not close cleanly, or was not running. */
  async stop(): Promise<unknown> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#accept(undefined);
    await this.#attempt;
    if (this.#peer === undefined) return `it was not running${this.failure ? ` (${this.failure.detail})` : ""}`;
    return this.#peer.close().catch((error: unknown) => {
      const isLogged = error instanceof YarrowError && error.code === "YARROW_HANDOVER_FAILED";
      if (!isLogged) this.#log("error", "a space did not close cleanly", { detail: String(error) });
      return error;
    });
  }

  async #run(): Promise<void> {
    try {
      const hosting = this.#parts.hosting((backend) => this.#accept(this.#isStopped ? undefined : backend));
      const peer = await this.#plan.start(hosting);
      const startedAt = performance.now();
      const ended = (error: unknown): void => {
        if (performance.now() - startedAt > RETRY_MAX_MS) this.#retryMs = RETRY_FIRST_MS;
        this.#failed(error);
      };
      this.#peer = peer;
      peer.on("failed", ended);
      peer.on("closed", () => ended(new YarrowError("YARROW_PEER_CLOSED", "the program closed the space")));
      if (this.failure !== undefined) this.#log("info", "a failed space has started", {});
      this.failure = undefined;
    } catch (error) {
      this.#failed(error);
    }
  }

  #accept(backend: PeerBackend | undefined): void {
    if (backend === this.backend) return;
    this.backend = backend;
    this.#parts.changed();
  }

  #failed(error: unknown): void {
    this.#peer = undefined;
    if (this.#isStopped) return;
    const { code, hint } = error instanceof YarrowError ? error : { code: undefined, hint: undefined };
    const detail = messageOf(error);
    if (detail !== this.failure?.detail)
      this.#log("error", "a space has failed and will be retried; other spaces keep serving", { code, detail, hint });
    this.failure = { code, detail };
    this.#timer = setTimeout(() => void this.start(), this.#retryMs);
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MAX_MS);
  }

  #log(level: LogLine["level"], message: string, fields: LogLine["fields"]): void {
    this.#parts.log({ level, message, fields: { space: this.name, ...fields } });
  }
}
