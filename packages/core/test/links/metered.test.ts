/** The option `metered` on real sockets. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { expect, it, onTestFinished } from "vitest";
import type { Peer } from "../../src/api/peer.ts";
import { startPeer, until } from "../peers.ts";

async function tunnelTo(peer: Peer): Promise<string> {
  const port = Number(new URL(peer.url!).port);
  const server = createServer((near) => pipeline(near, connect(port, "127.0.0.1"), near, () => undefined));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it.each([true, false])("[METER1] a space's link on loopback is metered only through a tunnel (%s)", async (tunnel) => {
  const office = await startPeer({ spaces: { shop: {} } });
  const peers = [tunnel ? await tunnelTo(office) : office.url!];
  const site = await startPeer({ spaces: { shop: {} }, peers, metered: true });
  for (const peer of [office, site]) {
    const open = () =>
      peer
        .space("shop")
        .status()
        .links.filter(({ state }) => state === "open");
    await until(() => open().length > 0);
    expect(open()).toMatchObject([{ metered: tunnel }]);
  }
});
