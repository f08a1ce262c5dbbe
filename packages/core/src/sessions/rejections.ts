/**
 * Close codes and reconnect throttling for rejected clients. A page can read a WebSocket's close code and reason, but
 * not the HTTP status of a failed upgrade. So the peer completes the upgrade, creates no session, and closes.
 *
 * Recent y-websocket providers stop reconnecting after codes 4400 to 4499. Older ones reconnect within 100 ms, forever.
 * A repeated rejection is therefore delayed: the connection is held open for a while first.
 */
import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { WebSocket } from "ws";
import { Cache } from "../base/caches/cache.ts";
import { truncateReason } from "../base/network/web-sockets.ts";

export const CLOSE_GOING_AWAY = 1012;
export const CLOSE_TRY_LATER = 1013;
export const CLOSE_NAME_INVALID = 4400;
/** A message or document exceeds the size limit. */
export const CLOSE_TOO_LARGE = 4413;
/** Access is denied, and retrying with the same credential will not help. */
export const CLOSE_DENIED = 4401;
/** The document lies in no space that this connection can reach. */
export const CLOSE_WRONG_SPACE = 4421;
/** A new token or a later attempt may succeed. Every provider reconnects after this code. */
export const CLOSE_EXPIRED = 4501;
/** Its reason at the end of a grant. */
export const EXPIRED = "the permission has expired";

/** The same rejection within this time counts as a repeat. */
const REPEAT_MS = 60_000;
/** Delay of a repeated rejection. It must be below the 30 s after which providers leave a silent server. */
const HOLD_MS = 25_000;
/**
 * Initial delay of a repeated temporary rejection, during which the page can fetch a new token. It doubles each time.
 */
const HOLD_FIRST_MS = 500;
/** Delay of a repeated request to try later. It stays short, so that clients return soon after a space has opened. */
const HOLD_BRIEFLY_MS = 1_000;
/** Connections held at once. Beyond this, repeated rejections close immediately. */
export const HELD_MAX = 1_000;
/** Rejections remembered. Beyond this, the oldest is forgotten. */
const REMEMBERED_MAX = 10_000;

export interface Refusal {
  /** A WebSocket close code. */
  readonly code: number;
  readonly reason: string;
  /** The peer hosts the document, and only its disk keeps it from serving it. */
  readonly isByDisk?: true;
}

/** The refusal of a new session by a peer that cannot save. */
export function refusalByDisk(reason: string | undefined): Refusal | undefined {
  return reason === undefined ? undefined : { code: CLOSE_TRY_LATER, reason, isByDisk: true };
}

export interface Denial extends Refusal {
  /**
   * The values that identify a repeat. An address alone is rarely enough, because all clients behind a proxy share one.
   */
  readonly same: readonly (string | undefined)[];
}

/** Whether a close code means that the same request would be rejected again. */
export function isPermanent(code: number): boolean {
  return code >= 4400 && code < 4500;
}

/** Whether the URL has `client=yarrow`. Such a client backs off by itself, so its rejections are never delayed. */
export function backsOff({ url = "" }: Pick<IncomingMessage, "url">): boolean {
  const query = url.indexOf("?");
  return query !== -1 && new URLSearchParams(url.slice(query)).get("client") === "yarrow";
}

export class Denials {
  readonly #before = new Cache<string, { readonly atMs: number; readonly times: number }>({ sizeMax: REMEMBERED_MAX });
  readonly #held = new Map<WebSocket, NodeJS.Timeout>();

  /** Rejects a connection. Returns false if this repeats a recent rejection. */
  deny(webSocket: WebSocket & { readonly backsOff?: boolean }, denial: Denial): boolean {
    // Discard whatever the client sends.
    webSocket.on("message", () => undefined);
    const close = (): void => {
      this.#held.delete(webSocket);
      webSocket.close(denial.code, truncateReason(denial.reason));
    };
    const repeats = this.#note(denial);
    if (repeats === 0 || webSocket.backsOff || this.#held.size >= HELD_MAX) {
      close();
      return repeats === 0;
    }
    const timer = setTimeout(close, holdMs(denial.code, repeats));
    this.#held.set(webSocket, timer);
    webSocket.on("close", () => {
      clearTimeout(timer);
      this.#held.delete(webSocket);
    });
    return false;
  }

  close(): void {
    for (const [webSocket, timer] of this.#held) {
      clearTimeout(timer);
      webSocket.terminate();
    }
    this.#held.clear();
  }

  /** Records a rejection, and returns the number of consecutive repeats before it. */
  #note({ code, same }: Denial): number {
    const nowMs = performance.now();
    // Hashed so that no token stays in memory.
    const key = createHash("sha256")
      .update(JSON.stringify([code, ...same]))
      .digest("base64");
    const before = this.#before.peek(key);
    const times = before !== undefined && nowMs - before.atMs < REPEAT_MS ? before.times + 1 : 0;
    this.#before.set(key, { atMs: nowMs, times });
    return times;
  }
}

function holdMs(code: number, repeats: number): number {
  if (code === CLOSE_TRY_LATER) return HOLD_BRIEFLY_MS;
  return code === CLOSE_EXPIRED ? Math.min(HOLD_MS, HOLD_FIRST_MS * 2 ** (repeats - 1)) : HOLD_MS;
}
