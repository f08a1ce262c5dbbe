/**
 * The deletions that have been called and are not committed yet. A deletion first reads its row, and a write that is
 * called meanwhile must not overtake it and be deleted too. Nothing here waits for the removal of a row.
 */
import type { Release } from "../../base/concurrency/name-locks.ts";

interface Pending {
  /** Resolves when the deletion is committed or has failed. */
  readonly ended: Promise<void>;
  readonly end: Release;
  hasBegun: boolean;
}

export class PendingDeletions {
  /** Oldest first. The callers bound their number. */
  readonly #byName = new Map<string, Set<Pending>>();

  /** Resolves when the deletions that are now pending for these names have ended. Undefined if there are none. */
  wait(names: readonly string[] = [...this.#byName.keys()]): Promise<unknown> | undefined {
    if (this.#byName.size === 0) return undefined;
    const pending = names.flatMap((name) => [...(this.#byName.get(name) ?? [])]);
    return pending.length === 0 ? undefined : Promise.all(pending.map(({ ended }) => ended));
  }

  /** For a call that has other work to do before it reaches `begin`. Release it when the call ends. */
  announce(name: string): Release {
    return this.#add(name).end;
  }

  /** Takes over the name's oldest announcement, if there is one. Release it at the commit. */
  begin(name: string): Release {
    const announced = [...(this.#byName.get(name) ?? [])].find(({ hasBegun }) => !hasBegun);
    const pending = announced ?? this.#add(name);
    pending.hasBegun = true;
    return pending.end;
  }

  #add(name: string): Pending {
    const all = this.#byName.getOrInsertComputed(name, () => new Set());
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      if (all.delete(pending) && all.size === 0) this.#byName.delete(name);
      resolve();
    };
    const pending: Pending = { ended, end, hasBegun: false };
    all.add(pending);
    return pending;
  }
}
