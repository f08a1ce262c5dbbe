/**
 * A process of simulated editor tabs, for the working day. A tab sends what a provider sends (sync steps, keystrokes
 * and awareness), but keeps no Y.Doc, so that one core can run ten thousand of them.
 */
import { randomInt } from "node:crypto";
import * as Y from "yjs";
import { BareSocket } from "../../clients/bare-socket.ts";
import { answerQuestions } from "../../clients/crowd.ts";
import { KeystrokeWriter, clockMs, readStamps, stampOf } from "../../clients/keystrokes.ts";
import { pause } from "../../waiting.ts";
import * as wire from "../../clients/wire.ts";
import {
  Arrivals,
  KEY_INTERVAL_MS,
  type Latency,
  TABS_PER_DOCUMENT,
  TABS_PER_TYPIST,
  drain,
  spread,
} from "./arrivals.ts";
import { writeRichText } from "./typing.ts";

export type TabsQuestion =
  /** Opens the first tab of each document, which uploads it. Tabs take the servers in turn, and each has its own token. */
  | {
      readonly kind: "upload";
      readonly tabs: number;
      readonly urls: readonly string[];
      readonly tokens?: string[];
      /** The documents take these first segments in turn, which can be spaces. */
      readonly folders?: readonly string[];
      readonly corrects: boolean;
    }
  /** Opens the other tabs. */
  | { readonly kind: "open" }
  /** From now on, every open tab renews its awareness state. */
  | { readonly kind: "renew" }
  | { readonly kind: "type"; readonly seconds: number }
  /** Drops all connections and reconnects them at once. */
  | { readonly kind: "return" };

export interface TabsAnswer {
  /** How long the step took. */
  readonly seconds: number;
  readonly keys?: Latency;
  readonly cursors?: Latency;
}

/** If typists correct their text, one keystroke in this many is a backspace. */
const KEYS_PER_BACKSPACE = 12;
const RENEWAL_INTERVAL_MS = 15_000;
/** Documents that are being opened at any moment before the measurement. */
const OPENED_AT_ONCE = 32;
/** The delay before a tab reconnects after a failure. */
const RETRY_MS = 200;

const CONTENT = writeRichText(44_000);

/** What the tabs of one document know about it. */
interface Document {
  readonly name: string;
  readonly clocks: Map<number, number>;
  /** Tabs that receive the typist's keystrokes. */
  readers: number;
}

class Tab {
  readonly document: Document;
  readonly #dialect: wire.Dialect;
  readonly #clientId = randomInt(2 ** 28, 2 ** 32);
  readonly #keystrokes: KeystrokeWriter | undefined;
  #keys = randomInt(KEYS_PER_BACKSPACE);
  #awarenessClock = 0;
  #hasContent = false;
  #isDialling = false;
  #socket: BareSocket | undefined;
  /** Receives the kind of each sync message. */
  #onSync: (kind: number | undefined) => void = () => {};

  constructor(document: Document, url: string, { types = false, token = "" }) {
    this.document = document;
    this.#dialect = wire.dialectOf(url, token === "" ? document.name : `${document.name}?token=${token}`);
    this.#keystrokes = types ? new KeystrokeWriter(this.#clientId) : undefined;
  }

  get types(): boolean {
    return this.#keystrokes !== undefined;
  }

