/** Goes through the table of operations with options and parameters that they do not have. */
import { describe, expect, it } from "vitest";
import * as core from "../src/index.ts";
import { OPERATIONS, OTHER_OPERATIONS } from "../src/scopes/operations.ts";
import { startPeer, temporaryFolder } from "./peers.ts";
import { ask, put, textOf, updateOf } from "./spaces/hosts.ts";

const NAME = "one/a";
const TEXT = { root: "body", format: "text" };
const INVALID = { code: "YARROW_CONFIG_INVALID" };

/** The methods that store nothing. Any other, also a new one, must be in `WRITES`. */
const READS =
  `show read record renamedTo history versions openVersion files readFile authors waitFor documents changes search records
  conflicts verify waitUntilFresh quarantined query cursor at status ready counters metrics recheck space handleUpgrade handleRequest
  fetch on close`.split(/\s+/);

/** The arguments before the options. */
const WRITES = {
  open: [NAME],
  seed: ["one/b", updateOf("new")],
  importUpdate: [NAME, updateOf("new")],
  importState: [NAME, { incarnation: 2, fence: [] }],
  delete: [NAME],
  erase: [NAME],
  flush: [NAME],
  reset: [NAME],
  copy: [NAME, "one/b"],
  rename: [NAME, "one/b"],
  revert: [NAME, -1],
  saveVersion: [NAME],
  restoreVersion: [NAME, "id"],
  removeVersion: [NAME, "id"],
  addFile: [NAME, Uint8Array.of(1)],
  removeFile: [NAME, "id"],
  restoreConflict: [NAME, "id"],
  dismissConflict: [NAME, "id"],
  broadcastStateless: [NAME, "hello"],
  release: [NAME],
  writeRecords: [[{ name: NAME, delete: true }]],
  dismissConflicts: [],
  consume: ["group", () => {}],
  compact: [],
  setRole: ["follower"],
  pauseLinks: [true, undefined],
  rebuildProjection: [],
  backup: [""],
  limitLink: ["peer", 5_000],
  skipInitialSync: [],
  forgetPeer: ["peer"],
  setSpaces: [{}],
  revoke: [],
};

