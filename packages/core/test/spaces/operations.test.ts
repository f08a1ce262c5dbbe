/** Runs every operation of the table on a host that has two spaces and unlisted documents. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { edited } from "@yarrow/content/test/conflicts/sites.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { OPERATIONS, OTHER_OPERATIONS } from "../../src/scopes/operations.ts";
import { contentOf, orphan } from "../features/conflicts/outage.ts";
import { Table, docOf, yjs } from "../features/storing/table.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { ask, hocuspocus, namesOf, put, textOf, updateOf } from "./hosts.ts";

const SPACES = ["_unlisted", "one", "two"];
const PREFIXES = { _unlisted: "notes/", one: "one/", two: "two/" };
const TEXT = { root: "body", format: "text" };
const REQUIRED = { code: "YARROW_SPACE_REQUIRED", hint: expect.stringContaining("_unlisted, one, two") };
const ALL = Object.entries({ ...OPERATIONS, ...OTHER_OPERATIONS });

async function startHost(spaces = { one: {}, two: {} }, options = {}) {
  const data = temporaryFolder();
  const host = await startPeer({ data, keepUnlisted: true, spaces, listen: "127.0.0.1:0", ...options });
  for (const prefix of Object.values(PREFIXES)) await put(host, `${prefix}a`, "old");
  return { host, data, replicas: SPACES.map((space) => host.space(space)) };
}

const save = async (peer, name) => (await peer.saveVersion(name, { label: "kept" })).id;

/** Each calls the method on the host, for a document that contains "old", and checks the replica `own`. */
const BY_NAME = {
  open: async (host, name) => {
    await using handle = await host.open(name);
    expect(handle.doc.getText("body").toJSON()).toBe("old");
  },
  show: async (host, name, own) => expect((await host.show(name)).fingerprint).toBe((await own.show(name)).fingerprint),
  read: async (host, name) => expect((await host.read(name, TEXT)).content).toBe("old"),
  record: async (host, name) => expect(await host.record(name)).toEqual({ name, value: {}, base: expect.any(String) }),
  write: async (host, name, own) => {
    await host.write(name, "new", { ...TEXT, overwrite: true });
    expect(await textOf(own, name)).toBe("new");
  },
  writeRecords: async (host, name, own) => {
    await host.writeRecords([{ name, value: { n: 1 } }]);
    expect((await own.show(name)).roots.data.value).toEqual({ n: 1 });
  },
  seed: async (host, name, own) => {
    await host.seed(`${name}2`, updateOf("new"));
    expect(await textOf(own, `${name}2`)).toBe("new");
  },
  importUpdate: async (host, name, own) => {
    await host.importUpdate(name, updateOf("new"));
    expect(await textOf(own, name)).toContain("new");
  },
  importState: async (host, name, own) => {
    await host.importState(`${name}2`, { incarnation: 1, fence: [], update: updateOf("new") });
    expect(await textOf(own, `${name}2`)).toBe("new");
  },
  delete: async (host, name, own) => {
    await host.delete(name);
    expect(own.documents({ prefix: name })).toEqual([]);
  },
  erase: async (host, name, own) => {
    expect((await host.erase(name)).was).toBe("alive");
    expect(own.documents({ prefix: name })).toEqual([]);
  },
  copy: async (host, name, own) => {
    await host.copy(name, `${name}2`);
    expect(await textOf(own, `${name}2`)).toBe("old");
  },
  rename: async (host, name, own) => {
    await host.rename(name, `${name}2`);
    expect(namesOf(own, { prefix: name })).toEqual([`${name}2`]);
  },
  renamedTo: async (host, name, own) => {
    await own.rename(name, `${name}2`);
    expect((await host.renamedTo(name)).to).toBe(`${name}2`);
  },
  history: async (host, name) => expect((await host.history(name)).entries).toHaveLength(1),
  revert: async (host, name, own) => {
    const { changedAt } = own.documents({ prefix: name })[0];
    await until(() => Date.now() > changedAt.getTime() + 1);
    await put(own, name, "new");
    await host.revert(name, changedAt);
    expect(await textOf(own, name)).toBe("old");
  },
  saveVersion: async (host, name, own) =>
    expect([{ id: await save(host, name) }]).toEqual((await own.versions(name)).map(({ id }) => ({ id }))),
  versions: async (host, name, own) => {
    const id = await save(own, name);
    expect(await host.versions(name)).toMatchObject([{ id }]);
  },
  openVersion: async (host, name, own) =>
    expect((await host.openVersion(name, await save(own, name))).roots.body.value).toBe("old"),
  restoreVersion: async (host, name, own) => {
    const id = await save(own, name);
    await put(own, name, "new");
    await host.restoreVersion(name, id);
    expect(await textOf(own, name)).toBe("old");
  },
  restoreConflict: async (host, name, own) => {
    await host.restoreConflict(`${name}2`, (await orphan(host, "Soon", { name: `${name}2` })).id);
    expect(await contentOf(own, `${name}2`)).toContain("Soon");
  },
  dismissConflict: async (host, name, own) => {
    await host.dismissConflict(`${name}2`, (await orphan(own, "Soon", { name: `${name}2` })).id);
    expect(await own.conflicts({ name: `${name}2` })).toEqual([]);
  },
  addFile: async (host, name, own) =>
    expect([await host.addFile(name, Uint8Array.of(1))]).toEqual(await own.files(name)),
  files: async (host, name, own) => expect([await own.addFile(name, Uint8Array.of(1))]).toEqual(await host.files(name)),
  readFile: async (host, name, own) => {
    const { id } = await own.addFile(name, Uint8Array.of(1));
    expect(await (await host.readFile(name, id)).toArray()).toEqual([Buffer.of(1)]);
  },
  removeFile: async (host, name, own) =>
    expect(await host.removeFile(name, (await own.addFile(name, Uint8Array.of(1))).id)).toBe(true),
  removeVersion: async (host, name, own) => expect(await host.removeVersion(name, await save(own, name))).toBe(true),
  authors: async (host, name) => expect((await host.authors(name)).runs).toMatchObject([{ text: "old" }]),
  broadcastStateless: async (host, name) => {
    const page = hocuspocus(host.url).open(name);
    const heard = [];
    page.on("stateless", ({ payload }) => heard.push(payload));
    await until(() => page.text.toJSON() === "old");
    host.broadcastStateless(name, "hello");
    await until(() => heard.includes("hello"));
  },
  release: async (host, name) => expect((await host.release(name)).outcome).toBe("none"),
  // Another replica would reject the token, because it belongs to another cluster.
  waitFor: async (host, name, own) => expect(await host.waitFor((await put(own, name, "new")).token)).toBeUndefined(),
};

