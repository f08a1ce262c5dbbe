/** HTTP error responses. The body is always JSON of the form `{"error","code","hint"}`. */
import { YarrowError } from "@yarrow/protocol";
import type { DisputedWord, YarrowErrorCode } from "@yarrow/protocol";
import { messageOf } from "../base/errors/error-message.ts";
import { StreamShareError } from "../features/content/index.ts";
import { ErasedError } from "../features/files/index.ts";
import { Reply } from "./reply.ts";
import { WriteRefusedError } from "../documents/evicted.ts";

/** An error with an HTTP status. Any caller may see its message, so it must not name paths or other documents. */
export class HttpError extends Error {
  override readonly name = "HttpError";
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly hint: string | undefined;

  constructor(status: number, message: string, headers: Readonly<Record<string, string>> = {}, hint?: string) {
    super(message);
    this.status = status;
    this.headers = headers;
    this.hint = hint;
  }
}

/** The body of its response has the code `YARROW_ACCESS_DENIED`; see `auth/refused-users.ts`. */
export class RefusedUserError extends HttpError {}

/** The body of its response has `expired: true`. With a code, callers would no longer get `YARROW_ACCESS_DENIED`. */
export class ExpiredError extends HttpError {}

/** The HTTP status of each error code. Temporary conditions are 503, and codes that are not listed are 500. */
const STATUSES: Partial<Record<YarrowErrorCode, number>> = {
  YARROW_CONFIG_INVALID: 400,
  YARROW_NAME_INVALID: 400,
  YARROW_TOKEN_INVALID: 400,
  YARROW_CLUSTER_MISMATCH: 400,
  YARROW_QUERY_INVALID: 400,
  YARROW_UPDATE_INVALID: 400,
  YARROW_CONTENT_INVALID: 400,
  YARROW_SPACE_MISMATCH: 400,
  YARROW_SPACE_REQUIRED: 400,
  YARROW_FOLLOWER: 403,
  YARROW_LOAD_REFUSED: 403,
  YARROW_ROW_NOT_STORED: 503,
  YARROW_QUERY_OFF: 404,
  YARROW_DOCUMENT_NOT_FOUND: 404,
  YARROW_VERSION_NOT_FOUND: 404,
  YARROW_LINK_NOT_FOUND: 404,
  YARROW_VERSION_LIMIT: 409,
  YARROW_CONFLICT_NOT_FOUND: 404,
  YARROW_CONFLICT_UNRESTORABLE: 409,
  YARROW_FILE_NOT_FOUND: 404,
  YARROW_FILE_EXISTS: 409,
  YARROW_FILE_LIMIT: 409,
  YARROW_FILE_TOO_LARGE: 413,
  YARROW_FILE_INCOMPLETE: 503,
  YARROW_DOCUMENT_QUARANTINED: 503,
  YARROW_BACKUP_EXISTS: 409,
  YARROW_BASE_UNKNOWN: 409,
  YARROW_PASSAGE_NOT_FOUND: 409,
  YARROW_PASSAGE_AMBIGUOUS: 409,
  YARROW_STREAM_STOPPED: 409,
  YARROW_LINK_KEPT: 409,
  // Not 503, because the missing updates may never arrive.
  YARROW_PENDING_FULL: 409,
  YARROW_DOCUMENT_EXISTS: 409,
  YARROW_DOCUMENT_BRIDGED: 409,
  YARROW_DOCUMENT_DELETED: 410,
  YARROW_HISTORY_GONE: 410,
  YARROW_CURSOR_LOST: 410,
  YARROW_DOCUMENT_CHANGED: 412,
  YARROW_QUERY_TOO_LARGE: 413,
  YARROW_UPDATE_TOO_LARGE: 413,
  YARROW_DOCUMENT_TOO_LARGE: 413,
  // Not 404, which a caller would take to mean that the document does not exist.
  YARROW_SPACE_UNKNOWN: 421,
  YARROW_SPACE_AWAY: 421,
  YARROW_WRITE_REFUSED: 422,
  YARROW_BASE_REQUIRED: 428,
  YARROW_QUERY_TIMEOUT: 504,
  YARROW_TIMEOUT: 504,
  YARROW_COPIES_MISSING: 504,
  YARROW_QUERY_NOT_READY: 503,
  YARROW_QUERY_BUSY: 503,
  YARROW_SPACE_UNAVAILABLE: 503,
  YARROW_LOAD_FAILED: 503,
  YARROW_REVOCATION_LIMIT: 429,
  YARROW_PEER_BUSY: 503,
  YARROW_PEER_CLOSED: 503,
  YARROW_STORE_FULL: 507,
};

/**
 * Codes whose messages concern only the request and its own document. Any other message may contain file paths, peer
 * ids or figures about other users' activity, so application users get a fixed text from {@link FIXED_MESSAGES}.
 */
