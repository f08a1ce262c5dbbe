/**
 * The main methods and routes for one document meet several states of it, common options and kinds of user.
 * A case records the result, what a rule was asked, and all that can be read about the document afterwards.
 */
import { text } from "node:stream/consumers";
import { updateWith } from "./fixtures.mjs";
import { attempt, exact, forEach, inOrder, pick, sample, withoutName } from "./observe.mjs";
import { asPatch, asText, requestTo } from "./requests.mjs";
import { settle, site } from "./sites.mjs";

const json = { format: "json" };
const STATE = { incarnation: 1, fence: [], update: updateWith("imported") };

const WRITING_METHODS = {
  write: (peer, { name }, options) => peer.write(name, { count: 3 }, { ...json, ...options }),
  "write of the same": (peer, { name }, options) => peer.write(name, { count: 2 }, { ...json, ...options }),
  "write with a base": (peer, { name, version }, options) =>
    peer.write(name, { count: 1, more: 1 }, { ...json, base: version, ...options }),
  "dry run": (peer, { name }, options) =>
    peer.write(name, { more: 1 }, { format: "merge-patch", dryRun: true, ...options }),
  writeRecords: (peer, { name }, options) => peer.writeRecords([{ name, value: { more: 1 }, exists: true }], options),
  "writeRecords to delete": (peer, { name }, options) => peer.writeRecords([{ name, delete: true }], options),
  importUpdate: async (peer, { name }, options) => typeof (await peer.importUpdate(name, STATE.update, options)),
  importState: (peer, { name }, options) => peer.importState(name, STATE, options),
  seed: (peer, { name }, options) => peer.seed(name, STATE.update, options),
  copy: (peer, { name, to }, options) => peer.copy(name, to, options),
  rename: (peer, { name, to }, options) => peer.rename(name, to, options),
  saveVersion: (peer, { name }, options) => peer.saveVersion(name, { label: "second", ...options }),
  restoreVersion: (peer, { name, version }, options) => peer.restoreVersion(name, version, options),
  addFile: (peer, { name }, options) => peer.addFile(name, Buffer.from("new"), { id: "b", ...options }),
};

const OTHER_METHODS = {
  delete: (peer, { name }) => peer.delete(name),
  erase: (peer, { name }) => peer.erase(name),
  "erase of the new name": (peer, { to }) => peer.erase(to),
  "rename back": (peer, { name, to }) => peer.rename(to, name),
  "rename again": (peer, { to }) => peer.rename(to, `${to}er`),
  removeVersion: (peer, { name, version }) => peer.removeVersion(name, version),
  removeFile: (peer, { name }) => peer.removeFile(name, "a"),
  "read of a version": (peer, { name, version }) => peer.read(name, { ...json, version }),
  readFile: async (peer, { name }) => text(await peer.readFile(name, "a", { deleted: true })),
};

/** Each gives the parameters and the body. */
const WRITING_ROUTES = {
  "PUT /documents/{name}": ({ version }) => [{ base: version, root: "data" }, { body: { count: 1, more: 1 } }],
  "PATCH /documents/{name}": () => [{ root: "meta" }, asPatch({ more: 1 })],
  "POST /documents/{name}": () => [{ root: "log" }, asText("a line")],
  "POST /stream/{name}": () => [{ root: "log", append: true }, asText("a line")],
  "POST /records": ({ name }) => [{}, { body: { records: [{ name, value: { count: null } }] } }],
  "POST /copy/{name}": ({ to }) => [{ to }],
  "POST /rename/{name}": ({ to }) => [{ to }],
  "POST /versions/{name}": () => [{}, { body: { label: "second" } }],
  "POST /revert/{name}": ({ version }) => [{ version }],
  "POST /files/{name}": () => [{ file: "b", deleted: true }, asText("new")],
  "DELETE /documents/{name}": () => [],
  "DELETE /files/{name}": () => [{ file: "a", deleted: true }],
};

const readsOf = ({ version }) => [
  ["GET /documents/{name}", { update: true, root: "data", kind: "map" }],
  ["GET /past/{name}", { version, root: "data" }],
  ["GET /versions/{name}"],
  ["GET /rename/{name}"],
  ["GET /conflicts/{name}"],
  ...[{}, { file: "a" }].flatMap((query) =>
    [false, true].map((deleted) => ["GET /files/{name}", { ...query, deleted }]),
  ),
];

