/** A tab's storage as Chromium gives it: each database has its own delay, and a frozen tab gets no results. */
import { oneOf } from "./chance.ts";

export class TabStorage {
  /** The value of the option `storage`. */
  readonly backEnd;
  /** The names of the databases to which the tab has not closed its connection, by connection. */
  readonly connections = new Map();
  readonly #tab;

  constructor(real, tab) {
    this.#tab = tab;
    const own = {
      open: async (name, ...rest) => this.#connect(name, await this.#call(name, () => real.open(name, ...rest))),
      delete: (name) => this.#call(name, () => real.delete(name)),
      list: (store) => real.list(store).finally(() => tab.resuming),
    };
    this.backEnd = new Proxy(real, { get: (_, name) => own[name] ?? real[name] });
  }

  #connect(name, database) {
    this.connections.set(database, name);
    return {
      transact: (names, mode, task) => this.#call(name, () => database.transact(names, mode, this.#abortable(task))),
      close: () => {
        this.connections.delete(database);
        void this.#tab.device.inDatabaseTurn(name, () => database.close());
      },
    };
  }

  /** A freeze aborts a task that awaits its reads, unless it has just finished. */
  #abortable(task) {
    return (...values) => {
      const awaits = task[Symbol.toStringTag] === "AsyncFunction";
      if (this.#tab.resuming && awaits && oneOf([true, false])) throw new DOMException("aborted", "AbortError");
      return task(...values);
    };
  }

  #call(name, run) {
    const tab = this.#tab;
    if (tab.resuming && tab.isRunning) tab.world.report("frozen", "", `${tab.label} uses ${JSON.stringify(name)}`);
    return tab.device.inDatabaseTurn(name, run).finally(() => tab.resuming);
  }
}
