/**
 * Resolves a document's claims into one author per clock. The result depends only on the set of claims, so it is the
 * same on every peer. Clocks that two different users claim have no author, because either name could be wrong.
 */
import { MERGED_LIMITS, reusedMark, scanUpdate } from "@yarrow/replica";
import type { ArrivalSequence, Store, WritersOf } from "@yarrow/replica";
import { loadAlive } from "../companions/read-stored.ts";
import { LEDGER_ROOT, addClaimsOf, ledgerName, parseClaims } from "./claims.ts";
import type { Claim } from "./claims.ts";
import { cutBy } from "./spans.ts";

/** Each row may hold a whole document. */
const ROWS_PER_READ = 64;

/** Sorted, disjoint claims by client. `user` is "" where claims conflict. */
export type Authorship = ReadonlyMap<number, readonly Claim[]>;

/** The claims in the ledger, plus those of the log rows after `recordedThrough`, which are about to be added to it. */
export function readClaims(store: Store, name: string, recordedThrough?: ArrivalSequence): Claim[] {
  const row = store.readDocument(name);
  if (row === undefined) return [];
  const ledger = loadAlive(store, ledgerName(name, row.incarnation));
  const claims = parseClaims(ledger?.getText(LEDGER_ROOT).toJSON() ?? "");
  for (let after = recordedThrough; after !== undefined;) {
    const rows = store.readLog(row.id, row.incarnation, after, ROWS_PER_READ);
    for (const logRow of rows) addClaimsOf(logRow, claims);
    after = rows.at(-1)?.sequence;
  }
  return claims;
}

/** The claims that apply in a scope. One without a scope applies unless an import or a rename has reused its client. */
export function claimsIn(claims: readonly Claim[], scope: string, fence: ReadonlySet<number>): Claim[] {
  const isReused = (client: number): boolean => fence.size > 0 && fence.has(reusedMark(Number(scope), client));
  return claims.filter((claim) => (claim.scope === undefined ? !isReused(claim.client) : claim.scope === scope));
}

export function resolveClaims(claims: readonly Claim[]): Authorship {
  const byClient = Map.groupBy(claims, ({ client }) => client);
  return new Map([...byClient].map(([client, own]) => [client, resolveClient(own)]));
}

/** Names the authors of a log segment for the history. Claims take precedence over the name in the log. */
export function writersBy(claims: readonly Claim[], fence: ReadonlySet<number>): WritersOf {
  const resolved = new Map<number, Authorship>();
  return ({ principal, update }, incarnation) => {
    const authorship = resolved.get(incarnation) ?? resolveClaims(claimsIn(claims, String(incarnation), fence));
    resolved.set(incarnation, authorship);
    const bytes = new Map<string, number>();
    let unclaimed = update.length;
    const { sections } = authorship.size === 0 ? { sections: [] } : scanUpdate(update, MERGED_LIMITS);
    const clocks = sections.reduce((sum, { start, end }) => sum + end - start, 0);
    let seen = 0;
    for (const { client, start, end } of sections) {
      for (const { from, to, span } of cutBy(authorship.get(client), { from: start, to: end })) {
        if (span === undefined) continue;
        seen += to - from;
        const rest = Math.floor((update.length * (clocks - seen)) / clocks);
        bytes.set(span.user, (bytes.get(span.user) ?? 0) + unclaimed - rest);
        unclaimed = rest;
      }
    }
    // A sender who brought another user's text may have brought the rest, too.
    const sender = [...bytes.keys()].every((user) => user === principal) ? principal : "";
    if (unclaimed > 0) bytes.set(sender, (bytes.get(sender) ?? 0) + unclaimed);
    return bytes;
  };
}

function resolveClient(claims: readonly Claim[]): Claim[] {
  const waiting = claims.toSorted((a, b) => b.from - a.from);
  const bounds = [...new Set(claims.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const resolved: Claim[] = [];
  let covering: Claim[] = [];
  for (const [index, from] of bounds.entries()) {
    covering = covering.filter(({ to }) => to > from);
    while (waiting.at(-1)?.from === from) covering.push(waiting.pop()!);
    if (covering.length === 0) continue;
    const first = covering.reduce((a, b) => (b.minute < a.minute ? b : a));
    const user = covering.every((claim) => claim.user === first.user) ? first.user : "";
    resolved.push({ ...first, from, to: bounds[index + 1]!, user });
  }
  return resolved;
}
