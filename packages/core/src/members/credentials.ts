/**
 * A peer's credentials: the key pair in its data folder, and its list of trusted keys. The private key never leaves the
 * folder, so a copied folder is the same peer, while a restored backup is a new one. Alternatively, several peers share
 * a key from a file. A key only admits a peer: the peer id identifies it, and always comes from the data folder.
 */
import { createPrivateKey, generateKeyPairSync, randomBytes } from "node:crypto";
import type { KeyObject } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { equalBytes, NONCE_BYTES, YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import type { Credentials } from "@yarrow/replica";
import { messageOf } from "../base/errors/error-message.ts";
import { invalidConfig } from "../base/errors/invalid-config.ts";
import { EncryptedPeers } from "./encrypted-peers.ts";
import { Members } from "./members.ts";
import { formatKey, isSignedBy, KEY_START, parseKey, publicBytes, signBytes } from "./public-key.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { decodeCommentedText } from "../base/text/lenient-decoding.ts";
import { checkRights } from "../store/startup/boot-check.ts";
import { PeerTls } from "./peer-tls.ts";
import { createDataFolder, replaceFile } from "../base/files/private-file.ts";

export { formatKey };

export const KEY_FILE = "identity.key";
/** Keys in a list, which is far more than a cluster has peers. */
const TRUSTED_KEYS_MAX = 10_000;

/**
 * Returns the public key of a data folder, and creates the folder and the key pair if needed. Errors:
 * YARROW_STORE_FAILED.
 */
export function readPublicKey(folder: string): Uint8Array {
  createDataFolder(path.resolve(folder));
  return publicBytes(readKey(folder));
}

/** The key that a peer proves, and the keys that it admits. */
export interface PeerCredentials extends Credentials {
  readonly statements: Members;
  readonly tls: PeerTls;
  /** Whether links must use peer TLS. */
  readonly demandsTls: () => boolean;
}

/** The admission rules, which depend on how the peer is configured. */
type Policy = Pick<PeerCredentials, "roleOf" | "whyNot" | "whyNotClear" | "demandsTls">;

const NOT_SHARED = "does not have this peer's key; start both with the same --key file";
const NOT_ENCRYPTED = "did not use peer TLS, which peers with a shared key require";

/**
 * A peer admits the keys in its list of trusted keys, if it has one, or else the cluster's members, if the cluster has
 * an owner. A peer with a shared `key` also admits that key. A peer with none of the three checks no keys, and only
 * `auth/admission.ts` applies. Errors: YARROW_STORE_FAILED.
 */
export function createCredentials(
  folder: string,
  trust: TrustedKeys | undefined,
  log: (line: LogLine) => void = () => undefined,
  { key: shared }: { readonly key?: KeyObject | undefined } = {},
): PeerCredentials {
  const key = shared ?? readKey(folder);
  const members = new Members({ folder, key, log });
  const encrypted = new EncryptedPeers(folder);
  const others = trust === undefined ? memberPolicy(members) : listPolicy(trust, encrypted);
  const policy = shared === undefined ? others : withSharedKey(others, members.publicKey);
  return {
    publicKey: members.publicKey,
    nonce: () => new Uint8Array(randomBytes(NONCE_BYTES)),
    sign: (statement) => signBytes(key, statement),
    verify: isSignedBy,
    statements: members,
    tls: new PeerTls(folder, key),
    encrypted: (theirs) => encrypted.add(theirs),
    ...policy,
    // A getter, because the cluster may get its owner while the peer runs.
    get roleOf() {
      return policy.roleOf;
    },
  };
}

function listPolicy(trust: TrustedKeys, encrypted: EncryptedPeers): Policy {
  return {
    roleOf: (theirs) => trust.roleOf(theirs),
    // A `wss` address may be a proxy that terminates TLS, which the operator has chosen to trust. An embedded peer
    // uses TLS when it dials, although its server has none. Its key stays recorded, so each connection needs a proof.
    whyNotClear: (theirs, dialled, isEmbedded) =>
      dialled?.startsWith("ws://") === true && !isEmbedded && encrypted.has(theirs)
        ? encrypted.isDamaged
          ? `answers without TLS, and the list of peers that have used it is damaged; to allow that, delete ${encrypted.file}`
          : `linked over TLS before and now answers without it; if that is intended, remove its key from ${encrypted.file}`
        : undefined,
    demandsTls: () => false,
  };
}

function memberPolicy(members: Members): Policy {
  return {
    get roleOf() {
      return members.owned === undefined ? undefined : (theirs: Uint8Array) => members.roleOf(theirs);
    },
    whyNot: (theirs) => members.whyNot(theirs),
    // Without an owner, no key is checked and peer TLS would keep no one out.
    whyNotClear: () =>
      members.owned === undefined ? undefined : "did not use peer TLS, which members of a cluster require",
    demandsTls: () => members.owned !== undefined,
  };
}

/**
 * Also admits the peer's own key, as a writer unless the list or the owner makes it a follower. Such links always need
 * peer TLS, because without it a third party could relay the handshake between two holders of the key.
 */
function withSharedKey(others: Policy, own: Uint8Array): Policy {
  const isOnlyKey = (): boolean => others.roleOf === undefined;
  return {
    roleOf: (theirs) => others.roleOf?.(theirs) ?? (equalBytes(theirs, own) ? "writer" : undefined),
    whyNot: others.whyNot && ((theirs) => (isOnlyKey() ? NOT_SHARED : others.whyNot!(theirs))),
    whyNotClear: (theirs, ...link) => (equalBytes(theirs, own) ? NOT_ENCRYPTED : others.whyNotClear?.(theirs, ...link)),
    demandsTls: () => isOnlyKey() || others.demandsTls(),
  };
}

/** The last valid contents of a file with lines of the form `writer ed25519:… comment`. */
export class TrustedKeys {
  readonly file: string;
  #roles: ReadonlyMap<string, Role>;

  /** Errors: YARROW_CONFIG_INVALID. */
  constructor(file: string) {
    this.file = path.resolve(file);
    this.#roles = parseTrust(readText(this.file), this.file);
  }

  roleOf(publicKey: Uint8Array): Role | undefined {
    return this.#roles.get(formatKey(publicKey));
  }

  /** Reloads the file. If it is unreadable or invalid, the old list stays in effect. Errors: YARROW_CONFIG_INVALID. */
  reload(): void {
    const text = readText(this.file);
    // A file is empty while it is being rewritten, or after a write to a full disk. Accepting that would end all links.
    if (text.trim() === "")
      throw invalidConfig(`${this.file} is empty; to trust no keys at all, put a comment in the file`);
    this.#roles = parseTrust(text, this.file);
  }
}

/**
 * Parses a list into keys and roles. Letter case, quotes, and commas or colons between the words are ignored, since
 * they are unambiguous. Errors: YARROW_CONFIG_INVALID, with the line number.
 */
export function parseTrust(text: string, file: string): ReadonlyMap<string, Role> {
  const roles = new Map<string, Role>();
  for (const [index, line] of text.split("\n").entries()) {
    const [role = "", word = ""] = wordsOf(line);
    if (role === "" || role.startsWith("#")) continue;
    const fail = (problem: string): YarrowError => invalidConfig(`${file}:${index + 1}: ${problem}`);
    if (parseKey(role) !== undefined) {
      throw fail(`the key has no role before it; write \`writer ${role}\` or \`follower ${role}\``);
    }
    if (role !== "writer" && role !== "follower") {
      throw fail(`a line must start with writer or follower, not ${JSON.stringify(role.slice(0, 40))}`);
    }
    const bytes = parseKey(word);
    if (bytes === undefined)
      throw fail(`${JSON.stringify(word.slice(0, 80))} is not a valid key; use the output of \`yarrow key\``);
    const key = formatKey(bytes);
    if (roles.has(key) && roles.get(key) !== role) throw fail("this key is listed twice, with different roles");
    roles.set(key, role);
    if (roles.size > TRUSTED_KEYS_MAX) throw invalidConfig(`${file}: more than ${TRUSTED_KEYS_MAX} keys`);
  }
  return roles;
}

/** Splits a line into its role and key. Text copied from a terminal may still contain colour codes. */
function wordsOf(line: string): readonly string[] {
  const [role = "", ...rest] = stripVTControlCharacters(line)
    .split(/[\s,;"']+/)
    .filter((word) => word !== "");
  return [KEY_START.test(role) ? role : role.replace(/:$/, "").toLowerCase(), ...rest];
}

function readKey(folder: string): KeyObject {
  const file = path.join(folder, KEY_FILE);
  checkRights(folder, [file], fs.constants.R_OK);
  try {
    if (!fs.existsSync(file)) mintKey(file);
    return createPrivateKey(fs.readFileSync(file));
  } catch (error) {
    const detail = messageOf(error);
    throw new YarrowError("YARROW_STORE_FAILED", `cannot use the key of this peer, ${file}: ${detail}`, {
      cause: error,
      hint: "Restore the file, or delete it. The peer then creates a new key, which you must invite or add to the other peers' lists.",
    });
  }
}

function mintKey(file: string): void {
  replaceFile(file, generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }));
}

function readText(file: string): string {
  try {
    return decodeCommentedText(fs.readFileSync(file), { name: file });
  } catch (error) {
    throw invalidConfig(`cannot read the list of trusted keys: ${messageOf(error)}`);
  }
}
