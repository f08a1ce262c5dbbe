/**
 * The cluster owner's signing key, a file on the machine where invitations are created. Peers never hold it, so a
 * stolen peer cannot admit, promote or expel others.
 */
import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import type { KeyObject } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import type { ClusterId, PeerId, Role } from "@yarrow/protocol";
import { publishSecretFile } from "../base/files/private-file.ts";
import { writeInvitation } from "./invitation.ts";
import { formatKey, parseKey, publicBytes } from "./public-key.ts";
import { signStatement } from "./statement.ts";
import type { Standing } from "./statement.ts";

export interface OwnerSays {
  readonly clusterId: ClusterId;
  readonly peerId: PeerId;
  /** In the form that `yarrow key` prints. */
  readonly publicKey: string;
  readonly standing: Standing;
  readonly at: number;
}

export interface OwnerInvites {
  readonly clusterId: ClusterId;
  /** The public key of the host, which is the peer that will admit the new one. */
  readonly host: string;
  /** The host's address. */
  readonly address: string;
  /** The public keys that sign the host's access tokens. */
  readonly signInKeys: readonly string[];
  /** Whether the host checks writes with `validate`. */
  readonly hasRules: boolean;
  readonly role: Role;
  readonly at: number;
  readonly until: number;
}

export class Owner {
  readonly #key: KeyObject;

  private constructor(key: KeyObject) {
    this.#key = key;
  }

  /** Returns undefined if the file does not exist. Errors: YARROW_CONFIG_INVALID. */
  static open(file: string): Owner | undefined {
    if (!fs.existsSync(file)) return undefined;
    try {
      const key = createPrivateKey(fs.readFileSync(file));
      if (key.asymmetricKeyType === "ed25519") return new Owner(key);
    } catch {
      // Drop the library's message, which might quote part of the key.
    }
    throw new YarrowError(
      "YARROW_CONFIG_INVALID",
      `${path.resolve(file)} cannot be read as the key of a cluster's owner`,
    );
  }

  /** Creates the key file, readable only by this user, and its folder. Fails with EEXIST if the file exists. */
  static create(file: string): Owner {
    const { privateKey } = generateKeyPairSync("ed25519");
    publishSecretFile(file, privateKey.export({ type: "pkcs8", format: "pem" }));
    return new Owner(privateKey);
  }

  get publicKey(): string {
    return formatKey(publicBytes(this.#key));
  }

  /** Signs a statement for `POST /members`. */
  say({ clusterId: cluster, publicKey, ...said }: OwnerSays): string {
    const bytes = signStatement(this.#key, { ...said, cluster, publicKey: bytesOf(publicKey) });
    return Buffer.from(bytes).toString("base64url");
  }

  invite({ clusterId: cluster, host, ...wanted }: OwnerInvites): string {
    return writeInvitation(this.#key, { ...wanted, cluster, host: bytesOf(host) });
  }
}

function bytesOf(publicKey: string): Uint8Array {
  const bytes = parseKey(publicKey);
  if (bytes === undefined) throw new YarrowError("YARROW_CONFIG_INVALID", `"${publicKey}" is not a valid public key`);
  return bytes;
}
