/**
 * Works out how to shrink a ledger, from one snapshot of the store, in the worker thread.
 *
 * A disconnected site can save a version or find a conflict in any earlier state, at any later time. So attributions
 * that this peer no longer needs are joined into summaries, which keep the user of every clock and lose only the minute.
 *
 * 1. An attribution stays as it is if any of its content is visible in the document or in a version, or has not arrived.
 * 2. The attributions of a renamed incarnation stay until its new names have them.
 * 3. Users who share a client id, as HTTP writers do, leave attributions that cannot be joined. The oldest of those
 *    beyond `OBSOLETE_MAX` are dropped, unless the history or a conflict refers to them, or another user claims them.
 * 4. Despite 2, copies that renames have left are dropped if others imply them, and no version shows their content.
 */
import { assemble, decodeFinding, idSetOf, rangesOf } from "@yarrow/content/conflicts";
import { isAlive } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { Ranges, endingOf, readEnded } from "@yarrow/replica";
import type { DocumentRow, Store } from "@yarrow/replica";
import * as Y from "yjs";
import { readLedgers } from "../../companions/conflict-ledger.ts";
import { loadAlive, readAlive } from "../../documents/reader.ts";
import { fenceOf, readLineage } from "../../companions/records.ts";
import { readVersion, scopeOf, versionSizes } from "../../companions/stored-version.ts";
import { LEDGER_ROOT, MINUTE_MS, ledgerName, parseEntries } from "./attributions.ts";
import type { Attribution, LedgerEntry } from "./attributions.ts";
import { coveredBy, impliedIn, readAttributions, resolveAttributions } from "./authorship.ts";

/** Attributions of deleted content that a ledger keeps for disconnected sites, after joining. Each has about 60 bytes. */
export const OBSOLETE_MAX = 10_000;

export interface Pruning {
  readonly ledger: string;
  readonly incarnation: Incarnation;
  /** A Yjs update that deletes lines of the ledger. It must be committed together with the summaries. */
  readonly deletion: Uint8Array;
  readonly summaries: readonly Attribution[];
}

/** Touching attributions of one user, and the one that can replace them. */
interface Group {
  joined: Attribution;
  readonly entries: LedgerEntry[];
}

type Test = (attribution: Attribution) => boolean;

/** Undefined if there is nothing to gain. Errors: YARROW_DOCUMENT_QUARANTINED. */
export function planPruning(store: Store, name: string): Pruning | undefined {
  const row = store.readDocument(name);
  const ledger = row && store.readDocument(ledgerName(name, row.incarnation));
  const doc = ledger && loadAlive(store, ledger.name);
  if (row === undefined || ledger === undefined || doc === undefined) return undefined;
  const entries = parseEntries(doc.getText(LEDGER_ROOT).toJSON());
  const inVersions = visibleInVersions(store, name);
  const isObsolete = obsoleteIn(store, row, inVersions);
  const implied = new Set(
    impliedOf(entries, fenceOf(row)).filter(
      ({ attribution }) => !overlaps(inVersions.get(attribution.scope!), attribution),
    ),
  );
  const groups = groupsOf(entries.filter((entry) => !implied.has(entry) && isObsolete(entry.attribution)));
  const dropped = new Set(groups.length > OBSOLETE_MAX ? excessOf(store, name, groups, entries) : []);
  const replaced = groups.filter((group) => group.entries.length > 1 && !dropped.has(group));
  const removed = [...implied, ...[...dropped, ...replaced].flatMap((group) => group.entries)];
  if (removed.length === 0) return undefined;
  const summaries = replaced.map(({ joined }) => joined);
  return { ledger: ledger.name, incarnation: ledger.incarnation, deletion: deleteEntries(doc, removed), summaries };
}

/** Invariant 4. */
function impliedOf(entries: readonly LedgerEntry[], fence: ReadonlySet<number>): LedgerEntry[] {
  const all = entries.map(({ attribution }) => attribution);
  return [...Map.groupBy(entries, ({ attribution }) => attribution.scope)].flatMap(([scope, own]) => {
    const isImplied = coveredBy(scope === undefined ? [] : impliedIn(all, scope, fence));
    return own.filter(({ attribution }) => isImplied(attribution));
  });
}

/** Invariants 1 and 2. */
function obsoleteIn(store: Store, row: DocumentRow, inVersions: ReadonlyMap<string, Map<number, Ranges>>): Test {
  const [fence, lineages] = [fenceOf(row), readLineage(store, row.name)];
  const ledgers = new Map<string, Attribution[]>();
  const testFor = (scope: string | undefined): Test => {
    const incarnation = Number(scope ?? row.incarnation);
    // This scope came with a version, which may still be on its way.
    if (!Number.isInteger(incarnation)) return () => inVersions.has(scope!);
    if (incarnation > row.incarnation || !isAlive(incarnation)) return () => false;
    if (incarnation === row.incarnation) {
      const deletes = readAlive(store, row.name)?.deletes;
      return ({ client, from, to }) => deletes?.get(client)?.contains(from, to) === true;
    }
    const targets = lineages.get(incarnation)?.to ?? [];
    if (targets.length === 0) {
      // A deleted incarnation can become a kept version while it is in the history.
      const isGone = endingOf(fence, incarnation) !== "renamed" && readEnded(store, row, incarnation).length === 0;
      return () => isGone;
    }
    const copies = targets.map((target) => {
      const ledger = ledgers.getOrInsertComputed(target.name, () => readAttributions(store, target.name));
      const copied = String(target.incarnation);
      const implied = impliedIn(ledger, copied, fenceOf(store.readDocument(target.name)));
      return byClient([...ledger.filter((copy) => copy.scope === copied), ...implied]);
    });
    return ({ client, from, to }) => copies.every((copied) => copied.get(client)?.contains(from, to) === true);
  };
  const tests = new Map<string | undefined, Test>();
  return (attribution) => {
    const { scope } = attribution;
    const test = tests.getOrInsertComputed(scope, testFor);
    const visible = scope === undefined ? [...inVersions.values()] : [inVersions.get(scope)];
    return test(attribution) && !visible.some((clocks) => overlaps(clocks, attribution));
  };
}

