/** The sockets of one simulated peer process: links to peers and browser sessions, managed as in a real peer. */
import type { Incarnation } from "@yarrow/protocol";
import type { SessionEvent } from "@yarrow/relay";
import type { Event, LinkId, SubscriberId } from "@yarrow/replica";
import type { Connection, HostName } from "./network.ts";
import { ABNORMAL } from "./network.ts";
import type { World } from "./world.ts";
import type { Random } from "./random.ts";

export interface SocketsOptions {
  readonly world: World;
  readonly place: HostName;
  readonly random: Random;
  /** Ignored once the process has ended. */
  readonly submit: (event: Event | SessionEvent) => void;
  readonly nextId: () => number;
  readonly incarnationOf: (name: string) => Incarnation;
  /** Called for each frame sent to a browser. */
  readonly sent: (address: string, name: string, frame: Uint8Array) => void;
}

export class Sockets {
  readonly #options: SocketsOptions;
  readonly #links = new Map<LinkId, { readonly connection: Connection; readonly side: 0 | 1 }>();
  readonly #sessions = new Map<
    SubscriberId,
    { readonly connection: Connection; readonly name: string; readonly address: string }
  >();
  #ended = false;

  constructor(options: SocketsOptions) {
    this.#options = options;
  }

  get sessions(): number {
    return this.#sessions.size;
  }

  /** Accepts a browser connection. */
  accept(connection: Connection, name: string, address: string): void {
    const { submit, nextId } = this.#options;
    const session = nextId();
    this.#sessions.set(session, { connection, name, address });
    submit({ type: "session-opened", session, name, address });
    connection.listen(1, {
      frame: (bytes) => submit({ type: "session-frame", session, bytes }),
      closed: (code) => {
        this.#sessions.delete(session);
        submit({ type: "session-closed", session, abnormal: code === ABNORMAL });
      },
      congested: () => submit({ type: "session-congested", session }),
      drained: () => submit({ type: "session-drained", session }),
    });
  }

  sendToSessions(sessions: readonly SubscriberId[], frame: Uint8Array): void {
    const { world, place, incarnationOf, sent } = this.#options;
    world.trace.note(world.timeline.now, place, "session frame", frame);
    for (const id of sessions) {
      const session = this.#sessions.get(id);
      // A frame on a half-closed connection reaches no client, so it is not reported.
      if (session?.connection.open) sent(session.address, session.name, frame);
      // Attach the incarnation for the checkers.
      session?.connection.send(1, frame, incarnationOf(session.name));
    }
  }

  closeSession(id: SubscriberId, code: number): void {
    this.#sessions.get(id)?.connection.close(1, code);
    this.#sessions.delete(id);
  }

  /** Adds a link to another peer. Side 0 is the caller. */
  addLink(connection: Connection, side: 0 | 1, dialled: string | undefined, setupMs = 0): void {
    const { world, place, submit, nextId } = this.#options;
    const { counters, trace, timeline } = world;
    const link = nextId();
    this.#links.set(link, { connection, side });
    submit({ type: "link-opened", link, dialled, setupMs });
    connection.listen(side, {
      frame: (bytes) => {
        counters.linkFrames++;
        trace.note(timeline.now, place, "link frame", bytes);
        submit({ type: "link-frame", link, bytes });
      },
      heard: () => submit({ type: "link-heard", link }),
      closed: () => {
        this.#links.delete(link);
        submit({ type: "link-closed", link, reason: "the connection is gone" });
      },
      congested: () => {
        counters.congestedLinks++;
        submit({ type: "link-congested", link });
      },
      drained: () => submit({ type: "link-drained", link }),
    });
  }

  send(id: LinkId, frames: readonly Uint8Array[]): void {
    const link = this.#links.get(id);
    for (const frame of frames) link?.connection.send(link.side, frame);
  }

  closeLink(id: LinkId): void {
    const link = this.#links.get(id);
    if (link === undefined) return;
    const { world, random, submit } = this.#options;
    link.connection.close(link.side, 1000);
    this.#links.delete(id);
    // Closing a socket takes time.
    world.timeline.after(random.between(1, 1_000), () => submit({ type: "link-closed", link: id, reason: "closed" }));
  }

  dial(url: string): void {
    const { world, place, random, submit } = this.#options;
    const { network, timeline, linkBudgetBytes } = world;
    const other = world.peerAt(url);
    const line = other && network.line(place, other.place);
    const drops = line?.drops;
    const unreachable = (): boolean =>
      line?.drops !== drops ||
      other === undefined ||
      !other.running ||
      network.isCut(place, other.place) ||
      network.isCut(other.place, place);
    const fail = (): void => submit({ type: "dial-failed", url, code: "ETIMEDOUT", reason: "nobody answers" });
    const delay =
      other === undefined
        ? 1
        : (line?.connect(place, other.place, timeline.now) ?? 2 * network.delay(place, other.place));
    timeline.after(unreachable() ? delay + random.between(1, 2_000) : delay, () => {
      if (this.#ended) return;
      if (other === undefined || unreachable()) return fail();
      const connection = network.connect(place, other.place, true);
      connection.budgetBytes = linkBudgetBytes;
      const open = (): void => (this.#ended ? connection.break(0) : this.addLink(connection, 0, url, delay));
      if (line === undefined) open();
      else {
        // The dialling side learns of the link from the answer to its upgrade request.
        timeline.after(Math.floor(line.settings.rttMs / 2), () => (connection.open ? open() : fail()));
      }
      other.acceptLink(connection);
    });
  }

  /** Breaks all sockets, as when the process dies. */
  breakAll(): void {
    this.#ended = true;
    for (const { connection, side } of this.#links.values()) connection.break(side);
    for (const { connection } of this.#sessions.values()) connection.break(1);
  }
}
