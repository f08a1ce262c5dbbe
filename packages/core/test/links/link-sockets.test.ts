import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { assert } from "@yarrow/protocol";
import type { Event } from "@yarrow/replica";
import { afterEach, describe, expect, it } from "vitest";
import type { WebSocket } from "ws";
import { freePort } from "@yarrow/testing/free-port";
import { LONG } from "@yarrow/testing/rounds";
import { createCounters } from "../../src/base/monitoring/counters.ts";
import { LINK_BUFFER_BYTES_MAX, LINK_CONGESTED_BYTES, LINK_HANDSHAKES_MAX } from "../../src/base/limits.ts";
import { Problems } from "../../src/base/monitoring/problems.ts";
import { LinkSockets } from "../../src/links/link-sockets.ts";
import { Listener } from "../../src/server/listener.ts";

type Kind<T extends Event["type"]> = Extract<Event, { type: T }>;

class End {
  readonly events: Event[] = [];
  readonly sockets: LinkSockets;

  constructor() {
    const submit = (event: Event): void => void this.events.push(event);
    const guard = { requestHeaders: () => ({}), outgoing: async () => ({}) };
    this.sockets = new LinkSockets({
      submit,
      receive: submit,
      guard,
      problems: new Problems(() => undefined),
      counters: createCounters(),
    });
  }

  /** The first event of a kind, once it has happened. */
  async next<T extends Event["type"]>(type: T): Promise<Kind<T>> {
    const found = (): Kind<T> | undefined => this.events.find((event): event is Kind<T> => event.type === type);
    await expect.poll(found, { message: `no ${type}` }).toBeDefined();
    return found() as Kind<T>;
  }
}

const cleanUps: (() => void | Promise<void>)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function createPair(): Promise<{
  near: End;
  far: End;
  nearId: number;
  farId: number;
  url: string;
  farSocket: WebSocket;
}> {
  const near = new End();
  const far = new End();
  let farSocket: WebSocket | undefined;
  const listener = new Listener({ host: "127.0.0.1", port: 0 });
  await listener.listen();
  listener.serve({
    notReady: () => undefined,
    refusal: () => undefined,
    clientRefusal: () => undefined,
    linkTargets() {
      return this;
    },
    admitLink: async () => ({}),
    clientOf: ({ socket }) => socket.remoteAddress,
    sessionSockets: { size: 0, receive: () => undefined, end: () => undefined, open: () => 1 },
    writers: () => ({}),
    openLink: (webSocket, socket) => {
      farSocket ??= webSocket;
      far.sockets.accept(webSocket, socket);
    },
  });
  cleanUps.push(async () => {
    listener.stopAccepting();
    near.sockets.terminateAll();
    far.sockets.terminateAll();
    await listener.close();
  });
  const url = `ws://127.0.0.1:${listener.bound?.port}`;
  near.sockets.dial(url);
  const opened = await near.next("link-opened");
  expect(opened.dialled).toBe(url);
  const accepted = await far.next("link-opened");
  expect(accepted.dialled).toBeUndefined();
  assert(farSocket !== undefined, "the link was accepted");
  far.sockets.observe({ kind: "link-up", link: accepted.link });
  return { near, far, nearId: opened.link, farId: accepted.link, url, farSocket };
}

describe("LinkSockets", () => {
  it("carries frames both ways, in order", async () => {
    const { near, far, nearId, farId } = await createPair();
    near.sockets.send(nearId, [Uint8Array.of(1), Uint8Array.of(2, 3)]);
    far.sockets.send(farId, [Uint8Array.of(9)]);
    expect([...(await near.next("link-frame")).bytes]).toEqual([9]);
    const frames = () => far.events.flatMap((event) => (event.type === "link-frame" ? [[...event.bytes]] : []));
    await expect.poll(frames).toEqual([[1], [2, 3]]);
  });

  it("[LNK10] beyond the limit of handshakes, closes the oldest of them and no open link", async () => {
    const { near, far, farId, url } = await createPair();
    for (let dials = 0; dials <= LINK_HANDSHAKES_MAX; dials++) near.sockets.dial(url);
    expect((await near.next("link-closed")).reason).toBe("too many links are in their handshake");
    expect((await far.next("link-closed")).link).toBe(farId + 1);
    expect(far.sockets.size).toBe(1 + LINK_HANDSHAKES_MAX);
  });

  it("tells both ends of a close, with the reason", async () => {
    const { near, far, nearId } = await createPair();
    near.sockets.close(nearId, "YARROW_CLUSTER_MISMATCH strangers");
    expect((await far.next("link-closed")).reason).toBe("YARROW_CLUSTER_MISMATCH strangers");
    await near.next("link-closed");
    expect([near.sockets.size, far.sockets.size]).toEqual([0, 0]);
  });

  it("reports why a dial failed: nothing listens", async () => {
    const end = new End();
    const port = await freePort();
    end.sockets.dial(`ws://127.0.0.1:${port}`);
    const failure = await end.next("dial-failed");
    expect(failure).toMatchObject({ url: `ws://127.0.0.1:${port}`, reason: expect.stringContaining("ECONNREFUSED") });
    expect(end.events).toHaveLength(1);
  });

  it("reports why a dial failed: invalid address, not a peer", async () => {
    const end = new End();
    end.sockets.dial("nonsense");
    expect((await end.next("dial-failed")).url).toBe("nonsense");
    const server = createServer((socket) =>
      socket.once("data", () => socket.end("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")),
    ).listen(0, "127.0.0.1");
    cleanUps.push(() => void server.close());
    await once(server, "listening");
    const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
    end.sockets.dial(url);
    const answered = { type: "dial-failed", url, reason: expect.stringContaining("200") };
    await expect.poll(() => end.events.at(-1)).toMatchObject(answered);
  });

  it("reports a link whose other end does not read, and when it reads again", async () => {
    const { near, nearId, farSocket } = await createPair();
    farSocket.pause();
    const frame = new Uint8Array(512 * 1024);
    for (let sent = 0; sent <= LINK_CONGESTED_BYTES + 8 * 1024 * 1024; sent += frame.length)
      near.sockets.send(nearId, [frame]);
    await near.next("link-congested");
    expect(near.events.filter(({ type }) => type === "link-congested")).toHaveLength(1);
    farSocket.resume();
    await near.next("link-drained");
  });

  it("cuts off a link whose other end reads nothing at all", LONG, async () => {
    const { near, far, nearId, farSocket } = await createPair();
    farSocket.pause();
    const frames = Array.from({ length: 32 }, () => new Uint8Array(1024 * 1024));
    for (let sent = 0; sent <= LINK_BUFFER_BYTES_MAX + 32 * 1024 * 1024; sent += 32 * 1024 * 1024) {
      near.sockets.send(nearId, frames);
    }
    expect((await near.next("link-closed")).reason).toContain("1006");
    farSocket.resume();
    await far.next("link-closed");
  });

  it("ends the link that sends an oversized frame, and no other", async () => {
    const { near, far, nearId, url } = await createPair();
    near.sockets.send(nearId, [new Uint8Array(2 * 1024 * 1024)]);
    expect((await far.next("link-closed")).reason).toContain("Max payload");
    expect((await near.next("link-closed")).reason).toContain("1009");
    near.sockets.dial(url);
    await expect.poll(() => far.events.filter(({ type }) => type === "link-opened")).toHaveLength(2);
    expect(far.sockets.size).toBe(1);
  });
});
