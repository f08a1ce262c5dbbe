/** Tells an editor of a document that has ended under which name it goes on. */
import { isAlive } from "@yarrow/protocol";
import { compareNames, endingOf, readSeen } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import type { RenamedTo } from "../../api/copy.ts";
import { readAlive } from "../../documents/reader.ts";
import { begunRecord, fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { LineageReader } from "./destinations.ts";
import { narrow } from "./identity.ts";
import { matchCopy } from "./match-copy.ts";

/** See `Peer.renamedTo`. */
export function renamedTo(store: Store, name: string, clients: readonly number[] = []): RenamedTo {
  const { names, pending } = newNamesOf(store, name, clients);
  return { to: names[0], pending };
}

/** All names, in order. Concurrent renames leave a document under several. */
export function newNamesOf(
  store: Store,
  name: string,
  clients: readonly number[] = [],
): { readonly names: readonly string[]; readonly pending: boolean } {
  const row = store.readDocument(name);
  const fence = fenceOf(row);
  const current = row?.incarnation ?? 0;
  const last = current - (isAlive(current) ? 2 : 1);
  const reader = new LineageReader(store);
  const renamed = reader.renamedIncarnations(name).filter((one) => one < last);
  // Without client ids, nothing shows that the caller has an earlier document of this name.
  const candidates = [last, ...(clients.length === 0 ? [] : renamed.reverse())];
  let pending = false;
  for (const incarnation of candidates.filter(fitting(store, name, clients))) {
    if (incarnation === last && endingOf(fence, last) !== "renamed") continue;
    const origins = narrow(reader.originsOf({ name, incarnation }), clients);
    const own = reader.following({ origins });
    const { found, isIncomplete, cycle } = own.destinationsOf({ name, incarnation });
    const names = found.filter((place) => place.isAlive).map((place) => place.name);
    const meant = names.sort(compareNames).filter((candidate) => {
      if (clients.length === 0) return true;
      const { clocks } = readAlive(store, candidate)!;
      return clients.some((client) => clocks.has(client));
    });
    if (meant.length > 0) return { names: meant, pending: false };
    pending ||= isIncomplete || cycle !== undefined;
    // The new name can arrive before its content.
    pending ||= names.length > 0 && mayHaveCopied(store, own, { name, incarnation }, clients);
  }
  return { names: [], pending: pending || (clients.length > 0 && !hasEnded(store, name, clients)) };
}

function mayHaveCopied(
  store: Store,
  reader: LineageReader,
  source: NamedIncarnation,
  clients: readonly number[],
): boolean {
  return reader.lineageOf(source).to.some((target) => {
    const begun = store.readDocument(begunRecord(source, target));
    const marks = fenceOf(begun);
    const copied = readSeen(marks, target.incarnation);
    return marks.size === 0 || clients.some((client) => copied(client) > 0);
  });
}

/** Documents from one template share a writer, so the one with most of the caller's writers is meant. */
function fitting(store: Store, name: string, clients: readonly number[]): (incarnation: number) => boolean {
  const match = clients.length === 0 ? "unknown" : matchCopy(store, name, clients);
  if (typeof match === "string") return () => match !== "ambiguous";
  const { clocks } = readAlive(store, name) ?? {};
  const isCurrent = clients.filter((client) => clocks?.has(client)).length > match.writers.length;
  return (incarnation) => incarnation === match.incarnation && !isCurrent;
}

/**
 * Whether this peer has seen the end of the caller's document. A peer that lags behind still has it, or has never had
 * it. The test is the one by which a session is rejected, so a peer that rejects these clients gives a final answer.
 */
export function hasEnded(store: Store, name: string, clients: readonly number[]): boolean {
  const fence = fenceOf(store.readDocument(name));
  const fenced = clients.filter((client) => fence.has(client));
  if (fenced.length === 0) return false;
  const alive = readAlive(store, name);
  return fenced.some((client) => alive?.clocks.has(client) !== true);
}
