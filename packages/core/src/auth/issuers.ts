/** Token issuers: validates the settings of each and builds its key source and claim policy. */
import { YarrowError } from "@yarrow/protocol";
import type { JWTVerifyGetKey } from "jose";
import { readApplicationKey } from "./application-key.ts";
import { ClaimPolicy } from "./claim-policy.ts";
import type { ClaimOptions } from "./claim-policy.ts";
import { addressProblem } from "./fetch-key-set.ts";
import type { KeySetSource } from "./fetch-key-set.ts";
import type { RemoteKeys } from "./remote-keys.ts";

/**
 * An application or identity provider that signs tokens. At most one of `keys`, `jwks` and `secret` says how signatures
 * are verified. With none of them, the keys are found by OpenID Connect discovery at `issuer`.
 */
export interface IssuerOptions extends ClaimOptions {
  /** The exact `iss` of its tokens. Without `keys`, it is required, and so is `audience` or `client`. */
  readonly issuer?: string;
  /** Public keys as printed by `yarrow auth new`. All are valid at once, which allows key rotation. */
  readonly keys?: readonly string[];
  /** The URL of its JSON Web Key Set. */
  readonly jwks?: string;
  /** A shared HMAC secret of at least 32 bytes. Anyone who knows it can sign tokens, so prefer public keys. */
  readonly secret?: string;
  /** Default: ES256 for `keys`, HS256 for `secret`, and every supported public-key algorithm for a key set. */
  readonly algorithms?: readonly string[];
  /** The claim that identifies the user. Default `sub`. */
  readonly user?: string;
}

export interface Issuer {
  readonly options: IssuerOptions;
  readonly policy: ClaimPolicy;
  readonly algorithms: readonly string[];
  /** The keys that may have signed a token. Each is tried in turn. */
  readonly keys: readonly JWTVerifyGetKey[];
  /** The provider's key set. Undefined if the keys are part of the settings. */
  readonly remote?: RemoteKeys;
}

const SECRET_BYTES_MIN = 32;
const PUBLIC_ALGORITHMS = "RS256 RS384 RS512 PS256 PS384 PS512 ES256 ES384 ES512 EdDSA Ed25519".split(" ");
const SECRET_ALGORITHMS = ["HS256", "HS384", "HS512"];

/** Errors: YARROW_CONFIG_INVALID. */
export function createIssuer(options: IssuerOptions, remoteKeys: (source: KeySetSource) => RemoteKeys): Issuer {
  const { issuer = "", keys, jwks, secret } = options;
  const fail = (problem: string): YarrowError =>
    new YarrowError("YARROW_CONFIG_INVALID", `auth${issuer === "" ? "" : `, ${issuer}`}: ${problem}`);
  const sources = [keys, jwks, secret].filter((one) => one !== undefined).length;
  if (sources > 1 || (sources === 0 && issuer === ""))
    throw fail("give one of keys, jwks and secret, or only issuer for OpenID Connect discovery");
  const policy = new ClaimPolicy(options, fail);
  if (keys !== undefined) {
    const found = keys.map((text, index) => {
      const key = readApplicationKey(text);
      // The message omits the text, which may be a secret pasted into the wrong place.
      if (key === undefined)
        throw fail(`key ${index + 1} is not a public key (es256:…); print it with \`yarrow auth show\``);
      return async () => key;
    });
    if (found.length === 0) throw fail("keys is empty");
    return { options, policy, algorithms: ["ES256"], keys: found };
  }
  // A provider also signs tokens for other applications. Only these settings tell which are meant for this peer.
  if (issuer === "" || [options.audience ?? [], options.client ?? []].flat().length === 0)
    throw fail("an identity provider needs issuer and audience (or client)");
  const allowed = secret === undefined ? PUBLIC_ALGORITHMS : SECRET_ALGORITHMS;
  const algorithms = options.algorithms ?? (secret === undefined ? PUBLIC_ALGORITHMS : ["HS256"]);
  if (algorithms.length === 0 || algorithms.some((algorithm) => !allowed.includes(algorithm)))
    throw fail(`algorithms must be among ${allowed.join(", ")}`);
  if (secret !== undefined) {
    const bytes = Buffer.from(secret);
    if (bytes.length < SECRET_BYTES_MIN) throw fail(`secret must have at least ${SECRET_BYTES_MIN} bytes`);
    return { options, policy, algorithms, keys: [async () => bytes] };
  }
  const problem = addressProblem(jwks ?? issuer);
  if (problem !== undefined) throw fail(`${jwks === undefined ? "without jwks, issuer" : "jwks"} ${problem}`);
  const remote = remoteKeys({ issuer, jwks });
  return { options, policy, algorithms, keys: [remote.find], remote };
}
