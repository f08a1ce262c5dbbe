/**
 * The settings schema of `yarrow serve`. Each key is a flag (`--log-level`), an environment variable
 * (`YARROW_LOG_LEVEL`) and a configuration file key (`log-level`). Every source is validated separately, so that an
 * error can name its source.
 */
import {
  ARCHIVE_KEEP_MS_MIN,
  BACKUP_EVERY_MS_MIN,
  BACKUPS_KEPT_MAX,
  COPIES_MAX,
  normalOrigin,
  parseInvitation,
} from "@yarrow/core/command";
import { z } from "zod";
import type { CONFIG_DEFAULTS } from "./config-defaults.ts";
import { formatHostPort, isLoopback, parseHostPort, parsePeerUrl } from "./address.ts";
import { parseArchiveUrl } from "./archive-url.ts";
import { parseDuration, parseRetention } from "./duration.ts";
import type { Parsed } from "./parsed.ts";
import { parsePath, splitPaths } from "./path.ts";
import { parseSwitch, plainWords, splitList, unwrapped } from "./plain-text.ts";
import { parseRate, parseSize } from "./size.ts";
import { spacesSchema } from "./spaces.ts";

const CLUSTER_NAME_LENGTH_MAX = 64;

/** Accepts numbers and booleans (from generated files) and single-item lists as text. */
function asText(value: unknown): unknown {
  const single: unknown = Array.isArray(value) && value.length === 1 ? value[0] : value;
  return typeof single === "number" || typeof single === "boolean" ? String(single) : single;
}

const string = z.string({ error: (issue) => `must be text, not ${kindOf(issue.input)}` });
const text = z.preprocess(asText, string);

const flag = z.preprocess(
  (value) => (typeof value === "boolean" ? value : (parseSwitch(String(asText(value))) ?? value)),
  z.boolean({ error: (issue) => `must be true or false, not ${kindOf(issue.input)}` }),
);

const peerUrls = listOf(parsePeer, "a list of addresses");

const texts = listOf(parsePath, "a list", splitPaths);

const origins = listOf(parseOrigin, "a list of origins");

const proxies = listOf((value): Parsed<string> => ({ value: plainWords(value) }), "a list of addresses");

/** Taken literally: a peer that has always been given a name with quotes belongs to the cluster of that exact name. */
const clusterName = z.preprocess(
  asText,
  string
    .min(1, "must not be empty")
    .max(CLUSTER_NAME_LENGTH_MAX, `must have at most ${CLUSTER_NAME_LENGTH_MAX} characters`),
);

/** The peer validates it, with messages that do not quote it. */
const hookUrl = parsedBy((value) => ({ value: unwrapped(value) }));

const role = choice(["writer", "follower"]);

