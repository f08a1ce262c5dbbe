/** What a credential allows over HTTP, for how long, and what its holder can learn. */
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { decodeToken } from "@yarrow/replica";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { StoreFullError } from "@yarrow/replica/src/store.ts";
import { encodeToken } from "@yarrow/replica/src/lag/token.ts";
import { connectUrl } from "../../src/http/control-client.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const TEXT = { "content-type": "text/plain" };

/** A peer whose users are named by their tokens. Tests change `grants` to expire or withdraw them. */
async function start(options = {}) {
  const grants = { ann: { prefix: "team/", access: "manage" }, root: { prefix: "", access: "manage" } };
  const asked = [];
  const authorize = async ({ prefix = "", name = prefix, token }) => {
    const grant = grants[token];
    await grant?.slow;
    asked.push(token);
    if (grant === undefined) return undefined;
    if (!name.startsWith(grant.prefix)) return { refusal: "not for this document", forbidden: true };
    return { user: token, ...grant };
  };
  const data = temporaryFolder();
  const logged = [];
  const peer = await startPeer({ data, authorize, log: (line) => logged.push(line), ...options });
  const url = peer.url.replace("ws:", "http:");
  const init = (user, method, more) => ({
    method,
    ...more,
    headers: { ...TEXT, authorization: `Bearer ${user}`, ...more.headers },
  });
  const ask = (user, method, path, more = {}) => fetch(`${url}${path}`, init(user, method, more));
  const embedded = (user, method, path, more = {}) =>
    peer.fetch(new Request(`${url}${path}`, init(user, method, more)));
  const put = async (name, body) =>
    (await askPeer(data, "PUT", `/documents/${name}?overwrite=true`, body, TEXT)).json().token;
  const textOf = async (name) => (await peer.show(name)).roots.text?.value;
  return { peer, data, url, grants, asked, logged, ask, embedded, put, textOf };
}

/** A consistency token like `token` for a write that has not happened. */
function forge(token, changes) {
  const decoded = decodeToken(new Uint8Array(Buffer.from(token, "base64url")));
  return Buffer.from(encodeToken({ ...decoded, incarnation: 9, ...changes })).toString("base64url");
}

function upload(first) {
  let controller;
  const body = new ReadableStream({ start: (given) => (controller = given).enqueue(Buffer.from(first)) });
  return { init: { body, duplex: "half" }, controller };
}

describe.each(["ask", "embedded"])("a running request (%s)", (entry) => {
  const LONG = {
    poll: () => ["GET", "/changes?waitMs=25000"],
    wait: (token) => ["POST", `/wait?token=${forge(token)}&timeoutMs=25000`],
    read: (token) => ["GET", `/documents/team/a?waitFor=${forge(token)}&timeoutMs=25000`],
    upload: () => ["PUT", "/documents/team/a", upload("half").init],
  };

  it.each(Object.keys(LONG))("[AUT79] ends when its credential is withdrawn: %s", async (kind) => {
    const { peer, grants, asked, put, textOf, [entry]: send } = await start();
    const response = send("root", ...LONG[kind](await put("team/a", "kept")));
    await until(() => asked.includes("root"));
    delete grants.root;
    await peer.recheck("root");
    expect((await response).status).toBe(401);
    expect(await textOf("team/a")).toBe("kept");
  });

  it.each(Object.keys(LONG))("ends when its credential expires: %s", async (kind) => {
    const { grants, asked, put, [entry]: send } = await start();
    const request = LONG[kind](await put("team/a", "kept"));
    Object.defineProperty(grants.root, "until", {
      enumerable: true,
      get: () => (asked.length === 1 ? Date.now() + 200 : 1),
    });
    expect((await send("root", ...request)).status).toBe(401);
    expect(asked.length).toBeGreaterThan(1);
  });

  it("ends with 403 when its rights shrink, and continues when they are confirmed", async () => {
    const { peer, grants, asked, textOf, [entry]: send } = await start();
    const [anns, roots] = [upload("ann"), upload("root")];
    const responses = [
      send("ann", "PUT", "/documents/team/a", anns.init),
      send("root", "PUT", "/documents/b", roots.init),
    ];
    await until(() => asked.length === 2);
    grants.ann.access = "read";
    await peer.recheck();
    for (const { controller } of [anns, roots]) controller.close();
    expect((await Promise.all(responses)).map(({ status }) => status)).toEqual([403, 200]);
    expect([await peer.show("team/a"), await textOf("b")]).toEqual([undefined, "root"]);
  });

  it("delivers nothing while `authorize` is still deciding about an expired grant", async () => {
    const { grants, asked, put, [entry]: send } = await start();
    const ends = (grants.root.until = Date.now() + 60_000);
    const response = send("root", "GET", "/changes?waitMs=25000");
    await until(() => asked.includes("root"));
    const { promise, resolve } = Promise.withResolvers();
    grants.root.slow = promise;
    // The wall clock passes the expiry before any timer fires, as after a suspend.
    vi.useFakeTimers({ toFake: ["Date"], now: ends + 1 });
    onTestFinished(() => vi.useRealTimers());
    await put("late", "secret");
    resolve();
    expect((await response).status).toBe(401);
  });

  it("is no longer watched once it has been answered", async () => {
    const { peer, asked, [entry]: send } = await start();
    for (const path of ["/documents", "/changes?waitMs=0"]) await (await send("root", "GET", path)).text();
    const askedOnRecheck = async () => {
      asked.length = 0;
      await peer.recheck();
      return asked.length;
    };
    await expect.poll(askedOnRecheck).toBe(0);
  });
});

