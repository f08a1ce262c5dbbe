/**
 * Takes the edits of a tab whose document was deleted or renamed, before its session is closed. It needs only the sync
 * protocol, so it works with every provider: the peer sends SyncStep1, and the provider answers with what it has.
 *
 *   asked for news ──none──▶ checking ──▶ closed
 *         │                     │
 *         └──some──▶ asked for everything ──▶ storing ──▶ closed
 *
 * Invariants
 * 1. The tab receives no content, and nothing that it sends reaches the document that has the name now.
 * 2. The close reason begins with `saved: ` only after the edits are committed, and with `erased: ` only if they must not
 *    be kept. A failure that may pass closes with a code after which providers reconnect.
 * 3. A tab without unseen edits uploads only its delete set.
 */
import { CLOSE_DELETED, REASON_ERASED, REASON_SAVED } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import { FrameReader, buildBinaryFrame, stateVectorMessage } from "@yarrow/relay";
import { HAND_OVER_MS_MAX, HAND_OVER_QUIET_MS } from "./connection-limits.ts";
import { isSending } from "./delivery-timer.ts";
import { CLOSE_TRY_LATER } from "./rejections.ts";

/** The user of a stale tab. */
export interface StaleWriter {
  readonly name: string;
  readonly user: string;
  /** The Yjs client id that the tab has announced as its own. */
  readonly client: number | undefined;
  /** See `Sender`. */
  readonly clients?: readonly number[] | undefined;
  /** Set for Yarrow's client, which hands over only a document that it has synced, and then follows its rename. */
  readonly wasSynced?: boolean;
  /** The user's access to a document, if they may write to it now. It is false once the session has been closed. */
  mayWrite(name: string): Promise<"write" | "manage" | false>;
}

/** `refused` is final, and `later` is not. */
export type Verdict = "saved" | "erased" | "refused" | "later";

/** Where the edits go; see `lineage/stale-edits.ts`. */
export interface StaleEditsPort {
  /** Whether this peer may have yet to receive the deletion, rename or erasure that precedes an incarnation. */
  lagsBehind(name: string, incarnation: number): boolean;
  /** The state vector of what the last deletion or rename had seen, or why nothing can be handed over. */
  seen(name: string): Promise<Uint8Array | "erased" | "refused">;
  /** Whether a tab whose answer to that state vector has no insertions may still have something to save. */
  isLacking(name: string, update: Uint8Array): Promise<boolean>;
  /** Returns undefined if the update is not the tab's whole state. */
  take(writer: StaleWriter, update: Uint8Array): Promise<Verdict> | undefined;
}

/** What a hand-over needs of its session. */
export interface StaleSession {
  readonly writer: () => StaleWriter;
  readonly isReader: boolean;
  /** The session has `client=yarrow` in its URL. */
  readonly backsOff: boolean;
  /** The client repeats `MARK` after its answer to a question that has it. */
  readonly marksAnswers: boolean;
  readonly send: (frame: Uint8Array) => void;
  readonly ping: () => void;
  /** Bytes received so far, including those of an incomplete message. */
  readonly bytesRead: () => number;
  readonly close: (code: number, reason: string) => void;
}

type State = "starting" | "asked for news" | "checking" | "asked for everything" | "storing" | "closed";

const SYNC_STEP_2 = 1;
const SYNC_UPDATE = 2;
const EMPTY_STATE = Uint8Array.of(0);
/** A byte after the state vector tells Yarrow's client that this is not an ordinary sync. Other clients ignore it. */
const MARK = Uint8Array.of(1);
const NO_MARK = new Uint8Array();

export class HandOver {
  readonly #edits: StaleEditsPort;
  readonly #session: StaleSession;
  /** Why the session is closed. */
  readonly #reason: string;
  #deadline: NodeJS.Timeout | undefined;
  #quiet: NodeJS.Timeout | undefined;
  #state: State = "starting";

