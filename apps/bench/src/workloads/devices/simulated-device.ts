/**
 * A device that follows one collection with the requests, pauses and timeouts of Yarrow's client. It decodes no record
 * and stores nothing, so that thousands fit beside the peer. It never returns to a peer that it has left for a working one.
 * No proxy holds its responses back, so it does not look for one.
 */
import http from "node:http";
import https from "node:https";
import {
  BACKOFF_MAX_MS,
  BACKOFF_MS,
  BEHIND_MS,
  BEHIND_POLLING_MS,
  FAILOVER_MS,
  PAUSE_MS,
  POLL_MS,
  PULL_CURSORS_MAX,
  SILENCE_MS,
  encodeNameFilter,
} from "@yarrow/client/wire";
import type { PeerRecord, PullLine, PullRequest } from "@yarrow/client/wire";
import { isAlive } from "@yarrow/protocol";
import { pause } from "../../waiting.ts";

export interface DeviceOptions {
  /** WebSocket URLs, in the order of preference. */
  readonly peers: readonly string[];
  readonly token: string;
  readonly prefix: string;
  readonly where?: object | undefined;
  /** Called for each new state of a record that arrives after the first load. */
  readonly onChange: (name: string) => void;
}

const BAD_REQUEST = 400;
const CURSOR_LOST = 410;

export class SimulatedDevice {
  isLoaded = false;
  readonly #options: DeviceOptions;
  readonly #transport: typeof http | typeof https;
  readonly #agent: http.Agent;
  readonly #digests: Map<string, string>;
  /** The records that have left its selection. While it has any, it asks for the ends of records. */
  readonly #remembered = new Set<string>();
  /** Newest first. */
  #cursors: readonly string[] = [];
  #isCompared = false;
  #conflicts = "";
  #peer = 0;
  /** Since the last success. */
  #failures = 0;
  #timeouts = 0;
  /** Until then, it does not ask for a response that stays open. */
  #pollsUntilMs = 0;
  #isClosed = false;

  /** With a `twin`, it starts from a copy of that device's records instead of downloading them. */
  constructor(options: DeviceOptions, twin?: SimulatedDevice) {
    this.#options = options;
    this.#transport = options.peers[0]!.startsWith("wss:") ? https : http;
    this.#agent = new this.#transport.Agent({ keepAlive: true });
    this.#digests = new Map(twin && twin.#digests);
    if (twin !== undefined) {
      this.#cursors = twin.#cursors;
      this.#isCompared = true;
      this.#conflicts = twin.#conflicts;
    }
    void this.#follow();
  }

