/**
 * Authentication between peers on one machine, without any setting. The dialling peer sends an HTTP header with its
 * upgrade request, and the accepting peer answers a valid one with its own:
 *
 *     Yarrow-Local: <data folder> <signature> <machine code>      (each in base64url)
 *
 * The signature covers both addresses and ports of the TCP connection, and is made with the key in the data folder. The
 * receiver checks it against that key file, which must be private to the receiver's own user. A forwarder opens a new
 * TCP connection, so a header that it passes on is invalid. The header contains no secret. Replaying it gains nothing,
 * because the link handshake must then prove the same key against a fresh nonce.
 *
 * The machine code is an HMAC of the same addresses, keyed with Linux's boot id, which every local user can read. It
 * shows that a peer of another user is connected directly. Other systems leave it empty.
 */
import { createHmac, createPrivateKey, timingSafeEqual } from "node:crypto";
import fs from "node:fs";
import type { Socket } from "node:net";
import path from "node:path";
import { SIGNATURE_BYTES } from "@yarrow/protocol";
import { openFile } from "../base/files/open-file.ts";
import { readOrEmpty } from "../base/files/read-or-empty.ts";
import { keyOfOwnFolder, recordOwnFolder } from "./own-folders.ts";
import { isLoopback } from "../base/network/host-port.ts";
import { KEY_FILE } from "./credentials.ts";
import { isSignedBy, publicBytes } from "./public-key.ts";

export const LOCAL_PROOF_HEADER = "yarrow-local";

/** A PEM file of an Ed25519 key has 119 bytes. */
const KEY_FILE_BYTES_MAX = 4_096;

/** The side of the connection that wrote a header. It is signed too, so that a header cannot be reflected. */
export type Side = "dialler" | "acceptor";

export interface LocalEvidence {
  readonly proof: "none" | "same-machine" | "same-user";
  /** With `same-user`: the link handshake must prove one of these public keys. */
  readonly keys: readonly Uint8Array[];
}

export const NO_EVIDENCE: LocalEvidence = { proof: "none", keys: [] };

export class LocalProofs {
  readonly #folder: string;
  readonly #sign: (statement: Uint8Array) => Uint8Array;
  #needsRecord = process.platform === "win32";

  constructor(folder: string, sign: (statement: Uint8Array) => Uint8Array) {
    this.#folder = folder;
    this.#sign = sign;
  }

  /** Returns the header for a connected socket, or undefined if the connection leaves this machine. */
  write(socket: Socket, writer: Side): string | undefined {
    if (!isLocalConnection(socket)) return undefined;
    if (this.#needsRecord) this.#record();
    const { local, remote } = tcpEnds(socket);
    const statement = statementOf(writer, local, remote);
    const parts = [Buffer.from(this.#folder), Buffer.from(this.#sign(statement)), machineCode(statement)];
    return parts.map((part) => part.toString("base64url")).join(" ");
  }

  /** Checks the header that the other end sent. Never rejects. */
  async verify(socket: Socket, writer: Side, header: string): Promise<LocalEvidence> {
    if (!isLocalConnection(socket)) return NO_EVIDENCE;
    const [folder, signature, code] = header.split(" ", 3).map((part) => Buffer.from(part, "base64url"));
    if (folder === undefined || signature?.length !== SIGNATURE_BYTES) return NO_EVIDENCE;
    const { local, remote } = tcpEnds(socket);
    const statement = statementOf(writer, remote, local);
    const key = await this.#readOwnKey(folder.toString());
    if (key !== undefined && isSignedBy(key, statement, signature)) return { proof: "same-user", keys: [key] };
    const expected = machineCode(statement);
    const isDirect = expected.length > 0 && code?.length === expected.length && timingSafeEqual(code, expected);
    return isDirect ? { proof: "same-machine", keys: [] } : NO_EVIDENCE;
  }

  #record(): void {
    try {
      recordOwnFolder(this.#folder, publicBytes(createPrivateKey(fs.readFileSync(path.join(this.#folder, KEY_FILE)))));
      this.#needsRecord = false;
    } catch {
      // Without a writable profile, the other peer treats this one as a stranger and reports that.
    }
  }

  /** Returns the public key of a data folder, if it belongs to this user. The path is untrusted input. */
  #readOwnKey(folder: string): Promise<Uint8Array | undefined> {
    return process.platform === "win32" ? keyOfOwnFolder(folder, () => this.#readKey(folder)) : this.#readKey(folder);
  }

  async #readKey(folder: string): Promise<Uint8Array | undefined> {
    if (!path.isAbsolute(folder)) return undefined;
    try {
      const file = path.join(folder, KEY_FILE);
      // Checked before opening, because opening a FIFO or a device can block.
      const before = await fs.promises.lstat(file);
      if (!before.isFile() || before.size > KEY_FILE_BYTES_MAX || !this.#isOwn(before)) return undefined;
      await using handle = await openFile(file, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK);
      // The owner of a parent folder could have swapped the file in between.
      const { dev, ino, uid } = await handle.stat();
      if (dev !== before.dev || ino !== before.ino || uid !== before.uid) return undefined;
      const key = createPrivateKey(await handle.readFile());
      return key.asymmetricKeyType === "ed25519" ? publicBytes(key) : undefined;
    } catch {
      return undefined;
    }
  }

  #isOwn({ uid, mode }: fs.Stats): boolean {
    // Windows has no modes. `keyOfOwnFolder` has checked the folder instead.
    if (process.platform === "win32") return true;
    // A peer that root runs gives its files to the owner of the parent folder, who can read the replica anyway.
    return (mode & 0o077) === 0 && (uid === process.geteuid?.() || uid === fs.statSync(this.#folder).uid);
  }
}

/** Whether the TCP connection ends on this machine, at a peer or at a forwarder. */
export function isLocalConnection({ remoteAddress, localAddress }: Socket): boolean {
  return remoteAddress !== undefined && (isLoopback(remoteAddress) || remoteAddress === localAddress);
}

/** Both ends of a connection as `address:port`, in a form that is the same on IPv4 and dual-stack sockets. */
function tcpEnds(socket: Socket): { readonly local: string; readonly remote: string } {
  return {
    local: endOf(socket.localAddress, socket.localPort),
    remote: endOf(socket.remoteAddress, socket.remotePort),
  };
}

function endOf(address: string | undefined, port: number | undefined): string {
  return `${address?.replace(/^::ffff:(?=\d+\.)|%.*$/gi, "")}:${port}`;
}

function statementOf(writer: Side, from: string, to: string): Buffer {
  return Buffer.from(`yarrow local link 1\0${writer} ${from} ${to}`);
}

let bootId: string | undefined;

function machineCode(statement: Buffer): Buffer {
  bootId ??= readOrEmpty("/proc/sys/kernel/random/boot_id").trim();
  return bootId === "" ? Buffer.alloc(0) : createHmac("sha256", bootId).update(statement).digest();
}
