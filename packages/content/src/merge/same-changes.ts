/**
 * Makes a change to plain text count once if the same has been made since the base.
 *
 * Plain text is compared by character, and the result depends on the other changes in a write. Two writes may therefore
 * insert the same sentence on either side of a full stop, or keep different letters of a word that they both replace.
 * Such changes are recognized by the text that they leave. `same-insertions.ts` explains which of them is undone.
 */
import * as Y from "yjs";
import { itemsOf, offsetId } from "../model/items.ts";
import { unitAt } from "../model/units.ts";
import { SAME_CHANGE_DELETED_MAX, SAME_CHANGE_GAP_MAX, SAME_CHANGE_PIECES_MAX } from "../thresholds.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import { mayBeWrite } from "./same-insertions.ts";
import type { Authors } from "./same-insertions.ts";

type Side = "ours" | "theirs";

interface Piece {
  readonly text: string;
  /** Its index in the merged text. */
  readonly index: number;
  readonly isPresent: boolean;
  /** The sides whose text has it. */
  readonly isIn: Readonly<Record<Side, boolean>>;
  /** Set if it was inserted since the base. */
  readonly client?: number;
  readonly item?: Y.Item;
}

/** The pieces in which two sides have made the same change, and the side whose way of making it is undone. */
interface SameChange {
  readonly pieces: readonly Piece[];
  readonly surplus: Side;
  /** The client whose pieces are renewed. */
  readonly disputed: number | undefined;
  readonly end: number;
}

/** `text` has both edits. */
export function dropSameChanges(text: Y.Text, edits: ConcurrentEdits, authors: Authors): void {
  const pieces = [...piecesOf(text, edits, authors)];
  const changes: SameChange[] = [];
  for (let start = 0; start < pieces.length;) {
    const change = sameChangeAt(pieces, start, authors);
    if (change !== undefined) changes.push(change);
    start = change?.end ?? start + 1;
  }
  for (const { pieces: changed, surplus, disputed } of changes.reverse()) {
    const kept = surplus === "ours" ? "theirs" : "ours";
    for (const { text: value, index, isPresent, isIn, client } of changed.toReversed()) {
      if (client === undefined && isIn[kept] && !isIn[surplus]) text.insert(index, value);
      else if (client !== undefined && isIn[surplus] && isPresent) text.delete(index, value.length);
      else if (client !== undefined && client === disputed && isPresent) {
        text.insert(index + value.length, value);
        text.delete(index, value.length);
      }
    }
  }
}

/** Undefined stands for anything that a change cannot span, such as a format or an embed. */
function* piecesOf(text: Y.Text, edits: ConcurrentEdits, authors: Authors): Generator<Piece | undefined> {
  const deleted = edits.states.draft.transaction.deleteSet;
  let index = 0;
  for (const item of itemsOf(text)) {
    const { id, length, content } = item;
    const value = content instanceof Y.ContentString ? content.str : undefined;
    if (edits.isNew(id)) {
      const isIn = { ours: authors.isWriter(id.client), theirs: !authors.isWriter(id.client) };
      if (isIn.ours && item.deleted) continue;
      yield value === undefined
        ? undefined
        : { text: value, index, isPresent: !item.deleted, isIn, client: id.client, item };
    } else if (!item.deleted) {
      // A user who has continued typing since the base may have extended this item.
      const old = Math.min(length, (edits.states.base.sv.get(id.client) ?? 0) - id.clock);
      const kept = { index, isPresent: true, isIn: { ours: true, theirs: true } };
      yield value === undefined || old > SAME_CHANGE_GAP_MAX || old < length ? undefined : { ...kept, text: value };
    } else if (length > SAME_CHANGE_DELETED_MAX) yield undefined;
    else {
      for (let offset = 0; offset < length; offset++) {
        const unit = offsetId(id, offset);
        const isIn = { ours: !Y.isDeleted(deleted, unit), theirs: !Y.isDeleted(edits.currentDeletions, unit) };
        if (!edits.isInBase(unit) || isIn.ours === isIn.theirs) continue;
        const character = unitAt(edits.states.edited, unit).text;
        // Half a surrogate pair cannot be inserted again on its own.
        yield /^\P{Surrogate}$/u.test(character) ? { text: character, index, isPresent: false, isIn } : undefined;
      }
    }
    if (!item.deleted && item.countable) index += length;
  }
}

function sameChangeAt(all: readonly (Piece | undefined)[], start: number, authors: Authors): SameChange | undefined {
  if (all[start]?.isIn.ours === all[start]?.isIn.theirs) return undefined;
  const pieces: Piece[] = [];
  /** What each side's text has beyond the other's. At most one is not empty. */
  let [ours, theirs] = ["", ""];
  let rival: number | undefined;
  let [isEdited, hasOurs, hasTheirs] = [false, false, false];
  for (let at = start; at < start + SAME_CHANGE_PIECES_MAX; at++) {
    const piece = all[at];
    if (piece === undefined) return undefined;
    const { text, isIn, isPresent, client } = piece;
    if (client !== undefined && isIn.theirs) {
      rival ??= client;
      isEdited ||= client !== rival || !isPresent;
      if (client !== rival) continue;
      hasTheirs ||= isPresent;
    }
    hasOurs ||= client !== undefined && isIn.ours;
    pieces.push(piece);
    [ours, theirs] = [isIn.ours ? ours + text : ours, isIn.theirs ? theirs + text : theirs];
    const shared = Math.min(ours.length, theirs.length);
    if (ours.slice(0, shared) !== theirs.slice(0, shared)) return undefined;
    [ours, theirs] = [ours.slice(shared), theirs.slice(shared)];
    if (ours !== theirs) continue;
    if (!hasOurs || !hasTheirs) return undefined;
    if (!pieces.some(({ item }) => item !== undefined && authors.countsOnce([item]))) return undefined;
    // With new text beside it, the change may be part of a longer one, or have another id than it has at other peers.
    isEdited ||= [all[start - 1], all[at + 1]].some((beside) => beside?.client !== undefined && beside.isIn.theirs);
    const surplus = !isEdited && rival! > authors.writer ? "theirs" : "ours";
    return { pieces, surplus, disputed: isEdited && mayBeWrite(authors, rival!) ? rival : undefined, end: at + 1 };
  }
  return undefined;
}
