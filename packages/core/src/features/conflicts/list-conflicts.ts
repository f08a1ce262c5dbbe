/** Shows the open conflicts of a document as the API does, in the worker thread. */
import { currentIn, isOutdated, pathOf, rangesOf } from "@yarrow/content/conflicts";
import { showBlock, showRival, showWord, textOf, valueOf } from "@yarrow/content/conflicts";
import type { RivalConflict } from "@yarrow/content/conflicts";
import type { ArrivalSequence, Store } from "@yarrow/replica";
import type { Conflict } from "../../api/conflicts.ts";
import { incarnationOf, readAlive } from "../../documents/reader.ts";
import { fenceOf } from "../../companions/records.ts";
import { scopeOf } from "../../companions/stored-version.ts";
import { attributionsIn, readAttributions } from "../authors/index.ts";
import { closingsOf } from "./closings.ts";
import type { Closing } from "./closings.ts";
import { WORD_VALUES_CHARACTERS_MAX } from "./limits.ts";
import { listChanges, restoreOptions } from "./list-changes.ts";
import { presentOf, readOpen, readRecorded } from "./open-conflicts.ts";
import type { OpenConflict, Recorded } from "./open-conflicts.ts";

export interface Listed {
  readonly conflicts: Conflict[];
  /** Whether an edit of the document can open or close some. */
  readonly hasRivals: boolean;
  /** Whether it has findings of words. One that is not listed can return, as when its paragraph is pasted again. */
  readonly hasWords: boolean;
  /** Names its findings of blocks, including those that wait for a witness. */
  readonly blocks: readonly string[];
  /** Some may be missing, because a ledger is damaged, or the document from which rivals are read. */
  readonly isPartial: boolean;
  /** The ids of those that a user has caused by restoring. A listener that restores them again would never end. */
  readonly rejoined: readonly string[];
  readonly closings: ReadonlyMap<string, Closing>;
}

/** `recordedThrough` is the position of the author records; see `readAttributions`. */
export function listOpen(
  store: Store,
  name: string,
  recordedThrough: ArrivalSequence | undefined,
  schema: string | undefined,
): Listed {
  const present = presentOf(store, name);
  const known = readRecorded(store, name);
  const open = readOpen(store, name, present, known);
  const attributions = Map.groupBy(
    open.length === 0 ? [] : readAttributions(store, name, recordedThrough),
    ({ client }) => client,
  );
  const { ledgers } = known;
  const [fence, holders] = [fenceOf(store.readDocument(name)), ledgers.map(({ holder }) => holder)];
  const doc = open.some(({ isFormer }) => !isFormer) ? present() : undefined;
  const currentOf = doc && currentIn(doc);
  const allChanges =
    doc && listChanges(store, name, open, doc, restoreOptions(store, name, schema, true, known.resolved));
  let wordCharacters = 0;
  const conflicts = open.map(({ id, kind, atMs, parts, version, rival, word, block, unlisted, lateBy }): Conflict => {
    const scopes = version === undefined ? holders.map(String) : [scopeOf(version)];
    const side = rival ?? word ?? block;
    const authors = (side === undefined ? parts : [side]).map((part) => {
      const recorded = rangesOf(part.authored).flatMap(({ id: { client, clock }, length }) =>
        scopes
          .flatMap((scope) => attributionsIn(attributions.get(client) ?? [], scope, fence))
          .filter(({ from, to }) => from < clock + length && clock < to),
      );
      return recorded.length > 0 ? recorded.map(({ user }) => user) : part.users.length > 0 ? part.users : [null];
    });
    const given = lateBy === undefined ? version?.by : lateBy;
    const [by = null, ...others] = new Set(given === undefined ? authors.flat() : [given]);
    const origin = { by: others.length === 0 ? by : null, at: new Date(atMs) };
    if (rival !== undefined) return { id, name, kind, ...withChanges(rival), ...origin };
    if (block !== undefined) return { id, name, kind, ...showBlock(block), ...origin };
    if (word !== undefined) {
      wordCharacters += word.place.line.text.length;
      return { id, name, kind, ...showWord(word, wordCharacters <= WORD_VALUES_CHARACTERS_MAX), ...origin };
    }
    if (unlisted !== undefined) {
      const text = `At least ${unlisted} more words were joined, which are not listed.`;
      return { id, name, kind, root: null, path: null, value: null, text, unlisted, ...origin };
    }
    const { file, removals = [] } = version?.late ?? {};
    if (file !== undefined)
      return { id, name, kind, root: null, path: null, value: { file: file.id }, text: file.filename, ...origin };
    const shown = parts.map((part) => ({ root: part.place.root, path: pathOf(part), value: valueOf(part) }));
    const text = parts.map(textOf).join("\n");
    const content =
      version === undefined
        ? { ...shown[0]!, ...(kind !== "deleted" && currentOf?.(parts[0]!)) }
        : { root: null, path: null, value: [...shown, ...removals] };
    const changes = allChanges?.get(id);
    const conflict = { id, name, kind, ...content, ...(changes && { changes }), text, ...origin };
    return version === undefined ? conflict : { ...conflict, version: version.id };
  });
  return { conflicts, closings: closingsOf(store, name, open, known), ...joinsOf(store, name, open, known, present) };
}

/** What the index needs to know of the conflicts that depend on the present document. */
function joinsOf(
  store: Store,
  name: string,
  open: readonly OpenConflict[],
  { ledgers }: Recorded,
  present: ReturnType<typeof presentOf>,
): Omit<Listed, "conflicts" | "closings"> {
  const own = ledgers.filter(({ holder }) => holder >= incarnationOf(store, name));
  const findings = own.flatMap(({ decoded }) => decoded);
  const rivals = findings.filter((one) => one.rivals !== undefined);
  const hasWords = findings.some(({ join, block }) => (join ?? block) !== undefined);
  const rejoined = open.flatMap(({ id, rival }) => (rival?.isRejoined ? id : []));
  const document = rivals.length === 0 && !hasWords ? undefined : readAlive(store, name);
  const lacksRivals = document !== undefined && (document.state === "incomplete" || present() === undefined);
  return {
    rejoined,
    hasWords,
    blocks: findings.flatMap(({ block, place }) => (block ? place.id : [])),
    isPartial: lacksRivals || ledgers.some((ledger) => ledger.row.quarantined),
    hasRivals:
      lacksRivals ||
      open.some(({ word, block }) => (word ?? block) !== undefined) ||
      rivals.some((one) => present() === undefined || !isOutdated(present()!, one)),
  };
}

function withChanges(rival: RivalConflict): ReturnType<typeof showRival> & Pick<Conflict, "changes"> {
  const shown = showRival(rival);
  const { root, path, value, current } = shown;
  return current === undefined || rival.isPartial ? shown : { ...shown, changes: [{ root, path, value, current }] };
}
