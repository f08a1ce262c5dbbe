/** Every endpoint of a host finds a document's space, and refuses a document that is sent to the wrong one. */
import { once } from "node:events";
import { createServer } from "node:http";
import { describe, expect, it, onTestFinished } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { WebSocket } from "ws";
import { spaceFolder, spaceNameProblem } from "../../src/scopes/space-name.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { connectSynced } from "../stock-client.ts";
import { anyUser, ask, hocuspocus, namesOf, put, refusalOf, storedNames, textOf, updateOf } from "./hosts.ts";

const SPACES = { "shop-7": {}, "shop-8": null, "shop-9": "away", "shop-10": { closed: true } };

async function startHost(options = {}) {
  const data = temporaryFolder();
  const host = await startPeer({ data, spaces: SPACES, ...options });
  const stored = () => ["shop-7", "shop-8", "shop-10"].map((space) => storedNames(spaceFolder(data, space)));
  return { host, data, stored };
}

describe("sockets", () => {
  it("[SPC2] y-websocket clients reach the space in their path, however the name is spelled", async () => {
    const { host, stored } = await startHost();
    const plain = await connectSynced(`${host.url}/shop-7`, "orders");
    const encoded = await connectSynced(host.url, "shop-7%2Forders");
    const own = await connectSynced(`${host.url}/shop-7`, "shop-7%2Forders?client=yarrow");
    const other = await connectSynced(host.space("shop-8").url, "orders");
    plain.text.insert(0, "seven");
    other.text.insert(0, "eight");
    await until(() => encoded.text.toString() === "seven" && own.text.toString() === "seven");
    await until(async () => (await textOf(host, "shop-8/orders")) === "eight");
    expect(stored()).toEqual([["shop-7/orders"], ["shop-8/orders"], []]);
    expect(host.status()).toMatchObject({ sessions: 4, documents: { alive: 2 } });
  });

  it("[SPC3] y-websocket clients in the wrong place get the reason, and nothing is stored", async () => {
    const { host, stored } = await startHost();
    const refusals = {
      "/shop-70/orders": /^4421 this peer hosts no space named shop-70$/,
      "/Shop-7/orders": /^4421 a document name must start with a space/,
      "/shop-7": /^4421 wrong space/,
      "/orders": /^4421 wrong space/,
      "/shop-7%252Forders": /^4421 a document name must start with a space/,
      "/shop-7/shop-8%2Forders?client=yarrow": /^4421 wrong space: names in space shop-7 start/,
      "/shop-9/orders": /^1013 space shop-9 is hosted on other peers/,
      "/shop-10/orders": /^1013 space shop-10 is closed/,
    };
    for (const [path, refusal] of Object.entries(refusals)) expect(await refusalOf(host.url + path)).toMatch(refusal);
    expect(stored()).toEqual([[], [], []]);
  });

  it.each([2, 3, 4])("[SPC4] a Hocuspocus %i socket carries the space in its path, or any", async (release) => {
    const { host, stored } = await startHost({ authorize: anyUser });
    const confined = hocuspocus(`${host.url}/shop-7?token=ann`, release);
    const free = hocuspocus(host.url, release);
    const served = [confined.open("shop-7/a"), free.open("shop-7/b"), free.open("shop-8/c")];
    const denied = [
      confined.open("shop-8/foreign"),
      confined.open("orders"),
      free.open("shop-70/d"),
      hocuspocus(`${host.url}/shop-70`, release).open("shop-7/e"),
    ];
    for (const page of [...served, ...denied]) page.text.insert(0, "typed");
    await until(() => denied.every(({ denials }) => denials.length > 0) && namesOf(host).length === 3);
    expect(denied.map(({ denials }) => denials[0])).toEqual([
      'wrong space: names in space shop-7 start with "shop-7/", and "shop-8/foreign" does not',
      'wrong space: names in space shop-7 start with "shop-7/", and "orders" does not',
      "this peer hosts no space named shop-70",
      'wrong space: names in space shop-70 start with "shop-70/", and "shop-7/e" does not',
    ]);
    expect(stored()).toEqual([["shop-7/a", "shop-7/b"], ["shop-8/c"], []]);
    expect([confined.closes, free.closes]).toEqual([[], []]);
  });
});

