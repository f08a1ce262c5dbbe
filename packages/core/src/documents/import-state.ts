/** Imports one state of a full export. The merge itself is the replica's `step/importer.ts`. */
import { isAlive } from "@yarrow/protocol";
import { scanUpdate, withoutRenames } from "@yarrow/replica";
import type { DocumentState, ImportStateOptions, ImportStateResult } from "../api/transfer.ts";
import { isLedger, ledgerRecord } from "../companions/conflict-ledger.ts";
import { eraOf, familyOf } from "../companions/names.ts";
import { incarnationOf } from "./reader.ts";
import { keptRecord, removedRecord } from "../companions/records.ts";
import { REMOVED_MARK, decodeDescription } from "../companions/stored-version.ts";
import { checkState } from "./checked-updates.ts";
import type { Acting } from "./actor.ts";
import type { Kernel } from "./kernel.ts";

export interface ImportStateHost extends Pick<Kernel, "writer" | "store" | "assertMayDelete"> {
  /** Where a part of a file is stored. Undefined for other companions. */
  readonly fileName: (name: string, companion: string) => string | undefined;
}

/** A description is a label and a few numbers. */
const DESCRIPTION_BYTES_MAX = 8_192;

/** See `Peer.importState`. */
export async function importState(
  host: ImportStateHost,
  name: string,
  state: DocumentState,
  options: Acting<ImportStateOptions>,
): Promise<ImportStateResult> {
  const { writer, store } = host;
  checkState(name, state);
  writer.check(name, options);
  const { incarnation, companion } = state;
  // Copied, because the replica keeps them and the caller may reuse its buffers.
  const content = {
    isStored: false,
    incarnation,
    fence: withoutRenames(state.fence, incarnation),
    update: new Uint8Array(isAlive(incarnation) ? state.update : []),
  };
  if (companion === undefined && incarnation > 1) host.assertMayDelete(name);
  if (companion !== undefined) {
    await store.syncs.synced();
    // An erasure also covers the document's versions, so their content must not return to the disk.
    if (Number.parseInt(companion, 10) < eraOf(incarnationOf(store, name))) return { outcome: "superseded" };
  }
  // Versions have random ids and the authors are never deleted, so companions cannot be unrelated.
  const force = options.force === true || companion !== undefined;
  const stored = companion === undefined ? name : (host.fileName(name, companion) ?? familyOf(name) + companion);
  return writer.merge({ name: stored, ...content, records: recordsOf(name, state) }, { ...options, force }, name);
}

/** An export has no records, so those about conflicts and versions are derived from the companions. */
function recordsOf(name: string, { companion = "", incarnation, fence, update }: DocumentState): string[] {
  if (isLedger(companion)) return [ledgerRecord(name)];
  const id = /\/about\/(v[0-9a-f]{24})$/.exec(companion)?.[1];
  if (id === undefined) return [];
  if (fence.includes(REMOVED_MARK)) return [removedRecord(name, id)];
  if (!isAlive(incarnation) || update.length > DESCRIPTION_BYTES_MAX) return [];
  scanUpdate(update);
  return decodeDescription(update)?.kept === true ? [keptRecord(name, id)] : [];
}
