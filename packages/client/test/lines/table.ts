/**
 * The harness of the table of lines. A row runs a real peer and a real client with a `Line` between them, and with their
 * real deadlines, on a fake clock. The clock advances only when the peer has stored what it has received, so a minute
 * takes a fraction of a second, and a busy machine does not change the result.
 */
import { randomBytes } from "node:crypto";
import { vi } from "vitest";
import * as Y from "yjs";
import type { PeerOptions } from "@yarrow/core/src/api/options.ts";
import { nextTurn } from "@yarrow/core/src/base/time/background.ts";
import { lookUp } from "@yarrow/core/src/settling/replicas.ts";
import { startPeer } from "@yarrow/core/test/peers.ts";
import type { ClientOptions } from "../../src/index.ts";
import { TRANSPORTS, startClient } from "../clients.ts";
import { Line, STEP_MS } from "./line.ts";
import type { LineOptions } from "./line.ts";

export const SLOW = { name: "slow", kbits: 64, roundTripMs: 300 };
const DISTANT = { name: "distant", kbits: 256, roundTripMs: 1_000 };
const SLOW_AND_DISTANT = { name: "slow and distant", kbits: 64, roundTripMs: 1_000 };
export const LINES = [SLOW, DISTANT, SLOW_AND_DISTANT];
/** For rows with documents, which have two transports. */
export const LINES_AND_TRANSPORTS = LINES.flatMap((line) => TRANSPORTS.map((transport) => ({ ...line, transport })));

export const TOKEN_MS = 40_000;
/** Turns of the event loop in which bytes cross loopback, and their receiver answers. */
const TURNS_PER_STEP = 3;

export const tokenFor = (lifeMs = TOKEN_MS, access = "write") => `ann.${access}.${Date.now() + lifeMs}`;
/** Content that no compression shrinks. */
export const noise = (bytes: number) => new Uint8Array(randomBytes(bytes));

export function authorize({ token }) {
  const [user, access, until] = token.split(".");
  return { user, access, until: Number(until) };
}

export async function storePicture(peer, name: string, bytes: number): Promise<void> {
  const doc = new Y.Doc();
  doc.getMap().set("picture", noise(bytes));
  await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
}

/** Starts the fake clock and a peer. From then on, wait only with `pass`, `until` and `finish`, which advance the clock. */
export async function startRow(peerOptions: Partial<PeerOptions> = {}) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"] });
  const peer = await startPeer({ authorize, ...peerOptions });
  const { loop } = lookUp(peer).replicas()[0].running;

  async function step(): Promise<void> {
    vi.advanceTimersByTime(STEP_MS);
    for (let turn = 0; turn < TURNS_PER_STEP; turn++) await nextTurn();
    await loop.committed();
  }

  /** Returns how long it took by the fake clock. */
  async function until(condition: () => unknown, limitMs = 300_000): Promise<number> {
    for (let ms = 0; ms <= limitMs; ms += STEP_MS) {
      if (await condition()) return ms;
      await step();
    }
    throw new Error(`not true after ${limitMs} ms: ${condition.toString()}`);
  }

  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) await step();
  }

  async function finish<Result>(pending: Promise<Result>): Promise<Result> {
    let hasEnded = false;
    pending.finally(() => (hasEnded = true)).catch(() => {});
    await until(() => hasEnded);
    return pending;
  }

  /** A client with short tokens, behind a line of its own. */
  async function device(lineOptions: LineOptions, options: Partial<ClientOptions> = {}) {
    const line = await Line.to(peer, lineOptions);
    return { line, client: startClient({ peers: [line.url], token: () => tokenFor(), ...options }) };
  }

  return { peer, device, pass, until, finish };
}

/** Collects the error of each loss of a connection, for a document, a collection or a list. */
export function watchDrops(store): string[] {
  const drops: string[] = [];
  let last = store.state.connection;
  store.subscribe(({ connection, error }) => {
    if (last === "connected" && connection !== "connected") drops.push(error?.message ?? connection);
    last = connection;
  });
  return drops;
}
