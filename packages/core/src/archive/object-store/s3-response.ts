/** Parses S3 responses: extracts the few XML elements needed, and classifies errors. */

export interface S3Failure {
  /** The HTTP status, if there was a response. */
  readonly status?: number;
  readonly code: string;
  readonly message: string;
  /** The bucket's region, if the response names it. */
  readonly region: string | undefined;
  /** Whether a retry within seconds may succeed. */
  readonly isTransient: boolean;
  readonly hint: string;
}

const MESSAGE_CHARACTERS_MAX = 300;

const KEYS = "The store rejected the credentials. Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the profile.";
const EXPIRED = "Renew the credentials; they have expired.";
const WRONG_REGION =
  "Set AWS_REGION to the bucket's region, and check that AWS_ENDPOINT_URL does not point to another region.";
const FULL = "Free space in the store, or use another one.";

const HINTS: Readonly<Record<string, string>> = {
  AccessDenied: "Grant these credentials s3:GetObject, s3:PutObject, s3:DeleteObject and s3:ListBucket on the bucket.",
  InvalidAccessKeyId: KEYS,
  SignatureDoesNotMatch: KEYS,
  ExpiredToken: EXPIRED,
  InvalidToken: EXPIRED,
  TokenRefreshRequired: EXPIRED,
  RequestTimeTooSkewed: "Correct this machine's clock; it differs too much from the store's.",
  NoSuchBucket: "Create the bucket, or correct its name in the archive URL.",
  PermanentRedirect: WRONG_REGION,
  TemporaryRedirect: WRONG_REGION,
  AuthorizationHeaderMalformed: WRONG_REGION,
  IllegalLocationConstraintException: WRONG_REGION,
  QuotaExceeded: FULL,
};

/** The error codes for wrong or expired credentials. */
export const REFUSED_CREDENTIALS: ReadonlySet<string> = new Set(
  Object.keys(HINTS).filter((code) => HINTS[code] === KEYS || HINTS[code] === EXPIRED),
);

/** The 4xx error codes that are worth retrying. The last two mean that the body was corrupted in transit. */
const TRANSIENT = new Set([
  "RequestTimeout",
  "SlowDown",
  "OperationAborted",
  "IncompleteBody",
  "BadDigest",
  "XAmzContentSHA256Mismatch",
]);

export function readS3Failure(status: number, headers: Headers, body: string): S3Failure {
  const code = textOf(body, "Code") ?? "";
  const said = textOf(body, "Message") ?? "";
  const region = headers.get("x-amz-bucket-region") ?? textOf(body, "Region");
  const isFull = status === 507 || HINTS[code] === FULL;
  return {
    status,
    code,
    message: `the store returned ${[String(status), code, said].filter((part) => part !== "").join(" ")}`.slice(
      0,
      MESSAGE_CHARACTERS_MAX,
    ),
    // Validated because it becomes part of a host name.
    region: region !== undefined && /^[a-z\d-]{1,64}$/.test(region) ? region : undefined,
    isTransient:
      !isFull && ((status >= 500 && status !== 501) || [408, 429, 499].includes(status) || TRANSIENT.has(code)),
    hint: isFull ? FULL : (HINTS[code] ?? "Check the endpoint; it may not be an S3 service."),
  };
}

/** Returns the text of the first element with this name. */
export function textOf(xml: string, name: string): string | undefined {
  const [found] = elementsOf(xml, name);
  return found === undefined ? undefined : decode(found);
}

/** Returns the content of each element with this name. It assumes that such elements are not nested. */
export function elementsOf(xml: string, name: string): string[] {
  return [...xml.matchAll(new RegExp(`<${name}(?:\\s[^>]*)?>([^]*?)</${name}>`, "g"))].map(([, text = ""]) => text);
}

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

function decode(text: string): string {
  return text.replaceAll(/&(?:#(\d{1,7})|#x([\da-f]{1,6})|(\w+));/gi, (whole, decimal, hex, name) => {
    if (name !== undefined) return ENTITIES[String(name)] ?? whole;
    const point = decimal === undefined ? Number.parseInt(String(hex), 16) : Number(decimal);
    return point <= 0x10_ff_ff ? String.fromCodePoint(point) : whole;
  });
}
