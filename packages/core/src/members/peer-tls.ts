/**
 * Peer TLS: mutual TLS 1.3 between peers, in which each side presents a self-signed certificate. A peer is identified
 * only by the key in it.
 */
import type { KeyObject } from "node:crypto";
import type { Socket } from "node:net";
import { createSecureContext, createServer, TLSSocket } from "node:tls";
import type { SecureContext, Server } from "node:tls";
import { LINK_SETUP_MS_MAX } from "../base/limits.ts";
import { publicBytes } from "./public-key.ts";
import { isPeerCertificate, peerCertificate, PEER_SERVER_NAME } from "./peer-certificate.ts";

/** No authority signs peer certificates. The link handshake checks the key against the members or the trusted keys. */
const COMMON = { minVersion: "TLSv1.3", rejectUnauthorized: false } as const;

export interface PeerTlsOptions {
  readonly secureContext: SecureContext;
  readonly servername: string;
  readonly minVersion: "TLSv1.3";
  readonly rejectUnauthorized: false;
}

export class PeerTls {
  readonly #folder: string;
  readonly #key: KeyObject;
  #context: Promise<SecureContext> | undefined;

  constructor(folder: string, key: KeyObject) {
    this.#folder = folder;
    this.#key = key;
  }

  /** Returns the TLS options for a dial. */
  async options(): Promise<PeerTlsOptions> {
    return { ...COMMON, secureContext: await this.#shown(), servername: PEER_SERVER_NAME };
  }

  /** Returns a server that does not listen itself, but is handed connections. */
  createServer(): Server {
    return createServer({
      ...COMMON,
      requestCert: true,
      handshakeTimeout: LINK_SETUP_MS_MAX,
      // Load the certificate on the first connection, so that start-up does not wait for it.
      SNICallback: (_name, answer) => {
        this.#shown().then(
          (context) => answer(null, context),
          (error: unknown) => answer(error instanceof Error ? error : new Error(String(error))),
        );
      },
    });
  }

  #shown(): Promise<SecureContext> {
    this.#context ??= peerCertificate(this.#folder, this.#key).then((cert) =>
      createSecureContext({ cert, key: this.#key.export({ type: "pkcs8", format: "pem" }), minVersion: "TLSv1.3" }),
    );
    return this.#context;
  }
}

/** A cache, because Node returns a server's certificate only once per socket. */
const KEYS = new WeakMap<Socket, Uint8Array>();

/** Returns the key that the other end proved in peer TLS, or undefined if the connection does not use peer TLS. */
export function peerKeyOf(socket: Socket): Uint8Array | undefined {
  if (!(socket instanceof TLSSocket) || KEYS.has(socket)) return KEYS.get(socket);
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined || !isPeerCertificate(certificate)) return undefined;
  const key = publicBytes(certificate.publicKey);
  KEYS.set(socket, key);
  return key;
}
