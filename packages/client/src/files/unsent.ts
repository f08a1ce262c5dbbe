/**
 * The files that no peer has yet.
 *
 * A file whose record will never come must not keep the outbox waiting silently. But any other unsent work under its name
 * may create that record, so a peer's answer from before that work was saved proves nothing.
 */
import { clientError } from "../base/store.ts";
import type { OutboxItem, UnsentSource } from "../base/unsent.ts";
import { RECORD_WAIT_MS } from "./limits.ts";
import type { Sender } from "./sender.ts";
import type { Entry, TabMessage, UploadQueue } from "./uploads.ts";

export interface UnsentFiles extends UnsentSource {
  /** Whether files may be about to become items, because another tab is storing them or their record is being given back. */
  readonly isExpecting: boolean;
  /** Call it before `items`, with the names that have unsent documents or records. Undefined while any name may. */
  noteOtherWork(names: ReadonlySet<string> | undefined): void;
}

export function unsentFiles(queue: UploadQueue, sender: Sender, changed: () => void): UnsentFiles {
  /** Since when a file's name has had no unsent document or record. */
  const aloneSince = new WeakMap<Entry, number>();
  const overdue = clientError("timeout", "no peer has the record of this file; save the record, or discard the file");
  const isWaiting = (entry: Entry): boolean =>
    !entry.isRefused && entry.recordMissedAt !== undefined && entry.recordMissedAt >= (aloneSince.get(entry) ?? 0);
  const isOverdue = (entry: Entry): boolean =>
    isWaiting(entry) && aloneSince.has(entry) && entry.recordMissedAt! - entry.file.addedAt >= RECORD_WAIT_MS;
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
    noteOtherWork(names) {
      for (const entry of queue.entries.values()) {
        if (!names || names.has(entry.file.name)) aloneSince.delete(entry);
        else if (!aloneSince.has(entry)) {
          if (isWaiting(entry)) sender.wake(entry.file.name);
          aloneSince.set(entry, Date.now());
        }
      }
    },
    items() {
      const entries = [...queue.entries.values()];
      const active = new Set(
        entries.filter((entry) => !entry.isRefused && !isOverdue(entry)).map(({ file }) => file.name),
      );
      return entries.map((entry): OutboxItem => {
        const { name, id, bytes } = entry.file;
        const item = { kind: "file", name, id, bytes, sent: entry.sent } as const;
        if (isWaiting(entry)) return { ...item, waiting: true, error: active.has(name) ? undefined : overdue };
        return { ...item, error: entry.isRefused ? entry.error : undefined };
      });
    },
    // The queue has its own timer.
    refresh: async (isThorough) => (isThorough ? queue.scan() : undefined),
    receive: (message) => queue.receive(message as TabMessage),
    discard: ({ id }) => queue.discard(id!),
    close: queue.on("update", changed),
  };
}
