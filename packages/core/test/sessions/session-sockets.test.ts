import { once } from "node:events";
import type { SessionEvent } from "@yarrow/relay";
import { buildBinaryFrame } from "../frames.ts";
import { afterEach, describe, expect, it, vi } from "vitest";
import { WebSocket } from "ws";
import { createCounters } from "../../src/base/monitoring/counters.ts";
import { Listener } from "../../src/server/listener.ts";
import {
  SESSION_ALIVE_BYTES_PER_SECOND,
  SESSION_CONGESTED_BYTES,
  SESSION_DRAIN_BYTES_PER_SECOND,
  SESSION_DRAIN_MS,
  SESSION_FRAME_BYTES_MAX,
} from "../../src/base/limits.ts";
import { nextTurn } from "../../src/base/time/background.ts";
import { SessionSockets } from "../../src/sessions/session-sockets.ts";
import { truncateReason } from "../../src/base/network/web-sockets.ts";

const cleanUps: (() => void | Promise<void>)[] = [];

afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

interface Rig {
  readonly sessions: SessionSockets;
  readonly events: SessionEvent[];
  readonly counters: ReturnType<typeof createCounters>;
  readonly url: string;
  readonly tooLarge: string[];
  readonly connect: () => Promise<{ client: WebSocket; received: Buffer[]; id: number }>;
  readonly count: (type: SessionEvent["type"]) => number;
}

async function createRig(heartbeatMs = 60_000): Promise<Rig> {
  const events: SessionEvent[] = [];
  const submit = (event: SessionEvent): void => void events.push(event);
  let next = 1;
  const counters = createCounters();
  const tooLarge: string[] = [];
  const sessions = new SessionSockets({
    submit,
    receive: submit,
    counters,
    nextSubscriber: () => next++,
    heartbeatMs,
    tooLarge: ({ name }) => void tooLarge.push(name),
  });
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
    sessionSockets: sessions,
    links: () => 0,
    writers: () => ({}),
    openLink: () => undefined,
  });
  const url = `ws://127.0.0.1:${listener.bound?.port}/n`;
  cleanUps.push(async () => {
    listener.stopAccepting();
    sessions.stop();
    sessions.terminateAll();
    await listener.close();
  });
  return {
    sessions,
    events,
    counters,
    url,
    tooLarge,
    count: (type) => events.filter((event) => event.type === type).length,
    connect: async () => {
      const client = new WebSocket(url);
      const received: Buffer[] = [];
      client.on("error", () => undefined);
      client.on("message", (message: Buffer) => received.push(message));
      await once(client, "open");
      const opened = events.findLast((event) => event.type === "session-opened");
      return { client, received, id: opened?.session ?? 0 };
    },
  };
}