/** Each returns the names that the method finds under a prefix. */
const BY_PREFIX = {
  documents: (host, prefix) => namesOf(host, { prefix }),
  records: async (host, prefix) => Array.fromAsync(host.records({ prefix }), ({ name }) => name),
  search: async (host, prefix) =>
    (await host.search("old", { prefix, timeoutMs: 60_000 })).results.map(({ name }) => name),
  conflicts: async (host, prefix) => {
    for (const { name, id } of await host.conflicts({ prefix })) await host.dismissConflict(name, id);
    const [name, before] = [`${prefix}a`, (await host.show(`${prefix}a`)).update];
    for (const value of [1, 2])
      for (const update of edited([before], (doc) => doc.getMap("data").set("key", value)))
        await host.importUpdate(name, update);
    expect(await host.conflicts({ name })).toHaveLength(1);
    return (await host.conflicts({ prefix })).map((conflict) => conflict.name);
  },
  dismissConflicts: async (host, prefix) => {
    await host.dismissConflicts({ prefix, field: "stamp" });
    const [name, before] = [`${prefix}a`, (await host.show(`${prefix}a`)).update];
    for (const value of [1, 2])
      for (const update of edited([before], (doc) => doc.getMap("data").set("stamp", value)))
        await host.importUpdate(name, update);
    return Array.from({ length: await host.dismissConflicts({ prefix, field: "stamp" }) }, () => name);
  },
  changes: async (host, prefix) => {
    const changes = host.changes({ prefix })[Symbol.asyncIterator]();
    const next = changes.next();
    await put(host, `${prefix}a`, "old and new");
    return [(await next).value.name];
  },
  consume: async (host, prefix) => {
    const names = new Set();
    await host.consume("group", ({ name }) => void names.add(name), { prefix });
    await put(host, `${prefix}a`, "old and newer");
    await until(() => names.size > 0);
    return [...names];
  },
};

