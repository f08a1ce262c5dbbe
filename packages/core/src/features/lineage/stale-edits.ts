/**
 * Saves the edits that a tab hands over after its document was deleted or renamed (`sessions/hand-over.ts`). They go to
 * the new name as an ordinary edit if the user and the rules allow that, and otherwise become a kept version.
 *
 * 1. Nothing is stored for an erased document, or if it is not certain to which document the edits belong.
 * 2. Handing over the same state again, on any peer, changes nothing.
 * 3. A kept version lacks the content that a merge on the device has hidden, so that is recorded as conflicts.
 */
import { YarrowError, lastDeletion } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { encodeStateVector, endingOf, scanUpdate, wasMoved } from "@yarrow/replica";
import type { AuthorRecorder } from "../authors/index.ts";
import { MINUTE_MS } from "../authors/index.ts";
import { COPIES_TIMEOUT_MS } from "../../base/limits.ts";
import { fenceOf } from "../../companions/records.ts";
import type { ClockRange } from "../../companions/stored-version.ts";
import { EMPTY_STATE } from "../../documents/writer.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { StaleEditsPort, StaleWriter, Verdict } from "../../sessions/hand-over.ts";
import { LineageReader } from "./destinations.ts";
import type { Finisher } from "./finisher.ts";
import { isKept, keptWrites } from "./keep.ts";
import { endedIncarnations, renamedBeforeErasure, seenClocks } from "./match-copy.ts";
import type { TASKS } from "./plan.ts";
import type { Forward, StalePlan } from "./plan-stale-edits.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { incarnationOf } from "../../documents/reader.ts";

/** Bytes of hand-overs that are being saved. Further tabs are told to try again. */
const STALE_BYTES_MAX = 64 * 1024 * 1024;
/** Plans for one hand-over, if the document keeps being renamed. The tab is then told to try again. */
const ATTEMPTS_MAX = 5;

export interface KeptHandOver {
  readonly incarnation: number;
  readonly update: Uint8Array;
  readonly user: string;
  /** The content that the document's end had not seen. */
  readonly unseen: readonly ClockRange[];
}

export interface StaleEditsParts extends Pick<
  Kernel,
  "store" | "writer" | "tasks" | "names" | "handles" | "replica" | "clock" | "assertOpen" | "log"
> {
  readonly finisher: Finisher;
  readonly authors: AuthorRecorder;
  readonly recordHidden: (name: string, handOver: KeptHandOver) => Promise<void>;
}

/** `moved`: the document was renamed or deleted again. */
type Forwarded = "saved" | "refused" | "moved";

export class StaleEdits implements StaleEditsPort {
  readonly #parts: StaleEditsParts;
  readonly #run: RunTask<typeof TASKS>;
  #bytes = 0;

  constructor(parts: StaleEditsParts) {
    this.#parts = parts;
    this.#run = parts.tasks.of("lineage");
  }

  lagsBehind(name: string, incarnation: Incarnation): boolean {
    const { store, replica, clock } = this.#parts;
    const ended = lastDeletion(incarnation);
    try {
      return ended > 0 && incarnationOf(store, name) < ended && replica.mayLag(clock());
    } catch {
      // The engine reports a store that fails. The client tries another peer meanwhile.
      return true;
    }
  }

  async seen(name: string): Promise<Uint8Array | "erased" | "refused"> {
    const { store, handles, assertOpen } = this.#parts;
    await store.syncs.synced();
    assertOpen();
    const { fence, current, last } = this.#read(name);
    if (last === undefined && renamedBeforeErasure(new LineageReader(store), name, current).length === 0)
      return "erased";
    return handles.refusal() === undefined ? encodeStateVector(seenClocks(fence, last ?? 0)) : "refused";
  }

  async isLacking(name: string, update: Uint8Array): Promise<boolean> {
    const { fence, last } = this.#read(name);
    scanUpdate(update);
    // As on a disconnected peer, deletions from a deleted document are not worth a version, unless it has moved.
    if (last === undefined || (endingOf(fence, last) === "deleted" && !wasMoved(fence, last))) return false;
    return this.#counting(update, () => this.#run("lacksStaleEdits", name, update));
  }

  take(writer: StaleWriter, update: Uint8Array): Promise<Verdict> | undefined {
    const { sections } = scanUpdate(update);
    const { fence } = this.#read(writer.name);
    if (!sections.some(({ client, start }) => start === 0 && fence.has(client))) return undefined;
    return this.#counting(update, () => this.#save(writer, update));
  }

