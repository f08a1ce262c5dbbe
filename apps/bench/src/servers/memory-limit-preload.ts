/** Is loaded into a measured peer, and reports a memory limit to it; see `memory-limit.ts`. */
import { setFlagsFromString } from "node:v8";
import { isMainThread } from "node:worker_threads";

const limitBytes = Number(process.env["BENCH_LIMIT_BYTES"]);
process.constrainedMemory = () => limitBytes;

// The main heap has its size by now. Unlike a container, the flag would also override the limits of worker threads.
// The peer's query processes inherit this module, and keep the flag.
if (isMainThread && process.argv.includes("serve")) setFlagsFromString("--max-old-space-size=0");
