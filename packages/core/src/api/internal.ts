/**
 * What the `yarrow` command, the benchmarks and the tests use of a peer beyond its public types. The package does not
 * export these types, and any release may change them.
 */
import type { Fact, ReplicaConfig } from "@yarrow/replica";
import type { Counters } from "../base/monitoring/counters.ts";
import type { PeerOptions } from "./options.ts";
import type { Peer, PeerEvents } from "./peer.ts";

export interface InternalOptions extends PeerOptions {
  readonly limits?: Partial<ReplicaConfig>;
  /** Starts the worker thread soon after startup, and loads the HTTP API, so that their first use does not wait. */
  readonly earlyWorker?: boolean;
  /** Starts even if the admin address is unavailable, keeps retrying it, and reports it as a problem. */
  readonly serveRegardless?: boolean;
  /** The program has no server of its own, so clients can reach the peer only at `listen`. */
  readonly standalone?: boolean;
}

export interface InternalEvents extends PeerEvents {
  /** Engine events for metrics and logs. */
  readonly fact: Fact;
}

export interface InternalPeer extends Peer {
  /** The counters of sockets and the event loop. The object is updated in place. */
  counters(): Readonly<Counters>;
  space(name: string): InternalPeer;
  on<K extends keyof InternalEvents>(event: K, listener: (value: InternalEvents[K]) => void): () => void;
}
