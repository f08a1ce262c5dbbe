/** Routes for operators: verification, compaction, backups, roles, links and quarantine. */
import type { PeerId, Role } from "@yarrow/protocol";
import { z } from "zod";
import { canWriteTo } from "../../backup/index.ts";
import type { BackupManifest } from "../../api/backup.ts";
import { VERIFY_TIMEOUT_MS } from "../../base/limits.ts";
import { HttpError } from "../error-reply.ts";
import { Reply } from "../reply.ts";
import { flag, hostRoute, jsonBody, list, nothing, route, text, waiting, whole } from "../route.ts";
import { linkReport, reportLink } from "../status-report.ts";

const JSON_BYTES_MAX = 64 * 1024;
const peerId = text<PeerId>();
const peerName = z.string().nullable().describe("The name that the other peer last told.");
const somePeer = text().describe("The id or address of the other peer.");

const verified = z.object({
  equal: z.boolean().describe("True if no damage was found and every linked peer has the same content."),
  root: z.string(),
  local: z.object({
    checked: z.number(),
    unchecked: z.number().describe("The documents that were left, if the timeout has ended the check.").optional(),
    bad: list(z.string()),
    past: z.object({ damaged: list(z.string()), complete: z.boolean() }),
  }),
  peers: list(
    z.object({
      peerId,
      name: peerName,
      result: z.enum(["equal", "different", "moving", "unreachable"]),
      documents: list(z.object({ name: z.string(), mine: z.string(), theirs: z.string() })),
    }),
  ),
  spaces: list(z.object({ name: z.string(), equal: z.boolean(), root: z.string() }))
    .describe("The spaces that the report covers, if the request named none on a peer that has spaces.")
    .optional(),
});

const missingPeer = z.object({
  peerId: peerId.nullable(),
  name: peerName,
  url: z.string().nullable(),
  reason: z.string(),
});

const quarantined = z.object({
  name: z.string(),
  reason: z.enum(["damaged", "failed"]),
  sinceMs: z.number().optional(),
  detail: z.string(),
  healing: z.enum(["comparing", "waiting", "retrying"]),
  retryAtMs: z.number().optional(),
});

const backupRequest = z.strictObject({
  file: text()
    .describe("An absolute path on the peer's machine (control socket only). Omit it to download the backup.")
    .optional(),
  seen: z
    .object({ path: z.string(), device: z.string(), number: z.string() })
    .describe("The target folder as the caller sees it, to detect a different file system.")
    .optional(),
  toldAs: text().describe("The name to show in the status, if the caller will move `file`.").optional(),
  maxBytesPerSecond: z.number().optional(),
  force: z.boolean().describe("Replace an existing file.").optional(),
});

/**
 * `offered` is set when the peer cannot write to the caller's folder. The caller downloads the backup under that name.
 */
type Backup = BackupManifest & { readonly offered?: string | undefined };

