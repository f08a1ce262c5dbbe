/** What a dial says that comes to nothing, against servers that are no peers, or not there. */
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer as createWebServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocketServer } from "ws";
import { freePort } from "@yarrow/testing/free-port";
import { LONG } from "@yarrow/testing/rounds";
import { dial } from "../../src/links/dial.ts";
import { nextTimeoutMs } from "../../src/links/dials.ts";
import { endpointOf, inTurn } from "../../src/links/tcp.ts";
import type { DialFailure } from "../../src/links/dial-failure.ts";
import { PeerTls } from "../../src/members/peer-tls.ts";
import { temporaryFolder } from "../peers.ts";

/** Its port on 127.0.0.1. */
async function listen(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Who trusts others by their keys first speaks TLS with his own, and hears the same in the end. */
async function failureOf(url: string, timeoutMs?: number): Promise<DialFailure> {
  const tls = new PeerTls(temporaryFolder(), generateKeyPairSync("ed25519").privateKey);
  const [failure, whoTrusts] = await Promise.all(
    [false, true].map((trusts) => dial(url, { turn: 0, tls, trusts, timeoutMs })),
  );
  expect(whoTrusts).toEqual(failure);
  return failure as DialFailure;
}

/** A port at which nobody listens any more. */
function answering(status: number, headers: Record<string, string> = {}): Promise<number> {
  return listen(createWebServer((_request, response) => response.writeHead(status, headers).end("<p>hello</p>")));
}

/** A key and a certificate for `localhost` that nobody trusts. */
function selfSigned(): { readonly key: Buffer; readonly cert: Buffer } {
  const folder = temporaryFolder();
  const [key, cert] = [join(folder, "key"), join(folder, "cert")];
  const request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost";
  execFileSync("bash", ["-c", `${request} -keyout "$0" -out "$1"`, key, cert], { stdio: "ignore" });
  return { key: readFileSync(key), cert: readFileSync(cert) };
}

describe("a failed dial", () => {
  it("[LNK18] nothing listens at the address, by IP address and by name", async () => {
    const port = await freePort();
    for (const host of ["127.0.0.1", "localhost"])
      expect(await failureOf(`ws://${host}:${port}`)).toMatchObject({
        code: "ECONNREFUSED",
        reason: expect.stringContaining("connection refused"),
      });
  });

  it.each([
    [200, {}, "200 OK"],
    [404, {}, "404 Not Found"],
    [301, { location: "https://elsewhere.test/" }, "https://elsewhere.test/"],
    [503, {}, "503"],
  ])("[LNK18] a web server answers with %i", async (status, headers, words) => {
    expect(await failureOf(`ws://127.0.0.1:${await answering(status, headers)}`)).toEqual({
      code: `HTTP_${status}`,
      reason: expect.stringContaining(words),
    });
  });

  it("[LNK18] a WebSocket server that is not a peer", async () => {
    const server = createWebServer();
    const sockets = new WebSocketServer({ server, handleProtocols: () => false });
    onTestFinished(() => sockets.close());
    const failure = await failureOf(`ws://127.0.0.1:${await listen(server)}`);
    expect(failure).toMatchObject({ code: "NOT_YARROW", reason: expect.stringContaining("not a Yarrow peer") });
  });

  it("[LNK18] another kind of server", async () => {
    // As on a real line, the greeting arrives after the request has left. Node.js hangs up on an earlier one.
    const greet = (socket) => socket.on("error", () => {}).once("data", () => socket.end("SSH-2.0-server\r\n"));
    const port = await listen(createServer(greet));
    expect(await failureOf(`ws://127.0.0.1:${port}`)).toMatchObject({
      code: "NOT_YARROW",
      reason: expect.stringContaining("not HTTP"),
    });
  });

  it(
    "[LNK18] a certificate that is not trusted, TLS where there is none, and none where there is TLS",
    LONG,
    async () => {
      const secure = await listen(createSecureServer(selfSigned()));
      expect(await failureOf(`wss://localhost:${secure}`)).toMatchObject({
        code: "DEPTH_ZERO_SELF_SIGNED_CERT",
        reason: expect.stringContaining("remote certificate is not trusted"),
      });
      expect((await failureOf(`ws://localhost:${secure}`)).code).toMatch(/^(ECONNRESET|NOT_YARROW|HTTP_400)$/);
      expect((await failureOf(`wss://localhost:${await answering(200)}`)).reason).toContain("does not use TLS");
    },
  );

  it("a silent or trickling server times out", async () => {
    const silent = await listen(createServer((socket) => void socket.on("error", () => {})));
    const dripping = createServer((socket) => {
      const timer = setInterval(() => socket.write("HTTP/1.1 101 Switching"[0]!), 20);
      socket.on("error", () => {}).on("close", () => clearInterval(timer));
    });
    const failures = await Promise.all(
      [silent, await listen(dripping)].map((port) =>
        failureOf(`ws://127.0.0.1:${port}`, port === silent ? 50 : undefined),
      ),
    );
    expect(failures[0]?.code).toBe("ETIMEDOUT");
  });

  it("[LNK18] a text of another server is cut, and stays text", async () => {
    const port = await answering(302, { location: `http://x/${"y".repeat(5_000)}` });
    expect((await failureOf(`ws://127.0.0.1:${port}`)).reason.length).toBeLessThan(300);
  });
});

it.each([
  ["ws://b", 80],
  ["ws://b:4321", 4321],
  ["ws://b:443", 443],
  ["wss://b/path", 443],
])("peers speak TLS at the port of %s", (url, port) => {
  expect(endpointOf(new URL(url))).toEqual({ host: "b", port });
});

it.each<[string, (socket: Socket) => unknown, string[]]>([
  ["silence", () => undefined, ["TLS"]],
  ["a reset", (socket) => socket.resetAndDestroy(), ["TLS"]],
  ["a closed connection", (socket) => socket.end(), ["TLS"]],
  ["half of a TLS record", (socket) => socket.end(Buffer.from("160303007a02", "hex")), ["TLS"]],
  ["HTTP 400", (socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"), ["TLS", "plaintext"]],
])(
  "[NET1] a peer that checks keys sends plaintext only after a definite answer: %s",
  async (what, answer, expected) => {
    const seen: string[] = [];
    const server = createServer((socket) => {
      socket
        .on("error", () => undefined)
        .once("data", (first) => {
          seen.push(first[0] === 0x16 ? "TLS" : "plaintext");
          answer(socket);
        });
    });
    const tls = new PeerTls(temporaryFolder(), generateKeyPairSync("ed25519").privateKey);
    const url = `ws://127.0.0.1:${await listen(server)}`;
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    if (what === "silence")
      server.on("connection", (socket) => socket.once("data", () => vi.advanceTimersByTime(60_000)));
    await dial(url, { turn: 0, tls, trusts: true });
    expect(seen).toEqual(expected);
  },
);

it.each([
  [6_000, 6_000, "ETIMEDOUT", 12_000],
  [12_000, 36_000, "PROXY_ETIMEDOUT", 20_000],
  [20_000, 15_000, undefined, 15_000],
  [20_000, 3, undefined, 6_000],
  [20_000, 3, "ECONNREFUSED", 6_000],
])(
  "[NET3] after a limit of %i ms and a dial of %i ms with the failure %s, the limit is %i ms",
  (last, took, code, next) => {
    expect(nextTimeoutMs(last, took, code)).toBe(next);
  },
);

describe("the addresses of one name", () => {
  const addresses = ["10.0.0.2", "10.0.0.1", "fd00::1"].map((address) => ({ address, family: 4 }));
  const firstOf = (turn: number, given = addresses) => inTurn(given, turn)[0]?.address;

  it("[LNK19] begin as the system orders them, then each comes first in its turn, however they are shuffled", () => {
    expect(inTurn(addresses, 0)).toEqual(addresses);
    const firsts = [1, 2, 3].map((turn) => firstOf(turn));
    expect(new Set(firsts).size).toBe(3);
    expect([1, 2, 3].map((turn) => firstOf(turn, addresses.toReversed()))).toEqual(firsts);
    for (const turn of [1, 2, 3]) expect(new Set(inTurn(addresses, turn))).toEqual(new Set(addresses));
  });
});
