/**
 * Resolves a document's attributions into one author per clock. The result depends only on the set of attributions, so
 * it is the same on every peer. Clocks that two different users are named for have no author, because either name could
 * be wrong.
 */
import { MERGED_LIMITS, Ranges, endingOf, originMark, originsOf, reusedMark, scanUpdate } from "@yarrow/replica";
import { authoredSections } from "@yarrow/replica";
import type { ArrivalSequence, HistoryEntry, Store, WritersOf } from "@yarrow/replica";
import { loadAlive, unlessDamaged } from "../../documents/reader.ts";
import { LEDGER_ROOT, MINUTE_MS, addAttributionsOf, ledgerName, parseAttributions } from "./attributions.ts";
import type { Attribution } from "./attributions.ts";
import { cutBy } from "./spans.ts";

/** Each row may hold a whole document. */
const ROWS_PER_READ = 64;

/** Sorted, disjoint attributions by client. `user` is "" where attributions conflict. */
export type Authorship = ReadonlyMap<number, readonly Attribution[]>;

/**
 * The attributions in the ledger, plus those of the log rows after `recordedThrough`, which are about to be added to
 * it.
 */
export function readAttributions(store: Store, name: string, recordedThrough?: ArrivalSequence): Attribution[] {
  const row = store.readDocument(name);
  if (row === undefined) return [];
  const attributions = readLedger(store, ledgerName(name, row.incarnation));
  for (let after = recordedThrough; after !== undefined;) {
    const rows = store.readLog(row.id, row.incarnation, after, ROWS_PER_READ);
    for (const logRow of rows) addAttributionsOf(logRow, attributions);
    after = rows.at(-1)?.sequence;
  }
  return attributions;
}

/** Those of the attributions that a ledger lacks in their scope. A ledger that cannot be read lacks all. */
export function missingIn(store: Store, ledger: string, attributions: readonly Attribution[]): Attribution[] {
  const byScope = Map.groupBy(unlessDamaged(() => readLedger(store, ledger)) ?? [], ({ scope }) => scope);
  const tests = new Map([...byScope].map(([scope, held]) => [scope, coveredBy(held)]));
  return attributions.filter((one) => tests.get(one.scope)?.(one) !== true);
}

/**
 * The attributions that apply in a scope. One without a scope applies unless an import or a rename has reused its
 * client.
 */
export function attributionsIn(
  attributions: readonly Attribution[],
  scope: string,
  fence: ReadonlySet<number>,
): Attribution[] {
  const isReused = (client: number): boolean => fence.size > 0 && fence.has(reusedMark(Number(scope), client));
  const own = attributions.filter((attribution) =>
    attribution.scope === undefined ? !isReused(attribution.client) : attribution.scope === scope,
  );
  return own.concat(impliedIn(attributions, scope, fence));
}

/**
 * A document that returns to a name brings its attributions again. Those that it had under this name both before and
 * after a stay also apply during it, so the ledger needs only their first and last copy.
 */
export function impliedIn(
  attributions: readonly Attribution[],
  scope: string,
  fence: ReadonlySet<number>,
): Attribution[] {
  const incarnation = Number(scope);
  if (!Number.isInteger(incarnation) || endingOf(fence, incarnation) !== "renamed") return [];
  const later = attributions.filter((one) => Number(one.scope) > incarnation);
  if (later.length === 0) return [];
  const origins = originsOf(fence, incarnation);
  const isSameDocument = (one: Attribution): boolean =>
    origins.every((origin) => fence.has(originMark(Number(one.scope), origin)));
  const hadBefore = coveredBy(attributions.filter((one) => Number(one.scope) < incarnation && isSameDocument(one)));
  return later.filter((one) => isSameDocument(one) && hadBefore(one)).map((one) => ({ ...one, scope }));
}

/** Returns a test of whether these attributions name the same user for all clocks of another, in any scope. */
export function coveredBy(attributions: readonly Attribution[]): (attribution: Attribution) => boolean {
  const keyOf = ({ client, user }: Attribution): string => `${client} ${user}`;
  const clocks = new Map<string, Ranges>();
  for (const [key, own] of Map.groupBy(attributions, keyOf))
    clocks.set(key, Ranges.from(own.sort((a, b) => a.from - b.from).flatMap(({ from, to }) => [from, to])));
  return (one) => clocks.get(keyOf(one))?.contains(one.from, one.to) === true;
}

