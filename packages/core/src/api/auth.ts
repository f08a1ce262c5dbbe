/** Public types: the `authorize` hook, revocation and per-user limits. */
import type { IncomingHttpHeaders } from "node:http";

/** An access level. Each level includes the ones before it. */
export type Access = "read" | "write" | "manage";

/** The parts of a request that are always available. With a Node server, this is the `IncomingMessage` itself. */
export interface AskingRequest {
  /** The headers, with names in lower case. */
  readonly headers: IncomingHttpHeaders;
  /** The path and query, or the full URL. */
  readonly url?: string | undefined;
}

export interface AuthorizeQuestion {
  readonly request: AskingRequest;
  /** The document's name, or undefined for a request about several documents. */
  readonly name: string | undefined;
  /**
   * Set, while `name` is undefined, if the request lists, follows or searches only the names that start with this text.
   * Grant it only if the user may read every such document, because results are not checked one by one. If neither
   * field is set, the request is about all documents. A hook that reads `name` but not `prefix`, or that first copies or
   * serializes its argument, grants such a request only by repeating `prefix` in its grant.
   */
  readonly prefix?: string | undefined;
  /**
   * The token from `?token=`, from the subprotocol `token.…` (offered with `yarrow.v1`), or from `Authorization:
   * Bearer`.
   */
  readonly token: string | undefined;
}

export interface AuthorizeGrant {
  /** The user's name, at most 256 bytes. `history` and `changes` show it as the author. */
  readonly user: string;
  readonly access: Access;
  /**
   * When the grant expires, as a Date or in ms since 1970. `authorize` is then called again, and for Yarrow's client also
   * shortly before, to learn whether that needs a new token. Default: never.
   */
  readonly until?: number | Date | undefined;
  /**
   * Whether the user may see deleted text: earlier states, versions, past updates and other users' conflicts. Default:
   * false for `read`, and true for the other levels and on a peer with `keepDeleted`.
   */
  readonly history?: boolean | undefined;
  /** False hides awareness in both directions: the user sees no cursors or names, and shows none. Default true. */
  readonly presence?: boolean | undefined;
  /**
   * Confirms that the user has this access to every document that starts with this text, or with `""` to all documents.
   * It matters only for a request without a `name`, and only if the hook has not read the question's own `prefix`.
   */
  readonly prefix?: string | undefined;
}

/** A rejection with a reason that is shown to the client. */
export interface AuthorizeRefusal {
  readonly refusal: string;
  /** Set this if the same request may succeed later. Default false. */
  readonly again?: boolean;
  /** The caller is authenticated but lacks the right to this document. HTTP then responds with 403, not 401. */
  readonly forbidden?: boolean;
}

/** Returning undefined rejects the client permanently, without a reason. */
export type AuthorizeAnswer = AuthorizeGrant | AuthorizeRefusal | undefined;

/** Authenticates a request and decides its access. If it throws, the client is rejected but may retry. */
export type Authorize = (question: AuthorizeQuestion) => AuthorizeAnswer | Promise<AuthorizeAnswer>;

export interface AuthorizeUrlOptions {
  /** The http:// or https:// URL that receives a signed POST request with the subject, the token and the cookies. */
  readonly url: string | URL;
  /** The signing secret, as for the webhook: `whsec_` and base64. */
  readonly secret: string;
  /** How long a cached grant is extended while the application is unreachable or answers with 5xx. Default 0. */
  readonly graceMs?: number | undefined;
  /**
   * A token of at least 32 characters that manages all documents as the user `backend`, without a request to the URL.
   * To rotate it, give several, separated by spaces. Default: none.
   */
  readonly backendToken?: string | undefined;
}

export interface UserLimitOptions {
  /** The number of sessions that a user may have open at once. Default 1,000. */
  readonly sessions?: number | undefined;
  /** The number of new documents that a user may open for writing per hour. Default 10,000. */
  readonly documents?: number | undefined;
  /** The number of bytes that a user may send to this peer per hour. Default 4 GiB. */
  readonly bytes?: number | undefined;
}
