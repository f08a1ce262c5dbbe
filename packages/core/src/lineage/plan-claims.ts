/** Copies the author records that a renamed document and its versions need to the ledgers of its new names. */
import type { Incarnation } from "@yarrow/protocol";
import { Ranges, readSeen } from "@yarrow/replica";
import { claimsIn, readClaims } from "../authors/authorship.ts";
import type { Claim } from "../authors/claims.ts";
import { begunRecord, fenceOf } from "../companions/records.ts";
import type { NamedIncarnation } from "../companions/records.ts";
import { scopeOf } from "../companions/stored-version.ts";
import { eraOf } from "../companions/names.ts";
import { idOf } from "./destinations.ts";
import type { HeldVersion } from "./held-versions.ts";
import { carriedScope } from "./plan-versions.ts";
import type { Planning } from "./planning.ts";

/** Where the claims of an incarnation go. */
interface Route {
  readonly incarnation: Incarnation;
  readonly target: NamedIncarnation;
  /** An unfinished rename has copied only this much. Any user of the target may have written the clocks beyond it. */
  readonly clockOf: (client: number) => number;
}

export function planClaims(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, row, plan } = planning;
  const routes = routesOf(planning);
  const byScope = Map.groupBy(routes.length === 0 ? [] : readClaims(store, row.name), ({ scope }) => scope);
  if (byScope.size === 0) return;
  const fence = fenceOf(row);
  const claimsOf = (scope: string): Claim[] =>
    claimsIn([...(byScope.get(scope) ?? []), ...(byScope.get(undefined) ?? [])], scope, fence);
  const present = new Map<string, Map<string, Ranges>>();
  for (const { incarnation, target, clockOf } of routes) {
    const scope = String(target.incarnation);
    const wanted = claimsOf(String(incarnation)).map((claim) => ({
      ...claim,
      scope,
      to: Math.min(claim.to, clockOf(claim.client)),
    }));
    const earlier = versions.filter(
      ({ description, holder, carrier = incarnation, isWanted }) =>
        isWanted && carrier === incarnation && holder <= incarnation && description.incarnation !== incarnation,
    );
    const scopes = new Map(
      earlier.map((version) => [
        scopeOf(version.description),
        carriedScope(row.name, { ...version, carrier: incarnation }, target),
      ]),
    );
    for (const [from, carried] of scopes) for (const claim of claimsOf(from)) wanted.push({ ...claim, scope: carried });
    if (!present.has(target.name)) present.set(target.name, index(readClaims(store, target.name)));
    const known = present.get(target.name)!;
    const missing = wanted.filter(
      (claim) => claim.from < claim.to && known.get(keyOf(claim))?.contains(claim.from, claim.to) !== true,
    );
    for (const claim of missing) add(known, claim);
    if (missing.length > 0) plan.claims.push({ name: target.name, incarnation: target.incarnation, claims: missing });
  }
}

function routesOf({ store, reader, row, lineages, plan }: Planning): Route[] {
  const routes: Route[] = [];
  const follow = (incarnation: Incarnation, start: NamedIncarnation, clockOf: Route["clockOf"]): void => {
    const { found, isIncomplete } = reader.destinationsOf(start);
    plan.waits ||= isIncomplete;
    for (const target of found) routes.push({ incarnation, target, clockOf });
  };
  for (const [incarnation, { begun, to, erased }] of [...lineages].reverse()) {
    if (erased !== undefined || eraOf(incarnation) !== eraOf(row.incarnation)) continue;
    const source = { name: row.name, incarnation };
    if (to.length > 0 && incarnation < row.incarnation) follow(incarnation, source, () => Number.POSITIVE_INFINITY);
    for (const target of begun) {
      if (to.some((finished) => idOf(finished) === idOf(target))) continue;
      follow(
        incarnation,
        target,
        readSeen(fenceOf(store.readDocument(begunRecord(source, target))), target.incarnation),
      );
    }
  }
  return routes;
}

function index(claims: readonly Claim[]): Map<string, Ranges> {
  const ranges = new Map<string, Ranges>();
  for (const claim of claims) add(ranges, claim);
  return ranges;
}

function add(ranges: Map<string, Ranges>, claim: Claim): void {
  const key = keyOf(claim);
  if (!ranges.has(key)) ranges.set(key, Ranges.empty());
  ranges.get(key)!.add(claim.from, claim.to);
}

function keyOf({ scope, client, user }: Claim): string {
  return `${scope} ${client} ${user}`;
}
