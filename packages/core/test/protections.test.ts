/** A protection stays on until it is turned off: across restarts, in a new folder of the cluster, and in copies. */
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { CHANNELS_SUBPROTOCOL } from "@yarrow/client/wire";
import Database from "better-sqlite3";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { restoreArchive, restoreBackup } from "../src/index.ts";
import { settle, startPeer, temporaryFolder, until } from "./peers.ts";

const authorize = ({ token }) => (token === "secret" ? { user: "ann", access: "manage" } : undefined);
const validate = { "orders/": ({ after }) => (after?.data?.total < 0 ? "a total cannot be negative" : undefined) };
const TEXT = { format: "text" } as const;

const problemsOf = (peer) => peer.status().problems.map(({ part }) => part);
const textAt = async (peer, name) => (await peer.read(name, TEXT))?.content;
const probe = async (peer, path = "/readyz") => (await fetch(peer.url.replace("ws", "http") + path)).status;

async function request(peer, path, init = {}) {
  const headers = { authorization: "Bearer secret", "content-type": "text/plain", ...init.headers };
  return (await peer.fetch(new Request(`http://localhost${path}`, { ...init, headers }))).status;
}

const put = (peer, name) => request(peer, `/documents/${name}`, { method: "PUT", body: "from a client" });

/** The status with which the peer answers a WebSocket for a document. */
async function upgradeStatus(peer, headers = {}) {
  const socket = new WebSocket(`${peer.url}/notes`, { headers });
  socket.on("error", () => {});
  const refused = once(socket, "unexpected-response").then(([, response]) => response.statusCode);
  const status = await Promise.race([once(socket, "open").then(() => 101), refused]);
  socket.terminate();
  return status;
}

function openTab(peer, name, doc = new Y.Doc()) {
  const options = { params: { token: "secret" }, disableBc: true, WebSocketPolyfill: WebSocket };
  const provider = new WebsocketProvider(peer.url, name, doc, options);
  const closes = [];
  provider.on("connection-close", (event) => closes.push(event?.code));
  onTestFinished(() => provider.destroy());
  return { provider, doc, closes };
}

/** A folder that has been started once with these options. */
async function usedWith(options, use = async (_peer) => {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, cluster: "shop", ...options });
  await use(peer);
  await peer.close();
  return data;
}

async function startSynced(options) {
  const peer = await startPeer({ cluster: "shop", ...options });
  await peer.ready();
  return peer;
}

/** The rows of an application, and its hooks. */
function application(contents) {
  const rows = new Map(Object.entries(contents).map(([name, content]) => [name, { format: "markdown", content }]));
  const revisions = new Map();
  const load = ({ name }) => (rows.has(name) ? { ...rows.get(name), revision: revisions.get(name) ?? 1 } : "empty");
  const store = ({ type, name, update }) => {
    if (type !== "document.store") return void rows.delete(name);
    rows.set(name, { format: "update", content: update });
    revisions.set(name, (revisions.get(name) ?? 1) + 1);
    return { revision: revisions.get(name) };
  };
  return { rows, hooks: { load, store } };
}

