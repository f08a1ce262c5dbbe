/**
 * The stores on which the fault test runs. Each has the `globals` of a page, the back end for a page's modules, the
 * text that a search of the device would find, and a `restart` for when all pages have been killed.
 */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import { onTestFinished } from "vitest";
import { temporaryFolder } from "@yarrow/core/test/peers.ts";
import { sqliteStorage } from "../../src/sqlite.ts";

export const BACK_ENDS = {
  IndexedDB() {
    const items = new Map();
    const localStorage = {
      getItem: (key) => items.get(key) ?? null,
      setItem: (key, value) => void items.set(key, String(value)),
      removeItem: (key) => void items.delete(key),
    };
    return {
      hasPageCache: true,
      globals: { indexedDB: new IDBFactory(), IDBKeyRange, localStorage, BroadcastChannel: privateChannels() },
      backEndOf: (yarrow) => yarrow.browserStorage,
      rawText: () => JSON.stringify([...items]),
      restart() {},
    };
  },

  /** The pages are clients in one process. */
  SQLite() {
    const folder = temporaryFolder();
    let database;
    let storage;
    const restart = () => {
      database?.close();
      storage = sqliteStorage((database = new DatabaseSync(join(folder, "yarrow.db"))));
      // Real clients of one process share the times of logouts through their modules, of which each page has a copy.
      const marks = new Map();
      storage.logoutMark = (user, time = 0) => marks.set(user, Math.max(time, marks.get(user) ?? 0)).get(user);
    };
    restart();
    onTestFinished(() => database.close());
    return {
      hasPageCache: false,
      globals: {},
      backEndOf: () => storage,
      rawText: () =>
        readdirSync(folder)
          .map((file) => readFileSync(join(folder, file), "latin1"))
          .join(),
      restart,
    };
  },
};

/** Node's own channels would connect the devices of all tests. */
function privateChannels() {
  const open = new Set();
  return class {
    onmessage;
    name;

    constructor(name) {
      this.name = name;
      open.add(this);
    }

    postMessage(message) {
      for (const other of open) {
        if (other === this || other.name !== this.name) continue;
        const data = structuredClone(message);
        setImmediate(() => open.has(other) && other.onmessage?.({ data }));
      }
    }

    close() {
      open.delete(this);
    }
  };
}
