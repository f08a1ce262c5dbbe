/**
 * Decides which late typing may be put beside older content.
 *
 * Once a block is removed, a user's own deletion in it is nothing new, and logs and links leave it out. Typing that
 * arrives alone may therefore have replaced its neighbours: "25" beside "10" would give "1025".
 */
import * as Y from "yjs";
import { idSetOf } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { splitRuns } from "../model/sequences.ts";
import type { Unit } from "../model/units.ts";
import { kindOf } from "../words/split-words.ts";
import type { Kind } from "../words/split-words.ts";

export type Role =
  /** Older content. If the author of `complete` typing had deleted it, that would be known. */
  | "kept"
  /** Older content that a user may have deleted, although its copy stays. */
  | "doubtful"
  /** Older content whose deletion is known, and is repeated in its copy. */
  | "removed"
  /** Typing that has arrived with its author's deletions. */
  | "complete"
  /** Typing that may have arrived without them. */
  | "bare";

export interface Part {
  readonly kind: Kind;
  readonly role: Role;
}

/** The units of the words that have late typing. A word reaches from one older space to the next. */
export interface LateWords {
  /** The words in which that typing may have replaced something. */
  readonly joined: IdSet;
  readonly safe: IdSet;
}

/** `sequences` are the characters or elements of texts and arrays. Those without a role are skipped. */
export function judgeWords(sequences: Iterable<Iterable<Unit>>, roleOf: (unit: Unit) => Role | undefined): LateWords {
  const words = [...sequences]
    .flatMap((units) => splitRuns(partsOf(units, roleOf), isOlderSpace))
    .filter((word) => word.some(isTyped));
  const { joined = [], safe = [] } = Object.groupBy(words, (word) => (isJoined(word) ? "joined" : "safe"));
  const idsOf = (some: typeof words): IdSet => idSetOf(some.flat().map(({ id }) => ({ id, length: 1 })));
  return { joined: idsOf(joined), safe: idsOf(safe) };
}

/** Whether the typing in a text or array joins an older word that its author may have replaced. */
export function joinsWord(parts: readonly Part[]): boolean {
  return splitRuns(parts, isOlderSpace).some(isJoined);
}

/** A plain value of an array counts as a letter. An element or an embed has no text, and stands by itself. */
export function partsOf(units: Iterable<Unit>, roleOf: (unit: Unit) => Role | undefined): (Part & Pick<Unit, "id">)[] {
  return [...units].flatMap((unit) => {
    const role = roleOf(unit);
    const { content } = unit.item;
    const isValue = content instanceof Y.ContentAny || content instanceof Y.ContentBinary;
    return role === undefined ? [] : { id: unit.id, role, kind: isValue ? "letter" : kindOf(unit.text) };
  });
}

function isJoined(word: readonly Part[]): boolean {
  const shown = word.filter(({ role }) => role !== "removed");
  return (
    joins(shown, ({ role }) => role === "bare", isOlder) || joins(shown, isTyped, ({ role }) => role === "doubtful")
  );
}

/** A comma after an older word is no join, and neither is a word before an older period. */
function joins(word: readonly Part[], isNew: (part: Part) => boolean, isOld: (part: Part) => boolean): boolean {
  const isOldLetter = (part: Part): boolean => isOld(part) && part.kind === "letter";
  const isNewLetter = (part: Part): boolean => isNew(part) && part.kind === "letter";
  const isInside = word.slice(word.findIndex(isOldLetter), word.findLastIndex(isOldLetter)).some(isNew);
  const runs = splitRuns(word, ({ kind }) => kind === "space");
  const mixesLetters = runs.some((run) => run.some(isOldLetter) && run.some(isNewLetter));
  const mixesPunctuation = word.some((part, at) => {
    const pair = [part, word[at + 1] ?? part];
    return pair.every(({ kind }) => kind === "punctuation") && pair.some(isOld) && pair.some(isNew);
  });
  return isInside || mixesLetters || mixesPunctuation;
}

function isTyped({ role }: Part): boolean {
  return role === "complete" || role === "bare";
}

function isOlder({ role }: Part): boolean {
  return role === "kept" || role === "doubtful";
}

function isOlderSpace(part: Part): boolean {
  return part.kind === "space" && isOlder(part);
}
