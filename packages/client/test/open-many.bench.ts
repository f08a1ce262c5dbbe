/**
 * Measures how long Chromium takes to open many documents at a 100 ms round trip, with the client and with stock
 * providers. Usage: node --conditions=yarrow-src packages/client/test/open-many.bench.ts [DOCUMENTS]
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launchBrowser } from "@yarrow/browsers/chromium";
import type * as library from "../src/index.ts";
import { createPeer } from "@yarrow/core";
import { bundleClient } from "./bundle.ts";

const ONE_WAY_MS = 50;
const ROUNDS = 3;
const SPEEDUP_MIN = 5;
/** Chromium allows no more WebSockets, so stock providers are left out above this. */
const SOCKETS_MAX = 255;

const count = Number(process.argv[2] ?? 150);
const folder = mkdtempSync(join(tmpdir(), "yarrow-open-many-"));
const authorize = () => ({ user: "ann", access: "write" as const });
const peer = await createPeer({ data: folder, listen: "127.0.0.1:0", authorize, userLimits: { sessions: 10_000 } });
await Promise.all(Array.from({ length: count }, (_, at) => peer.write(`card-${at}`, "A card", { format: "text" })));

let connections = 0;
const line = createServer({ noDelay: true }, (near) => {
  connections++;
  const far = connect({ port: Number(new URL(peer.url).port), host: "127.0.0.1", noDelay: true });
  for (const [from, to] of [
    [near, far],
    [far, near],
  ] as const) {
    from.on("data", (bytes) => setTimeout(() => to.write(bytes), ONE_WAY_MS)).on("error", () => {});
    from.on("close", () => setTimeout(() => to.end(), ONE_WAY_MS));
  }
});
const code = await bundleClient();
const site = createHttpServer(({ url }, response) => {
  response.setHeader("content-type", url === "/" ? "text/html" : "text/javascript").end(url === "/" ? "" : code);
});
const [lineAddress, siteAddress] = await Promise.all([listen(line), listen(site)]);
const browser = await launchBrowser();

const kinds = count > SOCKETS_MAX ? ["client"] : ["client", "stock"];
const runs: { kind: string; ms: number; connections: number; offline: number }[] = [];
for (let round = 0; round < ROUNDS; round++) {
  for (const kind of kinds) {
    const page = await browser.newPage();
    await page.goto(`http://${siteAddress}/`);
    connections = 0;
    const result = await page.evaluate(openAll, { kind, count, url: `ws://${lineAddress}`, script: "/client.js" });
    runs.push({ kind, ...result, connections });
    await page.close();
  }
}
await browser.close();
await peer.close();
line.close();
site.close();
rmSync(folder, { recursive: true });

console.table(runs);
const [client, stock] = kinds.map((kind) => {
  const times = runs.filter((run) => run.kind === kind).map(({ ms }) => ms);
  return times.toSorted((a, b) => a - b)[ROUNDS >> 1]!;
});
if (stock) console.log(`The client is ${(stock / client!).toFixed(1)} times as fast as stock providers (medians).`);
if ((stock && stock < SPEEDUP_MIN * client!) || runs.some(({ offline }) => offline > 0)) process.exitCode = 1;

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Runs in the page. */
async function openAll(asked: { kind: string; count: number; url: string; script: string }) {
  const { connect: createClient } = (await import(asked.script)) as typeof library;
  // The bundle does not export the stock classes, but a document is made of them.
  const sample = createClient({ peers: [] }).open("sample");
  const [Provider, Doc] = [sample.provider.constructor, sample.doc.constructor];
  const pageClient = createClient({ peers: [asked.url], token: "t" });
  const offline = new Set<string>();
  const began = performance.now();
  const providers = Array.from({ length: asked.count }, (_, at): typeof sample.provider => {
    const name = `card-${at}`;
    if (asked.kind === "stock") return Reflect.construct(Provider, [asked.url, name, Reflect.construct(Doc, [])]);
    const card = pageClient.open(name);
    card.subscribe(({ connection }) => connection === "offline" && offline.add(name));
    return card.provider;
  });
  await Promise.all(providers.map((provider) => new Promise((resolve) => provider.once("sync", resolve))));
  return { ms: Math.round(performance.now() - began), offline: offline.size };
}
