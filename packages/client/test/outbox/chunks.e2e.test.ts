/** A page whose bundler has split off the code for records and files, in Chromium behind the guide's service worker. */
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { buildSync } from "esbuild";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { Wire, storedText } from "../clients.ts";
import { authorize, stored } from "../collection/collections.ts";
import { serve } from "../site.ts";

let browser;
beforeAll(async () => void (browser = await launchBrowser()));
afterAll(() => browser?.close());

const GUIDE = readFileSync(join(import.meta.dirname, "../../../../docs/guides/offline.md"), "utf8");
const SERVICE_WORKER = /^```js public\/sw\.js\n([^]*?)^```/m.exec(GUIDE)[1];

const pageFor = (peer) => `
  import { connect } from "@yarrow/client";
  import { outbox } from "@yarrow/client/outbox";
  const client = connect({ peers: ["${peer.url}"], token: "ann", offline: "ann" });
  async function inspect() {
    const { collection } = await import("@yarrow/client/collection");
    const { addFile, uploads } = await import("@yarrow/client/files");
    await collection(client, "jobs/").patch("jobs/1", { done: true });
    addFile(client, "jobs/1", new Blob(["photo"]));
    await new Promise((resolve) => uploads(client).subscribe(({ pending }) => pending[0]?.stored && resolve()));
  }
  Object.assign(window, { client, box: outbox(client), inspect });`;

/** The site has a line of its own, and the line to the peer is cut. */
async function startSite() {
  const peer = await startPeer({ authorize, query: false });
  const wire = await Wire.to(peer);
  wire.cut();
  const { outputFiles } = buildSync({
    stdin: { contents: pageFor(wire), resolveDir: join(import.meta.dirname, "../..") },
    bundle: true,
    splitting: true,
    format: "esm",
    outdir: "/",
    entryNames: "page",
    write: false,
    conditions: ["yarrow-src"],
  });
  const paths = Object.fromEntries(outputFiles.map(({ path, text }) => [`/${basename(path)}`, text]));
  const holding = (code) => Object.keys(paths).find((path) => paths[path].includes(code));
  const chunks = [holding("OutboxView = class"), holding("UploadQueue = class")];
  paths["/"] = '<!doctype html><script type="module" src="/page.js"></script>';
  paths["/sw.js"] = SERVICE_WORKER.replace(/\[.*\]/, JSON.stringify(Object.keys(paths)));
  const site = await Wire.to({ url: await serve(paths) });
  const profile = await browser.newContext();
  profile.setDefaultTimeout(0);
  onTestFinished(() => profile.close());
  const visit = async () => {
    const page = await profile.newPage();
    await page.goto(site.url.replace("ws", "http"));
    return page;
  };
  return { peer, wire, site, paths, chunks, visit };
}

const LISTED = "box.state.items.map(({ kind, name, error }) => [kind, name, error?.code].filter(Boolean).join(' '))";
const soon = (page, expression) => expect.poll(() => page.evaluate(expression));

it("[WEB703] a page loads the code for records and files only once another tab has some", async () => {
  const { site, chunks, visit } = await startSite();
  const page = await visit();
  await page.evaluate("box.saved()");
  expect(chunks).not.toContain(undefined);
  expect(chunks.filter((path) => site.log.includes(`GET ${path}`))).toEqual([]);
  await (await visit()).evaluate("inspect()");
  await soon(page, LISTED).toEqual(["record jobs/1", "file jobs/1"]);
});

it("[WEB703] behind the service worker, the outbox lists them without a network, and then sends them", async () => {
  const { peer, wire, site, visit } = await startSite();
  const page = await visit();
  await page.evaluate(
    `navigator.serviceWorker.register("/sw.js").then(() => navigator.serviceWorker.ready).then(inspect)`,
  );
  site.cut();
  await page.reload();
  await soon(page, LISTED).toEqual(["record jobs/1", "file jobs/1"]);
  wire.mode = "up";
  await page.evaluate("client.reconnect(), box.saved()");
  expect([await stored(peer, "jobs/1"), (await idsOf(peer, "jobs/1")).length]).toEqual([{ done: true }, 1]);
});

it("[WEB703] without that code, the outbox is not saved, and still sends documents", async () => {
  const { peer, wire, paths, chunks, visit } = await startSite();
  const page = await visit();
  await page.evaluate(`client.open("note").doc.getText("body").insert(0, "typed"), inspect()`);
  for (const path of chunks) delete paths[path];
  await page.reload();
  wire.mode = "up";
  await expect.poll(() => storedText(peer)).toBe("typed");
  await soon(page, `${LISTED}.sort()`).toEqual(["file storage", "record storage"]);
  expect(await page.evaluate("box.state")).toMatchObject({ loaded: true, saved: false });
  for (const call of ["box.saved()", "box.discard(box.state.items[0])"])
    expect(await page.evaluate(`${call}.catch(({ message }) => message)`)).toContain("cannot be loaded");
});
