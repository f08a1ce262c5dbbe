/** The HTTP interface inside a service, and on the port of browsers: who may do what, `authorize` says. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Authorize, Peer } from "../../src/index.ts";
import type { PeerOptions } from "../../src/api/options.ts";
import { connectUrl } from "../../src/http/control-client.ts";
import { startPeer } from "../peers.ts";

/** Ann manages, Bob writes and Carl reads what is theirs; nobody else comes in. */
const authorize: Authorize = ({ name, token }) => {
  if (name?.startsWith("team/") !== true) return undefined;
  const access = ({ ann: "manage", bob: "write", carl: "read" } as const)[String(token)];
  return access && { user: String(token), access };
};

const DOORS: Readonly<
  Record<string, (peer: Peer) => Promise<(path: string, init?: RequestInit) => Promise<Response>>>
> = {
  fetch: async (peer) => (path, init) => peer.fetch(new Request(`http://service.test${path}`, init)),
  handleRequest: async (peer) => {
    const server = createServer(peer.handleRequest).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return (path, init) => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`, init);
  },
  "the port of browsers": async (peer) => (path, init) =>
    fetch(`${String(peer.url).replace("ws:", "http:")}${path}`, init),
};

const TEXT = { "content-type": "text/plain" };

describe.each(Object.keys(DOORS))("over HTTP, by %s,", (door) => {
  async function start(options: Partial<PeerOptions> = {}): Promise<{
    readonly peer: Peer;
    readonly ask: (user: string | undefined, method: string, path: string, body?: string) => Promise<Response>;
  }> {
    const peer = await startPeer({ authorize, ...options });
    const send = await DOORS[door]!(peer);
    const ask = (user: string | undefined, method: string, path: string, body?: string): Promise<Response> => {
      const headers = { ...TEXT, ...(user === undefined ? {} : { authorization: `Bearer ${user}` }) };
      return send(path, { method, headers, ...(body === undefined ? {} : { body }) });
    };
    return { peer, ask };
  }

  it("[AUT20] each user has exactly the granted rights", async () => {
    const { peer, ask } = await start();
    const statuses = async (method: string, path: string, body?: string): Promise<number[]> => {
      const all: number[] = [];
      for (const user of [undefined, "eve", "carl", "bob"]) all.push((await ask(user, method, path, body)).status);
      return all;
    };
    expect(await statuses("PUT", "/documents/team/a", "x")).toEqual([401, 401, 403, 200]);
    expect(await statuses("GET", "/documents/team/a?format=text")).toEqual([401, 401, 200, 200]);
    expect(await statuses("DELETE", "/documents/team/a")).toEqual([401, 401, 403, 403]);
    expect(await statuses("GET", "/documents/other")).toEqual([401, 401, 401, 401]);
    expect(await statuses("GET", "/documents")).toEqual([401, 401, 401, 401]);
    const history = await peer.history("team/a");
    expect(history?.entries[0]?.writers.map(({ principal }) => principal)).toEqual(["bob"]);
    expect((await ask("ann", "DELETE", "/documents/team/a")).status).toBe(200);
  });

  it("[AUT20] no user can operate the peer", async () => {
    const { ask } = await start({ authorize: () => ({ user: "root", access: "manage" }) });
    for (const [method, path] of [
      ["POST", "/stop"],
      ["POST", "/backup"],
      ["PUT", "/role?role=follower"],
      ["POST", "/verify"],
    ] as const)
      expect([path, (await ask("ann", method, path)).status]).toEqual([path, 403]);
    expect((await ask("ann", "GET", "/documents")).status).toBe(200);
  });

  it("[AUT21] pages of other sites are refused, and those that are listed may read the answer", async () => {
    const peer = await startPeer({ authorize, allowOrigins: ["https://notes.test"] });
    const send = await DOORS[door]!(peer);
    const from = (origin: string): Promise<Response> =>
      send("/documents/team/a", {
        method: "PUT",
        body: "x",
        headers: { ...TEXT, authorization: "Bearer bob", origin },
      });
    const [foreign, listed] = [await from("https://evil.test"), await from("https://notes.test")];
    expect([foreign.status, foreign.headers.get("access-control-allow-origin")]).toEqual([403, null]);
    expect([listed.status, listed.headers.get("access-control-allow-origin")]).toEqual([200, "https://notes.test"]);
  });
});

it("[AUT20] without authentication, the client port does not list documents, and a web request must be authorized", async () => {
  const peer = await startPeer({});
  expect((await fetch(`${String(peer.url).replace("ws:", "http:")}/documents`)).status).toBe(426);
  const refused = await peer.fetch(new Request("http://127.0.0.1/documents"));
  expect([refused.status, ((await refused.json()) as { error: string }).error]).toEqual([
    403,
    expect.stringContaining("authorize"),
  ]);
  const open = await startPeer({ insecure: true });
  expect((await open.fetch(new Request("http://127.0.0.1/documents"))).status).toBe(200);
});

it("[API28] with authentication, the admin address serves the status, and documents only with its token", async () => {
  const peer = await startPeer({ authorize, admin: "127.0.0.1:0" });
  const statusOf = async (path: string): Promise<number> => (await fetch(`${peer.adminUrl}${path}`)).status;
  expect([await statusOf("/status"), await statusOf("/documents"), await statusOf("/changes?waitMs=0")]).toEqual([
    200, 401, 401,
  ]);
});

it("a command may do there what its token says, of one document too", async () => {
  const peer = await startPeer({ authorize });
  await using client = connectUrl(String(peer.url).replace("ws:", "http:"), "bob");
  await client.ask("POST /documents/{name}", { name: "team/a", query: { root: "text" }, body: "x" });
  expect((await client.show("team/a"))?.roots["text"]?.value).toBe("x\n");
  await expect(client.delete("team/a")).rejects.toThrow("the right to manage");
});

it("a body that the program has read itself empties no document", async () => {
  const peer = await startPeer({ authorize });
  const put = { method: "PUT", body: "x", headers: { ...TEXT, authorization: "Bearer bob" } };
  expect((await peer.fetch(new Request("http://service.test/documents/team/a", put))).status).toBe(200);
  const server = createServer((message, response) => {
    message.resume().once("end", () => peer.handleRequest(message, response));
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const read = new Request("http://service.test/documents/team/a", put);
  await read.text();
  for (const answer of [
    await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/documents/team/a`, put),
    await peer.fetch(read),
  ])
    expect([answer.status, await answer.json()]).toMatchObject([500, { hint: expect.stringContaining("ahead of") }]);
  expect((await peer.show("team/a"))?.roots["text"]?.value).toBe("x");
});