/** `more` is additional text for the settings reference. Its links are relative to docs/reference. */
export const configSchema = z.object({
  data: parsedBy(parsePath)
    .describe("Data folder; created if it does not exist")
    .meta({ more: "Only one peer can use a folder at a time." }),
  listen: parsedBy(parseListen)
    .describe("Listen on HOST:PORT for clients, peers and health checks; port 0 picks a free port")
    .meta({ more: "A host name is bound on all its addresses, so `localhost` works over IPv4 and IPv6." }),
  peer: peerUrls
    .describe("Connect to another peer at ws://HOST:PORT")
    .meta({ more: "Also accepts wss:// and a path, for proxies. One reachable peer is enough." }),
  role: role
    .describe("Run as a writer or as a read-only follower; a role set by promote or demote overrides this")
    .meta({ more: "See [failover](../guides/durability.md)." }),
  discovery: flag
    .describe("Discover more peers through connected ones")
    .meta({ more: "With `--no-discovery`, the peer connects only to the listed addresses." }),
  metered: flag
    .describe("Save traffic on idle links to other machines, for a line that is paid by the byte")
    .meta({ more: "One end of a link is enough. See [metered networks](../guides/slow-networks.md)." }),
  compression: flag
    .describe("Compress bulk data on links that are slow, distant or metered")
    .meta({ more: "With `--no-compression`, the peer's links are uncompressed in both directions." }),
  name: text
    .describe("Show this name beside the peer's id, here and on linked peers; the default is the host name")
    .meta({ more: "1 to 64 characters. It is only a label, and is told only to peers that have been admitted." }),
  cluster: clusterName
    .describe("Cluster name")
    .meta({ more: "1 to 64 characters. See [clusters](../guides/clusters.md)." }),
  join: parsedBy(parseJoin).describe("Join a cluster with an invitation from `yarrow invite`").meta({
    more: "The invitation contains an address, the cluster, the role and the token-signing keys. The data folder stores them, so later starts do not need it. See [peer authentication](../guides/peer-authentication.md).",
  }),
  spaces: spacesSchema({ peer: peerUrls, role, closed: flag, join: parsedBy(parseJoin), trust: parsedBy(parsePath) })
    .describe("Host these spaces, each with its own replica: a list of names, or a YAML map from names to settings")
    .meta({
      more: "A space is `away`, or has the optional settings `peer`, `role`, `closed`, `join` and `trust`. A list in the configuration file is reloaded when the file changes. See [spaces](../guides/spaces.md).",
    }),
  "keep-unlisted": flag.describe("With --spaces, also store and serve the documents outside the listed spaces").meta({
    more: "A data folder that had documents before it had spaces does this anyway. Set it on every peer of such a cluster, so that a new folder does too.",
  }),
  apart: flag
    .describe("Run in isolated mode, without links, to inspect a copy of a data folder")
    .meta({ more: "Overrides `peer` and `cluster`. See [backup and restore](../guides/backup-and-restore.md)." }),
  advertise: peerUrls
    .describe("Advertise this URL to other peers")
    .meta({ more: "Set it behind NAT, in a container or behind a proxy." }),
  history: parsedBy(parseRetention).describe("Keep history for this long").meta({
    more: "Limits how far back `show --at`, `history`, `revert` and the change feed reach. Deleted documents stay on disk for the same time. See [history](../guides/history.md).",
  }),
  "keep-deleted": flag
    .describe("Keep deleted content in documents, for Y.snapshot")
    .meta({ more: "See [history](../guides/history.md)." }),
  "editor-schema": parsedBy(parsePath)
    .describe("Check rich text written over HTTP against the ProseMirror schema in this JSON file")
    .meta({ more: "Default: the schema of Tiptap's StarterKit. See [content](../guides/content.md)." }),
  "ignore-conflicts": texts
    .describe("Record no conflict when a value of this field is overwritten")
    .meta({ more: "Give every writer the same list. See [conflicts](../guides/conflicts.md)." }),
  authors: flag.describe("Record which user wrote which text").meta({ more: "See [authors](../guides/authors.md)." }),
  durability: choice(["full", "normal"]).describe(
    "Sync each commit before acknowledging it (full), or risk the latest edits in a power failure (normal)",
  ),
  copies: wholeNumber(COPIES_MAX)
    .describe("Acknowledge an edit only after this many other peers have committed it")
    .meta({ more: "At most 64. See [durability](../guides/durability.md)." }),
  "when-missing": choice(["wait", "degrade"]).describe(
    "With too few peers for --copies, keep waiting (wait) or acknowledge after the timeout (degrade)",
  ),
  "copies-timeout": parsedBy(parseWait).describe("Wait this long for other peers before degrading"),
  "backup-dir": parsedBy(parsePath).describe("Write scheduled backups to this folder").meta({
    more: "Created if it does not exist. Several peers can share one. See [backup and restore](../guides/backup-and-restore.md).",
  }),
  "backup-every": parsedBy(parsePeriod)
    .describe("Take a backup at this interval, aligned to UTC")
    .meta({ more: "At least one second. A missed backup is taken at startup." }),
  "backup-keep": wholeNumber(BACKUPS_KEPT_MAX, 1)
    .describe("Keep this many of this peer's backups")
    .meta({ more: "1 to 10,000. Older backups are removed after a new one is complete." }),
  "backup-rate": parsedBy(parseRate).describe("Limit backup reads to this many bytes per second, or unlimited"),
  archive: parsedBy(parseArchiveUrl)
    .describe("Archive every change within seconds to file:///PATH or s3://BUCKET/PREFIX")
    .meta({ more: "All peers of a cluster can share one archive. See [the archive](../guides/archive.md)." }),
  "archive-keep": parsedBy(parseKeep).describe("Keep this much history in the archive and remove the rest").meta({
    more: "At least one day. By default everything is kept. Peers that share an archive should use the same value.",
  }),
  "restore-if-empty": flag
    .describe("Restore an empty data folder from the archive before serving")
    .meta({ more: "Starts empty if there is no archive yet, and fails if the archive is unreachable or incomplete." }),
  "load-url": hookUrl
    .describe("Fetch each document from the application at this URL when it is first used")
    .meta({ more: "Signed with `YARROW_WEBHOOK_SECRET`. See [keep your own database](../guides/own-database.md)." }),
  webhook: hookUrl
    .describe("POST an event to this URL for each changed document, signed with YARROW_WEBHOOK_SECRET")
    .meta({ more: "The secret is read only from that variable. See [webhooks](../guides/webhooks.md)." }),
  "webhook-prefix": text.describe("Send events only for documents whose names start with this"),
  "webhook-group": text
    .describe("Share deliveries with the peers of this group")
    .meta({ more: "By default, peers with the same `webhook` URL share them." }),
  "webhook-debounce": parsedBy(parseDuration)
    .describe("Send an event after a document has been unchanged for this long")
    .meta({ more: "One second by default." }),
  admin: parsedBy(parseAdmin).describe("Serve metrics and status on HOST:PORT; loopback only"),
  trust: parsedBy(parsePath)
    .describe("Link only with peers whose keys this file lists, one `ROLE KEY` per line")
    .meta({ more: "See [peer authentication](../guides/peer-authentication.md)." }),
  metrics: parsedBy(parseListen)
    .describe("Serve only metrics on HOST:PORT, without a token; other machines may reach it")
    .meta({ more: "See [monitoring](../guides/monitoring.md)." }),
  key: parsedBy(parseKeyPath)
    .describe("Use the private key in this file, and link with the peers that share it")
    .meta({ more: "`yarrow key --file` creates one. See [peer authentication](../guides/peer-authentication.md)." }),
  owner: parsedBy((value) => ({ value: unwrapped(value) }))
    .describe("Admit the members that the cluster owner with this public key has signed")
    .meta({ more: "See [peer authentication](../guides/peer-authentication.md)." }),
  "catch-up": flag
    .describe("Report ready only after syncing with every peer behind --peer")
    .meta({ more: "For rolling upgrades. See [monitoring](../guides/monitoring.md)." }),
  index: texts
    .describe("Index this field of records, such as supplier.country")
    .meta({ more: "See [records](../guides/records.md)." }),
  query: flag.describe("Build the SQL projection at startup instead of on the first query").meta({
    more: "`false` disables queries and search, and removes the projection. By default a projection is maintained once it has been used, also after a restart.",
  }),
  "max-sessions": wholeNumber(1_000_000, 1).describe("Limit concurrent client sessions").meta({
    more: "Each open document of a page is one session. Further clients get HTTP 503 and retry, and the peer logs it. The open file limit (`ulimit -n`, `LimitNOFILE`) also applies.",
  }),
  hocuspocus: flag.describe("Accept Hocuspocus providers").meta({
    more: "On by default. Turn it off (`--no-hocuspocus`) if a proxy authorizes clients by URL path: these providers name their documents inside the connection.",
  }),
  "allow-origin": origins
    .describe("Allow web pages from this origin (CORS): https://notes.example, or * for any")
    .meta({ more: "See [allowed origins](../guides/cors.md)." }),
  auth: texts
    .refine((signers) => signers.length > 0, "must name a key or an issuers file; omit it to turn authentication off")
    .describe("Require access tokens, signed by this key from `yarrow auth` or by the issuers in this file")
    .meta({ more: "See [authentication](../guides/authentication.md)." }),
  "authorize-url": hookUrl
    .describe("Ask the application at this URL about each client's token and cookies, instead of --auth")
    .meta({
      more: "Signed with `YARROW_WEBHOOK_SECRET`. The token in `YARROW_BACKEND_TOKEN` is admitted without asking. See [authentication](../guides/authentication.md).",
    }),
  "auth-grace": parsedBy(parseDuration)
    .describe("Accept expired tokens or cached grants for this long while their issuer is unreachable")
    .meta({ more: "For sites that can be cut off from the identity provider or the application." }),
  "tls-cert": parsedBy(parsePath).describe("Serve clients over TLS with this certificate file").meta({
    more: "Include the chain, as in certbot's fullchain.pem. The file is reloaded when it changes. See [TLS](../guides/tls.md).",
  }),
  "tls-key": parsedBy(parsePath)
    .describe("Read the certificate's private key from this file")
    .meta({ more: "By default the key is read from the certificate file." }),
  "tls-passphrase-file": parsedBy(parsePath).describe("Read the private key's passphrase from this file").meta({
    more: "For an encrypted key, or a PKCS #12 file (.pfx, .p12) given as `tls-cert`. The first line counts.",
  }),
  "tls-ca": parsedBy(parsePath)
    .describe("Also trust the certificate authorities in this file for outgoing connections")
    .meta({ more: "The system's authorities are always trusted." }),
  "user-sessions": wholeNumber(1_000_000, 1)
    .describe("Limit concurrent sessions per user")
    .meta({ more: "See [authentication](../guides/authentication.md)." }),
  "user-documents": wholeNumber(1_000_000_000, 1).describe("Limit the documents that one user can create per hour"),
  "user-bytes": parsedBy(parseSize).describe("Limit the bytes that one user can send per hour"),
  "behind-proxy": proxies
    .describe("Trust a TLS-terminating reverse proxy at this address, or loopback for one on this machine")
    .meta({
      more: "Also accepts a range such as 10.0.0.0/24. The client address is then taken from `X-Forwarded-For`. See [reverse proxies](../guides/reverse-proxy.md).",
    }),
  insecure: flag
    .describe("Allow listening on a non-loopback address without authentication or TLS")
    .meta({ more: "See [TLS](../guides/tls.md)." }),
  "insecure-links": flag.describe("With --auth, accept peer links that have no credential, even through a proxy").meta({
    more: "Any caller can then read and write every document. See [peer authentication](../guides/peer-authentication.md).",
  }),
  // `createPeer` checks the URL, without quoting its password.
  "link-proxy": parsedBy((value) => ({ value }))
    .describe("Dial other peers through the HTTP proxy at this URL")
    .meta({
      more: "As in `http://USER:PASSWORD@HOST:PORT`. Hosts in `NO_PROXY` are dialled directly. See [clusters](../guides/clusters.md#link-through-an-http-proxy).",
    }),
  "log-level": choice(["debug", "info", "warn", "error"], {
    trace: "debug",
    verbose: "debug",
    warning: "warn",
    fatal: "error",
  }).describe("Log messages of this severity and above"),
});

