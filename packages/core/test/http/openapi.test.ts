/** Checks real requests and responses of every route against the OpenAPI document. */
import { Ajv2020 } from "ajv/dist/2020.js";
import { expect, it } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { orphan } from "../features/conflicts/outage.ts";
import { ROUTES } from "../../src/http/route-list.ts";
import { askPeer } from "../ask.ts";
import { Table } from "../features/storing/table.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

const NDJSON = "application/x-ndjson";

/** A request that succeeds, for each route that needs more than the document `a`. */
const PATHS: Readonly<Record<string, string>> = {
  "GET /past/{name}": "/past/a?at=-1",
  "GET /documents/{name}": "/documents/a?update=true",
  "GET /changes": "/changes?waitMs=0",
  "GET /search": "/search?q=text&timeoutMs=60000",
  "POST /copy/{name}": "/copy/a?to=b",
  "POST /rename/{name}": "/rename/b?to=c",
  "POST /import/{name}": "/import/imported",
  "PUT /documents/{name}": "/documents/a?overwrite=true",
  "PUT /import/{name}": "/import/page",
  "POST /revert/{name}": "/revert/a?at=-1",
  "DELETE /versions/{name}": "/versions/a?version=none",
  "PUT /role": "/role?role=writer",
  "PATCH /documents/{name}": "/documents/patched",
  "POST /stream/{name}": "/stream/streamed?append=true",
  "POST /links/limit": "/links/limit?peer=ws%3A%2F%2F127.0.0.1%3A1&bytesPerSecond=100000",
};
const BODIES: Readonly<Record<string, object | string>> = {
  "POST /files/{name}": "bytes",
  "POST /stream/{name}": "text",
  "PATCH /uploads/{name}": "bytes",
  "POST /query": { sql: "SELECT name, length(name) AS long FROM documents", timeoutMs: 60_000 },
  "POST /backup": {},
  "POST /changes": { where: {} },
  "POST /documents": { writes: [{ name: "record", incarnation: 0, base: "AAA=", update: "AAA=" }] },
  "POST /records": { records: [{ name: "bulk", value: { n: 1 } }] },
  "POST /records/find": { where: { n: { $gte: 1 } }, sort: "-n", timeoutMs: 60_000 },
  "POST /records/keys": { names: ["bulk"] },
  "POST /revoke": { user: "ann" },
  "POST /import/{name}": { incarnation: 2 },
  "PUT /import/{name}": "# Page",
  "POST /versions/{name}": { label: "first" },
  "POST /members": { owner: `ed25519:${Buffer.alloc(32, 7).toString("base64url")}`, statements: [] },
  "PUT /documents/{name}": "text",
  "PATCH /documents/{name}": { title: "Plan" },
  "POST /documents/{name}": "more",
};
const TUS = {
  "tus-resumable": "1.0.0",
  "upload-length": "5",
  "upload-offset": "0",
  "content-type": "application/offset+octet-stream",
};
/** These routes leave no document, or no peer, for the others. */
const LAST = ["DELETE /documents/{name}", "POST /erase/{name}", "POST /stop"];
/** Succeeds only for a peer that has been removed from the cluster, which a single peer does not have. */
const FORGET = "POST /links/forget";

/** Starts a peer with the document `a`. Its `call` fails unless the document describes the whole exchange. */
async function startDescribedPeer() {
  const data = temporaryFolder();
  const metrics = async () => ({ contentType: "text/plain; version=0.0.4", body: "up 1\n" });
  const peer = await new Table().startPeer({ data, admin: "127.0.0.1:0", metrics });
  const api = (await askPeer(data, "GET", "/openapi.json")).json();
  const ajv = new Ajv2020({ strict: false, validateFormats: false });
  const expectFits = (label, content, given, values) => {
    const type = content?.[given] === undefined && content?.["*/*"] ? "*/*" : given;
    expect(Object.keys(content ?? {}), label).toContain(type);
    const fits = ajv.compile({ ...content[type].schema, components: api.components });
    for (const value of values) expect([label, fits(value), fits.errors]).toEqual([label, true, null]);
  };
  const operationOf = (key) => api.paths[key.split(" ")[1]][key.split(" ")[0].toLowerCase()];
  const call = async (key, path, body, headers = {}) => {
    const { requestBody, responses, parameters } = operationOf(key);
    const sent = { ...(typeof body === "string" ? { "content-type": "text/plain" } : {}), ...headers };
    if (body !== undefined) expectFits(path, requestBody.content, sent["content-type"] ?? "application/json", [body]);
    const used = [...new URL(path, "http://peer").searchParams.keys(), ...Object.keys(headers).filter(isCondition)];
    expect(
      parameters.map(({ name }) => name),
      path,
    ).toEqual(expect.arrayContaining(used));
    const answer = await askPeer(data, key.split(" ")[0], path, body, sent);
    const response = answer.status < 400 ? responses[answer.status] : api.components.responses.Refused;
    expect(response, `${path}: ${answer.status}`).toBeDefined();
    const described = Object.keys(response.headers ?? {}).map((name) => name.toLowerCase());
    const returned = Object.keys(answer.headers).filter((name) => /^(etag|yarrow-)/.test(name));
    if (answer.status < 400) expect(described, path).toEqual(expect.arrayContaining(returned));
    const type = answer.headers["content-type"]?.split(";")[0];
    if (type !== undefined) expectFits(`${key} ${path}`, response.content, type, valuesOf(type, answer.text));
    return answer;
  };
  const { token } = (await call("PUT /documents/{name}", "/documents/a", "text")).json();
  return { api, call, operationOf, peer, token };
}

