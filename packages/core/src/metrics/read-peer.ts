/** Sets the metrics that are read at scrape time from the peer's status and counters. */
import type { PeerStatus } from "../api/status.ts";
import type { Counters } from "../base/monitoring/counters.ts";
import { VERSION } from "../base/version.ts";
import type { Instruments } from "./instruments.ts";
import type { MetricName } from "./metrics.ts";

const LINK_STATES = ["connecting", "open", "paused", "waiting"] as const;

/** Sets the gauges that come from the peer's status. */
export function readStatus(to: Instruments, status: PeerStatus): void {
  to.set("yarrow_info", 1, {
    peer_id: status.peerId,
    cluster_id: status.clusterId ?? "",
    role: status.role,
    version: VERSION,
  });
  to.set("yarrow_ready", status.state === "ready" || status.state === "read-only");
  to.set("yarrow_store_writable", status.state !== "read-only");
  to.set("yarrow_problems", status.problems.length);
  for (const part of new Set(status.problems.map((problem) => problem.part))) to.set("yarrow_problem", 1, { part });
  for (const [state, documents] of Object.entries(status.documents)) to.set("yarrow_documents", documents, { state });
  to.set("yarrow_conflicts", status.conflicts);
  to.set("yarrow_sessions", status.sessions);
  to.set("yarrow_store_bytes", status.store.bytes);
  to.set("yarrow_store_repairs_total", status.repairs);
  to.set("yarrow_store_log_rows", status.store.logRows);
  to.set("yarrow_unfinished_upload_bytes", status.store.uploadBytes);
  setOrOmit(to, "yarrow_disk_free_bytes", status.store.freeBytes);
  const { copies } = status;
  to.set("yarrow_copies_wanted", copies.wanted);
  to.set("yarrow_copies_degraded", copies.state === "degraded");
  to.set("yarrow_copies_waiting_edits", copies.waiting.edits);
  to.set("yarrow_copies_waiting_seconds", copies.waiting.oldestMs / 1_000);
  to.set("yarrow_links_paused", status.paused);
  to.set("yarrow_duplicate_identity", status.duplicateIdentity);
  to.set("yarrow_rolled_back", status.rolledBack.length);
  readBackups(to, status.backup);
  readArchive(to, status.archive);
  readWebhook(to, status.consumers);
  readUnstored(to, status.consumers);
  to.set("yarrow_projection_ready", status.query.state === "ready");
  if (status.query.lagMs !== undefined) to.set("yarrow_projection_lag_seconds", status.query.lagMs / 1_000);
  const links = linksToOthers(status.links);
  for (const state of LINK_STATES)
    to.set("yarrow_links", links.filter((link) => link.state === state).length, { state });
  for (const link of status.links) {
    if (link.peerId === undefined || link.state !== "open") continue;
    const labels = { peer_id: link.peerId };
    to.set("yarrow_link_equal", link.equal, labels);
    if (link.rttMs !== undefined) to.set("yarrow_link_round_trip_seconds", link.rttMs / 1_000, labels);
    if (link.lagMs !== undefined) to.set("yarrow_link_lag_seconds", link.lagMs / 1_000, labels);
    if (link.updatesBehind !== undefined) to.set("yarrow_link_updates_behind", link.updatesBehind, labels);
    if (link.bytesBehind !== undefined) to.set("yarrow_link_bytes_behind", link.bytesBehind, labels);
    if (link.verifiedMs !== undefined) to.set("yarrow_link_verified_seconds", link.verifiedMs / 1_000, labels);
    const theirs = link.follower?.lagMs;
    if (theirs !== undefined) to.set("yarrow_follower_lag_seconds", theirs / 1_000, labels);
  }
  readLag(to, status.lag);
  const { gossip } = status;
  to.set("yarrow_gossip_links", gossip.eagerLinks, { push: "eager" });
  to.set("yarrow_gossip_links", gossip.lazyLinks, { push: "lazy" });
  to.set("yarrow_gossip_wanted_broadcasts", gossip.wanted);
  to.set("yarrow_gossip_kept_bytes", gossip.payloadBytes);
}

/** A peer without links also lists its own address, which must not count as a missing link. */
export function linksToOthers(links: PeerStatus["links"]): PeerStatus["links"] {
  return links.filter(({ trouble }) => trouble?.code !== "YARROW_LINK_SELF");
}

function readLag(to: Instruments, { lagMs, updatesBehind, bytesBehind }: PeerStatus["lag"]): void {
  setOrOmit(to, "yarrow_lag_seconds", lagMs === undefined ? undefined : lagMs / 1_000);
  setOrOmit(to, "yarrow_updates_behind", updatesBehind);
  setOrOmit(to, "yarrow_bytes_behind", bytesBehind);
}

