/**
 * Applies the admission policy (`auth/admission.ts`) to peer links. It collects what the other end has proved, explains
 * rejections, and warns the operator while links without a credential are possible.
 */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { sourceOf } from "../auth/admission-guard.ts";
import { admit, isDirect } from "../auth/admission.ts";
import type { Admission, AdmissionSettings, Connection } from "../auth/admission.ts";
import type { Proxies } from "../auth/proxies.ts";
import { isLoopback } from "../base/network/host-port.ts";
import type { HostPort } from "../base/network/host-port.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { isLocalConnection, LOCAL_PROOF_HEADER, LocalProofs, NO_EVIDENCE } from "../members/local-proof.ts";
import type { LocalEvidence } from "../members/local-proof.ts";
import { NO_TLS_HEADER, writeNoTlsProof } from "./no-tls-proof.ts";

/** Whether the data folder has admitted links from other users or machines without a key. */
export interface KeylessLinks {
  readonly haveOccurred: boolean;
  readonly record: () => void;
}

export interface LinkGuardOptions {
  readonly folder: string;
  readonly listen: HostPort | undefined;
  readonly authorize: unknown;
  /** Links are then checked as they were with the login. */
  readonly hasLostLogin?: () => boolean;
  readonly keyless?: KeylessLinks;
  readonly insecure: boolean;
  readonly insecureLinks: boolean;
  /** The addresses that the operator gave. */
  readonly peers: readonly string[];
  readonly proxies: Proxies;
  readonly log: (line: LogLine) => void;
}

export interface LinkVerdict {
  /** Why the link is rejected. Undefined if it may start its handshake. */
  readonly refusal?: string | undefined;
  /** If set, the handshake must prove one of these public keys. */
  readonly expectedKeys?: readonly Uint8Array[] | undefined;
  /** The keys of the data folder that the other end has named, if that belongs to this user on this machine. */
  readonly sameUserKeys?: readonly Uint8Array[];
  /** This peer's own proofs, as header lines for the response to an incoming link. */
  readonly reply?: readonly string[];
  /** Whether the other end has proved that it is a peer on this machine, connected without a forwarder. */
  readonly local?: boolean;
  /** Whether the connection leaves this machine or passes through a proxy. */
  readonly remote?: boolean;
  /** Whether the link has no TLS, either here or at a reverse proxy, although this peer checks keys. */
  readonly isExposed?: boolean;
  /** Whether the link passes through an embedding program's server, which cannot offer peer TLS. */
  readonly isEmbedded?: boolean;
  /** The address that an incoming link comes from. */
  readonly source?: string | undefined;
}

export type IncomingEndpoint = "listener" | "embedded" | "single-document";

const REMEDY =
  "give all peers the same --key (option key), or authenticate them with `yarrow invite` or --trust (option trust)";
const NO_CREDENTIAL = `this peer requires a credential for links; ${REMEDY}; on a trusted network, --insecure-links (option insecureLinks) admits any peer`;
const SINGLE_DOCUMENT = "this address serves a single document and does not accept peer links";
const FULL_ACCESS = "and then read and write every document";
/** Rejected peers redial, so rejections are logged at most this often. */
const LOG_INTERVAL_MS = 60_000;

export class LinkGuard {
  readonly #options: LinkGuardOptions;
  readonly #credentials: PeerCredentials;
  readonly #problems: Problems;
  readonly #proofs: LocalProofs;
  /** Configured addresses that answered without proving anything. */
  readonly #unverified = new Set<string>();
  #peers: readonly string[];
  #loggedAt = Number.NEGATIVE_INFINITY;

