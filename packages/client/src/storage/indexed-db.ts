/** The back end for browsers. It is the only file that uses IndexedDB. */
import type { Backend, Database, KeyRange, Mode, ObjectStore, Schema, Task } from "./backend.ts";
import { freezeListeners } from "./freezing.ts";
import { logoutMark } from "./logout-mark.ts";
import { settledMark } from "./settled-marks.ts";
import { openChannel } from "./tabs.ts";

/** An empty frame, whose `indexedDB` replaces the page's once that is dead. */
let frame: HTMLIFrameElement | undefined;

export const browserStorage: Backend = {
  kind: "browser",
  hasBlobs: true,
  verifiesValues: false,
  openChannel,
  logoutMark,
  seemsSettled: settledMark,

  open: async (name, schema, lost, mayCreate) => databaseOf(await open(name, schema, mayCreate), lost),

  list: () =>
    withFactory(async (factory) => {
      if (!factory) return [];
      const found = await factory.databases();
      // A dead factory lists nothing, and only other calls show that it is dead. No database has this name.
      if (!found.length) await resultOf(factory.deleteDatabase("yarrow/"));
      return found.map(({ name }) => name!);
    }).catch((error: unknown) => {
      // Chromium reports blocked site data as an UnknownError, so only the message tells.
      if (/SecurityError|denied/.test(error as string)) return [];
      throw error;
    }),

  delete: async (name) => {
    // A deletion would wait for the frozen page, and so would every later attempt to open the database.
    if (await isPinned(name)) await empty(name);
    else await withFactory((factory) => resultOf(factory.deleteDatabase(name)));
    settledMark(name, false);
  },
};

function open(name: string, schema: Schema, mayCreate: () => boolean): Promise<IDBDatabase> {
  return withFactory(async (factory) => {
    const request = factory.open(name);
    request.onupgradeneeded = ({ target }) => {
      const { result, transaction } = target as IDBOpenDBRequest;
      if (mayCreate()) for (const store in schema) result.createObjectStore(store, schema[store]);
      else transaction!.abort();
    };
    return pinning(name, resultOf<IDBDatabase>(request));
  });
}

async function empty(name: string): Promise<void> {
  const database = await open(name, {}, () => false);
  const names = [...database.objectStoreNames];
  const connection = databaseOf(database, () => {});
  const emptied = connection.transact(names, "strict", (stores) => {
    for (const store of names) stores[store]!.delete(IDBKeyRange.lowerBound(-Infinity) as never);
  });
  connection.close();
  return emptied;
}

/** A page that freezes during `work` cannot close its connection until it resumes. A lock tells the other tabs. */
function pinning<Result>(name: string, work: Promise<Result>, frozen?: () => void): Promise<Result> {
  const pin = (): void => {
    frozen?.();
    navigator.locks?.request(`pinned ${name}`, { mode: "shared" }, () => work).catch(() => {});
  };
  freezeListeners.add(pin);
  return work.finally(() => freezeListeners.delete(pin));
}

async function isPinned(name: string): Promise<boolean | undefined> {
  const locks = await globalThis.navigator?.locks?.query();
  return locks?.held!.some((lock) => lock.name === `pinned ${name}`);
}

/**
 * When WebKit's storage process ends, the page's `indexedDB` stays dead until a reload. That of a new frame reaches the
 * new process. A worker cannot make a frame, so its calls go on failing.
 */
async function withFactory<Result>(use: (factory: IDBFactory) => Promise<Result>): Promise<Result> {
  const used = frame;
  const attempt = (): Promise<Result> => use((frame?.contentWindow ?? globalThis).indexedDB);
  try {
    return await attempt();
  } catch (error) {
    if (!/server lost/.test(error as string) || !globalThis.document) throw error;
    if (frame === used) {
      frame?.remove();
      frame = document.documentElement.appendChild(document.createElement("iframe"));
      frame.style.display = "none";
    }
    return attempt();
  }
}

function databaseOf(database: IDBDatabase, lost: () => void): Database {
  const lose = (): void => {
    database.close();
    lost();
  };
  const unsettle = (): unknown => settledMark(database.name, false);
  database.onclose = database.onversionchange = lose;
  return {
    close: () => database.close(),
    transact: <Name extends string, Result>(names: readonly Name[], mode: Mode, task: Task<Name, Result>) => {
      let transaction: IDBTransaction;
      const abort = (): void => {
        try {
          transaction.abort();
        } catch {
          // It has ended or is committing, and needs nothing more from the page.
        }
      };
      const done = new Promise<Result>((resolve, reject) => {
        try {
          transaction =
            mode === "readonly"
              ? database.transaction(names)
              : database.transaction(names, "readwrite", { durability: mode });
        } catch (error) {
          // A connection can close without an event.
          lose();
          throw error;
        }
        const stores = {} as Record<Name, ObjectStore>;
        for (const name of names) stores[name] = storeOf(transaction.objectStore(name), unsettle);
        const settle = (store: string, key: number): void => {
          const later = stores[store as Name].getAllKeys([key, Infinity]);
          // An empty database gets no mark, so a user who has never reached a peer has none that could be wrong.
          later.then((keys) => settledMark(database.name, keys.at(-1) === key), unsettle);
        };
        const commit = (): void => transaction.commit();
        const result = (async () => task(stores, { commit, settle, unsettle }))();
        // Otherwise the commit waits for the page, and a freeze aborts it. It throws if the task has committed.
        if ("onfreeze" in (globalThis.document ?? {})) result.then(commit).catch(() => {});
        transaction.oncomplete = () => resolve(result);
        // WebKit may never abort a transaction in which a request has failed.
        transaction.onabort = transaction.onerror = ({ target }) =>
          reject((target as IDBRequest).error ?? new Error("aborted"));
        result.catch((error: unknown) => (reject(error), abort()));
        // Unloading would abort it too. In WebKit's back/forward cache, it would block its stores for all other pages.
        globalThis.addEventListener?.("pagehide", abort);
        if (globalThis.event?.type === "pagehide") abort();
      });
      return pinning(database.name, done, abort).finally(() => globalThis.removeEventListener?.("pagehide", abort));
    },
  };
}

function storeOf(store: IDBObjectStore, unsettle: () => void): ObjectStore {
  const bound = (range?: KeyRange): IDBKeyRange | undefined => range && IDBKeyRange.bound(...range);
  // A request throws if its transaction has ended. Thrown into a task, that would leave the reads beside it unhandled.
  const read = async <Value>(request: () => IDBRequest): Promise<Value> => {
    const value = await resultOf<Value>(request());
    // A frame's values have the frame's classes, so they would fail `instanceof`.
    return frame ? structuredClone(value) : value;
  };
  return {
    get: (key) => read(() => store.get(key as IDBValidKey)),
    getAll: (range, count) => read(() => store.getAll(bound(range), count)),
    getAllKeys: (range, count) => read(() => store.getAllKeys(bound(range), count)),
    put: (value, key) => store.put(value, key as IDBValidKey),
    add: (value) => {
      // The page may unload before the request succeeds, and an earlier transaction may still settle the database.
      unsettle();
      store.add(value).onsuccess = unsettle;
    },
    delete: (key) => {
      // If the page unloads after `commit`, WebKit drops the queued writes but commits the deletions. Only its errors have
      // a `line`, which also shows in workers and under any user agent.
      if ("line" in Error()) store.transaction.commit = () => {};
      store.delete(key as IDBValidKey);
    },
  };
}

function resultOf<Result>(request: IDBRequest): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = ({ target }) => resolve((target as IDBRequest<Result>).result);
    request.onerror = () => reject(request.error!);
  });
}