describe("a value that is left out", () => {
  it("[STO1300] keeps the role, below the option, which is below a promotion", async () => {
    const data = await usedWith({ role: "follower" });
    const roleWith = async (options, use = async (_peer) => {}) => {
      await using peer = await startPeer({ data, ...options });
      await use(peer);
      return peer.role;
    };
    expect(await roleWith({})).toBe("follower");
    expect(await roleWith({ role: "writer" })).toBe("writer");
    expect(await roleWith({})).toBe("writer");
    expect(await roleWith({ role: "follower" }, (peer) => peer.setRole("writer"))).toBe("writer");
    expect(await roleWith({})).toBe("writer");
  });

  it("[STO1300] keeps the copies, which a script can waive for its own write", async () => {
    const data = await usedWith({ durability: { copies: 2, whenMissing: "degrade", timeoutMs: 600_000 } });
    const script = await startPeer({ data, listen: undefined });
    expect(script.status().copies).toMatchObject({ wanted: 2, whenMissing: "degrade", timeoutMs: 600_000 });
    await script.write("note", "mended", { ...TEXT, copies: 0 });
    await script.close();
    await using isolated = await startPeer({ data, apart: true });
    expect(isolated.status().copies.wanted).toBe(0);
  });

  it("[STO1300] does not turn an ephemeral peer's automatic copy into a demand", async () => {
    const data = await usedWith({ ephemeral: true });
    expect((await startPeer({ data })).status().copies.wanted).toBe(0);
  });

  it("[STO1300] keeps the backup schedule", async () => {
    const folder = temporaryFolder();
    const data = await usedWith({ backups: { folder, everyMs: 86_400_000, keep: 365 } });
    const lines = [];
    await startPeer({ data, backups: { folder }, log: ({ fields }) => lines.push(fields) });
    expect(lines).toContainEqual({ setting: "backup-every", value: 86_400_000 });
    expect(lines).toContainEqual({ setting: "backup-keep", value: 365 });
  });

  it.for([undefined, { notes: {} }])("[STO1300] keeps shared connections off, with the spaces %j", async (spaces) => {
    const data = await usedWith({ hocuspocus: false, spaces });
    const agreedProtocol = async (options) => {
      await using peer = await startPeer({ data, cluster: "shop", spaces, ...options });
      const socket = new WebSocket(`${peer.url}/notes/a`, ["other", CHANNELS_SUBPROTOCOL]);
      await once(socket, "open");
      socket.terminate();
      return socket.protocol;
    };
    expect(await agreedProtocol({})).toBe("other");
    expect(await agreedProtocol({ hocuspocus: true })).toBe(CHANNELS_SUBPROTOCOL);
  });

  it("[STO1300] keeps the allowed origins only where their lack would admit every page", async () => {
    const data = await usedWith({ insecure: true, allowOrigins: ["https://shop.example"] });
    const open = await startPeer({ data, insecure: true });
    expect(await upgradeStatus(open, { origin: "https://shop.example" })).toBe(101);
    expect(await upgradeStatus(open, { origin: "https://other.example" })).toBe(403);
    await open.close();
    expect(await upgradeStatus(await startPeer({ data }), { origin: "https://shop.example" })).toBe(403);
  });
});

