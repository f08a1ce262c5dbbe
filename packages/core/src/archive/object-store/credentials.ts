/**
 * S3 credentials: finds them, caches them, and renews them before they expire.
 *
 * The AWS SDK provides everything that takes a request: assumed roles, SSO, web identity, and container and instance
 * roles. It is loaded on first use. Static keys and `credential_process` are read here, because the SDK would ignore
 * keys in the environment when AWS_PROFILE is set, and cannot read quoted values or UTF-16 files.
 *
 * Invariants
 * 1. A configured source that fails is an error. The search never continues to another identity, and the instance
 *    metadata service is asked only when nothing else is configured.
 * 2. No error contains a secret, so neither a command's output nor a response body goes into a message.
 */
import { exec } from "node:child_process";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import type { defaultProvider, DefaultProviderInit } from "@aws-sdk/credential-provider-node";
import { YarrowError } from "@yarrow/protocol";
import { defaultAuthorities } from "../../base/network/trusted-authorities.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import { clean, COMMAND, readProfile } from "./shared-config.ts";
import type { Environment, Profile } from "./shared-config.ts";

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string | undefined;
  /** Infinity for credentials that do not expire. */
  readonly expiresMs: number;
}

/** A profile, and the region whose STS endpoint to use. */
type RegionalProfile = Profile & { readonly region: string };

/** Credentials are renewed this long before they expire. */
const RENEW_MS = 5 * 60_000;
/** The limit for a whole lookup. It is long because a `credential_process` may prompt its user. */
const LOOKUP_TIMEOUT_MS = 60_000;
/** The limit for one request to STS or SSO. */
const SERVICE_TIMEOUT_MS = 10_000;
/** The limit for one request for a container or instance role, which is answered locally. */
const ROLE_TIMEOUT_MS = 2_000;

/** Profile settings that say how to authenticate for `role_arn`. */
const ROLE_SOURCES = ["source_profile", "credential_source", "web_identity_token_file"];
const LOGINS = ["sso_session", "sso_start_url", "login_session"];
/** SDK errors whose messages are known to be free of secrets (invariant 2). Others are reported by name only. */
const SAFE_NAME = /^(?:AccessDenied|InvalidClientTokenId|InvalidIdentityToken|ExpiredToken|RegionDisabled|Timeout)/;
const SAFE_MESSAGE =
  /^(?:The SSO |Token is expired|Detected a cycle|Could not resolve cred|Server responded with|URL not accepted|Profile \S+ requires multi)/;

export class CredentialSource {
  readonly #environment: Environment;
  #found: Promise<Credentials> | undefined;
  #expiresMs = Infinity;

