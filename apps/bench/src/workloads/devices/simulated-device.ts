/**
 * A device that follows one collection with the requests, pauses and timeouts of Yarrow's client. It decodes no record
 * and stores nothing, so that thousands fit beside the peer. It never returns to a peer that it has left for a working one.
 */
import http from "node:http";
import https from "node:https";
import {
  BACKOFF_MAX_MS,
  BACKOFF_MS,
  FAILOVER_MS,
  PAUSE_MS,
  POLL_MS,
  SILENCE_MS,
  UPLOAD_BYTES_PER_MS,
  encodeNameFilter,
} from "@yarrow/client/wire";
import type { PullLine, PullRequest } from "@yarrow/client/wire";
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

const CURSOR_LOST = 410;

export class SimulatedDevice {
  isLoaded = false;
  readonly #options: DeviceOptions;
  readonly #transport: typeof http | typeof https;
  readonly #agent: http.Agent;
  readonly #digests: Map<string, string>;
  /** Undefined while the next request must be a comparison. */
  #cursor: string | undefined;
  #conflicts = "";
  #peer = 0;
  /** Since the last success. */
  #failures = 0;
  #timeouts = 0;
  #isClosed = false;

  /** With a `twin`, it starts from a copy of that device's records instead of downloading them. */
  constructor(options: DeviceOptions, twin?: SimulatedDevice) {
    this.#options = options;
    this.#transport = options.peers[0]!.startsWith("wss:") ? https : http;
    this.#agent = new this.#transport.Agent({ keepAlive: true });
    this.#digests = new Map(twin && twin.#digests);
    if (twin !== undefined) {
      this.#cursor = twin.#cursor;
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
        if (error instanceof StatusError && error.status === CURSOR_LOST) this.#cursor = undefined;
        else await pause(this.#failOver());
      }
    }
  }

  async #round(): Promise<void> {
    const { where } = this.#options;
    const common = { announce: this.isLoaded, conflicts: this.#conflicts };
    const held = where && encodeNameFilter([...this.#digests.keys()]);
    const mayWait = this.isLoaded && this.#failures === 0;
    const last = await (this.#cursor === undefined
      ? this.#pull({ digests: [...this.#digests.values()].join(""), ...common, where: where ?? {} }, 0)
      : this.#pull({ since: [this.#cursor], ...common, where, held }, mayWait ? POLL_MS : 0));
    this.#cursor = last.cursor;
    this.#conflicts = last.conflicts?.tag ?? this.#conflicts;
    this.#failures = 0;
    this.#timeouts = 0;
    this.isLoaded = true;
  }

  /** Returns the time until the next attempt. */
  #failOver(): number {
    const { length } = this.#options.peers;
    this.#failures++;
    this.#peer = (this.#peer + 1) % length;
    const rounds = this.#failures / length;
    const longestMs = Number.isInteger(rounds) ? Math.min(BACKOFF_MS * 2 ** (rounds - 1), BACKOFF_MAX_MS) : FAILOVER_MS;
    return Math.random() * longestMs;
  }

  /** Resolves to the last line of the response. */
  #pull(content: PullRequest, waitMs: number): Promise<PullLine> {
    const { peers, prefix, token } = this.#options;
    const url = `${peers[this.#peer]!.replace("ws", "http")}/changes?waitMs=${waitMs}&prefix=${encodeURIComponent(prefix)}`;
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const body = JSON.stringify(content);
    const silenceMs = SILENCE_MS * (1 + Math.floor(this.#timeouts / peers.length));
    const timeout = silenceMs + waitMs + Math.ceil(body.length / UPLOAD_BYTES_PER_MS);
    return new Promise((resolve, reject) => {
      const request = this.#transport.request(url, { method: "POST", agent: this.#agent, headers, timeout });
      request.on("error", reject).on("timeout", () => {
        this.#timeouts++;
        request.destroy(new Error("The peer is silent."));
      });
      request.on("response", (response) => {
        request.setTimeout(silenceMs);
        this.#read(response).then(resolve, reject);
      });
      request.end(body);
    });
  }

  async #read(response: http.IncomingMessage): Promise<PullLine> {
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
        for (const { name, digest } of last.records) this.#take(name, digest);
      }
    }
    if (last?.cursor === undefined) throw new Error("The response was cut off.");
    return last;
  }

  #take(name: string, digest: string): void {
    if (this.#digests.get(name) === digest) return;
    this.#digests.set(name, digest);
    if (this.isLoaded) this.#options.onChange(name);
  }
}

class StatusError extends Error {
  readonly status: number | undefined;

  constructor(status: number | undefined) {
    super(`The peer answered with ${status}.`);
    this.status = status;
  }
}
