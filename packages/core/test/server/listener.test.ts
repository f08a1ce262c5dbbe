import { once } from "node:events";
import { connect } from "node:net";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { afterEach, describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { SESSIONS_MAX, SIGN_IN_FAILURES_MAX } from "../../src/base/limits.ts";
import { Authorizer } from "../../src/auth/authorize.ts";
import type { Authorize, UserLimitOptions } from "../../src/api/auth.ts";
import { createCounters } from "../../src/base/monitoring/counters.ts";
import { Grants } from "../../src/sessions/grants.ts";
import type { Authentication } from "../../src/sessions/authentication.ts";
import { FailedAttempts } from "../../src/auth/failed-attempts.ts";
import { UserLimits } from "../../src/auth/user-limits.ts";
import { PROXY_IDLE_MS } from "../../src/base/limits.ts";
import { Listener } from "../../src/server/listener.ts";
import type { ListenerTargets } from "../../src/server/listener.ts";
import { DEFAULT_DELAYS } from "../../src/base/time/delays.ts";
import { SessionLimit } from "../../src/sessions/session-limit.ts";

interface Opened {
  readonly kind: "session" | "link";
  readonly name?: string;
  readonly webSocket: WebSocket;
}

const listeners: Listener[] = [];
const clients: WebSocket[] = [];

afterEach(async () => {
  for (const client of clients.splice(0)) client.terminate();
  for (const listener of listeners.splice(0)) {
    listener.stopAccepting();
    await listener.close();
  }
});

const NO_SESSIONS = { size: 0, open: () => 1, receive: () => undefined, end: () => undefined };

async function startListener(
  overrides: Partial<ListenerTargets> = {},
): Promise<{ port: number; opened: Opened[]; listener: Listener }> {
  const listener = new Listener({ host: "127.0.0.1", port: 0 });
  await listener.listen();
  listeners.push(listener);
  const opened: Opened[] = [];
  listener.serve({
    notReady: () => undefined,
    refusal: () => undefined,
    clientRefusal: () => undefined,
    linkTargets() {
      return this;
    },
    admitLink: async () => ({}),
    clientOf: ({ socket }) => socket.remoteAddress,
    sessionSockets: {
      ...NO_SESSIONS,
      open: (webSocket, _socket, name) => opened.push({ kind: "session", name, webSocket }),
    },
    writers: () => ({}),
    openLink: (webSocket) => opened.push({ kind: "link", webSocket }),
    ...overrides,
  });
  return { port: listener.bound?.port ?? 0, opened, listener };
}

function dial(url: string, protocol?: string): WebSocket {
  const client = new WebSocket(url, protocol);
  client.on("error", () => undefined);
  clients.push(client);
  return client;
}

async function get(port: number, path: string): Promise<{ status: number; body: unknown }> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`);
  return { status: response.status, body: await response.json() };
}

/** Sends bytes as they are and returns everything that comes back until the other side closes. */
async function sendRaw(port: number, bytes: string | Buffer): Promise<string> {
  const socket: Socket = connect(port, "127.0.0.1");
  const chunks: Buffer[] = [];
  socket.on("data", (chunk) => chunks.push(chunk));
  socket.write(bytes);
  await once(socket, "close");
  return Buffer.concat(chunks).toString("latin1");
}

function upgradeRequest(path: string): string {
  return (
    `GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
    "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
  );
}

function signInBy(
  authorize: Authorize,
  userLimits: UserLimitOptions = {},
): { readonly authentication: Authentication } {
  const sessions = {
    allow: () => undefined,
    suspend: () => undefined,
    resume: () => undefined,
    close: () => undefined,
  };
  const authorizer = new Authorizer({ authorize, log: () => undefined });
  const counters = createCounters();
  const users = new UserLimits(userLimits, { isKnown: (name) => name === "old", counters });
  const attempts = new FailedAttempts(counters);
  return { authentication: { authorizer, grants: new Grants(authorizer, sessions, users, attempts), attempts, users } };
}

