/** The peer's end of shared connections, with clients that break the rules. */
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import type { Peer } from "../../src/api/peer.ts";
import { MESSAGE_TOKEN } from "@yarrow/client/src/wire/codes.ts";
import {
  AHEAD,
  CHANNELS_SUBPROTOCOL,
  CLOSE,
  MESSAGE,
  Multiplexer,
  OPEN,
  PART,
  WINDOW_BYTES,
  encodeFrames,
} from "@yarrow/client/src/wire/multiplexer.ts";
import {
  ABANDONED_MS,
  IDLE_CONNECTIONS_MAX,
  UNREAD_REFUSALS_MAX,
  WITHDRAWN_TICKS,
  WITHDRAWN_TICK_MS,
} from "../../src/sessions/connection-limits.ts";
import { FileLimit } from "../../src/base/files/file-limit.ts";
import { uploads } from "../../src/base/memory/upload-budget.ts";
import { startPeer, until } from "../peers.ts";

const opening = (id: number, name: string, token = "") =>
  encodeFrames([[id, OPEN, Buffer.from(JSON.stringify([name, token]))]]);

/** The answers in a batch of frames: "open", or a close code. */
function answersIn(bytes: Uint8Array): unknown[] {
  const answers: unknown[] = [];
  const handle = (_id: number, kind: number, payload: Uint8Array) => {
    if (kind === OPEN) answers.push("open");
    if (kind === CLOSE) answers.push(JSON.parse(Buffer.from(payload).toString())[0]);
  };
  new Multiplexer(() => {}, handle).receive(bytes);
  return answers;
}

function httpSession(peer: Peer, id: string = randomUUID()) {
  const key = randomBytes(16);
  const post = (query: string, body: Uint8Array = new Uint8Array(), headers = {}, signal?: AbortSignal) =>
    peer.fetch(
      new Request(`http://127.0.0.1/note?session=${id}&${query}`, {
        method: "POST",
        body: Buffer.concat([key, body]),
        headers,
        signal,
      }),
    );
  return { id, post, status: async (...request: Parameters<typeof post>) => (await post(...request)).status };
}

const authorize = ({ token }) => (token === "ann" ? { user: token, access: "write" as const } : undefined);

