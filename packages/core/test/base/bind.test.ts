/** Names to listen on that have several addresses. */
import { createServer } from "node:http";
import type { Server } from "node:http";
import { networkInterfaces } from "node:os";
import { describe, expect, it, onTestFinished } from "vitest";
import { bind } from "../../src/base/network/bind.ts";
import type { HostPort } from "../../src/base/network/host-port.ts";
import { Listener } from "../../src/server/listener.ts";
import { startPeer } from "../peers.ts";

const hasIPv6 = Object.values(networkInterfaces()).some((addresses) =>
  addresses?.some(({ address }) => address === "::1"),
);
/** The addresses of `localhost` on this machine. */
const LOOPBACK = hasIPv6 ? ["127.0.0.1", "[::1]"] : ["127.0.0.1"];

function createAnswering(): Server {
  return createServer((_request, response) => response.end("here"));
}

async function bound(server: Server, asked: HostPort) {
  const binding = await bind(server, asked);
  onTestFinished(async () => {
    server.closeAllConnections();
    await binding.stop();
  });
  return binding;
}

describe("binding a name", () => {
  it("[LNK22] localhost is reached at its address of each family, on one port", async () => {
    const { address } = await bound(createAnswering(), { host: "localhost", port: 0 });
    for (const host of LOOPBACK)
      expect(await (await fetch(`http://${host}:${address.port}`)).text(), host).toBe("here");
    expect(address.host).toBe("localhost");
  });

  it("[LNK22] a number is bound as it is, and nothing beside", async () => {
    const { address } = await bound(createAnswering(), { host: "127.0.0.1", port: 0 });
    expect(await (await fetch(`http://127.0.0.1:${address.port}`)).text()).toBe("here");
    if (hasIPv6) await expect(fetch(`http://[::1]:${address.port}`)).rejects.toThrow("fetch failed");
  });

  it("[LNK22] a port that is taken in one family is refused, and nothing is left bound", async () => {
    const { address } = await bound(createAnswering(), { host: LOOPBACK.at(-1)!.replaceAll(/[[\]]/g, ""), port: 0 });
    const second = createAnswering();
    await expect(bind(second, { host: "localhost", port: address.port })).rejects.toMatchObject({
      code: "YARROW_LISTEN_FAILED",
      hint: expect.stringContaining("port"),
    });
    expect(second.listening).toBe(false);
  });

  it("a name that means this machine alone is known to hide the peer from others", async () => {
    // Capitals make it a name like any other, which the resolver knows.
    for (const [host, isHidden] of [
      ["LOCALHOST", true],
      ["localhost", false],
      ["127.0.0.1", false],
    ] as const) {
      const listener = new Listener({ host, port: 0 });
      onTestFinished(() => listener.close());
      expect(listener.isHidden).toBe(false);
      await listener.listen();
      expect(listener.isHidden, host).toBe(isHidden);
    }
  });

  it("a privileged port is refused with a hint on how to use it", async () => {
    const server = createAnswering();
    // As it is for everybody but root, who may be who runs this.
    server.listen = () => {
      const error = Object.assign(new Error("permission denied"), { code: "EACCES" });
      queueMicrotask(() => server.emit("error", error));
      return server;
    };
    await expect(bind(server, { host: "127.0.0.1", port: 80 })).rejects.toMatchObject({
      hint: expect.stringContaining("CAP_NET_BIND_SERVICE"),
    });
  });

  it("[LNK22] listens on IPv4 when asked for [::] on a kernel without IPv6", async () => {
    const server = createAnswering();
    const listen = server.listen.bind(server);
    const hosts = [];
    server.listen = (options, listening) => {
      hosts.push(options.host);
      if (options.host !== "::") return listen({ ...options, host: "127.0.0.1" }, listening);
      queueMicrotask(() => server.emit("error", Object.assign(new Error("no IPv6"), { code: "EAFNOSUPPORT" })));
      return server;
    };
    const { address } = await bound(server, { host: "::", port: 0 });
    expect(hosts).toEqual(["::", "0.0.0.0"]);
    expect(await (await fetch(`http://127.0.0.1:${address.port}`)).text()).toBe("here");
  });

  it("[LNK22] when it stops, all its addresses are free again", async () => {
    const binding = await bind(createAnswering(), { host: "localhost", port: 0 });
    await binding.stop();
    const again = await bound(createAnswering(), binding.address);
    expect(again.address).toEqual(binding.address);
  });

  it("[LNK22] an address that this machine does not have is refused with the reason", async () => {
    await expect(bind(createAnswering(), { host: "192.0.2.1", port: 0 })).rejects.toMatchObject({
      code: "YARROW_LISTEN_FAILED",
      message: expect.stringContaining("EADDRNOTAVAIL"),
    });
  });

  it("[LNK19, LNK22] peers at localhost reach each other, whichever family one of them has", async () => {
    const a = await startPeer({ cluster: "test", listen: "localhost:0", admin: "localhost:0" });
    const port = new URL(String(a.url)).port;
    for (const host of [...LOOPBACK, "localhost"]) {
      const b = await startPeer({ cluster: "test", peers: [`ws://${host}:${port}`] });
      await expect.poll(() => b.status().links.some(({ state }) => state === "open")).toBe(true);
      await b.close();
    }
    for (const host of LOOPBACK)
      expect((await fetch(`http://${host}:${new URL(String(a.adminUrl)).port}/status`)).status).toBe(200);
  });
});
