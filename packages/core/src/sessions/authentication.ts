/** Authentication and per-user limits, assembled once and shared by WebSocket sessions and the HTTP API. */
import type { Counters } from "../base/monitoring/counters.ts";
import type { Authorize, UserLimitOptions } from "../api/auth.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { Authorizer } from "../auth/authorize.ts";
import type { AuthorizerOptions } from "../auth/authorize.ts";
import { Grants } from "./grants.ts";
import type { GrantedSessions } from "./session-grant.ts";
import { FailedAttempts } from "../auth/failed-attempts.ts";
import { UserLimits } from "../auth/user-limits.ts";

export interface Authentication {
  readonly authorizer: Authorizer;
  /** Tracks the grants of open sessions and requests. */
  readonly grants: Grants;
  readonly attempts: FailedAttempts;
  readonly users: UserLimits;
}

interface AuthenticationOptions {
  readonly authorize: Authorize | undefined;
  readonly userLimits: UserLimitOptions;
  readonly allowOrigins?: readonly string[] | undefined;
  readonly load?: unknown;
  readonly log: (line: LogLine) => void;
}

interface AuthenticationParts {
  readonly sessions: GrantedSessions;
  readonly counters: Counters;
  /** Whether a document with this name has ever existed. */
  readonly isKnown: (name: string) => boolean;
  readonly keepsDeleted: NonNullable<AuthorizerOptions["keepsDeleted"]>;
}

/** Returns undefined if the peer has no `authorize` function. */
export function createAuthentication(
  { authorize, log, userLimits, allowOrigins, load }: AuthenticationOptions,
  { sessions, counters, isKnown, keepsDeleted }: AuthenticationParts,
): Authentication | undefined {
  if (authorize === undefined) return undefined;
  const authorizer = new Authorizer({ authorize, log, allowOrigins, counters, keepsDeleted });
  const users = new UserLimits(userLimits, { isKnown, counters, storesEveryDeletion: load !== undefined });
  const attempts = new FailedAttempts(counters, log);
  return { authorizer, grants: new Grants(authorizer, sessions, users, attempts), attempts, users };
}
