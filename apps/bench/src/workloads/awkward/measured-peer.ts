/** A daemon under a reported memory limit, and what an operation costs it and a user of another document. */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { withMemoryLimit } from "../../servers/memory-limit.ts";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import { processorSeconds } from "../../measuring/processor-time.ts";
import { residentBytesOf } from "../../measuring/resident-memory.ts";
import { copyFolder } from "../size/filled-folder.ts";
import { pause, waitUntil } from "../../waiting.ts";

export interface Cost {
  readonly cpuMs: number;
  readonly turnMs: number;
  readonly waitMs: number;
  readonly peakMiB: number;
  readonly failure: string | undefined;
}

export interface Answer {
  readonly body: Buffer;
  readonly headers: Headers;
}

export const LIMIT_MIB = 512;
export const TIMEOUT_MS = 120_000;
const MIB = 2 ** 20;
const BYSTANDER_PAUSE_MS = 200;
const NOTE = "/documents/note?format=markdown";
const PRELOAD = fileURLToPath(new URL("../../../dist/workloads/awkward/preload.js", import.meta.url));

export class MeasuredPeer implements AsyncDisposable {
  readonly process: PeerProcess;
  /** In ms. The peers of one measurement share the list. */
  readonly #turns: number[];

  private constructor(process: PeerProcess, turns: number[]) {
    this.process = process;
    this.#turns = turns;
  }

  /** The turns of a peer that is linked to `source` count as those of the source. */
  static async start(data: string, source?: MeasuredPeer): Promise<MeasuredPeer> {
    const turns = source === undefined ? [] : source.#turns;
    const { nodeOptions, env } = withMemoryLimit(LIMIT_MIB);
    const process = await PeerProcess.start({
      data,
      port: await freePort(),
      cluster: "awkward",
      discovery: false,
      peers: source === undefined ? [] : [source.process.url],
      words: ["--authors"],
      nodeOptions: `${nodeOptions} --require ${JSON.stringify(PRELOAD)}`,
      env,
      onLine: (line) => {
        if (line.startsWith("turn ")) turns.push(Number(line.slice("turn ".length)));
      },
    });
    return new MeasuredPeer(process, turns);
  }

  /** `request` is a method and a path. Throws unless it succeeds. */
  async ask(request: string, body?: string | Uint8Array, type = "application/json"): Promise<Answer> {
    const [method, path] = request.split(" ") as [string, string];
    const token = await readFile(join(this.process.options.data, "admin.token"), "utf8");
    const headers = {
      authorization: `Bearer ${token.trim()}`,
      "content-type": body instanceof Uint8Array ? "application/octet-stream" : type,
    };
    const response = await fetch(new URL(path, this.process.adminUrl), {
      method,
      headers,
      body: body instanceof Uint8Array ? new Uint8Array(body) : body,
    });
    const answer = { body: Buffer.from(await response.arrayBuffer()), headers: response.headers };
    if (!response.ok) throw new Error(`HTTP ${response.status}`, { cause: String(answer.body) });
    return answer;
  }

  /** Keeps the memory that earlier operations have left out of the next one's figure. */
  async refresh(): Promise<void> {
    if ((residentBytesOf(this.process.pid) ?? Infinity) > (LIMIT_MIB / 2) * MIB) {
      await this.process.stop();
      await this.process.restart();
    }
    await this.ask(`PUT ${NOTE}`, "A line of a short note.\n\n".repeat(60), "text/markdown");
  }

  /** Starts again on a copy of this folder. */
  async reset(original: string): Promise<void> {
    const { data } = this.process.options;
    await this.process.kill();
    await rm(data, { recursive: true });
    await copyFolder(original, data);
    await this.process.restart();
  }

  /** Includes the background work that the operation causes. */
  async measure(operation: () => Promise<unknown>): Promise<Cost> {
    const { pid } = this.process;
    await this.#settled();
    await this.ask(`GET ${NOTE}`);
    // Resets the peak of the resident size; see proc_pid_clear_refs(5).
    await writeFile(`/proc/${pid}/clear_refs`, "5");
    this.#turns.length = 0;
    const seconds = processorSeconds(pid);
    const ended = new AbortController();
    const [outcome, bystander] = await Promise.allSettled([
      operation()
        .then(() => this.#settled())
        .finally(() => ended.abort()),
      this.#longestRead(ended.signal),
    ]);
    if (bystander.status === "rejected") throw bystander.reason;
    return {
      cpuMs: 1_000 * (processorSeconds(pid) - seconds),
      turnMs: Math.max(0, ...this.#turns),
      waitMs: bystander.value,
      peakMiB: residentBytesOf(pid, "VmHWM")! / MIB,
      failure: outcome.status === "rejected" ? (outcome.reason as Error).message : undefined,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.process.kill();
  }

  async #longestRead(ended: AbortSignal): Promise<number> {
    let longestMs = 0;
    while (!ended.aborted) {
      const startedMs = performance.now();
      await this.ask(`GET ${NOTE}`);
      longestMs = Math.max(longestMs, performance.now() - startedMs);
      await pause(BYSTANDER_PAUSE_MS);
    }
    return longestMs;
  }

  /** Rejects if a job has run out of memory. Other work that is stuck counts as ended. */
  async #settled(): Promise<void> {
    let isOutOfMemory = false;
    const isSettled = async (): Promise<boolean> => {
      const { background = [], problems } = JSON.parse(await this.process.admin("/status")) as {
        background?: unknown[];
        problems: { part: string }[];
      };
      isOutOfMemory = problems.some(({ part }) => part === "memory");
      if (background.length === 0 || isOutOfMemory || problems.some(({ part }) => part === "unsaved")) return true;
      // Asking more often would add to the peer's CPU time.
      await pause(BYSTANDER_PAUSE_MS);
      return false;
    };
    await waitUntil(isSettled, { timeoutMs: TIMEOUT_MS, describe: () => "the background work" });
    if (isOutOfMemory) throw new Error("out of memory");
  }
}
