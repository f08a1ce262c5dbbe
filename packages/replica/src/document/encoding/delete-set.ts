/**
 * Encodes delete sets as at the end of a Yjs V1 update: the number of clients, then for each client its id, the number
 * of ranges, and each range's clock and length. Clients are in descending order, as in Yjs, so equal sets give equal
 * bytes.
 */
import * as encoding from "lib0/encoding";
import { encodeWith } from "@yarrow/protocol";
import type { Ranges } from "./ranges.ts";

/** Deleted ranges by client. */
export type DeleteSet = ReadonlyMap<number, Ranges>;

/** `filter` selects the clients to write. The default is all of them. */
export function encodeDeleteSet(deletes: DeleteSet, filter?: (client: number) => boolean): Uint8Array {
  const clients = new Float64Array(deletes.size);
  let count = 0;
  for (const [client, { size }] of deletes) if (size > 0 && (filter?.(client) ?? true)) clients[count++] = client;
  const chosen = clients.subarray(0, count).sort();
  return encodeWith((encoder) => {
    encoding.writeVarUint(encoder, chosen.length);
    for (const client of chosen.reverse()) {
      const flat = deletes.get(client)!.view();
      encoding.writeVarUint(encoder, client);
      encoding.writeVarUint(encoder, flat.length / 2);
      for (let index = 0; index < flat.length; index += 2) {
        const start = flat[index] as number;
        encoding.writeVarUint(encoder, start);
        encoding.writeVarUint(encoder, (flat[index + 1] as number) - start);
      }
    }
  });
}

/** Adds ranges (sorted, possibly touching) to those of a client. */
export function addRanges(deletes: Map<number, Ranges>, client: number, ranges: Ranges): void {
  if (ranges.size === 0) return;
  const known = deletes.get(client);
  if (known === undefined) deletes.set(client, ranges.clone());
  else known.addAll(ranges);
}

/** The number of deleted clocks. */
export function countDeleted(deletes: DeleteSet): number {
  let count = 0;
  for (const ranges of deletes.values()) ranges.view().forEach((clock, at) => (count += at % 2 === 0 ? -clock : clock));
  return count;
}