export const maintenanceRoutes = {
  "POST /verify": hostRoute({
    summary: "Check this replica for damage and compare it with every linked peer",
    right: "operate",
    query: {
      deep: flag().describe("Also compare a digest of every document's content.").optional(),
      perDocument: flag().describe("Accept each document once it has been equal, even if it changes again.").optional(),
      acceptMoving: flag()
        .describe("After three seconds, accept that each peer has what the other had at the start.")
        .optional(),
      timeoutMs: waiting.describe(`Default ${VERIFY_TIMEOUT_MS}.`).optional(),
    },
    result: verified.extend({
      missing: list(missingPeer).describe("Peers that should be linked but are not, and were therefore not compared."),
    }),
    kind: "long",
    handle: async ({ peer, replicas, query, signal }) => {
      const statuses = replicas().map((replica) => replica.peer.status());
      const names = new Map(statuses.flatMap(({ links }) => links.map(({ peerId, name }) => [peerId, name] as const)));
      const report = await peer.verify({ ...query, signal });
      const peers = report.peers.map((one) => ({ ...one, name: names.get(one.peerId) ?? null }));
      return { ...report, peers };
    },
  }),

  "POST /compact": hostRoute({
    summary: "Compact every document now, and return free space to the file system",
    right: "operate",
    result: z.object({
      documents: z.number(),
      bytesBefore: z.number(),
      bytesAfter: z.number(),
      fileBytesBefore: z.number(),
      fileBytesAfter: z.number(),
      warnings: z.array(z.string()).readonly(),
    }),
    kind: "long",
    handle: ({ peer }) => peer.compact(),
  }),

  "POST /backup": route({
    summary: "Take a backup, to a file on the peer's machine or for download within a minute",
    right: "operate",
    body: jsonBody(backupRequest, JSON_BYTES_MAX),
    result: z.looseObject({ offered: z.string().optional() }) as unknown as z.ZodType<Backup>,
    kind: "long",
    handle: async ({ peer, features, caller, body: { file, seen, toldAs, ...options }, signal, onProgress }) => {
      const write = (to: string): Promise<BackupManifest> =>
        peer.backup(to, { ...options, toldAs: file && (toldAs ?? file), signal, onProgress });
      if (file !== undefined && caller.right !== "own")
        throw new HttpError(403, "file can be given only over the control socket; omit it to download the backup");
      if (file !== undefined && (seen === undefined || canWriteTo(seen)))
        return { ...(await write(file)), offered: undefined };
      const { offered, written } = await features.handOvers.take(write);
      return { ...written, offered };
    },
  }),

  "GET /backup/{name}": route({
    summary: "Download a prepared backup; this works once",
    right: "operate",
    result: nothing,
    otherTypes: ["application/octet-stream"],
    handle: async ({ features, name }) => {
      const given = await features.handOvers.give(name);
      if (given === undefined) throw new HttpError(404, `no backup ${name} is waiting to be downloaded`);
      const headers = { "content-type": "application/octet-stream", "content-length": String(given.size) };
      return new Reply(200, headers, given.bytes);
    },
  }),

  "PUT /role": hostRoute({
    summary: "Make this peer a writer or a follower, also after a restart",
    right: "operate",
    query: { role: text<Role>() },
    result: nothing,
    kind: "long",
    handle: async ({ peer, query }) => {
      await peer.setRole(query.role);
      return null;
    },
  }),

  "GET /links": hostRoute({
    summary: "List links to other peers, and addresses that should have one",
    right: "read",
    result: list(linkReport),
    handle: ({ replicas }) => replicas().flatMap(({ peer }) => peer.status().links.map(reportLink)),
  }),

  "POST /links/pause": hostRoute({
    summary: "Pause the link to one peer, or all links",
    right: "operate",
    query: { peer: somePeer.optional() },
    result: nothing,
    handle: async ({ peer, query }) => {
      await peer.pauseLinks(true, query.peer);
      return null;
    },
  }),

  "POST /links/resume": hostRoute({
    summary: "Resume the link to one peer, or all links, which also ends isolated mode",
    right: "operate",
    query: { peer: somePeer.optional() },
    result: nothing,
    handle: async ({ peer, query }) => {
      await peer.pauseLinks(false, query.peer);
      return null;
    },
  }),

  "POST /links/skip-sync": hostRoute({
    summary: "Stop waiting for the initial sync, and serve the documents that this peer has",
    right: "operate",
    result: nothing,
    handle: async ({ peer }) => {
      await peer.skipInitialSync();
      return null;
    },
  }),

  "POST /links/limit": route({
    summary: "Limit how fast this peer sends to another",
    right: "operate",
    query: {
      peer: somePeer,
      bytesPerSecond: whole(0, Number.MAX_SAFE_INTEGER).describe("Omit it to remove the limit.").optional(),
    },
    result: nothing,
    handle: async ({ peer, query }) => {
      await peer.limitLink(query.peer, query.bytesPerSecond);
      return null;
    },
  }),

  "POST /links/forget": route({
    summary: "Forget a peer that has been permanently removed",
    right: "operate",
    query: { peer: somePeer },
    result: nothing,
    handle: async ({ peer, query }) => {
      await peer.forgetPeer(query.peer);
      return null;
    },
  }),

  "GET /quarantine": hostRoute({
    summary: "List quarantined documents, which are damaged or caused an error",
    right: "read",
    result: list(quarantined),
    // Operators also see the names that the peer does not serve, because they must be able to release them.
    handle: ({ replicas, caller }) =>
      replicas().flatMap(({ peer, names }) =>
        peer.quarantined().filter(({ name }) => caller.user === undefined || names.has(name)),
      ),
  }),

  "POST /quarantine/{name}": route({
    summary: "Retry a quarantined document",
    right: "operate",
    result: z.object({ outcome: z.enum(["released", "kept", "none"]), detail: z.string() }),
    handle: ({ peer, name }) => peer.release(name),
  }),

  "POST /stop": hostRoute({
    summary: "Shut the peer down after responding",
    right: "operate",
    result: nothing,
    handle: ({ stop, signal }) => {
      if (stop === undefined) {
        const hint = "Remove the space from the `spaces` setting, or stop the whole peer without naming a space.";
        throw new HttpError(400, "a space cannot be stopped by itself", {}, hint);
      }
      signal.addEventListener("abort", stop, { once: true });
      return null;
    },
  }),
};
