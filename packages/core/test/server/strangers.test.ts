/** What callers without a credential can do to a peer's port. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import { LONG } from "@yarrow/testing/rounds";
import { FileLimit } from "../../src/base/files/file-limit.ts";
import { LINK_HANDSHAKES_MAX, REQUEST_GRACE_MS } from "../../src/base/limits.ts";
import { PendingConnections } from "../../src/base/network/pending-connections.ts";
import { formatKey, readPublicKey } from "../../src/members/credentials.ts";
import { PeerTls } from "../../src/members/peer-tls.ts";
import { generateKeyPairSync } from "node:crypto";
import { Listener } from "../../src/server/listener.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

/** The options of two peers that list each other's keys. */
function trusting() {
  const folders = [temporaryFolder(), temporaryFolder()];
  const trust = join(temporaryFolder(), "trust.txt");
  writeFileSync(trust, folders.map((folder) => `writer ${formatKey(readPublicKey(folder))}\n`).join(""));
  return folders.map((data) => ({ data, trust, cluster: "test" }));
}

async function refusalOf(webSocket: WebSocket): Promise<string> {
  return String((await once(webSocket, "error"))[0]);
}

it.each([undefined, { shop: {} }])(
  "[NET6] a port for peers serves only peer TLS and health checks (spaces: %j)",
  async (spaces) => {
    const [first, second] = trusting();
    // The system resolves this short form to loopback, but to the peer it is a name that could point anywhere.
    const office = await startPeer({ ...first, spaces, listen: "127.1:0" });
    const host = `127.0.0.1:${new URL(office.url!).port}`;
    const base = spaces ? `${host}/shop` : host;
    const site = await startPeer({ ...second, spaces, peers: [`ws://${host}`] });
    await until(() =>
      spaces ? site.status().spaces![0]!.links === 1 : site.status().links[0]?.protection === "peers",
    );
    for (const path of ["healthz", "readyz"]) expect((await fetch(`http://${base}/${path}`)).status).toBe(200);
    for (const path of ["writers", "rename/a", "documents"]) {
      const response = await fetch(`http://${base}/${path}`);
      expect([response.status, await response.text()]).toEqual([403, expect.stringContaining("only other peers")]);
    }
    const tls = await new PeerTls(temporaryFolder(), generateKeyPairSync("ed25519").privateKey).options();
    expect(await refusalOf(new WebSocket(`ws://${base}/a`))).toContain("403");
    expect(await refusalOf(new WebSocket(`wss://${base}/a`, tls))).toContain("403");
    expect(await refusalOf(new WebSocket(`ws://${base}`, LINK_SUBPROTOCOL))).toContain("426");
  },
);

it("[NET4] a member links while strangers hold every place for a handshake", LONG, async () => {
  const [first, second] = trusting();
  const office = await startPeer({ ...first, limits: { linksMax: 1, helloTimeoutMs: 3_600_000 } });
  const strangers = Array.from({ length: LINK_HANDSHAKES_MAX }, () => new WebSocket(office.url!, LINK_SUBPROTOCOL));
  await Promise.all(strangers.map((stranger) => once(stranger, "open")));
  const site = await startPeer({ ...second, peers: [office.url!] });
  await expect.poll(() => site.status().links[0]?.state).toBe("open");
});

it("[NET4] on a full port, a connection that has sent no request makes way for a new one", async () => {
  const files = new FileLimit();
  const admits = vi.spyOn(files, "admits");
  const listener = new Listener({ host: "127.0.0.1", port: 0 }, { files });
  await listener.listen();
  onTestFinished(() => listener.close());
  const slow = connect(listener.bound!.port, "127.0.0.1").on("error", () => undefined);
  slow.resume().write("GET / HT");
  await until(() => admits.mock.calls.length === 1);
  admits.mockReturnValue("nobody");
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + REQUEST_GRACE_MS);
  expect((await fetch(`http://127.0.0.1:${listener.bound!.port}/healthz`)).status).toBe(200);
  await until(() => slow.destroyed);
});

it("[NET4] a flood from one address displaces its own connections first", () => {
  const pending = new PendingConnections<string>();
  for (const name of ["ship 1", "flood 1", "flood 2", "flood 3"]) pending.add(name, name.split(" ")[0]);
  expect(pending.evict(3_600_000)).toBeUndefined();
  expect([pending.evict(), pending.evict(), pending.evict()]).toEqual(["flood 1", "flood 2", "ship 1"]);
});
