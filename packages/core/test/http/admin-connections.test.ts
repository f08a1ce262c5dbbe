import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Socket, connect } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { ADMIN_CONNECTIONS_MAX, ADMIN_REFUSAL_MS, ADMIN_REFUSALS_MAX } from "../../src/base/limits.ts";
import { AdminConnections } from "../../src/http/admin-connections.ts";
import { connectUrl } from "../../src/http/control-client.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

/** A peer whose admin address has all the connections that it serves. */
async function startFull() {
  const data = temporaryFolder();
  const peer = await startPeer({ data, admin: "127.0.0.1:0" });
  const { hostname, port } = new URL(peer.adminUrl);
  const held = Array.from({ length: ADMIN_CONNECTIONS_MAX }, () => connect(Number(port), hostname));
  onTestFinished(() => held.forEach((socket) => socket.destroy()));
  await Promise.all(held.map((socket) => once(socket, "connect")));
  const token = readFileSync(join(data, "admin.token"), "utf8").trim();
  const headers = { authorization: `Bearer ${token}`, "content-type": "text/plain" };
  const write = (body) => fetch(`${peer.adminUrl}/documents/note`, { method: "PUT", headers, body });
  return { peer, held, write };
}

function addAll(connections, count) {
  const sockets = Array.from({ length: count }, () => new Socket());
  for (const socket of sockets) connections.add(socket);
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  return sockets;
}

it("[API82] writes beyond the limit get 503 and change nothing, until a connection has closed", async () => {
  const { peer, held, write } = await startFull();
  const bodies = [...Array.from({ length: 40 }, () => "small"), "large".repeat(1_000_000)];
  for (const response of await Promise.all(bodies.map(write))) {
    expect(response.status).toBe(503);
    expect(response.headers.get("retry-after")).toBe("1");
    expect(response.headers.get("connection")).toBe("close");
    expect(await response.json()).toMatchObject({ code: "YARROW_PEER_BUSY" });
  }
  expect(peer.documents()).toEqual([]);

  const last = held.at(-1);
  last.end("GET /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  await once(last.resume(), "close");
  await expect.poll(async () => (await write("small")).ok).toBe(true);
});

it("[API82] a command beyond the limit reports a busy peer", async () => {
  const { peer } = await startFull();
  await using client = connectUrl(peer.adminUrl);
  await expect(client.status()).rejects.toMatchObject({ code: "YARROW_PEER_BUSY" });
});

it("[API82] refused connections are limited in number and in time", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => vi.useRealTimers());
  const connections = new AdminConnections({ admits: () => "everybody" });
  const served = addAll(connections, ADMIN_CONNECTIONS_MAX);
  const refused = addAll(connections, ADMIN_REFUSALS_MAX);
  expect(refused.filter(({ destroyed }) => destroyed)).toEqual([]);
  expect(addAll(connections, 1)[0].destroyed).toBe(true);

  vi.advanceTimersByTime(ADMIN_REFUSAL_MS);
  await Promise.all(refused.map((socket) => once(socket, "close")));
  expect(served.filter(({ destroyed }) => destroyed)).toEqual([]);
  expect(addAll(connections, 1)[0].destroyed).toBe(false);
});

it("[API82] a refusal takes none of the reserved file descriptors", () => {
  const sockets = addAll(new AdminConnections({ admits: () => "peers" }), ADMIN_CONNECTIONS_MAX + 1);
  expect(sockets.findIndex(({ destroyed }) => destroyed)).toBe(ADMIN_CONNECTIONS_MAX);
});
