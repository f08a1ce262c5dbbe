/** Encoder for the messages of `transfer-message.ts`. The counterpart is `decode-transfer.ts`. */
import type { Encoder } from "./encode-fields.ts";
import { blob, list, raw, text, uint } from "./encode-fields.ts";
import type { TransferMessage } from "./transfer-message.ts";

export function encodeTransfer(encoder: Encoder, message: TransferMessage): void {
  switch (message.type) {
    case "deflated":
      uint(encoder, message.transfer);
      uint(encoder, message.total);
      uint(encoder, message.length);
      return blob(encoder, message.bytes);
    case "kept":
      return list(encoder, message.updates, (_, update) => {
        text(encoder, update.name);
        uint(encoder, update.incarnation);
        uint(encoder, update.total);
        uint(encoder, update.length);
        raw(encoder, update.digest);
      });
    case "remainder":
      text(encoder, message.name);
      uint(encoder, message.incarnation);
      list(encoder, message.fence, uint);
      uint(encoder, message.offset);
      return blob(encoder, message.bytes);
  }
}
