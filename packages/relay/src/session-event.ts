/**
 * Session events: the relay's input from client sockets. The I/O layer passes them in one batch with the replica's
 * events, in the order in which they happened.
 */
import type { SubscriberId } from "@yarrow/replica";

export type SessionEvent =
  | SessionOpened
  | SessionFrame
  | SessionAccess
  | SessionClosed
  | SessionCongested
  | SessionReading
  | SessionDrained
  | SessionTimed
  | DocumentsAwaited
  | DocumentEmptyThere
  | StatelessBroadcast;

/** What a session may do with its document. */
export interface SessionRights {
  /** The user, or "" if unknown. */
  readonly principal: string;
  /** A reader receives everything and may publish awareness. Only validation rules tell `manage` from `write`. */
  readonly access: "read" | "write" | "manage";
  /** Set if the session neither publishes nor receives awareness. */
  readonly presence?: false;
}

/** A client has connected. Its content is unknown until its SyncStep1 arrives. */
export interface SessionOpened {
  readonly type: "session-opened";
  readonly session: SubscriberId;
  /** The document's name, already decoded and validated. */
  readonly name: string;
  /** The client's address. Used only to detect repeated rejections. */
  readonly address: string;
  /** Undefined means an anonymous user with write access. */
  readonly rights?: SessionRights | undefined;
  /** The session gets `session-saved` for each edit, as Hocuspocus providers expect. */
  readonly acknowledges?: boolean | undefined;
  /** The client does not reconnect in a tight loop, so a repeated rejection is not delayed. */
  readonly backsOff?: boolean | undefined;
  /** The session is a bridge: it represents all clients of another server, and never waits for bridged documents. */
  readonly isBridge?: boolean;
  /** The client gives up on a message that takes long, and the I/O layer can time its frames. See `long-answer.ts`. */
  readonly takesParts?: boolean;
}

/** A bridge has started or ended. While it runs, a client that opens a locally empty document waits. */
export interface DocumentsAwaited {
  readonly type: "documents-awaited";
  /** The message for waiting clients; undefined when the bridge has ended. */
  readonly reason: string | undefined;
}

/** The bridge reports that a document it has open is empty on the other server. */
export interface DocumentEmptyThere {
  readonly type: "document-empty-there";
  readonly name: string;
}

/** A session's rights have changed. */
export interface SessionAccess {
  readonly type: "session-access";
  readonly session: SubscriberId;
  readonly rights: SessionRights;
}

/** One unvalidated binary WebSocket message. The relay and the replica keep the bytes, so do not reuse the buffer. */
export interface SessionFrame {
  readonly type: "session-frame";
  readonly session: SubscriberId;
  readonly bytes: Uint8Array;
  /** The position of the oldest `session-probe` that the client had not answered, if it answers pings at all. */
  readonly probed?: number | undefined;
  /** The shortest round trip of its connection, if one is known. */
  readonly roundTripMs?: number | undefined;
}

export interface SessionClosed {
  readonly type: "session-closed";
  readonly session: SubscriberId;
  /** True if the connection broke, so the same tab may reconnect shortly. */
  readonly abnormal: boolean;
}

/** The socket's send buffer exceeds the session's budget (1 MiB). */
export interface SessionCongested {
  readonly type: "session-congested";
  readonly session: SubscriberId;
}

/** The client of a congested socket is still reading. */
interface SessionReading {
  readonly type: "session-reading";
  readonly session: SubscriberId;
}

/** A congested socket has drained. */
export interface SessionDrained {
  readonly type: "session-drained";
  readonly session: SubscriberId;
}

/** The frames of the last `session-send-timed` have arrived. */
interface SessionTimed {
  readonly type: "session-timed";
  readonly session: SubscriberId;
  /** How long they were on the line, or undefined if the client does not answer pings. */
  readonly ms: number | undefined;
}

/** Sends a Hocuspocus stateless message to the pages on other peers that have the document open. */
export interface StatelessBroadcast {
  readonly type: "stateless-broadcast";
  readonly name: string;
  readonly payload: string;
}