/** The clocks that versions show, by scope and client. */
function visibleInVersions(store: Store, name: string): Map<string, Map<number, Ranges>> {
  const scopes = new Map<string, Map<number, Ranges>>();
  for (const id of versionSizes(store, name).keys()) {
    const version = readVersion(store, name, id);
    if (version === undefined) continue;
    const visible = scopes.getOrInsertComputed(scopeOf(version), () => new Map());
    for (const update of version.waiting === undefined ? [version.update] : [version.update, version.waiting]) {
      for (const struct of Y.decodeUpdate(update).structs) {
        if (!(struct instanceof Y.Item) || struct.content instanceof Y.ContentDeleted) continue;
        add(visible, struct.id.client, struct.id.clock, struct.id.clock + struct.length);
      }
    }
  }
  return scopes;
}

function groupsOf(entries: readonly LedgerEntry[]): Group[] {
  const groups: Group[] = [];
  const writers = Map.groupBy(entries, ({ attribution: { scope, client, user } }) => `${scope} ${client} ${user}`);
  for (const own of writers.values()) {
    let group: Group | undefined;
    for (const entry of own.sort((a, b) => a.attribution.from - b.attribution.from)) {
      const { from, to, minute, isSummary } = entry.attribution;
      if (group === undefined || from > group.joined.to) {
        groups.push((group = { joined: entry.attribution, entries: [entry] }));
        continue;
      }
      const { joined } = group;
      group.entries.push(entry);
      group.joined = {
        ...joined,
        to: Math.max(joined.to, to),
        minute: Math.max(joined.minute, minute),
        ...((isSummary === true || minute !== joined.minute) && { isSummary: true }),
      };
    }
  }
  return groups;
}

/** Invariant 3. */
function excessOf(store: Store, name: string, groups: readonly Group[], entries: readonly LedgerEntry[]): Group[] {
  const needed = new Map<number, Ranges>();
  const findings = readLedgers(store, name).flatMap((ledger) => ledger.findings.map(decodeFinding));
  for (const { authored } of assemble(findings, idSetOf([])))
    for (const { id, length } of rangesOf(authored)) add(needed, id.client, id.clock, id.clock + length);
  for (const [client, spans] of resolveAttributions(entries.map(({ attribution }) => attribution)))
    for (const { from, to, user } of spans) if (user === "") add(needed, client, from, to);
  const expiredMinute = Math.floor(store.prunedThroughMs() / MINUTE_MS);
  return groups
    .toSorted((a, b) => b.joined.minute - a.joined.minute || b.joined.from - a.joined.from)
    .slice(OBSOLETE_MAX)
    .filter(({ joined }) => joined.minute < expiredMinute && !overlaps(needed, joined));
}

/** Deletes in one pass over the text, with one operation for each run of adjacent entries. */
function deleteEntries(doc: Y.Doc, entries: readonly LedgerEntry[]): Uint8Array {
  const runs = Ranges.from(entries.toSorted((a, b) => a.start - b.start).flatMap(({ start, end }) => [start, end]));
  const delta = runs.view().map((bound, index, bounds) => ({
    [index % 2 === 0 ? "retain" : "delete"]: bound - (bounds[index - 1] ?? 0),
  }));
  let deletion!: Uint8Array;
  doc.once("update", (update: Uint8Array) => (deletion = update));
  doc.getText(LEDGER_ROOT).applyDelta(delta);
  return deletion;
}

function byClient(attributions: readonly Attribution[]): Map<number, Ranges> {
  const clocks = new Map<number, Ranges>();
  for (const { client, from, to } of attributions) add(clocks, client, from, to);
  return clocks;
}

function add(clocks: Map<number, Ranges>, client: number, from: number, to: number): void {
  clocks.getOrInsertComputed(client, () => Ranges.empty()).add(from, to);
}

function overlaps(clocks: ReadonlyMap<number, Ranges> | undefined, { client, from, to }: Attribution): boolean {
  const bounds = clocks?.get(client)?.view() ?? [];
  let index = 0;
  for (let high = bounds.length; index < high;) {
    const middle = (index + high) >>> 1;
    if (bounds[middle]! <= from) index = middle + 1;
    else high = middle;
  }
  // An odd index means that `from` lies inside a range.
  return index % 2 === 1 || (bounds[index] ?? to) < to;
}
