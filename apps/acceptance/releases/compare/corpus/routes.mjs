/** Every route of the HTTP API, with good and with bad requests, and what each kind of caller may do. */
import { setTimeout as delay } from "node:timers/promises";
import { ITEMS, MARKDOWN, QUERIES, WHERE, statusOf, updateWith } from "./fixtures.mjs";
import { exact, inOrder, observe, offered, outline, pick } from "./observe.mjs";
import { asPatch, asText, requestTo } from "./requests.mjs";
import { settle, sitesWithConflicts } from "./sites.mjs";

const HEADERS =
  /^(?:content-(?:type|range|disposition|security-policy)|cache-control|accept-ranges|allow|www-authenticate|retry-after|x-content-type-options|access-control-.*|tus-.*|upload-(?:offset|length))$/;
const RANDOM_HEADERS = /^(?:etag|location|yarrow-.*)$/;
/** Parameters whose values are random, and so are left out of a name. */
const RANDOM_PARAMETERS = new Set(["at", "base", "before", "conflict", "peer", "since", "token", "upload", "version"]);
const timeoutMs = 60_000;

let peer;
const request = (...rest) => requestTo(peer, ...rest);

export async function all() {
  const metrics = async () => ({ contentType: "text/plain", body: "up 1\n" });
  const sites = await sitesWithConflicts(["a", "b", "c/1", "c/2"], { admin: "127.0.0.1:0", metrics });
  peer = sites.office;
  const routes = await description();
  for (const part of [conflicts, documents, records, versions, files]) await part();
  await rights(routes);
  await preconditions();
  await settle(peer, sites.shop);
  await operations(sites.shop);
}

/** Makes a request, and records the response. `part` selects from the body of a success. */
async function http(route, query = {}, options = {}, part = (body) => body) {
  const response = await request(route, query, options);
  const shown = Object.entries(query).map(([key, value]) => (RANDOM_PARAMETERS.has(key) ? key : `${key}=${value}`));
  const headers = Object.entries(response.headers)
    .filter(([key]) => HEADERS.test(key) || RANDOM_HEADERS.test(key))
    .map(([key, value]) => [key, headerOf(key, value)]);
  observe([route, ...shown, ...Object.keys(options.headers ?? {})].join(" "), {
    status: response.status,
    headers: Object.fromEntries(headers),
    body: response.status < 300 ? part(response.body) : response.body,
  });
  return response;
}

/** A list of allowed names becomes an object, so that a new name is no difference. */
function headerOf(key, value) {
  if (RANDOM_HEADERS.test(key)) return "present";
  if (!/^allow$|-(?:headers|methods)$/.test(key)) return value;
  return Object.fromEntries(value.split(/, */).map((name) => [`${name}:`, true]));
}

/** The parameters of each route, with their types and bounds. Returns the routes. */
async function description() {
  const { body } = await http("GET /openapi.json", {}, {}, ({ openapi }) => openapi);
  return Object.entries(body.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { parameters = [] }]) => {
      const route = `${method.toUpperCase()} ${path}`;
      const told = parameters.map(({ name, required, schema }) => {
        const choices = Object.fromEntries((schema.enum ?? []).map((choice) => [`${choice}:`, true]));
        return [`${name}:`, { required, ...pick(schema, "type minimum maximum"), choices }];
      });
      offered.push(route);
      observe(`the parameters of ${method} ${path}`, Object.fromEntries(told));
      return route;
    }),
  );
}

async function conflicts() {
  const [a, b] = (await http("GET /conflicts")).body.conflicts;
  await http("GET /conflicts", { prefix: "c/", limit: 1 });
  await http("GET /conflicts/{name}", { name: "a" });
  await http("GET /conflicts/{name}", { name: "a" }, { as: "guest" });
  await http("GET /versions");
  for (let time = 0; time < 2; time++) {
    await http("POST /conflicts/{name}", { name: "a", conflict: a.id });
    await http("DELETE /conflicts/{name}", { name: "b", conflict: b.id });
    await http("DELETE /conflicts", { prefix: "c/", field: "cents" });
  }
}

