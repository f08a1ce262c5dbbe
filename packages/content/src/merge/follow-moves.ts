/**
 * Plans how a write follows text that others have moved since its base. It is the reverse of `carry-edits.ts`.
 *
 * The write's own edit refers to the places that the text had in the base. The plan repeats its deletions, words and
 * formatting where that text is now (`follow-text.ts`), and keeps its new blocks beside their neighbours
 * (`follow-blocks.ts`). A write is refused if it moves such text too, or if a change has no single place any more.
 */
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import { idSetOf } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { counterpart, itemsOf, parentOf } from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import { Moves } from "./find-moves.ts";
import { FlatText, isHardBreak } from "./flat-text.ts";
import { followBlocks } from "./follow-blocks.ts";
import { followText } from "./follow-text.ts";
import { JOINED_LINES, MOVED_LINE, keepsNewLines, movesChangedLine, tornLines } from "./line-guards.ts";
import type { MergePlan } from "./merge-plan.ts";
import { partsInBase } from "./move-context.ts";
import { retypedWords } from "./retyped-words.ts";
import { SURPLUS, settledIn, surplusCheck } from "./settled-lines.ts";

export interface Followed {
  /** The write's items that the plan inserts at another place. */
  readonly items: ReadonlySet<Y.Item>;
  /** The characters of lines in which others have made the same change as the write. */
  readonly settled: IdSet;
  /** Whether a character of the base has been moved. */
  isMoved(id: Y.ID): boolean;
  /** What others have moved in each root that both sides have changed. */
  readonly moves: readonly Moves[];
}

/** Adds to `plan`. Errors: YARROW_BASE_UNKNOWN. */
export function followMoves(edits: ConcurrentEdits, plan: MergePlan): Followed {
  const { draft, current, isRepeat, isApplied, isVersion } = edits.states;
  const relocated = new Set<Y.Item>();
  const found: Moves[] = [];
  const settled: IdRange[] = [];
  const theirs = new Set([...edits.changed].map(topOf));
  for (const [top, changed] of Map.groupBy(isApplied ? [] : draft.transaction.changed.keys(), topOf)) {
    const now = counterpart(top, current);
    if (now === undefined || !theirs.has(top) || !(top instanceof Y.Text || top instanceof Y.XmlFragment)) continue;
    const old = new FlatText(top, (item) => partsInBase(edits, item));
    const texts = [old, new FlatText(now), new FlatText(top)] as const;
    const contested = isRepeat ? [] : changed.filter((type) => edits.changed.has(type));
    const ids = contested.flatMap((type) => (type instanceof Y.Text ? [...settledIn(type, texts, edits)] : []));
    for (const id of ids) settled.push({ id, length: 1 });
    const check = isRepeat || !isVersion ? undefined : surplusCheck(texts);
    if (check !== undefined) plan.checks.push([SURPLUS, (merged) => check(counterpart(top, merged)!)]);
    for (const type of contested)
      if (type instanceof Y.Text || [...itemsOf(type)].some(isHardBreak)) guardLines(type, edits, plan);
    const unmoved = ids.map((id) => old.offsetOf(id)).filter((from) => from >= 0);
    const guessed = new Moves(old, texts[1], unmoved);
    const retyped = isRepeat ? [] : retypedWords(guessed, texts[2], edits);
    const moves = retyped.length === 0 ? guessed : new Moves(old, texts[1], [...unmoved, ...retyped]);
    const context = { draft, edits, moves, plan, copies: draft.copies, relocated };
    for (const type of changed) if (type instanceof Y.XmlFragment && !isRepeat) followBlocks(context, type);
    followText(context, texts[2]);
    found.push(moves);
  }
  const isMoved = (id: Y.ID): boolean => found.some((moves) => moves.isMoved(moves.old.offsetOf(id)));
  return { items: relocated, settled: idSetOf(settled), isMoved, moves: found };
}

/** The outermost rich text that contains a type, or else the type itself. */
export function topOf(type: SharedType): SharedType {
  const parent = parentOf(type);
  return parent instanceof Y.XmlFragment && type._item?.parentSub === null ? topOf(parent) : type;
}

/** Applies to plain text, and to rich text of several lines. */
function guardLines(text: SharedType, edits: ConcurrentEdits, plan: MergePlan): void {
  const flatIn = (doc: Y.Doc): FlatText => new FlatText(counterpart(text, doc)!);
  if (counterpart(text, edits.states.current) === undefined) return;
  const old = new FlatText(text, (item) => partsInBase(edits, item));
  const texts = [old, flatIn(edits.states.current), new FlatText(text)] as const;
  // In rich text, a user's edits are carried along with the words that a write moves.
  if (!(text instanceof Y.XmlText) && text instanceof Y.Text && movesChangedLine(texts)) throw staleBase(MOVED_LINE);
  if (topOf(text) !== text && !texts.some((flat) => flat.withLineFeeds.includes("\n"))) return;
  plan.checks.push([JOINED_LINES, (merged) => keepsNewLines(texts, flatIn(merged), edits.finalId)]);
  plan.disputes.push((merged) => tornLines(texts, flatIn(merged), edits.finalId));
}
