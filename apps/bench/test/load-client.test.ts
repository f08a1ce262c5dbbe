/** The load clients send messages that `ws` and Yjs accept, and count each keystroke once in frames of any size. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import * as Y from "yjs";
import { KEYSTROKE_ROOT } from "../src/clients/keystrokes.ts";
import { openLoadClient } from "../src/clients/load-client.ts";
import { EMPTY_UPDATE, decodeSyncFrame, encodeStep2, encodeUpdate } from "../src/clients/wire.ts";

test.for([1, 100, 5_000])("%i keystrokes that come back in one frame", async (count) => {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  onTestFinished(() => server.close());
  await once(server, "listening");
  const doc = new Y.Doc();
  server.on("connection", (socket) =>
    socket.on("message", (message: Buffer) => {
      const frame = decodeSyncFrame(message);
      if (frame?.kind === "update") Y.applyUpdate(doc, frame.update);
      else socket.send(encodeStep2(EMPTY_UPDATE));
    }),
  );
  const stamps: number[] = [];
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = await openLoadClient(url, "a", (found) => stamps.push(...found));
  onTestFinished(() => client.close());

  client.strike(count);
  const text = doc.getText(KEYSTROKE_ROOT);
  await expect.poll(() => text.length).toBe(19 * count);
  const [socket] = [...server.clients] as [WebSocket];
  socket.send(encodeUpdate(Y.encodeStateAsUpdate(doc)));
  socket.ping();
  await once(socket, "pong");
  expect(stamps).toEqual(text.toString().split("t=").slice(1).map(Number));
});