  constructor(options: LinkGuardOptions, credentials: PeerCredentials, problems: Problems) {
    this.#options = options;
    this.#peers = options.peers;
    this.#credentials = credentials;
    this.#problems = problems;
    this.#proofs = new LocalProofs(options.folder, credentials.sign);
    credentials.statements.onOwned(() => this.#report());
    this.#report();
  }

  /** The current settings. They change when the cluster gets an owner. */
  readonly settings = (): AdmissionSettings => {
    const { authorize, hasLostLogin, keyless, insecure, insecureLinks } = this.#options;
    const checksKeys = this.#credentials.roleOf !== undefined;
    const authenticates = authorize !== undefined || hasLostLogin?.() === true;
    return { authenticates, checksKeys, insecure, insecureLinks, hasKeylessLinks: keyless?.haveOccurred === true };
  };

  /** Replaces the addresses that the operator gave. */
  setPeers(peers: readonly string[]): void {
    this.#peers = peers;
    for (const url of this.#unverified) if (!peers.includes(url)) this.#unverified.delete(url);
    this.#report();
  }

  /** Headers for the upgrade request of an outgoing link. The other peer may require them even if this one does not. */
  requestHeaders(socket: Socket): Readonly<Record<string, string>> {
    const proof = this.#proofs.write(socket, "dialler");
    return proof === undefined ? {} : { [LOCAL_PROOF_HEADER]: proof };
  }

  /** Judges an upgrade request for a link. Never rejects. */
  async incoming(request: IncomingMessage, endpoint: IncomingEndpoint): Promise<LinkVerdict> {
    const source = sourceOf(request, this.#options.proxies);
    const connection: Connection = { kind: "link", endpoint, source, proof: "none" };
    const { admission, evidence } = await this.#judge(connection, request);
    if (admission === "refused") {
      const refusal = endpoint === "single-document" ? SINGLE_DOCUMENT : NO_CREDENTIAL;
      this.#logRefusal(refusal, request);
      return { refusal };
    }
    const isKeyless = (admission === "open" || admission === "insecure") && evidence.proof !== "same-user";
    if (isKeyless && isDirect({ ...connection, proof: evidence.proof })) this.#options.keyless?.record();
    // The header names the data folder, so only a peer of the same user gets it.
    const local = evidence.proof === "same-user" ? this.#proofs.write(request.socket, "acceptor") : undefined;
    const reply = local === undefined ? [] : [`${LOCAL_PROOF_HEADER}: ${local}`];
    const isEmbedded = endpoint === "embedded";
    if (isEmbedded)
      reply.push(
        `${NO_TLS_HEADER}: ${writeNoTlsProof(this.#credentials, request, this.#options.listen !== undefined)}`,
      );
    const verdict = verdictOf(admission, evidence, source === "proxy" || request.socket instanceof TLSSocket);
    const remote = !verdict.local && (source === "proxy" || !isLocalConnection(request.socket));
    return { ...verdict, reply, remote, isEmbedded, source: this.#options.proxies.clientOf(request) };
  }

  /** Judges the upgrade response to a dial. Never rejects. */
  async outgoing(url: string, response: IncomingMessage, isProxied = false): Promise<LinkVerdict> {
    const { socket } = response;
    const connection: Connection = {
      kind: "link",
      endpoint: this.#peers.includes(url) ? "configured" : "discovered",
      source: isProxied ? "proxy" : isLoopback(socket.remoteAddress ?? "") ? "loopback" : "network",
      proof: socket instanceof TLSSocket && socket.authorized ? "certificate" : "none",
    };
    const { admission, evidence } = isProxied
      ? { admission: admit(connection, this.settings()), evidence: NO_EVIDENCE }
      : await this.#judge(connection, response);
    if (admission === "refused") return { refusal: `the peer at this discovered address has no credential; ${REMEDY}` };
    // A connection that closed during the check could not be identified, and will carry nothing.
    if (connection.endpoint === "configured" && !socket.destroyed) {
      if (admission === "insecure" && this.#peers.includes(url)) this.#unverified.add(url);
      else this.#unverified.delete(url);
      this.#report();
    }
    const remote = isProxied || !isLocalConnection(socket);
    return { ...verdictOf(admission, evidence, socket instanceof TLSSocket), remote };
  }

  async #judge(
    connection: Connection,
    { socket, headers }: IncomingMessage,
  ): Promise<{ readonly admission: Admission; readonly evidence: LocalEvidence }> {
    const header = headers[LOCAL_PROOF_HEADER];
    const writer =
      connection.endpoint === "configured" || connection.endpoint === "discovered" ? "acceptor" : "dialler";
    const evidence = typeof header === "string" ? await this.#proofs.verify(socket, writer, header) : NO_EVIDENCE;
    const proof = evidence.proof === "none" ? connection.proof : evidence.proof;
    return { admission: admit({ ...connection, proof }, this.settings()), evidence };
  }

  #report(): void {
    const exposure = this.#exposure();
    if (exposure === undefined) this.#problems.end("links");
    else this.#problems.report("links", `${exposure}; ${REMEDY}`);
  }

  #exposure(): string | undefined {
    const { authenticates, checksKeys, insecure, insecureLinks, hasKeylessLinks } = this.settings();
    if (!authenticates || checksKeys) return undefined;
    if (insecureLinks)
      return `with --insecure-links, any peer can link without a key, even through a proxy, ${FULL_ACCESS}`;
    if (insecure && hasKeylessLinks === true)
      return `this data folder has linked without a key, so with --insecure any peer that connects directly still can, ${FULL_ACCESS}`;
    if (this.#unverified.size === 0) return undefined;
    return `any peer that answers at ${[...this.#unverified].join(", ")} can link without a key, ${FULL_ACCESS}`;
  }

  #logRefusal(reason: string, request: IncomingMessage): void {
    const now = performance.now();
    if (now < this.#loggedAt + LOG_INTERVAL_MS) return;
    this.#loggedAt = now;
    const fields = { reason, address: this.#options.proxies.clientOf(request) };
    this.#options.log({ level: "warn", message: "rejected a peer link", fields });
  }
}

function verdictOf(admission: Admission, { proof, keys }: LocalEvidence, hasTls: boolean): LinkVerdict {
  return {
    expectedKeys: admission === "local-key" ? keys : undefined,
    sameUserKeys: keys,
    local: proof !== "none",
    isExposed: admission === "trusted-key" && !hasTls,
  };
}
