/** Goes through the table of operations with options and parameters that they do not have. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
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

function warnings() {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  return () => warn.mock.calls.map(([message]) => message);
}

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

  it("[OPT1] honours or refuses dryRun in every method that writes", async () => {
    const { peer, before } = await start();
    for (const method of Object.keys(OPERATIONS).filter((one) => one !== "write" && !READS.includes(one)))
      for (const option of ["dryRun", "dry_run"]) {
        const refusal = { ...INVALID, message: `peer.${method} has no option "${option}"; nothing was changed` };
        await expect(async () => peer[method](...WRITES[method], { [option]: true })).rejects.toMatchObject(refusal);
      }
    expect(await peer.write(NAME, "new", { ...TEXT, dryRun: true })).toMatchObject({ content: "new" });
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
      const root = isImport ? "&root=page&replace=true" : method === "PATCH" ? "&root=data" : "";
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

  it("[OPT1] refuses dryRun in the body of a write that takes no body", async () => {
    const { peer, data, before } = await start();
    const send = (method, route, body) =>
      ask(data, method, `/${route}/${NAME}`, { body, headers: { "content-length": String(body.length) } });
    expect((await send("POST", "erase", '{"dryRun":true}')).text).toContain("no dry run");
    expect((await send("DELETE", "documents", '{"dry_run":1}')).text).toContain("no dry run");
    expect(peer.documents({ deleted: true })).toEqual(before);
    for (const body of ['{"dryRun":false}', "null", "not JSON"]) {
      await put(peer, NAME, "old");
      expect((await send("DELETE", "documents", body)).status).toBe(200);
    }
  });

  it("[OPT2] refuses a string in place of options that select documents", async () => {
    const { peer } = await start();
    for (const method of ["records", "documents", "changes", "conflicts", "dismissConflicts", "revoke"])
      await expect(async () => peer[method]("one/")).rejects.toThrow(`peer.${method} takes no string`);
  });

  it("[OPT2] the removed list of kept edits, and its event, name their successor", async () => {
    const { peer } = await start();
    const namesConflicts = expect.objectContaining({ hint: expect.stringMatching(/peer\.conflicts|as a conflict/) });
    expect(() => peer.keptEdits()).toThrow(namesConflicts);
    expect(() => peer.on("kept", () => {})).toThrow(namesConflicts);
  });
});

it("[OPT2] other unknown options and parameters give one warning, and are ignored", async () => {
  const [data, lines] = [temporaryFolder(), []];
  const peer = await startPeer({ data, log: (line) => lines.push(line) });
  const warned = warnings();
  for (const name of "abcde") await peer.writeRecords([{ name, value: {} }], { atomic: true });
  await peer.delete("a", { dryRun: false });
  await Promise.all(["b", "c"].map(peer.delete));
  for (const name of "de") await ask(data, "DELETE", `/documents/${name}?_=1&dryRun=false`);
  expect(peer.documents()).toEqual([]);
  expect(warned()).toEqual([
    'peer.writeRecords has no option "atomic", and ignores it',
    'peer.delete has no option "dryRun", and ignores it',
  ]);
  const logged = lines.filter(({ message }) => message.includes("unknown parameter"));
  expect(logged).toMatchObject([{ level: "warn", fields: { route: "DELETE /documents/{name}", parameter: "_" } }]);
});

it("[AGT13] a program may pass an object of its own as the options of a read or a write", async () => {
  const peer = await startPeer();
  const [own, warned] = [{ ...TEXT, version: 2, dryRun: null, append: 0 }, warnings()];
  await peer.write("a", "text", own);
  expect([await textOf(peer, "a"), (await peer.read("a", own)).content]).toEqual(["text", "text"]);
  expect(warned()).toContain('peer.read ignores a "version" that is not a string');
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
