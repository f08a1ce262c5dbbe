/**
 * Merges a document's replicated state that was exported from another cluster: its incarnation, fence and content.
 *
 * Invariants
 * 1. The result is what replication would produce, and it is published as a change made on this replica.
 * 2. Two clusters may use one name for unrelated documents, and comparing their incarnations would then discard one of
 *    them. Unless forced, such an import is rejected and changes nothing.
 */
import { assert, DOCUMENT_BYTES_MAX, isAlive, lastErasure, YarrowError } from "@yarrow/protocol";
import type { ProcessId } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import { HAD_NOTHING, stateToBroadcast } from "../catalog/late-updates.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { Confirmations } from "../copies/confirmations.ts";
import type { CopyRequests } from "../copies/copies.ts";
import { absorbedByEmpty } from "../document/lattice/absorb.ts";
import { Contribution } from "../document/lattice/contribution.ts";
import { isRowMark, reusedMark, seenMarks } from "../document/fences/fence-marks.ts";
import { creationMarks, isOriginMark } from "../document/fences/origins.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { showCommonHistory } from "../document/edits/seed.ts";
import type { Copies, Effect } from "../effect.ts";
import type { ImportState } from "../event.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import type { RoleRefusal } from "../roles.ts";
import { stageRecords } from "./deleter.ts";
import type { Replication } from "./replication.ts";
import type { WriteChecker } from "../rules/write-checker.ts";

export interface ImporterParts {
  readonly catalog: Catalog;
  readonly checker: WriteChecker;
  readonly replication: Replication;
  readonly isolation: Isolation;
  readonly copies: CopyRequests;
  readonly confirmations: Confirmations;
  readonly processId: ProcessId;
  readonly joining: () => boolean;
  readonly refusal: (name?: string) => RoleRefusal | undefined;
  readonly emit: (effect: Effect) => void;
  /** Schedules a task for after this batch's commit. */
  readonly later: (task: (now: number) => void) => void;
}

type Failure = NonNullable<Copies["failure"]>;

/** A validated update that holds a whole document. */
interface Content {
  readonly scanned: ScannedUpdate;
  readonly contribution: Contribution;
}

export class Importer {
  readonly #parts: ImporterParts;

  constructor(parts: ImporterParts) {
    this.#parts = parts;
  }

  take(event: ImportState, now: number): void {
    const { isolation, joining, refusal } = this.#parts;
    const refused = joining() ? JOINING : refusal(event.by === "peer" ? undefined : event.name);
    if (refused !== undefined) return this.#fail(event, refused);
    let content: Content | undefined;
    try {
      // Outside the guard, because invalid input must not quarantine the document.
      content = isAlive(event.incarnation) ? this.#scan(event.update) : undefined;
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      return this.#fail(event, { code: error.code, detail: error.message });
    }
    if (isolation.guard(event.name, now, () => this.#stage(event, content, now))) return;
    const detail = isolation.closed(event.name, now)?.detail ?? "internal error";
    this.#fail(event, { code: "YARROW_DOCUMENT_QUARANTINED", detail });
  }

  #scan(update: Uint8Array): Content {
    const scanned = this.#parts.catalog.scan(update, "document");
    const { isWhole, contribution } = absorbedByEmpty(scanned);
    if (isWhole) return { scanned, contribution };
    throw new YarrowError("YARROW_UPDATE_INVALID", "the update is not a whole document: it depends on other updates");
  }

  #stage(event: ImportState, content: Content | undefined, now: number): void {
    const { catalog, replication, later } = this.#parts;
    assert(event.incarnation > 0, "an imported document has existed");
    const entry = catalog.entry(event.name, now);
    const contribution = content?.contribution ?? new Contribution();
    const refused =
      entry.refusalOf(event.expects) ??
      refusalOf(event, entry, contribution) ??
      this.#check(event, entry, content, now);
    if (refused !== undefined) return this.#fail(event, refused);
    if (event.records !== undefined)
      stageRecords(catalog, event.records, seenMarks(event.incarnation, contribution.clocks), now);
    const staged = catalog.staged(entry);
    const wasAlive = entry.alive;
    let changed = replication.meet(staged, { ...event, fence: this.#fenceOf(event, entry, content) });
    if (wasAlive && !isReservedName(entry.name)) staged.movedBy(event.by);
    catalog.joinFence(staged, reusedMarks(entry, contribution));
    // Like a difference from another peer, it may repeat the whole document and contain text that is already deleted.
    const offered = content && catalog.offer(staged, content.scanned, "", "repair", "keep", {}, { had: HAD_NOTHING });
    if (offered !== undefined && offered.outcome !== "known") {
      const state = stateToBroadcast(entry, contribution.deletes);
      staged.publish.push({ principal: "", update: event.update, state });
      changed = true;
    }
    if (changed) staged.imported = staged.announce = true;
    const failure = event.waiting && this.#offerWaiting(staged, event.waiting);
    later((then) => (failure ? this.#fail(event, failure) : this.#committed(event, staged, contribution, then)));
  }

  /** To a rule, a later incarnation is the deletion of the present document, and then a new one. */
  #check(event: ImportState, entry: Entry, content: Content | undefined, now: number): Failure | undefined {
    const { catalog, checker } = this.#parts;
    const { by, incarnation } = event;
    if (by === "peer" || !checker.covers(entry.name)) return undefined;
    assert(event.waiting === undefined, "nothing of a user's import becomes pending");
    const staged = catalog.staged(entry);
    const isNew = incarnation > entry.incarnation;
    const deletes = isNew && entry.alive && lastErasure(incarnation) < entry.incarnation;
    const refusal = deletes ? checker.check(staged, { by, update: undefined }, now).refusal : undefined;
    return refusal ?? (content && checker.check(staged, { by, update: content.scanned, isNew }, now).refusal);
  }

  /** Only a rename, which comes with records, continues a document. Any other import may be a template. */
  #fenceOf(event: ImportState, entry: Entry, content?: Content): readonly number[] {
    const { name, incarnation, fence, records, isLoaded } = event;
    if (records?.length) return fence;
    const creates = content !== undefined && incarnation > entry.incarnation;
    const marks = creates ? creationMarks(this.#parts, name, incarnation, content.scanned, isLoaded) : [];
    return [...fence.filter((id) => !isOriginMark(id)), ...marks];
  }

  #offerWaiting(staged: StagedChange, update: Uint8Array): Failure | undefined {
    const { catalog } = this.#parts;
    try {
      if (catalog.offer(staged, catalog.scan(update, "repair"), "", "repair").outcome === "known") return undefined;
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
      return { code: error.code, detail: error.message };
    }
    staged.publish.push({ principal: "", update });
    staged.imported = true;
    return undefined;
  }

  #committed(event: ImportState, { failure }: StagedChange, contribution: Contribution, now: number): void {
    if (failure !== undefined) return this.#fail(event, { code: failure.code, detail: failure.message });
    const { request, name, incarnation, copies, timeoutMs } = event;
    const state = { name, incarnation, contribution };
    if (copies === undefined) this.#parts.confirmations.awaitStates({ request, states: [state], timeoutMs }, now);
    else this.#parts.copies.start({ request, copies, timeoutMs }, state, now, () => {});
  }

  #fail({ request }: ImportState, failure: Failure): void {
    this.#parts.emit({ type: "copies", request, reached: [], failure });
  }
}

