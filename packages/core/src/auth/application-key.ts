/**
 * The ES256 key pair with which an application signs tokens. The application keeps the private key, in a format that
 * every JWT library reads. Peers get only the public key.
 */
import { createPrivateKey, createPublicKey, ECDH, generateKeyPairSync } from "node:crypto";
import type { KeyObject } from "node:crypto";

const PREFIX = "es256:";
const CURVE = "prime256v1";
/** The size of a compressed P-256 point: a parity byte and the x coordinate. */
const POINT_BYTES = 33;

export interface ApplicationKey {
  /** PKCS #8, PEM. */
  readonly privateKey: string;
  readonly publicKey: string;
}

export function createApplicationKey(): ApplicationKey {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: CURVE });
  const pem = privateKey.export({ type: "pkcs8", format: "pem" });
  return { privateKey: pem, publicKey: formatApplicationKey(privateKey) };
}

/** Formats the public key as `es256:` followed by 44 base64url characters. */
export function formatApplicationKey(key: KeyObject): string {
  const { x = "", y = "" } = createPublicKey(key.export({ type: "pkcs8", format: "pem" })).export({ format: "jwk" });
  const point = Buffer.concat([Buffer.of(4), Buffer.from(x, "base64url"), Buffer.from(y, "base64url")]);
  return PREFIX + ECDH.convertKey(point, CURVE, undefined, "base64url", "compressed");
}

/** Parses the output of {@link formatApplicationKey}. Returns undefined if the text is not a valid key. */
export function readApplicationKey(text: string): KeyObject | undefined {
  const point = text.startsWith(PREFIX) ? Buffer.from(text.slice(PREFIX.length), "base64url") : undefined;
  if (point?.length !== POINT_BYTES || PREFIX + point.toString("base64url") !== text) return undefined;
  try {
    const whole = ECDH.convertKey(point, CURVE, undefined, undefined, "uncompressed") as Buffer;
    const [x, y] = [whole.subarray(1, 33), whole.subarray(33)].map((part) => part.toString("base64url"));
    return createPublicKey({ key: { kty: "EC", crv: "P-256", x, y }, format: "jwk" });
  } catch {
    return undefined;
  }
}

/** Parses {@link ApplicationKey.privateKey}. Returns undefined unless the text holds a P-256 private key. */
export function readPrivateKey(pem: string): KeyObject | undefined {
  try {
    const key = createPrivateKey(pem);
    return key.asymmetricKeyDetails?.namedCurve === CURVE ? key : undefined;
  } catch {
    return undefined;
  }
}
