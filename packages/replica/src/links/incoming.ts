/** Reassembles fragmented messages. A link has at most one incomplete message, and its size is limited. */
import type { Deflated, Fragment } from "@yarrow/protocol";
import { LINK_MESSAGE_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import type { Compression } from "./compression.ts";
import { dictionaryAt } from "./compression.ts";

const NOTHING = new Uint8Array(0);

export class Incoming {
  /** Set if this peer has offered compression. */
  compression: Compression | undefined;
  #transfer: { readonly id: number; readonly bytes: Uint8Array; filled: number } | undefined;

  /** The transfer id of the incomplete message, if there is one. */
  get unfinished(): number | undefined {
    return this.#transfer?.id;
  }

  /** The part of the incomplete message that has arrived. */
  get beginning(): Uint8Array {
    return this.#transfer?.bytes.subarray(0, this.#transfer.filled) ?? NOTHING;
  }

  /** Returns the whole message if this was its last fragment. Throws YARROW_FRAME_INVALID, YARROW_FRAME_TOO_LARGE. */
  take(message: Fragment | Deflated): Uint8Array | undefined {
    const fragment = message.type === "deflated" ? this.#inflate(message) : message;
    if (fragment.total > LINK_MESSAGE_BYTES_MAX) {
      throw new YarrowError(
        "YARROW_FRAME_TOO_LARGE",
        `a message of ${fragment.total} bytes from a peer is over the limit of ${LINK_MESSAGE_BYTES_MAX}`,
      );
    }
    this.#transfer ??= { id: fragment.transfer, bytes: new Uint8Array(fragment.total), filled: 0 };
    const transfer = this.#transfer;
    const end = transfer.filled + fragment.bytes.length;
    if (
      transfer.id !== fragment.transfer ||
      transfer.bytes.length !== fragment.total ||
      fragment.bytes.length === 0 ||
      end > fragment.total
    ) {
      throw new YarrowError(
        "YARROW_FRAME_INVALID",
        `a fragment of transfer ${fragment.transfer} does not match its transfer`,
      );
    }
    transfer.bytes.set(fragment.bytes, transfer.filled);
    transfer.filled = end;
    if (end < fragment.total) return undefined;
    this.#transfer = undefined;
    return transfer.bytes;
  }

  #inflate({ transfer, total, length, bytes: deflated }: Deflated): Fragment {
    const { compression, beginning } = this;
    if (compression === undefined)
      throw new YarrowError(
        "YARROW_FRAME_INVALID",
        "a fragment is compressed, but this peer did not offer compression",
      );
    const bytes = compression.inflate(deflated, dictionaryAt(beginning, beginning.length), length);
    if (bytes?.length !== length)
      throw new YarrowError(
        "YARROW_FRAME_INVALID",
        `a compressed fragment does not inflate to its stated ${length} bytes`,
      );
    return { type: "fragment", transfer, total, bytes };
  }
}
