/** Every way to change a document through an API, and a peer with a rule on which to try them. */
import * as Y from "yjs";
import { settle, startPeer } from "../peers.ts";

export const PATCH = { format: "merge-patch", root: "data" };
const UPDATE = "application/octet-stream";

/** A token is `user:access`. */
const authorize = ({ token = "" }) => ({ user: token.split(":")[0], access: token.split(":")[1] });

export async function startShop(rule, options = {}) {
  const peer = await startPeer({ cluster: "shop", authorize, validate: { "orders/": rule }, ...options });
  /** Rejects with the body of an error response. */
  const http = async (token, route, body, type = "application/json") => {
    const [method, path] = route.split(" ");
    const headers = { authorization: `Bearer ${token}`, "content-type": type };
    const init = { method, headers, body: type === "application/json" ? JSON.stringify(body) : body };
    const response = await fetch(peer.url.replace("ws", "http") + path, init);
    const result = await response.json();
    if (response.ok || "results" in result) return result;
    throw Object.assign(new Error(result.error), result, { status: response.status });
  };
  return { peer, http };
}

/** The stored document, and an edit of it by a new client. */
export async function edit(peer, name, change) {
  const shown = await peer.show(name);
  const doc = new Y.Doc();
  if (shown?.state === "alive") Y.applyUpdate(doc, shown.update);
  const [base, vector] = [Y.encodeStateAsUpdate(doc), Y.encodeStateVector(doc)];
  change(doc);
  const [update, whole] = [Y.encodeStateAsUpdate(doc, vector), Y.encodeStateAsUpdate(doc)];
  return { doc, base, update, whole, incarnation: shown?.incarnation ?? 0 };
}

export const base64 = (bytes) => Buffer.from(bytes).toString("base64");
export const setItem =
  (item, key = "item") =>
  (doc) =>
    doc.getMap("data").set(key, item);

const put = ({ peer, name, key, item }) => peer.write(name, { [key]: item }, PATCH);
const edited = ({ peer, name, key, item }) => edit(peer, name, setItem(item, key));
const editedExisting = async (step) => (await put({ ...step, key: "exists", item: true })) && edited(step);
const draft = async (step) => (await put({ ...step, name: `drafts/${step.item}` })) && `drafts/${step.item}`;
const stateOf = ({ incarnation, whole }) => ({ incarnation: incarnation | 1, fence: [], update: whole });

/** A version and an instant that have the item, which the document no longer has. */
async function past(step) {
  const { peer, name } = step;
  await put(step);
  const { id } = await peer.saveVersion(name, { label: "then" });
  const at = peer.documents({ prefix: name })[0].changedAt;
  for (let count = 0; peer.documents({ prefix: name })[0].changedAt <= at; count++) await put({ ...step, item: count });
  return { id, at };
}

/** A conflict whose hidden value is the item. */
async function conflict(step) {
  const { peer, name, item } = step;
  await put({ ...step, item: "first" });
  const as = (client, value) => edit(peer, name, (doc) => setItem(value)(Object.assign(doc, { clientID: client })));
  for (const { update } of [await as(1, item), await as(2, "winner")]) await peer.importUpdate(name, update);
  await settle(peer);
  return (await peer.conflicts({ name }))[0].id;
}

async function bulk({ call }, record) {
  const [result] = (await call("POST /records?prefix=orders/", { records: [record] })).results;
  if ("error" in result) throw Object.assign(new Error(result.error), result);
}

function firstResult({ message, results }) {
  throw Object.assign(new Error(message), results[0]);
}

async function push({ call, name }, { incarnation, base }, rest) {
  const writes = [{ name, incarnation, base: base64(base), ...rest }];
  const [{ outcome, message }] = (await call("POST /documents?prefix=orders/", { writes })).results;
  const code = outcome === "invalid" ? "YARROW_WRITE_REFUSED" : outcome;
  if (outcome !== "saved") throw Object.assign(new Error(message), { code, reason: message });
}

