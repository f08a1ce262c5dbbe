/**
 * The self-signed X.509 certificate (RFC 5280) that a peer uses for peer TLS. Only the key in it matters, so there is
 * no authority and nothing to renew. It is cached next to the key, so that the ASN.1 library is loaded only once per
 * data folder.
 *
 * That library is `asn1js`. `@peculiar/x509`, which builds on it, blocks the event loop for a third of a second instead
 * of 0.06 s, installs 19 packages instead of 2, and needs `reflect-metadata`, which modifies a global object of the
 * embedding program.
 */
import { createPublicKey, sign, X509Certificate } from "node:crypto";
import type { KeyObject } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import type { BaseBlock } from "asn1js";
import { replaceFile } from "../base/files/private-file.ts";

const FILE = "identity.crt";
/** Object identifiers: RFC 8410, X.520. */
const ED25519 = "1.3.101.112";
const COMMON_NAME = "2.5.4.3";

/** Returns the certificate as PEM, and recreates it if it is missing, damaged or for another key. */
export async function peerCertificate(folder: string, key: KeyObject): Promise<string> {
  const file = path.join(folder, FILE);
  const kept = readCertificate(file, key);
  if (kept !== undefined) return kept;
  const made = await makeCertificate(key);
  try {
    replaceFile(file, made);
  } catch {
    // If the disk is full, each process creates the certificate again.
  }
  return made;
}

export function isPeerCertificate({ subject, publicKey }: X509Certificate): boolean {
  return subject === `CN=${PEER_SERVER_NAME}` && publicKey.asymmetricKeyType === "ed25519";
}

function readCertificate(file: string, key: KeyObject): string | undefined {
  try {
    const text = fs.readFileSync(file, "utf8");
    const certificate = new X509Certificate(text);
    return isPeerCertificate(certificate) && certificate.checkPrivateKey(key) ? text : undefined;
  } catch {
    return undefined;
  }
}

async function makeCertificate(key: KeyObject): Promise<string> {
  const asn1 = await import("asn1js");
  const sequence = (...value: BaseBlock[]): BaseBlock => new asn1.Sequence({ value });
  const oid = (value: string): BaseBlock => new asn1.ObjectIdentifier({ value });
  const commonName = sequence(oid(COMMON_NAME), new asn1.Utf8String({ value: PEER_SERVER_NAME }));
  const name = sequence(new asn1.Set({ value: [commonName] }));
  const algorithm = sequence(oid(ED25519));
  const version3 = new asn1.Constructed({
    idBlock: { tagClass: 3, tagNumber: 0 },
    value: [new asn1.Integer({ value: 2 })],
  });
  const serial = new asn1.Integer({ value: 1 });
  // Valid from before any plausible clock setting, until RFC 5280's date for "no expiry".
  const validity = sequence(
    new asn1.UTCTime({ valueDate: new Date("2000-01-01Z") }),
    new asn1.GeneralizedTime({ valueDate: new Date("9999-12-31T23:59:59Z") }),
  );
  const publicKey = asn1.fromBER(createPublicKey(key).export({ type: "spki", format: "der" })).result;
  const body = sequence(version3, serial, algorithm, name, validity, name, publicKey);
  const signature = sign(null, new Uint8Array(body.toBER()), key);
  const certificate = sequence(body, algorithm, new asn1.BitString({ valueHex: new Uint8Array(signature) }));
  return new X509Certificate(new Uint8Array(certificate.toBER())).toString();
}

/**
 * The server name (SNI) that a dialling peer requests. `.internal` is reserved for private use and is not in public
 * DNS.
 */
export const PEER_SERVER_NAME = "peer.yarrow.internal";