/** Omits an unknown value, because 0 would mean that the peer is up to date, or that the disk is full. */
function setOrOmit(to: Instruments, name: MetricName, value: number | undefined): void {
  if (value === undefined) to.omit(name);
  else to.set(name, value);
}

function readBackups(to: Instruments, { taken, failures, running, last }: PeerStatus["backup"]): void {
  to.set("yarrow_backups_total", taken);
  to.set("yarrow_backup_failures_total", failures);
  to.set("yarrow_backup_running", running !== undefined);
  if (last === undefined) {
    to.omit("yarrow_backup_age_seconds");
    return to.omit("yarrow_backup_bytes");
  }
  to.set("yarrow_backup_age_seconds", Math.max(0, Date.now() - last.takenMs) / 1_000);
  to.set("yarrow_backup_bytes", last.bytes);
}

function readWebhook(to: Instruments, consumers: PeerStatus["consumers"]): void {
  const webhook = consumers.find(({ group }) => group === "webhook");
  if (webhook === undefined) return;
  to.set("yarrow_webhook_behind_seconds", webhook.behindMs / 1_000);
  to.set("yarrow_webhook_waiting_documents", webhook.waiting);
  to.set("yarrow_webhook_delivered_total", webhook.delivered);
  to.set("yarrow_webhook_failures_total", webhook.failures);
}

function readUnstored(to: Instruments, consumers: PeerStatus["consumers"]): void {
  const store = consumers.find(({ group }) => group === "@store");
  if (store === undefined) return;
  to.set("yarrow_unstored_age_seconds", store.behindMs / 1_000);
  to.set("yarrow_unstored_documents", store.waiting);
}

function readArchive(to: Instruments, archive: PeerStatus["archive"]): void {
  if (archive === undefined) return;
  to.set("yarrow_archive_behind_seconds", archive.behindMs / 1_000);
  to.set("yarrow_archive_waiting_rows", archive.waitingRows);
  to.set("yarrow_archive_written_objects_total", archive.written.objects);
  to.set("yarrow_archive_written_bytes_total", archive.written.bytes);
}

const COUNTED: readonly (readonly [MetricName, (counters: Counters) => number])[] = [
  ["yarrow_sessions_opened_total", (counters) => counters.sessionsOpened],
  ["yarrow_sessions_closed_total", (counters) => counters.sessionsClosed],
  ["yarrow_sessions_congested_total", (counters) => counters.sessionsCongested],
  ["yarrow_sessions_cut_off_total", (counters) => counters.sessionsCutOff],
  ["yarrow_sign_ins_refused_total", (counters) => counters.signInsRefused],
  ["yarrow_sign_ins_unheard_total", (counters) => counters.signInsUnheard],
  ["yarrow_session_received_frames_total", (counters) => counters.receivedFrames],
  ["yarrow_session_received_bytes_total", (counters) => counters.receivedBytes],
  ["yarrow_deliveries_total", (counters) => counters.deliveries],
  ["yarrow_delivered_bytes_total", (counters) => counters.deliveredBytes],
  ["yarrow_devices_waiting", (counters) => counters.devicesWaiting],
  ["yarrow_device_turns_total", (counters) => counters.deviceTurns],
  ["yarrow_device_delay_seconds_total", (counters) => counters.deviceDelayMsTotal / 1_000],
  ["yarrow_link_received_bytes_total", (counters) => counters.linkReceivedBytes],
  ["yarrow_link_sent_bytes_total", (counters) => counters.linkSentBytes],
  ["yarrow_batches_total", (counters) => counters.batches],
  ["yarrow_batch_events_total", (counters) => counters.events],
  ["yarrow_queries_total", (counters) => counters.queries],
  ["yarrow_query_failures_total", (counters) => counters.queriesFailed],
  ["yarrow_query_seconds_total", (counters) => counters.queryMsTotal / 1_000],
  ["yarrow_projected_documents_total", (counters) => counters.projectedDocuments],
  ["yarrow_projection_cache_misses_total", (counters) => counters.projectionCacheMisses],
  ["yarrow_projection_seconds_total", (counters) => counters.projectionMsTotal / 1_000],
  ["yarrow_loop_blocked_total", (counters) => counters.loopBlocked],
];

/** Copies the counters that the sockets and the event loop maintain. */
export function readCounters(to: Instruments, counters: Counters): void {
  for (const [name, read] of COUNTED) to.set(name, read(counters));
  to.setEach("yarrow_user_refusals_total", "limit", counters.userRefusals);
  to.setEach("yarrow_hook_failures_total", "hook", counters.hookFailures);
  const held = Object.entries(counters.heldMs).map(([part, ms]) => [part, ms / 1_000] as const);
  to.setEach("yarrow_loop_held_seconds_total", "part", Object.fromEntries(held));
}
