/**
 * The session registry: open sessions, the audience of each document, and the closing of sessions. A session is removed
 * exactly once, and later events for it are ignored.
 */
import { assert } from "@yarrow/protocol";
import type { SubscriberId } from "@yarrow/replica";
import { closeReason, isFinal } from "./close-code.ts";
import { Denials } from "./denials.ts";
import { KeepAlive } from "./keep-alive.ts";
import { LifetimeQueue } from "./lifetime-queue.ts";
import type { Outbox } from "./outbox.ts";
import type { PresenceTable } from "./presence-table.ts";
import type { RelayConfig } from "./relay-limits.ts";
import { KEEP_ALIVE_FRAME } from "./server-frame.ts";
import type { SessionOpened } from "./session-event.ts";
import { Audience, createSession, isAttached } from "./session.ts";
import type { Session } from "./session.ts";

/** How long a session stays open that was told to try later a moment ago. Lower: stock providers reconnect more often. */
const POSTPONED_MS = 2_000;

export class SessionTable {
  readonly #config: RelayConfig;
  readonly #outbox: Outbox;
  readonly #presence: PresenceTable;
  readonly #sessions = new Map<SubscriberId, Session>();
  readonly #audiences = new Map<string, Audience>();
  readonly #denials: Denials;
  readonly #keepAlive: KeepAlive;
  readonly #parked: LifetimeQueue<Session>;
  readonly #postponed = new LifetimeQueue<Session>(POSTPONED_MS);
  readonly #queues: LifetimeQueue<Session>[] = [];
  /** Sessions removed in this step. The replica may still emit effects for them. */
  readonly #removed = new Set<SubscriberId>();
  #now = 0;

  constructor(config: RelayConfig, outbox: Outbox, presence: PresenceTable, random: () => number) {
    this.#config = config;
    this.#outbox = outbox;
    this.#presence = presence;
    this.#denials = new Denials(config.denialMs, config.denialsMax);
    this.#keepAlive = new KeepAlive(config.keepAliveMs, random);
    this.#parked = new LifetimeQueue(config.parkMs);
  }

  get size(): number {
    return this.#sessions.size;
  }

  get documents(): number {
    return this.#audiences.size;
  }

  get parked(): number {
    return this.#parked.size + this.#postponed.size;
  }

  get denials(): number {
    return this.#denials.size;
  }

  get(id: SubscriberId): Session | undefined {
    return this.#sessions.get(id);
  }

  wasRemoved(id: SubscriberId): boolean {
    return this.#removed.has(id);
  }

  audience(name: string): Audience | undefined {
    return this.#audiences.get(name);
  }

  open(opened: SessionOpened): void {
    assert(!this.#sessions.has(opened.session), `session ${opened.session} is open already`);
    const session = createSession(opened, this.#now);
    this.#sessions.set(session.id, session);
    this.#keepAlive.add(session, this.#now);
  }

  /** Creates a queue from which sessions are removed automatically when they close. */
  createQueue(lifetimeMs: number): LifetimeQueue<Session> {
    const queue = new LifetimeQueue<Session>(lifetimeMs);
    this.#queues.push(queue);
    return queue;
  }

  /** Adds a session to its document's audience. */
  join(session: Session): void {
    this.#audiences.getOrInsertComputed(session.name, () => new Audience()).add(session);
  }

  /** Removes a session whose connection has closed. */
  closed(session: Session, abnormal: boolean): void {
    if (isAttached(session)) this.#outbox.tell({ type: "detach", subscriber: session.id });
    this.#leave(session, abnormal);
    this.#forget(session);
  }

  /** Closes a session on the relay's initiative. */
  dismiss(session: Session, code: number, reason: string): void {
    if (isAttached(session)) this.#outbox.tell({ type: "detach", subscriber: session.id });
    this.evicted(session, code, reason);
  }

  /**
   * Closes a session that is already detached from the replica. A repeated permanent rejection is delayed, unless the
   * session `wasThere` when the document was deleted: an active user must learn of that immediately, even if other tabs
   * at the same address were just closed too.
   */
  evicted(session: Session, code: number, reason: string, wasThere = false): void {
    const repeated = isFinal(code) && this.#denials.note(session.address, session.name, this.#now) && !wasThere;
    this.#end(session, code, reason, repeated ? this.#parked : undefined);
  }

  /** Like {@link evicted}, for a condition that may last for days or end at any moment. */
  postponed(session: Session, code: number, reason: string): void {
    const repeated = this.#denials.note(session.address, session.name, this.#now);
    this.#end(session, code, reason, repeated ? this.#postponed : undefined);
  }

  #end(session: Session, code: number, reason: string, delay: LifetimeQueue<Session> | undefined): void {
    // After a temporary close, the tab will reconnect, so its awareness gets the grace period.
    this.#leave(session, !isFinal(code));
    if (delay !== undefined && !session.backsOff && this.parked < this.#config.parkedMax) {
      session.state = { kind: "parked", code, reason };
      delay.start(session, this.#now);
    } else this.#close(session, code, reason);
  }

  /** Runs the timers. Call it first in every step. */
  keepTime(now: number): void {
    this.#now = now;
    this.#removed.clear();
    for (const session of [...this.#parked.takeDue(now), ...this.#postponed.takeDue(now)]) {
      if (session.state.kind === "parked") this.#close(session, session.state.code, session.state.reason);
    }
    for (const session of this.#keepAlive.takeDue(now)) this.#keepAlivePerhaps(session);
  }

  nextDeadline(): number {
    return Math.min(this.#parked.nextDeadline(), this.#postponed.nextDeadline(), this.#keepAlive.nextDeadline());
  }

  #keepAlivePerhaps(session: Session): void {
    const { kind } = session.state;
    // A congested session still has data in transit.
    if (kind === "congested") return;
    const sharedAt = kind === "live" ? (this.#audiences.get(session.name)?.sentAt ?? -Infinity) : -Infinity;
    if (this.#now - Math.max(session.sentAt, sharedAt) < this.#keepAlive.restMs) return;
    this.#outbox.sendAtOnce(session, KEEP_ALIVE_FRAME);
  }

  /** Removes a session from its document's audience, the awareness table and all queues. */
  #leave(session: Session, mayReturn: boolean): void {
    this.#presence.release(session.id, mayReturn, this.#now);
    this.#keepAlive.delete(session);
    for (const queue of this.#queues) queue.delete(session);
    const audience = this.#audiences.get(session.name);
    audience?.delete(session);
    if (audience?.size !== 0) return;
    this.#audiences.delete(session.name);
    this.#presence.forgetOthers(session.name);
  }

  #close(session: Session, code: number, reason: string): void {
    this.#outbox.pass({ type: "session-close", session: session.id, code, reason: closeReason(reason) });
    this.#forget(session);
  }

  #forget(session: Session): void {
    session.state = { kind: "closed" };
    this.#parked.delete(session);
    this.#postponed.delete(session);
    this.#sessions.delete(session.id);
    this.#removed.add(session.id);
  }
}
