/**
 * Imports one state of a move; see `moved-parts.ts`. The document becomes the next incarnation of the target, and keeps
 * its Yjs ids and origins, as in a rename.
 *
 * 1. A living target accepts only the move that has created it, which a record says. Shared Yjs ids would not do: equal
 *    records have them, and two opposite moves would each delete the other's target.
 * 2. The caller deletes the source afterwards, so a state that does not reach a living target is an error.
 */
import { ERASURE_STEP, isAlive, lastErasure, writtenIncarnation, YarrowError } from "@yarrow/protocol";
import { MERGED_LIMITS, loadDoc, originMark, originsOf, scanUpdate } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import type * as Y from "yjs";
import type { DocumentState, ImportStateOptions, ImportStateResult } from "../../api/transfer.ts";
import { addEntries, entriesIn, isEmpty, missingEntries } from "../../companions/conflict-ledger.ts";
import { readLedgers, removeEntries } from "../../companions/conflict-ledger.ts";
import type { Entries, LedgerPlace } from "../../companions/conflict-ledger.ts";
import { fenceOf, keptRecord, movedRecord } from "../../companions/records.ts";
import { decodeDescription, encodeValue, isVersionId, versionNames } from "../../companions/stored-version.ts";
import type { Acting } from "../../documents/actor.ts";
import { checkState } from "../../documents/checked-updates.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { deletedMeanwhile } from "../../documents/writer.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { ledgerName, missingIn } from "../authors/index.ts";
import type { Attribution } from "../authors/index.ts";
import { carriedDescription, movedFileName } from "../lineage/index.ts";
import { removalOf } from "../versions/index.ts";
import { FIRST, REMOVED, authorsIn, encodeAuthors } from "./moved-parts.ts";

export interface MoveHost extends Pick<Kernel, "writer" | "store" | "synced"> {
  /** A name that only the application's database has so far is taken too. */
  readonly loader: { load(name: string, signal?: AbortSignal): Promise<void> } | undefined;
}

/** See `Peer.importState`. */
export async function importMove(
  { writer, store, synced, loader }: MoveHost,
  name: string,
  given: DocumentState,
  options: Acting<ImportStateOptions>,
): Promise<ImportStateResult> {
  const state = checked(name, given);
  writer.check(name, options);
  const { by, copies, timeoutMs, signal } = options;
  await loader?.load(name, signal);
  await synced();
  const present = incarnationOf(store, name);
  const target = { name, incarnation: writtenIncarnation(present) };
  const record = movedRecord(target, state.move!);
  if (present > 0 && present === lastErasure(present)) throw erased(name);
  if (isAlive(present) && incarnationOf(store, record) === 0) throw taken(name);
  const merge = (write: StateWrite): Promise<unknown> => writer.merge(write, { by, copies, timeoutMs, signal }, name);
  if (state.companion === undefined) {
    const fence = originsOf(state.fence, FIRST).map((origin) => originMark(target.incarnation, origin));
    await merge({ ...target, update: state.update, fence, expects: isAlive(present) ? "*" : "", records: [record] });
  } else if (isAlive(present)) {
    const origins = originsOf(fenceOf(store.readDocument(name)), present);
    for (const write of companionWrites(store, { ...target, origins }, state)) await merge(write);
  } else if (present === 0) {
    throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `${name} does not exist; import the states of a move in order`);
  }
  await synced();
  if (incarnationOf(store, name) !== target.incarnation) throw deletedMeanwhile(name);
  return { outcome: "merged" };
}

/** Copies the update, because the replica keeps it and the caller may reuse its buffer. */
function checked(name: string, state: DocumentState): DocumentState {
  checkState(name, state);
  const { move, incarnation, companion } = state;
  const isRemoval = incarnation === REMOVED && /^0\/(?:about|file)\//.test(companion ?? "");
  if (!/^[0-9a-f]{24}$/.test(move!) || (incarnation !== FIRST && !isRemoval)) throw invalid(name);
  return { ...state, update: new Uint8Array(isRemoval ? [] : state.update) };
}

/** A version or file that a user has removed from the target since an earlier attempt stays removed. */
function companionWrites(store: Store, target: LedgerPlace, state: DocumentState): StateWrite[] {
  const [{ name }, { companion = "", update }] = [target, state];
  const [, kind, id = ""] = companion.split("/");
  if (kind === "authors") return authorWrites(store, target, authorsIn(decode(update)));
  if (kind === "conflicts") return conflictWrites(store, target, entriesIn(decode(update)));
  if (kind === "file") return [{ name: movedFileName(target, companion), incarnation: state.incarnation, update }];
  if (!isVersionId(id)) throw invalid(name);
  if (state.incarnation === REMOVED) return removalOf(store, name, id);
  // With this incarnation, a returning version replaces the copy that it has left behind.
  const [names, incarnation] = [versionNames(name, target.incarnation, id), target.incarnation % ERASURE_STEP];
  if (kind === "state") return [{ name: names.state, incarnation, update }];
  const description = decodeDescription(scanUpdate(update).bytes);
  if (kind !== "about" || description === undefined) throw invalid(name);
  const carried = { ...carriedDescription(name, { id, description, carrier: FIRST }, target), origins: target.origins };
  const records = description.kept ? [keptRecord(name, id)] : [];
  return [{ name: names.description, incarnation, update: encodeValue(carried), records }];
}

function authorWrites(store: Store, { name, incarnation }: LedgerPlace, moved: readonly Attribution[]): StateWrite[] {
  const ledger = ledgerName(name, incarnation);
  const wanted = moved.map((one) => (one.scope === String(FIRST) ? { ...one, scope: String(incarnation) } : one));
  const missing = missingIn(store, ledger, wanted);
  return missing.length === 0 ? [] : [{ name: ledger, incarnation: 1, update: encodeAuthors(missing) }];
}

/** A returning document takes over the entries that it has left behind, which would otherwise be listed twice. */
function conflictWrites(store: Store, target: LedgerPlace, moved: Entries): StateWrite[] {
  const { own = [], earlier = [] } = Object.groupBy(readLedgers(store, target.name), ({ holder }) =>
    holder < target.incarnation ? "earlier" : "own",
  );
  const missing = own.reduce<Entries>((rest, ledger) => missingEntries(rest, ledger), moved);
  const added = isEmpty(missing) ? [] : [addEntries(target, missing)];
  return [...added, ...earlier.flatMap((ledger) => removeEntries(ledger, moved))];
}

function decode(update: Uint8Array): Y.Doc {
  return loadDoc([scanUpdate(update, MERGED_LIMITS).bytes], new Uint8Array(), { gc: true });
}

function erased(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_DELETED", `${name} has been erased, so no document can move to it`, {
    hint: "Check whether the source must be erased too. Otherwise move it to another name.",
  });
}

function taken(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_EXISTS", `${name} exists, and was not created by this move`, {
    hint: "Move the document to another name, or compare the two and delete the one that you do not need.",
  });
}

function invalid(name: string): YarrowError {
  return new YarrowError("YARROW_UPDATE_INVALID", `${name}: this is not a state of a move`, {
    hint: "Pass each state exactly as `exportStates` yields it.",
  });
}
