/** The examples of the guides to offline work and to the till, in Chromium. Only the peer's address differs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { Wire, storedText } from "./clients.ts";
import { authorize, put, stored } from "./collection/collections.ts";
import { bundle, serve } from "./site.ts";

let browser;
beforeAll(async () => void (browser = await launchBrowser()));
afterAll(() => browser?.close());

/** The first example that follows a text. */
function example(guide, after) {
  const text = readFileSync(join(import.meta.dirname, "../../../docs/guides", guide), "utf8");
  return /^```\w+.*\n([^]*?)^```/m.exec(text.slice(text.indexOf(after)))[1];
}

async function newProfile(options = {}) {
  const profile = await browser.newContext(options);
  profile.setDefaultTimeout(0);
  onTestFinished(() => profile.close());
  return profile;
}

async function visit(profile, url) {
  const page = await profile.newPage();
  await page.goto(url);
  return page;
}

const SERVICE_WORKER = example("offline.md", "## Load the page");
const REGISTER = `navigator.serviceWorker.register("/sw.js").then(() => navigator.serviceWorker.ready)
  .then((ready) => void (window.registration = ready))`;

const pageFor = (peer) => `
  import { collection } from "@yarrow/client/collection";
  import { addFile, uploads } from "@yarrow/client/files";
  const user = { id: "ann" };
  const badge = {};
  ${example("offline.md", "# Work offline").replace("wss://sync.example", peer.url)}
  ${example("recipes-access.md", "## Log out when an account has ended")}
  ${example("recipes-access.md", "When the user leaves the page")}
  const orders = collection(client, "orders/");
  Object.assign(window, { client, box, orders, note: client.open("note"), addFile, files: uploads(client) });`;

it("[WEB123] the service worker starts the page while requests hang, and updates it for the next visit", async () => {
  const paths = { "/sw.js": SERVICE_WORKER, "/page.js": "release = 1" };
  const wire = await Wire.to({ url: await serve(paths) });
  const page = await visit(await newProfile(), wire.url.replace("ws", "http"));
  const releaseAfterReload = () => page.reload().then(() => page.evaluate("release"));
  await page.evaluate(REGISTER);
  paths["/page.js"] = "release = 2";
  expect(await releaseAfterReload()).toBe(1);
  await expect.poll(releaseAfterReload).toBe(2);
  wire.mode = "frozen";
  expect(await releaseAfterReload()).toBe(2);
});

it("[WEB123] a page logs out when its server says that the account has ended, and for no other failure", async () => {
  const peer = await startPeer({ authorize: () => false });
  let answer = [200, "ann"];
  let asked = 0;
  const token = (response) => (asked++, response.writeHead(answer[0]).end(answer[1]));
  const page = await visit(await newProfile(), await serve({ "/page.js": bundle(pageFor(peer)), "/api/token": token }));
  await page.evaluate(`orders.patch("orders/1", { price: 3 })`);
  await expect.poll(() => page.evaluate("note.state.connection")).toBe("refused");
  for (answer of [
    [401, ""],
    [410, "<html>Gone"],
    [403, '{ "ended": "ben" }'],
  ]) {
    const before = asked;
    await expect.poll(() => page.evaluate("note.reconnect()").then(() => asked)).toBeGreaterThan(before + 2);
    expect(await page.evaluate("box.state.items.length")).toBe(1);
  }
  answer = [403, '{ "ended": "ann" }'];
  await page.evaluate(`new Promise((resolve) => (client.on("logout", resolve), note.reconnect()))`);
  expect(await page.evaluate("indexedDB.databases()")).toEqual([]);
});