const JOINING: Failure = { code: "YARROW_CLUSTER_UNDECIDED", detail: "this peer has not joined its cluster yet" };

function refusalOf(event: ImportState, entry: Entry, contribution: Contribution): Failure | undefined {
  const { incarnation } = event;
  const loss = event.force ? undefined : lossOf(event, entry);
  if (loss !== undefined && !areRelated(event, entry, contribution)) {
    return { code: "YARROW_DOCUMENT_EXISTS", detail: `an unrelated document has used this name here, and ${loss}` };
  }
  if (incarnation < entry.incarnation) {
    return { code: "YARROW_DOCUMENT_DELETED", detail: "it has been deleted here since" };
  }
  // The size limit for edits would count a repeated import twice. This one stops once a document is over it.
  if (event.isStored === true) return undefined;
  const bytes = (entry.row?.headBytes ?? 0) + (entry.row?.tailBytes ?? 0);
  if (incarnation === entry.incarnation && bytes > DOCUMENT_BYTES_MAX && !entry.lattice.covers(contribution)) {
    return { code: "YARROW_DOCUMENT_TOO_LARGE", detail: `it has ${bytes} bytes; the limit is ${DOCUMENT_BYTES_MAX}` };
  }
  return undefined;
}

/** Unlike an edit, an import passes the fence. What is known about a fenced client need not apply to its new content. */
function reusedMarks({ name, incarnation, fence, lattice }: Entry, { clocks }: Contribution): number[] {
  if (fence.size === 0 || isReservedName(name)) return [];
  const reused = [...clocks.keys()].filter((client) => fence.has(client) && !lattice.stateVector.has(client));
  return reused.map((client) => reusedMark(incarnation, client));
}

/** Describes what merging would discard. Undefined if both sides keep everything. */
function lossOf({ incarnation }: ImportState, entry: Entry): string | undefined {
  if (incarnation < entry.incarnation) {
    return isAlive(incarnation) ? "its deletion would discard the imported content" : undefined;
  }
  if (incarnation > entry.incarnation && entry.alive) return "the import would delete it";
  const hasHistory = entry.incarnation > lastErasure(entry.incarnation);
  return hasHistory && lastErasure(incarnation) > entry.incarnation ? "the import would erase its history" : undefined;
}

/**
 * Client ids are random, so one that wrote to both documents shows a common history. The ids of seeds and containers
 * are derived, so they suffice only if the side that loses has no other writer.
 */
function areRelated({ incarnation, fence }: ImportState, entry: Entry, { clocks }: Contribution): boolean {
  const theirs = new Set([...fence, ...clocks.keys()]);
  const ours = new Set([...entry.fence, ...entry.lattice.clientIds()]);
  const [loser, winner] = incarnation < entry.incarnation ? [theirs, ours] : [ours, theirs];
  const writers = [...loser].filter((id) => !isOriginMark(id) && !isRowMark(id));
  const shared = writers.filter((client) => winner.has(client));
  return shared.length === writers.length || showCommonHistory(shared);
}
