/** Requests that reach a peer's port before the peer serves it, or just before it stops. */
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { EARLY_REQUESTS_MAX } from "../../src/base/limits.ts";
import { Consumers } from "../../src/features/consumers/consumers.ts";
import { EarlyRequests } from "../../src/server/early-requests.ts";
import { LateRequests } from "../../src/server/late-requests.ts";
import { Listener } from "../../src/server/listener.ts";
import type { PeerOptions } from "../../src/api/options.ts";
import { withDelays } from "../delays.ts";
import { startPeer, until } from "../peers.ts";
import { anyUser, ask, textOf } from "../spaces/hosts.ts";
import { connectClient } from "../stock-client.ts";

const AWAIT_REQUESTS = withDelays({ lateRequestMs: 60_000 });

/** Starts a peer, and keeps it at the last step of its start until `start` is resolved or rejected. */
async function startSlowly(options: Partial<PeerOptions> = {}) {
  const start = Promise.withResolvers<void>();
  const listen = vi.spyOn(Listener.prototype, "listen");
  const lastStep = vi.spyOn(Consumers.prototype, "start").mockReturnValue(start.promise);
  const hold = vi.spyOn(EarlyRequests.prototype, "hold");
  onTestFinished(() => void vi.restoreAllMocks());
  const peer = startPeer({
    authorize: () => anyUser({ token: "ann" }),
    ...withDelays({ earlyRequestMs: 60_000 }),
    ...options,
  });
  await until(() => lastStep.mock.calls.length === 1);
  const url = (listen.mock.contexts[0] as Listener).urlFor(false)!;
  return { peer, url, start, hold };
}

test("[LNK91] a request and a session wait for the start, and health checks do not", async () => {
  const { peer, url, start, hold } = await startSlowly();
  const written = ask(url, "PUT", "/documents/note", { body: "early" });
  const tab = connectClient(url, "page");
  await until(() => hold.mock.calls.length === 2);
  const probes = await Promise.all(["/healthz", "/readyz", "/"].map((path) => ask(url, "GET", path)));
  expect(probes.map(({ status }) => status)).toEqual([200, 503, 503]);
  start.resolve();
  expect((await written).status).toBe(200);
  await until(() => tab.provider.synced);
  expect(tab.closes).toEqual([]);
  expect((await (await peer).show("note"))?.roots).not.toEqual({});
});

test("[LNK91] a request waits for its space to start", async () => {
  const { peer, url, start, hold } = await startSlowly({ spaces: { shop: {} } });
  const written = ask(url, "PUT", "/documents/shop/note?root=body", { body: "early" });
  await until(() => hold.mock.calls.length === 1);
  start.resolve();
  expect((await written).status).toBe(200);
  expect(await textOf(await peer, "shop/note")).toBe("early");
});

test("[LNK91] a start that fails answers its waiting requests with 503", async () => {
  const { peer, url, start, hold } = await startSlowly();
  const read = ask(url, "GET", "/documents/note");
  await until(() => hold.mock.calls.length === 1);
  start.reject(new Error("cannot start"));
  await expect(peer).rejects.toThrow("cannot start");
  expect((await read).status).toBe(503);
});

test("[LNK91] the number of waiting requests is bounded", () => {
  const early = new EarlyRequests(60_000);
  let handled = 0;
  for (let count = 0; count <= EARLY_REQUESTS_MAX; count++) early.hold(() => handled++);
  expect(handled).toBe(1);
  early.end();
  expect(handled).toBe(EARLY_REQUESTS_MAX + 1);
});

/** A peer with a write that waits for `authorize` until `allow` is called. */
async function startWithWrite(options: Partial<PeerOptions> = {}) {
  const [asked, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const authorize = async () => {
    asked.resolve();
    await allowed.promise;
    return anyUser({ token: "ann" });
  };
  const peer = await startPeer({ authorize, ...options });
  const url = peer.url!;
  const written = ask(url, "PUT", "/documents/shop/note", { body: "late" });
  await asked.promise;
  return { peer, url, written, allow: allowed.resolve };
}

test.each([{}, { spaces: { shop: {} } }])("[LNK92] a stopping peer answers a recent request: %j", async (options) => {
  const { peer, url, written, allow } = await startWithWrite({ ...options, ...AWAIT_REQUESTS });
  const closed = peer.close();
  await expect(ask(url, "GET", "/healthz")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  allow();
  expect((await written).status).toBe(200);
  await closed;
});

test("[LNK92] a request that does not finish cannot keep a peer from stopping", async () => {
  const { peer, written } = await startWithWrite(withDelays({ lateRequestMs: 50 }));
  const outcome = written.catch((error: unknown) => error);
  await peer.close();
  expect(await outcome).toMatchObject({ code: "ECONNRESET" });
});

test("[LNK92] a stopping peer answers the proxy's connections that it has not accepted yet", async () => {
  const peer = await startPeer({
    authorize: () => anyUser({ token: "ann" }),
    behindProxy: ["loopback"],
    ...AWAIT_REQUESTS,
  });
  await ask(peer.url!, "GET", "/healthz");
  const answers = Array.from({ length: 20 }, (_, index) => {
    const socket = connect(Number(new URL(peer.url!).port), "127.0.0.1");
    const headers = "host: localhost\r\nconnection: close\r\ncontent-type: text/plain\r\ncontent-length: 4";
    socket.write(`PUT /documents/note-${index} HTTP/1.1\r\n${headers}\r\n\r\nlate`);
    return text(socket).then((answer) => answer.split("\r\n")[0], String);
  });
  // The sockets connect in the next tick, and the peer accepts none before the next turn.
  await new Promise((resolve) => process.nextTick(resolve));
  await peer.close();
  expect(new Set(await Promise.all(answers))).toEqual(new Set(["HTTP/1.1 200 OK"]));
});

test("[LNK92] a stopping peer finishes a proxy's write that is no longer recent", async () => {
  const answered = vi.spyOn(LateRequests.prototype, "answered");
  const { peer, url, written, allow } = await startWithWrite({
    behindProxy: ["loopback"],
    ...withDelays({ lateRequestMs: 0 }),
  });
  const closed = peer.close();
  await until(() => answered.mock.calls.length === 1);
  await expect(ask(url, "GET", "/healthz")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  allow();
  expect((await written).status).toBe(200);
  await closed;
});
