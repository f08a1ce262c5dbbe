/**
 * Sends a large request body in parts of a few seconds each. Every part has a current token and its own timeout, so the
 * body may take longer than a token lasts, and an attempt that fails is continued by the next one.
 */
import { connectionFreed } from "../net/connection-reuse.ts";
import { notFromPeer } from "../net/requester.ts";
import type { Answer, Call, RequestError, Requester } from "../net/requester.ts";
import { STATUS_MISDIRECTED } from "../wire/codes.ts";
import { BODY_PART_BYTES, BODY_PART_BYTES_MAX, BODY_PART_BYTES_MIN } from "../wire/collection-limits.ts";
import { BODY_PART_MS, BODY_PART_MS_MAX } from "../wire/collection-limits.ts";
import { MISDIRECTED_MAX } from "../wire/limits.ts";

type Send = (path: string, call: Call) => Promise<Answer>;

/** A body of which a peer may have a part. */
interface Transfer {
  readonly url: string;
  readonly text: string;
  /** The peer's name for it. */
  upload: string | undefined;
  offset: number;
}

/** The peer has kept a part, and waits for the next. */
const STATUS_PARTIAL = 202;
/** The peer no longer has the earlier parts. */
const STATUS_PARTS_LOST = 410;

export class PartSender {
  readonly #requester: Requester;
  readonly #send: Send;
  #partBytes = BODY_PART_BYTES;
  #interrupted: Transfer | undefined;
  /** The URL of a peer that takes no parts, as behind some proxies. */
  #wholeOnly: string | undefined;

  /** `send` makes one request of `requester`. */
  constructor(requester: Requester, send: Send) {
    this.#requester = requester;
    this.#send = send;
  }

  /** Like {@link Requester.send}. */
  async send(path: string, call: Call): Promise<Answer> {
    const { url } = this.#requester;
    const { body } = call;
    try {
      if (typeof body !== "string" || url === this.#wholeOnly) return await this.#send(path, call);
      const isResumed = this.#interrupted?.url === url && this.#interrupted.text === body;
      if (!isResumed && body.length <= this.#partBytes)
        return await this.#send(path, { ...call, uploadMsMax: BODY_PART_MS_MAX });
      const transfer = isResumed ? this.#interrupted! : { url, text: body, upload: undefined, offset: 0 };
      this.#interrupted = undefined;
      const answer = await this.#sendParts(path, call, transfer);
      if (answer) return answer;
      this.#wholeOnly = url;
      return await this.#send(path, call);
    } catch (failure) {
      const { isTimeout, reply } = failure as RequestError;
      // The line may have become slower, and the peer or its proxy may come back with other settings.
      if (isTimeout) this.#partBytes = BODY_PART_BYTES_MIN;
      if (!reply || reply.expired) this.#wholeOnly = undefined;
      throw failure;
    }
  }

  /** Resolves to undefined if the body must be sent whole. */
  async #sendParts(path: string, call: Call, transfer: Transfer): Promise<Answer | undefined> {
    const bytes = new TextEncoder().encode(transfer.text);
    for (let misdirected = 0; ;) {
      try {
        const answer = await this.#sendPart(path, call, transfer, bytes);
        if (answer) return answer;
        misdirected = 0;
      } catch (failure) {
        const { status, reply } = failure as RequestError;
        const hasBegun = transfer.upload !== undefined;
        const isMisdirected = hasBegun && status === STATUS_MISDIRECTED && !reply?.code;
        if (isMisdirected && misdirected++ < MISDIRECTED_MAX) continue;
        // The whole request gets the final answer of a peer or proxy that rejects a part.
        if (status === 400 || status === 413 || (status === 403 && !reply)) return undefined;
        if (hasBegun && !isMisdirected && status !== STATUS_PARTS_LOST) this.#interrupted = transfer;
        throw failure;
      }
    }
  }

  /** Resolves to the route's answer after the last part. */
  async #sendPart(
    path: string,
    call: Call,
    transfer: Transfer,
    bytes: Uint8Array<ArrayBuffer>,
  ): Promise<Answer | undefined> {
    const { upload, offset } = transfer;
    // The first part is small, because it is wasted if the token has expired or the peer takes no parts.
    const body = bytes.slice(offset, offset + (upload ? this.#partBytes : BODY_PART_BYTES_MIN));
    const query = { ...call.query, length: bytes.length, ...(upload && { upload, offset }) };
    await connectionFreed();
    const startedAt = performance.now();
    const answer = await this.#send(path, { ...call, query, body, uploadMsMax: BODY_PART_MS_MAX });
    if (offset + body.length === bytes.length) return answer;
    const receipt = await this.#requester.json<{ upload?: string }>(answer);
    if (answer.status !== STATUS_PARTIAL || !receipt.upload) throw notFromPeer(transfer.url);
    transfer.upload = receipt.upload;
    transfer.offset += body.length;
    const fitting = Math.floor((body.length * BODY_PART_MS) / (performance.now() - startedAt + 1));
    if (upload) this.#partBytes = Math.max(BODY_PART_BYTES_MIN, Math.min(fitting, BODY_PART_BYTES_MAX));
    return undefined;
  }
}
