/** The writes that have failed after a close, when no state could warn the user any more. `idle()` reports them. */
import { storageFailed } from "../base/store.ts";
import { hasStored } from "../document/offline-copy.ts";
import type { Loss } from "../storage/backend.ts";
import { LOSSES_MAX } from "./limits.ts";

export class Losses {
  #losses: Loss[] = [];

  add(loss: Loss): void {
    this.#losses = [...this.#losses, loss].slice(-LOSSES_MAX);
  }

  get isEmpty(): boolean {
    return !this.#losses.length;
  }

  /** Forgets the failures so far. Resolves to the error of the first one whose work is still lost. */
  async take(): Promise<Error | undefined> {
    for (const loss of this.#losses.splice(0)) if (await isLost(loss)) return storageFailed(loss.cause);
    return undefined;
  }
}

async function isLost({ storage, isUnsent, document }: Loss): Promise<boolean> {
  if (!isUnsent()) return false;
  // Another client of the user may have received the edits and stored them. A store that cannot be read proves nothing.
  const isStored = !!document && (await hasStored(storage, document).catch(() => false));
  return !isStored && !storage.isLoggedOut;
}
