/** Gives a peer the content of renamed and deleted records that only the device may still have, as after a lost disk. */
import type { PushResponse } from "../../wire/collection-protocol.ts";
import { COPIES_TIMEOUT_MS } from "../../wire/limits.ts";
import type { Environment } from "../environment.ts";
import type { Row } from "../model/row.ts";
import type { RequestError, Requests } from "../requests.ts";
import { handOverWrites } from "../sender/writes.ts";

/**
 * The content follows the rename, or becomes a conflict. It rejects only if the feed's own peer does not answer. A reader,
 * or a device that reaches only a follower, must still learn of the ends.
 */
export async function handOver(
  environment: Environment,
  prefix: string,
  feed: Requests,
  rows: readonly Row[],
): Promise<void> {
  const requests = environment.newRequests(prefix, feed.token);
  try {
    for (const row of rows) {
      const body = { writes: handOverWrites(row) };
      for await (const _ of requests.post<PushResponse>("documents", {}, body, COPIES_TIMEOUT_MS));
    }
  } catch (error) {
    if (!(error as RequestError).status && requests.peer === feed.peer) throw error;
  } finally {
    requests.close();
  }
}
