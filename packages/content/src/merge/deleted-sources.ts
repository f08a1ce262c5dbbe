/**
 * Judges the copies that a write makes of content which has been deleted since its base. Such a copy is normally deleted
 * too. That is wrong in two cases:
 *
 * 1. Another write has deleted the content in order to move it. A peer that receives the two writes in the other order
 *    would delete the other copy, and neither would remain. Yjs records no moves, so they are recognized by content.
 * 2. The copy is all that a new block has from the base. What the write has added to it makes no sense alone.
 */
import * as Y from "yjs";
import { sortedEntries, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { canonicalJson } from "../model/nodes.ts";
import { unitsOf } from "../model/units.ts";
import type { Unit } from "../model/units.ts";
import { isWord, tokensOf } from "../words/split-words.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";

/** What the write has added to a block whose copied text is deleted. */
export interface Remnant {
  readonly units: readonly Y.ID[];
  /** Whether it has more letters and digits than the deleted text. */
  readonly isMostlyNew: boolean;
}

/**
 * Whether some deleted content that `isAffected` has been inserted again since the base: two consecutive
 * words, a word that moves alone, or an element without children.
 */
export function isMovedElsewhere(edits: ConcurrentEdits, isAffected: (id: Y.ID) => boolean): boolean {
  const receivers = new Set<SharedType>();
  for (const structs of edits.states.current.store.clients.values())
    for (const struct of structs)
      if (struct instanceof Y.Item && !struct.deleted && edits.isNew(struct.lastId))
        receivers.add(struct.parent as SharedType);
  const inserted = new Set<string>();
  for (const type of receivers) {
    const units = [...unitsOf(type)];
    for (const run of runsOf(units, (id) => edits.isNew(id)))
      for (const feature of [...run, ...pairsOf(run)]) inserted.add(feature);
  }
  if (inserted.size === 0) return false;
  return [...edits.changed].some((type) => {
    const units = [...unitsOf(type, (item) => item.countable && edits.isInBase(item.id))];
    return runsOf(units, isAffected).some((run) => {
      const pairs = pairsOf(run);
      return (pairs.length > 0 ? pairs : run).some((feature) => inserted.has(feature));
    });
  });
}

/** Undefined if the block also has copied content that stays. */
export function remnantOf(
  block: SharedType,
  isCopy: (id: Y.ID) => boolean,
  isDeleted: (id: Y.ID) => boolean,
): Remnant | undefined {
  const units: Y.ID[] = [];
  let surplus = 0;
  for (const child of unitsOf(block)) {
    const text = typeIn(child.item);
    for (const { id, text: character } of text instanceof Y.XmlText ? unitsOf(text) : [child]) {
      if (isCopy(id) && !isDeleted(id) && character !== " ") return undefined;
      if (!isDeleted(id)) units.push(id);
      if (isWord(character)) surplus += isDeleted(id) ? -1 : 1;
    }
  }
  return { units, isMostlyNew: surplus > 0 };
}

/** The tokens of each stretch of selected text, and a description of each other selected unit as a run of its own. */
function runsOf(units: readonly Unit[], isSelected: (id: Y.ID) => boolean): string[][] {
  const text = units.map((unit) => unit.text || " ").join("");
  const runs: string[][] = [[]];
  for (const { text: token, start } of tokensOf(text)) {
    if (units.slice(start, start + token.length).every(({ id }) => isSelected(id))) runs.at(-1)!.push(token);
    else if (runs.at(-1)!.length > 0) runs.push([]);
  }
  const others = units.filter(({ item, id }) => !(item.content instanceof Y.ContentString) && isSelected(id));
  return [...runs.map((run) => (run.some(isWord) ? run.filter(isWord) : run)), ...others.map(describe)];
}

function pairsOf(words: readonly string[]): string[] {
  return words.slice(1).map((word, at) => `${words[at]} ${word}`);
}

/** Empty for a type that is recognized by its children, and for a paragraph without any. */
function describe({ id, item }: Unit): string[] {
  const type = typeIn(item);
  if (type === undefined) return [canonicalJson(item.content.getContent()[id.clock - item.id.clock])];
  const name = type instanceof Y.XmlElement ? type.nodeName : "";
  if (type._start !== null || type instanceof Y.Text || name === "paragraph") return [];
  const entries = sortedEntries(type).filter(
    ([key, { content }]) => content instanceof Y.ContentAny && (key === "id" || !type._map.has("id")),
  );
  return [
    `<${name} ${canonicalJson(entries.map(([key, { content }]) => [key, content.getContent().at(-1) as unknown]))}>`,
  ];
}
