/**
 * Creates many documents in one event, without a subscriber for each.
 *
 * Invariants
 * 1. It takes only a write about which `subscribers.ts` would have nothing to decide: the name was never used, nothing
 *    has it open, and no rule, role or damage is involved. It declines the others, and changes nothing for them.
 * 2. A document is staged, committed, delivered and published like one that an edit has created, and has the same token.
 * 3. The answer waits for no copies. The caller asks for those with `await-states`.
 */
import { unlessInvalid } from "@yarrow/protocol";
import type { ClusterId, ProcessId } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { AwaitedState } from "../copies/account.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { creationMarks } from "../document/fences/origins.ts";
import { absorbedUnchanged } from "../document/lattice/absorb.ts";
import type { Contribution } from "../document/lattice/contribution.ts";
import { checkName } from "../document/names/keys.ts";
import type { Creation, Effect } from "../effect.ts";
import type { CreateDocuments, NewDocument } from "../event.ts";
import { encodeToken } from "../lag/token.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import type { RoleRefusal } from "../roles.ts";
import type { WriteChecker } from "../rules/write-checker.ts";
import type { Store } from "../store.ts";
import type { Subscribers } from "./subscribers.ts";

export interface CreatorParts {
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

/** A validated update that holds a whole document. */
interface Content {
  readonly scanned: ScannedUpdate;
  readonly contribution: Contribution;
}

interface Staged {
  readonly change: StagedChange;
  readonly state: AwaitedState;
  readonly token: Uint8Array;
}

const FIRST_INCARNATION = 1;
const DECLINED: Creation = { outcome: "declined" };

export class Creator {
  readonly #parts: CreatorParts;

  constructor(parts: CreatorParts) {
    this.#parts = parts;
  }

  take({ request, documents }: CreateDocuments, now: number): void {
    const { store, emit, later } = this.#parts;
    const offerAll = (): (Staged | undefined)[] => documents.map((document) => this.#offer(document, now));
    const staged = store.readTogether?.(offerAll) ?? offerAll();
    later(() => {
      const creations = staged.map(creationOf);
      const states = staged.flatMap((one, index) => (creations[index]!.outcome === "created" ? one!.state : []));
      emit({ type: "created", request, creations, states });
    });
  }

  /** Returns undefined to decline the document. */
  #offer(document: NewDocument, now: number): Staged | undefined {
    const { catalog, isolation } = this.#parts;
    const { name } = document;
    // Outside the guard, because invalid input must not quarantine the document.
    const content = this.#mayCreate(name) ? this.#validate(document) : undefined;
    if (content === undefined) return undefined;
    let staged: Staged | undefined;
    isolation.guard(name, now, () => {
      const entry = catalog.unusedEntry(name, now);
      if (entry !== undefined) staged = this.#stage(entry, document, content);
    });
    return staged;
  }

  #mayCreate(name: string): boolean {
    const { checker, subscribers, clusterId, refusal } = this.#parts;
    if (clusterId() === undefined || refusal(name) !== undefined) return false;
    return !checker.covers(name) && !subscribers.isWatched(name);
  }

  /** An update that passes is within the size limit of a document too. */
  #validate({ name, update }: NewDocument): Content | undefined {
    return unlessInvalid(() => {
      checkName(name);
      const scanned = this.#parts.catalog.scan(update, "local");
      const contribution = absorbedUnchanged(scanned);
      return contribution && { scanned, contribution };
    });
  }

  #stage(entry: Entry, { name, update, principal }: NewDocument, { scanned, contribution }: Content): Staged {
    const { catalog, processId, clusterId } = this.#parts;
    const incarnation = FIRST_INCARNATION;
    const change = catalog.staged(entry);
    const marks = creationMarks({ processId }, name, incarnation, scanned);
    catalog.create(change, marks, { principal, source: "local", update }, contribution);
    change.publish.push({ principal, update });
    change.created = true;
    change.isLive = false;
    const token = encodeToken({ clusterId: clusterId()!, name, incarnation, contribution });
    return { change, state: { name, incarnation, contribution }, token };
  }
}

/** Call it after the commit. */
function creationOf(staged: Staged | undefined): Creation {
  if (staged === undefined) return DECLINED;
  const { entry, failure } = staged.change;
  if (failure !== undefined) return { outcome: "failed", code: failure.code, detail: failure.message };
  // If a later event of this batch has deleted the document, the write was never stored.
  return entry.incarnation === FIRST_INCARNATION ? { outcome: "created", token: staged.token } : DECLINED;
}