  /** Resolves when the server has answered the tab's state vector. The tab reconnects whenever it is cut off. */
  async connect(): Promise<void> {
    const synced = this.#next(wire.SYNC_STEP_2);
    // A tab that was cut off is already dialling, and would otherwise end up with two connections.
    if (!this.#isDialling) void this.#dial();
    await synced;
    this.#hasContent = true;
  }

  async upload(): Promise<void> {
    const echoed = this.#next(wire.SYNC_UPDATE);
    this.#say(wire.encodeUpdate(CONTENT.update));
    await echoed;
  }

  drop(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  /** Sends a keystroke and a cursor move as two writes, as a browser does. */
  type(): void {
    if (this.#socket === undefined || this.#keystrokes === undefined) return;
    const nowMs = clockMs();
    const isBackspace = corrects && this.#keystrokes.isInRun && ++this.#keys % KEYS_PER_BACKSPACE === 0;
    this.#say(wire.encodeUpdate(isBackspace ? this.#keystrokes.backspace() : this.#keystrokes.next(nowMs)));
    this.document.clocks.set(this.#clientId, this.#keystrokes.clock);
    this.announce(stampOf(nowMs).toString());
    if (!isBackspace) keys.expected += this.document.readers;
  }

  /** Sends an awareness state in the shape that y-prosemirror uses. */
  announce(stamp = ""): void {
    const item = `{"client":${this.#clientId},"clock":${this.#keystrokes?.clock ?? 0}}`;
    const at = `{"type":{"client":${this.#clientId},"clock":0},"tname":null,"item":${item},"assoc":0}`;
    const user = `{"name":"User ${this.#clientId}","color":"#30bced"}`;
    const state = `{"user":${user},"cursor":{"anchor":${at},"head":${at}},"at":"${stamp}"}`;
    this.#say(wire.encodeAwareness(this.#clientId, ++this.#awarenessClock, state));
  }

  #next(kind: number): Promise<void> {
    return new Promise((resolve) => (this.#onSync = (found) => found === kind && resolve()));
  }

  async #dial(): Promise<void> {
    const retry = (): void => {
      this.#socket = undefined;
      this.#isDialling = true;
      setTimeout(() => void this.#dial(), RETRY_MS);
    };
    const socket = await BareSocket.open(this.#dialect.address).catch(retry);
    if (socket === undefined) return;
    this.#socket = socket;
    this.#isDialling = false;
    socket.listen({ message: (bytes, start, end) => this.#receive(bytes, start, end), lost: retry });
    for (const message of this.#dialect.greeting.slice(0, -1)) this.#say(message);
    this.#say(wire.encodeStep1(Y.encodeStateVector(this.#hasContent ? this.document.clocks : new Map())));
    this.announce();
  }

  #receive(bytes: Buffer, start: number, end: number): void {
    const at = start + this.#dialect.prefix.length;
    if (bytes[at] === wire.MESSAGE_AWARENESS && !this.types) readStamps(bytes, cursors.record, at, end);
    if (!this.#dialect.isSync(bytes[at])) return;
    const kind = bytes[at + 1];
    // A Yjs client always answers with its whole delete set, even if the server lacks nothing.
    if (kind === wire.SYNC_STEP_1)
      this.#say(wire.encodeStep2(this.#hasContent ? CONTENT.deletions : wire.EMPTY_UPDATE));
    else if (kind === wire.SYNC_UPDATE && !this.types) readStamps(bytes, keys.record, at, end);
    this.#onSync(kind);
  }

  #say(message: Uint8Array): void {
    this.#socket?.sendOne(this.#dialect.prefix, message);
  }
}

const tabs: Tab[] = [];
/** The tabs of each document. */
const groups: Tab[][] = [];
let corrects = false;
let keys = new Arrivals();
let cursors = new Arrivals();

answerQuestions(async (question: TabsQuestion): Promise<TabsAnswer> => {
  if (question.kind === "type") return type(question.seconds);
  const startMs = performance.now();
  switch (question.kind) {
    case "upload":
      corrects = question.corrects;
      makeTabs(question.tabs, question.urls, question.tokens, question.folders);
      await forEachDocument(([author]) => author!.connect().then(() => author!.upload()));
      break;
    case "open":
      await forEachDocument(([, ...others]) => Promise.all(others.map((tab) => tab.connect())));
      break;
    case "renew":
      spread(tabs, RENEWAL_INTERVAL_MS, (tab) => tab.announce());
      break;
    case "return":
      for (const tab of tabs) tab.drop();
      await Promise.all(tabs.map((tab) => tab.connect()));
  }
  return { seconds: (performance.now() - startMs) / 1_000 };
});

function makeTabs(
  count: number,
  urls: readonly string[],
  tokens: readonly string[] = [],
  folders: readonly string[] = ["day"],
): void {
  for (let first = 0; first < count; first += TABS_PER_DOCUMENT) {
    const name = `${folders[groups.length % folders.length]}/${groups.length}`;
    const document = { name, clocks: new Map(CONTENT.clocks), readers: 0 };
    const group: Tab[] = [];
    for (let at = first; at < Math.min(count, first + TABS_PER_DOCUMENT); at++) {
      const options = { types: at % TABS_PER_TYPIST === 0, token: tokens[at] ?? "" };
      group.push(new Tab(document, urls[at % urls.length]!, options));
    }
    document.readers = group.length - 1;
    groups.push(group);
    tabs.push(...group);
  }
}

async function forEachDocument(act: (group: readonly Tab[]) => Promise<unknown>): Promise<void> {
  const waiting = groups.values();
  const work = async (): Promise<void> => {
    for (const group of waiting) await act(group);
  };
  await Promise.all(Array.from({ length: OPENED_AT_ONCE }, work));
}

async function type(seconds: number): Promise<TabsAnswer> {
  [keys, cursors] = [new Arrivals(), new Arrivals()];
  const stop = startTyping();
  await pause(1_000 * seconds);
  stop();
  await drain(keys);
  // Cursors have no expected count, because a server may send only the latest of several moves.
  return { seconds, keys: keys.summarize(), cursors: cursors.summarize() };
}

function startTyping(): () => void {
  const typists = tabs.filter(({ types }) => types);
  return spread(typists, KEY_INTERVAL_MS, (tab) => tab.type());
}
