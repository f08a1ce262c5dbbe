/** Puts the findings of blocks that both sides have deleted together, and shows each side as a conflict. */
import * as Y from "yjs";
import { CONFLICT_VALUE_CHARACTERS_MAX } from "../../limits.ts";
import { idSetOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, typeIn } from "../../model/items.ts";
import { idsOf, shortHashOf } from "../model/finding.ts";
import type { Finding } from "../model/finding.ts";
import { placeOf } from "../model/rivals.ts";
import { beside } from "../words/open-words.ts";
import type { ShownWord } from "../words/open-words.ts";
import { BlockText, contentOf, likenessOf } from "./block-text.ts";
import { planChoice } from "./choose-block.ts";
import type { BlockChoice, PresentLine } from "./choose-block.ts";
import type { StoredLine } from "./stored-block.ts";

export interface BlockConflict extends BlockChoice {
  readonly id: string;
  readonly group: string;
  /** The ids under which its author is recorded. */
  readonly authored: IdSet;
  readonly users: readonly string[];
  /** Resolving these closes all sides. */
  readonly ids: IdSet;
  readonly atMs: number;
}

/** A copy that a user has deleted or rewritten is no side any more. A lone copy is not listed: to keep it, dismiss its removal. */
export function openBlocks(doc: Y.Doc, findings: readonly Finding[], resolved: IdSet): BlockConflict[] {
  const open = findings.filter(({ block, pieces }) => block && !Y.isDeleted(resolved, Y.createID(...pieces[0]!.id)));
  return [...Map.groupBy(open, ({ block }) => `block ${block!.original.join()}`)].flatMap(([name, all]) => {
    const witnesses = new Set(all.flatMap(({ block }) => block!.witness ?? []));
    if (witnesses.size < 2 && all.every(({ block }) => block!.isInDoubt)) return [];
    const stored = Map.groupBy(
      all.flatMap(({ block }) => block!.sides),
      ({ lines }) => lines[0]?.id.join() ?? "",
    );
    const sides = [...stored.keys()].sort().flatMap((key) => {
      const kept = stored.get(key)![0]!.lines.flatMap((line) => presentLine(doc, line));
      return key === "" || kept.length > 0 ? { key, kept } : [];
    });
    const hasRival = (side: (typeof sides)[number]): boolean =>
      sides.some((other) => other !== side && other.kept.length > 0);
    return sides.filter(hasRival).map(({ key, kept }) => ({
      id: `c${shortHashOf(`${name} ${key}`)}`,
      group: `w${shortHashOf(name)}`,
      kept,
      dropped: sides.flatMap((other) => (other.key === key ? [] : other.kept)),
      authored: idSetOf(kept.map(({ type }) => type._item!)),
      users: [...new Set(stored.get(key)!.flatMap(({ user }) => user || []))],
      ids: idsOf(all.flatMap(({ pieces }) => pieces)),
      atMs: Math.min(...all.map(({ atMs }) => atMs)),
    }));
  });
}

/** It has only text that the document shows. A removal is shown at the copy that it would remove. */
export function showBlock(conflict: BlockConflict): ShownWord {
  const { group, kept, dropped } = conflict;
  const lines = kept.length > 0 ? kept : dropped;
  const { merged, remains } = planChoice(conflict);
  const textOf = (texts: readonly BlockText[]): string =>
    texts
      .map(({ text }) => text)
      .join("\n")
      .trim();
  const current = textOf(lines.map(({ text }) => text));
  const value = textOf([...(kept.length > 0 ? merged : remains).values()]);
  const from = beside(lines[0]!.text.units[0]!.id, 0);
  const to = beside(lines.at(-1)!.text.units.at(-1)!.id, -1);
  const word = { group, text: kept.length > 0 ? current : "", current, from, to, quotes: [] };
  const isShort = current.length <= CONFLICT_VALUE_CHARACTERS_MAX;
  return { ...placeOf(lines[0]!.type), value, text: value, word, ...(isShort && { current }) };
}

function presentLine(doc: Y.Doc, stored: StoredLine): PresentLine[] {
  const item = findItem(doc, Y.createID(...stored.id));
  const type = item?.deleted === false ? typeIn(item) : undefined;
  if (type === undefined) return [];
  const text = new BlockText(contentOf(type));
  return likenessOf(stored.base, new Set(text.keys)) > 0 ? [{ stored, type, text }] : [];
}
