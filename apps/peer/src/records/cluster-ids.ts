/** Tells which cluster a record is in. Each space is a cluster of its own. */
import { spaceOf, YarrowError } from "@yarrow/core/command";
import type { ControlClient } from "../control.ts";

/** Returns undefined if the caller's token may not read the status, or the peer has not joined its cluster. */
export type ClusterIdOf = (name: string) => string | undefined;

export async function readClusterIds(peer: ControlClient): Promise<ClusterIdOf> {
  try {
    const { clusterId, spaces } = await peer.ask("GET /status");
    const bySpace = new Map(spaces?.map((space) => [space.name, space.clusterId]));
    return (name) => bySpace.get(spaceOf(name) ?? "") ?? clusterId ?? undefined;
  } catch (error) {
    if (error instanceof YarrowError && error.code === "YARROW_ACCESS_DENIED") return () => undefined;
    throw error;
  }
}