describe("code or a credential that is left out", () => {
  const { hooks } = application({});
  const archive = () => ({ archive: { url: pathToFileURL(temporaryFolder()).href } });
  const backups = () => ({ backups: { folder: temporaryFolder() } });

  it.for([
    ["login", "authorize", 503, () => ({ authorize }), {}],
    ["missing-rules", "validate", 503, () => ({ validate }), {}],
    ["missing-load", "load", 503, () => ({ load: hooks.load }), {}],
    ["missing-store", "store", 200, () => hooks, { load: hooks.load }],
    ["missing-archive", "archive", 200, archive, {}],
    ["missing-backups", "backups", 200, backups, {}],
  ] as const)(
    "[STO1301] [STO1302] is the problem %s, until %s is none once",
    async ([part, option, readiness, usual, kept]) => {
      const data = await usedWith(usual());
      for (const name of ["first", "second"]) {
        await using peer = await startPeer({ data, ...kept });
        expect(peer.status().problems).toMatchObject([{ part, detail: expect.stringContaining(`${option}: "none"`) }]);
        expect([await probe(peer), await probe(peer, "/healthz")]).toEqual([readiness, 200]);
        expect(await probe(peer, "/readyz?space=unknown")).toBe(readiness);
        await peer.write(name, "by the program", TEXT);
      }
      for (const options of [{ apart: true }, { [option]: "none" }, {}]) {
        await using peer = await startPeer({ data, cluster: "shop", ...kept, ...options });
        expect([problemsOf(peer), await probe(peer)]).toEqual([[], 200]);
      }
    },
  );

  it("[STO1301] without its rules, a peer serves a tab, and takes its edit once the rules are back", async () => {
    const data = await usedWith({ authorize, validate }, (peer) => peer.write("note", "Tea", TEXT));
    const peer = await startPeer({ data, authorize });
    const { provider, doc } = openTab(peer, "note");
    await until(() => doc.getText("text").toString() === "Tea");
    const refused = [];
    provider.ws.addEventListener("message", ({ data: frame }) =>
      refused.push(new Uint8Array(frame).slice(0, 2).join()),
    );
    doc.getText("text").insert(3, " and milk");
    // A refused session is asked for its whole state, with SyncStep1.
    await until(() => refused.includes("0,0"));
    expect([await textAt(peer, "note"), await put(peer, "other")]).toEqual(["Tea", 503]);
    provider.destroy();
    await peer.close();
    const again = await startPeer({ data, authorize, validate });
    openTab(again, "note", doc);
    await until(async () => (await textAt(again, "note")) === "Tea and milk");
  });

  it("[STO1301] without load, a tab gets the loaded documents, and no empty one", async () => {
    const { load } = application({ first: "First page.", second: "The contract." }).hooks;
    const data = await usedWith({ authorize, load }, (peer) => peer.show("first"));
    const peer = await startPeer({ data, authorize });
    const loaded = openTab(peer, "first");
    const unloaded = openTab(peer, "second");
    await until(() => loaded.provider.synced && unloaded.closes.includes(1013));
    expect(unloaded.provider.synced).toBe(false);
  });

  it("[STO1301] without its rules, a peer refuses a client that has no login, but takes a revocation", async () => {
    const open = await startPeer({ data: await usedWith({ validate }), insecure: true });
    expect([await put(open, "note"), await request(open, "/documents")]).toEqual([503, 200]);
    const peer = await startPeer({ data: await usedWith({ validate }), authorize });
    const init = { method: "POST", body: '{"user":"bob"}', headers: { "content-type": "application/json" } };
    expect(await request(peer, "/revoke", init)).toBe(200);
  });

  it("[STO1301] without load, no request reaches a name that was never loaded", async () => {
    const { load } = application({ first: "First page.", second: "The contract." }).hooks;
    const data = await usedWith({ authorize, load }, (peer) => peer.show("first"));
    const peer = await startPeer({ data, authorize });
    const body = JSON.stringify({ records: [{ name: "second", value: {} }] });
    await request(peer, "/records", { method: "POST", body, headers: { "content-type": "application/json" } });
    expect({
      loaded: await request(peer, "/documents/first"),
      read: await request(peer, "/documents/second"),
      write: await put(peer, "second"),
      deletion: await request(peer, "/documents/second", { method: "DELETE" }),
      copy: await request(peer, "/copy/first?to=second", { method: "POST" }),
    }).toEqual({ loaded: 200, read: 503, write: 503, deletion: 503, copy: 503 });
    expect(peer.status().documents.alive).toBe(1);
  });

  it("[STO1301] an erasure lists the missing store hook as pending, and reaches the row when it is back", async () => {
    const { rows, hooks: usual } = application({ patient: "Kim has diabetes." });
    const data = await usedWith(usual, (peer) => peer.show("patient").then(() => settle(peer)));
    const lacking = await startPeer({ data });
    expect(await lacking.erase("patient")).toMatchObject({ store: "pending" });
    await lacking.close();
    await settle(await startPeer({ data, ...usual }));
    expect([...rows.keys()]).toEqual([]);
  });

  it("[STO1301] an erasure lists the missing archive as pending, and reaches it when it is back", async () => {
    const options = archive();
    const data = await usedWith(options, async (peer) => {
      await peer.write("patient", "Kim has diabetes.", TEXT);
      await settle(peer);
    });
    const lacking = await startPeer({ data });
    expect((await lacking.erase("patient")).archive).toEqual({ url: options.archive.url, objects: undefined });
    await lacking.close();
    const before = Date.now();
    await settle(await startPeer({ data, ...options }));
    const restored = join(temporaryFolder(), "restored");
    await restoreArchive(options.archive.url, restored, { at: before });
    await expect(textAt(await startPeer({ data: restored }), "patient")).rejects.toThrow("there is no document");
  });

  it("[STO1302] one space without its rules makes the process unready, and leaves the others ready", async () => {
    const spaces = { orders: {}, menu: {} };
    const data = await usedWith({ authorize, validate, spaces });
    const host = await startPeer({ data, cluster: "shop", authorize, spaces });
    const probes = ["/readyz", "/orders/readyz", "/menu/readyz"].map((path) => probe(host, path));
    expect(await Promise.all(probes)).toEqual([503, 503, 200]);
    expect([await put(host, "orders/1"), await put(host, "menu/1")]).toEqual([503, 200]);
  });

  it("[STO1303] a restored backup keeps the marks for login and rules, and nothing of the peer's place", async () => {
    const file = join(temporaryFolder(), "follower.backup");
    const options = { authorize, validate, role: "follower", durability: { copies: 1 }, ...hooks, ...backups() };
    await usedWith(options, (peer) => peer.backup(file));
    const data = join(temporaryFolder(), "restored");
    await restoreBackup(file, data);
    const peer = await startPeer({ data, cluster: "shop" });
    expect([peer.role, peer.status().copies.wanted]).toEqual(["writer", 0]);
    expect(problemsOf(peer)).toEqual(["login", "missing-rules"]);
  });

  it("[STO1303] an archive passes the mark for rules on", async () => {
    const options = archive();
    await usedWith({ validate, ...options }, settle);
    const peer = await startPeer({ cluster: "shop", archive: { ...options.archive, restoreIfEmpty: true } });
    expect(problemsOf(peer)).toEqual(["missing-rules"]);
  });
});