it("[AUT82] a valid token with too few rights gets 403, and an invalid one 401", async () => {
  const { ask, grants } = await start({ allowOrigins: ["https://app.test"] });
  grants.ann.access = "read";
  const challenge = async (...request) => {
    const { status, headers } = await ask(...request, { headers: { origin: "https://app.test" } });
    expect(headers.get("access-control-expose-headers")).toContain("retry-after");
    return [status, headers.get("www-authenticate")];
  };
  expect(await challenge("ann", "GET", "/documents/other")).toEqual([403, 'Bearer error="insufficient_scope"']);
  expect(await challenge("ann", "PUT", "/documents/team/a")).toEqual([403, 'Bearer error="insufficient_scope"']);
  expect(await challenge("eve", "GET", "/documents/team/a")).toEqual([401, 'Bearer error="invalid_token"']);
});

it("deleted text is returned only by the routes for history", async () => {
  const { peer, ask, put } = await start();
  const since = peer.cursor();
  await put("team/a", "kept SECRET");
  const at = peer.documents()[0].changedAt.getTime();
  await until(() => Date.now() > at + 1);
  await put("team/a", "kept ");
  const deletedAt = peer.documents()[0].changedAt.getTime();
  const reveals = async (path) => {
    const response = await ask("root", "GET", path);
    const text = await response.text();
    expect([path, response.status]).toEqual([path, 200]);
    const updates = [...text.matchAll(/"update":"([^"]*)"/g)].map(([, update]) => atob(update));
    return [text, ...updates].join().includes("SECRET");
  };
  const current = ["format=update", "format=text", "update=true"].map((query) => `/documents/team/a?${query}`);
  for (const path of [...current, "/history/team/a", `/past/team/a?at=${deletedAt}`])
    expect([path, await reveals(path)]).toEqual([path, false]);
  expect([await reveals(`/past/team/a?at=${at}`), await reveals(`/changes?since=${since}`)]).toEqual([true, true]);
});

describe("a user limited to one prefix", () => {
  it("[AUT81] is refused by every route that is not about their own documents", async () => {
    const { embedded, put } = await start();
    await put("other", "x");
    for (const key of Object.keys(ROUTES)) {
      const [method, path] = key.split(" ");
      const texts = [];
      for (const name of ["other", "absent"]) {
        // The response to a real HEAD request would have no body.
        const headers = { "x-http-method-override": method };
        const response = await embedded("ann", method === "HEAD" ? "POST" : method, path.replace("{name}", name), {
          headers,
        });
        texts.push([key, response.ok, await response.text()]);
      }
      expect(texts).toEqual(Array.from({ length: 2 }, () => [key, false, '{"error":"not for this document"}\n']));
    }
  });

  it("[AUT80] cannot write under another name, as an operator can", async () => {
    const { peer, data, ask, put } = await start();
    await put("team/a", "first");
    const at = peer.documents()[0].changedAt.getTime();
    const authorOfRevert = async (send) => {
      await until(() => Date.now() > at + 1);
      await put("team/a", "second");
      expect((await send(`/revert/team/a?at=${at}&principal=bob`)).status).toBe(200);
      return (await peer.history("team/a", { togetherMs: 0 })).entries[0].writers[0].principal;
    };
    expect(await authorOfRevert((path) => ask("ann", "POST", path))).toBe("ann");
    expect(await authorOfRevert((path) => askPeer(data, "POST", path))).toBe("bob");
  });

  it("can wait for their own writes, but cannot probe other names with a consistency token", async () => {
    const { ask, put } = await start();
    const [own, other] = [await put("team/a", "x"), await put("other", "x")];
    for (const [method, path] of [
      ["POST", "/wait?timeoutMs=0&token="],
      ["GET", "/documents/team/a?timeoutMs=0&waitFor="],
    ]) {
      expect((await ask("ann", method, path + own)).status).toBe(200);
      const answers = [];
      for (const token of [other, forge(other, { name: "absent" })])
        answers.push(await (await ask("ann", method, path + token)).json());
      expect(answers).toEqual(Array.from({ length: 2 }, () => ({ error: "not for this document" })));
    }
  });

  it("is not shown paths or addresses by an erasure", LONG, async () => {
    const { peer, ask, put } = await start({ peers: ["ws://127.0.0.1:1"], cluster: "c" });
    await peer.skipInitialSync();
    await put("team/a", "x");
    await peer.backup(join(temporaryFolder(), "backup.db"));
    expect(await (await ask("ann", "POST", "/erase/team/a")).json()).toEqual({
      was: "alive",
      formerNames: [],
      renamedTo: [],
      archive: null,
      backups: ["(hidden)"],
      peers: [{ peerId: null, url: null, state: "away" }],
    });
  });

  it("is not shown the causes of server errors, which operators see", async () => {
    const { peer, data, ask, logged } = await start();
    const renamedTo = vi.spyOn(peer, "renamedTo");
    for (const [error, status] of [
      [new StoreFullError(`no space in ${data}`), 507],
      [new Error(`cannot open ${data}`), 500],
    ]) {
      renamedTo.mockRejectedValue(error);
      const response = await ask("ann", "GET", "/rename/team/a");
      expect([response.status, await response.text()]).toEqual([status, expect.not.stringContaining(data)]);
      expect((await askPeer(data, "GET", "/rename/team/a")).text).toContain(data);
    }
    expect(logged.filter(({ message }) => message === "an HTTP request failed")).toMatchObject([
      { fields: { error: expect.stringContaining("cannot open") } },
    ]);
  });
});

