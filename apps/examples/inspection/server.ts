/** Runs a ship and its office in one process. Each site has a peer, and serves the page on a port of its own. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createPeer } from "@yarrow/core";
import type { AuthorizeAnswer, Peer, WriteRules } from "@yarrow/core";

const { values: options } = parseArgs({
  options: {
    host: { type: "string", default: "127.0.0.1" },
    port: { type: "string", default: "4340" },
    cert: { type: "string" },
    key: { type: "string" },
    data: { type: "string", default: join(import.meta.dirname, "data") },
    records: { type: "string", default: "200" },
  },
});
const tls = options.cert && { cert: readFileSync(options.cert), key: readFileSync(options.key ?? options.cert) };

const FILES = new Map([
  ["/", { file: "index.html", type: "text/html" }],
  ["/style.css", { file: "style.css", type: "text/css" }],
  ["/page.js", { file: "dist/page.js", type: "text/javascript" }],
  ["/service-worker.js", { file: "service-worker.js", type: "text/javascript" }],
]);

const codeFile = join(options.data, "code");
mkdirSync(options.data, { recursive: true });
// An interrupted first start can leave an empty file, and an empty code would admit everyone.
if (!statSync(codeFile, { throwIfNoEntry: false })?.size)
  writeFileSync(codeFile, randomBytes(12).toString("hex"), { mode: 0o600 });
const code = readFileSync(codeFile, "utf8");

/** The crew shares one access code. A real application would look up a session or verify a signed token here. */
function authorize({ token = "" }: { token?: string | undefined }): AuthorizeAnswer {
  const claims = new URLSearchParams(token);
  const user = claims.get("user");
  return user && claims.get("code") === code ? { user, access: "manage" } : undefined;
}

/** Both sites need the rule, because each checks only the writes that it receives from its own users. */
const validate: WriteRules = {
  "equipment/": ({ after }) => {
    const title: unknown = after?.["data"]?.title;
    const isValid = title === undefined || (typeof title === "string" && title.trim() !== "");
    return isValid ? undefined : "The title must not be blank.";
  },
};

function startPeer(name: string, peers: string[]): Promise<Peer> {
  const shared = { cluster: "inspection", listen: "127.0.0.1:0", discovery: false, authors: true, authorize, validate };
  return createPeer({ ...shared, name, data: join(options.data, name), peers });
}

const office = await startPeer("office", []);
const ship = await startPeer("ship", [office.url!]);

/** Reports the link between the sites. `DELETE` cuts it and `PUT` restores it, in place of a satellite outage. */
async function answerLink(site: Peer, request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
  const token = request.headers.authorization?.replace("Bearer ", "");
  if (!authorize({ token })) return void response.writeHead(401).end();
  if (request.method !== "GET") await ship.pauseLinks(request.method === "DELETE");
  const linked = site.status().links.some(({ state }) => state === "open");
  response.end(JSON.stringify({ site: site === ship ? "Ship" : "Office", linked }));
}

async function serve(site: Peer, port: number): Promise<string> {
  const server = tls ? https.createServer(tls) : http.createServer();
  server.on("upgrade", (request, socket, head) => site.handleUpgrade(request, socket, head));
  server.on("request", (request, response) => {
    // A browser gets the page at any address, so that a mistyped one does not show an error of the API.
    const isVisit = request.headers.accept?.startsWith("text/html");
    const page = FILES.get(isVisit ? "/" : request.url!.split("?")[0]!);
    if (page) response.setHeader("content-type", page.type).end(readFileSync(join(import.meta.dirname, page.file)));
    else if (request.url === "/link") answerLink(site, request, response).catch(() => response.destroy());
    else site.handleRequest(request, response);
  });
  await once(server.listen(port, options.host), "listening");
  return `${tls ? "https" : "http"}://${options.host}:${(server.address() as AddressInfo).port}/?code=${code}`;
}

const { alive, deleted } = office.status().documents;
if (alive + deleted === 0) {
  const kinds = ["Ballast pump", "Fire pump", "Air compressor", "Fuel separator", "Mooring winch"];
  const writes = Array.from({ length: Number(options.records) }, (_, index) => {
    const record = { title: `${kinds[index % kinds.length]}, deck ${1 + (index % 4)}` };
    return office.write(`equipment/E${String(index + 1).padStart(4, "0")}`, record, { format: "json", shared: true });
  });
  await Promise.all(writes);
}

for (const signal of ["SIGINT", "SIGTERM"])
  process.once(signal, () => void Promise.all([ship.close(), office.close()]).finally(() => process.exit()));

const port = Number(options.port);
console.log(`Ship:   ${await serve(ship, port)}\nOffice: ${await serve(office, port && port + 1)}`);
