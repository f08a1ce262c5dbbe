/** Answers the requests of `POST /changes`, line by line. */
import type { CopyFates, PullLine } from "@yarrow/client/wire";
import { clusterTag } from "../../../store/metadata/cluster-tag.ts";
import { checkCopies } from "./check-copies.ts";
import { compare } from "./compare.ts";
import { checkRemembered, findUnseen, listEnds } from "./ended-names.ts";
import { follow } from "./follow.ts";
import { withHeartbeat } from "./heartbeat.ts";
import type { Listings } from "./listings.ts";
import type { OpenResponses, Outlet } from "./open-responses.ts";
import type { Copies, Pull, PullContext, Wanted } from "./pull-request.ts";
import type { SelectionScans } from "./selection-scans.ts";
import { recordsFor } from "./send-records.ts";

/** The work that the requests of one space share. */
export interface SharedPulls {
  readonly listings: Listings;
  readonly scans: SelectionScans;
  readonly open: OpenResponses;
}

type Context = PullContext & { readonly collections: SharedPulls };

type Line = PullLine & { fates?: CopyFates };

/** Bytes are lines that several responses share. */
export function pull(context: Context, request: Pull, outlet: Outlet): AsyncGenerator<Line | Uint8Array> {
  if (request.kind !== "follow" || !request.stays) return answer(context, request);
  const { collections } = context;
  return collections.open.serve(context, request, (given, poll) => answer({ ...given, collections }, poll), outlet);
}

async function* answer(context: Context, request: Pull): AsyncGenerator<Line> {
  const { store, replica, clock, synced, unreadable } = context.collections;
  if (request.kind === "copies") {
    yield { records: [], fates: await checkCopies(context, request), cluster: clusterTag(store) };
    return;
  }
  await synced();
  const cluster = clusterTag(store);
  const follower = replica.refusal() && true;
  // It must not be newer than the records, which may lack what arrives while they are sent.
  const completeMs = replica.completeMs(clock());
  // A record may be left out of this answer, and be readable again before its end.
  const skippedBefore = unreadable.skipped(context.prefix);
  for await (const line of linesOf(context, request)) {
    const names = line.cursor === undefined ? [] : [...skippedBefore, ...unreadable.skipped(context.prefix)];
    const skipped = [...new Set(names)].filter((name) => context.names.has(name));
    const cutOffSince = line.cursor === undefined ? undefined : replica.cutOffSince(clock());
    yield { completeMs, ...line, ...(skipped.length > 0 && { skipped }), cluster, follower, cutOffSince };
  }
}

function linesOf(context: Context, request: Exclude<Pull, Copies>): AsyncGenerator<PullLine> {
  const { listings, scans } = context.collections;
  switch (request.kind) {
    case "compare":
      return compare(context, listings, request);
    case "follow":
      return follow(context, scans, request);
    case "wanted":
      return withHeartbeat(readWanted(context, request));
    case "remembered":
      return withHeartbeat(checkRemembered(context, request));
    case "ends":
      return withHeartbeat(listEnds(context, request));
  }
}

async function* readWanted(context: PullContext, request: Wanted): AsyncGenerator<PullLine> {
  const { wanted } = request;
  const known = new Map(wanted.filter(({ name }) => context.names.has(name)).map((one) => [one.name, one.known]));
  const unseen = await findUnseen(context, request);
  if (unseen.length > 0) yield { records: [], unseen };
  for await (const records of recordsFor(context, known.keys(), known)) yield { records };
  yield { records: [], cursor: "" };
}
