/** The peers of one load, in one of the setups that applications run. */
import { readFileSync } from "node:fs";
import tls from "node:tls";
import { createApplicationKey, signToken } from "@yarrow/core/command";
import { BATCH } from "../backend/server.ts";
import { Api, type NamedValue } from "../spaces/api.ts";
import { spaceNames, writeSpacesConfig } from "../spaces/host.ts";
import { writeCertificate } from "../../servers/certificate.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import type { PeerOptions, PeerProcess } from "../../servers/processes.ts";
import { waitUntil } from "../../waiting.ts";
import { EMBEDDED_SERVICE, sessionOf } from "./embedded-service.ts";

export const SPACES = 10;

export const SETUPS = {
  tokens: "tokens",
  tls: "TLS",
  spaces: `${SPACES} spaces`,
  embedded: "embedded",
} as const;

export type Setup = keyof typeof SETUPS;

export interface ServingPeer {
  readonly process: PeerProcess;
  /** For clients. */
  readonly url: string;
  readonly backend: Api;
}

const READY_TIMEOUT_MS = 120_000;
const TOKEN_MS = 3_600_000;

export class Deployment implements AsyncDisposable {
  readonly #set: PeerSet;
  readonly #setup: Setup;
  readonly #key = createApplicationKey();
  readonly #options: Partial<PeerOptions>;

  private constructor(set: PeerSet, setup: Setup, indexes: readonly string[]) {
    this.#set = set;
    this.#setup = setup;
    const { words = [], ...options } = this.#prepare();
    this.#options = { ...options, words: [...words, ...indexes.flatMap((field) => ["--index", field])] };
  }

  static async make(setup: Setup, indexes: readonly string[] = []): Promise<Deployment> {
    return new Deployment(await PeerSet.make("devices"), setup, indexes);
  }

  /** The start of the names of each tenant. Only the setup with spaces has several. */
  get tenants(): string[] {
    return spaceNames(this.#setup === "spaces" ? SPACES : 1).map((name) => `${name}/`);
  }

  tenantOf(user: number): string {
    const { tenants } = this;
    return tenants[user % tenants.length]!;
  }

  async tokenOf(user: string, prefix: string): Promise<string> {
    if (this.#setup === "embedded") return sessionOf(user, prefix);
    const documents = { [`${prefix}*`]: "write" } as const;
    return (await signToken({ privateKey: this.#key.privateKey, user, documents, forMs: TOKEN_MS }))!;
  }

  /** Starts a peer that links to the earlier ones, and resolves when it has their documents. */
  async addPeer(): Promise<ServingPeer> {
    const peers = this.#set.peers.map((peer) => this.#urlOf(peer));
    const process = await this.#set.add(`peer-${peers.length}`, { ...this.#options, peers });
    const peer = { process, url: this.#urlOf(process), backend: new Api(process) };
    for (const tenant of this.tenants) {
      // A peer refuses devices until its initial sync has ended.
      const isServing = async (): Promise<boolean> => {
        await peer.backend.ask("POST", `/documents?prefix=${tenant}`, { writes: [] });
        return true;
      };
      await waitUntil(isServing, { timeoutMs: READY_TIMEOUT_MS, describe: () => `${peer.url} to serve ${tenant}` });
    }
    return peer;
  }

  /** Writes the records in bulk. */
  async write({ backend }: ServingPeer, records: readonly NamedValue[]): Promise<void> {
    for (const tenant of this.tenants) {
      const own = records.filter(({ name }) => name.startsWith(tenant));
      for (let at = 0; at < own.length; at += BATCH)
        await backend.ask("POST", `/records?prefix=${tenant}`, { records: own.slice(at, at + BATCH) });
    }
  }

  /** Resolves when the peer's index answers the conditions for every tenant. */
  async untilIndexed({ backend }: ServingPeer, where: object): Promise<void> {
    const query = `where=${encodeURIComponent(JSON.stringify(where))}&timeoutMs=60000`;
    for (const tenant of this.tenants) await backend.ask("GET", `/records?prefix=${tenant}&${query}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#set[Symbol.asyncDispose]();
  }

  #urlOf({ url }: PeerProcess): string {
    return this.#setup === "tls" ? url.replace("ws:", "wss:") : url;
  }

  /** Writes the files that the setup needs. */
  #prepare(): Partial<PeerOptions> {
    const { scratch } = this.#set;
    const tokens = ["--auth", this.#key.publicKey, "--insecure-links"];
    switch (this.#setup) {
      case "tokens":
        return { words: tokens };
      case "tls": {
        const { cert, key } = writeCertificate(scratch.path);
        // Yarrow's client uses the global `fetch` and `WebSocket`, which take no authority of their own.
        tls.setDefaultCACertificates([readFileSync(cert, "utf8")]);
        return { words: [...tokens, "--tls-cert", cert, "--tls-key", key, "--tls-ca", cert] };
      }
      case "spaces":
        return { words: [...tokens, "--config", writeSpacesConfig(scratch.inside("spaces.yaml"), spaceNames(SPACES))] };
      case "embedded":
        return { program: { path: EMBEDDED_SERVICE } };
    }
  }
}