describe("HTTP", () => {
  it("[SPC1] only the routes that are older than spaces reserve their names", () => {
    // These routes are newer than spaces, so a space may already have the name. Add a new route here:
    // reserving its name would stop such a space from starting.
    const allowed = ["revoke", "conflicts", "top", "files", "uploads", "records", "stream", "flush", "reset"];
    const segments = Object.keys(ROUTES)
      .map((key) => key.split("/")[1])
      .filter((segment) => !allowed.includes(segment));
    for (const segment of [...segments, "healthz", "readyz", "writers", "console", "bridge"])
      expect(spaceNameProblem(segment), segment).toBeDefined();
    for (const segment of allowed) expect(spaceNameProblem(segment), segment).toBeUndefined();
  });

  it("[SPC5] finds the space by name, prefix, consistency token, path or parameter", LONG, async () => {
    const { host, stored } = await startHost({ authorize: anyUser });
    const get = (path) => ask(host.url, "GET", path);
    const listed = async (path) => (await get(path)).json.documents.map(({ name }) => name);
    const { json } = await ask(host.url, "PUT", "/documents/shop-7/a?root=body", { body: "apples" });
    await ask(host.url, "PUT", "/shop-8/documents/shop-8%2Fb?root=body", { body: "apples" });
    await put(host, "shop-10/hidden", "apples");
    expect(stored()).toEqual([["shop-7/a"], ["shop-8/b"], ["shop-10/hidden"]]);
    expect((await get("/documents")).status).toBe(503);
    expect(await listed("/documents?after=shop-2")).toEqual(["shop-7/a", "shop-8/b"]);
    expect(await listed("/documents?limit=1&after=shop-7/a")).toEqual(["shop-8/b"]);
    for (const path of ["/documents?prefix=shop-8/", "/shop-8/documents", "/documents?space=shop-8&prefix=sh"])
      expect(await listed(path)).toEqual(["shop-8/b"]);
    expect((await ask(host.url, "POST", `/wait?token=${json.token}`)).status).toBe(200);
    expect((await get("/search?q=apples&prefix=shop-7/&timeoutMs=60000")).json.results).toMatchObject([
      { name: "shop-7/a" },
    ]);
    expect((await get("/shop-7/changes?waitMs=0")).status).toBe(200);
    expect((await get("/shop-7/status")).json).toMatchObject({ peerId: host.space("shop-7").peerId, spaces: null });
    expect((await get("/status")).json.spaces).toHaveLength(4);
    expect((await get("/shop-7/writers")).json.writers).toMatchObject([{ url: `${host.url}/shop-7` }]);
    expect((await get("/openapi.json")).text).toContain('"name":"space"');
  });

  it("[SPC3] every route that names a document refuses one of another space", async () => {
    const { host, data, stored } = await startHost({ authorize: anyUser });
    const named = Object.entries(ROUTES).filter(([key, { right }]) => key.endsWith("{name}") && right !== "operate");
    expect(named.length).toBeGreaterThan(14);
    for (const [key] of named) {
      const [method, path] = key.split(" ");
      const outcome = async (to, before, name) => {
        const { status, json } = await ask(
          to,
          method === "HEAD" ? "POST" : method,
          before + path.replace("{name}", name),
          {
            // The response to a real HEAD request would have no body.
            headers: { "x-http-method-override": method },
            body: method === "GET" || method === "DELETE" ? undefined : "x",
          },
        );
        return `${key} ${status} ${json.code}`;
      };
      expect(await outcome(host.url, "/shop-7", "shop-8/a")).toBe(`${key} 400 YARROW_SPACE_MISMATCH`);
      expect(await outcome(spaceFolder(data, "shop-7"), "", "shop-8/a")).toBe(`${key} 400 YARROW_SPACE_MISMATCH`);
      expect(await outcome(host.url, "", "shop-70/a")).toBe(`${key} 421 YARROW_SPACE_UNKNOWN`);
      expect(await outcome(data, "", "a")).toBe(`${key} 421 YARROW_SPACE_UNKNOWN`);
      expect(await outcome(host.url, "", "shop-9/a")).toBe(`${key} 421 YARROW_SPACE_AWAY`);
      expect(await outcome(host.url, "", "shop-10/a")).toBe(`${key} 503 YARROW_SPACE_UNAVAILABLE`);
    }
    expect(stored()).toEqual([[], [], []]);
  });

  it("[SPC5] refuses a request that names no space, two spaces, or crosses from one to another", async () => {
    const { host, data, stored } = await startHost({ authorize: anyUser });
    await put(host, "shop-7/a", "seven");
    const codeOf = async (method, path, to = host.url) => (await ask(to, method, path)).json.code;
    expect(await codeOf("GET", "/changes")).toBe("YARROW_SPACE_REQUIRED");
    expect(await codeOf("GET", "/search?q=a&prefix=shop-7")).toBe("YARROW_SPACE_REQUIRED");
    expect((await ask(data, "POST", "/backup")).json.hint).toContain("shop-10, shop-7, shop-8");
    for (const [method, path] of [
      ["GET", "/shop-7/documents?space=shop-8"],
      ["GET", "/shop-7/documents?prefix=shop-8/"],
      ["GET", "/shop-7/changes?prefix=other"],
      ["POST", "/copy/shop-7/a?to=shop-8/a"],
      ["POST", "/rename/shop-7/a?to=a"],
    ])
      expect(await codeOf(method, path), path).toBe("YARROW_SPACE_MISMATCH");
    expect((await ask(spaceFolder(data, "shop-7"), "POST", "/stop")).status).toBe(400);
    expect(stored()).toEqual([["shop-7/a"], [], []]);
    const single = await startPeer({ authorize: anyUser });
    expect(await codeOf("GET", "/status?space=shop-7", single.url)).toBe("YARROW_SPACE_UNKNOWN");
  });

  it("[SPC8] commands and the admin address reach a closed space", async () => {
    const { host, data } = await startHost({ admin: "127.0.0.1:0" });
    expect((await ask(data, "PUT", "/documents/shop-10/a?root=body", { body: "ten" })).status).toBe(200);
    expect((await ask(host.adminUrl, "GET", "/documents/shop-10/a")).text).toContain("ten");
    const closed = new Promise((resolve) => host.on("closed", resolve));
    await ask(data, "POST", "/stop");
    expect(await closed).toBe("control");
  });

  it("[SPC3] the bridge runs for one space and refuses other names", async () => {
    const { data } = await startHost();
    const dial = (path) => {
      const socket = new WebSocket(`ws+unix:${data}/control.sock:${path}`);
      onTestFinished(() => socket.terminate());
      return socket.on("error", () => undefined);
    };
    const refusal = async (path) => (await (await once(dial(path), "unexpected-response"))[1].toArray()).join("");
    expect(await refusal("/bridge")).toContain("YARROW_SPACE_REQUIRED");
    await once(dial("/bridge?space=shop-7"), "open");
    await once(dial("/bridge/shop-7/a?space=shop-7"), "open");
    expect(await refusal("/bridge/shop-8/a?space=shop-7")).toContain("wrong space");
  });
});

