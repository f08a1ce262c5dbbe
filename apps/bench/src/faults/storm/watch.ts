/** Samples the peers' memory during a storm, and detects peers that exit unexpectedly. */
import type { PeerProcess } from "../../servers/processes.ts";
import { residentBytesOf } from "../../measuring/resident-memory.ts";

const INTERVAL_MS = 2_000;

export interface MemorySample {
  readonly atMs: number;
  /** Resident bytes by peer, or undefined for a peer that was not running. */
  readonly residentBytes: readonly (number | undefined)[];
}

export class Watch implements Disposable {
  readonly samples: MemorySample[] = [];
  /** The stderr of peers that exited on their own. */
  readonly deaths = new Map<PeerProcess, string>();
  private readonly timer: NodeJS.Timeout;

  /** `isDown` says whether a peer was killed and is not yet listening again. */
  constructor(peers: readonly PeerProcess[], isDown: (peer: PeerProcess) => boolean, nowMs: () => number) {
    const look = () => {
      for (const peer of peers) {
        if (!peer.isRunning && !isDown(peer) && !this.deaths.has(peer)) this.deaths.set(peer, peer.stderrTail);
      }
      const residentBytes = peers.map((peer) => (peer.isRunning ? residentBytesOf(peer.pid) : undefined));
      this.samples.push({ atMs: nowMs(), residentBytes });
    };
    look();
    this.timer = setInterval(look, INTERVAL_MS);
  }

  [Symbol.dispose](): void {
    clearInterval(this.timer);
  }
}
