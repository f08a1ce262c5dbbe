/** A tab's `fetch`. It delays and loses requests and answers, and tells the ledger what they carry. */
import type { PullLine, PushResponse } from "../../src/wire/collection-protocol.ts";
import { oneOf } from "./chance.ts";
import { URLS } from "./sites.ts";
import { now, pass } from "./time.ts";
import { wordsIn, wordsInBase64 } from "./words.ts";

const FAST_MS = [1, 1, 2, 5, 20, 60];
const SLOW_MS = [5, 100, 500, 1_500];

/** What each kind of line may do to a request, and to its answer. A number is a delay, and `hold` lasts as long as the kind. */
export const LINES = {
  up: { request: FAST_MS, answer: FAST_MS },
  slow: { request: SLOW_MS, answer: SLOW_MS },
  down: { request: ["reset"], answer: ["reset"] },
  silent: { request: ["drop"], answer: ["drop"] },
  deaf: { request: FAST_MS, answer: ["reset", "drop"] },
  hanging: { request: ["hold"], answer: ["hold"] },
  hangingUp: { request: ["hold"], answer: FAST_MS },
  hangingDown: { request: FAST_MS, answer: ["hold"] },
  flaky: { request: [...SLOW_MS, 8_000, "reset"], answer: [...SLOW_MS, "reset", "drop"] },
};

/** Requests of this kind of line are lost if they carry a word, as on a weak signal where only small uploads get through. */
export const WEAK = "weak";

/** On this kind of line, the answer to a write comes late, so that another tab can overtake it. Only scenes use it. */
export const LAGGING = "lagging";
const LAG_MS = 4_000;

/** The connection between one device and one site. */
export class Line {
  kind = "up";
  /** The functions that fail the requests which are under way. */
  readonly open = new Set<() => void>();

  /** Those whose request or answer was dropped. */
  readonly dropped: (() => void)[] = [];

  #changed = Promise.withResolvers<void>();

  /** Resolves to whether the line delivers what it has held. */
  async hold(): Promise<boolean> {
    await this.#changed.promise;
    return this.kind !== "down";
  }

  set(kind): void {
    if (kind !== this.kind) {
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
    }
    this.kind = kind;
    if (kind === "down") this.reset();
  }

  reset(): void {
    for (const fail of this.open) fail();
  }
}

export function fetchFrom(tab, url, { signal, ...init }) {
  const site = URLS.indexOf(`ws://${new URL(url).host}`);
  const line = tab.device.lines[site];
  const { promise, resolve, reject } = Promise.withResolvers();
  let failBody;
  const fail = (error = new TypeError("fetch failed")) => {
    if (line.open.delete(fail) && tab.isRunning) (failBody ?? reject)(error);
  };
  const travel = async (direction) => {
    const isLost = line.kind === WEAK && direction === "request" && wordsIn(init.body).length > 0;
    const fate = isLost ? "drop" : oneOf((LINES[line.kind] ?? LINES.up)[direction]);
    if (fate === "hold" && !(await line.hold())) return false;
    await pass(typeof fate === "number" ? fate : 1);
    await tab.device.waking;
    await tab.resuming;
    await tab.gates?.[direction].promise;
    if (fate === "reset") fail();
    if (fate === "drop") line.dropped.push(fail);
    return typeof fate === "number" || fate === "hold";
  };
  const exchange = async () => {
    const call = new Call(tab, site, url, init);
    // A request that its sender has given up may still arrive.
    if (!(await travel("request"))) return;
    if (call.hasWordsInSession && now() < tab.device.sessionsHeldUntil)
      await pass(tab.device.sessionsHeldUntil - now());
    const response = await call.ask();
    if (!response) return fail();
    if (call.stays && response.ok) return carryAnswers(call, response);
    if (line.kind === LAGGING && call.hasWrites) await pass(LAG_MS);
    if (!(await travel("answer")) || !line.open.delete(fail) || !tab.isRunning) return;
    call.answered();
    resolve(response);
  };
  /** Each part of an open response travels by itself. The network takes them at once, however slowly the tab reads. */
  const carryAnswers = async (call, response) => {
    const reader = response.body.getReader();
    const isOpen = () => line.open.has(fail) && tab.isRunning;
    const readAhead = () =>
      reader.read().then(
        async ({ done, value }) => {
          if (!done && !isOpen()) await reader.cancel();
          return { value, rest: done ? undefined : readAhead() };
        },
        () => ({ isCut: true }),
      );
    let parts = readAhead();
    if (!(await travel("answer")) || !isOpen()) return;
    const pull = async (controller) => {
      const { value, rest, isCut } = await parts;
      parts = rest;
      if (!(await travel("answer")) || !isOpen()) return new Promise(() => {});
      if (isCut) return fail();
      if (value === undefined) return line.open.delete(fail) && controller.close();
      call.answered(linesOf(new TextDecoder().decode(value)));
      return controller.enqueue(value);
    };
    const start = (controller) => void (failBody = (error) => controller.error(error));
    resolve(new Response(new ReadableStream({ start, pull }, { highWaterMark: 0 }), response));
  };
  if (signal?.aborted) return Promise.reject(signal.reason);
  if (!tab.isRunning) return promise;
  line.open.add(fail);
  signal?.addEventListener("abort", () => fail(signal.reason), { signal: tab.killed.signal });
  void exchange();
  return promise;
}