describe.each([
  ["a peer", {}, ""],
  ["a peer with spaces", { spaces: { one: {} } }, "&space=one"],
])("%s", (_kind, options, inSpace) => {
  async function start() {
    const data = temporaryFolder();
    const peer = await startPeer({ data, ...options });
    await put(peer, NAME, "old");
    return { peer, data, before: peer.documents({ deleted: true }) };
  }

  it("[OPT1, OPT2] refuses an unknown option in every method that writes, and honours or refuses dryRun", async () => {
    const { peer, before } = await start();
    for (const method of Object.keys(OPERATIONS).filter((one) => one !== "write" && !READS.includes(one)))
      for (const option of ["dryRun", "ifMatch"]) {
        const refusal = { ...INVALID, message: `peer.${method} has no option "${option}"` };
        await expect(async () => peer[method](...WRITES[method], { [option]: true })).rejects.toMatchObject(refusal);
      }
    expect(await peer.write(NAME, "new", { ...TEXT, dryRun: true, overwrite: true })).toMatchObject({ content: "new" });
    for (const more of [{ dryRun: "true" }, { dryRun: true, append: true }])
      await expect(peer.write(NAME, "new", { ...TEXT, ...more })).rejects.toMatchObject(INVALID);
    expect(peer.documents({ deleted: true })).toEqual(before);
  });

  it("[OPT1] honours or refuses dryRun on every route that writes", async () => {
    const { peer, data, before } = await start();
    const routes = Object.values({ ...OPERATIONS, ...OTHER_OPERATIONS }).flatMap((one) => one.routes ?? []);
    const honoured = [];
    for (const route of routes.filter((one) => !/^(GET|HEAD|POST \/query$)/.test(one))) {
      const [method, path] = route.replace("{name}", NAME).split(" ");
      const query = `dryRun=true${path === "/stop" ? "" : inSpace}`;
      const body = { PUT: "new", PATCH: { a: 1 } }[method];
      const isImport = route === "PUT /import/{name}";
      const more = {
        "PUT /import/{name}": "&root=page&replace=true",
        "PUT /documents/{name}": "&overwrite=true",
      }[route];
      const root = more ?? (method === "PATCH" ? "&root=data" : "");
      const { status, text } = await ask(data, method, `${path}?${query}${root}`, {
        body,
        headers: isImport ? { "content-type": "text/markdown" } : {},
      });
      if (status === 200) honoured.push(route);
      else expect.soft(`${route}: ${status} ${text}`).toMatch(/: 400 .*unknown parameter dryRun/);
    }
    expect(honoured).toEqual(["PUT /documents/{name}", "PATCH /documents/{name}", "PUT /import/{name}"]);
    expect(peer.documents({ deleted: true })).toEqual(before);
  });

  it("[OPT2] refuses a body or a condition that a write does not take", async () => {
    const { peer, data, before } = await start();
    const send = (method, route, body) =>
      ask(data, method, `/${route}/${NAME}`, { body, headers: { "content-length": String(body.length) } });
    for (const body of ['{"dryRun":true}', `{"expects":"${"0".repeat(32)}"}`, "dryRun=1"]) {
      expect((await send("POST", "erase", body)).text).toContain("takes no body");
      expect((await send("DELETE", "documents", body)).text).toContain("takes no body");
    }
    expect((await ask(data, "DELETE", `/documents/${NAME}?expects=0`)).text).toContain("unknown parameter expects");
    const deletion = { body: { records: [{ name: NAME, delete: true }] }, headers: { "if-match": '"0"' } };
    expect((await ask(data, "POST", "/records?prefix=one/", deletion)).text).toContain("cannot check If-Match");
    expect(peer.documents({ deleted: true })).toEqual(before);
    for (const body of ["{}", "null"]) {
      await put(peer, NAME, "old");
      expect((await send("DELETE", "documents", body)).status).toBe(200);
    }
  });

  it("[OPT2] refuses a value in place of options, and an unknown option of a read, the past or a handle", async () => {
    const { peer, before } = await start();
    for (const method of ["records", "documents", "changes", "conflicts", "dismissConflicts", "revoke"]) {
      await expect(async () => peer[method]("one/")).rejects.toThrow(`peer.${method} takes no string`);
      await expect(async () => peer[method]({ filter: {} })).rejects.toThrow(`peer.${method} has no option "filter"`);
    }
    await expect(peer.delete(NAME, "0".repeat(32))).rejects.toThrow("peer.delete takes no string");
    await expect(peer.delete(NAME, Object.create({ ifMatch: "0" }))).rejects.toThrow('has no option "ifMatch"');
    await expect(peer.at(Date.now()).documents({ filter: {} })).rejects.toThrow('has no option "filter"');
    await expect(peer.at(Date.now()).open(NAME, { root: "body" })).rejects.toThrow('has no option "root"');
    await using handle = await peer.open(NAME);
    await expect(handle.saved({ replicas: 2 })).rejects.toThrow('handle.saved has no option "replicas"');
    expect(peer.documents({ deleted: true })).toEqual(before);
  });
});

it("[OPT2] a method can be a callback, and a read without parameters ignores those that it gets", async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  await peer.writeRecords(["a", "b", "c"].map((name) => ({ name, value: {} })));
  for (const path of ["/status", "/versions/a"]) expect((await ask(data, "GET", `${path}?_=1`)).status).toBe(200);
  expect(await Promise.all(["a", "b"].map(peer.delete))).toEqual([true, true]);
  expect(await peer.delete("c", "c", new Set(["c"]))).toBe(true);
});

it.each([
  ["restoreArchive", "file:///none", "none"],
  ["verifyArchive", "file:///none"],
  ["summarizeArchive", "file:///none"],
  ["listArchived", "file:///none"],
  ["showArchived", "file:///none", NAME],
  ["eraseArchived", "file:///none", NAME],
  ["verifyBackup", "none"],
  ["restoreBackup", "none", "none"],
  ["restorePast", "none", "none"],
  ["exportDocuments", "none", ""],
  ["exportStates", "none", ""],
])("[OPT2] %s refuses an unknown option", async (name, ...args) => {
  const result = core[name](...args, { time: 0 });
  await expect(async () => result.next?.() ?? result).rejects.toThrow(`${name} has no option "time"`);
});

it("[AGT13] null and 0 switch an option of a write off", async () => {
  const peer = await startPeer();
  await peer.write("a", "text", { ...TEXT, dryRun: null, append: 0 });
  expect(await textOf(peer, "a")).toBe("text");
  await expect(peer.read("a", { ...TEXT, version: "2" })).rejects.toMatchObject({ code: "YARROW_VERSION_NOT_FOUND" });
});

it.each([{}, { spaces: { one: {} } }])("a peer with %j names an unknown event, and lists its own", async (options) => {
  const peer = await startPeer({ cluster: "test", ...options });
  for (const event of ["change", "toString"]) {
    const message = expect.stringContaining(`peer.on has no event "${event}"`);
    const error = expect.objectContaining({ ...INVALID, message, hint: expect.stringContaining("session-opened") });
    expect(() => peer.on(event, () => {})).toThrow(error);
  }
});
