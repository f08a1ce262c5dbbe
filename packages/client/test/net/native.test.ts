/** React Native's network: five requests per host, and a `fetch` that resolves after the last byte. */
import { randomBytes } from "node:crypto";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { fileUrl } from "../../src/files.ts";
import { Poller } from "../../src/net/long-poll.ts";
import { Requester } from "../../src/net/requester.ts";
import { BUFFERED_RANGE_BYTES, BUFFERED_TIMEOUTS_MAX } from "../../src/wire/limits.ts";
import { startClient, withFakeTime } from "../clients.ts";
import { authorize, intercept, put } from "../collection/collections.ts";

beforeEach(() => void vi.stubGlobal("navigator", { product: "ReactNative" }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function buffered(response) {
  const { ok, status, headers } = response;
  const bytes = await response.arrayBuffer();
  return { ok, status, headers, arrayBuffer: async () => bytes, text: async () => Buffer.from(bytes).toString() };
}

it("[WEB134] twelve collections leave a request free for writes", async () => {
  const peer = await startPeer({ authorize });
  const reads = { open: 0, most: 0 };
  intercept((url, _body, send) => {
    if (!url.includes("/changes")) return send();
    reads.most = Math.max(reads.most, ++reads.open);
    return send()
      .then(buffered)
      .finally(() => reads.open--);
  });
  const client = startClient({ peers: [peer.url], token: "ann" });
  const tables = Array.from({ length: 12 }, (_, index) => collection(client, `table-${index}/`));
  await until(() => tables.every(({ state }) => state.connection === "connected"));
  await tables[0].patch("table-0/a", { a: 1 });
  await tables[0].saved();
  expect(reads.most).toBeLessThan(5);
});

it("[WEB134] two polls are held, documents never wait, and one timeout starts all waiting polls", async () => {
  const started = [];
  const poll = (mayHold) => new Promise((resolve, reject) => started.push({ mayHold, resolve, reject }));
  const ended = Promise.allSettled(
    Array.from({ length: 8 }, (_, port) => new Poller(() => {}).run(`ws://phone.test:${port}`, poll)),
  );
  expect(started.map(({ mayHold }) => mayHold)).toEqual([true, true, false, false]);
  expect(await new Poller().run("ws://phone.test", async (mayHold) => mayHold)).toBe(false);
  started[2].reject({ isTimeout: true });
  await until(() => started.length === 8);
  for (const { resolve } of started) resolve();
  await ended;
});

it.for([
  ["a large answer of a live peer", true, true, 1_000 + 1_000 * BUFFERED_TIMEOUTS_MAX],
  ["a large answer of a frozen peer", true, false, 1_000],
  ["a small answer", false, true, 1_000],
])("[WEB135] the timeout of %s", async ([, isLarge, isLive, expectedMs]) => {
  vi.useFakeTimers({ now: 0 });
  vi.stubGlobal("fetch", async (url, { signal }) => {
    if (isLive && url.endsWith("/readyz")) return { status: 200 };
    return new Promise((_, reject) => signal.addEventListener("abort", reject));
  });
  const { peers, tokens } = startClient({ peers: ["ws://phone.test"] });
  const failedAt = new Requester(peers, tokens.forScope({}), 1_000)
    .send("changes", { isLarge })
    .catch(() => Date.now());
  expect(await withFakeTime(failedAt)).toBe(expectedMs);
});

it.for([
  [0, 1],
  [BUFFERED_RANGE_BYTES, 1],
  [2 * BUFFERED_RANGE_BYTES + 1, 4],
])("[WEB135] a download of %i bytes repeats only the range that was lost", async ([size, expectedRequests]) => {
  const peer = await startPeer({ authorize });
  const photo = randomBytes(size);
  await put(peer, "jobs/1", { a: 1 });
  const { id } = await peer.addFile("jobs/1", photo);
  let requests = 0;
  intercept(async (url, _body, send) => {
    if (url.includes("/files/") && ++requests === 2) throw new TypeError("Network request failed");
    return buffered(await send());
  });
  const url = await fileUrl(startClient({ peers: [peer.url], token: "ann" }), "jobs/1", id);
  expect(Buffer.from(url.split(",")[1], "base64").equals(photo)).toBe(true);
  expect(requests).toBe(expectedRequests);
});
