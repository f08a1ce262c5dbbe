/** Derives a cluster id from a cluster name. */
import { YarrowError } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import { clusterIdOf } from "@yarrow/replica";

/** Hashes the name to 128 bits, so that peers configured with the same name agree without communicating. */
export function hashClusterName(name: string): ClusterId {
  const characters = typeof name === "string" ? [...name].length : 0;
  if (characters >= 1 && characters <= 64) return clusterIdOf(name);
  throw new YarrowError("YARROW_CONFIG_INVALID", `cluster must have 1 to 64 characters, not ${characters}`);
}