async function documents() {
  const [get, put, patch] = ["GET", "PUT", "PATCH"].map((method) => `${method} /documents/{name}`);
  await http(put, { name: "page" }, { body: MARKDOWN, type: "text/markdown" });
  await http(put, { name: "plain", principal: "ann" }, asText("one two two"));
  await http(put, { name: "data", shared: true }, { body: { list: [1, 1], box: { a: null } } });
  await http(put, { name: "data", dryRun: true }, { body: { list: [2] } });
  await http(put, { name: "data" }, { body: "{", type: "application/json" });
  await http(put, { name: "data" }, { body: "a", type: "image/png" });
  await http(put, { name: "data", sharred: true }, { body: {} });
  await http(put, { name: "table" }, { body: "| a |\n|---|\n| 1 |", type: "text/markdown" });
  await http(put, { name: "table", lossy: true }, { body: "| a |\n|---|\n| 1 |", type: "text/markdown" });
  await http(put, { name: "a%20b%2Fc" }, asText("encoded"));
  await http(put, { name: "a%ff" }, asText("wrongly encoded"));
  for (const name of ["page", "plain", "data", "ended", "missing"])
    for (const format of ["json", "text", "markdown", "prosemirror", "delta"])
      await http(get, { name, format }, {}, format === "json" ? undefined : exact);
  await http(get, { name: "data", root: "data" });
  await http(get, { name: "plain", format: "update" }, {}, () => "bytes");
  await http(get, { name: "data", root: "other" });
  await http("HEAD /documents/{name}", { name: "plain" });
  const { etag, "yarrow-base": base } = (await request(get, { name: "plain", format: "text" })).headers;
  await http(get, { name: "plain" }, { headers: { "if-none-match": etag } });
  await http(put, { name: "plain" }, { ...asText("x"), headers: { "if-none-match": "*" } });
  for (const word of ["1", "2"])
    await http(put, { name: "plain" }, { ...asText(`${word} two two`), headers: { "if-match": etag } });
  await http(put, { name: "plain", base }, asText("one two two three"));
  await http(put, { name: "plain", base: "unknown" }, asText("x"));
  await http(patch, { name: "data" }, asPatch({ box: { a: 1 }, list: null }));
  await http(patch, { name: "missing" }, asPatch([1]));
  for (const find of ["three", "two", "four"])
    await http(patch, { name: "plain", format: "replace" }, { body: { find, replace: "3" } });
  await http("POST /documents/{name}", { name: "plain" }, asText("a line"));
  await http("POST /documents/{name}", { name: "merged" }, { body: updateWith("one") });
  await http("POST /documents/{name}", { name: "merged" }, { body: Uint8Array.of(9, 9) });
  await http("POST /stream/{name}", { name: "plain", append: true }, asText("streamed"));
  await http("POST /stream/{name}", { name: "plain", find: "absent" }, asText("x"));
  for (const name of ["plain", "data"]) await http(get, { name });
  for (const verb of ["copy", "rename"])
    for (const [name, to] of [
      ["merged", verb],
      ["plain", "data"],
      ["missing", "x"],
    ])
      await http(`POST /${verb}/{name}`, { name, to });
  for (const name of ["merged", "plain"]) await http("GET /rename/{name}", { name });
  for (const name of ["copy", "copy", "missing"]) await http("DELETE /documents/{name}", { name });
  for (const name of ["copy", "missing"])
    await http("POST /erase/{name}", { name }, {}, (body) => ({ ...body, peers: body.peers.length }));
  const line = { incarnation: 1, fence: [], content: Buffer.from(updateWith("a")).toString("base64") };
  await http("POST /import/{name}", { name: "moved" }, { body: line });
  for (const query of [{}, { deleted: true, after: "c/1", limit: 3 }, { prefix: "c/" }, { limit: 0 }])
    await http("GET /documents", query);
  await http("GET /nowhere");
  await http("DELETE /status");
}

