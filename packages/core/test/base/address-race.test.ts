/** Connections to a name with several addresses. Only the resolver's answers are replaced, with loopback addresses. */
import dns from "node:dns";
import { EventEmitter, once } from "node:events";
import http from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { raceAddresses } from "../../src/base/network/address-race.ts";
import { createAgent } from "../../src/base/network/racing-agent.ts";
import { Authorities } from "../../src/base/network/trusted-authorities.ts";
import { connectUrl } from "../../src/http/control-client.ts";
import { Attempt } from "../../src/links/attempt.ts";

const entries = (addresses) => addresses.map((address) => ({ address, family: address.includes(":") ? 6 : 4 }));

describe("the race of addresses", () => {
  /** Starts a race whose sockets do only what the test makes them do. */
  function race(addresses, options = {}) {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => vi.useRealTimers());
    const sockets = [];
    const open = (lookup) => {
      const socket = Object.assign(new EventEmitter(), { destroy: () => (socket.destroyed = true), destroyed: false });
      lookup("store.test", {}, (_error, address) => (socket.address = address));
      sockets.push(socket);
      return socket;
    };
    const stop = new AbortController();
    const lookup = (_host, _options, done) => done(null, entries(addresses));
    return { sockets, stop, won: raceAddresses({ host: "store.test", open, lookup, signal: stop.signal, ...options }) };
  }

  it("[NET370] begins an attempt every 250 ms in alternating families, and the first can still win after a second", async () => {
    const { sockets, won } = race(["fd00::1", "fd00::2", "10.0.0.1", "10.0.0.1", "10.0.0.2"]);
    vi.advanceTimersByTime(249);
    expect(sockets).toHaveLength(1);
    vi.advanceTimersByTime(1);
    expect(sockets).toHaveLength(2);
    vi.advanceTimersByTime(750);
    sockets[0].emit("connect");
    expect(await won).toBe(sockets[0]);
    await new Promise(process.nextTick);
    expect(sockets.map(({ address }) => address)).toEqual(["fd00::1", "10.0.0.1", "fd00::2", "10.0.0.2"]);
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true, true, true]);
  });

  it("[NET370] goes on at once after a failure, and begins nothing after a success", async () => {
    const { sockets, won } = race(["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
    sockets[0].emit("error", new Error("refused"));
    sockets[1].emit("connect");
    expect(await won).toBe(sockets[1]);
    expect(vi.getTimerCount()).toBe(0);
  });

  it("[LNK19] gives the first address its head start", () => {
    const { sockets } = race(["10.0.0.1", "10.0.0.2", "10.0.0.3"], { headStartMs: 1_000 });
    vi.advanceTimersByTime(999);
    expect(sockets).toHaveLength(1);
    vi.advanceTimersByTime(251);
    expect(sockets).toHaveLength(3);
  });

  it("[NET370] waits for a silent address after the others have failed, and names each when it is stopped", async () => {
    const { sockets, stop, won } = race(["10.0.0.1", "fd00::1"]);
    vi.advanceTimersByTime(250);
    sockets[1].emit("error", new Error("connect ENETUNREACH fd00::1"));
    expect(sockets[0].destroyed).toBe(false);
    stop.abort();
    await expect(won).rejects.toThrow("connect ETIMEDOUT 10.0.0.1; connect ENETUNREACH fd00::1");
    expect(sockets[0].destroyed).toBe(true);
  });
});

describe("requests and dials", () => {
  const TWO = ["127.0.0.11", "127.0.0.12"];

  /** Names under `.test` get these addresses, or no answer at all. Returns the names that were asked for. */
  function resolveTo(addresses) {
    const real = dns.lookup;
    const asked = [];
    dns.lookup = (host, options, done) => {
      if (!host.endsWith(".test")) return real(host, options, done);
      asked.push(host);
      if (addresses !== undefined) process.nextTick(done, null, entries(addresses));
    };
    syncBuiltinESMExports();
    onTestFinished(() => {
      dns.lookup = real;
      syncBuiltinESMExports();
    });
    return asked;
  }

  async function serve(host) {
    const server = http.createServer((request, response) => response.end(`${request.headers.host} ${request.url}`));
    await once(server.listen(0, host), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    return server;
  }

  it("[NET370] reach the address that listens, over one connection that is kept", async () => {
    resolveTo(TWO);
    const server = await serve(TWO[1]);
    const host = `app.test:${server.address().port}`;
    const [onAccepted, onConnected] = [vi.fn<() => void>(), vi.fn<() => void>()];
    server.on("connection", onAccepted);
    for (const path of ["/a", "/b"])
      expect(await (await new Authorities().fetch(`http://${host}${path}`, { onConnected })).text()).toBe(
        `${host} ${path}`,
      );
    expect(onAccepted).toHaveBeenCalledOnce();
    expect(onConnected).toHaveBeenCalledOnce();
  });

  it.each([
    ["a request", (host) => new Authorities().fetch(`https://${host}`).catch(({ cause }) => cause.message)],
    [
      "a command",
      (host) =>
        connectUrl(`http://${host}`)
          .status()
          .catch(({ message }) => message),
    ],
    ["a dial", async (host) => (await new Attempt(`ws://${host}`, { turn: 0 }).open()).reason],
  ])("[NET370] the error of %s names each address's reason", async (_, reasonAt) => {
    resolveTo(TWO);
    const { port } = (await serve("127.0.0.13")).address();
    expect(await reasonAt(`app.test:${port}`)).toContain(
      TWO.map((ip) => `connect ECONNREFUSED ${ip}:${port}`).join("; "),
    );
  });

  it("[NET370] end with their signal or their client while they are still connecting", async () => {
    const asked = resolveTo(undefined);
    const stop = new AbortController();
    const request = new Authorities().fetch("http://app.test", { signal: stop.signal });
    stop.abort(new Error("too late"));
    await expect(request).rejects.toThrow("too late");
    const client = connectUrl("http://peer.test");
    const status = client.status();
    expect(asked).toEqual(["app.test", "peer.test"]);
    await client.close();
    await expect(status).rejects.toMatchObject({ code: "YARROW_PEER_UNREACHABLE" });
  });

  it("[NET370] go through Node's proxy without a lookup, unless the host is exempt", async () => {
    const asked = resolveTo(TWO);
    const [proxy, direct] = [await serve("127.0.0.1"), await serve(TWO[1])];
    const proxyEnv = { HTTP_PROXY: `http://127.0.0.1:${proxy.address().port}`, NO_PROXY: "near.test" };
    const agent = createAgent(false, { proxyEnv });
    const get = async (url) => (await (await once(http.get(url, { agent }), "response"))[0].toArray()).join("");
    expect(await get("http://far.test/a")).toBe("far.test http://far.test/a");
    expect(await get(`http://near.test:${direct.address().port}/b`)).toMatch(/ \/b$/);
    expect(asked).toEqual(["near.test"]);
  });
});
