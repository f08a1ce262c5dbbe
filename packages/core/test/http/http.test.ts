/** Both HTTP servers of a peer as health checks, load balancers and curl ask them. */
import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, it } from "vitest";
import type { Peer } from "../../src/api/peer.ts";
import { startPeer, until } from "../peers.ts";

interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly body: string;
  /** The server ended the connection. */
  readonly ended: boolean;
}

/** Sends a request as it is, and reads the answer as it comes. */
async function ask(url: string, lines: readonly string[]): Promise<Answer> {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  let text = "";
  let ended = false;
  socket.setEncoding("latin1").on("data", (part: string) => (text += part));
  socket.on("error", () => undefined).on("end", () => (ended = true));
  socket.write(`${lines.join("\r\n")}\r\n\r\n`, "latin1");
  const isWhole = (): boolean => {
    const end = text.indexOf("\r\n\r\n");
    const length = /^content-length: (\d+)/im.exec(text)?.[1];
    const bodyless = lines[0]!.startsWith("HEAD") || length === undefined;
    return ended || (end !== -1 && (bodyless || text.length >= end + 4 + Number(length)));
  };
  await until(isWhole);
  socket.destroy();
  if (!socket.closed) await once(socket, "close");
  const [head = "", ...rest] = text.split("\r\n\r\n");
  const [first = "", ...fields] = head.split("\r\n");
  const headers = new Headers(fields.map((field) => field.split(/: (.*)/s).slice(0, 2) as [string, string]));
  return { status: Number(first.split(" ")[1]), headers, body: rest.join("\r\n\r\n"), ended };
}

async function startBoth(): Promise<{ readonly peer: Peer; readonly port: string; readonly admin: string }> {
  const metrics = () => Promise.resolve({ contentType: "text/plain", body: "yarrow_ready 1\n" });
  const peer = await startPeer({ admin: "127.0.0.1:0", metrics });
  return { peer, port: String(peer.url).replace("ws:", "http:"), admin: String(peer.adminUrl) };
}

const HOST = "Host: 127.0.0.1";

describe("a health check", () => {
  it("[LNK21] that offers another protocol gets its answer, on both ports and for every method", async () => {
    const { port, admin } = await startBoth();
    const offer = ["Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA"];
    for (const [url, path] of [
      [port, "/healthz"],
      [port, "/readyz"],
      [admin, "/metrics"],
    ] as const) {
      const answer = await ask(url, [`GET ${path} HTTP/1.1`, HOST, ...offer]);
      expect([path, answer.status, answer.body.length > 0]).toEqual([path, 200, true]);
    }
    const posted = await ask(port, ["POST /healthz HTTP/1.1", HOST, ...offer, "Content-Length: 0"]);
    expect([posted.status, posted.headers.get("allow")]).toEqual([405, "GET, HEAD, OPTIONS"]);
    expect((await ask(port, ["GET /notes HTTP/1.1", HOST, ...offer])).status).toBe(426);
  });

  it.each([
    ["GET / HTTP/1.1", 200],
    ["GET /healthz/ HTTP/1.1", 200],
    ["GET /healthz?from=balancer HTTP/1.1", 200],
    ["GET http://peer.example/healthz HTTP/1.1", 200],
    ["HEAD /healthz HTTP/1.1", 200],
    ["GET /healthz HTTP/1.0", 200],
    ["OPTIONS / HTTP/1.0", 204],
    ["OPTIONS * HTTP/1.1", 204],
    ["DELETE /healthz HTTP/1.1", 405],
    ["GET /readyz?maxLagMs=x HTTP/1.1", 400],
  ])("[LNK21] %s is answered with %i", async (line, status) => {
    const { port } = await startBoth();
    const { status: got, headers, body } = await ask(port, [line, HOST]);
    expect(got).toBe(status);
    if (line.startsWith("HEAD")) expect([body, headers.get("content-length")]).toEqual(["", "16"]);
    if (status === 204 || status === 405) expect(headers.get("allow")).toBe("GET, HEAD, OPTIONS");
  });
});

describe("a rejected request", () => {
  it("[LNK21] says which protocol is wanted, and names it in Connection", async () => {
    const { port } = await startBoth();
    const { status, headers } = await ask(port, ["GET /notes HTTP/1.1", HOST]);
    expect([status, headers.get("upgrade"), headers.get("connection")]).toEqual([426, "websocket", "Upgrade"]);
  });

  it("[LNK21] a WebSocket request whose upgrade a proxy dropped, which the status reports", async () => {
    const { port, peer } = await startBoth();
    const { status, body } = await ask(port, [
      "GET /notes HTTP/1.0",
      HOST,
      "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
    ]);
    expect([status, body]).toEqual([426, expect.stringContaining("a proxy removed the headers")]);
    expect(peer.status().problems).toMatchObject([{ part: "proxy" }]);
  });

  it("[LNK21] oversized headers, HTTP/2 requests and malformed requests, on both ports", async () => {
    const { port, admin } = await startBoth();
    for (const url of [port, admin]) {
      const large = await ask(url, ["GET /healthz HTTP/1.1", HOST, `Cookie: a=${"a".repeat(20_000)}`]);
      expect([large.status, JSON.parse(large.body)]).toEqual([431, { error: expect.stringContaining("16 KiB") }]);
      expect((await ask(url, ["PRI * HTTP/2.0", "", "SM"])).status).toBe(505);
      expect((await ask(url, ["nonsense"])).status).toBe(400);
    }
    const upgrade = ["Connection: Upgrade", "Upgrade: websocket", `Cookie: a=${"a".repeat(20_000)}`];
    expect((await ask(port, ["GET /notes HTTP/1.1", HOST, ...upgrade])).status).toBe(431);
  });
});

describe("the admin address", () => {
  it.each([
    ["HEAD /metrics HTTP/1.1", 200],
    ["HEAD /status HTTP/1.1", 200],
    ["HEAD /documents HTTP/1.1", 200],
    ["HEAD /changes HTTP/1.1", 200],
    ["HEAD /nowhere HTTP/1.1", 404],
    ["GET /metrics/ HTTP/1.1", 200],
    ["GET http://localhost/metrics HTTP/1.1", 200],
    ["GET http://elsewhere.test/metrics HTTP/1.1", 403],
    ["OPTIONS /status HTTP/1.1", 204],
    ["OPTIONS /query HTTP/1.1", 204],
  ])("[API28, LNK21] %s is answered with %i", async (line, status) => {
    const { admin } = await startBoth();
    const answer = await ask(admin, [line, HOST]);
    expect(answer.status).toBe(status);
    if (line.startsWith("HEAD")) expect(answer.body).toBe("");
  });

  it("[LNK21] names the methods that there are", async () => {
    const { admin } = await startBoth();
    const allowed = async (line: string) => (await ask(admin, [line, HOST])).headers.get("allow");
    expect(await allowed("PUT /status HTTP/1.1")).toBe("GET, HEAD, OPTIONS");
    expect(await allowed("GET /query HTTP/1.1")).toBe("POST, OPTIONS");
    expect(await allowed("OPTIONS /query HTTP/1.1")).toBe("POST, OPTIONS");
  });
});
