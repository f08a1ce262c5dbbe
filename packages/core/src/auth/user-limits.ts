/**
 * Per-user rate limits and quotas, which contain the damage from a runaway page or a stolen token. Each peer counts
 * separately, in memory.
 */
import { Cache } from "../base/caches/cache.ts";
import type { Counters } from "../base/monitoring/counters.ts";
import { USER_BYTES_MAX, USER_DOCUMENTS_MAX, USER_SESSIONS_MAX } from "../base/limits.ts";
import { RateLimiter } from "../base/concurrency/rate-limiter.ts";
import type { Grant } from "./authorize.ts";
import type { UserLimitOptions } from "../api/auth.ts";

const HOUR_MS = 3_600_000;
/**
 * How many created documents are remembered, each for an hour. If a forgotten one is still empty, reopening it counts as another
 * creation.
 */
const CREATED_MAX = 10_000;

/** A dry run is refused as its edit would be, but uses up no document. */
export type WriteKind = "edit" | "dry-run" | "deletion";

export interface UserLimitParts {
  /** Whether deleting a name that never existed stores a row, as it does with a `load` hook. */
  readonly storesEveryDeletion?: boolean;
  /** Whether a document with this name has ever existed. */
  readonly isKnown: (name: string) => boolean;
  readonly counters: Pick<Counters, "userRefusals">;
}

export class UserLimits {
  readonly #parts: UserLimitParts;
  readonly #sessionsMax: number;
  readonly #sessions = new Map<string, number>();
  readonly #documents: RateLimiter;
  readonly #bytes: RateLimiter;
  /** The user and name of each document that was counted as created. */
  readonly #created = new Cache<string, true>({ sizeMax: CREATED_MAX, lifetimeMs: HOUR_MS });

  constructor(options: UserLimitOptions, parts: UserLimitParts) {
    const { sessions = USER_SESSIONS_MAX, documents = USER_DOCUMENTS_MAX, bytes = USER_BYTES_MAX } = options;
    this.#parts = parts;
    this.#sessionsMax = sessions;
    this.#documents = new RateLimiter(documents, HOUR_MS);
    this.#bytes = new RateLimiter(bytes, HOUR_MS);
  }

  /** Why the user may not open another session now, or undefined if they may. */
  refuseSession(grant: Pick<Grant, "user" | "access">, name: string): string | undefined {
    if ((this.#sessions.get(grant.user) ?? 0) < this.#sessionsMax) return this.refuseWrite(grant, name);
    this.#parts.counters.userRefusals.sessions += 1;
    return `you have reached the limit of ${this.#sessionsMax} open documents`;
  }

  /** Why the user may not write to the document now, or undefined if they may. Readers are not limited. */
  refuseWrite(
    { user, access }: Pick<Grant, "user" | "access">,
    name: string | undefined,
    kind: WriteKind = "edit",
  ): string | undefined {
    if (access === "read") return undefined;
    if (!this.#bytes.has(user)) {
      this.#parts.counters.userRefusals.bytes += 1;
      return `you have reached the limit of ${this.#bytes.limit} bytes per hour`;
    }
    if (name === undefined || this.#parts.isKnown(name)) return undefined;
    if (kind === "deletion" && this.#parts.storesEveryDeletion !== true) return undefined;
    const created = JSON.stringify([user, name]);
    if (this.#created.peek(created)) return undefined;
    if (!this.#documents.has(user)) {
      this.#parts.counters.userRefusals.documents += 1;
      return `you have reached the limit of ${this.#documents.limit} new documents per hour`;
    }
    if (kind === "dry-run") return undefined;
    this.#documents.take(user);
    this.#created.set(created, true);
    return undefined;
  }

  opened(user: string): void {
    this.#sessions.set(user, (this.#sessions.get(user) ?? 0) + 1);
  }

  closed(user: string): void {
    const left = (this.#sessions.get(user) ?? 1) - 1;
    if (left === 0) this.#sessions.delete(user);
    else this.#sessions.set(user, left);
  }

  /** Counts bytes that were received. Returns false once the user is over the limit. */
  sent(user: string, bytes: number): boolean {
    this.#bytes.take(user, bytes);
    return this.#bytes.has(user);
  }
}
