/** Is loaded into a measured peer. It prints the CPU time of its longer turns. */
import { isMainThread } from "node:worker_threads";

const SAMPLE_MS = 5;

// The peer's query processes inherit this module.
if (isMainThread && process.argv.includes("serve")) {
  let before = process.threadCpuUsage();
  setInterval(() => {
    const { user, system } = process.threadCpuUsage(before);
    before = process.threadCpuUsage();
    const ms = (user + system) / 1_000;
    if (ms > SAMPLE_MS) process.stdout.write(`turn ${ms}\n`);
  }, SAMPLE_MS).unref();
}
