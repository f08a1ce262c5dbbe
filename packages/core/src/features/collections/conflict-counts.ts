/**
 * Tells devices how many conflicts their records have. The counts depend on the user, so they are not part of the digests.
 * A device sends a hash of the counts that it has, and gets the changes since then if the peer remembers that hash.
 */
import { hash } from "node:crypto";
import { DIGEST_LENGTH } from "@yarrow/client/wire";
import type { CountChanges } from "@yarrow/client/wire";
import type { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";
import type { PeerConflicts } from "../conflicts/index.ts";

export type Viewer = Parameters<PeerConflicts["counts"]>[1];

interface Counted {
  readonly counts: ReadonlyMap<string, number>;
  readonly tag: string;
  readonly version: number;
}

export class ConflictCounts {
  readonly #conflicts: PeerConflicts;
  /** By scope for the latest counts, and by scope and tag for those that devices may have. */
  readonly #counted: Cache<string, Counted>;
  readonly #watchers = new Set<(name: string) => void>();
  /** The number of changes so far. */
  #version = 0;

  constructor(conflicts: PeerConflicts, caches: SpaceCaches) {
    this.#counted = caches.of("conflict-counts");
    this.#conflicts = conflicts;
    conflicts.onChanged((name) => {
      this.#version++;
      for (const watcher of this.#watchers) watcher(name);
    });
  }

  /** Undefined if the counts are still those with the tag `known`. */
  changesSince(known: string | undefined, prefix: string, viewer: Viewer): CountChanges | undefined {
    const scope = scopeOf(prefix, viewer);
    const { counts, tag } = this.#count(scope, prefix, viewer);
    if (tag === known) return undefined;
    const before = known ? this.#counted.get(scope + known)?.counts : undefined;
    const names = new Set([...counts.keys(), ...(before?.keys() ?? [])]);
    const changed = [...names].filter((name) => counts.get(name) !== before?.get(name));
    return { tag, all: before === undefined, counts: changed.map((name) => ({ name, count: counts.get(name) ?? 0 })) };
  }

  /** The same for a selection: the changes to the names that it `holds`, and the counts of those that it is `sent`. */
  changesFor(
    known: string | undefined,
    prefix: string,
    viewer: Viewer,
    { holds, sent }: { readonly holds: (name: string) => boolean; readonly sent: readonly string[] },
  ): CountChanges | undefined {
    const changes = this.changesSince(known, prefix, viewer);
    if (changes === undefined && sent.length === 0) return undefined;
    const { counts, tag } = this.#count(scopeOf(prefix, viewer), prefix, viewer);
    const names = new Set([...sent, ...(changes?.counts.map(({ name }) => name).filter(holds) ?? [])]);
    return {
      tag,
      all: changes?.all ?? false,
      counts: [...names].map((name) => ({ name, count: counts.get(name) ?? 0 })),
    };
  }

  /**
   * Calls `wake` when the count of a name that the device `holds` differs from the one under the tag `known`, or that tag is
   * forgotten. Returns the function that stops watching.
   */
  watch(known: string, prefix: string, viewer: Viewer, holds: (name: string) => boolean, wake: () => void): () => void {
    const changes = this.changesSince(known, prefix, viewer);
    if (changes?.all || changes?.counts.some(({ name }) => holds(name))) wake();
    const { counts } = this.#count(scopeOf(prefix, viewer), prefix, viewer);
    const watcher = (name: string): void => {
      if (!name.startsWith(prefix) || !holds(name)) return;
      if (this.#conflicts.countFor(name, viewer) !== (counts.get(name) ?? 0)) wake();
    };
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  #count(scope: string, prefix: string, viewer: Viewer): Counted {
    const latest = this.#counted.get(scope);
    if (latest?.version === this.#version) return latest;
    const counts = this.#conflicts.counts(prefix, viewer);
    const text = JSON.stringify([...counts].map(([name, count]) => `${count} ${name}`).sort());
    const counted = { counts, tag: hash("sha256", text, "base64url").slice(0, DIGEST_LENGTH), version: this.#version };
    for (const key of [scope, scope + counted.tag]) this.#counted.set(key, counted, key.length + counts.size);
    return counted;
  }
}

/** All users with the right to history see the same counts. */
function scopeOf(prefix: string, { user, history }: Viewer): string {
  return JSON.stringify([prefix, history === false && user]);
}
