import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { createServer as createTlsServer } from "node:tls";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { CONNECTIONS_PER_TURN_MAX, inTurn } from "../../src/base/concurrency/turns.ts";
import { ProtocolSniffer } from "../../src/server/protocol-sniffer.ts";
import { startPeer, until } from "../peers.ts";

it("[FAIR8] runs a burst of jobs in order, a limited number in each turn", async () => {
  await nextTurn();
  const done = [];
  const all = Array.from({ length: 2.5 * CONNECTIONS_PER_TURN_MAX }, (_, index) => index);
  for (const index of all) inTurn(() => done.push(index));
  expect(done).toHaveLength(CONNECTIONS_PER_TURN_MAX);
  await nextTurn();
  expect(done).toHaveLength(2 * CONNECTIONS_PER_TURN_MAX);
  inTurn(() => done.push("late"));
  await nextTurn();
  expect(done).toEqual([...all, "late"]);
});

it("[FAIR8] opens and ends a session only after the connections that were already waiting", async () => {
  const peer = await startPeer();
  const events = [];
  const queueAhead = (name) => {
    for (let job = 0; job < 3 * CONNECTIONS_PER_TURN_MAX; job++) inTurn(() => undefined);
    inTurn(() => events.push(name));
  };
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  server.on("upgrade", (request, socket, head) => {
    socket.prependListener("end", () => queueAhead("ahead of the end"));
    queueAhead("ahead of the upgrade");
    peer.handleUpgrade(request, socket, head);
  });
  peer.on("session-opened", () => events.push("opened"));
  peer.on("session-closed", () => events.push("closed"));
  await once(server, "listening");
  const client = new WebSocket(`ws://127.0.0.1:${server.address().port}/notes`);
  await once(client, "open");
  client.send(Uint8Array.of(0, 0, 1, 0));
  await once(client, "message");
  client._socket.end();
  await until(() => events.includes("closed"));
  expect(events).toEqual(["ahead of the upgrade", "opened", "ahead of the end", "closed"]);
});

const UPGRADE = "Connection: Upgrade\r\nUpgrade: WebSocket\r\n";

it.each([
  ["a client's handshake in its turn", UPGRADE, ["queued", "parsed"]],
  ["a link's handshake at once", `${UPGRADE}Sec-WebSocket-Protocol: ${LINK_SUBPROTOCOL}\r\n`, ["parsed", "queued"]],
  ["a readiness probe at once", "", ["parsed", "queued"]],
])("[FAIR8] parses %s", async (_, headers, order) => {
  const events = [];
  const server = createServer(() => events.push("parsed")).listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  new ProtocolSniffer(server).open("peers", createTlsServer());
  server.on("connection", (socket) =>
    socket.prependOnceListener("readable", () => {
      for (let job = 0; job < 3 * CONNECTIONS_PER_TURN_MAX; job++) inTurn(() => undefined);
      inTurn(() => events.push("queued"));
    }),
  );
  await once(server, "listening");
  const client = connect(server.address().port, "127.0.0.1").on("error", () => undefined);
  onTestFinished(() => void client.destroy());
  client.write(`GET /readyz HTTP/1.1\r\nHost: peer\r\n${headers}\r\n`);
  await until(() => events.length === 2);
  expect(events).toEqual(order);
});
