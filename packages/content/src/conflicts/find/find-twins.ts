/**
 * Finds elements that API writes at two sites have both put into one array. Such a write gives an array as a whole, so two
 * that agree about it probably mean one value. The guess is wrong for two equal sales, so a removed copy is a conflict.
 */
import * as Y from "yjs";
import { idSetOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { withContent } from "../../model/items.ts";
import { markOf } from "../../model/write-marks.ts";
import { NO_IDENTITY, identityOf } from "../model/identity.ts";
import { elementsOf, jsonTextOf } from "../model/locate.ts";

/** Adjacent elements that repeat another client's insertion. */
export interface Twin {
  /** A deletion must name the content of a shared type too, or that would count as hidden. */
  readonly ids: IdSet;
  /** Only imports have written it and the copy that stays, so it needs no conflict. */
  readonly isImported: boolean;
}

/**
 * `gap` has the items between the two origins of an insertion. Every peer keeps the leftmost copy, so they never delete all.
 *
 * `isWhole` says that the insertions are first values or replacements. Additions count only if they are strings or have
 * ids, and the array repeats nothing else, because a list of readings can rightly have a value twice.
 */
export function twinsIn(
  doc: Y.Doc,
  gap: readonly Y.Item[],
  { origin, rightOrigin }: Pick<Y.Item, "origin" | "rightOrigin">,
  isWhole: boolean,
): Twin[] {
  const runs = [...Map.groupBy(gap, ({ id }) => id.client).values()].filter(
    (run) =>
      Y.compareIDs(run[0]!.origin, origin) &&
      Y.compareIDs(run[0]!.rightOrigin, rightOrigin) &&
      run.every(({ deleted }) => !deleted) &&
      withContent(run).every(({ id }) => markOf(doc, id.client) !== undefined),
  );
  const equals = [...Map.groupBy(runs, (run) => JSON.stringify(run.flatMap(valuesIn).map(jsonTextOf))).values()];
  const copies = equals.flatMap((equal) => equal.slice(1).flat());
  if (copies.length === 0 || !(isWhole || isSetWithout(copies))) return [];
  return equals.flatMap(([kept, ...others]) =>
    others.map((run) => ({
      ids: idSetOf(withContent(run)),
      isImported: withContent([...kept!, ...run]).every(({ id }) => markOf(doc, id.client) === "import"),
    })),
  );
}

function isSetWithout(copies: readonly Y.Item[]): boolean {
  const ids = idSetOf(copies);
  const keys = elementsOf(copies[0]!.parent)
    .filter(({ id }) => !Y.isDeleted(ids, id!))
    .map(({ value }) => (typeof value === "string" ? JSON.stringify(value) : identityOf(value)));
  return !keys.includes(NO_IDENTITY) && new Set(keys).size === keys.length;
}

function valuesIn({ content }: Y.Item): unknown[] {
  return content.getContent() as unknown[];
}
