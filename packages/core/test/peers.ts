/** Real peers on loopback with real disks, and what a test does with them. Everything is given back when the test ends. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import * as Y from "yjs";
import { createPeer } from "../src/peer/create-peer.ts";
import type { Peer } from "../src/api/peer.ts";
import type { PeerOptions } from "../src/api/options.ts";
import { settled } from "../src/settling/settled.ts";

/** A folder that is gone after the test. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "yarrow-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/**
 * A listening peer, closed after the test if it still runs. Its documents are of the copy of Yjs that tests have: files share a process, and some load
 * others.
 */
export async function startPeer(options: Partial<PeerOptions> = {}): Promise<Peer> {
  const folder = options.data ?? temporaryFolder();
  const peer = await createPeer({ listen: "127.0.0.1:0", yjs: Y, log: () => {}, ...options, data: folder });
  onTestFinished(() => peer.close());
  return peer;
}

/** A listening peer that several tests share: to be started in `beforeAll`, and closed by the function it hands back. */
export async function startSharedPeer(
  options: Partial<PeerOptions> = {},
): Promise<{ readonly peer: Peer; readonly data: string; readonly close: () => Promise<void> }> {
  const data = mkdtempSync(join(tmpdir(), "yarrow-test-"));
  const peer = await createPeer({ listen: "127.0.0.1:0", yjs: Y, log: () => {}, ...options, data });
  const close = async (): Promise<void> => {
    await peer.close();
    rmSync(data, { recursive: true, force: true });
  };
  return { peer, data, close };
}

/** Peers of one cluster, each linked to the one before, after their initial sync. */
export async function startLine(count: number, options: Partial<PeerOptions> = {}): Promise<Peer[]> {
  const peers: Peer[] = [];
  for (let index = 0; index < count; index++) {
    const before = peers.at(-1)?.url;
    peers.push(await startPeer({ cluster: "test", ...options, ...(before === undefined ? {} : { peers: [before] }) }));
  }
  await until(() => peers.every((peer) => peer.status().links.some(({ state }) => state === "open")));
  await until(() => peers.every((peer) => peer.status().filling === undefined));
  return peers;
}

/** Waits until a condition holds. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  await expect.poll(condition, { message: `never came true: ${condition.toString()}` }).toBe(true);
}

/** `settled`, with a timeout that only catches hangs. */
export function settle(...peers: readonly Peer[]): Promise<void> {
  return settled(peers, { timeoutMs: 120_000 });
}

/** A peer in its initial sync does not count, because it serves no documents yet. */
export function rootsEqual(peers: readonly Peer[]): boolean {
  const all = peers.map((peer) => peer.status());
  return new Set(all.map(({ root }) => root)).size === 1 && all.every(({ filling }) => filling === undefined);
}
