/** The client in real browsers, bundled by Vite, with IndexedDB, tabs, and peers that are killed or frozen. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { FIREFOX, launchFirefox } from "@yarrow/browsers/firefox";
import type { Browser as Firefox, Profile, Tab } from "@yarrow/browsers/firefox";
import { sweep } from "@yarrow/testing/rounds";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import type { Client, ClientDocument, ClientOptions, DocumentList } from "../src/index.ts";
import { HELD_POLLS_MAX, HIDDEN_HELD_POLLS_MAX } from "../src/wire/limits.ts";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { bundleClient } from "./bundle.ts";
import { TRANSPORTS, Wire, openConnected, storedText, textOf } from "./clients.ts";

/** Globals of the page. */
declare const client: Client;
declare const note: ClientDocument;
declare const list: DocumentList;
declare const errors: string[];

const PAGE = `<!doctype html><input><script type="module">
  import { connect } from "/client.js";
  window.errors = [];
  onerror = onunhandledrejection = (error) => void errors.push(String(error.reason ?? error));
  window.client = connect(JSON.parse(decodeURIComponent(location.search.slice(1))));
  window.note = client.open("note");
  const text = note.doc.getText("body");
  document.querySelector("input").oninput = ({ data }) => text.insert(text.length, data);
</script>`;

const BROWSERS = FIREFOX === undefined ? ["Chromium"] : ["Chromium", "Firefox"];

let chromium: Browser | undefined;
let firefox: Firefox | undefined;
let code: string;
const site = createServer(({ url }, response) => {
  const isScript = url === "/client.js";
  response.setHeader("content-type", isScript ? "text/javascript" : "text/html").end(isScript ? code : PAGE);
});
const origin = () => `http://127.0.0.1:${(site.address() as AddressInfo).port}`;

beforeAll(async () => {
  [code] = await Promise.all([bundleClient(), once(site.listen(0, "127.0.0.1"), "listening")]);
});
afterAll(async () => {
  await Promise.all([chromium?.close(), firefox?.close()]);
  site.close();
});

/** Each value with each browser. */
const inBrowsers = <Value>(values: readonly Value[]) =>
  BROWSERS.flatMap((browser) => values.map((value) => [value, browser] as const));

async function newProfile(): Promise<BrowserContext> {
  const profile = await (chromium ??= await launchBrowser()).newContext();
  // The test's own timeout applies.
  profile.setDefaultTimeout(0);
  onTestFinished(() => profile.close());
  return profile;
}

async function profileIn(browser: string): Promise<Profile> {
  if (browser === "Chromium") return newProfile();
  const profile = await (firefox ??= await launchFirefox()).newContext();
  onTestFinished(() => profile.close());
  return profile;
}

async function openTab<T extends Tab>(profile: { newPage(): Promise<T> }, options: ClientOptions): Promise<T> {
  const page = await profile.newPage();
  await page.goto(`${origin()}/?${encodeURIComponent(JSON.stringify(options))}`);
  return page;
}

const stateOf = (page: Tab) =>
  expect.poll(() => page.evaluate(() => ({ ...note.state, error: note.state.error?.code })));
const textIn = (page: Tab) => page.evaluate(() => note.doc.getText("body").toJSON());
const type = (page: Tab | Page, text: string) =>
  "locator" in page
    ? page.locator("input").pressSequentially(text)
    : page.evaluate(
        `[...${JSON.stringify(text)}].forEach((data) => document.querySelector("input").oninput({ data }))`,
      );

