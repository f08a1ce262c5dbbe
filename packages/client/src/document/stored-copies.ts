/** Sends the offline copies with unsent edits that the application does not open. */
import type { OpenDocument } from "./document.ts";
import type { ClientInternals } from "./internals.ts";
import { inspectCopies, seemsSaved, unsettledCopies } from "./offline-copy.ts";
import { untilLoaded } from "./saved.ts";

/**
 * Resolves when the copies have been read, and sending goes on until they are saved. It never rejects: a copy that cannot
 * be read stays for the next start, and an outbox or a logout reports it.
 */
export async function sendStoredCopies(client: ClientInternals, isWanted = () => true): Promise<void> {
  const { storage, peers } = client;
  if (!storage || peers.error || client.isClosed) return;
  const names = await unsettledCopies(storage).catch(() => []);
  const urgent = names.filter((name) => !seemsSaved(storage, name));
  // One at a time, so that memory does not grow with the number of saved copies.
  for (const name of new Set([...urgent, ...names])) {
    if (client.isClosed || !isWanted()) return;
    const inspection = await inspectCopies(storage, name).catch(() => undefined);
    if (!inspection?.unsaved.length || client.isClosed) continue;
    const document = await openForSending(client, name);
    // A document that a rename has brought here may end before it has found the other copies under the name.
    if (document.state.storage === "ready" && !client.isClosed)
      for (const id of inspection.unsaved) if (id !== document.id) client.sendCopy(name, id);
  }
}

/** Opens a document until its offline copy is loaded. It then stays connected while it has edits to send. */
export async function openForSending(client: ClientInternals, name: string): Promise<OpenDocument> {
  const document = client.open(name) as OpenDocument;
  await untilLoaded(document);
  document.close();
  // End it now instead of at its next tick, before it connects.
  if (document.users === 0 && document.state.saved) document.end();
  return document;
}
