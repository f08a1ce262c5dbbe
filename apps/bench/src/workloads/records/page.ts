/** Shows the benchmark's page in Chromium. The profile is on disk, because a private window keeps IndexedDB in memory. */
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import type { BrowserContext, Page } from "playwright-core";
import { peakResidentMB } from "../../measuring/resident-memory.ts";

interface Visit {
  /** From the start of the navigation until the table was painted. */
  readonly ms: number;
  /** The peak resident memory of the tab's process. */
  readonly memoryMB: number;
}

export interface Device extends AsyncDisposable {
  /** Starts the browser, and opens the page until it shows `expected`. */
  visit(settings: object, expected: { records: number; changed: number; isSynced: boolean }): Promise<Visit>;
  /** Starts the browser, and opens the page for as long as `use` runs. */
  open<Result>(use: (page: Page, browser: BrowserContext) => Promise<Result>): Promise<Result>;
}

/** The helpers of the browser tests, which are not part of this package's build. */
interface TestHelpers {
  readonly findBrowser: (env: NodeJS.ProcessEnv) => Promise<{ executablePath: string; env: Record<string, string> }>;
  readonly bundleClient: (external: RegExp[], entry: string) => Promise<string>;
}

const VISIT_TIMEOUT_MS = 600_000;

export function pageFile(name: string): string {
  return fileURLToPath(new URL(`../../../pages/${name}`, import.meta.url));
}

export function bundlePage(name: string): Promise<string> {
  return bundleFile(pageFile(name));
}

export async function bundleFile(path: string): Promise<string> {
  return (await helpersOf("packages/client/test/bundle.ts")).bundleClient([], path);
}

export async function startDevice(profile: string, script: string): Promise<Device> {
  const html = await readFile(pageFile("records.html"), "utf8");
  const site = createServer(({ url }, response) => {
    const [type, body] = url === "/page.js" ? ["text/javascript", script] : ["text/html", url === "/" ? html : ""];
    response.setHeader("content-type", `${type}; charset=utf-8`).end(body);
  });
  await once(site.listen(0, "127.0.0.1"), "listening");
  const { executablePath, env } = await (await helpersOf("packages/browsers/src/chromium.ts")).findBrowser(process.env);
  const launch = { executablePath, env: { ...process.env, ...env }, args: ["--disable-gpu"] };
  return {
    visit: async (settings, expected) => {
      await using browser = await chromium.launchPersistentContext(profile, launch);
      const page = browser.pages()[0]!;
      const { port } = site.address() as AddressInfo;
      // The start of the browser's own processes is not measured.
      await page.goto(`http://127.0.0.1:${port}/empty`);
      await page.goto(`http://127.0.0.1:${port}/#${encodeURIComponent(JSON.stringify(settings))}`);
      const tests = Object.entries(expected).map(([key, value]) => `window.shown?.${key} === ${value}`);
      const waiting = { polling: 50, timeout: VISIT_TIMEOUT_MS };
      const atMs = await page.waitForFunction(`${tests.join(" && ")} && window.shown.atMs`, undefined, waiting);
      return { ms: Number(await atMs.jsonValue()), memoryMB: await peakOfTabs(browser) };
    },
    open: async (use) => {
      await using browser = await chromium.launchPersistentContext(profile, launch);
      const page = browser.pages()[0]!;
      await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/#0`);
      return await use(page, browser);
    },
    [Symbol.asyncDispose]: () => site[Symbol.asyncDispose](),
  };
}

async function peakOfTabs(browser: BrowserContext): Promise<number> {
  const session = await browser.browser()!.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const peaks = processInfo.filter(({ type }) => type === "renderer").map(({ id }) => peakResidentMB(id));
  return Math.max(...peaks.filter(Number.isFinite));
}

async function helpersOf(path: string): Promise<TestHelpers> {
  return (await import(new URL(`../../../../../${path}`, import.meta.url).href)) as TestHelpers;
}
