/**
 * The client ids of containers: nested maps and arrays that disconnected sites create as one and the same Yjs item.
 * Unrelated documents can have them in common, so they are no evidence of a common history. Each comes with a second
 * id at a fixed distance, its marker, by which it is recognized even in a fence.
 */

/** It differs from the distance of a seed's marker. */
const MARKER_DISTANCE = 224_737;

/** A 32-bit id from a hash, with space for its marker below it. */
export function containerId(digest: Uint8Array): number {
  const hash = new DataView(digest.buffer, digest.byteOffset, digest.length).getUint32(0);
  return MARKER_DISTANCE + (hash % (2 ** 32 - MARKER_DISTANCE));
}

export function containerMarker(client: number): number {
  return client - MARKER_DISTANCE;
}

/** The clients that are neither containers nor their markers, in the given order. */
export function withoutContainers(clients: readonly number[]): number[] {
  const all = new Set(clients);
  return clients.filter((client) => !all.has(client - MARKER_DISTANCE) && !all.has(client + MARKER_DISTANCE));
}