describe("a listener whose program authorizes", () => {
  it("[AUT1] admits a client that is granted access, and passes on the grant", async () => {
    const authorize: Authorize = async ({ name, token }) => ({ user: `${name} ${token}`, access: "read" });
    const grants: unknown[] = [];
    const { port } = await startListener({
      ...signInBy(authorize),
      sessionSockets: { ...NO_SESSIONS, open: (_webSocket, _socket, _name, _address, grant) => grants.push(grant) },
    });
    const client = new WebSocket(`ws://127.0.0.1:${port}/notes`, ["token.abc", "yarrow.v1"]);
    clients.push(client);
    await once(client, "open");
    expect(client.protocol).toBe("yarrow.v1");
    expect(grants).toMatchObject([{ user: "notes abc", access: "read" }]);
  });

  it.each([
    [4401, "not allowed", () => undefined],
    [4501, "expired", () => ({ user: "ann", access: "read" as const, until: 1 })],
    [
      4501,
      "try again",
      () => {
        throw new Error("no database");
      },
    ],
  ])(
    "[AUT2] closes with %i and the reason %s; delays a repeat with the same token, but not another token",
    async (code, reason, authorize) => {
      const { port, opened } = await startListener({ ...signInBy(authorize) });
      const refused = async (token: string): Promise<void> => {
        const [closedWith, why] = await once(dial(`ws://127.0.0.1:${port}/notes?token=${token}`), "close");
        expect(closedWith).toBe(code);
        expect(String(why)).toContain(reason);
      };
      await refused("a");
      const again = dial(`ws://127.0.0.1:${port}/notes?token=a`);
      await once(again, "open");
      await refused("b");
      expect(again.readyState).toBe(WebSocket.OPEN);
      expect(opened).toEqual([]);
    },
  );

  it("[AUT26] limits each user's concurrent sessions and new documents, without affecting other users", async () => {
    const authorize: Authorize = ({ token = "" }) => ({ user: token, access: token === "rita" ? "read" : "write" });
    const by = signInBy(authorize, { sessions: 2, documents: 1 });
    let next = 1;
    const sessionSockets = {
      ...NO_SESSIONS,
      open: (webSocket: WebSocket) => {
        const id = next++;
        webSocket.once("close", () => by.authentication.grants.release(id));
        return id;
      },
    };
    const { port } = await startListener({ ...by, sessionSockets });
    const ask = (path: string): Promise<string> => sendRaw(port, upgradeRequest(path));
    const open = async (path: string): Promise<WebSocket> => {
      const client = dial(`ws://127.0.0.1:${port}${path}`);
      await once(client, "open");
      return client;
    };
    const first = await open("/new?token=ann");
    expect(await ask("/other?token=ann")).toMatch(/^HTTP\/1.1 429 [^]*limit of 1 new documents/);
    await open("/old?token=ann");
    expect(await ask("/old?token=ann")).toMatch(/^HTTP\/1.1 429 [^]*limit of 2 open documents/);
    await open("/new?token=rita");
    await open("/other?token=rita");
    first.close();
    await once(first, "close");
    // Still empty, and begun once for all that.
    await open("/new?token=ann");
  });

  it("[AUT27] blocks an address after too many rejections, but not other addresses", async () => {
    const asked: unknown[] = [];
    const by = signInBy(({ token }) => void asked.push(token));
    const clientOf = ({ url = "" }: IncomingMessage): string => new URL(url, "http://x").searchParams.get("from") ?? "";
    const { port } = await startListener({ ...by, clientOf });
    const refusal = { granted: false, because: "denied", reason: "" } as const;
    for (let times = 0; times < 2 * SIGN_IN_FAILURES_MAX; times++) by.authentication.attempts.refused(refusal, "a");
    expect(await sendRaw(port, upgradeRequest("/a?token=one&from=a"))).toMatch(/^HTTP\/1.1 429 /);
    await once(dial(`ws://127.0.0.1:${port}/a?token=two&from=b`), "close");
    for (let times = 0; times < 2 * SIGN_IN_FAILURES_MAX; times++) by.authentication.attempts.refused(refusal, "");
    await once(dial(`ws://127.0.0.1:${port}/a?token=three`), "close");
    expect(asked).toEqual(["two", "three"]);
  });

  it("[LNK10] counts pending authorizations as sessions", async () => {
    const { promise: asked, resolve } = Promise.withResolvers<void>();
    const authorize: Authorize = () => {
      resolve();
      return new Promise(() => undefined);
    };
    const { port, listener } = await startListener({ ...signInBy(authorize) });
    listener.limitSessions(new SessionLimit({ maxSessions: 1 }));
    dial(`ws://127.0.0.1:${port}/notes`);
    await asked;
    expect(await sendRaw(port, upgradeRequest("/notes"))).toMatch(/^HTTP\/1.1 503 [^]*too many sessions/);
  });
});

it("logs why authentication failed, without repeating it for every client", () => {
  const lines: unknown[] = [];
  const attempts = new FailedAttempts(createCounters(), (line) => lines.push(line));
  for (const reason of ["the clock is wrong", "and still"])
    attempts.refused({ granted: false, because: "expired", reason }, "a");
  expect(lines).toMatchObject([{ fields: { reason: "the clock is wrong", address: "a", refused: 1 } }]);
});

