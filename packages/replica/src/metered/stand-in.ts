/**
 * A *stand-in* announces, on ordinary links, the interest of a process that lies behind metered links. A peer renews
 * an entry only for a higher version, and a version that was made up for the process itself would hide its next real
 * one. A stand-in therefore has an id of its own, and is routed to like any other process.
 */
import type { ProcessId } from "@yarrow/protocol";

/** A stand-in's versions start at its hop count times this, which no process reaches by counting. */
const VERSIONS_PER_HOP = 2 ** 48;

/** Maps a process id to that of its stand-in at a distance, and back. At distance 0, it is the process itself. */
export function standInId(id: ProcessId, hops: number): ProcessId {
  if (hops === 0) return id;
  const first = Number.parseInt(id.slice(0, 2), 16) ^ hops;
  return (first.toString(16).padStart(2, "0") + id.slice(2)) as ProcessId;
}

export function firstVersion(hops: number): number {
  return hops * VERSIONS_PER_HOP;
}

export function hopsOf(version: number): number {
  return Math.floor(version / VERSIONS_PER_HOP);
}

/** The process that an announcement is about. */
export function processOf({ origin, version }: { readonly origin: ProcessId; readonly version: number }): ProcessId {
  return standInId(origin, hopsOf(version));
}