/** Each calls the method on the host, and checks that it has reached every replica. */
const EVERYWHERE = {
  verify: async (host) =>
    expect(await host.verify()).toMatchObject({
      equal: true,
      local: { checked: 3 },
      spaces: SPACES.map((name) => ({ name, root: host.space(name).status().root })),
    }),
  compact: async (host) => {
    for (const prefix of Object.values(PREFIXES)) await put(host, `${prefix}a`, "new");
    expect((await host.compact()).documents).toBe(3);
  },
  setRole: async (host, replicas) => {
    await host.setRole("follower");
    expect(replicas.map(({ role }) => role)).toEqual(["follower", "follower", "follower"]);
  },
  pauseLinks: async (host, replicas) => {
    await host.pauseLinks(true);
    expect(replicas.map((one) => one.status().paused)).toEqual([true, true, true]);
    await expect(host.pauseLinks(true, "ws://127.0.0.1:1")).rejects.toMatchObject(REQUIRED);
  },
  waitUntilFresh: async (host, replicas) => {
    await host.waitUntilFresh({ maxLagMs: 0 });
    await replicas[2].setRole("follower");
    await expect(host.waitUntilFresh({ maxLagMs: 0, timeoutMs: 1 })).rejects.toThrow(/not done in two/);
  },
  rebuildProjection: async (host, replicas) => {
    host.rebuildProjection();
    expect(replicas.map((one) => one.status().query.state)).not.toContain("idle");
  },
  skipInitialSync: async (host, replicas) => {
    const skipped = [];
    for (const [index, one] of replicas.entries()) one.skipInitialSync = async () => void skipped.push(SPACES[index]);
    await host.skipInitialSync();
    expect(skipped).toEqual(SPACES);
  },
  quarantined: async (host, replicas) => {
    for (const [index, one] of replicas.entries()) one.quarantined = () => [{ name: SPACES[index] }];
    expect(host.quarantined().map(({ name }) => name)).toEqual(SPACES);
  },
};

/** Each resolves to true if the method has worked on this replica. */
const IN_ONE = {
  backup: async (peer) => {
    const file = join(temporaryFolder(), "one.backup");
    return (await peer.backup(file)).documents.alive === 1 && existsSync(file);
  },
  query: async (peer) => (await peer.query("SELECT name FROM documents", [], { timeoutMs: 60_000 })).rows.length === 1,
  limitLink: async (peer) => (await peer.limitLink("ws://127.0.0.1:1", 100_000)) === undefined,
  forgetPeer: (peer) =>
    peer.forgetPeer("unknown").catch((error) => error.code === "YARROW_LINK_NOT_FOUND" || Promise.reject(error)),
};

it("[SPC23] the table has every route once, and this file runs every method that a host routes", () => {
  expect(ALL.flatMap(([, { routes = [] }]) => routes.map(String)).toSorted((a, b) => (a < b ? -1 : 1))).toEqual(
    Object.keys(ROUTES).toSorted(),
  );
  const routed = Object.keys(OPERATIONS).filter((method) => OPERATIONS[method].scope !== "process");
  const tested = [...Object.keys({ ...BY_NAME, ...BY_PREFIX, ...EVERYWHERE, ...IN_ONE }), "cursor", "flush", "reset"];
  expect(tested.toSorted()).toEqual(routed.toSorted());
});