const isCondition = (header) => header.startsWith("If-");

function valuesOf(type, text) {
  if (!type.endsWith("json")) return [text];
  return (type === NDJSON ? text.trim().split("\n") : [text]).map((line) => JSON.parse(line));
}

it.each(sweep(["application/json", NDJSON]))(
  "[OAS1] every route responds as described, to Accept: %s",
  LONG,
  async (accept) => {
    const { call, peer, token } = await startDescribedPeer();
    const conflict = await orphan(peer, "late", { name: "hidden" });
    const { offered } = (await call("POST /backup", "/backup", {})).json();
    const paths = {
      ...PATHS,
      "POST /wait": `/wait?token=${token}`,
      "GET /backup/{name}": `/backup/${offered}`,
      "GET /conflicts/{name}": "/conflicts/hidden",
      "POST /conflicts/{name}": `/conflicts/hidden?conflict=${conflict.id}`,
      "DELETE /conflicts/{name}": `/conflicts/hidden?conflict=${conflict.id}`,
      "DELETE /conflicts": "/conflicts?field=none",
      "POST /files/{name}": "/files/hidden?file=photo",
      "GET /files/{name}": "/files/hidden",
      "DELETE /files/{name}": "/files/hidden?file=photo",
      "POST /uploads/{name}": "/uploads/hidden",
      [FORGET]: "/links/forget?peer=unknown",
    };
    const first = ["GET /backup/{name}"];
    for (const key of new Set([...first, ...Object.keys(ROUTES).filter((one) => !LAST.includes(one)), ...LAST])) {
      const path = paths[key] ?? key.split(" ")[1].replace("{name}", "a");
      const { status, text, headers } = await call(key, path, BODIES[key], {
        accept,
        ...(key.includes("/uploads/") && TUS),
        ...(key === "PUT /import/{name}" && { "content-type": "text/markdown" }),
      });
      expect(status === (ROUTES[key].emptyStatus ?? 200) || key === FORGET, `${key}: ${text}`).toBe(true);
      if (headers.location !== undefined)
        for (const method of ["HEAD", "PATCH", "DELETE"]) paths[`${method} /uploads/{name}`] = path + headers.location;
    }
  },
);

it("[OAS1] every format of every read, and a conditional read, is described", LONG, async () => {
  const { call, operationOf } = await startDescribedPeer();
  const markdown = "# Plan\n\n- [a **link**](https://example.com)";
  await call("PUT /documents/{name}", "/documents/rich", markdown, { "content-type": "text/markdown" });
  for (const key of Object.keys(ROUTES).filter((one) => one.startsWith("GET "))) {
    const formats = operationOf(key).parameters.find(({ name }) => name === "format")?.schema.enum ?? [];
    for (const format of formats) {
      const statuses = [];
      for (const name of ["a", "rich"]) {
        const path = `${key.slice(4).replace("{name}", name)}?format=${format}${key.includes("past") ? "&at=-1" : ""}`;
        statuses.push((await call(key, path)).status);
      }
      expect(statuses, `${key} ${format}`).toContain(200);
    }
  }
  const { etag } = (await call("GET /documents/{name}", "/documents/a")).headers;
  expect((await call("GET /documents/{name}", "/documents/a", undefined, { "If-None-Match": etag })).status).toBe(304);
});

it("[OAS1] a JSON body is described as its value, and operation ids are unique", async () => {
  const { api, call, operationOf } = await startDescribedPeer();
  const patch = { "content-type": "application/merge-patch+json" };
  expect((await call("PUT /documents/{name}", "/documents/map", { open: true })).status).toBe(200);
  expect((await call("PATCH /documents/{name}", "/documents/map", { open: null }, patch)).status).toBe(200);
  const ids = Object.keys(ROUTES).map((key) => operationOf(key).operationId);
  expect([api.openapi, new Set(ids).size]).toEqual(["3.1.0", ids.length]);
});

it("a write to the main port of a peer without authentication is refused with that reason", async () => {
  const { url } = await startPeer();
  const response = await fetch(`${url.replace("ws:", "http:")}/documents/a`, { method: "PUT", body: "text" });
  expect([response.status, await response.json()]).toEqual([
    405,
    { error: expect.stringContaining("has no authentication"), hint: expect.stringContaining("--auth") },
  ]);
});