async function records() {
  const since = peer.cursor();
  const { token } = (await http("POST /records", { prefix: "items/" }, { body: { records: ITEMS } })).body.results[0];
  const mixed = [{ name: "items/9", value: {}, exists: true }, { name: "items/8", delete: true }, ITEMS[0]];
  await http("POST /records", {}, { body: { records: mixed } });
  await http("POST /records", { prefix: "other/" }, { body: { records: ITEMS } });
  await http("POST /records", {}, { body: { records: [ITEMS[1]] }, as: "ann:read" });
  await http("POST /wait", { token });
  await http("POST /wait", { token: "wrong" });
  const changes = (lines) => inOrder(lines.filter(({ name }) => name));
  await http("GET /changes", { since, prefix: "items/", waitMs: 0 }, {}, changes);
  await http("GET /changes", { since: "wrong" });
  const found = ({ records: list, next }) => ({ names: list.map(({ name }) => name), next: typeof next });
  await http("GET /records", { prefix: "items/", limit: 2 });
  await http("GET /records", { prefix: "items/", after: "items/3" });
  const { next } = (await http("GET /records", { prefix: "items/", sort: "-price", limit: 2, timeoutMs }, {}, found))
    .body;
  await http("POST /records/find", { prefix: "items/" }, { body: { sort: "-price", after: next, timeoutMs } }, found);
  for (const where of WHERE)
    await http("GET /records", { prefix: "items/", where: exact(where), timeoutMs }, {}, found);
  for (const [sql, params] of QUERIES) await http("POST /query", {}, { body: { sql, params, timeoutMs } });
  await http("GET /search", { q: "tea", limit: 1, timeoutMs });
  await http("GET /search", { q: "green te", typeahead: true, timeoutMs });
  await http("GET /search", {});
  await http("GET /records", { prefix: "items/", count: true, timeoutMs });
  await http("GET /records", { prefix: "items/", sort: "title", fold: true, timeoutMs }, {}, found);
  await http("POST /query/rebuild");
  const pulled = (lines) =>
    inOrder(lines.flatMap((line) => line.records).map((one) => ({ ...one, state: typeof one.state })));
  await http("POST /changes", { prefix: "items/" }, { body: { digests: "" } }, pulled);
  await http("POST /changes", { prefix: "items/" }, { body: { digests: "", where: { price: 3 } } }, pulled);
  const writes = [
    { name: "items/4", incarnation: 1, delete: true },
    { name: "items/7", incarnation: 0, update: "CQk=" },
  ];
  await http("POST /documents", { prefix: "items/" }, { body: { writes }, as: "ann:write" }, ({ results }) => results);
  await endedNames();
}

async function endedNames() {
  const query = { prefix: "jobs/" };
  await peer.writeRecords(["jobs/kept", "jobs/ended"].map((name) => ({ name, value: { open: true } })));
  const { cursor } = (await request("POST /changes", query, { body: { digests: "" } })).body.at(-1);
  await peer.delete("jobs/ended");
  const ended = (lines) => lines.flatMap((line) => line.ended ?? []);
  await http("POST /changes", query, { body: { remembered: ["jobs/kept", "jobs/ended", "jobs/none"] } }, ended);
  for (const ends of [true, "only"])
    await http("POST /changes", query, { body: { since: [cursor], where: { open: true }, ends } }, ended);
}

async function versions() {
  const name = "story";
  await request("PUT /documents/{name}", { name }, { ...asText("Once upon a time."), as: "ann" });
  const version = (await http("POST /versions/{name}", { name }, { body: { label: "first" }, as: "ann" })).body.id;
  const at = (await peer.history(name)).entries[0].at.getTime();
  // Times have a resolution of one millisecond.
  await delay(5);
  await request("PUT /documents/{name}", { name }, { ...asText("Once upon a time. The end."), as: "bob" });
  await settle(peer);
  await http("POST /versions/{name}", { name: "missing" }, { body: { label: "first" } });
  await http("GET /versions/{name}", { name });
  await http("GET /history/{name}", { name, togetherMs: 0 });
  await http("GET /history/{name}", { name: "missing" });
  await http("GET /authors/{name}", { name });
  await http("GET /authors/{name}", { name, since: version });
  for (const query of [{ at }, { version, format: "text" }, { version: "unknown" }, {}])
    await http("GET /past/{name}", { name, ...query });
  await http("GET /past/{name}", { name, version }, { as: "guest" });
  for (const query of [{ at }, { version }]) await http("POST /revert/{name}", { name, ...query });
  for (let time = 0; time < 2; time++) await http("DELETE /versions/{name}", { name, version });
}

async function files() {
  const name = "page";
  for (const body of ["<p>abc", "<p>abc", "other"])
    await http("POST /files/{name}", { name, file: "a", filename: "ä.html" }, { body, type: "text/html" });
  await http("POST /files/{name}", { name, file: "b", bytes: 9 }, asText("short"));
  await http("POST /files/{name}", { name: "missing" }, asText("a"));
  await http("GET /files/{name}", { name, file: "a" });
  for (const range of ["bytes=1-2", "bytes=-1", "bytes=9-"])
    await http("GET /files/{name}", { name, file: "a" }, { headers: { range } });
  const tus = { "tus-resumable": "1.0.0" };
  const created = await http(
    "POST /uploads/{name}",
    { name, file: "c" },
    { headers: { ...tus, "upload-length": "4" } },
  );
  const upload = new URL(created.headers.location, peer.adminUrl).searchParams.get("upload");
  for (const offset of ["0", "1", "2"]) {
    const part = { body: "ab", type: "application/offset+octet-stream", headers: { ...tus, "upload-offset": offset } };
    await http("HEAD /uploads/{name}", { name, upload }, { headers: tus });
    await http("PATCH /uploads/{name}", { name, upload }, part);
  }
  await http("DELETE /uploads/{name}", { name, upload }, { headers: tus });
  await http("GET /files/{name}", { name });
  for (let time = 0; time < 2; time++) await http("DELETE /files/{name}", { name, file: "a" });
  await http("GET /files/{name}", { name, file: "a" });
}

