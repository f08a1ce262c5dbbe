/** The search box of the built console, in a real browser, with the read-only token of a peer that has authentication. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { run, Workbench } from "../helpers/command.ts";

const MARKUP = `<img src=x onerror="document.title='run'">`;
const JSON_TYPE = "application/json";
const UPDATE_TYPE = "application/octet-stream";

const bench = new Workbench();
const soon = (look) => expect.poll(look, { interval: 50 });
let browser;
let peer;

beforeAll(async () => {
  const data = join(bench.folder, "peer");
  const key = await run(["auth", "new", "--out", join(bench.folder, "app.key"), "--json"]);
  const auth = ["--auth", JSON.parse(key.stdout).publicKey];
  const serve = ["serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", ...auth];
  const [launched, { announced }] = await Promise.all([launchBrowser(), bench.start(serve)]);
  browser = launched;
  peer = { admin: announced.admin, token: readFileSync(join(data, "admin.token"), "utf8").trim() };
  await putMarkdown("all/fees", "Pay the **annual** fee to R&D, see [the terms](https://example.com/terms?lang=de).");
  await putMarkdown("all/Größe-2027", `Ein Café in der Straße. Don’t wait. 予算案 ${MARKUP.replace("<", "\\<")}`);
  await putMarkdown("all/long", `${"ßße\u0301 ".repeat(10_000)}the Zebra sleeps ${"more ".repeat(1_000)}`);
  await putRecords({
    "all/customer-17": { surname: "Müller", Straßenname: "Łąkowa", total: 59.5, paid: true },
    "all/visit": { page: "https://example.com/shop?ref=abc", note: "a<b, 100% of x_y", items: [{ sku: 7_701 }] },
    "all/campaign": { ref: "other", note: "fee for the annual party" },
  });
});
afterAll(async () => {
  await browser?.close();
  await bench.clean();
});

async function send(method, path, query, body, type) {
  const headers = { authorization: `Bearer ${peer.token}`, ...(type && { "content-type": type }) };
  const response = await fetch(`${peer.admin}/${path}?${new URLSearchParams(query)}`, { method, headers, body });
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return JSON.parse(text);
}

function putMarkdown(name, markdown) {
  return send("PUT", "documents/", { name, root: "default" }, markdown, "text/markdown");
}

function putRecords(values) {
  const records = Object.entries(values).map(([name, value]) => ({ name, value }));
  return send("POST", "records", {}, JSON.stringify({ records }), JSON_TYPE);
}

/** The history has one state for each millisecond, so this lets the one of the last write pass. */
async function afterLastWrite() {
  const nowMs = Date.now();
  await soon(() => Date.now()).toBeGreaterThan(nowMs);
}

async function open(view) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 } });
  context.setDefaultTimeout(0);
  const page = await context.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  onTestFinished(async () => {
    await context.close();
    expect(errors).toEqual([]);
  });
  await page.goto(`${peer.admin}/console/#${new URLSearchParams({ view: "documents", ...view })}`);
  return page;
}

async function signIn(page) {
  await page.fill("#admin-token", peer.token);
  await page.keyboard.press("Enter");
  await page.waitForSelector("#results tbody a");
}

async function openFolder(folder) {
  const page = await open({ folder });
  await signIn(page);
  return page;
}

function loaded(page) {
  return page.waitForSelector('#results[aria-busy="false"]');
}

async function namesOf(page) {
  await loaded(page);
  return page.locator("#results tbody bdi").allInnerTexts();
}

async function search(page, text) {
  await page.fill("#search-text", text);
  await page.keyboard.press("Enter");
  return namesOf(page);
}

test("[CON1756] finds a number as the page shows it, by a part of that, and in another notation", async () => {
  const values = { a: 10.00005, b: 0.00005, c: -1.5e-7, d: 1 / 3, e: 1e20, f: 1e21 };
  await putRecords(Object.fromEntries(Object.entries(values).map(([id, gap]) => [`gaps/${id}`, { gap: [gap] }])));
  const page = await openFolder("gaps/");
  for (const [text, names] of [
    ["0.00005", ["b", "a"]],
    ["gap: 0.000050", ["b", "a"]],
    ["5e-5", ["b", "a"]],
    ["00005", ["a", "b"]],
    ["-1.5e-7", ["c"]],
    ["-0.00000015", ["c"]],
    ["0.3333333333333333", ["d"]],
    ["100000000000000000000", ["e"]],
    ["1e21", ["f"]],
    ["e-05", []],
  ])
    expect(await search(page, text), text).toEqual(names);
});

