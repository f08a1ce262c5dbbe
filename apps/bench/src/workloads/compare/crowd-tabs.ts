/** A process of simulated tabs that all open one document. Like a stock provider, each echoes the awareness it gets. */
import { randomInt } from "node:crypto";
import { BareSocket } from "../../clients/bare-socket.ts";
import { answerQuestions } from "../../clients/crowd.ts";
import { KeystrokeWriter, clockMs, readStamps } from "../../clients/keystrokes.ts";
import { openRawClient } from "../../clients/raw-client.ts";
import { pause } from "../../waiting.ts";
import * as wire from "../../clients/wire.ts";
import { Arrivals, KEY_INTERVAL_MS, type Latency, TABS_PER_TYPIST, drain, spread } from "./arrivals.ts";

export type CrowdQuestion =
  | { readonly kind: "open"; readonly url: string; readonly tabs: number }
  | { readonly kind: "work"; readonly seconds: number; readonly movesPerSecond: number }
  /** Opens an existing document in this many tabs at once. */
  | { readonly kind: "rush"; readonly url: string; readonly name: string; readonly tabs: number };

export interface CrowdAnswer {
  readonly seconds: number;
  /** As seen by one tab. */
  readonly keys?: Latency;
}

/** The largest message that `BareSocket` sends. Only the list of states that a tab gets on joining is larger. */
const ECHO_BYTES_MAX = 60_000;

interface Tab {
  readonly move: () => void;
  readonly type: () => void;
}

const tabs: Tab[] = [];
let keys = new Arrivals();

answerQuestions(async (question: CrowdQuestion): Promise<CrowdAnswer> => {
  if (question.kind === "work") return work(question.seconds, question.movesPerSecond);
  const startMs = performance.now();
  if (question.kind === "open") {
    while (tabs.length < question.tabs) tabs.push(await openTab(question.url, tabs.length === question.tabs - 1));
  } else {
    await Promise.all(
      Array.from({ length: question.tabs }, () => openRawClient(question.url, question.name, () => {})),
    );
  }
  return { seconds: (performance.now() - startMs) / 1_000 };
});

async function openTab(url: string, isWatching: boolean): Promise<Tab> {
  const { address, prefix, greeting, isSync } = wire.dialectOf(url, "crowd");
  const socket = await BareSocket.open(address);
  const say = (message: Uint8Array): void => socket.sendOne(prefix, message);
  let resolve = (): void => {};
  const synced = new Promise<void>((done) => (resolve = done));
  socket.listen({
    message: (bytes, start, end) => {
      const at = start + prefix.length;
      if (bytes[at] === wire.MESSAGE_AWARENESS && end - at <= ECHO_BYTES_MAX) say(bytes.subarray(at, end));
      if (!isSync(bytes[at])) return;
      if (bytes[at + 1] === wire.SYNC_STEP_1) say(wire.encodeStep2(wire.EMPTY_UPDATE));
      else if (bytes[at + 1] === wire.SYNC_STEP_2) resolve();
      else if (isWatching) readStamps(bytes, keys.record, at, end);
    },
    // An overloaded server may disconnect a tab. Its keystrokes then count as missing.
    lost: () => {},
  });
  greeting.forEach(say);
  await synced;
  const clientId = randomInt(2 ** 28, 2 ** 32);
  const keystrokes = new KeystrokeWriter(clientId);
  let clock = 0;
  return {
    move: () => {
      const state = { user: { name: `User ${clientId}`, color: "#30bced" }, pointer: { x: ++clock, y: 7 } };
      say(wire.encodeAwareness(clientId, clock, JSON.stringify(state)));
    },
    type: () => {
      keys.expected++;
      say(wire.encodeUpdate(keystrokes.next(clockMs())));
    },
  };
}

async function work(seconds: number, movesPerSecond: number): Promise<CrowdAnswer> {
  keys = new Arrivals();
  const typists = tabs.slice(0, Math.ceil(tabs.length / TABS_PER_TYPIST));
  const stops = [
    spread(tabs, 1_000 / movesPerSecond, (tab) => tab.move()),
    spread(typists, KEY_INTERVAL_MS, (tab) => tab.type()),
  ];
  await pause(1_000 * seconds);
  for (const stop of stops) stop();
  await drain(keys);
  return { seconds, keys: keys.summarize() };
}
