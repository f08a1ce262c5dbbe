/**
 * The JSON form of a peer's status, as `GET /status` and `yarrow status --json` return it. The status is declared by
 * `PeerStatus`; its JSON type and its conversion are derived from that. The schema here exists for the OpenAPI
 * document, and the compiler rejects it if it lacks a field of `PeerStatus` or gives one another type.
 */
import type { ClusterId, PeerId, ProcessId, Role } from "@yarrow/protocol";
import { z } from "zod";
import type { LinkStatus, PeerStatus } from "../api/status.ts";
import { list, text } from "./route.ts";

/** The JSON form of a type: every key is present, with null in place of undefined. */
type WithNulls<Type> = Type extends undefined
  ? null
  : Type extends string | number | boolean
    ? Type
    : Type extends readonly (infer Element)[]
      ? readonly WithNulls<Element>[]
      : { readonly [Key in keyof Required<Type>]: WithNulls<Type[Key]> };

export type StatusReport = WithNulls<PeerStatus>;
type LinkReport = WithNulls<LinkStatus>;

const amount = z.number();
const unknownAmount = z.number().nullable();
const role = z.enum(["writer", "follower"]) satisfies z.ZodType<Role>;
const peerId = text<PeerId>();

const demotionState = z.enum(["sending", "confirmed", "unconfirmed"]);
const peerAddress = z.object({ peerId, url: z.string().nullable() });
const behind = z.object({ lagMs: unknownAmount, updatesBehind: unknownAmount, bytesBehind: unknownAmount });

const health = z
  .object({
    state: z.string().describe("`ready`, `joining` or `read-only`. Later releases may add states."),
    problems: list(z.string()).describe("The `part` of each of its problems."),
    freePercent: unknownAmount.describe("Its free disk space, in steps of five."),
    repairs: amount.describe("How often it has repaired its database file."),
    quarantined: amount,
    appVersion: z.string().nullable().describe("Its `app-version` setting."),
    reportedMs: amount.describe("The time since the report arrived. A peer reports only changes."),
  })
  .nullable()
  .describe("The other peer's last report.");

export const linkReport: z.ZodType<LinkReport> = z.object({
  peerId: peerId.nullable(),
  url: z.string().nullable(),
  state: z.enum(["connecting", "open", "paused", "waiting"]),
  equal: z.boolean().describe("Whether both peers had the same documents at the last comparison."),
  rttMs: unknownAmount,
  lagMs: unknownAmount.describe("An upper bound on how far this peer lags behind the other."),
  role: role.nullable(),
  feedsUs: z.boolean(),
  takesOurs: z.boolean(),
  theyHoldMore: amount,
  weHoldMore: amount,
  catchUp: z.object({ documents: amount, total: amount, perSecond: amount }).nullable(),
  differing: amount.describe("Documents found to differ in the running comparison."),
  updatesBehind: unknownAmount,
  bytesBehind: unknownAmount,
  verifiedMs: unknownAmount,
  follower: behind.nullable(),
  limit: unknownAmount.describe("The bandwidth limit for sending, in bytes per second."),
  metered: z.boolean().describe("Whether the link saves traffic because one of its ends is metered."),
  congested: z.boolean(),
  trouble: z.object({ code: z.string(), detail: z.string(), hint: z.string().nullable() }).nullable(),
  publicKey: z.string().nullable().describe("The other peer's authenticated public key."),
  protection: z
    .enum(["peers", "server", "none"])
    .nullable()
    .describe(
      "peers: end-to-end TLS with both peers' keys. server: TLS to the server at that address. Null without a link.",
    ),
  protocol: unknownAmount.describe("The newest peer protocol version that the other peer supports."),
  version: z.string().nullable().describe("The other peer's Yarrow version. Null without a link."),
  unansweredMs: unknownAmount.describe("How long a ping has been waiting while nothing was received, or 0."),
  name: z.string().nullable().describe("The name that the other peer last told. Null if it has told none."),
  sentBytes: amount.describe("Bytes sent to the other peer since this one started, with TLS and handshakes."),
  receivedBytes: amount,
  lastEqualMs: unknownAmount.describe("The time since both peers were last found equal, across reconnections."),
  via: peerId.nullable().describe("The peer that passes changes on while there is no direct link."),
  lastSeenMs: unknownAmount.describe("The time since the other peer was last linked, or 0 while it is."),
  health,
  checksMembers: z.boolean().nullable().describe("Whether the other peer refuses expelled peers. Null without a link."),
});

