/** The route table and router of the HTTP API. Add new routes here. */
import { z } from "zod";
import { consoleRoutes } from "./console-routes.ts";
import { describeRoutes } from "./openapi.ts";
import { jsonReply } from "./error-reply.ts";
import { hostRoute } from "./route.ts";
import type { Reply } from "./reply.ts";
import type { Route } from "./route.ts";
import { contentRoutes } from "./routes/content.ts";
import { documentRoutes } from "./routes/documents.ts";
import { memberRoutes } from "./routes/members.ts";
import { collectionRoutes } from "./routes/collections.ts";
import { conflictRoutes } from "./routes/conflicts.ts";
import { exportKeyRoutes } from "./routes/export-keys.ts";
import { fileRoutes } from "./routes/files.ts";
import { uploadRoutes } from "./routes/uploads.ts";
import { authorRoutes } from "./routes/authors.ts";
import { versionRoutes } from "./routes/versions.ts";
import { historyRoutes } from "./routes/history.ts";
import { copyRoutes } from "./routes/copy.ts";
import { lineageRoutes } from "./routes/lineage.ts";
import { importRoutes } from "./routes/import.ts";
import { recordRoutes } from "./routes/records.ts";
import { revokeRoutes } from "./routes/revoke.ts";
import { rowRoutes } from "./routes/rows.ts";
import { searchRoutes } from "./routes/search.ts";
import { streamRoutes } from "./routes/stream.ts";
import { topRoutes } from "./routes/top.ts";
import { listingRoutes } from "./routes/listing.ts";
import { readingRoutes } from "./routes/reading.ts";
import { maintenanceRoutes } from "./routes/maintenance.ts";

/** The API's description of itself; see `openapi.ts`. */
const aboutRoutes = {
  "GET /openapi.json": hostRoute({
    summary: "Get the OpenAPI description of this API",
    right: "observe",
    result: z.looseObject({ openapi: z.string() }),
    handle: ({ peer }): Reply => jsonReply(200, describeRoutes(ROUTES, peer.status().spaces !== undefined)),
  }),
};

/** Keyed by method and path. `{name}` matches the whole rest of the path, including slashes and dots. */
export const ROUTES = {
  ...readingRoutes,
  ...listingRoutes,
  ...collectionRoutes,
  ...recordRoutes,
  ...exportKeyRoutes,
  ...searchRoutes,
  ...documentRoutes,
  ...copyRoutes,
  ...lineageRoutes,
  ...importRoutes,
  ...contentRoutes,
  ...streamRoutes,
  ...historyRoutes,
  ...versionRoutes,
  ...conflictRoutes,
  ...fileRoutes,
  ...uploadRoutes,
  ...authorRoutes,
  ...revokeRoutes,
  ...rowRoutes,
  ...maintenanceRoutes,
  ...topRoutes,
  ...memberRoutes,
  ...consoleRoutes,
  ...aboutRoutes,
};

export type Routes = typeof ROUTES;

export interface Found {
  readonly route: Route | undefined;
  /** The document name, still percent-encoded. Undefined if the path has none. */
  readonly encodedName: string | undefined;
  /** The path's `Allow` header. */
  readonly allow: string;
}

/** The routes of one path. */
interface Methods {
  readonly routes: ReadonlyMap<string, Route>;
  readonly allow: string;
}

const fixed = new Map<string, Methods>();
/** Keyed by the part of the path before the name. */
const named = new Map<string, Methods>();
for (const [key, route] of Object.entries(ROUTES) as [string, Route][]) {
  const [method = "", path = ""] = key.split(" ");
  const prefix = path.endsWith("{name}") ? path.slice(0, -"{name}".length) : undefined;
  const table = prefix === undefined ? fixed : named;
  const routes = new Map(table.get(prefix ?? path)?.routes).set(method, route);
  table.set(prefix ?? path, { routes, allow: allowOf(routes) });
}

/**
 * Returns undefined for an unknown path. `path` must be raw: resolving its dot segments could select the wrong
 * document.
 */
export function findRoute(method: string, path: string): Found | undefined {
  const routeIn = ({ routes }: Methods): Route | undefined =>
    routes.get(method) ?? (method === "HEAD" ? routes.get("GET") : undefined);
  const methods = fixed.get(path);
  if (methods !== undefined) return { route: routeIn(methods), encodedName: undefined, allow: methods.allow };
  const end = path.indexOf("/", 1) + 1;
  const group = named.get(path.slice(0, end));
  if (group !== undefined) return { route: routeIn(group), encodedName: path.slice(end), allow: group.allow };
  // Routes without a document name also match with a trailing slash.
  return path.length > 1 && path.endsWith("/") ? findRoute(method, path.slice(0, -1)) : undefined;
}

function allowOf(routes: Methods["routes"]): string {
  return [...routes.keys(), "OPTIONS"].map((method) => (method === "GET" ? "GET, HEAD" : method)).join(", ");
}
