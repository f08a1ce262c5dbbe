/**
 * Serves the console's static files and its token exchange under `/console/` on the admin address. The files contain no
 * data, so they need no token. The page reads everything through the HTTP API.
 */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { authorOf, bearerOf } from "./console-access.ts";
import type { ConsoleAccess } from "./console-access.ts";
import { HttpError } from "./error-reply.ts";
import type { HttpRequest } from "./guard.ts";
import { READ_METHODS } from "./http.ts";
import { Reply } from "./reply.ts";

export const CONSOLE_PATH = "/console/";

/** The page may load and contact only its own origin, may not be framed, and cannot parse a string as markup. */
const POLICY = [
  "default-src 'none'",
  ...["script", "style", "font", "img", "connect"].map((kind) => `${kind}-src 'self'`),
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join("; ");

const HEADERS = {
  "content-security-policy": POLICY,
  "x-frame-options": "DENY",
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
};

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
  ".woff2": "font/woff2",
};

/** The only names besides the page itself. They contain a content hash, and cannot leave the folder. */
const ASSET = /^assets\/[\w-]+\.(?:js|css|svg|woff2)$/;

export function isConsolePath(path: string): boolean {
  return `${path}/`.startsWith(CONSOLE_PATH);
}

/** Throws an `HttpError` for a request that it cannot serve. */
export async function serveConsole(request: HttpRequest, access: ConsoleAccess): Promise<Reply> {
  const { method, path } = request;
  const name = path.slice(CONSOLE_PATH.length);
  const allow = name === "token" ? "POST, OPTIONS" : READ_METHODS;
  if (method === "OPTIONS") return new Reply(204, { allow });
  if (!allow.split(", ").includes(method))
    throw new HttpError(405, `method not allowed; use one of ${allow}`, { allow });
  if (name === "token") return exchangeToken(request, access);
  // The page's URLs are relative, so they need the trailing slash.
  if (!path.startsWith(CONSOLE_PATH)) return new Reply(308, { location: "console/" });
  const isAsset = ASSET.test(name);
  const file = join(findFolder(), isAsset ? name : "index.html");
  if ((!isAsset && name !== "") || !existsSync(file))
    throw new HttpError(404, `not found: ${path}; the console is at ${CONSOLE_PATH}`);
  const caching = isAsset ? "max-age=31536000, immutable" : "no-store";
  const type = MEDIA_TYPES[extname(file)] ?? "application/octet-stream";
  return new Reply(200, { ...HEADERS, "content-type": type, "cache-control": caching }, await readFile(file));
}

function exchangeToken(request: HttpRequest, access: ConsoleAccess): Reply {
  const token = access.exchange(bearerOf(request));
  if (token === undefined) {
    const hint = "Run `yarrow console` to get a new link.";
    throw new HttpError(
      401,
      "this is neither the admin token nor an unused code",
      { "www-authenticate": "Bearer" },
      hint,
    );
  }
  const headers = { "content-type": "application/json", "cache-control": "no-store" };
  return new Reply(200, headers, `${JSON.stringify({ token, author: authorOf(token) })}\n`);
}

/** Locates the built page from the command's bundle, from the installed library, or from the library in a checkout. */
function findFolder(): string {
  // CommonJS bundles have no `import.meta.url`.
  const own = (import.meta.url as string | undefined) ?? "file:///bundle.cjs";
  const parents = /\/http\/console-page\.[jt]s$/.test(own) ? ["../../..", "../../../../apps"] : ["../.."];
  const folders = parents.map((parent) => fileURLToPath(new URL(`${parent}/console/dist`, own)));
  const found = folders.find((folder) => existsSync(join(folder, "index.html")));
  if (found !== undefined) return found;
  const hint = "In a checkout, run `npm run build`. In an application, exclude @yarrow/core from the bundle.";
  throw new HttpError(404, "the console's files are missing from this installation", {}, hint);
}