const STATES = {
  "a live document": {},
  "a missing document": { isMissing: true },
  "a deleted document": { prepare: OTHER_METHODS.delete },
  "a renamed document": { prepare: WRITING_METHODS.rename },
  "a recreated document": {
    prepare: (peer, { name }) => peer.delete(name).then(() => peer.write(name, { other: 1 }, json)),
  },
  "a rule that refuses": { isRefused: true },
};
const OPTIONS = {
  "a principal": { options: () => ({ principal: "carmen" }) },
  "a missing copy": { options: () => ({ copies: 1, timeoutMs: 1000 }) },
};
const METHOD_OPTIONS = {
  "a stale fingerprint": { options: ({ stale }) => ({ expects: stale }) },
  "an aborted signal": { options: () => ({ signal: AbortSignal.abort() }) },
};
const USERS = {
  "a reader": { as: "dora:read" },
  "a writer": { as: "dora:write" },
  "a user without history": { as: "guest" },
  "a user who names a principal": { as: "dora", ...OPTIONS["a principal"] },
};

async function send(peer, { name, as }, route, query, body) {
  return pick(await requestTo(peer, route, { name, ...query }, { ...body, as }), "status body");
}

function allCases() {
  const routes = Object.entries(WRITING_ROUTES).map(([route, argumentsOf]) => [
    route,
    (peer, one, options) => {
      const [query, body] = argumentsOf(one);
      return send(peer, one, route, { ...query, ...options }, body);
    },
  ]);
  const reads = (peer, one) => Array.fromAsync(readsOf(one), (read) => send(peer, one, ...read));
  const dryRun = { "a dry run": { options: () => ({ dryRun: true }) } };
  return [
    [WRITING_METHODS, { ...STATES, ...OPTIONS, ...METHOD_OPTIONS }],
    [OTHER_METHODS, STATES],
    [Object.fromEntries(routes), { ...STATES, ...OPTIONS, ...USERS, ...dryRun }],
    [{ "reading over HTTP": reads }, { ...STATES, ...USERS }],
  ].flatMap(([calls, situations]) =>
    Object.entries(situations).flatMap(([label, situation]) =>
      Object.entries(calls).map(([title, call]) => ({ title: `${title} meets ${label}`, call, ...situation })),
    ),
  );
}

export async function all(select) {
  const cases = select(allCases()).map((one) => ({ ...one, to: `${one.name}-new`, version: "none", asked: new Set() }));
  const watched = new Map();
  const rule = (write) => {
    const one = watched.get(write.name);
    one?.asked.add(exact(pick(write, "name user access before after")));
    return one?.isRefused ? "locked" : undefined;
  };
  const peer = await site("office", { admin: "127.0.0.1:0", validate: { "": rule } });
  await forEach(cases, (one) => one.isMissing || create(peer, one));
  await settle(peer);
  await forEach(cases, async (one) => {
    watched.set(one.name, one).set(one.to, one);
    one.result = await attempt(() => one.call(peer, one, one.options?.(one)));
  });
  await settle(peer);
  await forEach(cases, async ({ title, name, to, result, asked }) => {
    const after = await Promise.all([name, to].map((own) => attempt(() => tracesOf(peer, own))));
    sample(title, withoutName({ result, asked: inOrder([...asked]), after }, name));
  });
}

async function create(peer, one) {
  await peer.write(one.name, { count: 1 }, { ...json, principal: "ann" });
  ({ id: one.version, fingerprint: one.stale } = await peer.saveVersion(one.name, {
    label: "first",
    principal: "ann",
  }));
  await peer.addFile(one.name, Buffer.from("old"), {
    id: "a",
    filename: "a.txt",
    type: "text/plain",
    principal: "ann",
  });
  await peer.write(one.name, { count: 2 }, { ...json, principal: "bob" });
  await one.prepare?.(peer, one);
}

async function tracesOf(peer, name) {
  const shown = await peer.show(name);
  if (shown === undefined) return undefined;
  const { entries } = await peer.history(name, { togetherMs: 0 });
  return {
    ...pick(shown, "state incarnation"),
    content: shown.roots,
    history: entries.map(({ kind, writers }) => [kind, ...writers.map(({ principal }) => principal)].join(" ")),
    versions: await peer.versions(name),
    files: await Promise.all([false, true].map((deleted) => attempt(() => peer.files(name, { deleted })))),
    renamedTo: await peer.renamedTo(name),
    conflicts: (await peer.conflicts({ name })).map(({ kind }) => kind),
  };
}
