/** Public types of `@yarrow/client/outbox`. */
import type { Subscribable } from "../base/api.ts";
import type { OutboxItem } from "../base/unsent.ts";

export type { OutboxItem } from "../base/unsent.ts";

export interface Outbox extends Subscribable<OutboxState> {
  /** Resolves when nothing is unsent. Waits while offline. Rejects with the `error` of an item, or with `closed`. */
  readonly saved: () => Promise<void>;
  /** Gives up an item, and deletes it from the device. A document is closed in all tabs. */
  readonly discard: (item: OutboxItem) => Promise<void>;
  /** Releases the outbox. Unsent work stays on the device. */
  readonly close: () => void;
}

export interface OutboxState {
  /** Whether the work that is known to be unsent has been read. A browser then checks its other documents, which can add `items`. */
  readonly loaded: boolean;
  /** Whether a peer has all of the user's work on this device. False until all of the offline store has been checked. */
  readonly saved: boolean;
  readonly items: readonly OutboxItem[];
  /** Whether the browser has promised not to evict the offline store. */
  readonly persisted: boolean;
}