  get records(): number {
    return this.#digests.size;
  }

  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
  }

  async #follow(): Promise<void> {
    while (!this.#isClosed) {
      try {
        await this.#round();
        await pause(PAUSE_MS);
      } catch (error) {
        if (isCursorLost(error)) this.#isCompared = false;
        else await pause(this.#failOver());
      }
    }
  }

  async #round(): Promise<void> {
    const { where } = this.#options;
    const since = this.#cursors;
    const hearsEnds = this.#isCompared && this.#remembered.size > 0;
    const options = hearsEnds ? { ends: true as const } : { announce: this.isLoaded };
    const common = { ...options, conflicts: this.#conflicts };
    const held = where && encodeNameFilter([...this.#digests.keys()]);
    const mayWait = this.isLoaded && this.#failures === 0;
    if (this.#isCompared && mayWait && where === undefined && performance.now() >= this.#pollsUntilMs)
      return this.#stay({ since, ...common, stay: true });
    const last = await (this.#isCompared
      ? this.#pull({ since, ...common, where, held }, mayWait ? POLL_MS : 0)
      : this.#pull({ digests: [...this.#digests.values()].join(""), ...common, where: where ?? {} }, 0));
    await this.#readOutside(last.outside?.filter((name) => this.#digests.has(name)) ?? []);
    if (!hearsEnds && this.#remembered.size > 0) await this.#catchUpOnEnds(since);
    this.#advance(last);
    this.#failures = 0;
    this.#timeouts = 0;
    this.#isCompared = true;
    this.isLoaded = true;
  }

  /** Reads answers until the response ends, or the device falls behind. */
  async #stay(content: PullRequest): Promise<void> {
    let leastOffsetMs = Infinity;
    const takeAnswer = (last: PullLine): boolean => {
      this.#advance(last);
      const offsetMs = Date.now() - last.sentAt!;
      leastOffsetMs = Math.min(leastOffsetMs, offsetMs);
      if (offsetMs - leastOffsetMs < BEHIND_MS) return true;
      this.#pollsUntilMs = performance.now() + BEHIND_POLLING_MS;
      return false;
    };
    const timeouts = this.#timeouts;
    try {
      await this.#pull(content, POLL_MS, takeAnswer);
    } catch (error) {
      const isCut = leastOffsetMs < Infinity && this.#timeouts === timeouts;
      if (error instanceof StatusError && error.status === BAD_REQUEST) this.#pollsUntilMs = Infinity;
      else if (!isCut) throw error;
    }
  }

  #advance({ cursor, replaces, conflicts }: PullLine): void {
    this.#cursors = [cursor!, ...this.#cursors.filter((_, at) => at !== replaces)].slice(0, PULL_CURSORS_MAX);
    this.#conflicts = conflicts?.tag ?? this.#conflicts;
  }

  /** It takes the peer's word that these records have left. */
  async #readOutside(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    await this.#pull({ wanted: names.map((name) => ({ name })) }, 0);
    for (const name of names) if (this.#digests.delete(name)) this.#remembered.add(name);
  }

  async #catchUpOnEnds(since: readonly string[]): Promise<void> {
    try {
      await this.#pull({ since, ends: "only" }, 0);
    } catch (error) {
      if (!isCursorLost(error)) throw error;
      await this.#pull({ remembered: [...this.#remembered] }, 0);
    }
  }

  /** Returns the time until the next attempt. */
  #failOver(): number {
    const { length } = this.#options.peers;
    this.#failures++;
    this.#cursors = this.#cursors.slice(0, 1);
    this.#peer = (this.#peer + 1) % length;
    const rounds = this.#failures / length;
    const longestMs = Number.isInteger(rounds) ? Math.min(BACKOFF_MS * 2 ** (rounds - 1), BACKOFF_MAX_MS) : FAILOVER_MS;
    return Math.random() * longestMs;
  }

  /** Resolves to the last line of the response. `takeAnswer` gets each line with a cursor, and returns whether to read on. */
  #pull(content: PullRequest, waitMs: number, takeAnswer?: (last: PullLine) => boolean): Promise<PullLine> {
    const { peers, prefix, token } = this.#options;
    const url = `${peers[this.#peer]!.replace("ws", "http")}/changes?waitMs=${waitMs}&prefix=${encodeURIComponent(prefix)}`;
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const body = JSON.stringify(content);
    const silenceMs = SILENCE_MS * (1 + Math.floor(this.#timeouts / peers.length));
    const timeout = silenceMs + waitMs;
    return new Promise((resolve, reject) => {
      const request = this.#transport.request(url, { method: "POST", agent: this.#agent, headers, timeout });
      request.on("error", reject).on("timeout", () => {
        this.#timeouts++;
        request.destroy(new Error("The peer is silent."));
      });
      request.on("response", (response) => {
        if (takeAnswer === undefined) request.setTimeout(silenceMs);
        this.#read(response, takeAnswer).then(resolve, reject);
      });
      request.end(body);
    });
  }

  async #read(response: http.IncomingMessage, takeAnswer?: (last: PullLine) => boolean): Promise<PullLine> {
    if (response.statusCode !== 200) {
      response.resume();
      throw new StatusError(response.statusCode);
    }
    let last: PullLine | undefined;
    let rest = "";
    for await (const chunk of response.setEncoding("utf8")) {
      const lines = (rest + (chunk as string)).split("\n");
      rest = lines.pop()!;
      for (const line of lines) {
        last = JSON.parse(line) as PullLine;
        for (const record of last.records) this.#take(record);
        if (last.cursor !== undefined && takeAnswer?.(last) === false) return last;
      }
    }
    if (last?.cursor === undefined) throw new Error("The response was cut off.");
    return last;
  }

  #take({ name, digest, incarnation }: PeerRecord): void {
    if (this.#digests.get(name) === digest) return;
    if (isAlive(incarnation)) this.#digests.set(name, digest);
    else this.#digests.delete(name);
    if (this.isLoaded) this.#options.onChange(name);
  }
}

function isCursorLost(error: unknown): boolean {
  return error instanceof StatusError && error.status === CURSOR_LOST;
}

class StatusError extends Error {
  readonly status: number | undefined;

  constructor(status: number | undefined) {
    super(`The peer answered with ${status}.`);
    this.status = status;
  }
}
