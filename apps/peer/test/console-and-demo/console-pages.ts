/** Peers and browser pages for the tests of the console. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { Workbench } from "../helpers/command.ts";

export const soon = (look) => expect.poll(look, { interval: 50 });
export let bench;
let browser;

/** Starts a browser for the calling test file, and stops it and the file's peers afterwards. */
export function useConsole() {
  beforeAll(async () => {
    bench = new Workbench();
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    await bench.clean();
  });
}

export async function serve(name, ...more) {
  const data = join(bench.folder, name);
  const admin = more.includes("--admin") ? [] : ["--admin", "127.0.0.1:0"];
  const process = await bench.start([
    "serve",
    "--data",
    data,
    "--listen",
    "127.0.0.1:0",
    "--cluster",
    "test",
    ...admin,
    ...more,
  ]);
  return { ...process.announced, process, data, token: readFileSync(join(data, "admin.token"), "utf8").trim() };
}

export async function send(peer, method, query, body, type = "text/plain") {
  const headers = { authorization: `Bearer ${peer.token}`, "content-type": type };
  const response = await fetch(`${peer.admin}/documents/?${new URLSearchParams(query)}`, { method, headers, body });
  expect(response.status, await response.text()).toBe(200);
}

export function write(peer, name, text, root = "text") {
  return send(peer, "PUT", { name, root, overwrite: true }, text);
}

/** Opens a page. The test fails if the page throws, breaks its security policy or sends a write without `writes`. */
export async function open(url, { writes, ...options } = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  context.setDefaultTimeout(0);
  const page = await context.newPage();
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("console", (line) => /Content.Security.Policy|Trusted/.test(line.text()) && faults.push(line.text()));
  page.on("request", (sent) => {
    if (sent.method() !== "GET" && !/\/(query|links\/probe|console\/token)(\?|$)/.test(sent.url()))
      (writes ?? faults).push([sent.method(), sent.postDataJSON()]);
  });
  onTestFinished(async () => {
    await context.close();
    expect(faults).toEqual([]);
  });
  await page.goto(url);
  return page;
}

export function openDocument(peer, name, options) {
  return open(`${peer.admin}/console/#${new URLSearchParams({ view: "documents", name })}`, options);
}

export const expectText = (page, selector, text) =>
  soon(() => page.locator(selector).first().innerText()).toContain(text);
