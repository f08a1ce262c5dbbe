/** Puts hidden content back into a document: at the same words if they still exist, and otherwise at its old place. */
import * as Y from "yjs";
import { recordUpdate } from "../../merge/derived-edit.ts";
import { difference, idSetOf, intersection, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { isElement } from "../model/assemble.ts";
import type { HiddenContent, Tree } from "../model/assemble.ts";
import type { Step } from "../model/finding.ts";
import { NO_IDENTITY, aliasOf, identityOf } from "../model/identity.ts";
import { isLexicalElement } from "../model/lexical.ts";
import { elementsNamed, locate, stepsOf } from "../model/locate.ts";
import { treeValue } from "../model/render.ts";
import { idsIn } from "../model/trees.ts";
import type { RemovedObjects } from "../model/trees.ts";
import { REFUSALS, recreate, restoreEntry, restoreInsertion } from "./restore-json.ts";
import type { EntryOptions, Refusal } from "./restore-json.ts";
import { isLexical, restoreLexical } from "./restore-lexical.ts";
import { RichText, withoutFormats } from "./rich-text.ts";
import { joinRuns, positionOf } from "./runs.ts";
import { Writer } from "./writer.ts";
import type { WriterOptions } from "./writer.ts";

export interface RestoreOptions extends WriterOptions, EntryOptions {
  /** The configured editor schema as JSON text. */
  readonly schema: string | undefined;
  readonly removed?: RemovedObjects | undefined;
}

export interface Restored {
  readonly update: Uint8Array | undefined;
  /** The conflicts that have no place in the document. The update may have parts of them. */
  readonly failed: (HiddenContent & { readonly reason: Refusal })[];
}

export function restoreHidden(doc: Y.Doc, conflicts: readonly HiddenContent[], options: RestoreOptions): Restored {
  const failed: Restored["failed"] = [];
  // Content that was written into another author's hidden block can be placed only after that block.
  const ordered = conflicts.toSorted(
    (left, right) => (left.place.route?.length ?? 0) - (right.place.route?.length ?? 0),
  );
  const settled = union(options.settled ?? idSetOf([]), ...conflicts.map(({ ids }) => ids));
  const update = recordUpdate(doc, (transaction) => {
    const writer = new Writer(transaction, { ...options, settled });
    const back = { ids: idSetOf([]) };
    for (const conflict of ordered) {
      const reason = restoreWhole(writer, conflict, options, back);
      if (reason !== undefined) failed.push({ ...conflict, reason });
    }
  });
  return { update, failed };
}

/** First brings back the removed objects around the content. `back` has what has come back inside such objects. */
function restoreWhole(
  writer: Writer,
  conflict: HiddenContent,
  options: RestoreOptions,
  back: { ids: IdSet },
): Refusal | undefined {
  const { place, key, runs } = conflict;
  if (place.isFragment === true) return REFUSALS.fragment;
  const own = idsIn(runs.flatMap(({ trees }) => trees));
  if (intersection(own, back.ids).clients.size > 0)
    return difference(own, back.ids).clients.size === 0 ? undefined : REFUSALS.removed;
  if (place.root === null || place.route === null) return restore(writer, conflict, options);
  const steps = stepsOf(conflict);
  const located = locate(writer.transaction.doc.get(place.root) as SharedType, steps);
  const [top] = located.gone;
  const depth = steps.length - located.gone.length;
  const isObject =
    depth < place.route.length && located.gone.find(({ shape }) => shape.type !== "array")?.shape.type === "map";
  if (top === undefined || !isObject) return restore(writer, conflict, options);
  const read = (): Tree | undefined => options.removed?.(top.id, key === null ? own : idSetOf([]));
  const retry = (step: Step): Refusal | undefined =>
    restoreWhole(writer, { ...conflict, place: { ...place, route: place.route!.with(depth, step) } }, options, back);
  const isNamed = typeof top.at === "string" || (top.identity ?? top.alias) !== undefined;
  // A stored finding may lack the alias, or an id that is a shared text, but the history has them.
  const known = isNamed ? undefined : read();
  const value = known && treeValue(known);
  if (identityOf(value) !== NO_IDENTITY) return retry({ ...top, identity: identityOf(value) });
  const name = top.identity ?? top.alias ?? aliasOf(value);
  // An element without an identity may have moved, or have come back with another of its conflicts.
  const isMissing =
    typeof top.at === "string" || (name !== undefined && elementsNamed(located.parent, name).length === 0);
  const whole = isMissing ? (known ?? read()) : undefined;
  const copy = whole && recreate(writer, { ...located, gone: [top] }, whole)?._item?.id;
  if (copy === undefined) return restore(writer, conflict, options);
  back.ids = union(back.ids, idsIn([whole!]));
  return retry({ ...top, id: [copy.client, copy.clock], identity: undefined });
}

function restore(writer: Writer, conflict: HiddenContent, options: RestoreOptions): Refusal | undefined {
  const { doc } = writer.transaction;
  const { place, key, runs } = conflict;
  const rootName = place.root ?? [...doc.share.keys()].sort().find((name) => isRichText(doc.get(name)));
  if (rootName === undefined) return REFUSALS.noPlace;
  const root = doc.get(rootName) as SharedType;
  if (key !== null) return place.route === null ? REFUSALS.noPlace : restoreEntry(writer, root, conflict, options);
  const trees = runs.flatMap((run) => run.trees);
  const hasValues = trees.some(({ content }) => "value" in content);
  if (!hasValues && isLexical(root, conflict)) {
    restoreLexical(writer, root, conflict);
    return undefined;
  }
  if (trees.some(isElement) || (place.route?.some(isElementStep) ?? isRichText(root)))
    return !hasValues && restoreRich(writer, root, conflict, options) ? undefined : REFUSALS.noPlace;
  return place.route === null ? REFUSALS.noPlace : restoreInsertion(writer, root, conflict);
}

function restoreRich(writer: Writer, root: SharedType, conflict: HiddenContent, options: RestoreOptions): boolean {
  const [{ runs }, route] = [conflict, stepsOf(conflict)];
  const trees = runs.flatMap((run) => run.trees);
  const top = route.findIndex(isElementStep);
  const fragment = recreate(writer, locate(root, route.slice(0, top < 0 ? route.length : top)));
  if (fragment === undefined) return false;
  const rich = new RichText(fragment, top < 0 ? [] : route.slice(top), trees, options.schema);
  const rest = runs.filter((run) => {
    const position = positionOf(writer, fragment, run, route.at(-1)?.id);
    const fitting = position && [run.trees, withoutFormats(run.trees)].find((each) => rich.accepts(position, each));
    if (fitting !== undefined) writer.write(position!, fitting);
    return fitting === undefined;
  });
  if (rest.length === 0) return true;
  const block = rich.findNewBlock(joinRuns(rest));
  if (block === undefined) return false;
  let { position } = block;
  for (const wrapper of block.wrappers) position = { parent: typeIn(writer.write(position, [wrapper])!)!, left: null };
  writer.write(position, block.trees);
  return true;
}

function isElementStep({ shape }: Step): boolean {
  return shape.type === "element";
}

/** A root whose content is all deleted may be rich text too. */
function isRichText(root: SharedType): boolean {
  const live = [...itemsOf(root)].find(({ deleted }) => !deleted);
  return live === undefined
    ? root._start !== null
    : typeIn(live) instanceof Y.XmlElement || isLexicalElement(typeIn(live));
}
