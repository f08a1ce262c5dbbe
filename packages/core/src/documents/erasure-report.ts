/** The end of a call that erases a document: it waits for the erasure's effects, and reports what they do not reach. */
import { deletionOf, lastErasure } from "@yarrow/protocol";
import type { EraseReport } from "../api/documents.ts";
import type { Peer } from "../api/peer.ts";
import type { LinkStatus } from "../api/status.ts";
import { COPIES_TIMEOUT_MS } from "../base/limits.ts";
import { listKeptByOperator } from "../store/damage/old-files.ts";
import type { Erasures } from "./erasures.ts";
import type { Kernel } from "./kernel.ts";

export interface ErasureReportParts extends Pick<Kernel, "store" | "writer"> {
  readonly erasures: Erasures;
  /** Whether this start lacks the `store` hook of its data folder. */
  readonly lacksStoreHook: boolean;
  readonly links: () => readonly LinkStatus[];
}

/** Waits until an erased document has left the files and the archive. It also accepts hidden names. */
export async function finishErasure(
  { store, writer, erasures, links, lacksStoreHook }: ErasureReportParts,
  name: string,
  { copies, signal, timeoutMs }: NonNullable<Parameters<Peer["erase"]>[1]>,
): Promise<Omit<EraseReport, "was">> {
  const wiped = erasures.wiped(signal, timeoutMs);
  const [archive] = await Promise.all([erasures.unarchive(name, signal), wiped]);
  const { former, renamedTo, records } = await erasures.wholeReach(name);
  await writer.awaitCopies(name, { copies, signal, timeoutMs: timeoutMs ?? COPIES_TIMEOUT_MS }, records);
  const holding = erasures.holders("reported").flatMap((holder) => [
    ...holder.holding(name, lastErasure(store.readDocument(name)?.incarnation ?? 0)),
    // A backup from after the rename has the name itself, so these are the earlier ones.
    ...former.flatMap((place) => holder.holding(place.name, deletionOf(place.incarnation))),
  ]);
  return {
    archive,
    ...(lacksStoreHook && { store: "pending" }),
    peers: links().map(describeReach),
    backups: [...new Set([...listKeptByOperator(store.folder), ...holding])].sort(),
    formerNames: [...new Set(former.map((place) => place.name))].sort(),
    renamedTo,
  };
}

/** How an erasure affects the peer at the other end of a link. */
function describeReach({ peerId, name, url, state }: LinkStatus): EraseReport["peers"][number] {
  return { peerId, name, url, state: state === "open" ? "told" : "away" };
}