describe("a new folder", () => {
  it("[AUT1300] takes the marks of its configured peer, keeps them, and passes them on", async () => {
    const office = await startPeer({ cluster: "shop", authorize, validate });
    const data = temporaryFolder();
    const follower = await startSynced({ data, peers: [office.url], role: "follower", authorize });
    expect([problemsOf(follower), await probe(follower)]).toEqual([[], 200]);
    await office.close();
    const third = await startSynced({ peers: [follower.url] });
    expect([problemsOf(third), await upgradeStatus(third)]).toEqual([["login", "missing-rules"], 403]);
    await follower.close();
    const promoted = await startPeer({ data, authorize });
    await promoted.setRole("writer");
    expect([problemsOf(promoted), await put(promoted, "note")]).toEqual([["missing-rules"], 503]);
  });

  it("[AUT1300] passes on marks that it learns after a later peer has linked, and closes the tabs that wait", async () => {
    const office = await startPeer({ cluster: "shop", authorize });
    await office.write("salaries", "Ann: 90", TEXT);
    await office.pauseLinks(true);
    const second = await startPeer({ cluster: "shop", peers: [office.url], discovery: false });
    const third = await startPeer({ cluster: "shop", peers: [second.url], discovery: false });
    const tab = openTab(third, "salaries");
    await until(() => third.status().sessions === 1 && third.status().links.some(({ state }) => state === "open"));
    await office.pauseLinks(false);
    await third.ready();
    await until(() => tab.closes.length > 0);
    expect([problemsOf(third), tab.doc.getText("text").toString()]).toEqual([["login"], ""]);
  });

  it("[AUT1300] takes none from a peer that only dials it, or after its initial sync", async () => {
    const first = await startPeer({ cluster: "shop" });
    await first.pauseLinks(true);
    const data = temporaryFolder();
    const second = await startPeer({ data, cluster: "shop", peers: [first.url], discovery: false });
    const other = await startPeer({ cluster: "shop", peers: [second.url], discovery: false, authorize, validate });
    await until(() => second.status().links.some(({ state }) => state === "open"));
    await first.pauseLinks(false);
    await second.ready();
    await second.close();
    const again = await startPeer({ data, peers: [other.url] });
    await until(() => again.status().links.some(({ state, peerId }) => state === "open" && peerId === other.peerId));
    expect([problemsOf(again), await upgradeStatus(again)]).toEqual([[], 101]);
  });

  it.for([
    ["takes the marks later", "'unused'", ["login"]],
    ["goes on serving if it is from before the marks", "'given:*'", []],
  ] as const)("[AUT1300] that has skipped its sync %s", async ([, removed, problems]) => {
    const office = await startPeer({ cluster: "shop", authorize });
    await office.pauseLinks(true);
    const data = await usedWith({ peers: [office.url] }, (peer) => peer.skipInitialSync());
    new Database(join(data, "yarrow.db")).exec(`DELETE FROM meta WHERE key GLOB ${removed}`).close();
    await office.pauseLinks(false);
    expect(problemsOf(await startSynced({ data, peers: [office.url] }))).toEqual(problems);
  });

  it("[AUT1300] with none, serves its clients and clears no other folder", async () => {
    const office = await startPeer({ cluster: "shop", authorize, validate });
    const kiosk = await startSynced({ peers: [office.url], authorize: "none", validate: "none" });
    expect([problemsOf(kiosk), await upgradeStatus(kiosk)]).toEqual([[], 101]);
    expect(problemsOf(await startSynced({ peers: [office.url] }))).toEqual(["login", "missing-rules"]);
  });

  it("[AUT1300] of a job writes, and reports the marks only once a client has come", async () => {
    const office = await startPeer({ cluster: "shop", authorize, validate });
    const job = await startSynced({ peers: [office.url], listen: undefined, ephemeral: true, insecure: true });
    await job.write("report", "42", TEXT);
    expect(problemsOf(job)).toEqual([]);
    expect(await request(job, "/documents/report")).toBe(403);
    expect(problemsOf(job)).toContain("login");
    await job.close();
  });

  it("[STO1303] from a database transfer has the marks, and not the source's copies", async () => {
    const source = await startPeer({ cluster: "shop", validate, databaseTransfer: true, durability: { copies: 3 } });
    await source.write("note", "Tea", { ...TEXT, copies: 0 });
    const lines = [];
    const log = ({ message }) => lines.push(message);
    const instance = await startSynced({ peers: [source.url], ephemeral: true, databaseTransfer: true, log });
    expect(lines.join()).toContain("starting from a copy");
    expect([problemsOf(instance), instance.status().copies.wanted]).toEqual([["missing-rules"], 1]);
    await instance.close();
  });

  it("[FIL1300] that does not know its cluster is told a remedy that works without one", async () => {
    const gone = await startPeer();
    await gone.close();
    const lines = [];
    const data = temporaryFolder();
    const peer = await startPeer({
      data,
      peers: [gone.url],
      limits: { fillAloneMs: 50 },
      log: (line) => lines.push(line),
    });
    await until(() => lines.some(({ fields }) => fields.hint?.includes("restart it without --peer")));
    expect(lines.map(({ message }) => message).join()).not.toContain("skip-sync");
    await peer.close();
    await (await startPeer({ data })).ready();
  });
});