describe("[SPC23] a host with spaces and unlisted documents", () => {
  it("flushes and resets a document in the replica of its name", async () => {
    const table = new Table();
    const { host } = await startHost(undefined, { load: table.load, store: table.store });
    for (const space of SPACES) {
      const name = `${PREFIXES[space]}a`;
      await host.flush(name);
      expect(docOf(table.bytes(name)).getText("body").toJSON()).toBe("old");
      table.set(name, yjs(updateOf("new")));
      await host.reset(name);
      expect(await textOf(host.space(space), name)).toBe("new");
    }
  });

  it("runs a method that takes a name in the replica of that name", LONG, async () => {
    const { host } = await startHost();
    for (const [method, check] of Object.entries(BY_NAME)) {
      for (const space of SPACES) {
        const name = `${PREFIXES[space]}${method}-`;
        await put(host.space(space), name, "old");
        await check(host, name, host.space(space));
      }
      if (OPERATIONS[method].scope !== "name") continue;
      for (const space of ["_unlisted", "one"]) {
        const foreign = (async () => host.space(space)[method]("two/a"))();
        await expect(foreign, method).rejects.toMatchObject({ code: "YARROW_SPACE_MISMATCH" });
      }
    }
  });

  it("runs a method that takes a prefix in its replica, and refuses a prefix that spans several", LONG, async () => {
    const { host } = await startHost();
    for (const [method, find] of Object.entries(BY_PREFIX)) {
      for (const prefix of Object.values(PREFIXES)) expect(await find(host, prefix), method).toEqual([`${prefix}a`]);
      if (method === "documents") expect(find(host, "")).toEqual(["notes/a", "one/a", "two/a"]);
      else
        for (const prefix of [undefined, "tw"])
          await expect(find(host, prefix), method).rejects.toMatchObject(REQUIRED);
    }
    expect(await BY_PREFIX.search(host, "no")).toEqual(["notes/a"]);
    const past = await host.at(new Date()).documents({ limit: 2 });
    expect(past.map(({ name }) => name)).toEqual(["notes/a", "one/a"]);
    const since = host.cursor();
    expect(since).toBe(host.space("_unlisted").cursor());
    const follow = async (prefix) => host.changes({ since, prefix })[Symbol.asyncIterator]().next();
    await expect(follow(undefined)).rejects.toMatchObject(REQUIRED);
    await expect(follow("one/")).rejects.toMatchObject({ code: "YARROW_CURSOR_LOST" });
  });

  it.each(Object.keys(EVERYWHERE))("runs %s in every replica", async (method) => {
    const { host, replicas } = await startHost();
    expect.hasAssertions();
    await EVERYWHERE[method](host, replicas);
  });

  it("[SPC93] lists the choices for a method that cannot cover several replicas", LONG, async () => {
    const { host, replicas } = await startHost();
    for (const [method, works] of Object.entries(IN_ONE)) {
      await expect(works(host), method).rejects.toMatchObject(REQUIRED);
      for (const replica of replicas) expect(await works(replica), method).toBe(true);
    }
  });

  it("serves both the conflicts of all spaces and the paths of a space that is named so", async () => {
    const { host, data } = await startHost({ one: {}, two: {}, conflicts: {} });
    await put(host, "conflicts/a", "old");
    expect((await ask(data, "GET", "/conflicts/documents/conflicts/a")).json).toMatchObject({ name: "conflicts/a" });
    for (const path of ["/conflicts/one/a", "/one/conflicts/one/a", "/conflicts/conflicts/conflicts/a"])
      expect((await ask(data, "GET", path)).json, path).toEqual({ conflicts: [] });
  });

  it("[SPC93] answers no route for the unlisted documents alone", async () => {
    const { host, data, replicas } = await startHost();
    const send = (route, query = "") =>
      ask(data, route.split(" ")[0], route.split(" ")[1].replace("{name}", "two/a") + query);
    for (const [name, { scope, combine, routes = [] }] of ALL) {
      for (const route of routes) {
        if (route.startsWith("HEAD")) {
          // Its response has no body, so it is compared with another method's.
          const refused = await send(route.replace("HEAD", "DELETE"), "?space=_unlisted");
          expect((await send(route, "?space=_unlisted&upload=x")).status, route).toBe(refused.status);
        } else if (scope === "name")
          expect((await send(route, "?space=_unlisted")).json, route).toMatchObject({
            code: "YARROW_SPACE_MISMATCH",
          });
        else if (["prefix", "replica"].includes(scope) && combine === undefined && name !== "documents")
          expect((await send(route)).json, route).toMatchObject(REQUIRED);
      }
    }
    expect((await send("POST /verify")).json).toMatchObject({ local: { checked: 3 }, missing: [] });
    expect((await send("POST /verify", "?space=_unlisted")).json.local.checked).toBe(1);
    await send("POST /links/pause");
    await send("PUT /role", "?role=follower");
    for (const replica of replicas) expect(replica.status()).toMatchObject({ paused: true, role: "follower" });
    expect(host.role).toBe("follower");
  });

  it("does the rest and then fails, if one space is not running", async () => {
    const { host, data, replicas } = await startHost();
    await host.setSpaces({ one: {}, two: "away" });
    await startPeer({ data: join(data, "spaces/two") });
    await host.setSpaces({ one: {}, two: {} });
    const partial = {
      code: "YARROW_SPACE_UNAVAILABLE",
      message: expect.stringMatching(/in two .*done in _unlisted, one/),
    };
    await expect(host.verify()).rejects.toMatchObject(partial);
    await expect(host.setRole("follower")).rejects.toMatchObject(partial);
    expect(replicas[1].role).toBe("follower");
    for (const route of ["/quarantine", "/links"]) expect((await ask(data, "GET", route)).status).toBe(503);
  });

  it("is not promoted as a whole if the entry of a space makes it a follower", async () => {
    const { host, replicas } = await startHost();
    await host.setSpaces({ one: {}, two: { role: "follower" } });
    await host.setRole("follower");
    await expect(host.setRole("writer")).rejects.toMatchObject(REQUIRED);
    expect(replicas[1].role).toBe("follower");
  });
});
