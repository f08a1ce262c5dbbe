/** `@yarrow/client/outbox`: lists and sends everything on the device that no peer has yet. */
import type { Client, ClientDocument, ClientError } from "./base/api.ts";
import { clientClosed, clientError } from "./base/store.ts";
import { starters } from "./base/unsent.ts";
import type { ClientInternals } from "./document/internals.ts";
import type { Outbox, OutboxItem } from "./outbox/api.ts";
import { removeFromDevice } from "./outbox/forget.ts";
import { SharedOutbox } from "./outbox/shared-outbox.ts";

export type * from "./outbox/api.ts";

starters.outbox = outbox;

/** Sends all of the user's unsent work, whether or not it is open. Each call needs its own `close()`. Errors: closed. */
export function outbox(client: Client): Outbox {
  const internals = client as ClientInternals;
  const shared = sharedOutboxOf(internals);
  const closed = new AbortController();
  let hasOutlivedClient = false;
  const close = (): void => {
    if (closed.signal.aborted) return;
    closed.abort();
    stopWatching();
    if (!--shared.users) shared.close();
  };
  const stopWatching = internals.on("closed", () => {
    close();
    hasOutlivedClient = true;
    internals.on("stranded", (document: ClientDocument) => listStranded(shared, document));
  });
  shared.users++;
  return {
    get state() {
      return shared.state;
    },
    getState: shared.getState,
    subscribe: (listener) =>
      shared.subscribe((state) => (closed.signal.aborted && !hasOutlivedClient) || listener(state)),
    saved: () => untilSaved(shared, closed.signal),
    discard: async (item) => {
      if (closed.signal.aborted) throw outboxClosed();
      await shared.discard(item);
    },
    close,
  };
}

/**
 * Removes the records, documents and cached files under `prefix` from the device, in all of the user's tabs, and closes
 * the lists and saved documents there. The prefix must end in `/`. It deletes nothing at a peer, works offline, and can be
 * repeated. Unsent work stays with the content on which it was made, and is returned. Errors: config, storage, closed.
 */
export async function forget(client: Client, prefix: string): Promise<{ readonly unsent: readonly OutboxItem[] }> {
  if (typeof prefix !== "string" || !prefix.endsWith("/"))
    throw clientError("config", `the prefix to forget must end in "/", got ${JSON.stringify(prefix)}`);
  const internals = client as ClientInternals;
  const box = outbox(client);
  const shared = sharedOutboxOf(internals);
  const unsent = (): OutboxItem[] => box.state.items.filter(({ name }) => name.startsWith(prefix));
  try {
    await removeFromDevice(internals, prefix);
    await shared.refresh(true);
    if (internals.isClosed) throw clientClosed();
    if (!box.state.loaded || box.state.items.some(({ name }) => !name))
      throw clientError("storage", "the offline store cannot be read, and may hold unsent work");
    return { unsent: unsent() };
  } finally {
    // Without a store, only an outbox keeps the refused changes of closed lists.
    if (internals.storage || !unsent().length) box.close();
    else box.subscribe(() => unsent().length || box.close());
  }
}

/** Errors: closed. */
function sharedOutboxOf(client: ClientInternals): SharedOutbox {
  const latest = client.shared<{ shared?: SharedOutbox }>("outbox", () => ({}));
  if (!latest.shared || latest.shared.isClosed) latest.shared = new SharedOutbox(client);
  return latest.shared;
}

/** An editor may stay on the screen after a logout in another tab. Its typing is the only change of a closed outbox. */
function listStranded(shared: SharedOutbox, { name, state: { error } }: ClientDocument): void {
  const { items } = shared.state;
  if (items.some((item) => item.kind === "document" && item.name === name)) return;
  shared.set({ saved: false, items: [...items, { kind: "document", name, error }] });
}

/** It ends with a read of storage, because another tab's message about new work may still be on its way. */
async function untilSaved(shared: SharedOutbox, closed: AbortSignal): Promise<void> {
  do {
    await new Promise<void>((resolve, reject) => {
      const check = (): void => {
        const error = closed.aborted ? outboxClosed() : shared.finalError;
        if (error) reject(error);
        else if (shared.state.saved) resolve();
        else return;
        unsubscribe();
        closed.removeEventListener("abort", check);
      };
      const unsubscribe = shared.on("checked", check);
      closed.addEventListener("abort", check);
      check();
    });
    await shared.refresh(true);
    if (closed.aborted) throw outboxClosed();
  } while (!shared.state.saved);
}

function outboxClosed(): ClientError {
  return clientError("closed", "the outbox is closed");
}