/** Each kind of user calls each route without arguments. None of them may operate the peer. */
async function rights(routes) {
  for (const route of routes.filter((one) => !/changes|revoke/.test(one)))
    for (const state of ["missing", "existing"]) {
      // Each route has its own documents, so that one which only the newer release has cannot affect the others.
      const name = `rights/${state}/${route.replaceAll(/\W+/g, "-")}`;
      if (state === "existing") await request("PUT /documents/{name}", { name }, asText("one"));
      const statuses = {};
      for (const as of ["", "eve", "ann:read", "ann:write", "ann:manage"])
        statuses[as || "nobody"] = (await request(route, { name }, { as })).status;
      observe(`the rights to ${route.toLowerCase()}, for a document that is ${state}`, statuses);
    }
  const headers = { origin: "https://elsewhere.example", "access-control-request-method": "PUT" };
  for (const origin of [headers.origin, "http://localhost:3000"])
    await http("OPTIONS /documents/{name}", { name: "a" }, { as: "", headers: { ...headers, origin } });
  for (const path of ["/healthz", "/readyz"]) await http(`GET ${path}`, {}, { as: "" }, (body) => typeof body);
}

/** Each kind of write meets each kind of precondition, on a document of its own. */
async function preconditions() {
  const writes = (to, version) => [
    ["PUT /documents/{name}", {}, asText("two")],
    ["PATCH /documents/{name}", { format: "replace" }, { body: { find: "one", replace: "" } }],
    ["POST /documents/{name}", {}, asText("two")],
    ["POST /documents/{name}", {}, { body: updateWith("two") }],
    ["POST /stream/{name}", { append: true }, asText("two")],
    ["POST /versions/{name}", {}, { body: { label: "second" } }],
    ["POST /revert/{name}", { version }],
    ["POST /copy/{name}", { to }],
    ["POST /rename/{name}", { to }],
    ["DELETE /documents/{name}"],
    ["POST /erase/{name}"],
  ];
  for (const index of writes().keys())
    for (const kind of ["stale", "current", "absent"]) {
      const name = `conditional/${kind}${index}`;
      const etagOf = async (text) => {
        await request("PUT /documents/{name}", { name }, asText(text));
        return (await request("GET /documents/{name}", { name })).headers.etag;
      };
      const etags = { stale: await etagOf("zero"), current: await etagOf("one") };
      const { id } = (await request("POST /versions/{name}", { name }, { body: { label: "first" } })).body;
      const [route, query, options] = writes(`${name}b`, id)[index];
      const headers = kind === "absent" ? { "if-none-match": "*" } : { "if-match": etags[kind] };
      await http(route, { name, ...query }, { ...options, headers }, () => "done");
    }
}

async function operations(shop) {
  const links = (body) => body.map((link) => pick(link, "name state limit role"));
  await http("GET /alive");
  await http("GET /status", {}, {}, (status) => ({ ...statusOf(status), documents: status.documents.quarantined }));
  await http("GET /metrics");
  await http("GET /top", { limit: 1 }, {}, outline);
  await http("POST /verify", { deep: true }, {}, ({ equal, missing }) => ({ equal, missing }));
  await http("POST /compact", {}, {}, outline);
  await http("POST /revoke", {}, { body: { user: "bob" } });
  await http("POST /revoke", {}, { body: { user: "bob" }, as: "ann:write" });
  await http("POST /members", {}, { body: { owner: "wrong", statements: [] } });
  const name = (await http("POST /backup", {}, { body: {} }, outline)).body.offered;
  for (let time = 0; time < 2; time++)
    observe("GET /backup/{name}", (await request("GET /backup/{name}", { name })).status);
  await http("GET /quarantine");
  await http("POST /quarantine/{name}", { name: "a" });
  for (const route of ["POST /console-url", "POST /console-url/write"]) await http(route, {}, {}, outline);
  await http("POST /links/limit", { peer: shop.peerId, bytesPerSecond: 1_000_000 });
  await http("GET /links", {}, {}, links);
  await http("POST /links/probe", {}, {}, outline);
  for (const id of [shop.peerId, "unknown"]) await http("POST /links/forget", { peer: id });
  for (const route of ["POST /links/pause", "POST /links/resume"]) await http(route);
  for (const role of ["other", "follower"]) await http("PUT /role", { role }, {}, outline);
  await http("PUT /documents/{name}", { name: "plain" }, asText("x"));
  await http("POST /stop");
}
