/**
 * What a logout does about unsent work. It finds that without the code for records and files, and starts what the page has.
 *
 * Invariants
 *
 * 1. The store is checked after the user's clients have closed, so that no work can arrive behind the check.
 * 2. A database that cannot be read counts as unsent work.
 */
import { starters } from "./base/unsent.ts";
import type { ClientInternals } from "./document/internals.ts";
import { inspectCopies } from "./document/offline-copy.ts";
import { sendStoredCopies } from "./document/stored-copies.ts";
import { UNSENT_FILES, UNSENT_RECORDS, hasAny, listPrivateDatabases } from "./storage/private-databases.ts";
import { copiesAmong } from "./storage/user-storage.ts";
import type { UserStorage } from "./storage/user-storage.ts";
import { LOGOUT_NOTICE_MS, LOGOUT_SEND_MS, TICK_MS } from "./wire/limits.ts";

/** Resolves when all work is saved, or the time is up. `isSending` tells whether the client has some in memory. */
export function sendLastWork(client: ClientInternals, isSending: () => boolean): Promise<void> {
  const { storage } = client;
  // Another tab may be sending the records and files for which this one has no code.
  const isStored = async (): Promise<boolean> =>
    !!storage &&
    listPrivateDatabases(storage)
      .then((existing) => hasAny(storage, existing, [...UNSENT_RECORDS, ...UNSENT_FILES]))
      .catch(() => false);
  const send = async (): Promise<void> => {
    client.emit("leaving");
    client.reconnect();
    if ((await isStored()) && !client.isClosed)
      await Promise.all(Object.values(starters).map((start) => start(client as never)));
    await sendStoredCopies(client);
    while (!client.isClosed && ((await isStored()) || isSending())) await pause(TICK_MS);
  };
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, LOGOUT_SEND_MS);
    void send().then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

/** Call it after telling the other tabs to close. Rejects if the databases cannot be listed. */
export async function hasUnsentWork(storage: UserStorage): Promise<boolean> {
  await pause(LOGOUT_NOTICE_MS);
  await storage.opened();
  const existing = await storage.list(storage.namespace, "updates");
  try {
    for (const name of copiesAmong(storage, existing))
      if ((await inspectCopies(storage, name)).unsaved.length) return true;
    return await hasAny(storage, existing, [...UNSENT_RECORDS, ...UNSENT_FILES, ["unmerged", "unmerged"]]);
  } catch {
    // Invariant 2.
    return true;
  }
}

function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}
