/** What holds of a browser's connection before, beside and after its sessions. */
import { once } from "node:events";
import { createServer } from "node:http";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { sweep } from "@yarrow/testing/rounds";
import { closed, tokenFrame } from "../../src/sessions/hocuspocus-frames.ts";
import { startPeer, until } from "../peers.ts";

async function connect(url) {
  const client = new WebSocket(url);
  client.on("error", () => undefined);
  onTestFinished(() => client.terminate());
  await once(client, "open");
  return client;
}

it.each([
  ["has no name", "/", undefined],
  ["has not signed in", "/notes", () => false],
  ["has a wrong token", "/notes?token=wrong", () => false],
])("[BAD12] a frame of no known kind from a browser that %s", async (_, path, authorize) => {
  const peer = await startPeer({ authorize });
  const thrown = [];
  process.setUncaughtExceptionCaptureCallback((error) => thrown.push(error));
  onTestFinished(() => process.setUncaughtExceptionCaptureCallback(null));
  const client = await connect(peer.url + path);
  client._socket.write(Buffer.of(0x83, 0x80, 0, 0, 0, 0));
  await once(client, "close");
  expect(thrown).toEqual([]);
});

it.each(
  sweep([
    ["pings", () => Buffer.concat([Buffer.of(0x89, 0x80 + 125), Buffer.alloc(4 + 125)]), 10_000],
    [
      "names that cannot be",
      () => {
        const message = tokenFrame("n".repeat(60_000), "");
        return Buffer.concat([Buffer.of(0x82, 0x80 + 126, message.length >> 8, message.length, 0, 0, 0, 0), message]);
      },
      20,
    ],
  ]),
)("[BAD13] a client that sends %s and never reads is disconnected", async (_, frame, together) => {
  const peer = await startPeer();
  const client = await connect(peer.url);
  client.send(tokenFrame("notes", ""));
  await once(client, "message");
  client.pause();
  const megabyte = Buffer.concat(Array(together).fill(frame()));
  let error;
  for (let sent = 0; sent < 100 && !error; sent++) {
    error = await new Promise((resolve) => client._socket.write(megabyte, resolve));
  }
  expect(error).toBeInstanceOf(Error);
});

it("[BAD13] documents that were opened and left leave nothing on their connection", async () => {
  const peer = await startPeer();
  const server = createServer().on("upgrade", peer.handleUpgrade).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const [[socket], client] = await Promise.all([
    once(server, "connection"),
    connect(`ws://127.0.0.1:${server.address().port}`),
  ]);
  const before = socket.listenerCount("drain");
  let left = 0;
  peer.on("session-closed", () => left++);
  for (let visit = 0; visit < 20; visit++) {
    client.send(tokenFrame("notes", ""));
    client.send(closed("notes", 1000, ""));
  }
  await until(() => left === 20);
  expect(socket.listenerCount("drain")).toBe(before);
});
