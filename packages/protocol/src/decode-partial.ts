/** Reads the updates in the beginning of a message, whose other fragments are still in transit or were lost. */
import { decodeDifference, TYPE_CODES } from "./decode-body.ts";
import type { DocumentHeader } from "./decode-fields.ts";
import { documentHeader, flag } from "./decode-fields.ts";
import { unlessInvalid } from "./unless-invalid.ts";
import { BATCH_DOCUMENTS_MAX, DOCUMENT_BYTES_MAX, PRINCIPAL_BYTES_MAX, SEGMENTS_PER_MESSAGE_MAX } from "./limits.ts";
import type { DocumentSummary } from "./message.ts";
import { Reader } from "./reader.ts";
import { DEMOTION_ROUND_MIN } from "./version.ts";

/** The bytes of an update from `offset` on, as far as they have arrived. They share memory with the message. */
export interface PartialUpdate extends DocumentHeader {
  readonly source: "broadcast" | "documents" | "stream" | "remainder";
  readonly offset: number;
  /** The size of the whole update. */
  readonly total: number;
  readonly bytes: Uint8Array;
  /** That of a complete difference. */
  readonly summary?: DocumentSummary | undefined;
}

/** Only the last update can be incomplete. Reading stops at the first byte that is missing or malformed. */
export function decodePartial(beginning: Uint8Array): PartialUpdate[] {
  const updates: PartialUpdate[] = [];
  unlessInvalid(() => {
    for (const update of readUpdates(new Reader(beginning))) updates.push(update);
  });
  return updates;
}

/** Whether these are the first bytes of an answer to a demoted peer's comparison. */
export function beginsDemotionReply(beginning: Uint8Array): boolean {
  const [code] = beginning;
  if (code !== TYPE_CODES.nodes && code !== TYPE_CODES.documents) return false;
  const reader = new Reader(beginning, 1);
  return (
    unlessInvalid(() => reader.varUint() >= DEMOTION_ROUND_MIN && (code === TYPE_CODES.nodes || flag(reader))) === true
  );
}

function* readUpdates(reader: Reader): Generator<PartialUpdate> {
  const code = reader.byte();
  if (code === TYPE_CODES.remainder) {
    yield readUpdate(reader, "remainder", documentHeader(reader), reader.varUint());
  } else if (code === TYPE_CODES.broadcast) {
    // Skip the origin and the sequence number.
    reader.take(8);
    reader.varUint();
    const header = documentHeader(reader);
    for (let left = reader.count(0, SEGMENTS_PER_MESSAGE_MAX); left > 0; left--) {
      reader.blob(PRINCIPAL_BYTES_MAX);
      yield readUpdate(reader, "broadcast", header, 0);
    }
  } else if (code === TYPE_CODES.documents || code === TYPE_CODES.stream) {
    // Skip the round and the direction.
    reader.varUint();
    const source = code === TYPE_CODES.stream ? "stream" : "documents";
    if (source === "documents") flag(reader);
    for (let left = reader.count(0, BATCH_DOCUMENTS_MAX * 2); left > 0; left--) {
      const ahead = new Reader(reader.bytes, reader.position);
      const update = readUpdate(ahead, source, documentHeader(ahead), 0);
      const difference = unlessInvalid(() => decodeDifference(reader));
      // An update counts as incomplete until the summary after it has arrived, which says what its sender lacked.
      if (difference === undefined) {
        yield { ...update, bytes: update.bytes.subarray(0, update.total - 1) };
        return;
      }
      yield { ...update, summary: difference.summary };
    }
  }
}

function readUpdate(
  reader: Reader,
  source: PartialUpdate["source"],
  header: DocumentHeader,
  offset: number,
): PartialUpdate {
  const length = reader.count(0, DOCUMENT_BYTES_MAX);
  return { ...header, source, offset, total: offset + length, bytes: reader.take(Math.min(length, reader.remaining)) };
}
