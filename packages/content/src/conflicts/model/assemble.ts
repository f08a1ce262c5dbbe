/**
 * Puts findings together into conflicts. The result depends only on the set of findings, so it is the same on every
 * peer, however the findings overlap. A conflict is what one Yjs client has written at one place.
 */
import * as Y from "yjs";
import type { IdSet } from "../../model/id-sets.ts";
import { canonicalJson } from "../../model/nodes.ts";
import { detailOf, idsOf, lengthOf, shortHashOf } from "./finding.ts";
import type { Clue, Content, Finding, Id, Piece, Place } from "./finding.ts";
import { LINE_BREAK, NODE_TYPE } from "./lexical.ts";

/** Hidden content with everything that its author has put inside it. */
export interface Tree {
  readonly id: Id;
  readonly content: Content;
  readonly entries: readonly (readonly [string, Tree])[];
  readonly children: readonly Tree[];
}

/** Adjacent trees. */
export interface Run {
  readonly trees: readonly Tree[];
  readonly clues: readonly Clue[];
}

export interface HiddenContent {
  readonly id: string;
  readonly place: Place;
  /** With a key, there is one run of one tree. */
  readonly key: string | null;
  readonly runs: readonly Run[];
  /** Everything that resolving the conflict settles. */
  readonly ids: IdSet;
  /** The ids under which its authors are recorded. */
  readonly authored: IdSet;
  readonly users: readonly string[];
  readonly atMs: number;
}

interface Atom extends Piece {
  readonly finding: Finding;
  /** From all findings that have it. */
  readonly users: string[];
  /** That of the first of them. A later search may describe it better, as after a restore from the archive. */
  atMs: number;
}

interface Sequence {
  first: Link | undefined;
  readonly clues: readonly Clue[];
}

/** A type's children, or the top of a conflict. */
interface Holder {
  readonly entries: Map<string, Link>;
  readonly sequences: Sequence[];
}

interface Group extends Holder {
  readonly atoms: Atom[];
}

interface Link extends Holder {
  readonly atom: Atom;
  readonly group: Group;
  sequence?: Sequence | undefined;
  previous?: Link | undefined;
  next?: Link | undefined;
}

/** Content that is nested more deeply is listed as a conflict of its own. */
const DEPTH_MAX = 200;

/** Leaves out the content in `resolved`. The oldest conflict comes first. */
export function assemble(findings: readonly Finding[], resolved: IdSet): HiddenContent[] {
  const isOpen = ({ id }: Pick<Piece, "id">): boolean => !Y.isDeleted(resolved, Y.createID(...id));
  const conflicts: HiddenContent[] = [];
  for (const [client, own] of Map.groupBy(
    findings.filter(({ rivals, join, block }) => (rivals ?? join ?? block) === undefined),
    ({ pieces }) => pieces[0]?.id[0] ?? 0,
  )) {
    for (const [placeId, group] of link(atomsOf(own, resolved.clients.get(client) ?? []))) {
      const { place } = group.atoms[0]!.finding;
      const [[key, entry] = [null]] = group.entries;
      const whole = entry ? [{ trees: [treeOf(entry)], clues: [] }] : group.sequences.map(runOf);
      const runs = keep(whole, isOpen).filter(({ trees }) => trees.some(hasContent));
      if (runs.length === 0) continue;
      conflicts.push({
        id: `c${shortHashOf(`${client} ${placeId}`)}`,
        place,
        key,
        // Restoring an overwritten value replaces the key's value, so it must include what was restored before.
        runs: place.kind === "overwritten" ? keep(whole, () => true) : runs,
        ids: idsOf(group.atoms),
        authored: idsOf(group.atoms.map((atom) => ({ ...atom, id: place.field?.source ?? atom.id }))),
        users: [...new Set(group.atoms.flatMap(({ users }) => users))],
        atMs: group.atoms.filter(isOpen).reduce((first, { atMs }) => Math.min(first, atMs), Number.POSITIVE_INFINITY),
      });
    }
  }
  return conflicts.sort((left, right) => left.atMs - right.atMs || (left.id < right.id ? -1 : 1));
}

/** Cuts the text of one client wherever anything begins or ends, and takes each atom from the best finding. */
function atomsOf(findings: readonly Finding[], resolved: readonly { clock: number; len: number }[]): Atom[] {
  const cuts = new Set(resolved.flatMap(({ clock, len }) => [clock, clock + len]));
  for (const { id, content, after, before } of findings.flatMap(({ pieces }) => pieces))
    cuts
      .add(id[1])
      .add(id[1] + lengthOf(content))
      .add((after ?? -1) + 1)
      .add(before ?? 0);
  const sorted = [...cuts].sort((left, right) => left - right);
  const nextCut = new Map(sorted.map((cut, index) => [cut, sorted[index + 1]!]));
  const atoms = new Map<number, Atom>();
  for (const finding of findings.toSorted(
    (left, right) => detailOf(right) - detailOf(left) || left.atMs - right.atMs,
  )) {
    for (const piece of finding.pieces) {
      const [{ content }, [client, start]] = [piece, piece.id];
      for (let clock = start; clock < start + lengthOf(content); clock = nextCut.get(clock)!) {
        const known = atoms.get(clock);
        if (known !== undefined) {
          known.users.push(...finding.users);
          known.atMs = Math.min(known.atMs, finding.atMs);
          continue;
        }
        const part =
          "text" in content
            ? { ...content, text: content.text.slice(clock - start, nextCut.get(clock)! - start) }
            : content;
        const links = clock === start ? {} : { after: clock - 1, before: null };
        atoms.set(clock, {
          ...piece,
          ...links,
          id: [client, clock],
          content: part,
          finding,
          users: [...finding.users],
          atMs: finding.atMs,
        });
      }
    }
  }
  return [...atoms.values()].sort((left, right) => left.id[1] - right.id[1]);
}

