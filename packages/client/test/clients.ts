/** Test helpers: clients that are closed after the test, and a TCP proxy that can be cut, frozen, slowed and made to hang. */
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { connect as connectTcp, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { beforeEach, onTestFinished, vi } from "vitest";
import type { Peer } from "@yarrow/core/src/api/peer.ts";
import { connect } from "../src/index.ts";
import type { Client, ClientDocument, ClientOptions } from "../src/index.ts";
import { until } from "@yarrow/core/test/peers.ts";

export const TRANSPORTS = ["websocket", "http"] as const;

/** With `http`, the WebSockets of the enclosing tests go to a server that refuses them, as a filtering proxy does. */
export function useTransport(transport: (typeof TRANSPORTS)[number]): void {
  if (transport === "websocket") return;
  beforeEach(async () => {
    const filter = createHttpServer((_, response) => response.writeHead(403, { connection: "close" }).end());
    await once(filter.listen(0, "127.0.0.1"), "listening");
    const url = `ws://127.0.0.1:${(filter.address() as AddressInfo).port}`;
    vi.stubGlobal(
      "WebSocket",
      class extends WebSocket {
        constructor(_url: string, protocols: string[]) {
          super(url, protocols);
        }
      },
    );
    return () => {
      vi.unstubAllGlobals();
      filter.close();
    };
  });
}

export function startClient(options: ClientOptions): Client {
  const client = connect(options);
  onTestFinished(() => client.close());
  return client;
}

export async function openConnected(options: ClientOptions, name = "note"): Promise<ClientDocument> {
  const note = startClient(options).open(name);
  await until(() => note.state.connection === "connected");
  return note;
}

/** Runs fake timers until the promise settles. Running all would not end if an earlier file's work keeps setting one. */
export async function withFakeTime<Result>(promise: Promise<Result>): Promise<Result> {
  let isSettled = false;
  void Promise.allSettled([promise]).then(() => (isSettled = true));
  await vi.advanceTimersByTimeAsync(0);
  // oxlint-disable-next-line no-unmodified-loop-condition -- the callback above sets it
  while (!isSettled) await vi.advanceTimersToNextTimerAsync();
  return promise;
}

export const textOf = (note: Pick<ClientDocument, "doc">) => note.doc.getText("body");

export async function storedText(peer: Peer, name = "note"): Promise<unknown> {
  return (await peer.show(name))?.roots["body"]?.value;
}

/** The kept versions of all documents, each as `name: text`. */
export async function keptTexts(peer: Peer): Promise<string[]> {
  const read = async ({ name, id }: { name: string; id: string }) => {
    return `${name}: ${textOf(await peer.openVersion(name, id)).toJSON()}`;
  };
  const kept = (await peer.conflicts()).filter(({ version }) => version !== undefined);
  return Promise.all(kept.map(read));
}

/** The directions in which a line can hang. `up` leads to the peer. */
export const HANGS = ["both", "up", "down"] as const;

export class Wire {
  url = "";
  /** `down` refuses connections. `frozen` accepts them and forwards nothing. */
  mode: "up" | "down" | "frozen" = "up";
  connections = 0;
  /** Answers WebSocket requests with 403, as a filtering proxy does. */
  refusesUpgrades = false;
  /** The first line of each HTTP request, as in an access log. */
  readonly log: string[] = [];
  /** Decides how many bytes of a chunk are forwarded. Fewer than all cuts the connection. */
  allow: (bytes: number, toPeer: boolean) => number = (bytes) => bytes;
  readonly #sockets = new Set<Socket>();
  /** For each direction that hangs, what it will deliver. */
  readonly #held = new Map<"up" | "down", (() => void)[]>();

  static async to(peer: Pick<Peer, "url">): Promise<Wire> {
    const wire = new Wire();
    const server = createServer((socket) => wire.#accept(socket, Number(new URL(peer.url!).port)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    wire.url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
    onTestFinished(() => {
      wire.cut();
      server.close();
    });
    return wire;
  }

  cut(): void {
    this.mode = "down";
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Holds bytes and closes until `release`, as TCP does in a tunnel. */
  hang(way: (typeof HANGS)[number] = "both"): void {
    for (const one of way === "both" ? (["up", "down"] as const) : [way]) this.#held.getOrInsert(one, []);
  }

  release(): void {
    const held = [...this.#held.values()].flat();
    this.#held.clear();
    for (const deliver of held) deliver();
  }

  #accept(client: Socket, port: number): void {
    this.connections++;
    if (this.mode === "down") return void client.destroy();
    const peer = connectTcp(port, "127.0.0.1");
    this.#forward(client, peer, true);
    this.#forward(peer, client, false);
  }

  #forward(from: Socket, to: Socket, toPeer: boolean): void {
    this.#sockets.add(from.setNoDelay());
    from.on("error", () => undefined);
    const inOrder =
      (deliver) =>
      (...values) =>
        this.#held.get(toPeer ? "up" : "down")?.push(() => deliver(...values)) ?? deliver(...values);
    const close = () => {
      this.#sockets.delete(from);
      if (this.mode !== "frozen") to.end();
    };
    const forward = (chunk) => {
      if (this.mode === "frozen" || to.writableEnded) return;
      const line = toPeer ? /^[A-Z]+ \S+(?= HTTP\/1\.1\r\n)/.exec(chunk.toString("latin1")) : null;
      if (line) this.log.push(line[0]);
      if (line && this.refusesUpgrades && /^upgrade: websocket/im.test(String(chunk)))
        return void from.end("HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n");
      const allowed = this.allow(chunk.length, toPeer);
      to.write(chunk.subarray(0, allowed));
      if (allowed === chunk.length) return;
      to.end();
      from.destroy();
    };
    from.on("close", inOrder(close)).on("data", inOrder(forward));
  }
}