describe("a connection over HTTP", () => {
  it("[WEB19] cannot be read, written or closed with its id alone", async () => {
    const peer = await startPeer({ authorize });
    const owner = httpSession(peer);
    await owner.post("receive=0");
    const other = httpSession(peer, owner.id);
    for (const query of ["receive=0", "receive=1", "send=0", "send=9"]) expect(await other.status(query)).toBe(421);
    expect(await owner.status("send=0", opening(1, "note", "ann"))).toBe(204);
    expect(answersIn(await (await owner.post("receive=1")).bytes())).toEqual(["open"]);
  });

  it.each([
    ["a skipped poll", "receive=2", new Uint8Array()],
    ["a skipped number", "send=1", new Uint8Array()],
    ["a malformed body", "send=0", Uint8Array.of(1, 2, 3)],
    ["an oversized body", "send=0", new Uint8Array(3 * WINDOW_BYTES)],
  ])("[WEB19] is closed by %s", async (_what, query, body) => {
    const session = httpSession(await startPeer({ authorize }));
    await session.post("receive=0");
    await session.post(query, body);
    expect(await session.status("receive=1")).toBe(421);
  });

  it("[WEB19] is closed by a repeated delivery", async () => {
    const session = httpSession(await startPeer({ authorize }));
    await session.post("receive=0");
    expect(await session.status("send=0")).toBe(204);
    await session.post("send=0");
    expect(await session.status("receive=1")).toBe(421);
  });

  it("[WEB19] has the authentication, origin check and user limits of a WebSocket", async () => {
    const peer = await startPeer({ authorize, userLimits: { sessions: 1 } });
    expect(await httpSession(peer).status("receive=0", undefined, { origin: "https://other.example" })).toBe(403);
    const session = httpSession(peer);
    await session.post("receive=0");
    const answers: unknown[] = [];
    for (const [index, token] of ["", "eve", "ann", "ann"].entries()) {
      await session.post(`send=${index}`, opening(index, `note-${index}`, token));
      answers.push(...answersIn(await (await session.post(`receive=${index + 1}`)).bytes()));
    }
    expect(answers).toEqual([4401, 4401, "open", 1013]);
    expect(await httpSession(await startPeer({ authorize, hocuspocus: false })).status("receive=0")).toBe(403);
  });

  it("[WEB19] is closed when too many newer ones have no session, unless it has one", LONG, async () => {
    const peer = await startPeer({ authorize });
    const [used, idle] = [httpSession(peer), httpSession(peer)];
    await used.post("receive=0");
    await used.post("send=0", opening(1, "note", "ann"));
    await used.post("receive=1");
    await idle.post("receive=0");
    for (let count = 0; count < IDLE_CONNECTIONS_MAX; count++) await httpSession(peer).post("receive=0");
    expect([await used.status("send=1"), await idle.status("send=0")]).toEqual([204, 421]);
  });

  it("[WEB19] is closed when it leaves too many refusals unread, but not when it reads them", async () => {
    const session = httpSession(await startPeer({ authorize }));
    const requests = (count: number) =>
      encodeFrames(Array.from({ length: count }, (_, id) => [id, OPEN, new Uint8Array()]));
    await session.post("receive=0");
    for (const turn of [0, 1]) {
      await session.post(`send=${turn}`, requests(UNREAD_REFUSALS_MAX));
      expect(answersIn(await (await session.post(`receive=${turn + 1}`)).bytes())).toHaveLength(UNREAD_REFUSALS_MAX);
    }
    await session.post("send=2", requests(UNREAD_REFUSALS_MAX + 1));
    expect(await session.status("receive=3")).toBe(421);
  });

  it("[WEB19] shares the upload budget with the other connections from its address", async () => {
    const peer = await startPeer({ authorize });
    const begin = vi.spyOn(uploads, "begin");
    onTestFinished(() => begin.mockRestore());
    for (const session of [httpSession(peer), httpSession(peer)]) await session.post("receive=0");
    const [first, second] = begin.mock.calls.map(([user]) => user);
    expect([begin.mock.calls.length, second]).toEqual([2, first]);
  });

  it("[WEB19] is not opened while file descriptors are scarce, but goes on if it is open", async () => {
    const peer = await startPeer({ authorize });
    const session = httpSession(peer);
    await session.post("receive=0");
    const admits = vi.spyOn(FileLimit.prototype, "admits").mockReturnValue("peers");
    onTestFinished(() => admits.mockRestore());
    const url = `http${peer.url!.slice(2)}/note?session=${randomUUID()}&receive=0`;
    const { status } = await fetch(url, { method: "POST", body: randomBytes(16) });
    expect([status, await httpSession(peer).status("receive=0"), await session.status("send=0")]).toEqual([
      503, 503, 204,
    ]);
  });

  it("[WEB19] repeats its answer to the latest poll, and ignores an older one", async () => {
    const session = httpSession(await startPeer({ authorize }));
    expect(await session.status("hold=1&receive=0")).toBe(201);
    expect(await (await session.post("hold=0&receive=1")).bytes()).toHaveLength(0);
    await session.post("send=0", opening(1, "note", "ann"));
    for (const hold of [1, 0])
      expect(answersIn(await (await session.post(`hold=${hold}&receive=2`)).bytes())).toEqual(["open"]);
    expect([await session.status("hold=1&receive=1"), await session.status("send=1")]).toEqual([409, 204]);
  });

  it.each([
    ["outlives a withdrawn poll if a request follows", WITHDRAWN_TICKS - 1, 204],
    ["is closed soon after a withdrawn poll if no request follows", WITHDRAWN_TICKS, 421],
  ])("[WEB19] %s", async (_what, ticks, status) => {
    const session = httpSession(await startPeer({ authorize }));
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    await session.post("hold=1&receive=0");
    const [abort, timers] = [new AbortController(), vi.getTimerCount()];
    const poll = session.post("hold=1&receive=1", undefined, {}, abort.signal);
    // A held poll has a timer.
    while (vi.getTimerCount() === timers) await new Promise(setImmediate);
    abort.abort();
    await poll.catch(() => {});
    vi.advanceTimersByTime(ticks * WITHDRAWN_TICK_MS);
    expect(await session.status("send=0")).toBe(status);
    vi.advanceTimersByTime(WITHDRAWN_TICKS * WITHDRAWN_TICK_MS);
    expect(await session.status("send=1")).toBe(status);
  });

  it("[WEB19] is closed with its sessions when it is abandoned", async () => {
    const peer = await startPeer({ authorize });
    const session = httpSession(peer);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    await session.post("receive=0");
    await session.post("send=0", opening(1, "note", "ann"));
    await session.post("receive=1");
    vi.advanceTimersByTime(ABANDONED_MS - 1);
    expect(await session.status("send=1")).toBe(204);
    vi.advanceTimersByTime(ABANDONED_MS);
    expect(await session.status("send=2")).toBe(421);
  });
});

