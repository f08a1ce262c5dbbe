/**
 * Recovery of sessions whose edit a validation rule has refused. A Yjs client cannot take an edit back, and its later
 * edits build on it. So the session stays attached, and is asked for its whole state until that is valid.
 *
 *   accepted ──refused──▶ refused ──SyncStep1──▶ asked ──SyncStep2──▶ checking ──saved──▶ accepted
 *                            ▲                                           │
 *                            └──────────────────refused──────────────────┘
 *
 * Invariants
 *
 * 1. Between a refusal and the session's whole state, none of its updates reaches the replica. A refusal makes the
 *    replica reload the document, so the rate of questions bounds what a session can cost.
 * 2. A session is asked again only if the result may differ: it has edited, or the document or its rights have changed.
 * 3. Yarrow's client hears only of refusals of its whole state, and has one question at a time. It thus knows which of
 *    its edits a refusal covers.
 * 4. If that client has not asked for Yarrow's own message, it hears nothing. It would take a denial for read-only
 *    access, and give up the edits of a document when the application closes it.
 */
import type { Attachments } from "./attachments.ts";
import { CLOSE_OVERLOADED } from "./close-code.ts";
import type { LifetimeQueue } from "./lifetime-queue.ts";
import type { Outbox } from "./outbox.ts";
import { Pacer } from "./pacer.ts";
import type { Pace } from "./pacer.ts";
import type { RelayConfig } from "./relay-limits.ts";
import type { ReplicaPort } from "./replica-port.ts";
import { deniedFrame, refusalFrame, statelessFrame, syncStep1Frame } from "./server-frame.ts";
import type { SessionTable } from "./session-table.ts";
import { isAttached } from "./session.ts";
import type { Refusal, Session } from "./session.ts";

interface RefusalsParts {
  readonly config: RelayConfig;
  readonly replica: ReplicaPort;
  readonly outbox: Outbox;
  readonly sessions: SessionTable;
  readonly attachments: Attachments;
}

export class Refusals {
  readonly #parts: RefusalsParts;
  readonly #askedLately: LifetimeQueue<Session>;
  /** Sessions that have stopped editing, and are tried again later because their document has changed. */
  readonly #idle: LifetimeQueue<Session>;
  /** An invalid document has the edits of all its sessions refused, so they take turns. */
  readonly #turns = new Pacer<Session>();
  #now = 0;

  constructor(parts: RefusalsParts) {
    this.#parts = parts;
    this.#askedLately = parts.sessions.createQueue(parts.config.askIntervalMs);
    this.#idle = parts.sessions.createQueue(parts.config.refusedIdleMs);
  }

  /** Call first in every step, while the replica has nothing staged. */
  keepTime(now: number): void {
    this.#now = now;
    for (const session of this.#askedLately.takeDue(now)) this.#queue(session);
    for (const session of this.#idle.takeDue(now)) this.retry(session);
    for (const session of this.#turns.takeDue(now, this.#pace)) this.#ask(session);
  }

  nextDeadline(): number {
    const turn = Math.max(this.#now, this.#turns.nextDeadline());
    return Math.min(this.#askedLately.nextDeadline(), this.#idle.nextDeadline(), turn);
  }

  /** Invariant 1. Returns true if an update must not reach the replica. */
  drops(session: Session, isWholeState: boolean): boolean {
    const { refusal } = session;
    if (refusal === undefined || refusal.phase === "checking") return false;
    if (refusal.phase === "asked" && isWholeState) {
      refusal.phase = "checking";
      refusal.mayDiffer = false;
      return false;
    }
    this.#parts.attachments.reportResult(session, 1, false);
    refusal.tries = 0;
    this.retry(session);
    return true;
  }

  /** The replica has refused an edit, and those behind it. Without a reason, no rule has run, as after a gap. */
  refused(session: Session, edits: number, reason: string | undefined): void {
    // A bridge would pass a message on to the other server. It shows the reason of a close, and reconnects later.
    if (session.isBridge && reason !== undefined)
      return this.#parts.sessions.dismiss(session, CLOSE_OVERLOADED, `a rule refuses the content: ${reason}`);
    const refusal = (session.refusal ??= { phase: "refused", mayDiffer: true, tries: 0, told: undefined, saved: 0 });
    (this.#parts.sessions.audience(session.name)!.refused ??= new Set()).add(session);
    this.#parts.attachments.reportResult(session, edits, false);
    if (reason !== undefined) this.#tell(session, refusal, reason);
    if (refusal.phase === "checking") refusal.phase = "refused";
    refusal.mayDiffer ||= edits > 1 || reason === undefined;
    this.#queue(session);
  }

  /** The replica has committed edits of a session. */
  saved(session: Session): void {
    const { refusal } = session;
    if (refusal?.phase !== "checking") return;
    session.refusal = undefined;
    this.#parts.sessions.audience(session.name)?.refused?.delete(session);
    this.#parts.attachments.reportResult(session, refusal.saved, true);
    if (session.readsRefusals) this.#parts.outbox.sendAtOnce(session, refusalFrame());
  }

  /** A document has new content. That may be another user's edit, for which a session that carried it was refused. */
  advanced(name: string): void {
    for (const session of this.#parts.sessions.audience(name)?.refused ?? []) {
      if (session.refusal!.tries < this.#parts.config.refusedTriesMax) this.retry(session);
      else if (!this.#idle.has(session)) this.#idle.start(session, this.#now);
    }
  }

  /** Asks a session again when the rate limits allow it, if it is refused. */
  retry(session: Session): void {
    if (session.refusal === undefined) return;
    session.refusal.mayDiffer = true;
    this.#queue(session);
  }

  readonly #pace = (): Pace<Session> => ({ count: countToFirstAttached, intervalMs: this.#parts.config.refusedTurnMs });

  #queue(session: Session): void {
    const { refusal, name } = session;
    if (refusal?.phase === "refused" && refusal.mayDiffer && !this.#askedLately.has(session))
      this.#turns.add(name, session);
  }

  #ask(session: Session): void {
    const { refusal, name, state } = session;
    if (!isAttached(session)) return;
    this.#askedLately.start(session, this.#now);
    // Yarrow's client answers with SyncStep2 only after its first sync.
    if (state.kind !== "live") return;
    refusal!.phase = "asked";
    refusal!.tries++;
    const stateVector = this.#parts.replica.acknowledgedStateVector(name, this.#now);
    this.#parts.outbox.sendAtOnce(session, syncStep1Frame(stateVector));
  }

  /** Invariants 3 and 4. A denial would disconnect a Hocuspocus provider. */
  #tell(session: Session, refusal: Refusal, reason: string): void {
    const send = (frame: Uint8Array): void => this.#parts.outbox.sendAtOnce(session, frame);
    if (session.readsRefusals && refusal.phase === "checking") send(refusalFrame(reason));
    if (refusal.told === reason) return;
    refusal.told = reason;
    if (session.acknowledges) send(statelessFrame(JSON.stringify({ code: "YARROW_WRITE_REFUSED", reason })));
    else if (!session.backsOff) send(deniedFrame(reason));
  }
}

/** Sessions that have closed while they waited use up no turn. */
function countToFirstAttached(waiting: ReadonlySet<Session>): number {
  return [...waiting].findIndex(isAttached) + 1 || waiting.size;
}
