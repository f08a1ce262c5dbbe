/**
 * Sends a large request body in parts of a few seconds each. Every part has a current token and its own timeout, so the
 * body may take longer than a token lasts, and an attempt that fails is continued by the next one.
 *
 * Only the peer with the first part takes the others. A balancer may never lead there again, so the body then goes whole.
 * Repeating each part until it finds its peer is the last resort, for a body that is too large for a proxy.
 */
import { clientError } from "../base/store.ts";
import { turnOfPart } from "../net/uplink.ts";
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
  /** How often a part that has reached another peer is repeated. */
  readonly repeatsMax: number;
}

/** Why a body must be sent whole. */
type Obstacle = "rejected" | "misdirected";

/** The peer has kept a part, and waits for the next. */
const STATUS_PARTIAL = 202;
/** The peer no longer has the earlier parts. */
const STATUS_PARTS_LOST = 410;
const STATUS_TOO_LARGE = 413;

export class PartSender {
  readonly #requester: Requester;
  readonly #send: Send;
  #partBytes = BODY_PART_BYTES;
  #interrupted: Transfer | undefined;
  /** The URL at which parts have met an obstacle. */
  #wholeOnly: string | undefined;

  /** `send` makes one request of `requester`. */
  constructor(requester: Requester, send: Send) {
    this.#requester = requester;
    this.#send = send;
  }

  /** Like {@link Requester.send}. */
  async send(path: string, call: Call): Promise<Answer> {
    try {
      return typeof call.body === "string" ? await this.#sendText(path, call, call.body) : await this.#send(path, call);
    } catch (failure) {
      const { isTimeout, reply } = failure as RequestError;
      // The line may have become slower, and the peer or its proxy may come back with other settings.
      if (isTimeout) this.#partBytes = BODY_PART_BYTES_MIN;
      if (!reply || reply.expired) this.#wholeOnly = undefined;
      throw failure;
    }
  }

  async #sendText(path: string, call: Call, text: string): Promise<Answer> {
    const { url } = this.#requester;
    const begin = (repeatsMax: number): Transfer => ({ url, text, upload: undefined, offset: 0, repeatsMax });
    const resumed = this.#interrupted?.url === url && this.#interrupted.text === text ? this.#interrupted : undefined;
    if (!resumed && text.length <= this.#partBytes)
      return this.#send(path, url === this.#wholeOnly ? call : { ...call, uploadMsMax: BODY_PART_MS_MAX });
    const result =
      resumed || url !== this.#wholeOnly ? await this.#sendParts(path, call, resumed ?? begin(0)) : undefined;
    if (typeof result === "object") return result;
    this.#wholeOnly = url;
    try {
      return await this.#send(path, call);
    } catch (failure) {
      if ((failure as RequestError).status !== STATUS_TOO_LARGE || result === "rejected") throw failure;
      const answer = await this.#sendParts(path, call, begin(MISDIRECTED_MAX));
      if (typeof answer === "object") return answer;
      throw answer === "rejected"
        ? failure
        : clientError("unavailable", `${url}: the parts of a body reach different peers`);
    }
  }

  async #sendParts(path: string, call: Call, transfer: Transfer): Promise<Answer | Obstacle> {
    this.#interrupted = undefined;
    const bytes = new TextEncoder().encode(transfer.text);
    for (let misdirected = 0; ;) {
      const canShrink = this.#partBytes > BODY_PART_BYTES_MIN;
      try {
        const answer = await this.#sendPart(path, { ...call, canShrink }, transfer, bytes);
        if (answer) return { ...answer, chunks: this.#resumable(transfer, answer.chunks) };
        misdirected = 0;
      } catch (failure) {
        const { status, reply } = failure as RequestError;
        if (canShrink && reply?.expired) {
          this.#partBytes = BODY_PART_BYTES_MIN;
          continue;
        }
        const hasBegun = transfer.upload !== undefined;
        if (hasBegun && status === STATUS_MISDIRECTED && !reply?.code) {
          if (misdirected++ < transfer.repeatsMax) continue;
          return "misdirected";
        }
        // The whole request gets the final answer of a peer or proxy that rejects a part.
        if (status === 400 || status === STATUS_TOO_LARGE || (status === 403 && !reply)) return "rejected";
        if (hasBegun && status !== STATUS_PARTS_LOST) this.#interrupted = transfer;
        throw failure;
      }
    }
  }

  /** The peer repeats an answer that was cut off if it gets the last part again. */
  async *#resumable(transfer: Transfer, chunks: Answer["chunks"]): Answer["chunks"] {
    try {
      yield* chunks;
    } catch (failure) {
      this.#interrupted = transfer;
      throw failure;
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
    await turnOfPart();
    const startedAt = performance.now();
    const answer = await this.#send(path, { ...call, query, body, uploadMsMax: BODY_PART_MS_MAX });
    if (offset + body.length === bytes.length) return answer;
    const receipt = await this.#requester.json<{ upload?: string }>(answer);
    if (answer.status !== STATUS_PARTIAL || !receipt.upload) throw notFromPeer(transfer.url);
    transfer.upload = receipt.upload;
    transfer.offset += body.length;
    const fitting = Math.floor((body.length * BODY_PART_MS) / (performance.now() - startedAt + 1));
    // The first part's time includes a new connection, so it counts only if even that small part has taken too long.
    if (upload || fitting < body.length)
      this.#partBytes = Math.max(BODY_PART_BYTES_MIN, Math.min(fitting, BODY_PART_BYTES_MAX));
    return undefined;
  }
}
