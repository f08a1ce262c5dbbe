/** Starts a peer as a container with a memory limit would. Only the heap is enforced, so measure the resident size. */
import { fileURLToPath } from "node:url";
import type { PeerOptions } from "./processes.ts";

const MIB = 2 ** 20;
const PRELOAD = fileURLToPath(new URL("../../dist/servers/memory-limit-preload.js", import.meta.url));

export function withMemoryLimit(mebibytes: number): Required<Pick<PeerOptions, "nodeOptions" | "env">> {
  return {
    nodeOptions: `--require ${JSON.stringify(PRELOAD)} --max-old-space-size=${Math.floor(mebibytes / 2)}`,
    // The allocator has the settings of the container image.
    env: {
      BENCH_LIMIT_BYTES: String(mebibytes * MIB),
      MALLOC_MMAP_THRESHOLD_: String(MIB),
      MALLOC_TRIM_THRESHOLD_: String(4 * MIB),
    },
  };
}
