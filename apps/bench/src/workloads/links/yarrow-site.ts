/** A Yarrow daemon with peer TLS, controlled through the socket in its data folder, which any namespace can reach. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import type { PeerStatus } from "@yarrow/core";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import { batchesOf } from "../records/dataset.ts";
import type { Place, Records, Site } from "./site.ts";

export const CLUSTER = "links";
const WRITES_AT_ONCE = 16;

/** Returns the key file that all data folders in `parent` share. */
export function sharedKey(parent: string): string {
  const file = join(parent, "shared.key");
  if (existsSync(file)) return file;
  const { privateKey } = generateKeyPairSync("ed25519");
  writeFileSync(file, privateKey.export({ type: "pkcs8", format: "pem" }), { mode: 0o600 });
  return file;
}

export class YarrowSite implements Site {
  readonly port: number;
  #process: PeerProcess;

  private constructor(process: PeerProcess) {
    this.#process = process;
    this.port = process.options.port;
  }

  static async start({ folder, host, ip }: Place, flags: readonly string[] = []): Promise<YarrowSite> {
    const port = await freePort();
    const listen = ip === undefined ? [] : ["--listen", `${ip}:${port}`];
    const words = ["--key", sharedKey(dirname(folder)), ...listen, ...flags];
    const env = { YARROW_WEBHOOK_SECRET: `whsec_${btoa("a secret for the links benchmark")}` };
    const before = host?.command([]) ?? [];
    return new YarrowSite(await PeerProcess.start({ data: folder, port, cluster: CLUSTER, words, before, env }));
  }

  get pid(): number {
    return this.#process.pid;
  }

  async put(records: Records): Promise<void> {
    for (const batch of batchesOf(Object.entries(records), WRITES_AT_ONCE))
      await Promise.all(batch.map(([name, value]) => this.#ask("PUT", `/documents/${name}?shared=true`, value)));
  }

  async change(name: string, status: string): Promise<void> {
    await this.#ask("PATCH", `/documents/${name}?shared=true`, { status });
  }

  async count(): Promise<number> {
    return (await this.status()).documents.alive;
  }

  async status(): Promise<PeerStatus> {
    return JSON.parse(await this.#ask("GET", "/status")) as PeerStatus;
  }

  async link(address: string, role: "writer" | "follower" = "writer"): Promise<void> {
    await this.#process.stop();
    this.#process = await PeerProcess.start({ ...this.#process.options, peers: [`ws://${address}`], role });
  }

  async reconnect(between: () => Promise<void>): Promise<void> {
    await this.#ask("POST", "/links/pause", {});
    await between();
    await this.#ask("POST", "/links/resume", {});
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#process.kill();
  }

  async #ask(method: string, path: string, body?: object): Promise<string> {
    const socketPath = join(this.#process.options.data, "control.sock");
    const headers = { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
    const sent = request({ socketPath, method, path, headers, agent: false }).end(JSON.stringify(body));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const answer = await text(response);
    if (response.statusCode! >= 300) throw new Error(`The peer answered ${method} ${path} with ${answer}`);
    return answer;
  }
}
