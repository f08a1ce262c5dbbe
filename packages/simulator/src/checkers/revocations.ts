/**
 * Checks that a disk which receives a write already has the revocations that the accepting peer had. A client can carry
 * one write to several peers, and then any of those acceptances counts. Damaged revocation documents are exempt.
 */
import type { SessionEffect } from "@yarrow/relay";
import { REVOCATIONS_PREFIX, scanUpdate } from "@yarrow/replica";
import type { Effect } from "@yarrow/replica";
import type { Disk } from "../disk.ts";
import type { SimulatedPeer } from "../peer.ts";
import type { Witness } from "../witness.ts";
import { violated } from "../witness.ts";

/** The clocks of each revocation document on a disk. */
type Stored = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** A peer has accepted these clocks from a client. */
interface Acceptance {
  readonly start: number;
  readonly end: number;
  readonly revocations: Stored;
}

export class Revocations implements Witness {
  /** By the client that wrote the clocks. */
  readonly #accepted = new Map<number, Acceptance[]>();
  readonly #stored = new WeakMap<Disk, Stored>();
  readonly #damaged = new Set<string>();

  /** It must run before `Origins`, which advances `seenSequence`. */
  written(peer: SimulatedPeer, names: readonly string[]): void {
    const { disk } = peer;
    const { store } = disk;
    if (names.some(isRevocations)) this.#stored.delete(disk);
    for (const { name, segments = [] } of store.readChanges(disk.seenSequence, Number.MAX_SAFE_INTEGER)) {
      if (isRevocations(name)) continue;
      for (const { source, update } of segments) {
        if (source === "local") this.#accept(disk, update);
        else this.#check(peer, name, update);
      }
    }
    for (const row of names.flatMap((name) => store.readDocument(name) ?? [])) {
      for (const { segment } of store.readPending(row.id))
        if (segment?.source === "local") this.#accept(disk, segment.update);
    }
  }

  stepped({ place }: SimulatedPeer, effects: readonly (Effect | SessionEffect)[]): void {
    let delivered: string | undefined;
    for (const effect of effects) {
      if (effect.type === "deliver" && !isRevocations(effect.name)) delivered = effect.name;
      if (delivered === undefined || effect.type !== "observe") continue;
      if (effect.fact.kind === "reserved-changed" && isRevocations(effect.fact.name))
        violated("revocations", `${place} delivered ${delivered} before it reported a revocation of the same step`);
    }
  }

  lost({ disk }: SimulatedPeer): void {
    this.#stored.delete(disk);
    for (const name of disk.spoiled) this.#damaged.add(name);
  }

  #accept(disk: Disk, update: Uint8Array): void {
    for (const { client, start, end } of scanUpdate(update).sections) {
      this.#accepted.getOrInsert(client, []).push({ start, end, revocations: this.#storedOn(disk) });
    }
  }

  #check({ disk, place }: SimulatedPeer, name: string, update: Uint8Array): void {
    const stored = this.#storedOn(disk);
    for (const { client, end } of scanUpdate(update).sections) {
      const accepted = this.#accepted.get(client)?.filter((one) => one.start < end && end <= one.end) ?? [];
      // No peer has accepted the edits of a malicious member from a client.
      if (accepted.length === 0 || accepted.some(({ revocations }) => this.#covers(stored, revocations))) continue;
      violated(
        "revocations",
        `${place} has clock ${end} of client ${client} in ${name}, but not an earlier revocation`,
      );
    }
  }

  #covers(stored: Stored, required: Stored): boolean {
    for (const [name, clocks] of required) {
      if (this.#damaged.has(name)) continue;
      for (const [client, clock] of clocks) if ((stored.get(name)?.get(client) ?? 0) < clock) return false;
    }
    return true;
  }

  #storedOn(disk: Disk): Stored {
    return this.#stored.getOrInsertComputed(disk, () => {
      const rows = disk.store.listDocuments({
        prefix: REVOCATIONS_PREFIX,
        limit: Number.MAX_SAFE_INTEGER,
        include: "alive",
      });
      return new Map(rows.map(({ name }) => [name, new Map(disk.inspector.document(name)?.clocks)]));
    });
  }
}

function isRevocations(name: string): boolean {
  return name.startsWith(REVOCATIONS_PREFIX);
}
