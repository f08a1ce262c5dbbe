/**
 * Decides with which user and cluster an offline store may sync.
 *
 * Invariants
 *
 * 1. The store belongs to the first user that a peer names. It passes to another only while it has no unsent work.
 * 2. A space's content goes to a new address only if that has the same cluster. A known address may have a new cluster,
 *    because devices refill a peer that has lost its disk. Saved copies count too, because a sync would upload them.
 * 3. A stored owner is replaced only after it has been read.
 */
import type { ClientError } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import { decodeIdentity, mismatchOf } from "../wire/identity.ts";
import { OWNER_SPACES_MAX, OWNER_URLS_MAX, STORAGE_TICKS, TICK_MS } from "../wire/limits.ts";
import type { TabChannel } from "./tabs.ts";
import { privateDatabase } from "./user-storage.ts";
import type { UserStorage } from "./user-storage.ts";

/** The cluster with which a space has synced last, and the `peers` of the clients that have synced it. */
type Place = readonly [space: string, cluster: string, urls: readonly string[]];

interface Owner {
  readonly user: string;
  readonly places: readonly Place[];
}

export interface StoreOwnerOptions {
  readonly urls: readonly string[];
  /** If false, the store passes to every user and cluster that a peer names. */
  readonly isChecked: boolean;
  /** Never rejects. */
  readonly hasUnsentWork: () => Promise<boolean>;
}

const SCHEMA = { owner: {} };
const REFUSALS = {
  user: "the offline store has another user's unsent work: log in as that user",
  cluster: "the offline store is of a cluster at another address: use another id in offline",
};

export class StoreOwner {
  /** Resolves when the store has been read, has failed, or has taken too long. */
  readonly loaded: Promise<void>;
  readonly #storage: UserStorage;
  readonly #options: StoreOwnerOptions;
  readonly #tabs: TabChannel<Owner>;
  #owner: Owner | undefined;
  #isLoaded = false;
  #isRead = false;
  /** The last read or write has failed, so the next identity repeats it. */
  #hasFailed = false;
  /** All documents of a page are refused together, and share one search for unsent work. */
  #search: Promise<boolean> | undefined;

  constructor(storage: UserStorage, options: StoreOwnerOptions) {
    this.#storage = storage;
    this.#options = options;
    this.#tabs = storage.openChannel(`${storage.namespace}owner`, (owner: Owner) => (this.#owner = owner));
    this.loaded = new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        this.#isLoaded = true;
        resolve();
      };
      const timer = setTimeout(finish, STORAGE_TICKS * TICK_MS);
      void this.#store().then(finish);
    });
  }

  /** Empty if any identity will do. */
  get claim(): string {
    const { urls, isChecked } = this.#options;
    if (!this.#owner || !isChecked) return "";
    const moved = this.#owner.places.filter(([, , known]) => !known.some((url) => urls.includes(url)));
    return [this.#owner.user, ...moved.map(([space, cluster]) => `${space}:${cluster}`)].join(".");
  }

  /** Remembers an identity that matches. If it returns false, {@link judge} decides. */
  accepts(identity: string): boolean {
    if (!this.#isLoaded || mismatchOf(this.claim, identity)) return false;
    this.#remember(identity);
    return true;
  }

  /** Resolves to the refusal, or to undefined if the store now accepts the identity. */
  async judge(identity: string): Promise<ClientError | undefined> {
    await this.loaded;
    const mismatch = mismatchOf(this.claim, identity);
    if (mismatch === "cluster" || (mismatch && (await this.#hasUnsentWork())))
      return clientError("denied", `${REFUSALS[mismatch]}, or connect with checkOwner: false`);
    this.#remember(identity);
    return undefined;
  }

  close(): void {
    this.#tabs.close();
  }

  #hasUnsentWork(): Promise<boolean> {
    this.#search ??= this.#options.hasUnsentWork().finally(() => (this.#search = undefined));
    return this.#search;
  }

  #remember(identity: string): void {
    const { user, space, cluster } = decodeIdentity(identity);
    const earlier = this.#owner ?? { user, places: [] };
    const places = new Map(earlier.places.map((place) => [place[0], place]));
    const urls = new Set([...(places.get(space)?.[2] ?? []), ...this.#options.urls]);
    if (cluster) places.set(space, [space, cluster, [...urls].slice(-OWNER_URLS_MAX)]);
    const owner = { user: user || earlier.user, places: [...places.values()].slice(-OWNER_SPACES_MAX) };
    if (!this.#hasFailed && JSON.stringify(owner) === JSON.stringify(this.#owner)) return;
    this.#owner = owner;
    void this.#store().then(() => this.#tabs.post(this.#owner!));
  }

  /** Invariant 3. It never rejects: documents and lists report the store's failure. */
  async #store(): Promise<void> {
    const storage = this.#storage;
    const name = privateDatabase(storage.namespace, "owner");
    this.#hasFailed = false;
    try {
      // A client that reaches no peer leaves no database.
      if (!this.#owner && !(await storage.list(name, "updates")).length) return;
      await storage.visit(name, SCHEMA, async (stores) => {
        const stored = this.#isRead ? undefined : await stores.owner.get<Owner>(0);
        this.#isRead = true;
        if (stored) this.#owner = stored;
        else if (this.#owner) stores.owner.put(this.#owner, 0);
      });
    } catch {
      this.#hasFailed = true;
    }
  }
}
