/** Works out what one subscriber had when it made each of its edits. See `catalog/late-updates.ts`. */
import { hadForTab, hadForWrite } from "../catalog/late-updates.ts";
import type { SenderHad, SenderKnowledge } from "../catalog/late-updates.ts";
import type { RecentChanges } from "../catalog/recent-changes.ts";
import type { StagedChange } from "../catalog/staged-change.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { sharedClocks } from "../document/encoding/shared-decoding.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import type { Edit } from "../event.ts";

export class EditSender {
  readonly #recent: RecentChanges;
  /** The state vector with which a session has come, until it has sent that state. */
  #cameWith: Uint8Array | undefined;
  /** A session's key, and the document's position before its first edit. */
  #first: { readonly key: number; readonly position: number } | undefined;

  constructor(recent: RecentChanges) {
    this.#recent = recent;
  }

  cameWith(stateVector: Uint8Array | undefined): void {
    this.#cameWith = stateVector;
  }

  /** Call it once for each edit, before that is absorbed. */
  take(edit: Edit, scanned: ScannedUpdate, staged: StagedChange): SenderKnowledge {
    const { lattice, row, touchedAt: now } = staged.entry;
    if (edit.basis !== undefined) return { had: hadForWrite(edit.basis, scanned, lattice) };
    if (edit.answersGaps === undefined) return {};
    const hasEdited = this.#first !== undefined;
    this.#first ??= {
      key: this.#recent.keyOfSession(edit.subscriber, edit.ownClient),
      position: row?.lastSequence ?? 0,
    };
    const { key, position } = this.#first;
    const had = this.#takeState(edit, scanned, lattice);
    if (had === undefined)
      return { key, behind: edit.applied && this.#recent.lackedBySession(staged, key, edit.applied, now) };
    // A Hocuspocus provider sends its offline edits one by one, and then a state that has nothing new.
    return { key, had, behind: hasEdited && !edit.answersGaps ? { position, isLate: true } : undefined };
  }

  /**
   * Yarrow's client may repeat the states of earlier connections before its present one, so a session is done only when
   * the document has all that it came with.
   */
  #takeState(edit: Edit, scanned: ScannedUpdate, lattice: Lattice): SenderHad | undefined {
    const cameWith = this.#cameWith;
    if (cameWith === undefined || edit.mayBeState !== true) return undefined;
    if (edit.answersGaps !== true) {
      this.#cameWith = undefined;
      return hadForTab(cameWith);
    }
    const missing = [...sharedClocks(cameWith)].filter(
      ([client, clock]) => clock > (lattice.stateVector.get(client) ?? 0),
    );
    const brought = new Map(scanned.sections.map(({ client, end }) => [client, end]));
    if (missing.every(([client, clock]) => (brought.get(client) ?? 0) >= clock)) this.#cameWith = undefined;
    else if (!missing.some(([client]) => brought.has(client))) return undefined;
    return hadForTab(cameWith);
  }
}
