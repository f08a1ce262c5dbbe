/** Daemons of the previous release and of the working tree, in one cluster with access tokens and a shared link key. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { temporaryFolder } from "@yarrow/core/test/peers.ts";
import { COMMAND, Running, environmentWith } from "@yarrow/peer/test/helpers/command.ts";
import { freePort } from "@yarrow/testing/free-port";
import { run } from "@yarrow/testing/run";
import { PREVIOUS, installRelease, packRelease } from "../releases.ts";

export type Release = "previous" | "current";

export interface Cluster {
  readonly commands: Readonly<Record<Release, string>>;
  /** The flags that all its daemons have. */
  readonly flags: readonly string[];
  /** An access token that may do everything. */
  readonly token: string;
}

/** Installs the previous release in `folder`, and lets it make the keys and the token. */
export async function prepareCluster(folder: string): Promise<Cluster> {
  const { project } = await installRelease(await packRelease(PREVIOUS.commit, folder), folder);
  const previous = join(project, "node_modules/@yarrow/core/lib/peer/bin/yarrow.js");
  const ask = async (...words: string[]) =>
    JSON.parse(await run([process.execPath, previous, ...words, "--json"], folder));
  const { publicKey } = await ask("auth", "new");
  const { token } = await ask("token", "*", "--manage", "--for", "8h");
  const linkKey = join(folder, "link.key");
  await ask("key", "--file", linkKey);
  const flags = ["--cluster", "shop", "--auth", publicKey, "--key", linkKey];
  return { commands: { previous, current: COMMAND }, flags, token };
}

/** A data folder and an address, which outlast the daemons that run there. */
export class Site {
  readonly url: string;
  readonly #cluster: Cluster;
  readonly #address: string;
  readonly #data = temporaryFolder();
  #release: Release = "current";
  #daemon: Running | undefined;

  static async create(cluster: Cluster): Promise<Site> {
    return new Site(cluster, `127.0.0.1:${await freePort()}`);
  }

  constructor(cluster: Cluster, address: string) {
    this.url = `ws://${address}`;
    this.#cluster = cluster;
    this.#address = address;
    onTestFinished(async () => void (await this.#daemon?.end("SIGKILL")));
  }

  async start(release: Release, ...flags: string[]): Promise<void> {
    this.#release = release;
    const command = this.#cluster.commands[release];
    const words = ["serve", "--data", this.#data, "--listen", this.#address, ...this.#cluster.flags, ...flags];
    this.#daemon = new Running(spawn(process.execPath, [command, ...words], { env: environmentWith({}) }));
    await this.#daemon.lines(1);
  }

  /** Sends SIGTERM, and expects the daemon to end without an error. */
  async stop(): Promise<void> {
    expect(await this.#daemon!.end(), this.#daemon!.stderr).toBe(0);
  }

  logged(text: string): Promise<void> {
    return this.#daemon!.until(() => this.#daemon!.stderr.includes(text));
  }

  /** Runs the command of the daemon's release, which must succeed, and returns its JSON. */
  yarrow(...words: string[]) {
    return this.yarrowOf(this.#release, ...words);
  }

  async yarrowOf(release: Release, ...words: string[]) {
    const command = [process.execPath, this.#cluster.commands[release], ...words, "--data", this.#data, "--json"];
    return JSON.parse(await run(command, this.#data));
  }

  async request(method: string, path: string, body?: object | string): Promise<string> {
    const isText = typeof body === "string";
    const response = await fetch(`http://${this.#address}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${this.#cluster.token}`,
        "content-type": isText ? "text/plain" : "application/json",
      },
      body: isText ? body : JSON.stringify(body),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text;
  }

  /** The values by name. */
  async records(prefix: string): Promise<Record<string, unknown>> {
    const values = {};
    const query = new URLSearchParams({ prefix });
    for (;;) {
      const { records, next } = JSON.parse(await this.request("GET", `/records?${query}`));
      for (const { name, value } of records) values[name] = value;
      if (!next) return values;
      query.set("after", next);
    }
  }
}
