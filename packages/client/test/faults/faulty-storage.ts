/** One page's view of a back end, with faults. Each is one that the back end's contract or a real browser allows. */

/** A shared promise would keep everything in memory that has ever waited for it. */
const never = () => new Promise(() => {});

/** What can strike a call. After `hang` and `mute`, which takes effect first, its connection never answers again. */
export const FAULTS = ["fail", "full", "hang", "mute", "kill before", "kill after"];

export class FaultyStorage {
  /** The value of the option `storage`. */
  readonly backEnd;
  hasHung = false;
  wasStruck = false;
  readonly #page;
  readonly #connections = new Set();
  /** The faults of the next calls. An empty entry lets a call pass. */
  #plan: (string | undefined)[] = [];
  #calls = 0;

  /** The page has a `status`, `kill()`, and the `stall` that all calls on its device wait for. */
  constructor(real, page) {
    this.#page = page;
    const own = {
      open: (...values) => this.#open(real, ...values),
      list: (...values) => this.#call({}, (check) => (check(), real.list(...values))),
      delete: (...values) => this.#call({}, (check) => (check(), real.delete(...values))),
      // The pages share a store, but only one that has closed calls `idle()`.
      noteLoss: (loss) => page.isEnded && real.noteLoss?.(loss),
      openChannel: (name, receive) => {
        const channel = real.openChannel(name, (message) => page.status === "running" && receive?.(message));
        return { post: (message) => page.status === "killed" || channel.post(message), close: () => channel.close() };
      },
    };
    this.backEnd = new Proxy(real, { get: (_, name) => own[name] ?? real[name]?.bind?.(real) ?? real[name] });
  }

  /** Whether a call is under way that the back end will answer. */
  get isBusy(): boolean {
    return this.#calls > 0;
  }

  /** Whether the page knows all that has happened to its connections. */
  get isQuiet(): boolean {
    return !this.isBusy && ![...this.#connections].some(({ isSilent, hangs }) => isSilent || hangs);
  }

  /** Whether the page has a working connection to the database whose name ends in this. */
  hasOpen(suffix): boolean {
    return [...this.#connections].some(({ name, isSilent, hangs }) => name.endsWith(suffix) && !isSilent && !hangs);
  }

  strike(fault, passing, count): void {
    this.wasStruck = true;
    this.#plan = [...Array(passing), ...Array(count).fill(fault)];
  }

  heal(): void {
    this.#plan = [];
  }

  /** Without an event, the page learns of it at its next transaction. */
  closeConnections(hasEvent): void {
    for (const connection of [...this.#connections]) {
      connection.isSilent = true;
      this.#inOrder(() => connection.database.close());
      if (hasEvent) connection.lose();
    }
  }

  async #open(real, name, schema, lost, ...rest) {
    const connection = {
      name,
      lose: () => this.#connections.delete(connection) && this.#page.status !== "killed" && lost(),
    };
    await this.#call({}, async (check) => {
      check();
      connection.database = await real.open(name, schema, () => connection.isSilent || connection.lose(), ...rest);
    });
    this.#connections.add(connection);
    return {
      transact: (names, mode, task) => this.#transact(connection, names, mode, task),
      close: () => {
        this.#connections.delete(connection);
        this.#inOrder(() => connection.database.close());
      },
    };
  }

  #transact(connection, names, mode, task) {
    if (connection.isSilent) {
      connection.lose();
      return Promise.reject(new DOMException("the connection is closed", "InvalidStateError"));
    }
    return this.#call(connection, (check) =>
      connection.database.transact(names, mode, async (stores, transaction) => {
        // A real commit would be beyond the reach of `check`.
        const result = await task(stores, { ...transaction, commit() {} });
        check();
        return result;
      }),
    );
  }

  /** `work` calls its argument at the last moment at which a failure leaves no change. */
  #call(connection, work) {
    const page = this.#page;
    const fault = this.#plan.shift();
    if (fault) page.log(`storage: ${fault}`);
    this.hasHung ||= fault === "hang" || fault === "mute";
    if (fault === "kill before") page.kill();
    if (fault === "hang") connection.hangs = true;
    if (page.status === "killed" || connection.hangs) return never();
    if (fault === "mute") connection.hangs = true;
    const check = () => {
      if (fault === "full") throw new DOMException("the disk is full", "QuotaExceededError");
      if (fault === "fail" || page.status === "killed") throw new DOMException("storage has failed", "UnknownError");
    };
    this.#calls++;
    return this.#inOrder(async () => work(check)).finally(() => {
      this.#calls--;
      if (fault === "kill after") page.kill();
      return (fault === "mute" || page.status === "killed") && never();
    });
  }

  #inOrder(work) {
    return this.#page.stall?.then(work) ?? work();
  }
}
