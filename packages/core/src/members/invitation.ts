/**
 * The invitation format, which `yarrow invite` prints and `yarrow serve --join` reads. An invitation contains a secret
 * that is never sent to another peer or stored. The new peer uses it to sign an application that is valid only for its
 * own key.
 *
 *     token = "yarrow-" and in base64url: secret (16), owner's key (32), permission, words, checksum (4)
 *     words = the address, then the public keys that sign access tokens or `untold`, separated by spaces
 *
 * If the host has rules, a tab ends the address. Every reader trims the address, so one that does not know the mark can
 * still join. It would take a further word for a key.
 */
import { createHash, randomBytes } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { normalPeerAddress, Reader, unlessInvalid } from "@yarrow/protocol";
import type { PeerId } from "@yarrow/protocol";
import { readPermission, signApplication, signPermission } from "./permission.ts";
import type { Permission } from "./permission.ts";
import { keyOfSeed, publicBytes } from "./public-key.ts";

/** Replaces the keys when the host authenticates clients in a way that does not fit into an invitation. */
export const SIGN_IN_UNTOLD = "untold";

const TOKEN_PREFIX = "yarrow-";
const RULES_MARK = "\t";
const SECRET_BYTES = 16;
const CHECKSUM_BYTES = 4;

/** A parsed invitation. */
export interface Invitation {
  readonly owner: Uint8Array;
  readonly permission: Permission;
  /** The address of the host, which is the peer that admits the new one. */
  readonly address: string;
  /** The public keys that sign the host's access tokens, so that a token works on every peer of the cluster. */
  readonly signInKeys: readonly string[];
  /** Whether the host checks writes with `validate`. */
  readonly hasRules: boolean;
  /** Creates the application that the new peer presents to the host. */
  readonly apply: (peerId: PeerId, publicKey: Uint8Array) => Uint8Array;
}

type Contents = Omit<Permission, "secretKey"> & Pick<Invitation, "address" | "signInKeys" | "hasRules">;

export function writeInvitation(owner: KeyObject, { address, signInKeys, hasRules, ...permission }: Contents): string {
  const secret = randomBytes(SECRET_BYTES);
  const secretKey = publicBytes(keyOfSecret(secret));
  const permitted = signPermission(owner, { ...permission, secretKey });
  const words = [hasRules ? address + RULES_MARK : address, ...signInKeys];
  const body = Buffer.concat([secret, publicBytes(owner), permitted, Buffer.from(words.join(" "))]);
  return TOKEN_PREFIX + Buffer.concat([body, checksumOf(body)]).toString("base64url");
}

/** Decodes an invitation. The description of a problem never quotes the token, because it is a secret. */
export function parseInvitation(text: string): { readonly value: Invitation } | { readonly problem: string } {
  const start = text.lastIndexOf(TOKEN_PREFIX);
  if (start === -1)
    return { problem: `is not an invitation: the output of \`yarrow invite\` starts with ${TOKEN_PREFIX}` };
  // Mail programs wrap long lines and add quote marks. The checksum shows whether what remains is complete.
  const letters = text.slice(start + TOKEN_PREFIX.length).replaceAll(/[^\w-]/g, "");
  const bytes = Buffer.from(letters, "base64url");
  const value = unlessInvalid(() => readBody(bytes));
  return value === undefined
    ? {
        problem: "is a truncated or altered invitation; copy all of it, or create a new one with `yarrow invite`",
      }
    : { value };
}

function readBody(bytes: Buffer): Invitation | undefined {
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!checksumOf(body).equals(bytes.subarray(-CHECKSUM_BYTES))) return undefined;
  const reader = new Reader(body);
  const secret = keyOfSecret(reader.take(SECRET_BYTES));
  const owner = new Uint8Array(reader.take(32));
  const start = reader.position;
  const permission = readPermission(owner, reader);
  const permitted = new Uint8Array(body.subarray(start, reader.position));
  const [first = "", ...signInKeys] = body.subarray(reader.position).toString().split(" ");
  const address = normalPeerAddress(first);
  if (permission === undefined || address === undefined) return undefined;
  const apply = (peerId: PeerId, publicKey: Uint8Array): Uint8Array =>
    signApplication(secret, permitted, { peerId, publicKey });
  return { owner, permission, address, signInKeys, hasRules: first.endsWith(RULES_MARK), apply };
}

function keyOfSecret(secret: Uint8Array): KeyObject {
  return keyOfSeed(createHash("sha256").update("yarrow invitation secret\0").update(secret).digest());
}

function checksumOf(body: Uint8Array): Buffer {
  return createHash("sha256").update(body).digest().subarray(0, CHECKSUM_BYTES);
}
