/**
 * Ed25519 private keys in files that the operator supplies: the shared key (`--key`) and the owner's key. The file's
 * mode and owner are not checked, because Kubernetes mounts a Secret as a group-readable file of root behind a symlink.
 * Errors never quote the file's contents.
 */
import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import type { KeyObject } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { giveToOwner, publishSecretFile } from "../base/files/private-file.ts";
import { decodeLeniently } from "../base/text/lenient-decoding.ts";
import { formatKey, publicBytes } from "./public-key.ts";

/** A key has 119 bytes. This leaves space for comments, or for a certificate in the same file. */
const FILE_BYTES_MAX = 64 * 1024;
const PEM_KEY = /-----BEGIN PRIVATE KEY-----([^-]*)-----END PRIVATE KEY-----/g;
const HINT = "Create a key with `yarrow key --file FILE` or `openssl genpkey -algorithm ed25519 -out FILE`.";

/** Files that are easily mistaken for a key. The second pattern from the end is "-----BEGIN" in base64. */
const MISTAKES: readonly (readonly [RegExp, string])[] = [
  [/^\s*$/, "is empty"],
  [/BEGIN ENCRYPTED PRIVATE KEY/, "is encrypted; remove the passphrase with `openssl pkey`"],
  [/BEGIN OPENSSH PRIVATE KEY/, "is in OpenSSH format, not PKCS #8"],
  [/BEGIN (?:RSA|EC|DSA) PRIVATE KEY/, "is not an Ed25519 key"],
  [/BEGIN PRIVATE KEY/, "is truncated or damaged"],
  [/BEGIN PUBLIC KEY|^\s*(?:ssh-)?ed25519[: ]/, "contains a public key, not a private key"],
  [/^\s*LS0tLS1CRUdJT/, "is base64-encoded; decode it with `base64 -d`"],
  [/BEGIN CERTIFICATE/, "contains a certificate, not a private key"],
  [/\0/, "contains no private key in PEM format, and may be UTF-16 without a byte order mark; save it as UTF-8"],
];

/** Errors: YARROW_CONFIG_INVALID. */
export function readKeyFile(file: string): KeyObject {
  const text = readText(file);
  const [block, another] = text.matchAll(PEM_KEY);
  if (another !== undefined) throw invalid(file, "contains more than one private key");
  const key = block && decodeKey(block[1]!);
  if (key?.asymmetricKeyType === "ed25519") return key;
  if (key !== undefined) {
    const hint = `For the key of a TLS certificate, use --tls-key (option tls.key). ${HINT}`;
    throw invalid(file, `contains a key of type ${key.asymmetricKeyType ?? "unknown"}, not Ed25519`, hint);
  }
  throw invalid(file, MISTAKES.find(([pattern]) => pattern.test(text))?.[1] ?? "contains no private key in PEM format");
}

/** Errors: YARROW_CONFIG_INVALID. */
export function publicKeyOfFile(file: string): string {
  return formatKey(publicBytes(readKeyFile(file)));
}

/**
 * Returns the public key of a key file, and first creates the file and its folder if they are missing. Concurrent calls
 * get the same key. Errors: YARROW_CONFIG_INVALID.
 */
export function ensureKeyFile(file: string): { readonly publicKey: string; readonly isNew: boolean } {
  const isNew = !fs.existsSync(file) && createKeyFile(file);
  return { publicKey: publicKeyOfFile(file), isNew };
}

/** Returns false if the name exists already. */
function createKeyFile(file: string): boolean {
  const text = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  try {
    publishSecretFile(file, text, giveToOwner);
    return true;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    throw invalid(file, `cannot be created: ${message}`, "Choose a folder in which this user can write.");
  }
}

/** Ignores white space and the escaped line breaks of a key that has passed through JSON or an environment variable. */
function decodeKey(body: string): KeyObject | undefined {
  try {
    const der = Buffer.from(body.replaceAll(/\\[rn]/g, ""), "base64");
    return createPrivateKey({ key: der, format: "der", type: "pkcs8" });
  } catch {
    return undefined;
  }
}

function readText(file: string): string {
  if (file.includes("PRIVATE KEY")) {
    throw new YarrowError("YARROW_CONFIG_INVALID", "key must be the path of a file, not the key itself");
  }
  let problem: string;
  try {
    const found = fs.statSync(file);
    if (found.isFile() && found.size <= FILE_BYTES_MAX) return decodeLeniently(fs.readFileSync(file));
    // Docker creates a folder when the source of a bind mount is missing.
    problem = found.isFile() ? "is too large for a key" : found.isDirectory() ? "is a folder" : "is not a regular file";
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "EACCES") {
      throw invalid(file, "is not readable by this user", "Change its owner or mode. In Kubernetes, set fsGroup.");
    }
    problem = code === "ENOENT" ? "does not exist" : `cannot be read: ${message}`;
  }
  throw invalid(file, problem);
}

function invalid(file: string, problem: string, hint = HINT): YarrowError {
  return new YarrowError("YARROW_CONFIG_INVALID", `the key file ${path.resolve(file)} ${problem}`, { hint });
}
