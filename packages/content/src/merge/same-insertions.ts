/**
 * Makes content count once if a write from a named version inserts it where the same has been inserted since. A reviewer
 * can then accept one change of a draft, and later the whole draft.
 *
 * Only whole insertions are dropped: the one whose sentences and blocks all occur in the other, in the same order.
 *
 * The other insertion may be a write too, and a disconnected peer may merge the two in the opposite order. Both peers
 * therefore drop the shorter insertion, or of two equal ones the one that ranks lower. If that is not possible, because
 * a user has edited it, the write's insertion is dropped and the other is renewed: it is replaced by a copy, whose ids
 * the other peer cannot delete.
 */
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { descendantsOf, renewItem, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { competingInsertions, wordingOf } from "./insertions.ts";
import type { Insertion, Wording } from "./insertions.ts";

export interface Authors {
  /** Whether an item was written since the base, by anyone. */
  readonly isNew: (id: Y.ID) => boolean;
  /** The client id of the write. */
  readonly writer: number;
  /** Also true for the ids under which the merge has put the write's text in another place. */
  readonly isWriter: (client: number) => boolean;
  /** Whether the write has copied any of the item from another place. */
  readonly isCopy: (item: Y.Item) => boolean;
}

type Verdict = "ours" | "ours, disputed" | "theirs" | "edited part" | undefined;

/** `type` has both edits. Errors: YARROW_BASE_UNKNOWN. */
export function dropSameInsertions(transaction: Y.Transaction, type: SharedType, authors: Authors): void {
  for (const insertions of competingInsertions(type, authors.isNew)) {
    const ours = insertions.find(({ client }) => authors.isWriter(client));
    if (ours === undefined || [...ours.items, ...descendantsOf(ours.items)].some(authors.isCopy)) continue;
    const written = wordingOf(ours.items, ({ deleted }) => !deleted);
    const others = insertions.filter(({ client }) => !authors.isWriter(client));
    const verdicts = others.map((theirs) => surplusOf(authors, ours, written, theirs));
    const kept = others[verdicts.indexOf("ours")] ?? others[verdicts.indexOf("ours, disputed")];
    if (kept !== undefined) {
      drop(transaction, ours, kept);
      if (!verdicts.includes("ours")) for (const item of kept.items) if (!item.deleted) renewItem(transaction, item);
    } else if (verdicts.includes("edited part"))
      throw staleBase("part of what the write inserts has been inserted already, and edited since");
    else for (const [at, theirs] of others.entries()) if (verdicts[at] === "theirs") drop(transaction, theirs, ours);
  }
}

/** A write uses its client id once, so a client that the base already has is not another write from such a base. */
function mayBeWrite({ isNew }: Authors, client: number): boolean {
  return isNew(Y.createID(client, 0));
}

/** Which of the two insertions adds nothing to the other. It is disputed if another peer may drop the other one. */
function surplusOf(authors: Authors, ours: Insertion, written: Wording, theirs: Insertion): Verdict {
  const { client, items, neighbours } = theirs;
  const current = wordingOf(items, ({ deleted }) => !deleted);
  const original = wordingOf(items, ({ id }) => id.client === client);
  if (current.parts.length === 0) return undefined;
  const isEdited = theirs.isInterrupted || descendantsOf(items).some(({ id }) => id.client !== client);
  const [hasOurs, isInOurs] = [contains(original, written), contains(written, original)];
  const isSurplus = isInOurs && !isEdited && contains(written, current);
  if (!hasOurs && !contains(current, written)) return isSurplus ? "theirs" : isInOurs ? "edited part" : undefined;
  // Beside a third client's text, a merge may have given an insertion another id, and with it another rank.
  const isTie = hasOurs && isInOurs && neighbours.every((other) => other === client || authors.isWriter(other));
  const outranks = isTie && isRankedHigher(ours, authors.writer, client);
  if (outranks && isSurplus) return "theirs";
  const isAgreed = isTie ? !outranks : hasOurs && !isInOurs;
  return isAgreed || !mayBeWrite(authors, client) ? "ours" : "ours, disputed";
}

/**
 * Text is ranked by client id, as in `settle-words.ts`. For blocks the smaller write ranks higher, so that accepting the
 * rest of a draft does not replace an accepted block, in which a user may be typing.
 */
function isRankedHigher({ items }: Insertion, writer: number, rival: number): boolean {
  const store = items.map(typeIn).find((type) => type !== undefined)?.doc?.store;
  const lead = store === undefined ? 0 : Y.getState(store, rival) - Y.getState(store, writer);
  return (lead || rival - writer) > 0;
}

function contains(whole: Wording, part: Wording): boolean {
  if (part.parts.length === 0 || part.characters > whole.characters) return false;
  return part.marks.isSubsetOf(whole.marks) && joined(whole).includes(joined(part));
}

function joined({ parts }: Wording): string {
  return `\n${parts.join("\n")}\n`;
}

/** Formatting items may also apply to the text that follows, so they go only if the other insertion has the same. */
function drop(transaction: Y.Transaction, surplus: Insertion, kept: Insertion): void {
  const hasSameFormats = formatsOf(surplus) === formatsOf(kept);
  for (const item of surplus.items) if (item.countable || hasSameFormats) item.delete(transaction);
}

function formatsOf({ items }: Insertion): string {
  const formats = items.flatMap(({ content, deleted }) =>
    content instanceof Y.ContentFormat && !deleted ? [content.key, content.value] : [],
  );
  return JSON.stringify(formats);
}