  constructor(edits: StaleEditsPort, session: StaleSession, reason: string) {
    this.#edits = edits;
    this.#session = session;
    this.#reason = reason;
    this.#startDeadline();
    this.#await(edits.seen(session.writer().name), (seen) => {
      if (typeof seen === "string") this.#close(seen);
      else if (session.isReader) this.#close("refused");
      else this.#ask("asked for news", seen);
    });
  }

  /**
   * Keystrokes and answers to an earlier SyncStep1 may arrive in between. Such an answer lacks the latest edits, so it must
   * not decide the verdict. An answer without a mark can only be known by its content.
   */
  receive(message: Uint8Array): void {
    if (!this.#isAsking) return;
    try {
      const reader = new FrameReader(message);
      const kind = reader.byte() === 0 ? reader.byte() : undefined;
      if (kind !== SYNC_STEP_2 && kind !== SYNC_UPDATE) return;
      const update = reader.varBytes();
      if (this.#session.marksAnswers && (kind !== SYNC_STEP_2 || reader.remaining === 0)) return;
      if (this.#state === "asked for everything") this.#store(update);
      // The first byte counts the clients that have insertions.
      else if (kind === SYNC_STEP_2 && !update[0]) this.#check(update);
      else this.#ask("asked for everything", EMPTY_STATE);
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      this.#close("refused");
    }
  }

  /** The question has arrived. A client that then stays quiet is not a provider that answers. */
  ponged(): void {
    if (!this.#isAsking || this.#quiet !== undefined) return;
    const before = this.#session.bytesRead();
    this.#quiet = setTimeout(() => {
      this.#quiet = undefined;
      if (!this.#isAsking) return;
      if (this.#session.bytesRead() === before) this.#close("refused");
      else this.#session.ping();
    }, HAND_OVER_QUIET_MS).unref();
  }

  /** The session is being closed. */
  end(): void {
    this.#state = "closed";
    clearTimeout(this.#deadline);
    clearTimeout(this.#quiet);
  }

  get #isAsking(): boolean {
    return this.#state === "asked for news" || this.#state === "asked for everything";
  }

  #startDeadline(): void {
    const before = this.#session.bytesRead();
    this.#deadline = setTimeout(() => {
      const isArriving = this.#isAsking && isSending(this.#session.bytesRead() - before, HAND_OVER_MS_MAX);
      if (isArriving) this.#startDeadline();
      else this.#close("later");
    }, HAND_OVER_MS_MAX).unref();
  }

  #ask(state: State, stateVector: Uint8Array): void {
    this.#state = state;
    clearTimeout(this.#quiet);
    this.#quiet = undefined;
    this.#session.send(buildBinaryFrame(stateVectorMessage(stateVector), this.#session.backsOff ? MARK : NO_MARK));
    this.#session.ping();
  }

  #check(update: Uint8Array): void {
    this.#state = "checking";
    this.#await(this.#edits.isLacking(this.#session.writer().name, update), (isLacking) =>
      isLacking ? this.#ask("asked for everything", EMPTY_STATE) : this.#close("saved"),
    );
  }

  #store(update: Uint8Array): void {
    const verdict = this.#edits.take(this.#session.writer(), update);
    if (verdict === undefined) return;
    this.#state = "storing";
    this.#await(verdict, (result) => this.#close(result));
  }

  #await<Result>(pending: Promise<Result>, then: (result: Result) => void): void {
    pending.then(
      (result) => this.#state === "closed" || then(result),
      (error: unknown) => this.#close(isInvalid(error) ? "refused" : "later"),
    );
  }

  #close(verdict: Verdict): void {
    if (this.#state === "closed") return;
    this.end();
    if (verdict === "later") return this.#session.close(CLOSE_TRY_LATER, "your edits cannot be saved yet; try again");
    const prefix = { saved: REASON_SAVED, erased: REASON_ERASED, refused: "" }[verdict];
    this.#session.close(CLOSE_DELETED, prefix + this.#reason);
  }
}

function isInvalid(error: unknown): boolean {
  const codes = ["YARROW_UPDATE_INVALID", "YARROW_UPDATE_TOO_LARGE", "YARROW_DOCUMENT_TOO_LARGE"];
  return error instanceof YarrowError && codes.includes(error.code);
}

/**
 * The client id that a message announces as the tab's own, by the relay's rule: a provider sends its awareness state
 * alone, before it answers a SyncStep1. Null if it has not done so, and undefined if the message does not tell.
 */
export function announcedClient(message: Uint8Array): number | null | undefined {
  if (message[0] === 0) return message[1] === SYNC_STEP_2 ? null : undefined;
  if (message[0] !== 1) return undefined;
  try {
    const states = new FrameReader(new FrameReader(message.subarray(1)).varBytes());
    return states.varUint() === 1 ? states.varUint() : null;
  } catch {
    return null;
  }
}
