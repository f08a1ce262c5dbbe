/**
 * Loads the TLS server certificate and its private key in the forms that operators have them: PEM with any text around
 * it, DER, PKCS #12, both in one file, the chain in any order, and with or without a passphrase.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { KeyObject } from "node:crypto";
import fs from "node:fs";
import { Socket } from "node:net";
import path from "node:path";
import tls from "node:tls";
import type { SecureContext, SecureContextOptions } from "node:tls";
import type { YarrowError } from "@yarrow/protocol";
import { messageOf } from "../errors/error-message.ts";
import { invalidConfig } from "../errors/invalid-config.ts";
import { decodeCommentedText, decodeLeniently } from "../text/lenient-decoding.ts";

export interface CertificateFiles {
  /** The path of the certificate and its chain. */
  readonly cert: string;
  /** The path of the private key. Default: the certificate's file. */
  readonly key?: string | undefined;
  /** The path of a file whose first line is the passphrase of the key or of the PKCS #12 file. */
  readonly passphraseFile?: string | undefined;
}

type TlsOptions = Pick<SecureContextOptions, "cert" | "key" | "pfx" | "passphrase">;

interface Loaded {
  readonly options: TlsOptions;
  readonly leaf: X509Certificate;
}

interface SavedFile {
  readonly file: string;
  readonly bytes: Buffer;
  readonly blocks: readonly { readonly label: string; readonly pem: string }[];
}

/** Automatic renewal happens long before only this share of a certificate's lifetime is left. */
const LIFETIME_LEFT_MIN = 1 / 10;
const PEM = /-----BEGIN ([A-Z0-9 ]+)-----[\s\S]+?-----END \1-----/g;
/** A PKCS #12 file is an ASN.1 sequence that starts with the version number 3 (RFC 7292, section 4). */
const PKCS12_START = /^30(?:80|82.{4}|83.{6})020103/;
const FORMAT_HINT = "The file must be in PEM or DER format. PEM in UTF-16 needs a byte order mark.";
const PASSPHRASE_HINT =
  "Put the passphrase in a file and pass it as --tls-passphrase-file (option tls.passphraseFile).";

export class Certificate {
  /** The files to watch for changes. */
  readonly files: readonly string[];
  #loaded: Loaded;

  /** Errors: YARROW_CONFIG_INVALID. */
  constructor({ cert, key = cert, passphraseFile }: CertificateFiles) {
    this.files = [cert, key, passphraseFile ?? []].flat().map((file) => path.resolve(file));
    this.#loaded = this.#load();
  }

  /** The certificate and key as options for `node:tls`. */
  get shown(): TlsOptions {
    return this.#loaded.options;
  }

  /** Reads the files again. If they are invalid or do not match, the old pair stays. Errors: YARROW_CONFIG_INVALID. */
  reload(): void {
    this.#loaded = this.#load();
  }

  /** Why browsers reject the certificate now or will soon. */
  troubleAt(nowMs: number): string | undefined {
    const { validFromDate, validToDate } = this.#loaded.leaf;
    const [fromMs, toMs] = [validFromDate.getTime(), validToDate.getTime()];
    const [from, to] = [validFromDate, validToDate].map((date) => date.toISOString().slice(0, 16).concat("Z"));
    if (nowMs < fromMs) return `the certificate is not valid before ${from}; check this machine's clock`;
    if (nowMs >= toMs) return `the certificate expired at ${to}`;
    const expiresSoon = toMs - nowMs < (toMs - fromMs) * LIFETIME_LEFT_MIN;
    return expiresSoon ? `the certificate expires at ${to} and has not been renewed` : undefined;
  }

  #load(): Loaded {
    const [certFile, keyFile, passphraseFile] = this.files as readonly [string, string, string?];
    const passphrase = passphraseFile === undefined ? undefined : readPassphrase(passphraseFile);
    const saved = readFile(certFile);
    if (isPkcs12(saved) && keyFile === certFile) return loadPkcs12(saved, passphrase);
    const key = keyIn(readFile(keyFile), passphrase);
    const chain = certificatesIn(saved);
    const leaf = chain.find((certificate) => certificate.checkPrivateKey(key));
    if (leaf === undefined) {
      const hint =
        "Use the key that the certificate was issued for. A running peer keeps the old pair until both match.";
      throw invalidConfig(`the key in ${keyFile} does not match the certificate in ${certFile}`, hint);
    }
    const options = {
      cert: [leaf, ...chain.filter((certificate) => certificate !== leaf)].map(String).join(""),
      key: key.export({ type: "pkcs8", format: "pem" }),
    };
    try {
      tls.createSecureContext(options);
    } catch (error) {
      const hint = "Create a new certificate with an ECDSA P-256 key or an RSA key of at least 2048 bits.";
      throw invalidConfig(`cannot use the certificate in ${certFile}: ${messageOf(error)}`, hint);
    }
    return { options, leaf };
  }
}

/** All certificates in a PEM or DER file. Errors: YARROW_CONFIG_INVALID. */
export function readCertificates(file: string): readonly X509Certificate[] {
  return certificatesIn(readFile(file));
}

