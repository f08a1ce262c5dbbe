/** Reads the records of an answer, in the turns of its request. */
import type { PeerRecord } from "@yarrow/client/wire";
import { readRecords } from "../read-records.ts";
import type { Shortening } from "../read-records.ts";
import type { PullContext } from "./pull-request.ts";

export function recordsFor(
  { collections, log, turns }: PullContext,
  names: Iterable<string>,
  shortening: Shortening,
): AsyncGenerator<PeerRecord[]> {
  return readRecords(collections, names, shortening, { log, pause: () => turns.pause() });
}
