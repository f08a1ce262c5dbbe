/**
 * State vectors in Yjs's encoding: count of clients, then per client its id and clock.
 */
import * as encoding from "lib0/encoding";
import { ByteReader } from "./byte-reader.ts";
import { STATE_VECTOR_CLIENTS_MAX } from "./update-limits.ts";

/** Writes clients in descending order, as Yjs does, so equal vectors give equal bytes. */
export function encodeStateVector(clocks: ReadonlyMap<number, number>): Uint8Array {
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, clocks.size);
  for (const client of ascendingClients(clocks).reverse()) {
    encoding.writeVarUint(encoder, client);
    encoding.writeVarUint(encoder, clocks.get(client)!);
  }
  return encoding.toUint8Array(encoder);
}

/** Returns a typed array, because it sorts a million ids many times faster than a comparison function does. */
export function ascendingClients(byClient: ReadonlyMap<number, unknown>): Float64Array {
  const clients = new Float64Array(byClient.size);
  let count = 0;
  for (const client of byClient.keys()) clients[count++] = client;
  return clients.sort();
}

/**
 * Decodes an untrusted state vector, with clients in any order. Clients at clock 0 are omitted. Throws
 * YARROW_FRAME_INVALID if it is malformed, repeats a client, or is too large.
 */
export function decodeStateVector(bytes: Uint8Array): Map<number, number> {
  const reader = new ByteReader(bytes, "YARROW_FRAME_INVALID");
  const count = reader.readCount(2, "clients");
  if (count > STATE_VECTOR_CLIENTS_MAX) reader.fail(`${count} clients exceed ${STATE_VECTOR_CLIENTS_MAX}`);
  const clocks = new Map<number, number>();
  for (let index = 0; index < count; index++) {
    const client = reader.readClient();
    if (clocks.has(client)) reader.fail("client given twice");
    clocks.set(client, reader.readClock());
  }
  if (reader.remaining() > 0) reader.fail(`${reader.remaining()} bytes left over`);
  for (const [client, clock] of clocks) if (clock === 0) clocks.delete(client);
  return clocks;
}
