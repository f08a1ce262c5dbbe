/**
 * Ports for programs that a test starts later. A port that `listen(0)` has returned and released can go to any other
 * process at once, so these are below the range that systems hand out, and below that of the benchmarks.
 */
import { once } from "node:events";
import { createServer } from "node:net";

const PORTS = { first: 11_000, each: 500, shares: 18 } as const;
/** Each of Vitest's workers has its own share, so that tests that run side by side get different ports. */
const firstPort = PORTS.first + PORTS.each * (Number(process.env.VITEST_POOL_ID ?? 0) % PORTS.shares);
/** The start varies, in case the tests of another checkout are running. */
let taken = process.pid;

/** Returns a port of 127.0.0.1 on which nothing listens. */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < PORTS.each; tries++) {
    const port = firstPort + (taken++ % PORTS.each);
    const probe = createServer().listen(port, "127.0.0.1");
    const isFree = await once(probe, "listening").then(
      () => true,
      () => false,
    );
    if (!isFree) continue;
    await once(probe.close(), "close");
    return port;
  }
  throw new Error(`all ${PORTS.each} ports from ${firstPort} are in use`);
}
