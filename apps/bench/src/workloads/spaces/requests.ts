/** The backend of a hosted service: it patches records and reads pages at fixed rates, in all spaces and at all peers. */
import { onAllConnections } from "../backend/server.ts";
import { spread } from "../compare/arrivals.ts";
import type { PeerProcess } from "../../servers/processes.ts";
import { pause } from "../../waiting.ts";
import { Api, order, page } from "./api.ts";

/** Requests per second. */
export interface Rates {
  readonly patches: number;
  readonly reads: number;
}

/** The time of each request, in ascending order. */
export interface RequestTimes {
  readonly patchesMs: Float64Array;
  readonly readsMs: Float64Array;
}

/** A record or page comes up again after this time, so the service has the same data with any number of spaces. */
const CYCLE_SECONDS = 20;

export class Requests {
  readonly #apis: readonly Api[];
  readonly #rates: Rates;
  readonly #records: readonly string[];
  readonly #pages: readonly string[];
  #patched = 0;
  #read = 0;

  constructor(peers: readonly PeerProcess[], spaces: readonly string[], rates: Rates) {
    const namesOf = (folder: string, rate: number): string[] =>
      Array.from({ length: rate * CYCLE_SECONDS }, (_, at) => `${spaces[at % spaces.length]}/${folder}/${at}`);
    this.#apis = peers.map((peer) => new Api(peer));
    this.#rates = rates;
    this.#records = namesOf("orders", rates.patches);
    this.#pages = namesOf("pages", rates.reads);
  }

  async createDocuments(): Promise<void> {
    await onAllConnections(this.#records.entries(), ([at, name]) => this.#api(at).patch({ name, value: order(at) }));
    await onAllConnections(this.#pages.entries(), ([at, name]) => this.#api(at).writeMarkdown(name, page(name)));
  }

  /** Rejects if a request fails or a page has the wrong text. */
  async send(seconds: number): Promise<RequestTimes> {
    const [patchesMs, readsMs] = await Promise.all([
      timeAtRate(this.#rates.patches, seconds, () => this.#patchNext()),
      timeAtRate(this.#rates.reads, seconds, () => this.#readNext()),
    ]);
    return { patchesMs, readsMs };
  }

  #patchNext(): Promise<void> {
    const turn = this.#patched++;
    const name = this.#records[turn % this.#records.length]!;
    return this.#api(turn).patch({ name, value: { revision: turn + 1 } });
  }

  async #readNext(): Promise<void> {
    const turn = this.#read++;
    const name = this.#pages[turn % this.#pages.length]!;
    const markdown = await this.#api(turn).readMarkdown(name);
    if (markdown.trim() !== page(name).trim()) throw new Error(`${name} has the wrong text: ${markdown.slice(0, 80)}`);
  }

  #api(turn: number): Api {
    return this.#apis[turn % this.#apis.length]!;
  }
}

/** A request does not wait for the one before it, so that a slow peer cannot lower its own load. */
async function timeAtRate(rate: number, seconds: number, request: () => Promise<void>): Promise<Float64Array> {
  const timesMs: number[] = [];
  const failures: unknown[] = [];
  const requests: Promise<unknown>[] = [];
  const stop = spread([request], 1_000 / rate, (send) => {
    const startedMs = performance.now();
    const timed = send().then(() => timesMs.push(performance.now() - startedMs));
    requests.push(timed.catch((error: unknown) => failures.push(error)));
  });
  await pause(1_000 * seconds);
  stop();
  await Promise.all(requests);
  if (failures.length > 0) throw new Error(`${failures.length} requests failed, the first with ${String(failures[0])}`);
  return Float64Array.from(timesMs).sort();
}
