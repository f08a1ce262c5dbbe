/**
 * A cache of one identity provider's signing keys.
 *
 * Invariants
 * 1. Cached keys are not used until the provider has been tried, so a key that was withdrawn while the peer was stopped
 *    or idle admits no one. Once the provider is known to be down, tokens do not wait for it.
 * 2. The last key set stays valid until a newer one arrives, also across restarts, so a site that is cut off from its
 *    provider keeps admitting users.
 * 3. A token with an unknown key triggers a fetch at most every 30 seconds, or every 2 seconds while no key is known.
 * 4. An empty key set withdraws every key, and is reported as a failure because no user can authenticate. A response that
 *    is not a key set withdraws nothing.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import type { JWK, JWTVerifyGetKey } from "jose";
import { messageOf } from "../base/errors/error-message.ts";
import { performance } from "../base/time/performance.ts";
import { replaceFile } from "../base/files/private-file.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";
import { fetchKeySet, keysIn } from "./fetch-key-set.ts";
import type { KeySetSource } from "./fetch-key-set.ts";

/** How often the key set is refreshed, and therefore how long a withdrawn key can keep working. */
const REFRESH_MS = 60_000;
/** The same after a failure. */
const RETRY_MS = 10_000;
/** A key set this old was not being refreshed in the background, so a token waits for a new one. */
const STALE_MS = 2 * REFRESH_MS;
const ON_DEMAND_MS = 30_000;
const ON_DEMAND_WITHOUT_KEYS_MS = 2_000;

const EMPTY_SET = "its key set is empty; publish a signing key at the provider";

export interface RemoteKeysOptions {
  readonly source: KeySetSource;
  /** Where the key set is cached. Undefined: in memory only. */
  readonly folder: string | undefined;
  readonly authorities: () => Authorities;
  /** Called when {@link RemoteKeys.failure} changes. */
  readonly onHealth: (keys: RemoteKeys) => void;
  /** Called after any change of the set, and before {@link onWithdrawn}. */
  readonly onChanged: () => void;
  /** Called after a key has been removed from the set or replaced. */
  readonly onWithdrawn: (keys: RemoteKeys) => void;
  /** In ms, from any origin. Default: a monotonic clock. */
  readonly clock?: (() => number) | undefined;
}

export class RemoteKeys {
  readonly source: KeySetSource;
  readonly #options: RemoteKeysOptions;
  readonly #file: string | undefined;
  #keys: readonly JWK[] | undefined;
  /** Built from `#keys` on first use. */
  #resolver: Promise<JWTVerifyGetKey> | undefined;
  /** The ids of the keys that the last withdrawal removed. */
  #withdrawnIds: readonly (string | undefined)[] = [];
  #isSaved = true;
  #fetches = 0;
  #fetchedAt = Number.NEGATIVE_INFINITY;
  #triedAt = Number.NEGATIVE_INFINITY;
  #fetching: Promise<void> | undefined;
  #failure: string | undefined;

  constructor(options: RemoteKeysOptions) {
    const { source, folder } = options;
    const hash = createHash("sha256").update(source.jwks ?? source.issuer);
    this.source = source;
    this.#options = options;
    this.#file = folder === undefined ? undefined : path.join(folder, `keys-${hash.digest("hex").slice(0, 16)}.json`);
    this.#keys = readCache(this.#file);
  }

  /** Why the last fetch brought no keys, or undefined if it did. */
  get failure(): string | undefined {
    return this.#failure;
  }

  get hasKeys(): boolean {
    return this.#keys !== undefined && this.#keys.length > 0;
  }

  /** Whether the provider must be tried before the keys are used again (invariant 1). */
  get isStale(): boolean {
    return this.#failure === undefined && this.#now() > this.#fetchedAt + STALE_MS;
  }

  /** The number of successful fetches. Read it before verifying a token and pass it to {@link renew}. */
  get fetches(): number {
    return this.#fetches;
  }

