import { expect, it, onTestFinished, vi } from "vitest";

it.for([
  ["Chromium", "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0", true],
  ["Safari", "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko)", true],
  ["WebKitGTK", "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/605.1.15 (KHTML, like Gecko)", false],
])("[WEB1601] whether %s multiplexes polls under HTTP/2", async ([browser, userAgent, expected]) => {
  let report;
  class Observer {
    static supportedEntryTypes = ["resource"];
    constructor(listener) {
      report = listener;
    }
    observe() {}
  }
  vi.stubGlobal("navigator", { userAgent });
  vi.stubGlobal("PerformanceObserver", Observer);
  onTestFinished(() => void vi.unstubAllGlobals());
  // Each browser needs a module that has seen no host yet.
  const { isMultiplexed } = await import(/* @vite-ignore */ `../../src/net/http-version.ts?${browser}`);
  expect(isMultiplexed("peer.test")).toBe(false);
  report?.({ getEntries: () => [{ name: "https://peer.test/changes", nextHopProtocol: "h2" }] });
  expect(isMultiplexed("peer.test")).toBe(expected);
});