/** Settings from one source, or from all sources merged. All are optional, because defaults are applied last. */
export type Settings = Partial<z.output<typeof configSchema>>;
export type ConfigKey = keyof z.output<typeof configSchema>;

export const CONFIG_KEYS = Object.keys(configSchema.shape) as readonly ConfigKey[];

export type ServeConfig = Settings & { readonly [Key in keyof typeof CONFIG_DEFAULTS]: NonNullable<Settings[Key]> };

export const VARIABLE_PREFIX = "YARROW_";

/** The environment variable for a key: `log-level` becomes `YARROW_LOG_LEVEL`. */
export function variableOf(key: ConfigKey): string {
  return VARIABLE_PREFIX + key.toUpperCase().replaceAll("-", "_");
}

function parseListen(value: string): Parsed<string> {
  const parsed = parseHostPort(value);
  return "problem" in parsed ? parsed : { value: formatHostPort(parsed.value) };
}

/** An invitation contains a secret, so errors never quote it. */
function parsePeer(value: string): Parsed<string> {
  return "value" in parseInvitation(value)
    ? { problem: "is an invitation: did you mean --join?" }
    : parsePeerUrl(value);
}

function parseJoin(value: string): Parsed<string> {
  const parsed = parseInvitation(value);
  if ("value" in parsed) return { value };
  return "value" in parsePeerUrl(value) ? { problem: `is an address: did you mean --peer ${value}?` } : parsed;
}

