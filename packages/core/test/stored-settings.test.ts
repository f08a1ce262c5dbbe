/** Settings that a data folder remembers, because a start without them would expose or destroy data. */
import { once } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import Database from "better-sqlite3";
import { describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { restoreArchive, restoreBackup, restorePast } from "../src/index.ts";
import { settle, startPeer, temporaryFolder, until } from "./peers.ts";

const DAY_MS = 86_400_000;
const authorize = ({ token }) => (token === "secret" ? { user: "ann", access: "write" } : undefined);

/** The status with which the peer answers a WebSocket for a document. */
async function upgradeStatus(peer, name = "salaries", headers = {}) {
  const socket = new WebSocket(`${peer.url}/${name}`, { headers });
  socket.on("error", () => {});
  const refused = once(socket, "unexpected-response").then(([, response]) => response.statusCode);
  const status = await Promise.race([once(socket, "open").then(() => 101), refused]);
  socket.terminate();
  return status;
}

const problemsOf = (peer) => peer.status().problems.map(({ part }) => part);
const probe = async (peer, headers = {}) =>
  (await fetch(`${peer.url.replace("ws", "http")}/readyz`, { headers })).status;

async function startWithSecret(options = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, cluster: "hr", authorize, ...options });
  await peer.write("salaries", "Ann: 90", { format: "text" });
  return { data, peer };
}

/** Starts a folder, and returns the stored values that the log says apply. */
async function inheritedBy(options) {
  const lines = [];
  const peer = await startPeer({ ...options, log: (line) => lines.push(line) });
  await peer.close();
  const inherited = lines.filter(({ message }) => message.startsWith("a setting was left out"));
  return Object.fromEntries(inherited.map(({ fields }) => [fields.setting, fields.value]));
}

function removeRow(data, key) {
  const database = new Database(join(data, "yarrow.db"));
  database.prepare("DELETE FROM meta WHERE key = ?").run(key);
  database.close();
}

describe("a peer without authentication", () => {
  const forwarded = { "x-forwarded-for": "203.0.113.7" };

  it("[AUT400] refuses a client behind a proxy, and answers its health check", async () => {
    const peer = await startPeer();
    expect(await upgradeStatus(peer)).toBe(101);
    expect(await upgradeStatus(peer, "salaries", forwarded)).toBe(403);
    expect(await probe(peer, forwarded)).toBe(200);
  });

  it("[AUT400] admits that client with insecure", async () => {
    expect(await upgradeStatus(await startPeer({ insecure: true }), "salaries", forwarded)).toBe(101);
  });
});