test("[CON780] finds words in names, keys, values and rich text, whatever their case and accents", async () => {
  const page = await openFolder("all/");
  for (const [text, names] of [
    ["R&D", ["fees"]],
    ['"annual fee"', ["fees"]],
    ["“annual fee”", ["fees"]],
    ["annual fee", ["fees", "campaign"]],
    ["Müller, (Łąkowa)?", ["customer-17"]],
    ['"Müller,"', []],
    ["example.com/terms", ["fees"]],
    ["muller", ["customer-17"]],
    ["MU\u0308LLER lakowa", ["customer-17"]],
    ["surname", ["customer-17"]],
    ["strassenn", ["customer-17"]],
    ["tomer-1", ["customer-17"]],
    ["59.50", ["customer-17"]],
    ["paid: true", ["customer-17"]],
    ["sku 7701", ["visit"]],
    ["grosse", ["Größe-2027"]],
    ["CAFE don't", ["Größe-2027"]],
    ["算案", ["Größe-2027"]],
    ["100% x_y", ["visit"]],
    ["muller annual", []],
  ])
    expect(await search(page, text), text).toEqual(names);
});

test("[CON780] does not find the markup of rich text, the syntax of JSON, or wildcards", async () => {
  const page = await openFolder("all/");
  for (const text of ["paragraph", "bold", "amp;", "href", "default", "data", "[", "m_ller", "m*r", "') OR 1 --"]) {
    expect(await search(page, text), text).toEqual([]);
    expect(await page.innerText("#results-message"), text).toContain("No document matches");
  }
});

test("[CON780] [CON2] finds nothing until the user has signed in", async () => {
  const page = await open({ folder: "all/", search: "muller", deleted: "true" });
  await page.waitForSelector("#sign-in");
  expect(await page.content()).not.toContain("customer-17");
  await signIn(page);
  expect(await namesOf(page)).toEqual(["customer-17"]);
});

test("[CON781] searches a text with a comparison as text, unless it is a filter that finds records", async () => {
  const page = await openFolder("all/");
  for (const [text, names] of [
    ["total > 50", ["customer-17"]],
    ["https://example.com/shop?ref=abc", ["visit"]],
    ["terms?lang=de", ["fees"]],
    ["ref=other", ["campaign"]],
    ["ref=abc", ["visit"]],
    ["a<b", ["visit"]],
    ["totl > 50", []],
  ])
    expect(await search(page, text), text).toEqual(names);
  expect(await page.innerText("#results-message")).toContain("No record here has the field “totl”");
  await putRecords({ "all/typo": { totl: 51 } });
  await soon(() => namesOf(page)).toEqual(["typo"]);
  expect(await page.innerText("#results-message")).toBe("");
});

test("[CON782] [CON6] marks what it has found, as text", async () => {
  const page = await openFolder("all/");
  for (const [text, marks, shown] of [
    ["muller", ["Müller"], "Łąkowa"],
    ['"annual fee"', ["annual fee"], "Pay the annual fee to R&D"],
    ["zebra", ["Zebra"], "the Zebra sleeps"],
    ["<img src=x", ["<img", "src=x"], MARKUP],
  ]) {
    await search(page, text);
    expect(await page.locator("#results mark").allInnerTexts(), text).toEqual(marks);
    expect(await page.innerText("#results tbody"), text).toContain(shown);
  }
  expect(await page.locator("img").count()).toBe(0);
});

test("[CON783] finds deleted documents by name and last content on request, but not erased content", async () => {
  const offline = new Y.Doc();
  offline.getText("text").insert(0, "a walrus in the attic");
  await send("POST", "documents/", { name: "bin/note" }, Y.encodeStateAsUpdate(offline), UPDATE_TYPE);
  await putMarkdown("bin/minutes", "The **Wälrus** has left");
  await putRecords({ "bin/kept": { pet: "walrus" }, "bin/old": { pet: "walrus" }, "bin/secret": { pet: "walrus" } });
  await afterLastWrite();
  for (const name of ["bin/note", "bin/minutes", "bin/old"]) await send("DELETE", "documents/", { name });
  await send("POST", "erase/", { name: "bin/secret" });
  const page = await openFolder("bin/");
  const sorted = async (text) => (await search(page, text)).sort();
  expect(await sorted("walrus")).toEqual(["kept"]);
  expect(await sorted('"walrus has"')).toEqual([]);
  await page.click("text=Search deleted documents too");
  await soon(() => namesOf(page)).toEqual(["minutes"]);
  expect(await page.innerText("#results tbody")).toContain("Deleted");
  expect(await sorted("walrus")).toEqual(["kept", "minutes", "note", "old"]);
  expect(await sorted("inute")).toEqual(["minutes"]);
  expect(await sorted("bold")).toEqual([]);
});

test("[CON783] pages through deleted and live documents, each once", async () => {
  const names = Array.from({ length: 110 }, (_, index) => `n${100 + index}`);
  await putRecords(Object.fromEntries(names.map((name) => [`many/${name}`, { kind: "otter" }])));
  await afterLastWrite();
  await Promise.all(names.slice(50).map((name) => send("DELETE", "documents/", { name: `many/${name}` })));
  const page = await openFolder("many/");
  await page.check("#search-deleted");
  const found = await search(page, "otter");
  for (const range of ["51–100 of 110", "101–110 of 110"]) {
    await page.click("#page-next");
    await soon(() => page.innerText("#results-note")).toBe(range);
    found.push(...(await namesOf(page)));
  }
  expect(found.sort()).toEqual(names);
});
