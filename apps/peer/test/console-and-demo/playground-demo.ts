/** A demo cluster and a browser for the tests of the playground, and ways to wait for what the page shows. */
import assert from "node:assert/strict";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { launchBrowser } from "@yarrow/browsers/chromium";
import { run, Workbench } from "../helpers/command.ts";
import type { Running } from "../helpers/command.ts";
import { Tab } from "./playground-tab.ts";

export const PEERS = ["A", "B", "C"];

/** To look costs the browser and all peers some work, which they need to get there. */
export const expectSoon = <T>(look: () => T): ReturnType<typeof expect.poll<T>> => expect.poll(look, { interval: 50 });

interface DemoReady {
  readonly playground: string;
  readonly peers: readonly { name: string; url: string; admin: string; pid: number; data: string }[];
}

export let bench: Workbench;
const demos: { process: Running; ready: DemoReady }[] = [];
const tabs: Tab[] = [];
let browser: Browser;
export let demo: DemoReady;

/** Starts a browser and a demo for the calling test file, and stops them after it. */
export function usePlayground(): void {
  beforeAll(async () => {
    bench = new Workbench();
    demos.length = 0;
    [browser, demo] = await Promise.all([launchBrowser(), startDemo("shared")]);
  });
  afterEach(async () => {
    const errors = tabs.flatMap((tab) => tab.errors);
    await Promise.all(tabs.splice(0).map((tab) => tab.close()));
    // A test that failed while a peer was cut off must not fail the next one.
    for (const peer of PEERS) await fetch(`${demo.playground}/api/peers/${peer}/resume`, { method: "POST" });
    expect(errors).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await Promise.all(demos.map(({ process }) => process.end("SIGINT")));
    await bench.clean();
    expect(demos.flatMap(({ ready }) => ready.peers).filter(({ pid }) => isAlive(pid))).toEqual([]);
  });
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

export async function startDemo(name: string, ...more: string[]): Promise<DemoReady> {
  const process = await bench.start(["demo", "--port", "0", "--json", "--data", join(bench.folder, name), ...more]);
  const ready = process.announced as unknown as DemoReady;
  demos.push({ process, ready });
  return ready;
}

export async function openTab(url: string, options = {}): Promise<Tab> {
  const tab = await Tab.open(browser, url, options);
  tabs.push(tab);
  return tab;
}

export function peerNamed(ready: DemoReady, name: string): DemoReady["peers"][number] {
  const peer = ready.peers.find((peer) => peer.name === name);
  assert(peer !== undefined, `the demo has no peer ${name}`);
  return peer;
}

/** Waits until the editors of these peers hold one text, with these parts in it; that text. */
export async function oneText(tab: Tab, peers: readonly string[], parts: readonly string[]): Promise<string> {
  await expectSoon(async () => {
    const texts = await Promise.all(peers.map((peer) => tab.text(peer)));
    const missing = parts.filter((part) => !texts[0]?.includes(part));
    return { texts: [...new Set(texts)], missing };
  }).toEqual({ texts: [expect.any(String)], missing: [] });
  return tab.text(peers[0] ?? "");
}

/**
 * Waits until the page calls all peers equal and shows, for each of these, the same set and the very fingerprint that the
 * peers themselves tell of the document now; that fingerprint.
 */
export async function allEqual(
  tab: Tab,
  peers: readonly string[],
  ready: DemoReady,
  document: string,
): Promise<string> {
  await expectSoon(async () => {
    const { equal, mood } = await tab.agreement();
    const shown = await Promise.all(peers.map((peer) => tab.prints(peer)));
    const told = await Promise.all(ready.peers.map(({ name }) => fingerprintTold(ready, name, document)));
    const documents = new Set([...shown.map((prints) => prints.document), ...told]);
    return { equal, mood, documents: documents.size, sets: new Set(shown.map(({ set }) => set)).size };
  }).toEqual({ equal: true, mood: "equal", documents: 1, sets: 1 });
  const [first] = peers;
  const fingerprint = (await tab.prints(first ?? "")).document;
  expect(fingerprint).toMatch(/^[0-9a-f]{32}$/);
  return fingerprint;
}

export async function fingerprintTold(ready: DemoReady, peer: string, document: string): Promise<string> {
  const answer = await fetch(`${ready.playground}/api/peers/${peer}/documents/${document}`);
  const report = (await answer.json()) as { fingerprint?: string };
  return report.fingerprint ?? `none told by ${peer}`;
}

/** What a peer itself says that it holds on its disk, asked without the page. */
export async function textOnDisk(ready: DemoReady, peer: string, document: string): Promise<string> {
  const words = ["show", document, "--format", "text", "--data", peerNamed(ready, peer).data];
  const { code, stdout, stderr } = await run(words);
  expect(stderr).toBe("");
  expect(code).toBe(0);
  return stdout.trimEnd();
}