async function withHandle({ peer, name, key, item }) {
  await using handle = await peer.open(name, ANN);
  setItem(item, key)(handle.doc);
  await handle.saved();
}

const ANN = { principal: "ann" };
const path = (operation, variant, traits, run) => ({ operation, variant, ...traits, run });
const NEW = { isNew: true };
const MANAGE = { access: "manage" };
const DELETES = { ...MANAGE, deletes: true, prepare: put };
const NAMELESS = { isNameless: true };

/**
 * Each path writes `item` to the document `name` as the user ann, or deletes a document that has it. `run` is given the
 * result of `prepare`. `isNew`: the name must be unused. `restores`: `prepare` writes the item to that name.
 */
export const PATHS = [
  path("open", "edit", {}, withHandle),
  path("write", "patch", {}, ({ peer, name, key, item }) => peer.write(name, { [key]: item }, { ...PATCH, ...ANN })),
  path("write", "dry run", { isTrial: true }, ({ peer, name, key, item }) =>
    peer.write(name, { [key]: item }, { ...PATCH, ...ANN, dryRun: true }),
  ),
  path("write", "stream", {}, ({ peer, name, item }) =>
    peer.write(name, item, { ...ANN, format: "text", root: "note", append: true }),
  ),
  path("seed", "new", { ...NEW, prepare: edited }, ({ peer, name }, { doc }) => peer.seed(name, doc, ANN)),
  path("importUpdate", "edit", { prepare: edited }, ({ peer, name }, { update }) =>
    peer.importUpdate(name, update, ANN),
  ),
  path("importState", "edit", { ...NAMELESS, prepare: edited }, ({ peer, name }, made) =>
    peer.importState(name, stateOf(made)),
  ),
  path("delete", "deletion", { ...DELETES, ...NAMELESS }, ({ peer, name }) => peer.delete(name)),
  path("importState", "as a user", { prepare: editedExisting }, ({ peer, name }, made) =>
    peer.importState(name, stateOf(made), { as: { user: "ann", access: "manage" } }),
  ),
  path("delete", "end of a move", { ...DELETES, ...NAMELESS }, async ({ peer, name }) =>
    peer.delete(name, { expects: (await peer.show(name)).fingerprint, moved: { files: [] } }),
  ),
  path("copy", "target", { ...NEW, prepare: draft }, ({ peer, name }, from) => peer.copy(from, name, ANN)),
  path("rename", "target", { ...NEW, ...NAMELESS, prepare: draft }, ({ peer, name }, from) => peer.rename(from, name)),
  path("rename", "source", { ...DELETES, ...NAMELESS }, ({ peer, name }) => peer.rename(name, `old/${name}`)),
  path("revert", "instant", { restores: true, prepare: past }, ({ peer, name }, { at }) => peer.revert(name, at, ANN)),
  path("restoreVersion", "version", { restores: true, prepare: past }, ({ peer, name }, { id }) =>
    peer.restoreVersion(name, id, ANN),
  ),
  path("restoreConflict", "value", { restores: true, prepare: conflict }, ({ peer, name }, id) =>
    peer.restoreConflict(name, id, ANN),
  ),
  path("writeRecords", "patch", {}, ({ peer, name, key, item }) =>
    peer.writeRecords([{ name, value: { [key]: item } }], ANN).catch(firstResult),
  ),
  path("writeRecords", "deletion", DELETES, ({ peer, name }) =>
    peer.writeRecords([{ name, delete: true }], ANN).catch(firstResult),
  ),

  path("PUT /documents/{name}", "JSON", {}, ({ call, name, key, item }) =>
    call(`PUT /documents/${name}?root=data`, { [key]: item }),
  ),
  path("PUT /documents/{name}", "text", {}, ({ call, name, item }) =>
    call(`PUT /documents/${name}?root=title`, item, "text/plain"),
  ),
  path("PUT /documents/{name}", "Markdown", {}, ({ call, name, item }) =>
    call(`PUT /documents/${name}?root=page`, item, "text/markdown"),
  ),
  path("PATCH /documents/{name}", "patch", {}, ({ call, name, key, item }) =>
    call(`PATCH /documents/${name}?root=data`, { [key]: item }),
  ),
  path("PATCH /documents/{name}", "dry run", { isTrial: true }, ({ call, name, key, item }) =>
    call(`PATCH /documents/${name}?root=data&dryRun=true`, { [key]: item }),
  ),
  path("POST /stream/{name}", "text", {}, ({ call, name, item }) =>
    call(`POST /stream/${name}?root=note&append=true`, item, "text/plain"),
  ),
  path("POST /documents/{name}", "line", {}, ({ call, name, item }) =>
    call(`POST /documents/${name}?root=note`, item, "text/plain"),
  ),
  path("POST /documents/{name}", "update", { prepare: edited }, ({ call, name }, { update }) =>
    call(`POST /documents/${name}`, update, UPDATE),
  ),
  path("POST /import/{name}", "edit", { ...MANAGE, prepare: edited }, ({ call, name }, { whole }) =>
    call(`POST /import/${name}`, { incarnation: 1, content: base64(whole) }),
  ),
  path("PUT /import/{name}", "Markdown", {}, ({ call, name, item }) =>
    call(`PUT /import/${name}?root=default&replace=true`, item, "text/markdown"),
  ),
  path("POST /import/{name}", "deletion", DELETES, ({ call, name }) =>
    call(`POST /import/${name}?force=true`, { incarnation: 2 }),
  ),
  path("DELETE /documents/{name}", "deletion", DELETES, ({ call, name }) => call(`DELETE /documents/${name}`)),
  path("POST /copy/{name}", "target", { ...NEW, prepare: draft }, ({ call, name }, from) =>
    call(`POST /copy/${from}?to=${name}`),
  ),
  path("POST /rename/{name}", "target", { ...NEW, ...MANAGE, prepare: draft }, ({ call, name }, from) =>
    call(`POST /rename/${from}?to=${name}`),
  ),
  path("POST /rename/{name}", "source", DELETES, ({ call, name }) => call(`POST /rename/${name}?to=old/${name}`)),
  path("POST /revert/{name}", "instant", { ...MANAGE, restores: true, prepare: past }, ({ call, name }, { at }) =>
    call(`POST /revert/${name}?at=${at.getTime()}`),
  ),
  path("POST /revert/{name}", "version", { ...MANAGE, restores: true, prepare: past }, ({ call, name }, { id }) =>
    call(`POST /revert/${name}?version=${id}`),
  ),
  path("POST /conflicts/{name}", "value", { restores: true, prepare: conflict }, ({ call, name }, id) =>
    call(`POST /conflicts/${name}?conflict=${id}`),
  ),
  path("POST /records", "patch", {}, (step) => bulk(step, { name: step.name, value: { [step.key]: step.item } })),
  path("POST /records", "deletion", DELETES, (step) => bulk(step, { name: step.name, delete: true })),
  path("POST /documents", "edit", { prepare: edited }, (step, made) =>
    push(step, made, { update: base64(made.update), client: made.doc.clientID }),
  ),
  path("POST /documents", "base", { prepare: edited }, (step, { whole }) =>
    push(step, { incarnation: 1, base: whole }),
  ),
  path("POST /documents", "deletion", DELETES, async (step) => push(step, await edited(step), { delete: true })),
];

/** Prepares a path, and returns the function that makes its write. */
export async function preparePath({ peer, http }, { prepare, run, access = "write" }, name, item, key = "item") {
  const step = { peer, name, key, item, call: (...request) => http(`ann:${access}`, ...request) };
  const prepared = await prepare?.(step);
  return () => run(step, prepared);
}