const backupProgress = z.object({
  stage: z.enum(["wait", "copy", "hash", "rows", "documents"]),
  done: amount,
  total: amount,
});

const spaceReport = z.object({
  name: z.string(),
  state: z.enum(["starting", "joining", "ready", "read-only", "failed", "away"]),
  closed: z.boolean(),
  failure: z.object({ code: z.string().nullable(), detail: z.string() }).nullable(),
  role: role.nullable(),
  peerId: peerId.nullable(),
  clusterId: text<ClusterId>().nullable(),
  root: z.string().nullable(),
  documents: amount,
  conflicts: amount.describe("Open conflicts."),
  bytes: amount,
  sessions: amount,
  links: amount.describe("Open links."),
  equalLinks: amount.describe("Open links whose peer had the same documents at the last comparison."),
  downLinks: amount.describe(
    "Addresses that should have a link, and whose last connection attempt failed, and sites that are away.",
  ),
  configuredRole: role.nullable().describe("The role in the space's own entry of the settings."),
});

/** New keys go at the end, so that existing keys keep their order in the output. */
export const statusReport: z.ZodType<StatusReport> = z.object({
  peerId,
  incarnation: text<ProcessId>().describe("The id of this process, which changes on every start."),
  clusterId: text<ClusterId>().nullable(),
  role,
  state: z.enum(["starting", "joining", "ready", "read-only", "closing"]),
  url: z.string().nullable(),
  root: z.string().describe("Fingerprint of all documents: equal on peers with the same content."),
  documents: z.object({ alive: amount, deleted: amount, pending: amount, quarantined: amount }),
  links: list(linkReport),
  gossip: z.object({
    origins: amount,
    eagerLinks: amount,
    lazyLinks: amount,
    wanted: amount,
    payloadBytes: amount,
  }),
  membership: z.object({
    mode: z.enum(["mesh", "views", "listed"]),
    peers: amount,
    active: amount,
    passive: amount,
  }),
  sessions: amount,
  store: z.object({
    bytes: amount,
    logRows: amount,
    synchronous: z.enum(["full", "normal"]),
    uploadBytes: amount.describe("The disk space of unfinished uploads."),
    freeBytes: unknownAmount.describe("The free space on the data folder's disk."),
    totalBytes: unknownAmount.describe("The size of that disk."),
  }),
  copies: z.object({
    wanted: amount,
    whenMissing: z.string() as unknown as z.ZodType<PeerStatus["copies"]["whenMissing"]>,
    timeoutMs: amount,
    state: z.enum(["off", "synchronous", "degraded"]),
    waiting: z.object({ edits: amount, documents: amount, oldestMs: amount }),
    degradations: amount,
    skipped: amount,
    peers: list(z.object({ peerId, agoMs: amount })),
  }),
  query: z.object({
    state: z.enum(["off", "idle", "building", "ready", "failing"]),
    lagMs: unknownAmount,
    progress: unknownAmount,
  }),
  paused: z.boolean(),
  duplicateIdentity: z.boolean(),
  publicKey: z.string(),
  rememberedRole: role.nullable(),
  writers: list(peerAddress),
  upstream: list(peerAddress),
  lag: behind.extend({
    verifiedMs: unknownAmount,
    writers: list(z.object({ peerId, lagMs: unknownAmount })),
  }),
  merged: list(z.object({ peerId, documents: amount, bytes: amount, sinceMs: unknownAmount, atMs: amount })),
  rolledBack: list(z.object({ peerId, behind: amount, here: z.boolean() })),
  repairs: amount,
  backup: z.object({
    running: backupProgress.nullable(),
    last: z.object({ takenMs: amount, file: z.string(), bytes: amount }).nullable(),
    taken: amount,
    failures: amount,
    lastFailure: z.string().nullable(),
  }),
  archive: z
    .object({
      url: z.string(),
      behindMs: amount.describe("The age of the oldest change that may not be archived yet, or 0."),
      waitingRows: amount,
      isComplete: z.boolean().describe("Whether content from before archiving was turned on has been uploaded."),
      written: z.object({ objects: amount, bytes: amount }),
      failure: z.string().nullable(),
    })
    .nullable(),
  consumers: list(
    z.object({
      group: z.string().describe("The consumer group, or `webhook` for the webhook."),
      origin: z.string().nullable().describe("The webhook's scheme, host and port."),
      heldBy: z.enum(["apart", "filling"]).nullable().describe("Why this peer delivers nothing."),
      peers: amount.describe("The reachable peers that share the work, including this one."),
      waiting: amount,
      failing: amount,
      behindMs: amount.describe("The age of the oldest queued change, or 0."),
      delivered: amount,
      failures: amount,
      failure: z.string().nullable(),
    }),
  ),
  apart: z.boolean(),
  filling: z.enum(["searching", "receiving", "agreed"]).nullable(),
  unsynced: z
    .boolean()
    .describe("Whether the initial sync is incomplete, even if the peer has stopped waiting for it."),
  problems: list(
    z.object({
      part: z.string() as unknown as z.ZodType<PeerStatus["problems"][number]["part"]>,
      detail: z.string(),
      sinceMs: amount,
    }),
  ),
  members: z.object({
    decidedBy: z
      .enum(["nobody", "list", "owner", "key"])
      .describe("`nobody` means that every peer of the cluster may link."),
    owner: z.string().nullable().describe("Public key of the cluster's owner."),
    known: list(
      z.object({
        peerId,
        publicKey: z.string(),
        standing: z.enum(["writer", "follower", "expelled"]),
        atMs: amount,
        admittedBy: z.string().nullable().describe("The key of the peer that accepted its invitation."),
        name: z.string().nullable(),
      }),
    ),
    trust: z
      .object({ file: z.string(), role: role.nullable() })
      .nullable()
      .describe("The list of trusted keys, and the role that it gives to this peer."),
  }),
  addresses: list(z.string()).describe("The addresses that this peer advertises."),
  version: z.string().describe("This peer's Yarrow version."),
  signInKeys: list(z.string())
    .nullable()
    .describe("Public keys that verify access tokens. Null if authentication is off."),
  catchingUp: z
    .object({
      waitingFor: list(
        z.object({
          url: z.string(),
          address: z.string().nullable(),
          state: z.enum(["unresolved", "unlinked", "syncing"]),
        }),
      ),
    })
    .nullable()
    .describe("The peers that `--catch-up` is waiting for. Null if it is off or has ended."),
  spaces: list(spaceReport).nullable().describe("Every listed space. Null without the `spaces` setting."),
  conflicts: amount.describe("Open conflicts."),
  name: z.string().describe("This peer's `name` setting, or its host name."),
  appVersion: z.string().nullable().describe("This peer's `app-version` setting."),
  indirect: list(
    z.object({
      peerId,
      via: peerId,
      name: z.string().nullable(),
      lastSeenMs: amount.describe("The time since it was last linked with `via`, or 0 while it is."),
      health,
    }),
  ).describe("Peers that are reached only through a linked peer."),
  background: list(z.string()).nullable().describe("Pending background work, one line for each part."),
  searchMark: z
    .object({ ageMs: unknownAmount, awaitedWriters: list(z.object({ peerId, name: z.string().nullable() })) })
    .nullable()
    .describe("The age of the oldest edit that a promotion would search, and the writers whose searches are awaited."),
  demotion: z
    .object({
      state: demotionState,
      peers: list(
        peerAddress.extend({ name: z.string().nullable(), state: demotionState, detail: z.string().nullable() }),
      ),
    })
    .nullable()
    .describe("Whether the linked peers have this peer's data. Null unless this process was demoted."),
  hasRules: z.boolean().nullable().describe("Whether a rule of `--validate` applies to these documents."),
});

export function reportStatus(status: PeerStatus): StatusReport {
  return withNulls(statusReport, status) as StatusReport;
}

export function reportLink(link: LinkStatus): LinkReport {
  return withNulls(linkReport, link) as LinkReport;
}

/** Copies the keys that the schema lists, in its order. It does not validate, so an odd value cannot hide the status. */
function withNulls(schema: z.core.$ZodType, value: unknown): unknown {
  if (value === undefined) return null;
  if (schema instanceof z.ZodNullable || schema instanceof z.ZodReadonly) return withNulls(schema.unwrap(), value);
  if (schema instanceof z.ZodArray) return (value as unknown[]).map((element) => withNulls(schema.element, element));
  if (!(schema instanceof z.ZodObject)) return value;
  const fields = Object.entries<z.core.$ZodType>(schema.shape);
  return Object.fromEntries(fields.map(([key, field]) => [key, withNulls(field, Reflect.get(value as object, key))]));
}
