/** A document's offline copy: `y-indexeddb`, with a database per user and document, and with failures reported. */
import { deleteDB } from "lib0/indexeddb";
import type { IndexeddbPersistence } from "y-indexeddb";
import type * as Y from "yjs";
import type { Acknowledgements, RangeSet } from "./acknowledgements.ts";

export interface OfflineCopy {
  /** Stores what peers have acknowledged, so that a page that loads offline knows whether it has unsaved edits. */
  save(): void;
  close(): void;
}

/** The parts of IndexedDB that are used here. This package is compiled without the DOM's types. */
declare const indexedDB: { databases(): Promise<{ name: string }[]> };

interface Transaction {
  oncomplete: (event: unknown) => void;
  commit(): void;
}
interface Database extends Record<"onabort" | "onclose" | "onversionchange", () => void> {
  transaction: (...args: unknown[]) => Transaction;
}

const ACKNOWLEDGED = "saved";

/** The check of storage that is in progress. Documents share it, because it lists the databases of all of them. */
let listing: Promise<unknown> | undefined;

/** The prefix of a user's database and channel names. The id is encoded, so no user's prefix starts with another's. */
export function namespaceOf(user: string): string {
  return `yarrow/${encodeURIComponent(user)}/`;
}

/** The names of the databases with a prefix. Empty if storage is unavailable. */
export async function listCopies(prefix: string): Promise<string[]> {
  try {
    return (await indexedDB.databases()).map(({ name }) => name).filter((name) => name.startsWith(prefix));
  } catch {
    return [];
  }
}

/** Rejects if storage is missing, where the library would throw. */
export async function deleteCopy(name: string): Promise<void> {
  await deleteDB(name);
}

/** Loads the copy into `doc` and stores all its changes. After reporting `failed`, it does nothing more. */
export function openCopy(
  name: string,
  doc: Y.Doc,
  acknowledgements: Acknowledgements,
  report: (storage: "ready" | "failed") => void,
): OfflineCopy {
  let persistence: IndexeddbPersistence | undefined;
  let isClosed = false;
  let last: Transaction;
  const commit = (_: unknown, origin: unknown): unknown => origin === persistence || last.commit();
  const close = (): void => {
    isClosed = true;
    doc.off("update", commit);
    // This rejects only if the database never opened, which has been reported.
    persistence?.destroy().catch(fail);
  };
  const fail = (): void => {
    if (isClosed) return;
    close();
    report("failed");
  };
  const open = async (): Promise<void> => {
    // Fail early if storage is missing or forbidden. `y-indexeddb` would cause an unhandled rejection.
    await (listing ??= indexedDB.databases().finally(() => (listing = undefined)));
    const library = await import("y-indexeddb");
    if (isClosed) return;
    persistence = new library.IndexeddbPersistence(name, doc);
    const database = (await persistence._db) as Database;
    // A full disk aborts a transaction. The other events close the database, after which every edit would throw.
    database.onabort = database.onclose = database.onversionchange = fail;
    // `y-indexeddb` starts a transaction for each update and leaves it to commit later. A reload would abort those that
    // are still queued, and lose the last keystrokes, so commit each one explicitly.
    const begin = database.transaction.bind(database);
    database.transaction = (...args) => (last = begin(...args));
    if (isClosed) return;
    doc.on("update", commit);
    await persistence.whenSynced;
    // The copy is ready only once the document's present content is written, which fails if storage is still full.
    await new Promise((resolve) => (begin("updates").oncomplete = resolve));
    acknowledgements.restore((await persistence.get(ACKNOWLEDGED)) as RangeSet | undefined);
    if (!isClosed) report("ready");
  };
  open().catch(fail);
  return { close, save: () => void persistence?.set(ACKNOWLEDGED, acknowledgements.ranges as never).catch(fail) };
}
