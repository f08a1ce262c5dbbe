/** Runtimes that lack parts of a current browser: Safari 16.4, workers and React Native. */
import { getEventListeners } from "node:events";
import * as fc from "fast-check";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { abortWith } from "../../src/base/signals.ts";
import { fromBase64, toBase64 } from "../../src/wire/base64.ts";
import { Wire, startClient, storedText, textOf, useTransport } from "../clients.ts";
import { put } from "../collection/collections.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

it("[WEB105] base64 equals that of Node.js, at any size", async () => {
  const check = (bytes) => {
    expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString("base64"));
    expect(Buffer.compare(fromBase64(toBase64(bytes)), bytes)).toBe(0);
  };
  await fc.assert(fc.property(fc.uint8Array(), check));
  check(Uint8Array.from({ length: 500_001 }, (_, at) => at % 251).subarray(1));
});

it("[WEB105] signals are joined without AbortSignal.any, and then leave no listener", () => {
  const { any } = AbortSignal;
  AbortSignal.any = undefined;
  onTestFinished(() => void (AbortSignal.any = any));
  const [lasting, own] = [new AbortController(), new AbortController()];
  const [early, late] = [new AbortController(), new AbortController()];
  const releases = [abortWith(early, lasting.signal, undefined, own.signal)];
  expect(early.signal.aborted).toBe(false);
  own.abort("why");
  releases.push(abortWith(late, lasting.signal, own.signal));
  expect([early.signal.reason, late.signal.reason]).toEqual(["why", "why"]);
  for (const release of releases) release();
  expect(getEventListeners(lasting.signal, "abort")).toEqual([]);
});

it("[WEB105] the followers of a signal share one listener, and a released one is not aborted", () => {
  const lasting = new AbortController();
  const followers = Array.from({ length: 20 }, () => new AbortController());
  const [release] = followers.map((follower) => abortWith(follower, lasting.signal));
  expect(getEventListeners(lasting.signal, "abort")).toHaveLength(1);
  release();
  lasting.abort();
  expect(followers.map(({ signal }) => signal.aborted)).toEqual(followers.map((_, index) => index > 0));
  expect(getEventListeners(lasting.signal, "abort")).toEqual([]);
});

describe("over HTTP", () => {
  useTransport("http");

  it("[WEB105] documents and lists work with a fetch that has no streams, and takes only bytes with a type", async () => {
    const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
    await put(peer, "notes/a", { title: "a" });
    const real = fetch;
    vi.stubGlobal("navigator", { product: "ReactNative" });
    vi.stubGlobal("fetch", async (url, init) => {
      if (init.body && !(init.body instanceof Uint8Array && new Headers(init.headers).has("content-type")))
        throw new TypeError("Network request failed");
      const response = await real(url, init);
      const bytes = await response.arrayBuffer();
      const { ok, status, headers } = response;
      return { ok, status, headers, arrayBuffer: async () => bytes, text: async () => Buffer.from(bytes).toString() };
    });
    const client = startClient({ peers: [peer.url], token: "ann" });
    const [note, list] = [client.open("note"), client.list("notes/")];
    textOf(note).insert(0, "typed");
    await note.saved();
    await until(() => list.state.connection === "connected");
    expect([await storedText(peer), list.state.documents[0].name]).toEqual(["typed", "notes/a"]);
  });
});

it("[WEB106] reconnect ends the pauses of documents and lists", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  const wire = await Wire.to(peer);
  wire.cut();
  // A pause is a random part of its limit, so these would never end.
  const random = vi.spyOn(Math, "random").mockReturnValue(1_000);
  const client = startClient({ peers: [wire.url], token: "ann" });
  const parts = [client.open("note"), client.list()];
  await until(() => parts.every(({ state }) => state.connection === "offline"));
  random.mockReturnValue(0.5);
  wire.mode = "up";
  client.reconnect();
  await expect.poll(() => parts.map(({ state }) => state.connection)).toEqual(["connected", "connected"]);
});