  #read(name: string): { fence: ReadonlySet<number>; current: Incarnation; last: Incarnation | undefined } {
    const { store } = this.#parts;
    const row = store.syncs.peek(() => store.readDocument(name));
    const current = row?.incarnation ?? 0;
    return { fence: fenceOf(row), current, last: endedIncarnations(current)[0] };
  }

  async #counting<Result>({ length }: Uint8Array, work: () => Promise<Result>): Promise<Result> {
    if (this.#bytes + length > STALE_BYTES_MAX) throw new YarrowError("YARROW_TIMEOUT", "too many hand-overs at once");
    this.#bytes += length;
    try {
      return await work();
    } finally {
      this.#bytes -= length;
    }
  }

  async #save(stale: StaleWriter, update: Uint8Array, attempt = 1): Promise<Verdict> {
    // This peer may have acknowledged most of the state, and then forwards or keeps that part by itself.
    await this.#parts.finisher.settle([stale.name]);
    const { user, client, clients, wasSynced } = stale;
    const plan = await this.#run("planStaleEdits", stale.name, update, { user, client, clients, wasSynced });
    if (typeof plan === "string") return plan;
    const outcomes: Forwarded[] = [];
    for (const forward of plan.forwards) outcomes.push(await this.#forward(stale, forward));
    if (outcomes.includes("moved")) return attempt < ATTEMPTS_MAX ? this.#save(stale, update, attempt + 1) : "later";
    if (!outcomes.includes("refused") && !plan.mustKeep) return "saved";
    if (plan.kept === undefined || !(await stale.mayWrite(stale.name))) return "refused";
    const verdict = await this.#keep(stale, plan.kept);
    if (verdict !== "saved") return verdict;
    const { place, unseen = [] } = plan.kept;
    return this.#recordHidden(place.name, { incarnation: place.incarnation, update, user, unseen });
  }

  /** The device keeps its state unless all of it is stored. */
  async #recordHidden(name: string, handOver: KeptHandOver): Promise<Verdict> {
    try {
      await this.#parts.recordHidden(name, handOver);
      return "saved";
    } catch (error) {
      if (error instanceof YarrowError && error.code === "YARROW_PEER_BUSY") return "later";
      if (error instanceof YarrowError && error.code === "YARROW_VERSION_LIMIT") return "refused";
      throw error;
    }
  }

  async #forward(stale: StaleWriter, { name, incarnation, update, whole }: Forward): Promise<Forwarded> {
    const { writer, names } = this.#parts;
    const access = names.has(name) && (await stale.mayWrite(name));
    if (access === false) return "refused";
    const by = { user: stale.user, access };
    const sender = { client: stale.client, clients: stale.clients, isSync: true };
    const edit = { update, incarnation, stateVector: EMPTY_STATE, sender };
    try {
      const { state } = await writer.submit(name, edit, { by, principal: stale.user, timeoutMs: COPIES_TIMEOUT_MS });
      if (state === "saved") return state;
      // The document may be back under a name whose fence has one of the tab's writers. A merge passes the fence.
      const { outcome } = await writer.merge({ name, incarnation, update: whole }, { by });
      return outcome === "merged" ? "saved" : "moved";
    } catch (error) {
      if (error instanceof WriteRefusedError) return "refused";
      if (error instanceof YarrowError && error.code === "YARROW_DOCUMENT_TOO_LARGE") return "refused";
      throw error;
    }
  }

  async #keep(stale: StaleWriter, kept: NonNullable<StalePlan["kept"]>): Promise<Verdict> {
    const { store, writer, authors, assertOpen, log } = this.#parts;
    const { user } = stale;
    const { place, id, unseen } = kept;
    await store.syncs.synced();
    assertOpen();
    if (isKept(store, place, id)) return "saved";
    const writes = keptWrites(store, place, { ...kept, by: user || undefined });
    if (writes === undefined) {
      const message =
        "could not keep the edits of a stale tab, because the document has reached the limit for versions";
      log({ level: "warn", message, fields: { name: place.name, user } });
      return "refused";
    }
    await Promise.all(writes.map((write) => writer.merge(write, { by: "peer" }, place.name)));
    const [minute, scope] = [Math.floor(Date.now() / MINUTE_MS), String(place.incarnation)];
    const attributions = (unseen ?? [])
      .filter(([client, from, to]) => from < to && (client === stale.client || stale.clients?.includes(client)))
      .map(([client, from, to]) => ({ client, from, to, minute, user, scope }));
    if (authors.isEnabled && user !== "" && attributions.length > 0) await authors.write({ ...place, attributions });
    return "saved";
  }
}
