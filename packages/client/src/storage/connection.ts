/**
 * A connection to one database. It opens when it is needed, and again after it was lost.
 *
 * Invariants
 *
 * 1. A connection is lost when the back end says so, or when a transaction misses its deadline. The database may then
 *    have been cleared, so its user must write again whatever it has in memory.
 * 2. The user hears of a loss before any transaction runs on the next connection, and hears nothing after `close`.
 * 3. Transactions start in the order of the calls, and synchronously while the connection is open.
 * 4. A frozen page has closed its connections, and its transactions wait. If the database is gone when the page resumes,
 *    the connection is lost. A transaction that the freeze has aborted runs again.
 */
import { clientClosed } from "../base/store.ts";
import type { Database, Mode, Task } from "./backend.ts";
import { freezeListeners, resumed } from "./freezing.ts";
import type { Scheduler } from "./scheduler.ts";

/** It waits while the page is frozen. Without `mayCreate`, it rejects if the database is missing. */
export type Open = (lost: () => void, mayCreate: boolean) => Promise<Database>;

export class Connection<Name extends string> {
  readonly #scheduler: Scheduler;
  readonly #open: Open;
  readonly #lost: (() => void) | undefined;
  #opening: Promise<Database> | undefined;
  #database: Database | undefined;
  #isClosed = false;

  constructor(scheduler: Scheduler, open: Open, lost?: () => void) {
    this.#scheduler = scheduler;
    this.#open = open;
    this.#lost = lost;
    freezeListeners.add(this.#suspend);
  }

  /**
   * Resolves after the commit. `bytes` is the size of a large write, which gets more time. After an error with the code
   * `timeout`, the task may still run and commit, though before any later one. Any other error means no change.
   */
  transact<Used extends Name, Result>(
    names: readonly Used[],
    mode: Mode,
    task: Task<Used, Result>,
    bytes = 0,
  ): Promise<Result> {
    if (this.#isClosed) return Promise.reject(clientClosed());
    const run = (database: Database): Promise<Result> => {
      const before = resumed;
      const done = database.transact(names, mode, task).catch(async (error: unknown) => {
        if (resumed === before) throw error;
        // This connection may be closed by now.
        const other = await this.#open(() => {}, false);
        const repeated = other.transact(names, mode, task);
        other.close();
        return repeated;
      });
      return this.#scheduler.inTime(done, () => this.#lose(database), bytes);
    };
    return this.#database ? run(this.#database) : (this.#opening ?? this.#connect(true)).then(run);
  }

  /** Earlier transactions still finish, including those that wait for the database to open. */
  close(): void {
    this.#isClosed = true;
    freezeListeners.delete(this.#suspend);
    this.#opening?.then((database) => database.close()).catch(() => {});
  }

  #connect(mayCreate: boolean): Promise<Database> {
    let opened: Database | undefined;
    this.#opening = this.#open(() => this.#lose(opened), mayCreate);
    // The waiting transactions start right after this callback, so no new one can pass them.
    this.#opening.then(
      (database) => (this.#database = opened = database),
      () => {
        this.#opening = undefined;
        if (!mayCreate && !this.#isClosed) this.#lost?.();
      },
    );
    return this.#opening;
  }

  /** Invariant 4. */
  readonly #suspend = (): void => {
    if (!this.#database) return;
    this.#database.close();
    this.#database = undefined;
    void this.#connect(false);
  };

  #lose(database: Database | undefined): void {
    if (!database || database !== this.#database) return;
    this.#database = this.#opening = undefined;
    database.close();
    if (!this.#isClosed) this.#lost?.();
  }
}