/** One request, as the ledger and the transcript see it. */
class Call {
  readonly #tab;
  readonly #site;
  readonly #url;
  readonly #init;
  /** Undefined unless the request has or completes a JSON body. */
  readonly #text;
  readonly #body;
  readonly #writes;
  /** The words that the request and the answer of a document's session carry. */
  readonly #sessionWords: string[];
  #sessionAnswer: string[] = [];
  #lines: (PullLine & PushResponse)[] = [];

  constructor(tab, site, url, init) {
    this.#tab = tab;
    this.#site = site;
    this.#url = url;
    this.#init = init;
    this.#text = typeof init.body === "string" ? init.body : completedText(url, init.body);
    this.#body = JSON.parse(this.#text ?? "{}");
    this.#writes = this.#body.writes ?? [];
    for (const write of this.#writes) tab.world.ledger.sent(tab, write);
    this.#sessionWords = this.#isSession ? wordsIn(init.body) : [];
    for (const word of this.#sessionWords)
      Object.assign(tab.world.ledger.changeOf(word), { isSent: true, isInSession: true });
  }

  get stays(): boolean {
    return this.#body.stay === true;
  }

  get hasWrites(): boolean {
    return this.#writes.length > 0;
  }

  get hasWordsInSession(): boolean {
    return this.#sessionWords.length > 0;
  }

  get #isSession(): boolean {
    return String(this.#url).includes("&session=");
  }

  /** Resolves to nothing if the peer is not running. */
  async ask() {
    const { sites, ledger } = this.#tab.world;
    const peer = sites.peers[this.#site];
    if (!peer) return undefined;
    if (this.#isSession) return this.#askInSession(peer);
    for (const { name, base, update } of this.#writes)
      ledger.arrived([...wordsInBase64(base), ...wordsInBase64(update)], name, sites.incarnation(this.#site, name));
    const [, album, photo] = /\/(?:files|uploads)\/(.+)\?file=(\w+)/.exec(decodeURIComponent(this.#url)) ?? [];
    if (photo) ledger.arrived([photo], album, sites.incarnation(this.#site, album));
    const response = await peer.fetch(new Request(this.#url, this.#init));
    if (this.stays && response.ok) return response;
    const text = await response.text().catch(() => undefined);
    if (text === undefined) return undefined;
    if (response.status === 202 && isPart(this.#url))
      partialBodies.set(JSON.parse(text).upload, withEarlierParts(this.#url, this.#init.body));
    if (this.#text === undefined)
      this.#tab.log(
        `asks site ${this.#site}: ${decodeURIComponent(this.#url.slice(new URL(this.#url).origin.length))}: ${response.status}`,
      );
    else if (response.ok) this.#lines = linesOf(text);
    for (const [index, write] of this.#writes.entries()) {
      const { outcome = response.status, message } = this.#lines[0]?.results[index] ?? {};
      this.#tab.log(
        `writes at site ${this.#site}: ${describeWrite(write)}: ${outcome}${message ? ` (${message})` : ""}`,
      );
      ledger.judged(this.#tab, write, outcome);
    }
    return new Response(text || null, response);
  }

  async #askInSession(peer) {
    const { sites, ledger } = this.#tab.world;
    for (const word of this.#sessionWords) {
      const { name } = ledger.changeOf(word);
      this.#tab.log(`sends ${word} of ${name} in a session at site ${this.#site}`);
      ledger.arrivedInSession(word, sites.incarnation(this.#site, name));
    }
    const response = await peer.fetch(new Request(this.#url, this.#init));
    const bytes = await response.bytes();
    this.#sessionAnswer = wordsIn(bytes);
    return new Response(bytes.length > 0 ? bytes : null, response);
  }

  answered(lines = this.#lines): void {
    const tab = this.#tab;
    for (const word of this.#sessionAnswer) {
      tab.log(`hears ${word} in a session at site ${this.#site}`);
      tab.world.ledger.receivedInSession(tab, word);
    }
    const kind = ["writes", "wanted", "since", "copies"].find((field) => field in this.#body) ?? "digests";
    const source = `site ${this.#site} (${kind}${this.#body.where ? ` ${JSON.stringify(this.#body.where)}` : ""})`;
    for (const { records = [], outside = [] } of lines) {
      for (const name of outside) tab.log(`hears from ${source}: ${name} is outside`);
      for (const { name, incarnation, state, difference } of records) {
        const words = wordsInBase64(state ?? difference);
        tab.log(`hears from ${source}: ${name} #${incarnation} [${words.join("")}]`);
        tab.world.ledger.received(tab, name, incarnation, words);
      }
    }
  }
}

function linesOf(text) {
  return text.split("\n").flatMap((line) => (line ? JSON.parse(line) : []));
}

function describeWrite({ name, incarnation, base, update, creator, delete: isDeletion }): string {
  const edit = update && `${creator === undefined ? "edit" : "creation"} [${wordsInBase64(update).join("")}]`;
  return `${name} #${incarnation} ${edit ?? (isDeletion ? "deletion" : "no edit")} on [${wordsInBase64(base).join("")}]`;
}

/** By the peer's name for it, the start of each body that is sent in parts. */
const partialBodies = new Map();

function isPart(url): boolean {
  return new URL(url).searchParams.has("length");
}

function withEarlierParts(url, part) {
  const query = new URL(url).searchParams;
  const earlier = partialBodies.get(query.get("upload"))?.subarray(0, Number(query.get("offset")));
  return Buffer.concat(earlier ? [earlier, part] : [part]);
}

function completedText(url, part): string | undefined {
  if (!isPart(url)) return undefined;
  const bytes = withEarlierParts(url, part);
  return bytes.length === Number(new URL(url).searchParams.get("length")) ? bytes.toString() : undefined;
}
