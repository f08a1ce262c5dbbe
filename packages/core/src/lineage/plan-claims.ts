/** Copies the author records that a renamed document and its versions need to the ledgers of its new names. */
import { Ranges } from "@yarrow/replica";
import { claimsIn, readClaims } from "../authors/authorship.ts";
import type { Claim } from "../authors/claims.ts";
import { fenceOf } from "../companions/records.ts";
import { scopeOf } from "../companions/stored-version.ts";
import { eraOf } from "../companions/names.ts";
import type { HeldVersion } from "./held-versions.ts";
import { carriedScope } from "./plan-versions.ts";
import type { Planning } from "./planning.ts";

export function planClaims(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, row, lineages, plan } = planning;
  const renamed = [...lineages].filter(
    ([incarnation, { to, erased }]) =>
      to.length > 0 &&
      erased === undefined &&
      incarnation < row.incarnation &&
      eraOf(incarnation) === eraOf(row.incarnation),
  );
  const claims = renamed.length === 0 ? [] : readClaims(store, row.name);
  if (claims.length === 0) return;
  const fence = fenceOf(row);
  const present = new Map<string, Map<string, Ranges>>();
  const byScope = Map.groupBy(claims, ({ scope }) => scope);
  const claimsOf = (scope: string): Claim[] =>
    claimsIn([...(byScope.get(scope) ?? []), ...(byScope.get(undefined) ?? [])], scope, fence);
  for (const [incarnation] of renamed.reverse()) {
    const { found, isIncomplete } = planning.destinations(incarnation);
    plan.waits ||= isIncomplete;
    for (const target of found) {
      const scopes = new Map([[String(incarnation), String(target.incarnation)]]);
      for (const version of versions) {
        if (version.carrier === incarnation && version.isWanted)
          scopes.set(scopeOf(version.description), carriedScope(row.name, version, target));
      }
      if (!present.has(target.name)) present.set(target.name, index(readClaims(store, target.name)));
      const known = present.get(target.name)!;
      const missing = [...scopes]
        .flatMap(([from, scope]) => claimsOf(from).map((claim) => ({ ...claim, scope })))
        .filter((claim) => known.get(keyOf(claim))?.contains(claim.from, claim.to) !== true);
      for (const claim of missing) add(known, claim);
      if (missing.length > 0) plan.claims.push({ name: target.name, incarnation: target.incarnation, claims: missing });
    }
  }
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
