/**
 * Finds blocks that both sides have deleted, and at least one has copied. Editors move and restyle a block that way, so
 * the merge shows a block that a user has removed, or shows it twice.
 *
 * No state says whether both sides have deleted a block, or one of them before they parted. The log decides it if the
 * sender lacks something from that update or an earlier one. The deletions just before that are in doubt. Another site
 * settles that from its own log. A tab has no log, so there they count.
 */
import { isRevertClient } from "@yarrow/replica/content";
import * as Y from "yjs";
import { idSetOf, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { parentOf } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { REPLACEMENT_MS } from "../find/arrivals.ts";
import type { Arrivals } from "../find/arrivals.ts";
import { LateSide, deletedBy } from "../find/late-side.ts";
import type { Replay } from "../find/replay.ts";
import { placeholderFinding } from "../model/finding.ts";
import type { Finding, Id } from "../model/finding.ts";
import { BlockText, contentOf, likenessOf, linesIn } from "./block-text.ts";
import { mayHaveMissed } from "./senders.ts";
import type { Sender } from "./senders.ts";
import type { StoredBlock, StoredLine } from "./stored-block.ts";

interface Line {
  readonly type: SharedType;
  readonly keys: readonly string[];
}

/** The lines on each side that are compared with each other, if they have no equal one. */
const COMPARED_LINES_MAX = 1_000;

/** The replay must have the whole log. */
export function findBlocks(replay: Replay, senders: readonly Sender[], atMs: number): Finding[] {
  const lines = [...replay.doc.share.values()].flatMap(linesIn);
  return senders
    .flatMap((sender) => blocksOf(replay, sender, lines))
    .map((block) => {
      // Every peer that sees the same two sides gives the finding the same id.
      const sides = block.sides.map(({ lines: [first] }) => first?.id.join() ?? "");
      const name = `block ${block.original.join()} ${sides.sort().join(" ")}`;
      return { ...placeholderFinding(name, name, atMs), block };
    });
}

/** The finding with this site as its witness, and with the users that its log names. Empty unless it has deleted the block. */
export function witnessed(finding: Finding, arrivals: Arrivals, witness: string): Finding[] {
  const block = finding.block!;
  const deletion = arrivals.all.findLast(({ deleted }) => Y.isDeleted(deleted, Y.createID(...block.character)));
  if (deletion?.segment.source !== "local") return [];
  const writes = block.sides.map(({ lines: [first] }) => first && arrivals.of(Y.createID(...first.id))?.segment);
  const remover = writes.some((segment) => segment?.source === "local") ? undefined : deletion.segment;
  const sides = block.sides.map((side, at) => ({
    ...side,
    user: side.user || ((side.lines.length > 0 ? writes[at] : remover)?.principal ?? ""),
  }));
  return [{ ...finding, block: { ...block, sides, witness } }];
}

function blocksOf({ doc, arrivals }: Replay, sender: Sender, lines: readonly SharedType[]): StoredBlock[] {
  const carrier = sender.brought && arrivals.of(sender.brought);
  const own = sender.side ?? (carrier && LateSide.of(arrivals, carrier));
  const { missed, doubtful } = deletionsBefore(own, sender, arrivals);
  const ours = union(missed, doubtful);
  const both = sender.alsoDeleted(ours);
  if (both.clients.size === 0) return [];
  const theirs = own?.deleted ?? idSetOf([]);
  const either = union(ours, theirs);
  const isLacked = ({ client, clock }: Y.ID): boolean => clock >= (sender.lacked.get(client) ?? Infinity);
  const isBrought = (id: Y.ID): boolean => own?.has(arrivals.of(id)) === true;
  const isNew = (id: Y.ID): boolean =>
    isLacked(id) || isBrought(id) || arrivals.indexOf(id) > (own?.latest.index ?? Infinity);

  const deleted = lines.flatMap((type) => {
    if (!Y.isDeleted(either, type._item!.id)) return [];
    const { keys, units } = new BlockText(contentOf(type, ({ id }) => Y.isDeleted(either, id) && !isNew(id)));
    return keys.length === 0
      ? []
      : { type, keys, character: units[0]!.id, isByBoth: units.every(({ id }) => Y.isDeleted(both, id)) };
  });
  const originals = deleted.filter(({ isByBoth }) => isByBoth);
  if (originals.length === 0) return [];
  const reverts = new Map<number, boolean>();
  const isRevert = ({ client }: Y.ID): boolean =>
    reverts.getOrInsertComputed(client, () => isRevertClient(doc, client));
  const written = lines.flatMap((type) => {
    const units = contentOf(type);
    const isWritten = units.length > 0 && units.every(({ id }) => isNew(id)) && !isRevert(units[0]!.id);
    return isWritten ? { type, units, keys: new BlockText(units).keys } : [];
  });
  const copies = [
    { removed: ours, hasWritten: isLacked },
    { removed: theirs, hasWritten: isBrought },
  ].map(({ removed, hasWritten }) => {
    // A line that only this side has deleted explains an equal new one.
    const moved = deleted.filter(({ type, isByBoth }) => !isByBoth && Y.isDeleted(removed, type._item!.id));
    const candidates = written.filter(({ units }) => units.some(({ id }) => hasWritten(id)));
    return matchCopies([...moved, ...originals], candidates);
  });

  const blocks = Map.groupBy(originals, ({ type }) => outermost(type, (id) => Y.isDeleted(both, id)));
  return [...blocks].flatMap(([{ _item: original }, sources]) => {
    const [here, there] = copies.map((found) =>
      sources.flatMap((source): StoredLine[] => {
        const copy = found.get(source)?.type;
        if (copy === undefined) return [];
        const top = idOf(outermost(copy, isNew)._item!.id);
        return [{ id: idOf(copy._item!.id), source: idOf(source.type._item!.id), top, base: source.keys }];
      }),
    ) as [StoredLine[], StoredLine[]];
    if (there.length === 0 && (here.length === 0 || sender.kind === "write")) return [];
    const user = here[0] ? arrivals.userOf(Y.createID(...here[0].id)) : arrivals.deleterOf(original!.id);
    const sides = [
      { lines: here, user: user ?? "" },
      { lines: there, user: sender.user },
    ];
    const { character } = sources[0]!;
    const isInDoubt = sender.kind === "link" && Y.isDeleted(doubtful, character);
    return { original: idOf(original!.id), sides, character: idOf(character), isInDoubt };
  });
}

/** What this peer had deleted, although the sender had not received that update, or may not have. */
function deletionsBefore(
  own: LateSide | undefined,
  sender: Sender,
  arrivals: Arrivals,
): Record<"missed" | "doubtful", IdSet> {
  const earlier = arrivals.all.slice(0, own?.latest.index).filter((one) => !own?.has(one));
  if (sender.kind === "held") {
    const since = earlier.filter(({ row }) => row.sequence! > own!.latest.segment.behind!.position);
    return {
      missed: deletedBy(since.filter(({ segment }) => mayHaveMissed(sender, segment.update))),
      doubtful: idSetOf([]),
    };
  }
  const starts = [...sender.lacked].map(([client, clock]) => earlier.indexOf(arrivals.of(Y.createID(client, clock))!));
  const first = Math.max(
    0,
    starts.reduce((least, index) => Math.min(least, index), earlier.length),
  );
  const missed = earlier.slice(first).filter(({ segment }) => mayHaveMissed(sender, segment.update));
  // Without a copy from the sender, a deletion matters only as the cut that this side has pasted.
  const sinceMs =
    sender.brought === undefined ? (earlier[first]?.row.arrivedMs ?? Infinity) - REPLACEMENT_MS : -Infinity;
  const lastSeen = earlier.slice(0, first).findLastIndex(({ inserts, row }) => inserts || row.arrivedMs < sinceMs);
  return {
    missed: deletedBy(missed),
    doubtful: deletedBy(sender.kind === "write" ? [] : earlier.slice(lastSeen + 1, first)),
  };
}

/** Gives each source the candidate that is most like it. Of equal sources, the first ones get a candidate. */
function matchCopies(sources: readonly Line[], candidates: readonly Line[]): Map<Line, Line> {
  const copies = new Map<Line, Line>();
  const equals = Map.groupBy(candidates.toReversed(), ({ keys }) => keys.join());
  for (const source of sources) {
    const equal = equals.get(source.keys.join())?.pop();
    if (equal !== undefined) copies.set(source, equal);
  }
  const free = new Set([...equals.values()].flat().slice(0, COMPARED_LINES_MAX));
  const unmatched = sources.filter((source) => !copies.has(source)).slice(-COMPARED_LINES_MAX);
  const pairs = [...free].flatMap((copy) => {
    const keys = new Set(copy.keys);
    return unmatched
      .map((source) => ({ source, copy, likeness: likenessOf(source.keys, keys) }))
      .filter(({ likeness }) => likeness > 0);
  });
  for (const { source, copy } of pairs.sort((left, right) => right.likeness - left.likeness))
    if (!copies.has(source) && free.delete(copy)) copies.set(source, copy);
  return copies;
}

function outermost(type: SharedType, belongs: (id: Y.ID) => boolean): SharedType {
  const parent = parentOf(type)!;
  return parent instanceof Y.XmlElement && parent._item !== null && belongs(parent._item.id)
    ? outermost(parent, belongs)
    : type;
}

function idOf({ client, clock }: Y.ID): Id {
  return [client, clock];
}
