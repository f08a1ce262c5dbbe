/** Looks for deleted text in the answers of every route that a daemon's OpenAPI description lists. */
import { expect } from "vitest";
import { until } from "@yarrow/core/test/peers.ts";
import { userOf } from "./application-server.ts";

const WORD = "DELETEDWORD";
const BODIES = {
  "PUT /documents/{name}": "Public\n\nmore",
  "POST /documents/{name}": "more",
  "PATCH /documents/{name}": { find: "Public", replace: "# Public" },
  "POST /versions/{name}": { label: "new" },
  "POST /query": { sql: "SELECT * FROM documents" },
  "POST /revoke": { user: "nobody" },
};

const isWrite = ({ method, path }) => method !== "GET" && path.includes("{name}");

/** Also looks inside base64. */
function reveals(bytes) {
  const text = Buffer.from(bytes).toString("latin1");
  const decoded = [...text.matchAll(/[\w+/]{16,}/g)].map(([part]) => Buffer.from(part, "base64").toString("latin1"));
  return [text, ...decoded].some((part) => part.includes(WORD));
}

/** Writes a document whose history and version contain the word. Returns values for the parameters that lead to it. */
async function prepare(ask, name) {
  const json = async (...request) => {
    const response = await ask(...request);
    expect(response.status, request.join(" ")).toBe(200);
    return response.json();
  };
  const feed = await (await ask("GET", "/changes?prefix=wiki/&waitMs=0&updates=false")).text();
  const { cursor } = JSON.parse(feed.trim().split("\n").at(-1));
  await json("PUT", `/documents/${name}`, `Public ${WORD}`, "text/markdown");
  const base = (await ask("HEAD", `/documents/${name}`)).headers.get("yarrow-base");
  const { id } = await json("POST", `/versions/${name}`, { label: "draft" });
  const at = Date.now();
  await until(() => Date.now() > at + 1);
  const { token } = await json("PUT", `/documents/${name}?overwrite=true`, "Public", "text/markdown");
  return { at: [at], version: [id], base: [id, base], since: [id, cursor], after: [token], waitFor: [token] };
}

/** Each value of each parameter, with each format. */
function searchesOf({ parameters = [] }, values, name) {
  const inQuery = parameters.filter((parameter) => parameter.in === "query");
  const usual = { prefix: "wiki/", waitMs: 0, q: "Public", to: `${name}-copy`, timeoutMs: 60_000, overwrite: true };
  const known = Object.entries(usual).filter(([key]) => inQuery.some((parameter) => parameter.name === key));
  const always = known.map((entry) => entry.join("="));
  const settingsOf = ({ name: key, schema }) =>
    (values[key] ?? schema.enum ?? (schema.type === "boolean" ? [true, false] : [])).map((value) => `${key}=${value}`);
  const formats = inQuery.filter(({ name: key }) => key === "format").flatMap(settingsOf);
  const others = inQuery.filter(({ name: key }) => key !== "format").flatMap(settingsOf);
  return [[], ...others].flatMap((other) => [[], ...formats].map((format) => [always, other, format].flat().join("&")));
}

/**
 * Returns the routes that show the word to the user of `token`, or that bring it back into a document. The user of
 * `ownerToken` has the right to history, and proves that the search finds the word where it is.
 */
export async function routesThatReveal(site, ownerToken, token) {
  const [owner, user] = [userOf(site, ownerToken), userOf(site, token)];
  const { paths } = await (await owner("GET", "/openapi.json")).json();
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ method: method.toUpperCase(), path, operation })),
  );
  const shared = await prepare(owner, "wiki/memo");
  const isRevealed = async (ask, route) => {
    const { method, path, operation } = route;
    const name = isWrite(route) ? `wiki/memo-${crypto.randomUUID()}` : "wiki/memo";
    const values = isWrite(route) ? await prepare(owner, name) : shared;
    const shows = async (...request) => reveals(await (await ask(...request)).arrayBuffer());
    for (const search of searchesOf(operation, values, name))
      if (await shows(method, `${path.replace("{name}", name)}?${search}`, BODIES[`${method} ${path}`])) return true;
    return isWrite(route) && ((await shows("GET", `/documents/${name}`)) || shows("GET", `/documents/${name}-copy`));
  };
  // Writes come last, because their documents contain the word for a moment, and a search may see that.
  const ordered = routes.toSorted((one, other) => Number(isWrite(one)) - Number(isWrite(other)));
  const found = [];
  for (const route of ordered) if (await isRevealed(user, route)) found.push(`${route.method} ${route.path}`);
  for (const known of ["GET /changes", "GET /past/{name}", "GET /authors/{name}", "POST /revert/{name}"]) {
    const route = routes.find(({ method, path }) => `${method} ${path}` === known);
    expect(await isRevealed(owner, route), known).toBe(true);
  }
  return found;
}
