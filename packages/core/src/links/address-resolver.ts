/** Resolves the host names of configured peers, so that catch-up knows how many peers are behind each. */
import { lookup } from "node:dns/promises";
import type { LinkProxy } from "./link-proxy.ts";
import { endpointOf } from "./tcp.ts";

/** Stands for the IP address of a peer behind the link proxy, which only the proxy knows. */
export const PROXIED = "proxy";

/** The shortest time between two lookups of a name. */
const REFRESH_MS = 500;

interface Answer {
  addresses: readonly string[];
  /** Infinity while a lookup is running, so that a slow resolver never has two for one name. */
  refreshAt: number;
}

/**
 * Returns a function that gives the IP addresses last found for a URL, or none if the lookup failed. Each call may
 * start a refresh in the background, so lookups stop when the calls do.
 */
export function createAddressResolver(proxy?: LinkProxy): (url: string) => readonly string[] {
  const answers = new Map<string, Answer>();
  return (url) => {
    if (proxy?.carries(url)) return [PROXIED];
    const answer = answers.getOrInsert(url, { addresses: [], refreshAt: 0 });
    if (performance.now() >= answer.refreshAt) void refresh(url, answer);
    return answer.addresses;
  };
}

async function refresh(url: string, answer: Answer): Promise<void> {
  answer.refreshAt = Number.POSITIVE_INFINITY;
  const { host } = endpointOf(new URL(url));
  const found = await lookup(host, { all: true }).catch(() => []);
  answer.addresses = [...new Set(found.map(({ address }) => address))].toSorted();
  answer.refreshAt = performance.now() + REFRESH_MS;
}