describe("a shared WebSocket", () => {
  async function connect(peer: Peer) {
    const webSocket = new WebSocket(`${peer.url}/note`, CHANNELS_SUBPROTOCOL);
    onTestFinished(() => webSocket.terminate());
    await once(webSocket, "message");
    const answers: unknown[] = [];
    webSocket.on("message", (bytes: Buffer) => answers.push(...answersIn(bytes)));
    return { webSocket, answers };
  }

  it.each([
    ["an unknown kind of frame", [Uint8Array.of(0, 0, 0, 1, 9, 0, 0)]],
    ["a truncated frame", [Uint8Array.of(0, 0, 0, 1, MESSAGE, 0, 5, 1)]],
    ["a short fragment", [encodeFrames([[1, PART, Uint8Array.of(1)]])]],
    ["a token that overtakes without an agreement", [encodeFrames([[1, AHEAD, Uint8Array.of(MESSAGE_TOKEN)]])]],
    ["a channel that is opened twice", [opening(1, "a"), opening(1, "b")]],
    ["a message over 64 KiB", [new Uint8Array(70_000)]],
    ["requests beyond the window", Array.from({ length: 40 }, (_, id) => opening(id, "a", "t".repeat(16_000)))],
  ])("[WEB17] is closed by %s", async (_what, messages) => {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    const { webSocket } = await connect(await startPeer({ authorize: () => promise }));
    for (const message of messages) webSocket.send(message);
    await until(() => webSocket.readyState === WebSocket.CLOSED);
    resolve(undefined);
    expect(webSocket.readyState).toBe(WebSocket.CLOSED);
  });

  it.each([
    ["a tiny fragment", PART],
    ["an edit that overtakes", AHEAD],
  ])("[LINE341] with pacing is closed by %s", async (_what, kind) => {
    const { webSocket, answers } = await connect(await startPeer());
    webSocket.send(encodeFrames([[1, OPEN, Buffer.from(JSON.stringify(["a", "", 1]))]]));
    await until(() => answers.length === 1);
    webSocket.send(encodeFrames([[1, kind, Uint8Array.of(0, 2, 2, 0, 0)]]));
    await expect.poll(() => webSocket.readyState).toBe(WebSocket.CLOSED);
  });

  it("[WEB17] closes only the channel that sends an invalid message", async () => {
    const { webSocket, answers } = await connect(await startPeer());
    webSocket.send(opening(1, "a"));
    webSocket.send(encodeFrames([[1, MESSAGE, Uint8Array.of(0, 0, 200)]]));
    await until(() => answers.length === 2);
    webSocket.send(opening(2, "a"));
    await expect.poll(() => answers).toEqual(["open", 4400, "open"]);
  });
});
