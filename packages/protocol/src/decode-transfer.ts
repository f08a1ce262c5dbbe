/** Decoder for the messages of `transfer-message.ts`. The counterpart is `encode-transfer.ts`. */
import { documentHeader, list, name } from "./decode-fields.ts";
import { DOCUMENT_BYTES_MAX, KEPT_UPDATES_MAX, LINK_FRAME_BYTES, LINK_MESSAGE_BYTES_MAX } from "./limits.ts";
import type { Message } from "./message.ts";
import type { Reader } from "./reader.ts";

export function decodeTransfer(type: Message["type"], reader: Reader): Message | undefined {
  switch (type) {
    case "deflated":
      return {
        type,
        transfer: reader.varUint(),
        total: reader.count(0, LINK_MESSAGE_BYTES_MAX),
        length: reader.count(0, LINK_FRAME_BYTES),
        bytes: reader.blob(LINK_FRAME_BYTES),
      };
    case "kept":
      return {
        type,
        updates: list(reader, 37, KEPT_UPDATES_MAX, () => ({
          name: name(reader),
          incarnation: reader.varUint(),
          total: reader.count(0, DOCUMENT_BYTES_MAX),
          length: reader.count(0, DOCUMENT_BYTES_MAX),
          digest: reader.take(32),
        })),
      };
    case "remainder":
      return {
        type,
        ...documentHeader(reader),
        offset: reader.count(0, DOCUMENT_BYTES_MAX),
        bytes: reader.blob(DOCUMENT_BYTES_MAX),
      };
    default:
      return undefined;
  }
}