  /** The SDK reads its own variables from `process.env`, whatever is passed here. */
  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** Errors: YARROW_ARCHIVE_REFUSED, YARROW_ARCHIVE_UNREACHABLE, YARROW_CONFIG_INVALID. */
  async get(): Promise<Credentials> {
    if (this.#found === undefined || this.#expiresMs < Date.now() + RENEW_MS) {
      this.#expiresMs = Infinity;
      this.#found = findCredentials(this.#environment);
    }
    const found = this.#found;
    try {
      const credentials = await found;
      if (this.#found === found) this.#expiresMs = credentials.expiresMs;
      return credentials;
    } catch (error) {
      if (this.#found === found) this.#found = undefined;
      throw error;
    }
  }

  /** Looks the credentials up again after the store rejected them. Resolves to true if they have changed. */
  async renew(refused: Credentials): Promise<boolean> {
    this.#found = undefined;
    const { secretAccessKey, sessionToken } = await this.get();
    return secretAccessKey !== refused.secretAccessKey || sessionToken !== refused.sessionToken;
  }
}

async function findCredentials(environment: Environment): Promise<Credentials> {
  const variable = (name: string): string | undefined => clean(environment[`AWS_${name}`]);
  const keys = readKeys("the environment", ["ACCESS_KEY_ID", "SECRET_ACCESS_KEY", "SESSION_TOKEN"].map(variable));
  if (keys !== undefined) return keys;
  const shared = await readProfile(environment);
  const region = variable("REGION") ?? variable("DEFAULT_REGION") ?? shared.settings.get("region") ?? "us-east-1";
  const profile = { ...shared, region };
  const found = await fromProfile(profile);
  if (found !== undefined) return found;
  if ((variable("CONTAINER_CREDENTIALS_RELATIVE_URI") ?? variable("CONTAINER_CREDENTIALS_FULL_URI")) !== undefined) {
    return fromSdk("the container role", async () => {
      // The SDK would send the file's trailing line break, which is invalid in a header.
      const file = variable("CONTAINER_AUTHORIZATION_TOKEN_FILE");
      const token =
        file === undefined ? variable("CONTAINER_AUTHORIZATION_TOKEN") : clean(await readFile(file, "utf8"));
      const tokenOptions = { awsContainerAuthorizationToken: token ?? "", awsContainerAuthorizationTokenFile: "" };
      return defaultChain(profile, { ...tokenOptions, webIdentityTokenFile: "" });
    });
  }
  if (variable("WEB_IDENTITY_TOKEN_FILE") !== undefined) {
    if (variable("ROLE_ARN") === undefined)
      throw noCredentials("AWS_WEB_IDENTITY_TOKEN_FILE is set without AWS_ROLE_ARN");
    return fromSdk("web identity", () => defaultChain(profile));
  }
  if (profile.isChosen) throw noCredentials(`the profile ${profile.name} has no credentials`);
  if (variable("EC2_METADATA_DISABLED")?.toLowerCase() === "true") throw noCredentials("no credentials are configured");
  return fromSdk("the EC2 instance role (no other credentials are configured)", () => defaultChain(profile), true);
}

async function fromProfile(profile: RegionalProfile): Promise<Credentials | undefined> {
  const { name, settings } = profile;
  const source = `the profile ${name}`;
  if (settings.has("role_arn")) {
    // Keys beside `role_arn` only sign the request to STS. Using them directly would act as the wrong identity.
    if (ROLE_SOURCES.some((each) => settings.has(each))) return fromSdk(source, () => profileChain(profile));
    throw noCredentials(`${source} has role_arn, but none of ${ROLE_SOURCES.join(", ")}`);
  }
  const values = ["aws_access_key_id", "aws_secret_access_key", "aws_session_token"].map((each) => settings.get(each));
  const keys = readKeys(source, values);
  if (keys !== undefined) return keys;
  const command = settings.get(COMMAND);
  if (command !== undefined) return fromCommand(`the credential_process of ${source}`, command);
  return LOGINS.some((each) => settings.has(each)) ? fromSdk(source, () => profileChain(profile)) : undefined;
}

async function fromCommand(source: string, command: string): Promise<Credentials> {
  let answer: Record<string, unknown>;
  try {
    const { stdout } = await promisify(exec)(command, { timeout: LOOKUP_TIMEOUT_MS });
    answer = { ...(JSON.parse(stdout) as object) };
  } catch (error) {
    if (error instanceof SyntaxError) throw noCredentials(`${source} did not print JSON`);
    const { code } = error as { code?: unknown };
    throw noCredentials(`${source} failed${typeof code === "number" ? ` with exit code ${code}` : ""}`);
  }
  const [id, secret, token, expiration] = [
    answer["AccessKeyId"],
    answer["SecretAccessKey"],
    answer["SessionToken"] ?? answer["Token"],
    answer["Expiration"],
  ].map((value) => (typeof value === "string" ? clean(value) : undefined));
  const keys = readKeys(source, [id, secret, token]);
  if (keys === undefined) throw noCredentials(`${source} did not print credentials`);
  return { ...keys, expiresMs: Date.parse(expiration ?? "") || Infinity };
}

type SdkCredentials = Awaited<ReturnType<ReturnType<typeof defaultProvider>>>;

async function defaultChain(profile: RegionalProfile, options: DefaultProviderInit = {}): Promise<SdkCredentials> {
  const sdk = await import("@aws-sdk/credential-provider-node");
  return sdk.defaultProvider({ ...sdkOptions(profile), ...options })();
}

/** The profile step of the default chain on its own, so that a failure cannot fall through (invariant 1). */
async function profileChain(profile: RegionalProfile): Promise<SdkCredentials> {
  const { fromIni } = await import("@aws-sdk/credential-provider-ini");
  return fromIni(sdkOptions(profile))();
}

function sdkOptions({ name, files, region }: RegionalProfile): DefaultProviderInit {
  const timeouts = { connectionTimeout: SERVICE_TIMEOUT_MS, socketTimeout: SERVICE_TIMEOUT_MS };
  const ignore = (): void => undefined;
  return {
    profile: name,
    configFilepath: files.config,
    filepath: files.credentials,
    ignoreCache: true,
    parentClientConfig: { region },
    timeout: ROLE_TIMEOUT_MS,
    maxRetries: 1,
    clientConfig: { requestHandler: { httpsAgent: defaultAuthorities().agent, ...timeouts } },
    // Otherwise the SDK writes warnings to the console, in the middle of the JSON log.
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
  };
}

/** `isTransient`: report every failure as "unreachable", whatever its cause. */
async function fromSdk(source: string, ask: () => Promise<SdkCredentials>, isTransient = false): Promise<Credentials> {
  try {
    const found = await unlessAborted(ask(), AbortSignal.timeout(LOOKUP_TIMEOUT_MS));
    const keys = readKeys(source, [found.accessKeyId, found.secretAccessKey, found.sessionToken].map(clean));
    if (keys !== undefined) return { ...keys, expiresMs: found.expiration?.getTime() ?? Infinity };
  } catch (error) {
    if (error instanceof YarrowError) throw error;
    const { name, message, syscall, $fault } = error as NodeJS.ErrnoException & { $fault?: string };
    const network = /\bE(?:CONN\w+|NOTFOUND|AI_AGAIN|TIMEDOUT|HOSTUNREACH|NETUNREACH)\b|certificate/.exec(message)?.[0];
    const isSafe = syscall !== undefined || SAFE_NAME.test(name) || SAFE_MESSAGE.test(message);
    const detail = isSafe ? `${name}: ${message.trim()}` : network === undefined ? name : `${network} error`;
    const isDown = network?.startsWith("E") === true || name === "TimeoutError" || $fault === "server";
    const code = isTransient || isDown ? "YARROW_ARCHIVE_UNREACHABLE" : "YARROW_ARCHIVE_REFUSED";
    throw noCredentials(`${source} failed: ${detail}`, code);
  }
  throw noCredentials(`${source} returned no credentials`);
}

/** Takes the key id, the secret key and the session token. Returns undefined if neither key is set. */
function readKeys(
  source: string,
  [accessKeyId, secretAccessKey, sessionToken]: readonly (string | undefined)[],
): Credentials | undefined {
  if (accessKeyId === undefined && secretAccessKey === undefined) return undefined;
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    throw noCredentials(`${source} has only one of the access key id and the secret access key`);
  }
  // Such characters are invalid in a header, and the resulting error would quote the value.
  if (![accessKeyId, secretAccessKey, sessionToken ?? "-"].every((each) => /^[\x21-\x7e]+$/.test(each))) {
    throw noCredentials(`the credentials from ${source} contain invalid characters`);
  }
  return { accessKeyId, secretAccessKey, sessionToken, expiresMs: Infinity };
}

function noCredentials(
  message: string,
  code: "YARROW_ARCHIVE_REFUSED" | "YARROW_ARCHIVE_UNREACHABLE" = "YARROW_ARCHIVE_REFUSED",
): YarrowError {
  return new YarrowError(code, `cannot get S3 credentials: ${message}`, {
    hint: "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE; `aws sts get-caller-identity` tests the same settings. Profiles that use a role or SSO must be saved as UTF-8, without quotes around values.",
  });
}
