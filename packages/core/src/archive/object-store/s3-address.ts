/**
 * Resolves an `s3://BUCKET/PREFIX` URL to an endpoint and region, using the environment and the AWS profile as other S3
 * tools do.
 */
import { invalidConfig } from "../../base/errors/invalid-config.ts";
import { isKey } from "./keys.ts";
import { clean } from "./shared-config.ts";
import type { Environment } from "./shared-config.ts";

export interface S3Address {
  /** The URL for display, without its query. */
  readonly url: string;
  readonly bucket: string;
  /** Empty, or ending with `/`. */
  readonly prefix: string;
  /** Undefined for Amazon, where the endpoint follows from the region. */
  readonly endpoint: URL | undefined;
  readonly region: string;
  /** True if the bucket name goes in the path, false if it goes in the host name. */
  readonly isPathStyle: boolean;
}

/** The settings allowed in the URL's query. They override the environment and the profile. */
const IN_QUERY = new Set(["endpoint", "region", "addressing_style"]);
const STYLES = ["auto", "path", "virtual"];
const REGION = /^[a-z\d-]{1,64}$/i;
const BUCKET = /^[a-z\d][\w.-]{1,62}$/i;

/** Errors: YARROW_CONFIG_INVALID. */
export function readS3Address(url: string, environment: Environment, settings: ReadonlyMap<string, string>): S3Address {
  const given = URL.parse(url);
  // The part before an @ may be a secret, so the error does not repeat the URL.
  if (given === null || given.username !== "" || given.password !== "" || url.includes("@")) {
    throw invalidConfig(
      "the archive URL is invalid",
      "Use s3://BUCKET/PREFIX, and put credentials in the environment or an AWS profile.",
    );
  }
  const bucket = given.host;
  const prefix = given.pathname.replaceAll(/^\/+|\/+$/g, "");
  const unknown = [...given.searchParams.keys()].find((name) => !IN_QUERY.has(name));
  if (!BUCKET.test(bucket))
    throw invalidConfig(`s3://${bucket} does not have a valid bucket name`, "Use s3://BUCKET/PREFIX.");
  if ((prefix !== "" && !isKey(prefix)) || given.hash !== "") {
    throw invalidConfig(
      `s3://${bucket}/${prefix} has an invalid prefix`,
      "Use only letters, digits and the characters - _ . /",
    );
  }
  if (unknown !== undefined) {
    throw invalidConfig(
      `unknown parameter ${unknown} in the S3 URL`,
      `Valid parameters are ${[...IN_QUERY].join(", ")}.`,
    );
  }
  const inQuery = (name: string): string | undefined => clean(given.searchParams.get(name) ?? undefined);
  const endpoint = readEndpoint(
    inQuery("endpoint") ??
      clean(environment["AWS_ENDPOINT_URL_S3"]) ??
      clean(environment["AWS_ENDPOINT_URL"]) ??
      settings.get("s3.endpoint_url") ??
      settings.get("endpoint_url"),
  );
  const region =
    inQuery("region") ??
    clean(environment["AWS_REGION"]) ??
    clean(environment["AWS_DEFAULT_REGION"]) ??
    settings.get("region") ??
    "us-east-1";
  const style = inQuery("addressing_style") ?? settings.get("s3.addressing_style") ?? "auto";
  if (!REGION.test(region))
    throw invalidConfig(`invalid S3 region ${region}`, "Correct AWS_REGION or the profile's region.");
  if (!STYLES.includes(style))
    throw invalidConfig(`invalid addressing_style ${style}`, `Valid styles are ${STYLES.join(", ")}.`);
  return {
    url: `s3://${bucket}${prefix === "" ? "" : `/${prefix}`}`,
    bucket,
    prefix: prefix === "" ? "" : `${prefix}/`,
    endpoint,
    region,
    // Few stores have a host name and certificate per bucket. Amazon does, except for bucket names with a dot.
    isPathStyle: style === "path" || (style === "auto" && (endpoint !== undefined || bucket.includes("."))),
  };
}

/** Returns the URL of an object or of the bucket. `region` is a parameter because the store may have corrected it. */
export function urlOf({ bucket, endpoint, isPathStyle }: S3Address, region: string, object = ""): URL {
  const url = new URL(endpoint ?? `https://s3.${region}.amazonaws.com${region.startsWith("cn-") ? ".cn" : ""}`);
  if (!isPathStyle) url.host = `${bucket}.${url.host}`;
  url.pathname = [url.pathname.replace(/\/+$/, ""), ...(isPathStyle ? [bucket] : []), object].join("/");
  return url;
}

function readEndpoint(text: string | undefined): URL | undefined {
  if (text === undefined) return undefined;
  const url = URL.parse(text);
  const isPlain = url?.username === "" && url.password === "" && url.search === "" && url.hash === "";
  if (url !== null && isPlain && /^https?:$/.test(url.protocol)) return url;
  throw invalidConfig(
    "the S3 endpoint is not a valid URL",
    "Set AWS_ENDPOINT_URL_S3 to an http:// or https:// URL without credentials.",
  );
}
