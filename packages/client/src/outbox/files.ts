/** The files that no peer has yet. */
import type { UnsentSource } from "../base/unsent.ts";
import type { ClientInternals } from "../document/internals.ts";
import { filesOf } from "../files/client-files.ts";

export interface UnsentFiles extends UnsentSource {
  /** Whether files may be about to become items, because another tab is storing them or their record is being given back. */
  readonly isExpecting: boolean;
}

export function unsentFiles(client: ClientInternals, changed: () => void): UnsentFiles {
  const { queue } = filesOf(client);
  return {
    get isLoaded() {
      return queue.isLoaded;
    },
    get isExpecting() {
      return queue.isExpecting;
    },
    get unreadable() {
      return queue.unreadable;
    },
    items: () =>
      [...queue.entries.values()].map(({ file: { name, id, bytes }, sent, isRefused, error }) => {
        return { kind: "file", name, id, bytes, sent, error: isRefused ? error : undefined };
      }),
    // The queue has its own timer.
    refresh: async (isThorough) => (isThorough ? queue.scan() : undefined),
    discard: ({ id }) => queue.discard(id!),
    close: queue.on("update", changed),
  };
}