it.each(sweep([...inBrowsers(["SIGKILL"] as const), ["SIGSTOP", "Chromium"] as const]))(
  "[WEB5] saves on the other peer after %s (%s)",
  async (signal, browser) => {
    const other = await startPeer({ cluster: "test" });
    const program = [join(import.meta.dirname, "peer-child.ts"), temporaryFolder(), other.url!];
    const child = spawn(process.execPath, ["--conditions=yarrow-src", ...program], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const url = String(await once(child.stdout, "data")).trim();
    const page = await openTab(await profileIn(browser), { peers: [url, other.url!], offline: "ann" });
    await type(page, "before ");
    await stateOf(page).toMatchObject({ saved: true, peer: url });

    child.kill(signal);
    await type(page, "!");
    await page.evaluate(() => note.saved());

    expect(await storedText(other)).toBe("before !");
    await stateOf(page).toMatchObject({ saved: true, peer: other.url });
    child.kill("SIGCONT");
    if (signal === "SIGSTOP") await stateOf(page).toMatchObject({ saved: true, peer: url });
  },
);

it.each(inBrowsers(sweep(TRANSPORTS)))(
  "[WEB9] keeps offline edits of two tabs through a reload, saves them once over %s, and clears them at logout (%s)",
  async (transport, browser) => {
    const peer = await startPeer();
    const wire = await Wire.to(peer);
    wire.refusesUpgrades = transport === "http";
    const profile = await profileIn(browser);
    const options = { peers: [wire.url], offline: "ann" };
    const [first, second] = [await openTab(profile, options), await openTab(profile, options)];
    await type(first, "online,");
    await stateOf(first).toMatchObject({ saved: true });
    wire.cut();
    await type(first, "offline,");
    await expect.poll(() => textIn(second)).toBe("online,offline,");
    await type(second, "tab");
    await expect.poll(() => textIn(first)).toBe("online,offline,tab");
    await second.close();
    await first.reload();
    await stateOf(first).toMatchObject({ connection: "offline", loaded: true, saved: false, storage: "ready" });
    expect(await textIn(first)).toBe("online,offline,tab");
    wire.mode = "up";
    await stateOf(first).toMatchObject({ saved: true, transport });
    expect(await storedText(peer)).toBe("online,offline,tab");

    const third = await openTab(profile, options);
    await stateOf(third).toMatchObject({ storage: "ready" });
    await first.evaluate(() => client.logout());
    await stateOf(third).toMatchObject({ connection: "closed" });
    expect(await first.evaluate(() => indexedDB.databases())).toEqual([]);
    await type(third, "after");
    for (const page of [first, third]) expect(await page.evaluate(() => errors)).toEqual([]);
  },
);

it.each(TRANSPORTS)("[WEB26] a page that is unloaded leaves no cursor behind (%s)", async (transport) => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  wire.refusesUpgrades = transport === "http";
  const other = await openConnected({ peers: [peer.url!] });
  const { awareness } = other.provider;
  const users = () => [...awareness.getStates().values()].flatMap(({ user }) => user ?? []);
  const page = await openTab(await newProfile(), { peers: [wire.url] });
  await page.evaluate(() => note.provider.awareness.setLocalStateField("user", "before"));
  await expect.poll(users).toEqual(["before"]);
  await page.reload();
  await page.evaluate(() => note.provider.awareness.setLocalStateField("user", "after"));
  await expect.poll(users).toContain("after");
  expect(users()).toEqual(["after"]);
});

it("[WEB16] opens 1,000 documents over one WebSocket", async () => {
  const wire = await Wire.to(await startPeer());
  const page = await openTab(await newProfile(), { peers: [wire.url] });
  await stateOf(page).toMatchObject({ transport: "websocket" });
  const before = wire.connections;
  await page.evaluate(() => {
    const cards = Array.from({ length: 999 }, (_, index) => client.open(`card-${index}`));
    return Promise.all(cards.map(({ provider }) => new Promise((resolve) => provider.once("sync", resolve))));
  });
  expect(wire.connections).toBe(before);
});

it.each(sweep(["full", "cleared"]))("[WEB7] reports storage that is %s, and saves from memory", async (fault) => {
  const peer = await startPeer();
  const profile = await newProfile();
  const devTools = await profile.newCDPSession(await profile.newPage());
  if (fault === "full") await devTools.send("Storage.overrideQuotaForOrigin", { origin: origin(), quotaSize: 200_000 });
  const page = await openTab(profile, { peers: [peer.url!], offline: "ann" });
  await stateOf(page).toMatchObject({ connection: "connected", storage: "ready" });
  if (fault === "cleared")
    await devTools.send("Storage.clearDataForOrigin", { origin: origin(), storageTypes: "indexeddb" });
  await page.evaluate(() => {
    const noise = Array.from({ length: 50_000 }, () => Math.random()).join("");
    note.doc.getText("noise").insert(0, noise);
  });
  await stateOf(page).toMatchObject({ storage: "failed" });
  await type(page, "kept");
  await page.evaluate(() => note.saved());
  expect(await storedText(peer)).toBe("kept");
});

it("[WEB9] keeps a burst of offline edits that a reload follows immediately", async () => {
  const page = await openTab(await newProfile(), { peers: [], offline: "ann" });
  await stateOf(page).toMatchObject({ storage: "ready" });
  const reloaded = page.waitForEvent("load");
  await page.evaluate(() => {
    for (let count = 0; count < 30; count++) note.doc.getText("body").insert(0, "x");
    location.reload();
  });
  await reloaded;
  await stateOf(page).toMatchObject({ storage: "ready", saved: false });
  expect(await textIn(page)).toBe("x".repeat(30));
});

