/**
 * Awareness refresh after a reconnect, so that clients see each other again immediately.
 *
 * When its connection closes, a client drops the other clients' states but remembers their clocks. It then ignores
 * those states until they are renewed, which takes up to 15 s. The relay cannot simply send it a higher clock, because
 * it would then ignore the owner's next state. The owner's own clock has to advance.
 *
 * So the relay sends the owner, and only the owner, its own state at the next clock. The client adopts that clock and
 * repeats the state. If the relay does not have the exact state, it sends a removal at the current clock, to which
 * y-protocols reacts the same way but with a `removed` event. For a client on another peer, the removal is sent to that
 * peer, which then prompts its client.
 *
 * 1. A reconnecting client is prompted immediately if other clients may know its clock, or if its previous session still
 *    owns its state. The answer makes the new session the owner, so the end of the old one removes nothing.
 * 2. The document's other clients are prompted next, in batches, at most one batch per second.
 *
 * The same prompt keeps the user of a hidden tab visible. The tab still answers messages, but its timer for renewals runs
 * too rarely.
 */
import type { PresenceState } from "@yarrow/protocol";
import { LifetimeQueue } from "./lifetime-queue.ts";
import type { Outbox } from "./outbox.ts";
import { GONE } from "./presence-decode.ts";
import type { DecodedState } from "./presence-decode.ts";
import type { PresenceTable, KnownClient } from "./presence-table.ts";
import type { RelayConfig } from "./relay-limits.ts";
import { presenceFrame, QUERY_AWARENESS_FRAME } from "./server-frame.ts";
import type { SessionTable } from "./session-table.ts";
import type { Session } from "./session.ts";

/** Clients prompted per batch and document. Each one replies, and each reply is broadcast to the whole document. */
const TOLD_AT_ONCE_MAX = 50;

export interface AwarenessRefreshParts {
  readonly config: RelayConfig;
  readonly outbox: Outbox;
  readonly presence: PresenceTable;
  readonly sessions: SessionTable;
}

export class AwarenessRefresh {
  readonly #parts: AwarenessRefreshParts;
  /** Clients to prompt, by document, each with the clock that another client may remember. */
  readonly #waiting = new Map<string, Map<number, number>>();
  /** The waiting documents that may be called now. The others become due when they leave `#calledLately`. */
  readonly #due = new Set<string>();
  readonly #calledLately: LifetimeQueue<string>;
  /** Documents with a recent reconnect, whose states from other peers may still arrive. */
  readonly #returnedTo: LifetimeQueue<string>;

  constructor(parts: AwarenessRefreshParts) {
    this.#parts = parts;
    this.#calledLately = new LifetimeQueue(parts.config.askIntervalMs);
    this.#returnedTo = new LifetimeQueue(parts.config.presenceGraceMs);
  }

