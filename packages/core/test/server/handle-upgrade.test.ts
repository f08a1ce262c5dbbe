/** A peer that is embedded in a service, and gets its connections from the service's HTTP server. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { createPeer } from "../../src/index.ts";
import type { Peer, PeerOptions } from "../../src/index.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";

/** A peer that listens nowhere. */
async function createInner(options: Partial<PeerOptions> = {}): Promise<Peer> {
  const peer = await createPeer({ ...options, data: temporaryFolder() });
  onTestFinished(() => peer.close());
  return peer;
}

/** `host:port` of a server, which ends after the test. */
async function listen(server: Server): Promise<string> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A service that hands over all upgrades. */
async function serveAll(peer: Peer): Promise<string> {
  const server = createServer((_request, response) => response.end("page"));
  server.on("upgrade", (request, socket, head) => peer.handleUpgrade(request, socket, head));
  return listen(server);
}

/** The status and the reason with which a WebSocket is refused. */
async function refusalOf(url: string, headers: Record<string, string> = {}, protocol?: string): Promise<unknown> {
  const socket = new WebSocket(url, protocol, { headers });
  socket.on("error", () => undefined);
  const [, response] = await once(socket, "unexpected-response");
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk);
  return [response.statusCode, (JSON.parse(Buffer.concat(chunks).toString()) as { error: string }).error];
}

describe("handleUpgrade", () => {
  it("[AUT8] uses the document name that the service passes, unchanged", async () => {
    const peer = await createInner();
    const server = createServer();
    server.on("upgrade", (request, socket, head) => {
      peer.handleUpgrade(request, socket, head, { name: "tenant/%41" });
    });
    const client = await connectSynced(`ws://${await listen(server)}`, "whatever");
    client.text.insert(0, "x");
    await until(() => peer.documents().length === 1);
    expect(peer.documents()[0]?.name).toBe("tenant/%41");
  });

  it("[AUT8] also accepts links from other peers", async () => {
    const peer = await createInner({ cluster: "inside", authorize: () => undefined });
    const host = await serveAll(peer);
    const dialler = await startPeer({ cluster: "inside", peers: [`ws://${host}/notes/for-peers`] });
    await until(() => dialler.status().links.some(({ state }) => state === "open"));
    expect(peer.url).toBeUndefined();
  });

  it("[AUT8] works together with the peer's own port, and leaves other requests to the service", async () => {
    const peer = await startPeer();
    const host = await serveAll(peer);
    const inside = await connectSynced(`ws://${host}`, "n");
    const outside = await connectSynced(peer.url ?? "", "n");
    inside.text.insert(0, "x");
    await until(() => outside.text.toString() === "x");
    const offer = { connection: "Upgrade, HTTP2-Settings", upgrade: "h2c", "http2-settings": "" };
    const { request } = await import("node:http");
    const asked = request(`http://${host}/`, { headers: offer }).end();
    const [response] = await once(asked, "response");
    expect(response.statusCode).toBe(200);
    response.resume();
  });

  it("[AUT9] without authorize admits only local clients, and names the options that admit others", async () => {
    const peer = await createInner({ cluster: "x" });
    const host = await serveAll(peer);
    await connectSynced(`ws://${host}`, "n");
    const proxied = { "x-forwarded-for": "192.0.2.1" };
    const reason = expect.stringMatching(/authorize.*option insecure/);
    expect(await refusalOf(`ws://${host}/n`, proxied)).toEqual([403, reason]);
    expect(await refusalOf(`ws://${host}/`, proxied, LINK_SUBPROTOCOL)).toEqual([
      403,
      expect.stringContaining("trust"),
    ]);
    const open = await createInner({ insecure: true });
    const socket = new WebSocket(`ws://${await serveAll(open)}/n`, { headers: proxied });
    await once(socket, "open");
    socket.terminate();
  });

  it("[AUT10] rejects pages of other sites, also through a proxy and with cookies", async () => {
    const grant = { user: "ann", access: "write" } as const;
    const peer = await createInner({ authorize: () => grant, allowOrigins: ["https://friend.example"] });
    const host = await serveAll(peer);
    const proxied = { "x-forwarded-for": "192.0.2.1", host: "notes.example", cookie: "sid=1" };
    const page = (origin: string): Record<string, string> => ({ ...proxied, origin });
    expect(await refusalOf(`ws://${host}/n`, page("https://evil.example"))).toEqual([
      403,
      expect.stringContaining("allowOrigins"),
    ]);
    for (const origin of ["https://notes.example", "https://friend.example", "http://localhost:5173"]) {
      const socket = new WebSocket(`ws://${host}/n`, { headers: page(origin) });
      await once(socket, "open");
      socket.terminate();
    }
  });

  it("[AUT8] closes its sessions when the peer closes, and leaves the server running", async () => {
    const peer = await createInner();
    const host = await serveAll(peer);
    const client = await connectSynced(`ws://${host}`, "n");
    await peer.close();
    expect(client.closes).toEqual([1012]);
    expect(await (await fetch(`http://${host}/`)).text()).toBe("page");
    expect(await refusalOf(`ws://${host}/n`)).toEqual([503, expect.any(String)]);
  });
});