/** Inserts the atoms in the order in which they were written. Returns the groups by the id of their place. */
function link(atoms: readonly Atom[]): Map<string, Group> {
  const groups = new Map<string, Group>();
  const [byFirst, byLast] = [new Map<number | null, Link>(), new Map<number | null, Link>()];
  const depths = new Map<Link | undefined, number>();
  for (const atom of atoms) {
    const [left, right] = [byLast.get(atom.after), byFirst.get(atom.before)];
    const depth = (depths.get(byFirst.get(atom.parent)) ?? 0) + 1;
    const container = depth > DEPTH_MAX ? undefined : byFirst.get(atom.parent);
    const placeId = atom.finding.place.id + (depth > DEPTH_MAX ? atom.parent : "");
    const group: Group = (left ?? right ?? container)?.group ??
      groups.get(placeId) ?? { atoms: [], entries: new Map(), sequences: [] };
    if (group.atoms.push(atom) === 1) groups.set(placeId, group);
    const added: Link = { atom, group, entries: new Map(), sequences: [] };
    depths.set(added, container === undefined ? 0 : depth);
    byFirst.set(atom.id[1], added);
    byLast.set(atom.id[1] + lengthOf(atom.content) - 1, added);
    if (atom.key !== null) (container ?? group).entries.set(atom.key, added);
    else if (left?.sequence) insert(added, left.sequence, left, left.next);
    else if (right?.sequence) insert(added, right.sequence, right.previous, right);
    else {
      const sequence = { first: undefined, clues: atom.clues };
      (container ?? group).sequences.push(sequence);
      insert(added, sequence, undefined, undefined);
    }
  }
  return groups;
}

function insert(added: Link, sequence: Sequence, previous: Link | undefined, next: Link | undefined): void {
  Object.assign(added, { sequence, previous, next });
  if (previous === undefined) sequence.first = added;
  else previous.next = added;
  if (next !== undefined) next.previous = added;
}

function runOf({ first, clues }: Sequence): Run {
  const trees: Tree[] = [];
  for (let at = first; at !== undefined; at = at.next) trees.push(treeOf(at));
  return { trees, clues };
}

function treeOf({ atom: { id, content }, entries, sequences }: Link): Tree {
  return {
    id,
    content,
    entries: [...entries]
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .map(([key, entry]) => [key, treeOf(entry)]),
    children: sequences.flatMap((sequence) => runOf(sequence).trees),
  };
}

function keep(runs: readonly Run[], isOpen: (tree: Tree) => boolean): Run[] {
  return runs.map(({ trees, clues }) => ({ trees: prune(trees, isOpen), clues }));
}

/** A resolved container stays around its open content, and an element keeps its attributes. */
function prune(trees: readonly Tree[], isOpen: (tree: Tree) => boolean): Tree[] {
  const kept = trees.flatMap((tree) => {
    const children = prune(tree.children, isOpen);
    const entries = tree.entries.flatMap(([key, entry]) => prune([entry], isOpen).map((kept) => [key, kept] as const));
    if (!isOpen(tree) && children.length === 0 && entries.length === 0) return [];
    return { ...tree, children, entries: isElement(tree) ? tree.entries : entries };
  });
  return joinTexts(kept);
}

/** The result must not depend on the chunks in which a text was found. */
function joinTexts(trees: readonly Tree[]): Tree[] {
  const joined: Tree[] = [];
  for (const tree of trees) {
    const last = joined.at(-1);
    const [left, right] = [last?.content, tree.content];
    const continues =
      left !== undefined && "text" in left && "text" in right && last!.id[1] + left.text.length === tree.id[1];
    if (continues && canonicalJson(left.formats) === canonicalJson(right.formats))
      joined[joined.length - 1] = { ...last!, content: { ...left, text: left.text + right.text } };
    else joined.push(tree);
  }
  return joined;
}

/** Empty containers and paragraphs are not worth reporting. An element without children, such as an image, is. */
function hasContent(tree: Tree): boolean {
  const { content, children, entries } = tree;
  if (!("shape" in content)) return true;
  if ((content.shape.type === "xml-text" && nodeTypeOf(tree) !== undefined) || isTextMark(tree))
    return children.some(hasContent);
  if (!isElement(tree)) return children.some(hasContent) || entries.some(([, entry]) => hasContent(entry));
  return children.length === 0 ? content.shape.name !== "paragraph" : children.some(hasContent);
}

export function isElement({ content }: Pick<Tree, "content">): boolean {
  return "shape" in content && content.shape.type === "element";
}

/** Whether it is one of Lexical's text nodes or line breaks, whose entries are no content. */
export function isTextMark(tree: Tree): boolean {
  const isMap = "shape" in tree.content && tree.content.shape.type === "map";
  return (
    isMap &&
    (nodeTypeOf(tree) === LINE_BREAK ||
      (nodeTypeOf(tree) !== undefined && tree.entries.some(([key]) => key === "__mode")))
  );
}

/** Undefined unless it is one of Lexical's nodes. */
export function nodeTypeOf({ entries }: Tree): unknown {
  const content = entries.find(([key]) => key === NODE_TYPE)?.[1].content;
  return content && "value" in content ? content.value : undefined;
}