function certificatesIn(saved: SavedFile): readonly X509Certificate[] {
  const { file, bytes, blocks } = saved;
  const certificates = blocks.filter(({ label }) => /^(?:TRUSTED |X509 )?CERTIFICATE$/.test(label));
  if (blocks.length > 0 && certificates.length === 0) throw invalidConfig(`there is no certificate in ${file}`);
  try {
    return blocks.length === 0 ? [new X509Certificate(bytes)] : certificates.map(({ pem }) => new X509Certificate(pem));
  } catch (error) {
    const hint = isPkcs12(saved)
      ? "This is a PKCS #12 file, which includes its key. Pass it as --tls-cert and omit --tls-key."
      : FORMAT_HINT;
    throw invalidConfig(`${file} is not a certificate: ${messageOf(error)}`, hint);
  }
}

function isPkcs12({ bytes }: SavedFile): boolean {
  return PKCS12_START.test(bytes.toString("hex", 0, 8));
}

function loadPkcs12({ file, bytes }: SavedFile, passphrase: string | undefined): Loaded {
  const options = { pfx: bytes, passphrase };
  let secureContext: SecureContext;
  try {
    secureContext = tls.createSecureContext(options);
  } catch (error) {
    if (/mac verify failure/i.test(messageOf(error))) throw passphraseError(file, passphrase);
    const hint = "Convert it to PEM with `openssl pkcs12 -legacy -in FILE -out both.pem`.";
    throw invalidConfig(`cannot use the PKCS #12 file ${file}: ${messageOf(error)}`, hint);
  }
  // Node exposes the certificate of a context only through a socket. This one is never connected.
  const socket = new tls.TLSSocket(new Socket(), { secureContext });
  const leaf = socket.getX509Certificate();
  socket.destroy();
  if (leaf === undefined) throw invalidConfig(`there is no certificate in ${file}`);
  return { options, leaf };
}

function keyIn({ file, bytes, blocks }: SavedFile, passphrase: string | undefined): KeyObject {
  const pem = blocks.find(({ label }) => label.endsWith("PRIVATE KEY"))?.pem;
  if (blocks.length > 0 && pem === undefined) throw invalidConfig(`there is no private key in ${file}`);
  const forms =
    pem === undefined
      ? (["pkcs8", "pkcs1", "sec1"] as const).map((type) => ({ key: bytes, format: "der", type }) as const)
      : [{ key: pem }];
  for (const form of forms) {
    try {
      return createPrivateKey({ ...form, passphrase });
    } catch {}
  }
  const isEncrypted = pem?.includes("ENCRYPTED") ?? isEncryptedDer(bytes);
  // OpenSSL's message is omitted, because it could quote the key.
  if (isEncrypted) throw passphraseError(file, passphrase);
  throw invalidConfig(`there is no readable private key in ${file}`, FORMAT_HINT);
}

/** The error for a wrong passphrase cannot tell, because one in 256 decrypts to valid padding and then fails to parse. */
function isEncryptedDer(key: Buffer): boolean {
  try {
    createPrivateKey({ key, format: "der", type: "pkcs8" });
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ERR_MISSING_PASSPHRASE";
  }
}

function passphraseError(file: string, passphrase: string | undefined): YarrowError {
  if (passphrase === undefined)
    return invalidConfig(`the key in ${file} is protected by a passphrase`, PASSPHRASE_HINT);
  const oddity = passphrase === "" ? "is empty" : passphrase === passphrase.trim() ? "" : "starts or ends with a space";
  const message = `the passphrase ${oddity === "" ? "" : `${oddity} and `}does not unlock the key in ${file}`;
  return invalidConfig(message, "Check the first line of the passphrase file.");
}

/** The first line without its line ending, as with `openssl -passin file:`. */
function readPassphrase(file: string): string {
  const name = `the passphrase in ${file}`;
  const [passphrase = ""] = decodeCommentedText(readFile(file).bytes, { name, toError: invalidConfig }).split("\n", 1);
  if (passphrase.includes("\uFFFD")) throw invalidConfig(`${name} is not valid UTF-8; save it as UTF-8`);
  return passphrase;
}

function readFile(file: string): SavedFile {
  let bytes: Buffer;
  try {
    bytes = fs.readFileSync(file);
  } catch (error) {
    throw invalidConfig(`cannot read ${file}: ${messageOf(error)}`);
  }
  const blocks = [...decodeLeniently(bytes).matchAll(PEM)].map(([pem, label = ""]) => ({
    label,
    pem: rewrap(pem),
  }));
  return { file, bytes, blocks };
}

/** Restores the line breaks of PEM text that was flattened, escaped as `\n` or indented in a variable or YAML file. */
function rewrap(pem: string): string {
  const [, begin = "", body = "", end = ""] = /^(-+[^-]+-+)([^]*?)(-+[^-]+-+)$/.exec(pem) ?? [];
  const base64 = body.replaceAll(/\\[nr]|\s/g, "");
  // A legacy encrypted key has header lines before its base64 text and is left unchanged.
  return /^[A-Za-z0-9+/]+=*$/.test(base64) ? [begin, ...(base64.match(/.{1,64}/g) ?? []), end, ""].join("\n") : pem;
}
