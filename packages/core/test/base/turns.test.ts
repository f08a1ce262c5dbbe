import { once } from "node:events";
import { createServer } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { CONNECTIONS_PER_TURN_MAX, inTurn } from "../../src/base/turns.ts";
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
