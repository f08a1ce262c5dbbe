/**
 * The one owner of a client's storage. Documents, records and files reach their databases only through it.
 *
 * Invariants
 *
 * 1. Every call ends; see `scheduler.ts`. A failure never reads as an empty or deleted database.
 * 2. After a logout by any client of the user, it neither opens nor creates a database.
 * 3. Only the client that logs out deletes the user's databases. Another one may hear of it after the next login.
 */
import { clientClosed, clientError, storageFailed } from "../base/store.ts";
import { LOGOUT_STALE_MS } from "../wire/limits.ts";
import type { Backend, Database, Loss, Schema, Task } from "./backend.ts";
import { Connection } from "./connection.ts";
import type { Open } from "./connection.ts";
import { resumed } from "./freezing.ts";
import { Scheduler } from "./scheduler.ts";

/** The clients of a page that share a back end also share its order of calls. */
const schedulers = new WeakMap<Backend, Scheduler>();

/** The prefix of a user's database and channel names. The id is encoded, so no user's prefix starts with another's. */
export function namespaceOf(user: string): string {
  return `yarrow/${encodeURIComponent(user)}/`;
}

/** The name of a database that holds no copy. A logout deletes it too. No document's name has this character. */
export function privateDatabase(namespace: string, purpose: string): string {
  return `${namespace}\0${purpose}`;
}

/** The names of the documents whose offline copies are among a user's databases. */
export function copiesAmong({ namespace }: UserStorage, databases: readonly string[]): string[] {
  return databases.flatMap((name) => (name.includes("\0") ? [] : name.slice(namespace.length)));
}

/** The names that its methods take and return start with the namespace. */
export class UserStorage {
  declare readonly namespace: string;
  /** What the back end can do. */
  declare readonly traits: Pick<Backend, "hasBlobs" | "verifiesValues" | "seemsSettled">;
  /** A channel to the other clients that share the store, such as the user's other tabs. */
  declare readonly openChannel: Backend["openChannel"];
  readonly #backend: Backend;
  readonly #scheduler: Scheduler;
  /** A logout after this time ends the client. */
  #since: number;

  constructor(backend: Backend, user: string) {
    this.namespace = namespaceOf(user);
    this.traits = backend;
    this.openChannel = (name, receive) => backend.openChannel(name, receive);
    this.#backend = backend;
    schedulers.set(backend, (this.#scheduler = schedulers.get(backend) ?? new Scheduler()));
    this.#since = Math.max(this.#lastLogout(), Date.now() - 1);
  }

  get isLoggedOut(): boolean {
    return this.#lastLogout() > this.#since;
  }

  /**
   * The first transaction opens the database, unless `isWanted` is false by its turn. `lost` may be called during a
   * `transact`, so it must not start another one.
   */
  connect<Name extends string>(
    name: string,
    schema: Schema<Name>,
    lost?: () => void,
    isWanted?: () => Promise<boolean>,
  ): Connection<Name> {
    const open: Open = (...how) => this.#scheduler.inTurn(name, () => this.#open(name, schema, ...how, isWanted));
    return new Connection(this.#scheduler, open, lost);
  }

  /** Runs one transaction on a connection of its own. If `isEmpty` agrees, it deletes the database in the same turn. */
  visit<Name extends string, Result>(
    name: string,
    schema: Schema<Name>,
    task: Task<Name, Result>,
    isEmpty?: (result: Result) => boolean,
  ): Promise<Result> {
    return this.#scheduler.inTurn(name, async () => {
      const connection = new Connection<Name>(this.#scheduler, (...how) => this.#open(name, schema, ...how));
      const done = connection.transact(Object.keys(schema) as Name[], "default", task);
      connection.close();
      const result = await done;
      if (isEmpty?.(result) && !this.isLoggedOut) await this.#delete(name);
      return result;
    });
  }

  /** Empty if storage is missing or forbidden. Rejects if it has failed, because it may then hold anything. */
  async list(prefix: string, unlessSettled?: string): Promise<string[]> {
    return (await this.#scheduler.inTime(this.#backend.list(unlessSettled))).filter((name) => name.startsWith(prefix));
  }

  /** The names of the documents with a prefix that have offline copies. Neither has the namespace. */
  async copies(prefix = "", unlessSettled?: string): Promise<string[]> {
    return copiesAmong(this, await this.list(this.namespace + prefix, unlessSettled));
  }

  delete(name: string): Promise<void> {
    return this.#scheduler.inTurn(name, () => this.#delete(name));
  }

  /** See {@link Loss}. */
  noteLoss(cause: unknown, isUnsent: Loss["isUnsent"], document?: Loss["document"]): void {
    this.#backend.noteLoss?.({ storage: this, cause, isUnsent, document });
  }

  /** Another client of the user has logged out. */
  loggedOut(): void {
    this.#since = -1;
  }

  /** Resolves when the user's databases that are being opened or deleted now have had their turn. */
  opened(): Promise<unknown> {
    const turns = [...this.#scheduler.turns];
    return Promise.allSettled(turns.flatMap(([name, turn]) => (name.startsWith(this.namespace) ? turn : [])));
  }

  /** Ends all of the user's clients, including those that miss the message. Returns the time of this logout. */
  markLogout(): number {
    // The clock may stand still, or have been set back.
    const time = Math.max(this.#lastLogout() + 1, this.#since + 1, Date.now());
    this.#scheduler.logouts.set(this.namespace, time);
    this.#backend.logoutMark?.(this.namespace, time);
    return time;
  }

  /** Deletes all of the user's databases. Errors: storage. */
  async logout(): Promise<void> {
    const time = this.markLogout();
    // A database that is being created is not listed yet, and is deleted in its own turn.
    const underWay = this.opened();
    try {
      const names = await this.list(this.namespace);
      // The page has been cached or frozen, and the user may have logged in again meanwhile.
      if (Date.now() > time + LOGOUT_STALE_MS) throw clientError("timeout", "timeout");
      await Promise.all([underWay, ...names.map((name) => this.delete(name))]);
    } catch (cause) {
      throw storageFailed(cause);
    }
  }

  #lastLogout(): number {
    const { namespace } = this;
    return Math.max(this.#scheduler.logouts.get(namespace) ?? 0, this.#backend.logoutMark?.(namespace) ?? 0);
  }

  #delete(name: string): Promise<void> {
    return this.#scheduler.inTime(this.#backend.delete(name));
  }

  async #open(
    name: string,
    schema: Schema,
    lost: () => void,
    mayBeNew: boolean,
    isWanted?: () => Promise<boolean>,
  ): Promise<Database> {
    await resumed;
    if ((await isWanted?.()) === false || this.isLoggedOut) throw clientClosed();
    let isCreated = false;
    const mayCreate = (): boolean => (isCreated = mayBeNew && !this.isLoggedOut);
    const opening = this.#backend.open(name, schema, lost, mayCreate).then(async (database) => {
      if (!this.isLoggedOut) return database;
      database.close();
      // The logout came while the database was being created, and may not have found it.
      if (isCreated) await this.#backend.delete(name);
      throw clientClosed();
    });
    return this.#scheduler.inTime(opening, () => void opening.then((late) => late.close()).catch(() => {}));
  }
}