/** Errors about a path quote it, so a key that was given instead of its path is rejected first. */
function parseKeyPath(value: string): Parsed<string> {
  return value.includes("PRIVATE KEY")
    ? { problem: "must be the path of a file, not the key itself" }
    : parsePath(value);
}

function parseAdmin(value: string): Parsed<string> {
  const parsed = parseHostPort(value);
  if ("problem" in parsed) return parsed;
  if (!isLoopback(parsed.value.host)) {
    return { problem: `"${value}" can be reached from other machines; metrics and status are served on loopback only` };
  }
  return { value: formatHostPort(parsed.value) };
}

function parseOrigin(value: string): Parsed<string> {
  const origin = normalOrigin(value);
  if (origin !== undefined) return { value: origin };
  return { problem: `"${value}" is not a web origin; use https://HOST, without a path, or * for any` };
}

function parseKeep(value: string): Parsed<number> {
  const parsed = parseRetention(value);
  if ("problem" in parsed || parsed.value >= ARCHIVE_KEEP_MS_MIN) return parsed;
  return { problem: `"${value}" is shorter than a day; m means minutes, mo means months` };
}

function parsePeriod(value: string): Parsed<number> {
  const parsed = parseDuration(value);
  if ("problem" in parsed || parsed.value >= BACKUP_EVERY_MS_MIN) return parsed;
  return { problem: `"${value}" is shorter than a second` };
}