describe("the embedding API", () => {
  const CALLS = {
    open: [],
    show: [],
    read: [{ root: "body", format: "text" }],
    write: ["x", { root: "body", format: "text" }],
    seed: [updateOf("x")],
    importUpdate: [updateOf("x")],
    importState: [{ incarnation: 2 }],
    delete: [],
    erase: [],
    flush: [],
    reset: [],
    copy: ["shop-7/b"],
    rename: ["shop-7/b"],
    history: [],
    revert: [-1],
    saveVersion: [{ label: "v" }],
    versions: [],
    openVersion: ["id"],
    restoreVersion: ["id"],
    removeVersion: ["id"],
    addFile: [Uint8Array.of(1)],
    files: [],
    readFile: ["id"],
    removeFile: ["id"],
    authors: [],
  };

  it("[SPC3] every method that takes a name refuses one of another space", async () => {
    const { host, stored } = await startHost();
    const space = host.space("shop-7");
    const mismatch = { code: "YARROW_SPACE_MISMATCH" };
    for (const [method, rest] of Object.entries(CALLS)) {
      await expect(space[method]("shop-70/a", ...rest), method).rejects.toMatchObject(mismatch);
      await expect(host[method]("shop-70/a", ...rest), method).rejects.toMatchObject({ code: "YARROW_SPACE_UNKNOWN" });
      await expect(host[method]("shop-9/a", ...rest), method).rejects.toMatchObject({ code: "YARROW_SPACE_AWAY" });
    }
    await put(host, "shop-7/a", "seven");
    await expect(host.copy("shop-7/a", "shop-8/a")).rejects.toMatchObject(mismatch);
    await expect(host.rename("shop-7/a", "shop-8/a")).rejects.toMatchObject(mismatch);
    await expect(space.at(-1).open("shop-8/a")).rejects.toMatchObject(mismatch);
    await expect(host.query("select 1")).rejects.toMatchObject({ code: "YARROW_SPACE_REQUIRED" });
    expect(() => space.broadcastStateless("shop-8/a", "x")).toThrow("wrong space");
    expect(stored()).toEqual([["shop-7/a"], [], []]);
  });

  it("[SPC2] versions, history, changes and events work through the host", async () => {
    const { host } = await startHost();
    const opened = [];
    host.on("session-opened", ({ name }) => opened.push(name));
    const changes = host.changes({ prefix: "shop-8/" })[Symbol.asyncIterator]();
    await put(host, "shop-7/a", "seven");
    await host.waitFor((await put(host, "shop-8/a", "one")).token);
    const { id } = await host.saveVersion("shop-8/a", { label: "first" });
    await put(host, "shop-8/a", "two");
    await host.restoreVersion("shop-8/a", id);
    await host.rename("shop-8/a", "shop-8/b");
    expect(await textOf(host, "shop-8/b")).toBe("one");
    expect(await host.versions("shop-8/b")).toHaveLength(1);
    expect((await changes.next()).value.name).toBe("shop-8/a");
    expect(namesOf(host)).toEqual(["shop-7/a", "shop-8/b"]);
    await connectSynced(host.url, "shop-7/a");
    expect(opened).toEqual(["shop-7/a"]);
  });

  it("[SPC3] a program's server reaches all spaces through the host, and one through a space", async () => {
    const { host, stored } = await startHost({ listen: undefined });
    const serve = async (peer) => {
      const server = createServer(peer.handleRequest).on("upgrade", (...upgrade) => peer.handleUpgrade(...upgrade));
      onTestFinished(() => void server.close());
      await once(server.listen(0, "127.0.0.1"), "listening");
      return `ws://127.0.0.1:${server.address().port}`;
    };
    const [all, one] = [await serve(host), await serve(host.space("shop-7"))];
    (await connectSynced(all, "shop-8/a")).text.insert(0, "eight");
    hocuspocus(`${all}/collab`).open("shop-7/a").text.insert(0, "seven");
    await until(() => namesOf(host).length === 2);
    expect(await refusalOf(`${one}/shop-8/b`)).toMatch(/^4421 wrong space/);
    expect((await ask(one, "GET", "/documents/shop-8/a")).status).toBe(400);
    expect((await ask(one, "GET", "/documents")).json.documents).toMatchObject([{ name: "shop-7/a" }]);
    expect(stored()).toEqual([["shop-7/a"], ["shop-8/a"], []]);
    const open = await startPeer({ spaces: SPACES, insecure: true });
    const statusOf = async (peer, name) =>
      (await peer.fetch(new Request(`http://app/documents/${name}?root=body`, { method: "PUT", body: "x" }))).status;
    expect(await statusOf(open, "shop-8/a")).toBe(200);
    expect(await statusOf(open, "shop-10/a")).toBe(503);
    expect(await statusOf(open.space("shop-7"), "shop-8/a")).toBe(400);
  });
});

