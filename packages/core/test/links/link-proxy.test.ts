/** Links through an HTTP proxy on loopback. */
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Peer } from "../../src/api/peer.ts";
import { adviceFor } from "../../src/links/link-advice.ts";
import { LinkProxy } from "../../src/links/link-proxy.ts";
import { startPeer, until } from "../peers.ts";

/** Leads every tunnel to one peer. Its refusal repeats the credentials, as a careless proxy might. */
async function startProxy(to: Peer): Promise<{ host: string; targets: string[] }> {
  for (const name of ["NO_PROXY", "no_proxy"]) vi.stubEnv(name, "");
  const targets: string[] = [];
  const server = createServer().on("connect", ({ url, headers }, near) => {
    targets.push(url!);
    near.on("error", () => undefined);
    const credentials = atob(headers["proxy-authorization"]?.replace("Basic ", "") ?? "");
    if (credentials !== "site:p@ss") return void near.end(`HTTP/1.1 407 Not ${credentials}\r\n\r\n`);
    near.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(near, connect(Number(new URL(to.url!).port), "127.0.0.1"), near, () => undefined);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, targets };
}

it("[NET5] a peer catches up through the proxy, with a name that only the proxy resolves", async () => {
  const office = await startPeer();
  const { host, targets } = await startProxy(office);
  const linkProxy = `http://site:p%40ss@${host}`;
  const site = await startPeer({ peers: ["ws://office.invalid"], linkProxy, catchUp: true, discovery: false });
  await until(() => site.status().state === "ready");
  expect(site.status().links).toMatchObject([{ state: "open", peerId: office.peerId }]);
  expect(targets[0]).toBe("office.invalid:80");
});

it("[NET5] a refusal names the proxy, and the password appears nowhere", async () => {
  const office = await startPeer();
  const { host } = await startProxy(office);
  const lines: unknown[] = [];
  const site = await startPeer({
    peers: [office.url!],
    linkProxy: `http://site:hunter2@${host}`,
    log: (line) => lines.push(line),
  });
  await expect
    .poll(() => site.status().links[0]?.trouble)
    .toEqual({
      code: "PROXY_HTTP_407",
      detail: expect.stringContaining(`the proxy http://${host}`),
      hint: expect.stringContaining("--link-proxy"),
    });
  expect(JSON.stringify([lines, site.status()])).not.toContain("hunter2");
});

it("[NET5] a link through the proxy does not count as local", async () => {
  const office = await startPeer({ authorize: () => false });
  const { host } = await startProxy(office);
  const site = await startPeer({ peers: [office.url!], linkProxy: `http://site:p%40ss@${host}` });
  await expect.poll(() => site.status().links[0]?.trouble?.code).toBe("HTTP_403");
});

it("[NET5] HTTPS_PROXY reroutes no link, and the hint for a failed dial says so", async () => {
  const office = await startPeer();
  const { host, targets } = await startProxy(office);
  vi.stubEnv("HTTPS_PROXY", `http://${host}`);
  const site = await startPeer({ peers: [office.url!] });
  await until(() => site.status().links[0]?.state === "open");
  expect(targets).toEqual([]);
  expect(adviceFor("ETIMEDOUT")).toMatch(/HTTPS_PROXY .* --link-proxy/);
});

it.each([
  ["", "ws://127.0.0.1:1", true],
  ["*", "ws://a.example", false],
  ["b.test, Firm.Example", "ws://a.firm.example", false],
  [".firm.example", "ws://firm.example", false],
  ["*.firm.example", "ws://confirm.example", true],
  ["firm.example:443", "wss://firm.example", false],
  ["firm.example:443", "ws://firm.example", true],
  ["10.0.0.0/8", "ws://10.2.3.4:1", false],
  ["10.0.0.0/16,3.4,10.0.0.0/99,::1", "ws://10.2.3.4:1", true],
  ["::1", "ws://[::1]:1", false],
  ["[fd00::1]:2", "ws://[fd00::1]:2", false],
])("[NET5] with NO_PROXY=%s, %s goes through the proxy: %s", (noProxy, url, isCarried) => {
  expect(new LinkProxy("http://proxy.invalid", noProxy).carries(url)).toBe(isCarried);
});

it.each(["socks5://a:hunter2@b", "a:hunter2@b:3128", "http://a:12/hunter2@b", "http://a:hunter2#@b"])(
  "[NET5] the proxy URL %s is rejected without being quoted",
  (url) => {
    const error = { code: "YARROW_CONFIG_INVALID", message: expect.not.stringContaining("hunter2") };
    expect(() => new LinkProxy(url)).toThrow(expect.objectContaining(error));
  },
);
