/** Requests that offer an upgrade to something other than WebSocket are served as ordinary HTTP, with their body. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { makeAuthority } from "../certificates.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

const OFFER = { connection: "Upgrade, HTTP2-Settings", upgrade: "h2c", "http2-settings": "AAMAAABk" };
const RAW_OFFER = "Host: localhost\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n";
const authorize = () => ({ user: "ann", access: "write" });
const portOf = (url) => Number(new URL(url).port);

async function embed(peer, server) {
  server.on("upgrade", (request, socket, head) => peer.handleUpgrade(request, socket, head));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return server.address().port;
}

const echo = async (request, response) => response.end(`[${await text(request).catch(() => "cut")}]`);

/** Each starts a peer and returns it with the options that reach one of its endpoints. */
const ENDPOINTS = {
  "the main port": async () => {
    const peer = await startPeer({ authorize });
    return { peer, port: portOf(peer.url) };
  },
  "the main port with TLS": async () => {
    const authority = makeAuthority();
    const peer = await startPeer({ authorize, tls: authority.sign("peer") });
    return { peer, port: portOf(peer.url), ca: readFileSync(authority.ca) };
  },
  "the admin address": async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, admin: "127.0.0.1:0" });
    return { peer, port: portOf(peer.adminUrl), token: readFileSync(join(data, "admin.token"), "utf8").trim() };
  },
  "the control socket": async () => {
    const data = temporaryFolder();
    return { peer: await startPeer({ data }), socketPath: join(data, "control.sock") };
  },
  "a program's HTTP server": async () => {
    const peer = await startPeer({ authorize });
    return { peer, port: await embed(peer, http.createServer(peer.handleRequest)) };
  },
  "a program's HTTPS server": async () => {
    const authority = makeAuthority();
    const files = authority.sign("program");
    const peer = await startPeer({ authorize });
    const server = https.createServer(
      { cert: readFileSync(files.cert), key: readFileSync(files.key) },
      peer.handleRequest,
    );
    return { peer, port: await embed(peer, server), ca: readFileSync(authority.ca) };
  },
};

it.each(sweep(Object.keys(ENDPOINTS)))(
  "[LNK70] a PUT that offers h2c delivers its whole body on %s",
  async (endpoint) => {
    const { peer, token = "any", ...where } = await ENDPOINTS[endpoint]();
    const client = where.ca === undefined ? http : https;
    const agent = new client.Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const framings = [{}, { "transfer-encoding": "chunked" }, { expect: "100-continue" }, { upgrade: "websocket" }];
    for (const [index, framing] of framings.entries()) {
      for (const body of [`short é ${index}`, "long ".repeat(60_000)]) {
        const name = `notes/${index}/${body.length}`;
        const headers = { ...OFFER, ...framing, "content-type": "text/plain", authorization: `Bearer ${token}` };
        const path = `/documents/${name}?root=body`;
        const request = client.request({ host: "127.0.0.1", ...where, agent, method: "PUT", path, headers });
        if (framing.expect === undefined) request.end(body);
        else request.once("continue", () => request.end(body));
        const [response] = await once(request, "response");
        expect([response.statusCode, await text(response)]).toEqual([200, expect.any(String)]);
        expect((await peer.show(name)).roots.body.value === body).toBe(true);
      }
    }
  },
);

describe("the routes of an embedding program", () => {
  async function exchange(bytes, server = http.createServer(echo)) {
    const socket = connect(await embed(await startPeer(), server), "127.0.0.1");
    socket.write(bytes);
    return text(socket);
  }

  it("get the first of pipelined requests, whose answer ends the connection", async () => {
    const offers = ["one", "two"].map((body) => `POST / HTTP/1.1\r\n${RAW_OFFER}Content-Length: 3\r\n\r\n${body}`);
    const answers = await exchange(offers.join(""));
    expect(answers).toContain("Connection: close\r\n");
    expect(answers.match(/\[.*?\]/g)).toEqual(["[one]"]);
  });

  it("never see a request whose Content-Length Node dropped among too many headers", async () => {
    const answer = await exchange(`PUT / HTTP/1.1\r\n${RAW_OFFER}${"a:\r\n".repeat(2_500)}Content-Length: 1\r\n\r\nx`);
    expect(answer).toMatch(/^HTTP\/1.1 431 /);
  });

  it("may be absent, and then the request gets 426", async () => {
    expect(await exchange(`GET / HTTP/1.1\r\n${RAW_OFFER}\r\n`, http.createServer())).toMatch(/^HTTP\/1.1 426 /);
  });
});

it("a rejected WebSocket request behind a pipelined request ends only its own connection", async () => {
  const peer = await startPeer({ authorize: () => new Promise(() => undefined) });
  const socket = connect(portOf(peer.url), "127.0.0.1").on("error", () => undefined);
  const upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nOrigin: https://other.example\r\n";
  socket.write(`GET /documents/a HTTP/1.1\r\nHost: x\r\n\r\nGET /a HTTP/1.1\r\nHost: x\r\n${upgrade}\r\n`);
  await once(socket.resume(), "close");
  expect((await fetch(`http://127.0.0.1:${portOf(peer.url)}/healthz`)).status).toBe(200);
});