/** Several values, given as a list or as one delimited string. */
function listOf<T>(parse: (value: string) => Parsed<T>, what: string, split = splitList) {
  return z.preprocess(
    (value) => {
      const parts: unknown[] = Array.isArray(value) ? value : [value];
      return parts.every((part) => typeof part === "string") ? parts.flatMap(split) : value;
    },
    z.array(parsedBy(parse), { error: (issue) => `must be ${what}, not ${kindOf(issue.input)}` }),
  );
}

function parsedBy<T>(parse: (value: string) => Parsed<T>) {
  return text.transform((value, context): T => {
    const parsed = parse(value);
    if ("value" in parsed) return parsed.value;
    context.addIssue({ code: "custom", message: parsed.problem });
    return z.NEVER;
  });
}

/** A duration of at least a millisecond. */
function parseWait(value: string): Parsed<number> {
  const parsed = parseDuration(value);
  return "value" in parsed && parsed.value < 1 ? { problem: `"${value}" must be at least 1 ms` } : parsed;
}

function wholeNumber(most: number, least = 0) {
  return z.preprocess(
    (value) => (typeof value === "string" ? (readNumber(value) ?? value) : value),
    z
      .number({ error: (issue) => `must be a whole number, not ${kindOf(issue.input)}` })
      .int(`must be a whole number`)
      .min(least, `must be at least ${least}`)
      .max(most, `must be at most ${most}`),
  );
}

/** A period or comma before three digits is ambiguous (decimal point or thousands separator), so it is rejected. */
function readNumber(typed: string): number | undefined {
  const words = plainWords(typed);
  const number = words === "" || /[.,]\d{3}$/.test(words) ? Number.NaN : Number(words);
  return Number.isNaN(number) ? undefined : number;
}

/** `others` maps other programs' spellings to ours. */
function choice<const T extends readonly [string, ...string[]]>(
  values: T,
  others: Readonly<Record<string, T[number]>> = {},
) {
  return z.preprocess(
    (value) => {
      if (typeof value !== "string") return value;
      const word = plainWords(value).toLowerCase();
      return values.includes(word) ? word : (others[word] ?? value);
    },
    z.enum(values, {
      error: (issue) => `must be one of ${values.join(", ")}, not ${JSON.stringify(issue.input)}`,
    }),
  );
}

function kindOf(value: unknown): string {
  if (value === null || value === undefined) return "nothing";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object") return "a map";
  return `${typeof value === "string" ? "text" : `the ${typeof value}`} ${JSON.stringify(value)}`;
}
