/**
 * A document's state at one moment, and the test whether another peer has all of it. Unlike equality, that test also
 * succeeds while the document keeps changing. It reads the reply to a `documents-ask` with the noted summary, which every
 * release answers.
 */
import type { DocumentDifference, DocumentSummary } from "@yarrow/protocol";
import { unlessInvalid } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import { contributionOf } from "../document/lattice/absorb.ts";
import { Contribution } from "../document/lattice/contribution.ts";
import type { Ranges } from "../document/encoding/ranges.ts";
import { summarise } from "./difference.ts";

export interface Noted {
  readonly summary: DocumentSummary;
  readonly deletes: ReadonlyMap<number, Ranges>;
}

export function noteState(entry: Entry): Noted {
  const deletes = new Map([...entry.lattice.deletes].map(([client, ranges]) => [client, ranges.clone()]));
  return { summary: summarise(entry), deletes };
}

/** The clocks and deletions in a reply. Undefined if its update is invalid. */
export function newsIn({ update }: DocumentDifference, catalog: Catalog): Contribution | undefined {
  if (update.length === 0) return new Contribution();
  return unlessInvalid(() => contributionOf(catalog.scan(update, "repair")));
}

/** Where the digests of a client's deletions differ, the update lists all of the other side's deletions of that client. */
export function holdsNoted(
  { summary: ours, deletes }: Noted,
  { summary: theirs }: DocumentDifference,
  news: Contribution,
): boolean {
  if (theirs === undefined) return true;
  if (theirs.incarnation !== ours.incarnation) return theirs.incarnation > ours.incarnation;
  const clients = new Map(theirs.clients.map((one) => [one.client, one]));
  return ours.clients.every(({ client, clock, deletes: digest }) => {
    const there = clients.get(client);
    if (clock > (there?.clock ?? 0)) return false;
    const ranges = deletes.get(client);
    return ranges === undefined || digest === there?.deletes || news.deletes.get(client)?.containsAll(ranges) === true;
  });
}