  /** A client has reconnected to a document and may be ignoring all current states. */
  returned(name: string, now: number): void {
    this.#returnedTo.start(name, now);
    for (const { clientId, clock } of this.#parts.presence.statesOf(name, false)) this.#add(name, clientId, clock);
  }

  /** An attached session has lost the right to presence. Its user and the others disappear for each other. */
  hide(session: Session, now: number): void {
    const { outbox, presence, sessions } = this.#parts;
    sessions.audience(session.name)?.changed();
    presence.release(session.id, false, now);
    session.clientId = undefined;
    session.presenceUnheard = true;
    // The client of any other session expires the states by itself.
    if (session.state.kind !== "live") return;
    const others = presence.statesOf(session.name, true).filter(({ clientId }) => clientId !== session.ownClient);
    outbox.sendAtOnce(session, presenceFrame(others.map(({ clientId, clock }) => gone(clientId, clock))));
  }

  /** An attached session has gained the right to presence, which is like a reconnect. */
  show(session: Session, now: number): void {
    const { outbox, presence, sessions } = this.#parts;
    sessions.audience(session.name)?.changed();
    // The query goes first, so that the reply has only the client's own state.
    outbox.sendAtOnce(session, QUERY_AWARENESS_FRAME);
    if (session.state.kind === "live")
      outbox.sendAtOnce(session, presenceFrame(presence.statesOf(session.name, false)));
    this.returned(session.name, now);
  }

  /** Inspects a session's first awareness message. Call it before the table applies the message. */
  greet(session: Session, states: readonly DecodedState[], now: number): void {
    const { presence } = this.#parts;
    const [own] = states;
    // A message with several states does not identify the session's own client.
    if (own === undefined || session.isBridge || states.length > 1 || own.state === GONE) return;
    const { clientId, clock } = own;
    session.clientId = clientId;
    const known = presence.known(session.name, clientId);
    // If the client is already connected, this may be an echo from a tab that has no awareness state of its own.
    if (known !== undefined && !isHere(known)) this.returned(session.name, now);
    const needsPrompt =
      known === undefined ? session.returns : isOverlooked(clock, known) || this.#replacesOwner(session, own, known);
    if (!needsPrompt) return;
    const knownClock = known?.clock ?? 0;
    this.#advanceClock(session, clientId, Math.max(clock, knownClock), clock >= knownClock ? own.state : undefined);
    this.#waiting.get(session.name)?.delete(clientId);
  }

  /** Inspects states from another peer. Call it before the table applies them. */
  hear(name: string, states: readonly PresenceState[]): void {
    for (const { clientId, clock, state } of states) {
      const known = this.#parts.presence.known(name, clientId);
      if (known === undefined ? this.#returnedTo.has(name) && state !== GONE : contradicts(state, clock, known)) {
        this.#add(name, clientId, clock);
      }
    }
  }

  /** Sends the prompts that are due. Call it at the end of every step. */
  call(now: number): void {
    for (const { name, clientId } of this.#parts.presence.takeOverdue(now)) this.#remind(name, clientId);
    this.#returnedTo.takeDue(now);
    for (const name of this.#calledLately.takeDue(now)) this.#due.add(name);
    for (const name of this.#due) {
      this.#due.delete(name);
      const clients = this.#waiting.get(name);
      if (clients === undefined) continue;
      if (this.#callAt(name, clients) > 0) this.#calledLately.start(name, now);
      if (clients.size === 0) this.#waiting.delete(name);
    }
  }

  nextDeadline(): number {
    return this.#waiting.size === 0 ? Infinity : this.#calledLately.nextDeadline();
  }

  /** Whether a client has reconnected before its old connection has ended. Echoes and other users do not count. */
  #replacesOwner(session: Session, { clientId, clock }: DecodedState, known: KnownClient): boolean {
    if (clock !== known.clock || session.ownClient !== clientId || typeof known.owner !== "number") return false;
    return isHere(known) && this.#parts.sessions.get(known.owner)?.rights.principal === session.rights.principal;
  }

  #add(name: string, clientId: number, clock: number): void {
    this.#waiting.getOrInsertComputed(name, () => new Map()).set(clientId, clock);
    if (!this.#calledLately.has(name)) this.#due.add(name);
  }

  /** Returns the number of clients prompted. */
  #callAt(name: string, clients: Map<number, number>): number {
    const { outbox, presence } = this.#parts;
    const elsewhere: PresenceState[] = [];
    let told = 0;
    for (const [clientId, clock] of clients) {
      if (told >= TOLD_AT_ONCE_MAX) break;
      clients.delete(clientId);
      const known = presence.known(name, clientId);
      // A client whose clock has advanced meanwhile is visible again already.
      if (known === undefined || known.clock > clock) continue;
      if (typeof known.owner === "string") elsewhere.push(gone(clientId, clock));
      else if (!isHere(known) || !this.#tell(name, clientId, clock, known)) continue;
      told += 1;
    }
    if (elsewhere.length > 0) outbox.tell({ type: "announce-presence", name, states: elsewhere });
    return told;
  }

  #remind(name: string, clientId: number): void {
    const known = this.#parts.presence.known(name, clientId);
    if (known === undefined || !isHere(known)) return;
    const session = this.#sessionOf(name, clientId, known);
    // A tab repeats any state that it receives, so it would keep that of another, closed tab alive for ever.
    if (session?.ownClient === clientId) this.#advanceClock(session, clientId, known.clock, known.state);
  }

  #tell(name: string, clientId: number, clock: number, known: KnownClient): boolean {
    const session = this.#sessionOf(name, clientId, known);
    if (session === undefined) return false;
    this.#advanceClock(session, clientId, clock, known.clock === clock ? known.state : undefined);
    return true;
  }

  /** A client's own session, if it can be prompted. The entry's owner may be another tab of the same browser. */
  #sessionOf(name: string, clientId: number, known: KnownClient): Session | undefined {
    const { sessions } = this.#parts;
    const speaker = typeof known.owner === "number" ? sessions.get(known.owner) : undefined;
    const session = speaker?.clientId === clientId ? speaker : sessions.audience(name)?.find(clientId);
    return session?.state.kind === "congested" ? undefined : session;
  }

  /** Makes a client repeat its state at a clock above `clock`. `state` is its state at that clock, if known. */
  #advanceClock(session: Session, clientId: number, clock: number, state: string | undefined): void {
    const { outbox } = this.#parts;
    const prompt = state === undefined ? gone(clientId, clock) : { clientId, clock: clock + 1, state };
    outbox.sendAtOnce(session, presenceFrame([prompt]));
    // A Hocuspocus provider adopts the clock, but sends its state only when queried.
    if (session.acknowledges) outbox.sendAtOnce(session, QUERY_AWARENESS_FRAME);
  }
}

/** Whether a connected local session owns the client. */
function isHere({ is, owner }: KnownClient): boolean {
  return is === "here" && typeof owner === "number";
}

/** Whether the table will ignore a new session's first state. */
function isOverlooked(clock: number, known: KnownClient): boolean {
  if (clock > known.clock || isHere(known)) return false;
  // At an equal clock, the session takes over an entry in its grace period.
  return known.is !== "left" || clock < known.clock;
}

/**
 * Whether another peer reports a client that was removed here, or reports the removal of one that is connected here.
 */
function contradicts(state: string, clock: number, known: KnownClient): boolean {
  if (clock !== known.clock) return false;
  return state === GONE ? isHere(known) : known.is === "gone";
}

function gone(clientId: number, clock: number): PresenceState {
  return { clientId, clock, state: GONE };
}
