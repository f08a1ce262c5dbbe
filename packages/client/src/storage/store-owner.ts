/**
 * Decides with which user and cluster an offline store may sync.
 *
 * Invariants
 *
 * 1. The store belongs to the first user that a peer names. It passes to another only while it has no unsent work.
 * 2. A space's content goes to a new address only if that has the same cluster. A known address may have a new cluster,
 *    because devices refill a peer that has lost its disk. Saved copies count too, because a sync would upload them.
 * 3. A stored owner is replaced only after it has been read.
 * 4. A user to whom the store has passed is its *heir*. Its copies stay, because they may be the last ones of a cluster. But
 *    such an *inherited* copy is neither shown nor sent until a peer has granted its name to the heir.
 */
import type { ClientError } from "../base/api.ts";
import { Emitter, clientError } from "../base/store.ts";
import { decodeIdentity, mismatchOf } from "../wire/identity.ts";
import { OWNER_PREFIXES_MAX, OWNER_SPACES_MAX, OWNER_URLS_MAX, STORAGE_TICKS, TICK_MS } from "../wire/limits.ts";
import type { TabChannel } from "./tabs.ts";
import { privateDatabase } from "./user-storage.ts";
import type { UserStorage } from "./user-storage.ts";

/** The cluster with which a space has synced last, and the `peers` of the clients that have synced it. */
type Place = readonly [space: string, cluster: string, urls: readonly string[]];

interface Owner {
  readonly user: string;
  readonly places: readonly Place[];
  /** Only for an heir: the prefixes that peers have let them read. */
  readonly granted?: readonly string[] | undefined;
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

/** Emits `changed` when the owner or their grants may have changed. */
export class StoreOwner extends Emitter {
  /** Resolves when the store has been read or has failed. */
  declare readonly read: Promise<void>;
  /** The same, or when that has taken too long. */
  declare readonly loaded: Promise<void>;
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
    super();
    this.#storage = storage;
    this.#options = options;
    this.#tabs = storage.openChannel(`${storage.namespace}owner`, (owner: Owner) => this.#take(owner));
    this.read = this.#store();
    this.loaded = new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        this.#isLoaded = true;
        resolve();
      };
      const timer = setTimeout(finish, STORAGE_TICKS * TICK_MS);
      void this.read.then(finish);
    });
  }

  /** Empty if any identity will do. */
  get claim(): string {
    const { urls, isChecked } = this.#options;
    if (!this.#owner || !isChecked) return "";
    const moved = this.#owner.places.filter(([, , known]) => !known.some((url) => urls.includes(url)));
    return [this.#owner.user, ...moved.map(([space, cluster]) => `${space}:${cluster}`)].join(".");
  }

  /** Empty if the store has never passed to another user. */
  get heir(): string {
    return this.#options.isChecked && this.#owner?.granted ? this.#owner.user : "";
  }

  /** Whether stored records and lists may be shown under this name or prefix. */
  grants(name: string): boolean {
    return !this.heir || this.#owner!.granted!.some((prefix) => name.startsWith(prefix));
  }

  /** Remembers an identity that matches, and a prefix that it may read. If it returns false, {@link judge} decides. */
  accepts(identity: string, prefix?: string): boolean {
    if (!this.#isLoaded || mismatchOf(this.claim, identity)) return false;
    this.#remember(identity, prefix);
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

  #remember(identity: string, prefix?: string): void {
    const { user, space, cluster } = decodeIdentity(identity);
    const earlier: Owner = this.#owner ?? { user, places: [] };
    const places = new Map(earlier.places.map((place) => [place[0], place]));
    const urls = new Set([...(places.get(space)?.[2] ?? []), ...this.#options.urls]);
    if (cluster) places.set(space, [space, cluster, [...urls].slice(-OWNER_URLS_MAX)]);
    let granted = mismatchOf(earlier.user, identity) ? [] : earlier.granted;
    if (prefix !== undefined && !this.grants(prefix)) granted = [...granted!, prefix].slice(-OWNER_PREFIXES_MAX);
    const owner = { user: user || earlier.user, places: [...places.values()].slice(-OWNER_SPACES_MAX), granted };
    if (!this.#hasFailed && JSON.stringify(owner) === JSON.stringify(this.#owner)) return;
    this.#take(owner);
    void this.#store().then(() => this.#tabs.post(this.#owner!));
  }

  #take(owner: Owner): void {
    this.#owner = owner;
    this.emit("changed");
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
