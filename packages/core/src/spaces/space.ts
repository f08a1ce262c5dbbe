/**
 * Supervises one space: starts its peer, and starts it again whenever it fails.
 *
 * 1. `backend` is set only while the peer accepts work.
 * 2. After `stop` has been called, no further attempt begins.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Peer } from "../api/peer.ts";
import type { SpaceStatus } from "../api/spaces.ts";
import type { LogLine } from "../base/log.ts";
import type { PeerBackend } from "../server/hosting.ts";

/** The delay before a failed space is tried again starts here and doubles. */
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 30_000;

/** Called by a peer when it starts to accept work, and with undefined when it stops. */
export type Accepting = (backend: PeerBackend | undefined) => void;

export interface SpaceParts {
  readonly name: string;
  /** Identifies the options that need a restart when they change. */
  readonly identity: string;
  readonly start: (accepting: Accepting) => Promise<Peer>;
  /** Called when `backend` has changed. */
  readonly changed: () => void;
  readonly log: (line: LogLine) => void;
}

export class Space {
  readonly name: string;
  readonly identity: string;
  /** Whether clients are refused. */
  closed = false;
  backend: PeerBackend | undefined;
  failure: SpaceStatus["failure"];
  readonly #parts: SpaceParts;
  #peer: Peer | undefined;
  #attempt: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #retryMs = RETRY_FIRST_MS;
  #isStopped = false;

  constructor(parts: SpaceParts) {
    this.#parts = parts;
    this.name = parts.name;
    this.identity = parts.identity;
  }

  /** Resolves when the attempt has succeeded or failed. Never rejects. */
  start(): Promise<void> {
    if (!this.#isStopped) this.#attempt = this.#run();
    return this.#attempt ?? Promise.resolve();
  }

  /** Closes the peer and keeps its folder. Never rejects. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#accept(undefined);
    await this.#attempt;
    await this.#peer?.close().catch((error: unknown) => {
      this.#log("error", "a space did not close cleanly", { detail: String(error) });
    });
  }

  async #run(): Promise<void> {
    try {
      const peer = await this.#parts.start((backend) => this.#accept(this.#isStopped ? undefined : backend));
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
    const detail = error instanceof Error ? error.message : String(error);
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