describe("authentication and limits", () => {
  const byPrefix = ({ token, name, prefix }) =>
    token && (name ?? prefix)?.startsWith(token) ? { user: token, access: "manage" } : undefined;

  it("[SPC12] a caller without the right gets the same answer for every space, listed or not", async () => {
    const { host } = await startHost({ authorize: byPrefix });
    for (const token of ["", "shop-1/"]) {
      const answers = new Set();
      for (const space of ["shop-7", "shop-9", "shop-10", "shop-70"]) {
        const paths = [
          `/documents/${space}/a`,
          `/${space}/status`,
          `/changes?prefix=${space}/`,
          `/${space}/nothing`,
          `/${space}/documents?prefix=shop-1/`,
        ];
        const replies = await Promise.all(paths.map((path) => ask(host.url, "GET", path, { token })));
        const page = hocuspocus(`${host.url}/${space}`).open(`${space}/a`, token || "none");
        await until(() => page.denials.length > 0);
        const socket = await refusalOf(`${host.url}/${space}/a?token=${token}`);
        answers.add(JSON.stringify([replies, page.denials, socket]).replaceAll(space, "SPACE"));
      }
      expect([...answers]).toHaveLength(1);
    }
    expect((await ask(host.url, "GET", "/shop-7/documents?prefix=shop-7/", { token: "shop-7/" })).status).toBe(200);
  });

  it("[SPC13] limits on sessions and users, and rechecks, span all spaces", async () => {
    const revoked = new Set();
    const authorize = (question) => (revoked.has(question.token) ? undefined : anyUser(question));
    const { host } = await startHost({ authorize, maxSessions: 3, userLimits: { sessions: 2 } });
    const dial = (path) => {
      const socket = new WebSocket(host.url + path).on("error", () => undefined);
      onTestFinished(() => socket.terminate());
      return socket;
    };
    const statusOf = async (path) => (await once(dial(path), "unexpected-response"))[1].statusCode;
    const anns = [dial("/shop-7/a?token=ann"), dial("/shop-8/a?token=ann")];
    await until(() => host.status().sessions === 2);
    expect(await statusOf("/shop-8/b?token=ann")).toBe(429);
    await once(dial("/shop-7/a?token=bob"), "open");
    expect(await statusOf("/shop-8/a?token=eve")).toBe(503);
    const closes = Promise.all(anns.map(async (socket) => (await once(socket, "close"))[0]));
    revoked.add("ann");
    await host.recheck("ann");
    expect(await closes).toEqual([4401, 4401]);
    await until(() => host.status().sessions === 1);
    await once(dial("/shop-8/a?token=eve"), "open");
  });
});