describe("SessionSockets", () => {
  it("writes each turn's frames to each session whole and in order", async () => {
    const { sessions, connect } = await createRig();
    const [a, b] = [await connect(), await connect()];
    const large = new Uint8Array(70_000).fill(7);
    sessions.send([a.id, b.id], buildBinaryFrame(Uint8Array.of(1)));
    sessions.send([a.id], buildBinaryFrame(large));
    sessions.send([a.id, b.id], buildBinaryFrame(Uint8Array.of(3)));
    expect(a.received).toEqual([]);
    sessions.flush();
    await expect.poll(() => a.received.map(({ length }) => length)).toEqual([1, 70_000, 1]);
    await expect.poll(() => b.received.map((message) => [...message])).toEqual([[1], [3]]);
  });

  it("says what was queued before it closes, and nothing after", async () => {
    const { sessions, connect } = await createRig();
    const { client, received, id } = await connect();
    sessions.send([id], buildBinaryFrame(Uint8Array.of(1)));
    sessions.close(id, 4404, "gone");
    sessions.send([id], buildBinaryFrame(Uint8Array.of(2)));
    sessions.flush();
    const [code, reason] = (await once(client, "close")) as [number, Buffer];
    expect([code, reason.toString()]).toEqual([4404, "gone"]);
    expect(received.map((message) => [...message])).toEqual([[1]]);
  });

  it("distinguishes a clean close from a broken connection", async () => {
    const { events, connect } = await createRig();
    const [a, b] = [await connect(), await connect()];
    a.client.close(1000);
    await expect.poll(() => events.at(-1)).toEqual({ type: "session-closed", session: a.id, abnormal: false });
    b.client.terminate();
    await expect.poll(() => events.at(-1)).toEqual({ type: "session-closed", session: b.id, abnormal: true });
  });

  it("[LNK4] closes 4413 for an oversized frame, and tells it; ignores text; others go on", async () => {
    const { connect, count, tooLarge } = await createRig();
    const honest = await connect();
    const large = await connect();
    large.client.send(new Uint8Array(SESSION_FRAME_BYTES_MAX + 1));
    expect((await once(large.client, "close"))[0]).toBe(4413);
    expect(tooLarge).toEqual(["n"]);
    honest.client.send("ping");
    honest.client.send(Uint8Array.of(1));
    await expect.poll(() => count("session-frame")).toBe(1);
    expect(honest.client.readyState).toBe(WebSocket.OPEN);
  });

  it("closes the connection that sends what is not a WebSocket frame", async () => {
    const { events, connect } = await createRig();
    const { client, id } = await connect();
    (client as unknown as { _socket: { write(bytes: Buffer): void } })._socket.write(Buffer.alloc(64, 0xff));
    await once(client, "close");
    await expect.poll(() => events.at(-1)).toMatchObject({ type: "session-closed", session: id });
  });

  it("reports a session that does not read, once, and when it has caught up", async () => {
    const { sessions, connect, count, counters } = await createRig();
    const { client, id } = await connect();
    client.pause();
    const frame = buildBinaryFrame(new Uint8Array(512 * 1024));
    for (let sent = 0; sent < SESSION_CONGESTED_BYTES + 8 * 1024 * 1024; sent += frame.length) {
      sessions.send([id], frame);
      sessions.flush();
    }
    expect([count("session-congested"), count("session-drained")]).toEqual([1, 0]);
    expect(counters.sessionsCongested).toBe(1);
    client.resume();
    await expect.poll(() => count("session-drained")).toBe(1);
  });

  it("[REL30] reports a congested session that reads, and cuts it off once it only sends", async () => {
    const { sessions, connect, count, counters } = await createRig(3_600_000);
    const opened = vi.spyOn(sessions, "open");
    const { client, id } = await connect();
    client.pause();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
    sessions.send([id], buildBinaryFrame(new Uint8Array(30 * 2 ** 20)));
    sessions.flush();
    const waitMs = SESSION_DRAIN_MS + (opened.mock.lastCall[1].writableLength / SESSION_DRAIN_BYTES_PER_SECOND) * 1_000;
    const { _socket: socket } = client;
    // The system's buffers hold less than this, so the peer must have written more.
    while (socket.bytesRead < 12 * 2 ** 20) {
      socket.read();
      await nextTurn();
    }
    vi.advanceTimersByTime(waitMs + 1_000);
    expect([count("session-reading"), counters.sessionsCutOff]).toEqual([1, 0]);
    client.send(new Uint8Array(500_000));
    while (count("session-frame") === 0) await nextTurn();
    vi.advanceTimersByTime(2 * waitMs);
    expect(counters.sessionsCutOff).toBe(1);
    vi.useRealTimers();
  });

  it("cuts off a session with more unsent than may ever be", async () => {
    const { sessions, connect, count, counters } = await createRig();
    const { client, id } = await connect();
    client.pause();
    const frame = buildBinaryFrame(new Uint8Array(8 * 1024 * 1024));
    for (let sent = 0; sent < 7; sent++) {
      sessions.send([id], frame);
      sessions.flush();
    }
    await expect.poll(() => count("session-closed")).toBe(1);
    expect(counters.sessionsCutOff).toBe(1);
  });

  it("[LNK12] cuts off a session that gives no sign of life, and keeps one that answers", async () => {
    const HOUR_MS = 3_600_000;
    const { events, connect, count } = await createRig(HOUR_MS);
    const intervals = vi.spyOn(globalThis, "setInterval");
    const [living, dead] = [await connect(), await connect()];
    const heartbeats = intervals.mock.calls.filter(([, ms]) => ms === HOUR_MS).map(([beat]) => beat);
    dead.client.pause();
    for (const beat of heartbeats) beat();
    await once(living.client, "ping");
    // The answer to this ping shows that the peer has read the client's pong.
    living.client.ping();
    await once(living.client, "pong");
    for (const beat of heartbeats) beat();
    await expect.poll(() => count("session-closed")).toBe(1);
    expect(events.at(-1)).toEqual({ type: "session-closed", session: dead.id, abnormal: true });
    expect(living.client.readyState).toBe(WebSocket.OPEN);
  });

  it("[LNK12] keeps a session whose message arrives fast enough, and cuts off one that only trickles", async () => {
    const MINUTE_MS = 60_000;
    const { events, connect, count, sessions } = await createRig(MINUTE_MS);
    const [intervals, opened] = [vi.spyOn(globalThis, "setInterval"), vi.spyOn(sessions, "open")];
    intervals.mockClear();
    const [sending, trickling] = [await connect(), await connect()];
    const heartbeats = intervals.mock.calls.filter(([, ms]) => ms === MINUTE_MS).map(([beat]) => beat);
    const enough = 60 * SESSION_ALIVE_BYTES_PER_SECOND;
    for (const { client } of [sending, trickling]) client.pause();
    for (const beat of heartbeats) beat();
    sending.client.send(Buffer.alloc(enough), { fin: false });
    trickling.client.send(Buffer.alloc(enough / 2), { fin: false });
    const bytesRead = () => opened.mock.calls.reduce((bytes, [, socket]) => bytes + socket.bytesRead, 0);
    const before = bytesRead();
    await expect.poll(() => bytesRead() - before).toBeGreaterThan(1.5 * enough);
    for (const beat of heartbeats) beat();
    await expect.poll(() => count("session-closed")).toBe(1);
    expect(events.at(-1)).toMatchObject({ session: trickling.id });
    sending.client.send(Buffer.alloc(1));
    await expect.poll(() => count("session-frame")).toBe(1);
  });

  it("[API21] closes all sessions with 1012, waiting for those that do not answer only so long", async () => {
    const { sessions, connect } = await createRig();
    const [answering, silent] = [await connect(), await connect()];
    silent.client.pause();
    const closed = once(answering.client, "close");
    await sessions.closeAll();
    expect((await closed)[0]).toBe(1012);
    expect(sessions.size).toBe(0);
  });

  it("cuts reasons to what a close frame can carry", () => {
    expect(truncateReason("é".repeat(100))).toBe("é".repeat(61));
    expect(truncateReason("short")).toBe("short");
  });
});
