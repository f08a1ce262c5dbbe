/**
 * Session effects: the relay's instructions for client sockets. Like the replica's effects, they are performed in
 * order. An effect for a session that has just closed is ignored.
 */
import type { SubscriberId } from "@yarrow/replica";

export type SessionEffect = SessionSend | SessionSendTimed | SessionProbe | SessionSaved | SessionClose;

export interface SessionSend {
  readonly type: "session-send";
  readonly sessions: readonly SubscriberId[];
  /** One complete unmasked binary WebSocket frame, including its header. It is shared, so do not modify it. */
  readonly frame: Uint8Array;
}

/** Sends frames, and asks for `session-timed` when they have arrived. It replaces an earlier request. */
interface SessionSendTimed {
  readonly type: "session-send-timed";
  readonly session: SubscriberId;
  readonly frames: readonly Uint8Array[];
}

/** Pings sessions ahead of a change. A stream keeps its order, so what they send before the pong was made without it. */
interface SessionProbe {
  readonly type: "session-probe";
  readonly sessions: readonly SubscriberId[];
  /** The document's position in the log before that change. */
  readonly position: number;
}

/** The result of some edits, for a session that wants acknowledgements. For other sessions, the echo serves as one. */
export interface SessionSaved {
  readonly type: "session-saved";
  readonly session: SubscriberId;
  readonly edits: number;
  /** False if the edits were refused. */
  readonly areSaved: boolean;
}

/** Closes a session. The relay has already forgotten it, and ignores a later `session-closed`. */
export interface SessionClose {
  readonly type: "session-close";
  readonly session: SubscriberId;
  /** Recent providers retry every code except 4400 to 4499. */
  readonly code: number;
  /** At most 123 bytes of UTF-8, the limit of a close frame. */
  readonly reason: string;
}
