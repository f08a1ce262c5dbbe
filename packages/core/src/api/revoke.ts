/** Public types: revocation of access on all peers. */

/** Selects the sessions and tokens to revoke. A missing field matches everything. */
export interface RevokeOptions {
  readonly user?: string | undefined;
  /** One document. It cannot be combined with `prefix`. */
  readonly name?: string | undefined;
  /** All documents whose names start with this. */
  readonly prefix?: string | undefined;
  /** JWTs issued before this time expire. A Date or ms since 1970, at most a minute ahead. Default: now. */
  readonly before?: number | Date | undefined;
}
