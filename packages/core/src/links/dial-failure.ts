/** Turns a failed dial into a searchable error code and a description. `link-advice.ts` has the matching hints. */
import type { IncomingMessage } from "node:http";
import { codeOf } from "../base/errors/error-message.ts";

export interface DialFailure {
  /**
   * A system error (`ECONNREFUSED`), a TLS error (`CERT_HAS_EXPIRED`), an HTTP status (`HTTP_404`), or `NOT_YARROW`.
   */
  readonly code: string;
  readonly reason: string;
}

/** Carries a failure that is already described. */
export class DialError extends Error {
  readonly failure: DialFailure;

  constructor(failure: DialFailure) {
    super(failure.reason);
    this.failure = failure;
  }
}

export const TIMED_OUT: DialFailure = { code: "ETIMEDOUT", reason: "the connection timed out (ETIMEDOUT)" };

/** The response of a peer that requires peer TLS, and the failure code of a dial that receives it. */
export const TLS_DEMAND = { status: 426, upgrade: "TLS/1.3" } as const;
export const TLS_DEMANDED = "TLS_DEMANDED";

/** The status line with which a peer rejects a link that has no credential. */
export const LINK_REFUSED = { status: 403, message: "Peer Link Not Authorized" } as const;

/** Longer text from another server is truncated. */
const TEXT_MAX = 200;

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused: nothing is listening on that address and port",
  ENOTFOUND: "the host name was not found",
  EAI_AGAIN: "the DNS server did not respond",
  EHOSTUNREACH: "no route to the host",
  ENETUNREACH: "the network is unreachable",
  ETIMEDOUT: "the connection timed out",
  ECONNRESET: "the connection was reset before a response arrived",
  EACCES: "this machine blocked the outgoing connection",
  EPERM: "this machine blocked the outgoing connection",
  EMFILE: "this process has too many open files",
  CERT_HAS_EXPIRED: "the remote certificate has expired",
  CERT_NOT_YET_VALID: "the remote certificate is not valid yet, or this machine's clock is behind",
  ERR_TLS_CERT_ALTNAME_INVALID: "the remote certificate is for a different host name",
  DEPTH_ZERO_SELF_SIGNED_CERT: "the remote certificate is not trusted: it is self-signed",
  SELF_SIGNED_CERT_IN_CHAIN: "the remote certificate is not trusted: its certificate authority is unknown",
  UNABLE_TO_GET_ISSUER_CERT: "the remote certificate is not trusted: its certificate authority is unknown",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the remote certificate is not trusted: its certificate authority is unknown",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the remote certificate is not trusted: its certificate authority is unknown",
  CERT_REVOKED: "the remote certificate was revoked",
};

/** OpenSSL's messages for a response that is not TLS. */
const NO_TLS = /wrong version number|packet length too long|unknown protocol/i;
/** The alerts with which a TLS server that is not a peer turns down the server name or the version of peer TLS. */
const TLS_DECLINED = /unrecognized name|alert (handshake failure|protocol version)/i;

/**
 * When a name has several addresses, these errors are the least informative: they are typical of an unusable address
 * family.
 */
const LEAST_TELLING = ["ENETUNREACH", "EADDRNOTAVAIL", "EHOSTUNREACH", "ETIMEDOUT"];

/** Whether a TLS handshake failed because of the server's answer, and not because of the line. */
export function rejectsTls({ message }: Error): boolean {
  return NO_TLS.test(message) || TLS_DECLINED.test(message);
}

/** Describes an error from a socket or from the WebSocket library. */
export function describeFailure(error: Error): DialFailure {
  if (error instanceof DialError) return error.failure;
  const errors = error instanceof AggregateError ? (error.errors as Error[]) : [error];
  const telling = errors.find((one) => !LEAST_TELLING.includes(codeOf(one) ?? "")) ?? errors[0] ?? error;
  const code = codeOf(telling);
  if (code === undefined) return notYarrow(telling.message);
  // The response could not be parsed as HTTP.
  if (code.startsWith("HPE_")) return notYarrow("the response is not HTTP");
  const known = NO_TLS.test(telling.message) ? "the remote server does not use TLS" : REASONS[code];
  return { code, reason: known === undefined ? telling.message.slice(0, TEXT_MAX) : `${known} (${code})` };
}

/** Describes an HTTP response that did not open a WebSocket. */
export function answerFailure({ statusCode = 0, statusMessage = "", headers }: IncomingMessage): DialFailure {
  if (statusCode === TLS_DEMAND.status && headers.upgrade === TLS_DEMAND.upgrade) {
    return {
      code: TLS_DEMANDED,
      reason: "the remote peer accepts links only over peer TLS",
    };
  }
  if (statusCode === LINK_REFUSED.status && statusMessage === LINK_REFUSED.message)
    return {
      code: "HTTP_403",
      reason: "the remote peer rejected the link, because this peer has no credential for it",
    };
  const { location } = headers;
  const answer = `${statusCode} ${statusMessage}`.trim();
  const elsewhere = location === undefined ? "" : ` with a redirect to ${location}`;
  const reason = `the server responded with "${answer}" instead of accepting the link${elsewhere}`;
  return { code: `HTTP_${statusCode}`, reason: reason.slice(0, TEXT_MAX) };
}

function notYarrow(detail: string): DialFailure {
  return { code: "NOT_YARROW", reason: `the remote server is not a Yarrow peer: ${detail.slice(0, TEXT_MAX)}` };
}
