/**
 * A fault-injecting TCP proxy in front of every peer. Peers announce the proxy's address, so all links go through it.
 * Traffic between any two peers can be delayed, stalled, dropped, cut or refused.
 */
import { type AddressInfo, type Server, type Socket, connect, createServer } from "node:net";
import { once } from "node:events";
import { Faults, type PeerIndex } from "./faults.ts";
import { Pipe } from "./pipe.ts";
import { resetSocket } from "./reset-socket.ts";

/** A connection attempt from one peer to another. */
export interface Dial {
  readonly atMs: number;
  readonly from: PeerIndex;
  readonly to: PeerIndex;
}

/** A socket that has ended is released after this long, even if its FIN is delayed or dropped. */
const GOODBYE_MS = 10_000;

interface Connection {
  readonly dialler: PeerIndex;
  readonly target: PeerIndex;
  readonly near: Socket;
  readonly far: Socket;
  /** From the dialler to the target, and back. */
  readonly pipes: readonly Pipe[];
}

export interface FaultProxyOptions {
  /** Identifies the peer behind an accepted connection. If it returns undefined, the connection is closed. */
  readonly diallerOf: (near: Socket) => PeerIndex | undefined;
}

export class FaultProxy implements AsyncDisposable {
  readonly faults = new Faults();
  readonly dials: Dial[] = [];
  /** Connections whose caller exited before it could be identified. */
  unknown = 0;
  private readonly options: FaultProxyOptions;
  private readonly servers: Server[] = [];
  private readonly connections = new Set<Connection>();
  /** Connections made during a blackhole. They get neither a response nor an error. */
  private readonly unanswered = new Set<Socket>();
  private readonly startedAt = performance.now();

  constructor(options: FaultProxyOptions) {
    this.options = options;
  }

  /** Milliseconds since the proxy was created. `dials` uses this clock. */
  get nowMs(): number {
    return performance.now() - this.startedAt;
  }

  /** The current number of connections, including dead ones. */
  get size(): number {
    return this.connections.size + this.unanswered.size;
  }

  /** Listens on `listenPort` (0 for any) and forwards to `target` on `port`. Returns the port to announce. */
  async open(target: PeerIndex, port: number, listenPort = 0): Promise<number> {
    const server = createServer({ allowHalfOpen: true }, (near) => this.accept(near, target, port));
    server.listen(listenPort, "127.0.0.1");
    await once(server, "listening");
    this.servers.push(server);
    return (server.address() as AddressInfo).port;
  }

  /** Whether data can pass in this direction, now or after a stall or delay. */
  isAlive(from: PeerIndex, to: PeerIndex): boolean {
    return this.pipesOf(from, to).some((pipe) => pipe.isOpen);
  }

  /** Ends one direction of every connection between two peers. */
  halfClose(from: PeerIndex, to: PeerIndex): void {
    for (const pipe of this.pipesOf(from, to)) pipe.halfClose();
  }

  /** Delivers only part of the next write in this direction, then resets the connection. */
  cutNext(from: PeerIndex, to: PeerIndex, share: number): void {
    for (const pipe of this.pipesOf(from, to)) pipe.cutNext(share);
  }

  /** Resets every connection between two peers at once. */
  reset(one: PeerIndex, other: PeerIndex): void {
    for (const connection of this.connections) {
      if (!joins(connection, one, other)) continue;
      this.faults.felt.reset++;
      this.end(connection);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = this.servers.map((server) => once(server, "close"));
    for (const server of this.servers) server.close();
    for (const connection of this.connections) this.end(connection);
    for (const near of this.unanswered) near.destroy();
    await Promise.all(closed);
  }

  private accept(near: Socket, target: PeerIndex, port: number): void {
    near.on("error", ignore);
    const dialler = this.options.diallerOf(near);
    if (dialler === undefined) {
      this.unknown++;
      near.destroy();
      return;
    }
    this.dials.push({ atMs: this.nowMs, from: dialler, to: target });
    if (this.faults.of(dialler, target).refusals > 0) {
      this.faults.felt.refused++;
      resetSocket(near);
      return;
    }
    near.on("end", () => setTimeout(() => near.destroy(), GOODBYE_MS).unref());
    if (this.faults.of(dialler, target).holes > 0) return this.leaveUnanswered(near);
    near.setNoDelay(true);
    this.join(near, dialler, target, port);
  }

  private leaveUnanswered(near: Socket): void {
    this.unanswered.add(near);
    near.on("data", (bytes: Buffer) => (this.faults.felt.swallowedBytes += bytes.length));
    near.on("close", () => this.unanswered.delete(near));
  }

  private join(near: Socket, dialler: PeerIndex, target: PeerIndex, port: number): void {
    const far = connect({ port, host: "127.0.0.1", allowHalfOpen: true, noDelay: true });
    far.on("error", ignore);
    far.on("end", () => setTimeout(() => far.destroy(), GOODBYE_MS).unref());
    const pipes: Pipe[] = [];
    const connection: Connection = { dialler, target, near, far, pipes };
    const pipe = (from: PeerIndex, to: PeerIndex, source: Socket, sink: Socket) =>
      new Pipe({
        from,
        to,
        source,
        sink,
        faults: this.faults,
        reset: () => this.end(connection),
        died: () => {
          if (this.faults.of(to, from).holes === 0) this.faults.felt.oneWayConnections++;
        },
        sinkGone: () => this.sinkGone(connection),
      });
    pipes.push(pipe(dialler, target, near, far), pipe(target, dialler, far, near));
    this.connections.add(connection);
    for (const socket of [near, far]) socket.on("close", () => this.closed(connection));
  }

  /** Forgets a connection once both ends have closed. */
  private closed(connection: Connection): void {
    const { near, far, pipes } = connection;
    if (!near.destroyed || !far.destroyed) return;
    for (const pipe of pipes) pipe.close();
    this.connections.delete(connection);
  }

  /** Notifies the writer that the reader is gone, unless that direction is dropping traffic. */
  private sinkGone(connection: Connection): void {
    if (!connection.pipes.some((pipe) => pipe.isDead)) return this.end(connection);
    for (const pipe of connection.pipes) pipe.die();
  }

  private end({ near, far }: Connection): void {
    resetSocket(near);
    resetSocket(far);
  }

  private pipesOf(from: PeerIndex, to: PeerIndex): Pipe[] {
    return [...this.connections].flatMap(({ dialler, target, pipes }) => {
      if (dialler === from && target === to) return pipes.slice(0, 1);
      return dialler === to && target === from ? pipes.slice(1) : [];
    });
  }
}

function joins({ dialler, target }: Connection, one: PeerIndex, other: PeerIndex): boolean {
  return (dialler === one && target === other) || (dialler === other && target === one);
}

/** Socket errors are handled by the close event. */
function ignore(): void {}