export function resolveAttributions(attributions: readonly Attribution[]): Authorship {
  const byClient = Map.groupBy(attributions, ({ client }) => client);
  return new Map([...byClient].map(([client, own]) => [client, resolveClient(own)]));
}

/** Names the authors of a log segment for the history. Attributions take precedence over the name in the log. */
export function writersBy(attributions: readonly Attribution[], fence: ReadonlySet<number>): WritersOf {
  const resolved = new Map<number, Authorship>();
  return ({ principal, update }, incarnation) => {
    const authorship = resolved.getOrInsertComputed(incarnation, () =>
      resolveAttributions(attributionsIn(attributions, String(incarnation), fence)),
    );
    if (authorship.size === 0) return [[principal, update.length]];
    const bytes = new Map<string, number>();
    let unattributed = update.length;
    const scanned = scanUpdate(update, MERGED_LIMITS);
    const authored = new Set(authoredSections(scanned));
    // Markers and containers count only where they supply a name that the log lacks.
    const sections = scanned.sections.filter(
      (section) => authored.has(section) || (principal === "" && authorship.get(section.client)?.[0]?.user),
    );
    const clocks = sections.reduce((sum, { start, end }) => sum + end - start, 0);
    let seen = 0;
    for (const { client, start, end } of sections) {
      for (const { from, to, span } of cutBy(authorship.get(client), { from: start, to: end })) {
        if (span === undefined) continue;
        seen += to - from;
        const rest = Math.floor((update.length * (clocks - seen)) / clocks);
        bytes.set(span.user, (bytes.get(span.user) ?? 0) + unattributed - rest);
        unattributed = rest;
      }
    }
    // A sender who brought another user's text may have brought the rest, too.
    const sender = [...bytes.keys()].every((user) => user === principal) ? principal : "";
    if (unattributed > 0) bytes.set(sender, (bytes.get(sender) ?? 0) + unattributed);
    return bytes;
  };
}

/** Adds the users whom the ledger names for a deletion. Disconnected sites may each have deleted the document. */
export function withDeleters(entry: HistoryEntry, attributions: readonly Attribution[]): HistoryEntry {
  if (entry.kind !== "deleted") return entry;
  const tombstone = String(entry.incarnation);
  const users = new Set(attributions.filter(({ scope }) => scope === tombstone).map(({ user }) => user));
  for (const { principal } of entry.writers) users.delete(principal);
  const others = [...users].sort().map((principal) => ({ principal, source: "repair" as const, updates: 0, bytes: 0 }));
  return { ...entry, writers: [...entry.writers, ...others] };
}

/** The `by` and `at` of content with this resolved attribution. */
export function authorOf(span: Attribution | undefined): { by: string | undefined; at: Date | undefined } {
  if (!span?.user) return { by: undefined, at: undefined };
  return { by: span.user, at: span.isSummary ? undefined : new Date(span.minute * MINUTE_MS) };
}

function readLedger(store: Store, ledger: string): Attribution[] {
  return parseAttributions(loadAlive(store, ledger)?.getText(LEDGER_ROOT).toJSON() ?? "");
}

function resolveClient(attributions: readonly Attribution[]): Attribution[] {
  const waiting = attributions.toSorted((a, b) => b.from - a.from);
  const bounds = [...new Set(attributions.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const resolved: Attribution[] = [];
  let covering: Attribution[] = [];
  for (const [index, from] of bounds.entries()) {
    covering = covering.filter(({ to }) => to > from);
    while (waiting.at(-1)?.from === from) covering.push(waiting.pop()!);
    if (covering.length === 0) continue;
    const exact = covering.filter(({ isSummary }) => !isSummary);
    const first = (exact.length > 0 ? exact : covering).reduce((a, b) => (b.minute < a.minute ? b : a));
    const user = covering.every((attribution) => attribution.user === first.user) ? first.user : "";
    resolved.push({ ...first, from, to: bounds[index + 1]!, user });
  }
  return resolved;
}