describe("[LNK71] a truncated body is never applied", () => {
  const FRAMINGS = {
    "Content-Length": "content-length: 100\r\n\r\npart",
    chunked: "transfer-encoding: chunked\r\n\r\n4\r\npart\r\n",
  };

  async function embed(peer, before = () => undefined) {
    const server = createServer((request, response) => {
      before(request);
      peer.handleRequest(request, response);
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    return server.address().port;
  }

  it.each(Object.keys(FRAMINGS))("when the connection ends early (%s)", async (framing) => {
    const { peer, url, asked, put, textOf } = await start();
    await put("a", "kept");
    for (const port of [Number(new URL(url).port), await embed(peer)]) {
      asked.length = 0;
      const socket = connect(port, "127.0.0.1").resume();
      socket.write(
        `PUT /documents/a HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer root\r\n${FRAMINGS[framing]}`,
      );
      await until(() => asked.length > 0);
      await once(socket.end(), "close");
      await put("later", String(port));
      expect(await textOf("a")).toBe("kept");
    }
  });

  it("when the embedding program reads or decodes it at the same time", async () => {
    const { peer, grants, put, textOf } = await start();
    await put("a", "kept");
    for (const before of [
      (request) => (grants.root.slow = once(request.resume(), "end")),
      (request) => request.setEncoding("utf8"),
    ]) {
      const { init, controller } = upload("part");
      controller.close();
      const headers = { ...TEXT, authorization: "Bearer root" };
      const response = await fetch(`http://127.0.0.1:${await embed(peer, before)}/documents/a`, {
        method: "PUT",
        headers,
        ...init,
      });
      expect([response.status, await textOf("a")]).toEqual([500, "kept"]);
    }
  });

  it("when a Request is shorter than it declares, fails, or is a range", async () => {
    const { embedded, put, textOf } = await start();
    await put("a", "kept");
    const failing = upload("part");
    failing.controller.error(new Error("reset"));
    const length = { "content-length": "100" };
    for (const more of [
      { body: "part", headers: length },
      { headers: length },
      failing.init,
      { body: "part", headers: { "content-range": "bytes 0-3/9" } },
    ])
      expect([(await embedded("root", "PUT", "/documents/a", more)).status, await textOf("a")]).toEqual([400, "kept"]);
  });
});

it("commands reach the right document through a proxy that strips a prefix and normalizes paths", async () => {
  const { peer } = await start();
  const proxy = createServer((request, response) => {
    const [path, query = ""] = request.url.split("?");
    const normalized = new URL(encodeURI(decodeURIComponent(path)).replaceAll(/\/+/g, "/"), "http://proxy").pathname;
    request.url = `${normalized.slice("/sync".length)}?${query}`;
    peer.handleRequest(request, response);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void proxy.close());
  await once(proxy, "listening");
  await using client = connectUrl(`http://127.0.0.1:${proxy.address().port}/sync/`, "root");
  const names = ["..", "/a", "a%2Fb", "a/../b", "a//b", "a/b", "é + 50%"];
  for (const name of names) await client.ask("POST /documents/{name}", { name, query: { root: "text" }, body: "x" });
  expect(peer.documents().map(({ name }) => name)).toEqual(names);
});