/** The till at an address that is no secure context. The web server is also the proxy that leads there. */
async function openTill() {
  const { default: validate } = await import(`data:text/javascript,${encodeURIComponent(example("shop.md", "## 2."))}`);
  const cashier = ({ token }) => ({ user: token, access: "write" });
  const peer = await startPeer({ validate, authorize: cashier, allowOrigins: ["http://shop.test"] });
  await put(peer, "orders/1", { article: "Cake", price: 20, status: "open" });
  const wire = await Wire.to(peer);
  const script = bundle(example("shop.md", "Save this as `till.js`").replace("ws://127.0.0.1:4322", wire.url));
  const server = await serve({ "/": example("shop.md", "## 4."), "/till.js": script });
  const till = await visit(await newProfile({ proxy: { server, bypass: "127.0.0.1" } }), "http://shop.test/#ann");
  expect(await till.evaluate("isSecureContext")).toBe(false);
  const row = (article) => till.locator("li", { hasText: article });
  const order = async (article, price) => {
    await till.getByPlaceholder("Article").fill(article);
    await till.getByPlaceholder("Price").fill(price);
    await till.keyboard.press("Enter");
    await row(article).waitFor();
  };
  const pay = async (article) => {
    await row(article).getByText("Pay").click();
    await row(article).waitFor({ state: "detached" });
  };
  const savedOrders = async () => {
    await expect.poll(() => till.innerText("#status")).toBe("Saved (connected)");
    return (await Array.fromAsync(peer.records({ prefix: "orders/" }))).map(({ value }) => value);
  };
  await row("Cake").waitFor();
  return { peer, wire, till, row, order, pay, savedOrders };
}

it("[WEB123] the till sells on plain HTTP, also an order that another till has marked as paid", async () => {
  const { peer, wire, order, pay, savedOrders } = await openTill();
  wire.cut();
  await put(peer, "orders/1", { status: "paid" });
  await pay("Cake");
  await order("Tea", "3");
  wire.mode = "up";
  expect(await savedOrders()).toContainEqual({ article: "Tea", price: 3, status: "open" });
});

it("[WEB123] the till shows a sale that was paid offline and then refused, until its price is corrected", async () => {
  const { wire, till, row, order, pay, savedOrders } = await openTill();
  wire.cut();
  await order("Tea", "0");
  await pay("Tea");
  wire.mode = "up";
  await expect.poll(() => row("Tea").innerText()).toContain("The price must be above zero");
  till.once("dialog", (dialog) => void dialog.accept("3"));
  await row("Tea").getByText("Change price").click();
  expect(await savedOrders()).toContainEqual({ article: "Tea", price: 3, status: "paid" });
  await row("Tea").waitFor({ state: "detached" });
});

it("[WEB123] the service worker sends the outbox after the page has closed, despite a refused item", async () => {
  const peer = await startPeer({ authorize, validate: { "orders/0": () => "refused" } });
  const wire = await Wire.to(peer);
  const worker = `${SERVICE_WORKER}
    ${example("recipes-access.md", "## Send from a service worker").replace("wss://sync.example", wire.url)}
    const fetchToken = async (user) => user;`;
  const token = (response) => response.end("ann");
  const origin = await serve({ "/page.js": bundle(pageFor(wire)), "/sw.js": bundle(worker), "/api/token": token });
  const profile = await newProfile();
  const page = await visit(profile, origin);
  await page.evaluate(REGISTER);
  await expect.poll(() => page.evaluate("orders.state.loaded && note.state.loaded")).toBe(true);
  wire.cut();
  await page.evaluate(`note.doc.getText("body").insert(0, "typed")`);
  for (const name of ["orders/0", "orders/1"]) await page.evaluate(`orders.patch("${name}", { price: 3 })`);
  const id = await page.evaluate(`addFile(client, "orders/1", new Blob(["photo"]))`);
  await expect.poll(() => page.evaluate("files.state.pending[0].stored")).toBe(true);
  // A headless browser hides no page, and a private profile schedules no sync, so the test passes the tag on.
  const tag = await page.evaluate(`new Promise((resolve) => {
    registration.sync.register = resolve;
    document.dispatchEvent(new Event("visibilitychange"));
  })`);
  const devTools = await profile.newCDPSession(await profile.newPage());
  await page.close();
  wire.mode = "up";

  const registered = new Promise((resolve) =>
    devTools.on("ServiceWorker.workerRegistrationUpdated", ({ registrations: [first] }) => first && resolve(first)),
  );
  await devTools.send("ServiceWorker.enable");
  const { registrationId } = await registered;
  await devTools.send("ServiceWorker.dispatchSyncEvent", { origin, registrationId, tag, lastChance: false });
  await expect.poll(() => idsOf(peer, "orders/1").catch(String)).toEqual([id]);
  await expect.poll(() => storedText(peer)).toBe("typed");
  expect(await stored(peer, "orders/1")).toEqual({ price: 3 });
});
