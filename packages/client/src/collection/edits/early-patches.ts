/**
 * Ends the wait of early patches, with a peer's record or else with the device's. A read that fails says nothing about
 * the row, so the patches then stay early.
 */
import { EARLY_PATCH_MS } from "../../wire/collection-limits.ts";
import { areEarly } from "../model/edit.ts";
import type { Edit } from "../model/edit.ts";
import { areApplied, remakeOnRecord } from "../model/remake.ts";
import type { RowOrigin } from "../model/remake.ts";
import { isSameCluster, isSameDocument } from "../model/row.ts";
import { nameOf } from "../store/stored-rows.ts";
import { EMPTY_UPDATE, covers } from "../updates.ts";
import type { Context } from "./context.ts";
import type { Edits } from "./edits.ts";

export class EarlyPatches {
  readonly #context: Context;
  readonly #edits: Edits;
  readonly #reads = new Map<string, Promise<boolean>>();

  constructor(context: Context, edits: Edits) {
    this.#context = context;
    this.#edits = edits;
  }

  has(name: string): boolean {
    return areEarly(this.#context.queue.of(name));
  }

  /** Whether the name's stored row is being read for its patches. */
  isReading(name: string): boolean {
    return this.#reads.has(name);
  }

  /** A peer has sent the record of this name, or has none. */
  applyToAnswer(name: string): void {
    if (this.has(name)) void this.#reapply(name, "peer");
  }

  /** No peer will answer soon. Resolves to false if the result cannot be stored. It publishes only after a read. */
  async applyOffline(name: string): Promise<boolean> {
    const { offline, rows } = this.#context;
    if (!this.has(name)) return true;
    if (rows.isFollowed(name) || !offline?.rows.mayHave(name)) return this.#applyToOwnRow(name);
    if (!this.#reads.has(name)) this.#reads.set(name, this.#applyAfterRead(name));
    return this.#reads.get(name)!;
  }

  /**
   * Beside another tab's ordinary edit, early patches are sent as they were made. They must not be made again when that
   * edit has left the queue, because they would then replace its later values.
   */
  keepIfMixed(name: string): void {
    const hasSome = this.#context.queue.of(name).some(({ earlyPatch }) => earlyPatch);
    if (hasSome && !this.has(name)) void this.#keepAsMade(name);
  }

  /** Memory has the device's row, if there is one. The patches are made again if it is later than their base. */
  async #applyToOwnRow(name: string): Promise<boolean> {
    if (!this.has(name)) return true;
    const { queue, rows } = this.#context;
    const { base, incarnation } = queue.of(name)[0]!;
    const row = rows.get(name);
    if (!row || row.incarnation < incarnation || !isSameCluster(row, { cluster: rows.scopes.clusterOf(name) }))
      return this.#keepAsMade(name);
    if (row.incarnation === incarnation && (!row.state || covers(base, row.state))) return this.#keepAsMade(name);
    return this.#reapply(name, row.state && !rows.isFollowed(name) ? "remembered" : "followed");
  }

  async #applyAfterRead(name: string): Promise<boolean> {
    const store = this.#context.offline!.rows;
    const found = await store.lookUp([name]).catch(() => undefined);
    this.#reads.delete(name);
    const isRead = found && !found.damaged.some((key) => nameOf(key) === name);
    if (isRead) store.restore(found);
    const stored = isRead ? this.#applyToOwnRow(name) : true;
    this.#context.publish();
    return stored;
  }

  #reapply(name: string, origin: RowOrigin): Promise<boolean> {
    const edits = this.#context.queue.of(name);
    if (!this.#mayReapply(edits[0]!, origin)) return this.#keepAsMade(name);
    let added: Edit | undefined;
    try {
      added = remakeOnRecord(edits, this.#edits.savedSnapshotOf(name), origin, !!this.#context.offline);
    } catch {
      // The patches do not fit the record, and their caller can no longer be told. They are concurrent with it.
      return this.#keepAsMade(name);
    }
    const stored = this.#edits.replace(edits, added);
    if (added) this.#context.added(added, "early patches");
    return stored;
  }

  /** An old patch must not win over what others have written since. The clock only chooses a conflict, and orders nothing. */
  #mayReapply(first: Edit, origin: RowOrigin): boolean {
    // A time in the future is from before the clock was set back, so the patch can have any age.
    const ageMs = this.#context.environment.now() - (first.madeAt ?? first.order);
    if (Math.abs(ageMs) > EARLY_PATCH_MS) return false;
    if (!first.isOnShownRecord) return true;
    // The user has meant the record on the screen, and no later one of its name.
    return origin === "peer" && isSameDocument(first, this.#edits.savedSnapshotOf(first.name));
  }

  /** The patches become ordinary edits, as if they had been made offline. */
  #keepAsMade(name: string): Promise<boolean> {
    const { queue, rows } = this.#context;
    const early = queue.of(name).filter(({ earlyPatch }) => earlyPatch);
    if (areApplied(early, rows.get(name)?.state)) return this.#edits.replace(early);
    const stored = early.map((one) => {
      if (one.update!.length <= EMPTY_UPDATE.length) return this.#edits.replace([one]);
      return this.#edits.add({ ...one, id: `${one.id}+`, earlyPatch: undefined }, one);
    });
    if (queue.has(name)) this.#context.added(queue.of(name).at(-1)!, "early patches");
    return stored.at(-1)!;
  }
}