describe("a peer without a login", () => {
  it.for([
    ["localhost:4321", 101],
    ["app.localhost", 101],
    ["127.0.0.1:4321", 101],
    ["[::1]:4321", 101],
    ["notes.example", 403],
    ["localhost.example", 403],
    ["192.0.2.7:4321", 403],
  ])("[AUT1301] answers a client that asks for %s with %i", async ([host, status]) => {
    expect(await upgradeStatus(await startPeer(), { host })).toBe(status);
    expect(await upgradeStatus(await startPeer({ insecure: true }), { host })).toBe(101);
  });
});

describe("with a login and insecure", () => {
  const usual = { listen: undefined, cluster: "shop", authorize, insecure: true };

  /** How the peer answers a link without a key. The program's server reports the address of another machine. */
  async function keylessLink(peer) {
    const server = createServer().on("upgrade", (incoming, socket, head) => {
      Object.defineProperty(socket, "remoteAddress", { value: "192.0.2.7" });
      peer.handleUpgrade(incoming, socket, head);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const socket = new WebSocket(`ws://127.0.0.1:${server.address().port}`, "yarrow.peer.1").on("error", () => {});
    const refused = once(socket, "unexpected-response").then(([, response]) => new Response(response).text());
    const answer = await Promise.race([once(socket, "open").then(() => "admitted"), refused]);
    socket.terminate();
    server.close();
    return answer;
  }

  it("[AUT1303] a link without a key is refused, and told of --key first", async () => {
    const peer = await startPeer(usual);
    expect(await keylessLink(peer)).toMatch(/^[^-]*--key.*--insecure-links/);
    expect(problemsOf(peer)).toEqual([]);
  });

  it("[AUT1303] a folder that has admitted one goes on and reports that, until it is told not to", async () => {
    const data = await usedWith({ ...usual, insecureLinks: true }, keylessLink);
    const peer = await startPeer({ data, ...usual });
    expect([await keylessLink(peer), problemsOf(peer)]).toEqual(["admitted", ["links"]]);
    await peer.close();
    await (await startPeer({ data, ...usual, insecureLinks: false })).close();
    expect(await keylessLink(await startPeer({ data, ...usual }))).toContain("--key");
  });

  it.for([
    ["no peer", undefined, false],
    ["a lasting peer", {}, true],
    ["an ephemeral peer", { ephemeral: true }, true],
  ])("[AUT1303] a folder that does not say how it has linked, and has met %s", async ([, other, isAdmitted]) => {
    const data = await usedWith({ authorize }, async (peer) => {
      if (other !== undefined) await (await startSynced({ peers: [peer.url], ...other })).close();
    });
    new Database(join(data, "yarrow.db")).exec("DELETE FROM meta WHERE key GLOB 'given:*'").close();
    // A script on the folder must not decide it.
    await (await startPeer({ data, listen: undefined })).close();
    expect((await keylessLink(await startPeer({ data, ...usual }))) === "admitted").toBe(isAdmitted);
  });
});