it.each(sweep(TRANSPORTS))(
  "[WEB20] [WEB23] a cookie from a listed origin follows a rename, and can be replaced (%s)",
  async (transport) => {
    let valid = "session=first";
    const authorize: Authorize = ({ request }) =>
      request.headers.cookie === valid ? { user: "ann", access: "write" } : undefined;
    const peer = await startPeer({ authorize, allowOrigins: [origin()] });
    const wire = await Wire.to(peer);
    wire.refusesUpgrades = transport === "http";
    const profile = await newProfile();
    await profile.addCookies([{ name: "session", value: "first", url: origin() }]);
    const page = await openTab(profile, { peers: [wire.url] });
    await type(page, "text");
    await page.evaluate(() => note.saved());
    // This document keeps the connection open.
    await page.evaluate(() => client.open("other").saved());
    await peer.rename("note", "new");
    await type(page, "!");
    await page.evaluate(() => note.saved());
    expect(await storedText(peer, "new")).toBe("text!");

    valid = "session=second";
    await profile.addCookies([{ name: "session", value: "second", url: origin() }]);
    const later = await page.evaluateHandle(() => client.open("later"));
    await expect.poll(() => later.evaluate(({ state }) => state.connection)).toBe("connected");
  },
);

async function profileWithoutStorage(browser: string): Promise<Profile> {
  if (browser === "Firefox") {
    const blocking = await launchFirefox({ "network.cookie.cookieBehavior": 2 });
    onTestFinished(() => blocking.close());
    return blocking.newContext();
  }
  // A test cannot change this setting of Chromium, so the page gets the errors that Firefox throws.
  const profile = await newProfile();
  await profile.addInitScript(`BroadcastChannel = indexedDB.open = indexedDB.databases = function () {
    throw new DOMException("blocked", "SecurityError");
  }`);
  return profile;
}

it.each(BROWSERS)("[WEB7] starts, saves and logs out where storage is blocked (%s)", async (name) => {
  const peer = await startPeer();
  const wire = await Wire.to(peer);
  wire.refusesUpgrades = true;
  const profile = await profileWithoutStorage(name);
  const page = await openTab(profile, { peers: [wire.url], offline: "ann" });
  await type(page, "kept");
  await stateOf(page).toMatchObject({ storage: "failed", saved: true });
  expect(await storedText(peer)).toBe("kept");
  await page.evaluate(() => client.logout());
  expect(await page.evaluate(() => errors)).toEqual([]);
});

it.each(BROWSERS)("[WEB40] tabs and lists leave connections free over HTTP/1.1, and all follow (%s)", async (name) => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  const wire = await Wire.to(peer);
  wire.refusesUpgrades = true;
  const profile = await profileIn(name);
  const heldPolls = "navigator.locks.query().then(({ held }) => held.length)";
  const first = await openTab(profile, { peers: [wire.url] });
  await first.evaluate("void (window.lists = Array.from({ length: 6 }, () => client.list()))");
  await expect.poll(() => first.evaluate(heldPolls)).toBe(name === "Firefox" ? HIDDEN_HELD_POLLS_MAX : HELD_POLLS_MAX);
  const second = await openTab(profile, { peers: [wire.url] });
  await expect.poll(() => wire.log.join("\n")).toMatch(/hold=0&receive=[1-9]/);
  await expect.poll(() => wire.log.join("\n")).toContain("waitMs=0&since=");

  await type(second, "a");
  await expect.poll(() => textIn(first)).toBe("a");
  textOf(await openConnected({ peers: [peer.url!] })).insert(0, "b");
  await expect.poll(async () => (await textIn(second)).length).toBe(2);
  await expect.poll(() => first.evaluate("lists.every(({ state }) => state.documents[0]?.changedAt)")).toBe(true);
});

it.each(BROWSERS)("[WEB41] a cookie from a listed origin serves lists and saved({ copies }) (%s)", async (name) => {
  const authorize: Authorize = ({ request }) =>
    request.headers.cookie === "session=ann" ? { user: "ann", access: "write" } : undefined;
  const peer = await startPeer({ cluster: "test", authorize, allowOrigins: [origin()] });
  await startPeer({ cluster: "test", peers: [peer.url!] });
  const page = await openTab(await profileIn(name), { peers: [peer.url!] });
  await page.evaluate("void (window.list = client.list())");
  await expect.poll(() => page.evaluate(() => list.state.error?.code)).toBe("denied");
  await page.evaluate('document.cookie = "session=ann", note.reconnect()');
  await type(page, "text");
  await expect.poll(() => page.evaluate(() => list.state.documents[0]?.changedAt)).toBeDefined();
  await stateOf(page).toMatchObject({ connection: "connected" });
  await page.evaluate(() => note.saved({ copies: 1, timeoutMs: 120_000 }));
});

it.each(sweep(["token", undefined]))("[WEB41] a page learns why a peer serves no list (token: %s)", async (token) => {
  const page = await openTab(await newProfile(), { peers: [(await startPeer()).url!], token });
  await page.evaluate("void (window.list = client.list())");
  await expect
    .poll(() => page.evaluate(() => [list.state.connection, list.state.error?.message]))
    .toEqual(["refused", expect.stringContaining("--auth")]);
});
