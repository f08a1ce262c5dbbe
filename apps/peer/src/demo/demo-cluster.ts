/** Starts and stops the peer processes of a demo. */
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { removeSync } from "@yarrow/core/command";
import { MultilineError } from "../failure.ts";
import { DemoPasses } from "./demo-passes.ts";
import { freePort } from "./free-port.ts";
import { PeerProcess } from "./peer-process.ts";

export interface DemoPorts {
  readonly playground: number;
  readonly firstPeer: number;
  readonly firstAdmin: number;
}

/**
 * Derives all ports from the playground's: 4300 gives peers from 4321 and admin addresses from 4421. 0 picks free
 * ports.
 */
export function demoPorts(playground: number): DemoPorts {
  return {
    playground,
    firstPeer: playground === 0 ? 0 : playground + 21,
    firstAdmin: playground === 0 ? 0 : playground + 121,
  };
}

const READY_TIMEOUT_MS = 30_000;

export interface DemoClusterOptions {
  readonly peers: number;
  /** If undefined, a temporary folder is used and removed on exit. */
  readonly data: string | undefined;
  readonly ports: DemoPorts;
  /** Whether the peers require authentication. */
  readonly auth?: boolean | undefined;
  /** How long the peers have to become ready; for tests. */
  readonly readyTimeoutMs?: number;
}

export class DemoCluster {
  readonly data: string;
  /** Undefined if authentication is off. */
  readonly passes: DemoPasses | undefined;
  readonly #options: DemoClusterOptions;
  readonly #peers: PeerProcess[] = [];
  #stopping = false;

  constructor(options: DemoClusterOptions) {
    this.#options = options;
    this.data = options.data === undefined ? mkdtempSync(join(tmpdir(), "yarrow-demo-")) : resolve(options.data);
    mkdirSync(this.data, { recursive: true });
    this.passes = options.auth === true ? new DemoPasses(this.data) : undefined;
  }

  get peers(): readonly PeerProcess[] {
    return this.#peers;
  }

  find(name: string): PeerProcess | undefined {
    return this.#peers.find((peer) => peer.name === name);
  }

  /**
   * Starts the peers in order. Each dials the previous one and discovers the rest. Call {@link stop} even if this
   * fails. Errors: YARROW_LISTEN_FAILED, YARROW_TIMEOUT.
   */
  async start(): Promise<void> {
    const { ports, peers } = this.#options;
    const taken = new Set<number>(ports.playground === 0 ? [] : [ports.playground]);
    while (this.#peers.length < peers && !this.#stopping) {
      const name = String.fromCharCode("A".charCodeAt(0) + this.#peers.length);
      const port = await takePort(ports.firstPeer, taken);
      const adminPort = await takePort(ports.firstAdmin, taken);
      if (this.#stopping) return;
      const data = join(this.data, name.toLowerCase());
      mkdirSync(data, { recursive: true });
      const peer = new PeerProcess({
        name,
        data,
        port,
        adminPort,
        peerUrl: this.#peers.at(-1)?.url,
        auth: this.passes?.publicKey,
      });
      this.#peers.push(peer);
      await peer.listening();
    }
    if (!this.#stopping) await allReady(this.#peers, this.#options.readyTimeoutMs ?? READY_TIMEOUT_MS);
  }

  /** Stops all peers concurrently and removes a temporary folder. */
  async stop(): Promise<void> {
    this.#stopping = true;
    await Promise.all(this.#peers.map((peer) => peer.stop()));
    this.#cleanUp();
  }

  /** Like {@link stop}, but kills the peers without waiting. Used for a second Ctrl-C. */
  kill(): void {
    this.#stopping = true;
    for (const peer of this.#peers) peer.kill();
    this.#cleanUp();
  }

  #cleanUp(): void {
    if (this.#options.data === undefined) removeSync(this.data, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function takePort(first: number, taken: Set<number>): Promise<number> {
  const port = await freePort(first, taken);
  taken.add(port);
  return port;
}

async function allReady(peers: readonly PeerProcess[], timeoutMs: number): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  const ready = await Promise.all(peers.map((peer) => peer.ready(signal)));
  const missing = peers.filter((_, index) => !ready[index]).map((peer) => peer.name);
  if (missing.length === 0) return;
  const log = peers
    .filter((_, index) => !ready[index])
    .flatMap((peer) => peer.lastLog)
    .map((line) => `    ${line}`);
  const summary = `peer ${missing.join(", ")} was not ready within ${timeoutMs / 1_000} s`;
  throw new MultilineError("YARROW_TIMEOUT", [summary, ...log]);
}
