/** Copies the author records that a renamed document and its versions need to the ledgers of its new names. */
import type { Incarnation } from "@yarrow/protocol";
import { Ranges, beganWith, readSeen } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import { attributionsIn, readAttributions } from "../authors/index.ts";
import type { Attribution } from "../authors/index.ts";
import { readAlive } from "../../documents/reader.ts";
import { begunRecord, fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { scopeOf } from "../../companions/stored-version.ts";
import { eraOf } from "../../companions/names.ts";
import { idOf } from "./destinations.ts";
import type { HeldVersion } from "./held-versions.ts";
import { ownIdentity } from "./identity.ts";
import { carriedScope } from "./plan-versions.ts";
import type { Planning } from "./planning.ts";

/** Where the attributions of an incarnation go. */
interface Route {
  readonly incarnation: Incarnation;
  readonly target: NamedIncarnation;
  /** An unfinished rename has copied only this much. Any user of the target may have written the clocks beyond it. */
  readonly clockOf: (client: number) => number;
}

export function planAuthors(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, reader, row, plan } = planning;
  const routes = routesOf(planning);
  const byScope = Map.groupBy(routes.length === 0 ? [] : readAttributions(store, row.name), ({ scope }) => scope);
  if (byScope.size === 0) return;
  const fence = fenceOf(row);
  const attributionsOf = (scope: string): Attribution[] =>
    attributionsIn([...(byScope.get(scope) ?? []), ...(byScope.get(undefined) ?? [])], scope, fence);
  const present = new Map<string, { stored: Attribution[]; known: Map<string, Ranges> }>();
  for (const { incarnation, target, clockOf } of routes) {
    const scope = String(target.incarnation);
    const wanted = attributionsOf(String(incarnation)).map((attribution) => ({
      ...attribution,
      scope,
      to: Math.min(attribution.to, clockOf(attribution.client)),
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
    for (const [from, carried] of scopes)
      for (const attribution of attributionsOf(from)) wanted.push({ ...attribution, scope: carried });
    const { stored, known } = present.getOrInsertComputed(target.name, () => {
      const stored = readAttributions(store, target.name);
      return { stored, known: index(stored) };
    });
    // Another document from the same template has the same first edit, under the name of its own user.
    const isTaken = (attribution: Attribution): boolean =>
      reader.originsOf(target).some((origin) => beganWith(origin, attribution.client)) &&
      stored.some(
        (one) =>
          one.scope === attribution.scope &&
          one.client === attribution.client &&
          one.to > attribution.from &&
          one.from < attribution.to &&
          one.user !== attribution.user,
      );
    const missing = wanted.filter(
      (attribution) =>
        attribution.from < attribution.to &&
        known.get(keyOf(attribution))?.contains(attribution.from, attribution.to) !== true &&
        !isTaken(attribution),
    );
    for (const attribution of missing) add(known, attribution);
    if (missing.length > 0)
      plan.attributions.push({ name: target.name, incarnation: target.incarnation, attributions: missing });
  }
}

function routesOf({ store, reader, row, lineages, plan }: Planning): Route[] {
  const routes: Route[] = [];
  const follow = (incarnation: Incarnation, start: NamedIncarnation, clockOf: Route["clockOf"]): void => {
    const { found, isIncomplete } = reader.destinationsOf(start);
    plan.waits ||= isIncomplete;
    const origins = reader.originsOf({ name: row.name, incarnation });
    // A rename of another document ends this one on the way, and its late edits are kept there.
    const own = reader.following(ownIdentity(store, { name: row.name, incarnation })).destinationsOf(start);
    const targets = new Map([...found, ...own.found].map((target) => [idOf(target), target]));
    // Only another document may have been renamed from here.
    targets.delete(idOf({ name: row.name, incarnation }));
    for (const target of targets.values()) {
      const renamed = reader.originsOf(target);
      const isShared = renamed.length > 0 && origins.some((origin) => !renamed.includes(origin));
      const held = isShared ? heldBy(store, target) : clockOf;
      routes.push({ incarnation, target, clockOf: (client) => Math.min(clockOf(client), held(client)) });
    }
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

/** A ledger that several documents have shared gives each only the authors of its own text. */
function heldBy(store: Store, { name, incarnation }: NamedIncarnation): Route["clockOf"] {
  const document = readAlive(store, name);
  if (document?.row.incarnation === incarnation) return (client) => document.clocks.get(client) ?? 0;
  return readSeen(fenceOf(store.readDocument(name)), incarnation);
}

function index(attributions: readonly Attribution[]): Map<string, Ranges> {
  const ranges = new Map<string, Ranges>();
  for (const attribution of attributions) add(ranges, attribution);
  return ranges;
}

function add(ranges: Map<string, Ranges>, attribution: Attribution): void {
  const key = keyOf(attribution);
  ranges.getOrInsertComputed(key, () => Ranges.empty()).add(attribution.from, attribution.to);
}

function keyOf({ scope, client, user }: Attribution): string {
  return `${scope} ${client} ${user}`;
}
