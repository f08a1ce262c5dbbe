/** Learns from the browser's Resource Timing which hosts it reaches over HTTP/2 or 3. */

/** By host, for those of peers: the protocol of the latest response that has named one. */
const protocols = new Map<string, string>();

/** WebKit on Linux gives each `POST` a connection of its own, also under HTTP/2, and has six for a host. */
const NEVER_MULTIPLEXES = /Linux.*AppleWebKit\/6/;

/** False until a response after the first call has shown it. Another origin must send `Timing-Allow-Origin`. */
export function isMultiplexed(host: string): boolean {
  if (NEVER_MULTIPLEXES.test(globalThis.navigator?.userAgent)) return false;
  if (!protocols.size) observe();
  if (!protocols.has(host)) protocols.set(host, "");
  return /^h[23]/.test(protocols.get(host)!);
}

/** The page's own buffer of entries fills up, and the application may clear it. */
function observe(): void {
  if (!globalThis.PerformanceObserver?.supportedEntryTypes?.includes("resource")) return;
  new PerformanceObserver((entries) => {
    for (const { name, nextHopProtocol } of entries.getEntries() as PerformanceResourceTiming[]) {
      const host = name.split("/")[2]!;
      if (nextHopProtocol && protocols.has(host)) protocols.set(host, nextHopProtocol);
    }
  }).observe({ type: "resource" });
}
