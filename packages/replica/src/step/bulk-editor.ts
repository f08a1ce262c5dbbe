/**
 * Creates or changes many documents in one event, without a subscriber for each.
 *
 * Invariants
 * 1. It takes only an edit about which `subscribers.ts` would have nothing to decide: the document is in the state that
 *    the edit was made on, nothing has it open, and no rule, role or damage is involved. It declines the others, and
 *    changes nothing for them.
 * 2. An edit is staged, committed and published like that of a subscriber, and has the same token.
 * 3. The answer waits for no copies. The caller asks for those with `await-states`.
 */
import { DOCUMENT_BYTES_MAX, unlessInvalid } from "@yarrow/protocol";
import type { ClusterId, ProcessId } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import { storedBytes } from "../catalog/size-checks.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { AwaitedState } from "../copies/account.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { creationMarks } from "../document/fences/origins.ts";
import { absorbedUnchanged, appliesTo, contributionOf } from "../document/lattice/absorb.ts";
import type { Contribution } from "../document/lattice/contribution.ts";
import { checkName } from "../document/names/keys.ts";
import type { BulkOutcome, Effect } from "../effect.ts";
import type { BulkEdit, EditInBulk, MadeOn } from "../event.ts";
import { encodeToken } from "../lag/token.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import { endWrittenOver } from "../quarantine/lost-gate.ts";
import type { RoleRefusal } from "../roles.ts";
import type { WriteChecker } from "../rules/write-checker.ts";
import type { Store } from "../store.ts";
import type { Subscribers } from "./subscribers.ts";

export interface BulkEditorParts {
  readonly store: Store;
  readonly catalog: Catalog;
  readonly checker: WriteChecker;
  readonly isolation: Isolation;
  readonly subscribers: Subscribers;
  readonly processId: ProcessId;
  readonly clusterId: () => ClusterId | undefined;
  readonly refusal: (name: string) => RoleRefusal | undefined;
  readonly emit: (effect: Effect) => void;
  /** Schedules a task for after this batch's commit. */
  readonly later: (task: (now: number) => void) => void;
}

interface Taken {
  readonly change: StagedChange;
  readonly state: AwaitedState;
}

const DECLINED: BulkOutcome = { outcome: "declined" };

export class BulkEditor {
  readonly #parts: BulkEditorParts;

  constructor(parts: BulkEditorParts) {
    this.#parts = parts;
  }

  take({ request, edits }: EditInBulk, now: number): void {
    const { store, emit, later } = this.#parts;
    const offerAll = (): (Taken | undefined)[] => edits.map((edit) => this.#offer(edit, now));
    const taken = store.readTogether?.(offerAll) ?? offerAll();
    later(() => {
      const outcomes = taken.map((one) => (one === undefined ? DECLINED : this.#outcomeOf(one)));
      const states = taken.flatMap((one, index) => (outcomes[index]!.outcome === "committed" ? one!.state : []));
      emit({ type: "edited-in-bulk", request, outcomes, states });
    });
  }

  /** Returns undefined to decline the edit. */
  #offer(edit: BulkEdit, now: number): Taken | undefined {
    const { catalog, isolation } = this.#parts;
    const { name, madeOn } = edit;
    // Outside the guard, because invalid input must not quarantine the document.
    const scanned = this.#mayEdit(name) ? this.#validate(edit) : undefined;
    if (scanned === undefined) return undefined;
    let taken: Taken | undefined;
    isolation.guard(name, now, () => {
      const entry = catalog.transientEntry(name, now, madeOn);
      const contribution =
        madeOn === undefined ? this.#create(entry, edit, scanned) : this.#change(entry, edit, madeOn, scanned);
      if (contribution === undefined) return;
      taken = { change: catalog.staged(entry), state: { name, incarnation: entry.incarnation, contribution } };
    });
    return taken;
  }

  #mayEdit(name: string): boolean {
    const { checker, subscribers, clusterId, refusal } = this.#parts;
    if (clusterId() === undefined || refusal(name) !== undefined) return false;
    return !checker.covers(name) && !subscribers.isWatched(name) && !subscribers.watchers.has(name);
  }

  /** An update that passes is within the size limit of a new document too. */
  #validate({ name, update }: BulkEdit): ScannedUpdate | undefined {
    return unlessInvalid(() => {
      checkName(name);
      return this.#parts.catalog.scan(update, "local");
    });
  }

  #create(entry: Entry, { name, update, principal }: BulkEdit, scanned: ScannedUpdate): Contribution | undefined {
    const { catalog, processId } = this.#parts;
    const contribution = entry.isUnused ? absorbedUnchanged(scanned) : undefined;
    if (contribution === undefined) return undefined;
    const change = catalog.staged(entry);
    const marks = creationMarks({ processId }, name, 1, scanned);
    catalog.create(change, marks, { principal, source: "local", update }, contribution);
    publish(change, { principal, update });
    return contribution;
  }

  #change(entry: Entry, edit: BulkEdit, madeOn: MadeOn, scanned: ScannedUpdate): Contribution | undefined {
    const { catalog } = this.#parts;
    const { update, principal } = edit;
    const { incarnation, fingerprint } = madeOn;
    if (!entry.alive || entry.incarnation !== incarnation || entry.fingerprint !== fingerprint) return undefined;
    const contribution = contributionOf(scanned);
    if (catalog.quarantined.has(entry.name) || entry.isFenceLost || entry.isStale(contribution.clocks))
      return undefined;
    if (contribution.clocks.size === 0 && contribution.deletes.size === 0) return contribution;
    const change = catalog.staged(entry);
    if (entry.pending.length > 0 || storedBytes(entry, change).all + update.length > DOCUMENT_BYTES_MAX)
      return undefined;
    if (entry.deferred !== undefined && madeOn.overwritten !== undefined) {
      catalog.overwrite(change, { principal, source: "local", update }, contribution);
    } else {
      if (!appliesTo(entry.lattice.stateVector, scanned)) return undefined;
      const { own } = catalog.offer(change, scanned, principal, "local", "drop", { madeOn: fingerprint });
      if (own === undefined) return contribution;
    }
    publish(change, { principal, update, madeOn: fingerprint });
    endWrittenOver(catalog, change);
    return contribution;
  }

  /** Call it after the commit. */
  #outcomeOf({ change: { entry, failure }, state }: Taken): BulkOutcome {
    if (failure !== undefined) return { outcome: "failed", code: failure.code, detail: failure.message };
    // If a later event of this batch has deleted the document, the edit was never stored.
    if (entry.incarnation !== state.incarnation) return DECLINED;
    return { outcome: "committed", token: encodeToken({ clusterId: this.#parts.clusterId()!, ...state }) };
  }
}

function publish(change: StagedChange, segment: StagedChange["publish"][number]): void {
  change.publish.push(segment);
  change.isDirect = true;
  change.isLive = false;
}