  /** Fetches the key set if a refresh is due. Never rejects. */
  refresh(): Promise<void> {
    return this.#fetchAfter(this.#failure === undefined ? REFRESH_MS : RETRY_MS);
  }

  /** Whether the provider responded to the latest attempt, which is at most 30 seconds old. */
  async isReachable(): Promise<boolean> {
    await this.#fetchOnDemand();
    return this.#failure === undefined;
  }

  /**
   * Looks for newer keys after no known key matched a token. Resolves to false if the key might be one that this peer
   * has not seen yet, because the provider is down or was asked too recently.
   */
  async renew(keyId: string | undefined, fetchesBefore: number): Promise<boolean> {
    await this.#fetchOnDemand();
    return this.#fetches > fetchesBefore || (keyId !== undefined && this.#withdrawnIds.includes(keyId));
  }

  /** Finds the key for a token. Throws the errors of `jose` if none matches. */
  readonly find: JWTVerifyGetKey = async (...token) => {
    if (!this.hasKeys || this.isStale) await this.#fetchOnDemand();
    else void this.refresh();
    const keys = this.#keys;
    if (keys === undefined) throw new Error(`no keys yet: ${this.#failure}`);
    this.#resolver ??= import("jose").then(({ createLocalJWKSet }) => createLocalJWKSet({ keys: [...keys] }));
    return (await this.#resolver)(...token);
  };

  #now(): number {
    return this.#options.clock?.() ?? performance.now();
  }

  #fetchOnDemand(): Promise<void> {
    return this.#fetchAfter(this.hasKeys ? ON_DEMAND_MS : ON_DEMAND_WITHOUT_KEYS_MS);
  }

  /** Joins the fetch in progress, or starts one if the last started at least `intervalMs` ago. */
  #fetchAfter(intervalMs: number): Promise<void> {
    if (this.#fetching === undefined && this.#now() >= this.#triedAt + intervalMs) {
      this.#triedAt = this.#now();
      this.#fetching = this.#load().finally(() => (this.#fetching = undefined));
    }
    return this.#fetching ?? Promise.resolve();
  }

  async #load(): Promise<void> {
    let failure: string | undefined;
    try {
      this.#accept(await fetchKeySet(this.source, this.#options.authorities()));
      if (!this.hasKeys) failure = EMPTY_SET;
    } catch (error) {
      failure = messageOf(error);
    }
    if (failure === this.#failure) return;
    this.#failure = failure;
    this.#options.onHealth(this);
  }

  #accept(keys: readonly JWK[]): void {
    const before = this.#keys ?? [];
    const listed = new Set(keys.map((key) => JSON.stringify(key)));
    const withdrawn = before.filter((key) => !listed.has(JSON.stringify(key)));
    const hasChanged = withdrawn.length > 0 || keys.length !== before.length;
    this.#fetches += 1;
    this.#fetchedAt = this.#now();
    if (hasChanged || !this.#isSaved) this.#isSaved = writeCache(this.#file, keys);
    if (!hasChanged) return;
    this.#keys = keys;
    this.#resolver = undefined;
    this.#options.onChanged();
    if (withdrawn.length === 0) return;
    this.#withdrawnIds = withdrawn.map(({ kid }) => kid);
    this.#options.onWithdrawn(this);
  }
}

/** A missing or damaged cache is the same as none. */
function readCache(file: string | undefined): readonly JWK[] | undefined {
  try {
    return file === undefined ? undefined : keysIn(JSON.parse(fs.readFileSync(file, "utf8")));
  } catch {
    return undefined;
  }
}

/** Replaces the cache atomically. If that fails, the old cache is removed, because it may hold a withdrawn key. */
function writeCache(file: string | undefined, keys: readonly JWK[]): boolean {
  if (file === undefined) return true;
  try {
    replaceFile(file, JSON.stringify({ keys }));
    return true;
  } catch {
    fs.rm(file, () => undefined);
    return false;
  }
}