describe("a folder that has had a login", () => {
  it("[AUT401] serves no clients without one, at every start, until none is given once", async () => {
    const { data, peer: first } = await startWithSecret();
    await first.close();
    for (const options of [{}, { insecure: true }]) {
      const peer = await startPeer({ data, admin: "127.0.0.1:0", ...options });
      expect(await upgradeStatus(peer)).toBe(403);
      expect((await fetch(`${peer.adminUrl}/documents/salaries`)).status).toBe(401);
      expect(problemsOf(peer)).toContain("login");
      expect(await probe(peer)).toBe(503);
      expect((await peer.read("salaries", { format: "text" })).content).toBe("Ann: 90");
      await peer.close();
    }
    for (const options of [{ authorize: "none" }, {}]) {
      const peer = await startPeer({ data, ...options });
      expect(await upgradeStatus(peer)).toBe(101);
      expect(problemsOf(peer)).toEqual([]);
      await peer.close();
    }
  });

  it("[AUT401] can be inspected apart, and is still protected afterwards", async () => {
    const { data, peer: first } = await startWithSecret();
    await first.close();
    const apart = await startPeer({ data, apart: true });
    expect(await upgradeStatus(apart)).toBe(101);
    await apart.close();
    expect(await upgradeStatus(await startPeer({ data }))).toBe(403);
  });

  it("[AUT401] refuses the requests that its program passes on", async () => {
    const { data, peer: first } = await startWithSecret();
    await first.close();
    const peer = await startPeer({ data, insecure: true });
    const response = await peer.fetch(new Request("http://localhost/documents/salaries"));
    expect(response.status).toBe(403);
    expect(await response.text()).toContain("--auth none");
  });

  it("[AUT401] closes only its own space", async () => {
    const data = temporaryFolder();
    await (await startPeer({ data, authorize, spaces: { hr: {} } })).close();
    const host = await startPeer({ data, insecure: true, spaces: { hr: {}, menu: {} } });
    const list = (prefix) => host.fetch(new Request(`http://localhost/documents?prefix=${prefix}`));
    expect((await list("menu/")).status).toBe(200);
    expect(await (await list("hr/")).json()).toMatchObject({ code: "YARROW_SPACE_UNAVAILABLE" });
    expect(problemsOf(host.space("hr"))).toContain("login");
  });

  it.for([
    ["whole", (file, data) => restoreBackup(file, data)],
    ["to a time", (file, data, at) => restorePast(file, data, { at })],
  ])("[AUT401] [STO400] passes its settings on to a backup that is restored %s", async ([, restore]) => {
    const { peer: first } = await startWithSecret({ historyMs: 30 * DAY_MS, keepDeleted: true });
    const file = join(temporaryFolder(), "hr.backup");
    const beforeBackup = Date.now();
    await first.backup(file);
    const data = join(temporaryFolder(), "restored");
    await restore(file, data, beforeBackup);
    expect(await inheritedBy({ data })).toEqual({ history: 30 * DAY_MS, "keep-deleted": true });
    expect(await upgradeStatus(await startPeer({ data }))).toBe(403);
  });

  it("[AUT401] passes its login on to its archive", async () => {
    const { href: url } = pathToFileURL(temporaryFolder());
    const { peer: first } = await startWithSecret({ archive: { url } });
    await settle(first);
    await first.close();
    const peer = await startPeer({ cluster: "hr", archive: { url, restoreIfEmpty: true } });
    expect(await upgradeStatus(peer)).toBe(403);
    const data = join(temporaryFolder(), "restored");
    await restoreArchive(url, data);
    expect(await upgradeStatus(await startPeer({ data }))).toBe(403);
  });
});

describe("a setting that is left out", () => {
  it("[STO400] keeps its last value, until another is given", async () => {
    const data = temporaryFolder();
    expect(await inheritedBy({ data, historyMs: 30 * DAY_MS, keepDeleted: true, authors: true })).toEqual({});
    expect(await inheritedBy({ data })).toEqual({ history: 30 * DAY_MS, "keep-deleted": true, authors: true });
    expect(await inheritedBy({ data, historyMs: DAY_MS, authors: false })).toEqual({ "keep-deleted": true });
    expect(await inheritedBy({ data, keepDeleted: false })).toEqual({});
    expect(await inheritedBy({ data })).toEqual({});
  });

  it("[STO400] takes effect: authors are recorded, and the history has its stored window", async () => {
    const data = temporaryFolder();
    await inheritedBy({ data, historyMs: 1_000, authors: true });
    const peer = await startPeer({ data, limits: { sweepIntervalMs: 20 } });
    await peer.write("note", "Monday", { format: "text", principal: "ann" });
    await settle(peer);
    await until(async () => (await peer.history("note")).entries.length === 0);
    expect(JSON.stringify(await peer.authors("note"))).toContain("ann");
  });

  it("[STO400] expires nothing in an isolated folder that does not know its window", async () => {
    const data = temporaryFolder();
    await inheritedBy({ data, historyMs: 30 * DAY_MS });
    removeRow(data, "history_ms");
    const lines = [];
    const peer = await startPeer({ data, apart: true, log: (line) => lines.push(line.message) });
    expect(lines).toContainEqual(expect.stringContaining("no history expires"));
    await peer.close();
    await startPeer({ data, apart: true, log: (line) => lines.push(line.message) });
    expect(lines.filter((line) => line.includes("no history expires"))).toHaveLength(2);
  });

  it("[STO400] is refused if an archive needs a longer history", async () => {
    const data = temporaryFolder();
    await inheritedBy({ data, historyMs: 0 });
    const archive = { url: pathToFileURL(temporaryFolder()).href };
    await expect(startPeer({ data, archive })).rejects.toThrow("--history 1m");
  });
});