const SHOWN_TO_USERS: ReadonlySet<YarrowErrorCode> = new Set([
  "YARROW_CONFIG_INVALID",
  "YARROW_NAME_INVALID",
  "YARROW_TOKEN_INVALID",
  "YARROW_UPDATE_INVALID",
  "YARROW_CONTENT_INVALID",
  "YARROW_WRITE_REFUSED",
  "YARROW_BASE_REQUIRED",
  "YARROW_BASE_UNKNOWN",
  "YARROW_PASSAGE_NOT_FOUND",
  "YARROW_PASSAGE_AMBIGUOUS",
  "YARROW_STREAM_STOPPED",
  "YARROW_UPDATE_TOO_LARGE",
  "YARROW_PENDING_FULL",
  "YARROW_DOCUMENT_NOT_FOUND",
  "YARROW_DOCUMENT_DELETED",
  "YARROW_DOCUMENT_CHANGED",
  "YARROW_DOCUMENT_EXISTS",
  "YARROW_DOCUMENT_TOO_LARGE",
  "YARROW_HISTORY_GONE",
  "YARROW_VERSION_NOT_FOUND",
  "YARROW_VERSION_LIMIT",
  "YARROW_CONFLICT_NOT_FOUND",
  "YARROW_CONFLICT_UNRESTORABLE",
  "YARROW_FILE_NOT_FOUND",
  "YARROW_FILE_EXISTS",
  "YARROW_FILE_LIMIT",
  "YARROW_FILE_TOO_LARGE",
  "YARROW_FILE_INCOMPLETE",
  "YARROW_REVOCATION_LIMIT",
  "YARROW_LOAD_REFUSED",
  "YARROW_ACCESS_DENIED",
  "YARROW_USER_LIMIT",
  // `GET /changes` replaces this message for users who are limited to a prefix.
  "YARROW_CURSOR_LOST",
  "YARROW_QUERY_INVALID",
  "YARROW_QUERY_OFF",
  "YARROW_QUERY_BUSY",
  "YARROW_QUERY_TIMEOUT",
  "YARROW_QUERY_TOO_LARGE",
  "YARROW_SPACE_UNKNOWN",
  "YARROW_SPACE_AWAY",
  "YARROW_SPACE_UNAVAILABLE",
  "YARROW_SPACE_MISMATCH",
  "YARROW_SPACE_REQUIRED",
]);

const FIXED_MESSAGES: Partial<Record<YarrowErrorCode, string>> = {
  YARROW_CLUSTER_MISMATCH: "the consistency token comes from a different cluster",
  YARROW_CLUSTER_UNDECIDED: "this peer has not joined its cluster yet; try again later",
  YARROW_COPIES_MISSING: "the write is committed on this peer, but too few other peers acknowledged it in time",
  YARROW_DOCUMENT_BRIDGED: "documents cannot be deleted while a migration from another server is running",
  YARROW_DOCUMENT_QUARANTINED:
    "the document cannot be read on this peer; try another peer or try again later, or ask the operator for `yarrow quarantine release`",
  YARROW_FOLLOWER: "this peer is a follower and does not accept writes; GET /writers lists the peers that do",
  YARROW_LOAD_FAILED: "the document could not be loaded from the application; try again later",
  YARROW_PEER_BUSY: "the peer is busy, or has not finished its initial sync; use another peer, or try again later",
  YARROW_PEER_CLOSED: "the peer is shutting down",
  YARROW_QUERY_NOT_READY: "the query index is not ready; try again later",
  YARROW_STORE_FULL: "the peer's disk is full",
  YARROW_TIMEOUT: "the request timed out; a write may still take effect, so read the document before you repeat it",
};

const INTERNAL_ERROR = "the peer could not complete the request; its log has the details";

/** The body of an error response, and the last line of a long response that fails after it has begun. */
export interface ErrorBody {
  readonly error: string;
  readonly code?: string;
  readonly hint?: string;
  readonly erased?: true;
  readonly expired?: true;
  readonly reason?: string;
  readonly words?: readonly DisputedWord[];
}

/** Whether an application user is told nothing about the cause, which must then be logged for the operator. */
export function isInternal(error: unknown): boolean {
  if (!(error instanceof YarrowError)) return !(error instanceof HttpError);
  return !SHOWN_TO_USERS.has(error.code) && FIXED_MESSAGES[error.code] === undefined;
}

/** `isUser`: the caller is an application user rather than an operator. */
export function errorBody(error: unknown, isUser: boolean): ErrorBody {
  const code = error instanceof YarrowError ? error.code : undefined;
  const coded = code === undefined ? {} : { code };
  const isForAnyone = error instanceof HttpError || error instanceof StreamShareError;
  if (isUser && !isForAnyone && !(code !== undefined && SHOWN_TO_USERS.has(code)))
    return { error: (code && FIXED_MESSAGES[code]) ?? INTERNAL_ERROR, ...coded };
  const hint = error instanceof YarrowError || error instanceof HttpError ? error.hint : undefined;
  const message = messageOf(error);
  return {
    error: message,
    ...(hint === undefined ? {} : { hint }),
    ...coded,
    ...(error instanceof RefusedUserError && { code: "YARROW_ACCESS_DENIED" }),
    ...(error instanceof ExpiredError && { expired: true }),
    ...(error instanceof ErasedError && { erased: true }),
    ...(error instanceof WriteRefusedError && { reason: error.reason }),
    ...(error instanceof YarrowError && error.words !== undefined && { words: error.words }),
  };
}

export function errorReply(error: unknown, body: ErrorBody = errorBody(error, false)): Reply {
  const status = error instanceof HttpError ? error.status : statusOf(error);
  const headers = error instanceof HttpError ? error.headers : status === 503 ? { "retry-after": "1" } : {};
  return jsonReply(status, body, headers);
}

export function jsonReply(status: number, value: unknown, headers: Readonly<Record<string, string>> = {}): Reply {
  return new Reply(status, { "content-type": "application/json", ...headers }, `${JSON.stringify(value)}\n`);
}

function statusOf(error: unknown): number {
  return (error instanceof YarrowError ? STATUSES[error.code] : undefined) ?? 500;
}
