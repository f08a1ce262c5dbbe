/**
 * The periodic archive audit of a running peer: records the objects that the peer writes in manifests, finds missing
 * objects, and tracks their repair.
 *
 * Invariants
 * 1. A loss is recorded in a manifest before anything hides it. Until a peer has compared all of its documents with the
 *    archive and uploaded the difference (a backfill), `verify` and `restore` report it.
 * 2. Only a backfill that began after the loss was found counts as its repair.
 * 3. A manifest is deleted only after the one that includes it has been written.
 * 4. A merged object stays retired for a while after its deletion. Another peer may have listed it just before, and be
 *    about to name it in a base or a manifest. Without the retirement, that name would count as a loss.
 */
import type { ClusterId } from "@yarrow/protocol";
import { performance } from "../base/time/performance.ts";
import { encodeObject } from "./archive-object.ts";
import { listKeys } from "./contents.ts";
import { takeInventory } from "./find-missing.ts";
import type { Inventory, MissingObject } from "./find-missing.ts";
import { MERGED_AFTER_MS, REPLACED_KEPT_MS } from "./keys.ts";
import type { KeyMaker } from "./keys.ts";
import { joinGaps, listManifests, writeManifest } from "./manifest.ts";
import type { Manifest, Manifests } from "./manifest.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

/** Time between audits while the peer writes objects, and while it is idle. Lower: more requests. */
const BUSY_AUDIT_MS = 2 * 60_000;
const IDLE_AUDIT_MS = 15 * 60_000;
/** How often an audit reads every base, and rewrites an unchanged manifest so that lifecycle rules leave it alone. */
const FULL_AUDIT_MS = 6 * 3_600_000;
/**
 * New objects are recorded at once, limited by a token bucket: a burst of this many manifests, then one per interval.
 * Higher interval: fewer requests, but after a crash more of the newest objects are unrecorded until the next audit.
 */
const RECORD_BURST = 10;
const RECORD_INTERVAL_MS = 30_000;

/**
 * How long an object stays retired after nothing lists or names it any more (invariant 4). Work that is slower than this
 * must look at the archive again before it names objects. Higher: larger manifests.
 */
const RETIRED_KEPT_MS = 5 * 60_000;

/** The number of new objects that are remembered until the next audit. */
const UNSEEN_MAX = 1_000;

export interface AuditParts {
  readonly storage: ObjectStore;
  readonly keys: KeyMaker;
  readonly clusterId: ClusterId;
  /** The current time in ms since the Unix epoch, and no earlier than the last change in the peer's log. */
  readonly now: () => number;
}

/** The performance clock stops while the machine is suspended, and the wall clock may be set back, so an age needs both. */
interface Moment {
  readonly steadyMs: number;
  readonly wallMs: number;
}

/** Times in this class are on the performance clock, except moments and those that come from `now`. */
export class Audit {
  readonly #parts: AuditParts;
  /** Objects that this peer wrote and no manifest names yet, with the time of writing. */
  readonly #unrecorded = new Map<string, Moment>();
  /** Objects that this peer wrote and no audit has seen yet, with the time of writing. */
  readonly #unseen = new Map<string, Moment>();
  /** Retired objects that nothing listed or named at the last audit, with the time at which an audit first found that. */
  #unnamedSinceMs: ReadonlyMap<string, number> = new Map();
  /** The objects of the latest state at the last audit. Undefined if only the next audit can tell. */
  #needed: readonly string[] | undefined;
  #auditedAt = -Infinity;
  #fullyAuditedAt = -Infinity;
  #isBusy = false;
  /** When the token bucket will be full again. */
  #bucketFullAt = 0;

  constructor(parts: AuditParts) {
    this.#parts = parts;
  }

  get isDue(): boolean {
    return performance.now() - this.#auditedAt >= (this.#isBusy ? BUSY_AUDIT_MS : IDLE_AUDIT_MS);
  }

