/** Test helpers: every back end, and a wrapper that makes the calls to one fail or wait. */
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { DRIVERS, newFile, openStorage } from "../sqlite/databases.ts";

/** The first one needs `useIndexedDb`. */
export const BACKENDS = [
  ["IndexedDB", () => browserStorage],
  ...DRIVERS.map((driver) => [`SQLite with ${driver}`, () => openStorage(newFile(), driver).storage]),
];

/**
 * A back end whose calls `open`, `transact`, `list` and `delete` can be replaced through `faults`. A replacement gets the
 * function that makes the real call, and for a transaction its database's name and its mode. Without `hears`, its channels miss all messages, as those of a cached page do.
 */
export function faulty(real = browserStorage, { hears = true } = {}) {
  const faults = {};
  const call = async (kind, run, details?) => (faults[kind] ? faults[kind](run, details) : run());
  const backend = {
    kind: real.kind,
    hasBlobs: real.hasBlobs,
    verifiesValues: real.verifiesValues,
    logoutMark: real.logoutMark,
    openChannel: (name, receive) => real.openChannel(name, hears ? receive : undefined),
    list: (store) => call("list", () => real.list(store)),
    delete: (name) => call("delete", () => real.delete(name)),
    open: async (...args) => {
      const database = await call("open", () => real.open(...args));
      return {
        close: () => database.close(),
        transact: (...work) => call("transact", () => database.transact(...work), { name: args[0], mode: work[1] }),
      };
    },
  };
  return { backend, faults };
}

export const hang = () => new Promise(() => {});
export const fail = () => Promise.reject(new Error("the disk is broken"));
