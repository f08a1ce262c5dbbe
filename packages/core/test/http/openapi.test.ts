/** The description of the HTTP interface, held against what it answers. */
import { Ajv2020 } from "ajv/dist/2020.js";
import { expect, it } from "vitest";
import { ROUTES } from "../../src/http/route-list.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder } from "../peers.ts";

interface Described {
  readonly openapi: string;
  readonly paths: Record<
    string,
    Record<string, { readonly responses: { readonly 200: { readonly content: Content } } }>
  >;
}
type Content = Record<string, { readonly schema: object }>;

const PATHS: Readonly<Record<string, string>> = {
  "GET /past/{name}": "/past/a?at=-1",
  "GET /documents/{name}": "/documents/a?update=true",
  "GET /changes": "/changes?waitMs=0",
  "GET /search": "/search?q=text&timeoutMs=60000",
  "POST /copy/{name}": "/copy/a?to=b",
  "POST /rename/{name}": "/rename/b?to=c",
  "POST /import/{name}": "/import/imported",
  "POST /revert/{name}": "/revert/a?at=-1",
  "DELETE /versions/{name}": "/versions/a?version=none",
  "PUT /role": "/role?role=writer",
  "PATCH /documents/{name}": "/documents/patched",
  "POST /links/limit": "/links/limit?peer=ws%3A%2F%2F127.0.0.1%3A1&bytesPerSecond=100000",
};
const BODIES: Readonly<Record<string, object | string>> = {
  "POST /query": { sql: "SELECT name, length(name) AS long FROM documents", timeoutMs: 60_000 },
  "POST /backup": {},
  "POST /import/{name}": { incarnation: 2 },
  "POST /versions/{name}": { label: "first" },
  "POST /members": { owner: `ed25519:${Buffer.alloc(32, 7).toString("base64url")}`, statements: [] },
  "PUT /documents/{name}": "text",
  "PATCH /documents/{name}": { title: "Plan" },
  "POST /documents/{name}": "more",
};
/** What needs more than a peer alone, or ends it; and bytes, which have no schema. */
const ELSEWHERE = ["POST /wait", "POST /links/forget", "POST /stop", "GET /backup/{name}", "GET /metrics"];
/** What leaves nothing to ask for. */
const LAST = ["DELETE /documents/{name}", "POST /erase/{name}"];

it("every route answers as its description says", async () => {
  const data = temporaryFolder();
  await startPeer({ data, admin: "127.0.0.1:0" });
  await askPeer(data, "PUT", "/documents/a", "text", { "content-type": "text/plain" });
  const { openapi, paths } = (await askPeer(data, "GET", "/openapi.json")).json() as Described;
  expect(openapi).toBe("3.1.0");
  const ajv = new Ajv2020({ strict: false, validateFormats: false });
  const keys = Object.keys(ROUTES).filter((key) => !ELSEWHERE.includes(key) && !LAST.includes(key));
  for (const key of [...keys, ...LAST]) {
    const [method = "", path = ""] = key.split(" ");
    const body = BODIES[key];
    const type: Record<string, string> = typeof body === "string" ? { "content-type": "text/plain" } : {};
    const answer = await askPeer(data, method, PATHS[key] ?? path.replace("{name}", "a"), body, type);
    expect([key, answer.status, answer.text]).toEqual([key, 200, expect.any(String)]);
    const content = paths[path]?.[method.toLowerCase()]?.responses[200].content ?? {};
    const { schema } = content[answer.headers["content-type"] ?? ""] ?? {};
    expect(schema, key).toBeDefined();
    const isSo = ajv.compile(schema ?? false);
    for (const line of answer.text.trim().split("\n")) isSo(JSON.parse(line));
    expect([key, isSo.errors]).toEqual([key, null]);
  }
});