  get isRecordDue(): boolean {
    return this.#unrecorded.size > 0 && this.#bucketFullAt - performance.now() < RECORD_BURST * RECORD_INTERVAL_MS;
  }

  written(key: string): void {
    const writtenAt = { steadyMs: performance.now(), wallMs: Date.now() };
    this.#unrecorded.set(key, writtenAt);
    this.#unseen.set(key, writtenAt);
    // Audits may fail for days while uploads succeed.
    if (this.#unseen.size > UNSEEN_MAX) {
      this.#unseen.delete(this.#unseen.keys().next().value!);
      this.#needed = undefined;
    }
    this.#isBusy = true;
  }

  /** Writes a manifest of the objects written since the last one. */
  async record(signal: AbortSignal): Promise<void> {
    const keys = [...this.#unrecorded.keys()];
    // An older object may have been merged and forgotten by now. The next audit finds it in the listing if not.
    const objects = keys.filter((key) => ageMs(this.#unrecorded.get(key)!) < MERGED_AFTER_MS);
    if (objects.length > 0) await writeManifest(this.#parts.storage, this.#parts.keys, { objects }, signal);
    for (const key of keys) this.#unrecorded.delete(key);
    this.#bucketFullAt = Math.max(this.#bucketFullAt, performance.now()) + RECORD_INTERVAL_MS;
  }

  /**
   * Whether the archive still has the objects that the last audit found and those written since. It takes one round trip,
   * for a peer that has seconds left. Maintenance removes objects too, so only an audit can explain the answer false.
   */
  async isUnchanged(signal: AbortSignal): Promise<boolean> {
    if (this.#needed === undefined) return false;
    const expected = [...this.#needed, ...this.#unseen.keys()];
    const prefixes = ["manifest/", "log/", "base/", "piece/"];
    const listings = await Promise.all(prefixes.map((prefix) => listKeys(this.#parts.storage, prefix, signal)));
    const listed = new Set(listings.flat());
    return listings[0]!.length > 0 && expected.every((key) => listed.has(key));
  }

  /**
   * Audits the archive. `repaired` names lost objects that a backfill has made up for. Resolves to the missing objects;
   * those whose `untilMs` is Infinity need a backfill. Errors: those of {@link takeInventory}.
   */
  async run(repaired: ReadonlySet<string>, signal: AbortSignal): Promise<readonly MissingObject[]> {
    const { storage, keys, clusterId, now } = this.#parts;
    const startedAt = performance.now();
    const startedMs = now();
    if (this.#unrecorded.size > 0) await this.record(signal);
    const allBases = startedAt - this.#fullyAuditedAt >= FULL_AUDIT_MS;
    const inventory = await this.#takeInventory(allBases, signal);
    const { manifests, missing } = inventory;
    const forgotten = this.#forgetRetired(inventory, startedMs);
    const next = nextManifest(inventory, repaired, forgotten, now());
    // An overtaken audit records only its findings. The objects that it has listed may be merged and forgotten by now.
    const isOvertaken = await this.#isOvertaken(manifests, startedMs, signal);
    const manifest = isOvertaken ? { ...next, objects: [], replaces: [] } : { ...next, clusterId };
    const isCurrent =
      manifests.clusterId !== undefined &&
      manifests.replaces.length === 1 &&
      now() - manifests.writtenMs < FULL_AUDIT_MS &&
      (["objects", "retired", "lost", "gaps"] as const).every(
        (part) => JSON.stringify(next[part]) === JSON.stringify(manifests[part]),
      );
    if (!isCurrent) await writeManifest(storage, keys, manifest, signal);
    // An empty object in place of each lost piece makes its bases readable again, which the backfill needs.
    for (const { key } of missing) {
      if (key.startsWith("piece/") && (await storage.get(key, { from: 0, to: 1 }, signal)) === undefined) {
        await storage.put(key, encodeObject([]), signal);
      }
    }
    // Credentials may lack the right to delete. That costs only space, and maintenance reports it.
    if (!isCurrent) await storage.remove(manifest.replaces, signal).catch(() => undefined);
    this.#needed = [...next.objects, ...inventory.pieces];
    this.#auditedAt = startedAt;
    if (allBases) this.#fullyAuditedAt = startedAt;
    this.#isBusy = this.#unrecorded.size > 0;
    return missing.filter(({ key }) => !repaired.has(key));
  }

  /** Whether this audit is slow, and another has replaced manifests that it has read. */
  async #isOvertaken({ replaces }: Manifests, startedMs: number, signal: AbortSignal): Promise<boolean> {
    if (this.#parts.now() - startedMs < RETIRED_KEPT_MS) return false;
    const listed = new Set(await listManifests(this.#parts.storage, signal));
    return replaces.some((key) => !listed.has(key));
  }

  /** Returns the retired objects that the next manifest leaves out (invariant 4). */
  #forgetRetired({ manifests, contents, held }: Inventory, startedMs: number): Set<string> {
    const listed = [...contents.bases, ...contents.log].map(({ key }) => key);
    const named = new Set([...listed, ...held, ...manifests.objects, ...manifests.lost.map(({ key }) => key)]);
    const unnamed = manifests.retired.filter((key) => !named.has(key));
    const nowMs = this.#parts.now();
    const sinceMs = new Map(unnamed.map((key) => [key, this.#unnamedSinceMs.get(key) ?? nowMs]));
    this.#unnamedSinceMs = sinceMs;
    return new Set(unnamed.filter((key) => startedMs - sinceMs.get(key)! >= RETIRED_KEPT_MS));
  }

  /** New objects can be lost together with their manifest, as when the store's own disk was away. They are named again. */
  async #takeInventory(allBases: boolean, signal: AbortSignal): Promise<Inventory> {
    const { storage, keys } = this.#parts;
    const isNew = (writtenAt: Moment): boolean => ageMs(writtenAt) < REPLACED_KEPT_MS;
    const unseen = [...this.#unseen];
    const inventory = await takeInventory(storage, { allBases, signal });
    const named = new Set([...inventory.contents.log.map(({ key }) => key), ...inventory.manifests.objects]);
    const objects = unseen.filter(([key, writtenAt]) => isNew(writtenAt) && !named.has(key)).map(([key]) => key);
    if (objects.length > 0) await writeManifest(storage, keys, { objects }, signal);
    this.#needed = undefined;
    for (const [key] of unseen) this.#unseen.delete(key);
    return objects.length === 0 ? inventory : takeInventory(storage, { allBases, signal });
  }
}

function ageMs({ steadyMs, wallMs }: Moment): number {
  return Math.max(performance.now() - steadyMs, Date.now() - wallMs);
}

function nextManifest(
  { manifests, contents, held, missing }: Inventory,
  repaired: ReadonlySet<string>,
  forgotten: ReadonlySet<string>,
  nowMs: number,
): Manifest {
  const isSettled = ({ key, untilMs }: MissingObject): boolean => untilMs !== Infinity || repaired.has(key);
  const settled = missing.filter(isSettled);
  const lost = missing.filter((one) => !isSettled(one)).map(({ key, fromMs }) => ({ key, fromMs }));
  const listed = [...contents.bases, ...contents.log].map(({ key }) => key);
  const stillRetired = manifests.retired.filter((key) => !forgotten.has(key));
  const retired = new Set([...stillRetired, ...settled.map(({ key }) => key)]);
  for (const { key } of lost) retired.delete(key);
  const gaps = settled.map(({ fromMs, untilMs }) => ({ fromMs, untilMs: untilMs === Infinity ? nowMs : untilMs }));
  return {
    objects: listed.filter((key) => !held.has(key) && !retired.has(key)),
    retired: [...retired],
    lost,
    gaps: joinGaps([...manifests.gaps, ...gaps]).filter(({ untilMs }) => untilMs > (contents.sinceMs ?? 0)),
    replaces: manifests.replaces,
  };
}