describe("Listener", () => {
  it("[LNK1] distinguishes links from browser sessions by the subprotocol", async () => {
    const { port, opened } = await startListener();
    const link = dial(`ws://127.0.0.1:${port}`, LINK_SUBPROTOCOL);
    await once(link, "open");
    expect(link.protocol).toBe(LINK_SUBPROTOCOL);
    await once(dial(`ws://127.0.0.1:${port}/notes/a%20b?token=1`), "open");
    expect(opened.map(({ kind, name }) => [kind, name])).toEqual([
      ["link", undefined],
      ["session", "notes/a b"],
    ]);
  });

  it(
    "[LNK3] accepts a bad name, then closes with 4400; holds a repeat, and tells the operator once",
    LONG,
    async () => {
      const refused: string[] = [];
      const { port, opened } = await startListener({ nameRefused: (problem) => refused.push(problem) });
      const first = dial(`ws://127.0.0.1:${port}/${"x".repeat(300)}`);
      const [code, reason] = (await once(first, "close")) as [number, Buffer];
      expect(code).toBe(4400);
      expect(reason.toString()).toContain("256 bytes");
      const second = dial(`ws://127.0.0.1:${port}/`);
      await once(second, "open");
      // A round trip later it is still open: the first one was closed before its own handshake could be answered.
      second.ping();
      await once(second, "pong");
      expect(second.readyState).toBe(WebSocket.OPEN);
      expect(refused).toEqual([expect.stringContaining("256 bytes")]);
      expect(opened).toEqual([]);
    },
  );

  it("[LNK9] answers health checks", async () => {
    let reason: string | undefined = "joining";
    const { port } = await startListener({ notReady: () => reason });
    expect(await get(port, "/healthz")).toEqual({ status: 200, body: { status: "ok" } });
    expect(await get(port, "/readyz")).toEqual({ status: 503, body: { status: "joining" } });
    reason = undefined;
    expect(await get(port, "/readyz?probe=1")).toEqual({ status: 200, body: { status: "ready" } });
    expect((await get(port, "/notes")).status).toBe(426);
  });

  it("[LNK9] answers 503 before it serves", async () => {
    const listener = new Listener(
      { host: "127.0.0.1", port: 0 },
      { delays: { ...DEFAULT_DELAYS, earlyRequestMs: 10 } },
    );
    await listener.listen();
    listeners.push(listener);
    const port = listener.bound?.port ?? 0;
    expect((await get(port, "/healthz")).status).toBe(200);
    expect((await get(port, "/readyz")).status).toBe(503);
    expect((await get(port, "/documents/notes")).status).toBe(503);
    expect((await fetch(`http://127.0.0.1:${port}/documents/notes`, { method: "PUT" })).status).toBe(503);
    expect(await sendRaw(port, upgradeRequest("/notes"))).toMatch(/^HTTP\/1.1 503 /);
  });

  it("[LNK10] answers 503 beyond the limit of sessions, and still lets links in", async () => {
    const { port, opened } = await startListener({ sessionSockets: { ...NO_SESSIONS, size: SESSIONS_MAX } });
    expect(await sendRaw(port, upgradeRequest("/notes"))).toMatch(/^HTTP\/1.1 503 [^]*too many sessions/);
    await once(dial(`ws://127.0.0.1:${port}`, LINK_SUBPROTOCOL), "open");
    expect(opened.map(({ kind }) => kind)).toEqual(["link"]);
  });

  it.each([
    ["garbage", Buffer.from("ff00fe0d0a0d0a", "hex")],
    ["an upgrade without a key", "GET /a HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"],
  ])("answers %s with 400 and goes on", async (_what, bytes) => {
    const { port } = await startListener();
    expect(await sendRaw(port, bytes)).toMatch(/^HTTP\/1.1 400 /);
    expect((await get(port, "/healthz")).status).toBe(200);
  });

  it("[API3] says that a port is taken", async () => {
    const { port } = await startListener();
    const second = new Listener({ host: "127.0.0.1", port });
    await expect(second.listen()).rejects.toMatchObject({
      code: "YARROW_LISTEN_FAILED",
      hint: expect.stringContaining("port"),
    });
  });
});

it.each([true, false])(
  "[WEB18] an idle connection stays open for long only if it is a proxy's (%s)",
  async (isProxy) => {
    const { promise: timeoutMs, resolve } = Promise.withResolvers<number | undefined>();
    const { port } = await startListener({
      isProxy: () => isProxy,
      respondToClient: ({ socket }, response) => (response.once("finish", () => resolve(socket.timeout)), false),
    });
    const { headers } = await fetch(`http://127.0.0.1:${port}/healthz`);
    expect(headers.get("keep-alive")).toBe(isProxy ? "timeout=620" : "timeout=5");
    expect((await timeoutMs) === PROXY_IDLE_MS).toBe(isProxy);
  },
);
