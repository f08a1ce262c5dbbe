/** Finds free ports for the demo, starting at the preferred ones. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { YarrowError } from "@yarrow/core/command";

const LOOPBACK = "127.0.0.1";

/** Ports tried in a row before giving up. */
const TRIES_MAX = 200;
/**
 * The range of random ports. A port that the system has chosen can go to any outgoing connection before a peer listens on
 * it, so these are below the ranges that systems hand out. Browsers block none of them.
 */
const RANDOM_PORTS = { min: 7_000, max: 9_800 } as const;

/**
 * Returns the first free loopback port at or above `first` that is not in `taken`. With 0 it starts at a random one.
 * Errors: YARROW_LISTEN_FAILED.
 */
export async function freePort(first: number, taken: ReadonlySet<number>): Promise<number> {
  const start = first === 0 ? randomInt(RANDOM_PORTS.min, RANDOM_PORTS.max) : first;
  for (let port = start; port < start + TRIES_MAX && port <= 65_535; port++)
    if (!taken.has(port) && (await isFree(port))) return port;
  throw new YarrowError("YARROW_LISTEN_FAILED", `no free port among the ${TRIES_MAX} ports starting at ${start}`);
}

async function isFree(port: number): Promise<boolean> {
  const probe = createServer();
  try {
    probe.listen(port, LOOPBACK);
    await once(probe, "listening");
    return true;
  } catch {
    return false;
  } finally {
    if (probe.listening) await new Promise((resolve) => probe.close(resolve));
  }
}
