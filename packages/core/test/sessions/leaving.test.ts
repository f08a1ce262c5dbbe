/** What a browser has written is there when it has left, and it hears nothing after the close. */
import { once } from "node:events";
import type { Socket } from "node:net";
import type { SessionEvent } from "@yarrow/relay";
import { WebSocket } from "ws";
import { describe, expect, it, onTestFinished } from "vitest";
import * as Y from "yjs";
import { createCounters } from "../../src/base/monitoring/counters.ts";
import { Listener } from "../../src/server/listener.ts";
import { SessionSockets } from "../../src/sessions/session-sockets.ts";
import { buildBinaryFrame } from "../frames.ts";
import { startPeer, until } from "../peers.ts";
import { RELEASES, connectClient } from "../stock-client.ts";
import type { Release } from "../stock-client.ts";

describe("a page that leaves as soon as it is in sync", () => {
  it.each(Object.keys(RELEASES) as Release[])(
    "[REL2] with provider %s leaves what it wrote offline",
    async (release) => {
      const peer = await startPeer();
      const doc = new Y.Doc();
      doc.getText("body").insert(0, "written offline");
      const { provider } = connectClient(peer.url ?? "", "report", release, doc);
      await new Promise<void>((resolve) =>
        provider.on("sync", () => {
          provider.destroy();
          resolve();
        }),
      );
      await until(() => peer.status().documents.alive === 1);
      expect((await peer.show("report"))?.roots["body"]?.value).toBe("written offline");
    },
  );
});

describe("a client of a peer that stops", () => {
  it("[API21] is read from until it receives the close frame, and then disconnects", async () => {
    const { sessions, client, events } = await connectOne();
    client.pause();
    const closed = sessions.closeAll();
    // It has not read yet that the peer says goodbye.
    client.send(Uint8Array.of(1));
    client.resume();
    await closed;
    expect(events.slice(1)).toMatchObject([
      { type: "session-frame", bytes: Buffer.of(1) },
      { type: "session-closed", abnormal: false },
    ]);
  });
});

describe("a client that closes while bytes wait for it", () => {
  it("is sent nothing behind the close frame that answers its own", async () => {
    const { sessions, session, client } = await connectOne();
    client.pause();
    const frame = buildBinaryFrame(new Uint8Array(256 * 1024));
    while (session.socket.writableLength === 0) {
      sessions.send([1], frame);
      sessions.flush();
    }
    client.close(1000);
    await until(() => session.webSocket.readyState === WebSocket.CLOSING);
    const written = session.socket.bytesWritten;
    sessions.send([1], frame);
    sessions.flush();
    expect(session.socket.bytesWritten).toBe(written);
    client.resume();
    expect((await once(client, "close"))[0]).toBe(1000);
  });
});

/** A session with id 1, from both ends. */
async function connectOne(): Promise<{
  sessions: SessionSockets;
  session: { webSocket: WebSocket; socket: Socket };
  client: WebSocket;
  events: SessionEvent[];
}> {
  const events: SessionEvent[] = [];
  const submit = (event: SessionEvent): void => void events.push(event);
  const sessions = new SessionSockets({ submit, receive: submit, counters: createCounters(), nextSubscriber: () => 1 });
  const listener = new Listener({ host: "127.0.0.1", port: 0 });
  await listener.listen();
  const opened = new Promise<{ webSocket: WebSocket; socket: Socket }>((resolve) =>
    listener.serve({
      refusal: () => undefined,
      clientRefusal: () => undefined,
      linkTargets() {
        return this;
      },
      admitLink: async () => ({}),
      clientOf: ({ socket }) => socket.remoteAddress,
      notReady: () => undefined,
      links: () => 0,
      writers: () => ({}),
      sessionSockets: {
        size: 0,
        receive: () => undefined,
        end: () => undefined,
        open: (webSocket, socket, name, address) => {
          resolve({ webSocket, socket });
          return sessions.open(webSocket, socket, name, address);
        },
      },
      openLink: () => undefined,
    }),
  );
  const client = new WebSocket(`ws://127.0.0.1:${listener.bound?.port}/n`);
  onTestFinished(async () => {
    client.terminate();
    listener.stopAccepting();
    sessions.stop();
    sessions.terminateAll();
    await listener.close();
  });
  const session = await opened;
  await once(client, "open");
  return { sessions, session, client, events };
}
