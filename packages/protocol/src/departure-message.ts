/** The messages with which an ephemeral peer hands over its data and leaves, with their encoding. */
import * as read from "./decode-fields.ts";
import type { Encoder } from "./encode-fields.ts";
import { blob, list, text, uint } from "./encode-fields.ts";
import type { Incarnation } from "./incarnation.ts";
import { BATCH_DOCUMENTS_MAX, DOCUMENT_BYTES_MAX } from "./limits.ts";
import type { Reader } from "./reader.ts";

export type DepartureMessage = CustodyAsk | Custody | Farewell;

/** An update whose dependencies are missing. No fingerprint counts it, so no comparison finds it. */
export interface PendingUpdate {
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly update: Uint8Array;
}

/** Asks a writer to take responsibility for everything that it has stored, and for the updates in this message. */
export interface CustodyAsk {
  readonly type: "custody-ask";
  readonly round: number;
  /** The digest of the sender's membership statements; empty if it has none. */
  readonly statements: Uint8Array;
  readonly pending: readonly PendingUpdate[];
}

export interface Custody {
  readonly type: "custody";
  readonly round: number;
  /**
   * - `taken`: the data is on the sender's disk, and the sender keeps it or will hand it over in turn.
   * - `joining`: the sender has not completed its initial sync.
   * - `leaving`: the sender is leaving too, or is no longer a writer.
   * - `lacking`: the sender could not store the pending updates, or has other membership statements.
   */
  readonly answer: (typeof ANSWERS)[number];
}

/** The sender is ephemeral and about to close its links, so its addresses need not be dialled again. */
interface Farewell {
  readonly type: "farewell";
}

/** An answer is encoded as its index in this list. Only append; never reorder. */
const ANSWERS = ["taken", "joining", "leaving", "lacking"] as const;
const DIGEST_BYTES_MAX = 32;

export function encodeDeparture(encoder: Encoder, message: DepartureMessage): void {
  switch (message.type) {
    case "custody-ask":
      uint(encoder, message.round);
      blob(encoder, message.statements);
      return list(encoder, message.pending, encodePending);
    case "custody":
      uint(encoder, message.round);
      return uint(encoder, ANSWERS.indexOf(message.answer));
    case "farewell":
      return;
  }
}

export function decodeDeparture(type: string, reader: Reader): DepartureMessage | undefined {
  switch (type) {
    case "custody-ask":
      return {
        type,
        round: reader.varUint(),
        statements: reader.blob(DIGEST_BYTES_MAX),
        pending: read.list(reader, 4, BATCH_DOCUMENTS_MAX, decodePending),
      };
    case "custody":
      return { type, round: reader.varUint(), answer: ANSWERS[reader.varUint()] ?? reader.fail("unknown custody") };
    case "farewell":
      return { type };
    default:
      return undefined;
  }
}

function encodePending(encoder: Encoder, { name, incarnation, update }: PendingUpdate): void {
  text(encoder, name);
  uint(encoder, incarnation);
  blob(encoder, update);
}

function decodePending(reader: Reader): PendingUpdate {
  return { name: read.name(reader), incarnation: reader.varUint(), update: reader.blob(DOCUMENT_BYTES_MAX) };
}
