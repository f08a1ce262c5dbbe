/**
 * The table of all Prometheus metrics, from which both a scrape and the reference page are built. Metrics use base
 * units (seconds, bytes), and counters end in `_total`. The daemon adds `process_*` and `nodejs_*`.
 */

export interface MetricDefinition {
  readonly kind: "counter" | "gauge" | "histogram" | "summary";
  readonly help: string;
  /**
   * When to investigate and where to look, for the reference page. Links are relative to docs/reference. Metrics
   * without it are for diagnosis only.
   */
  readonly worry?: string;
  readonly labels?: readonly string[];
}

export const METRICS = {
  yarrow_info: {
    kind: "gauge",
    help: "Always 1; the labels identify this peer",
    labels: ["peer_id", "cluster_id", "role", "version"],
  },
  yarrow_ready: {
    kind: "gauge",
    help: "1 while the peer serves documents; 0 during start-up, initial sync and shutdown",
    worry: "0 for longer than a start normally takes",
  },
  yarrow_store_writable: {
    kind: "gauge",
    help: "0 while the peer is read-only because its disk is full or failing",
    worry: "0: [the disk is full](../guides/data-folder.md)",
  },
  yarrow_problems: {
    kind: "gauge",
    help: "Number of configured parts that are not working; yarrow_problem and yarrow status name them",
    worry: "above 0: see [troubleshooting](../guides/troubleshooting.md)",
  },
  yarrow_problem: {
    kind: "gauge",
    help: "1 for each part that is not working, absent otherwise",
    worry: "any: look the part up in [troubleshooting](../guides/troubleshooting.md)",
    labels: ["part"],
  },
  yarrow_conflicts: {
    kind: "gauge",
    help: "Open conflicts: content that a concurrent edit has hidden",
    worry: "only grows: nobody restores or dismisses them",
  },
  yarrow_documents: {
    kind: "gauge",
    help: "Documents by state; pending and quarantined documents also count as alive or deleted",
    worry: "`quarantined` above 0 for minutes while a link is open, or `pending` only grows",
    labels: ["state"],
  },
  yarrow_sessions: { kind: "gauge", help: "Open client sessions", worry: "near `--max-sessions`" },
  yarrow_sessions_opened_total: { kind: "counter", help: "Client sessions opened" },
  yarrow_sessions_closed_total: { kind: "counter", help: "Client sessions closed" },
  yarrow_sessions_congested_total: {
    kind: "counter",
    help: "Times backpressure switched a slow session from live updates to a resync",
    worry: "rising: clients have slow connections, or a document changes too fast for them",
  },
  yarrow_sessions_cut_off_total: {
    kind: "counter",
    help: "Sessions closed because they stayed too slow",
    worry: "rising: clients cannot keep up even with resyncs",
  },
  yarrow_sign_ins_refused_total: {
    kind: "counter",
    help: "Failed authentication attempts",
    worry:
      "rising fast: the application issues invalid tokens (check one with `yarrow token --inspect`), or an attacker is guessing",
  },
  yarrow_sign_ins_unheard_total: {
    kind: "counter",
    help: "Authentication attempts rate limited with 429 after too many failures from one address",
    worry: "any: see [rate limits](access.md#rate-limits)",
  },
  yarrow_user_refusals_total: {
    kind: "counter",
    help: "Requests of authenticated users rejected by a per-user limit, by limit",
    worry: "any: see [rate limits](access.md#rate-limits)",
    labels: ["limit"],
  },
  yarrow_hook_failures_total: {
    kind: "counter",
    help: "Calls of the application's hooks that gave no usable answer, by hook: authorize, load or store",
    worry: "any: see the problems in `yarrow status`",
    labels: ["hook"],
  },
  yarrow_session_received_frames_total: { kind: "counter", help: "Frames received from clients" },
  yarrow_session_received_bytes_total: { kind: "counter", help: "Bytes received from clients" },
  yarrow_deliveries_total: { kind: "counter", help: "Frames sent to clients, counted once per recipient" },
  yarrow_delivered_bytes_total: { kind: "counter", help: "Bytes sent to clients, counted once per recipient" },
  yarrow_devices_waiting: {
    kind: "gauge",
    help: "Polls and comparisons that are ready to be answered, and wait for the time that writers and editors leave",
  },
  yarrow_device_turns_total: { kind: "counter", help: "Waits of polls and comparisons for their turn" },
  yarrow_device_delay_seconds_total: {
    kind: "counter",
    help: "Total duration of those waits; divide its rate by that of yarrow_device_turns_total for the mean delay",
    worry: "a mean above a second: [add a peer](../guides/capacity-planning.md)",
  },
  yarrow_store_bytes: {
    kind: "gauge",
    help: "Total size of the store's files on disk",
    worry: "approaching the disk's size",
  },
  yarrow_store_log_rows: { kind: "gauge", help: "Rows currently in the update log" },
  yarrow_unfinished_upload_bytes: { kind: "gauge", help: "Disk space taken by unfinished uploads" },
  yarrow_disk_free_bytes: { kind: "gauge", help: "Free space on the data folder's disk", worry: "approaching 0" },

  yarrow_cache_size: {
    kind: "gauge",
    help: "Content of each kind of cache in all spaces and threads, in the unit that the label names",
    labels: ["cache", "unit"],
  },
  yarrow_cache_budget: {
    kind: "gauge",
    help: "The most that all spaces together may hold in each kind of cache, per thread that uses it",
    labels: ["cache", "unit"],
  },
  yarrow_cache_evictions_total: {
    kind: "counter",
    help: "Entries that were removed from a full cache",
    worry: "rising fast while the size is at a budget that the [memory limit has lowered](limits.md#caches)",
    labels: ["cache"],
  },

  yarrow_commits_total: { kind: "counter", help: "Batches committed to disk" },
  yarrow_committed_documents_total: {
    kind: "counter",
    help: "Documents changed by committed batches, counted once per batch",
  },
  yarrow_committed_updates_total: { kind: "counter", help: "Updates committed to disk" },
  yarrow_committed_bytes_total: { kind: "counter", help: "Bytes of updates committed to disk" },
  yarrow_committed_rows_total: { kind: "counter", help: "Rows appended to the update log" },
  yarrow_commit_failures_total: {
    kind: "counter",
    help: "Documents whose changes could not be committed",
    worry: "any",
    labels: ["code"],
  },
  yarrow_writes_refused_total: {
    kind: "counter",
    help: "Writes refused under a rule of `--validate`, including repeated attempts",
    worry: "rising after a deployment: the application and its rules disagree",
  },
  yarrow_refused_updates_total: {
    kind: "counter",
    help: "Updates rejected, by error code",
    worry: "rising: a broken or hostile client; the log names the document",
    labels: ["code"],
  },
  yarrow_pending_updates_total: {
    kind: "counter",
    help: "Updates from peers or from client syncs that had to wait for updates they depend on",
    worry: 'steadily rising together with `yarrow_documents{state="pending"}`',
  },
  yarrow_store_full_total: { kind: "counter", help: "Times the disk became full", worry: "any" },
  yarrow_store_repairs_total: {
    kind: "counter",
    help: "Repairs of a damaged database file, including those before this start",
    worry: "any: [the disk is corrupting data](../guides/data-folder.md#repair-a-damaged-file)",
  },
  yarrow_quarantined_rows_total: {
    kind: "counter",
    help: "Damaged rows found and quarantined",
    worry: "any: [the disk is corrupting data](../guides/data-folder.md)",
  },
  yarrow_damaged_past_rows_total: {
    kind: "counter",
    help: "Damaged rows found that affect only history",
    worry: "any: [the disk is corrupting data](../guides/data-folder.md)",
  },
  yarrow_document_failures_total: {
    kind: "counter",
    help: "Times an internal error closed a document temporarily",
    worry: "any: report a bug with the log line",
  },
  yarrow_repaired_documents_total: {
    kind: "counter",
    help: "Quarantined documents that were repaired",
    worry: "lags behind `yarrow_quarantined_rows_total` for minutes",
  },
  yarrow_compactions_total: { kind: "counter", help: "Documents compacted" },
  yarrow_compaction_freed_bytes_total: { kind: "counter", help: "Bytes freed by compaction" },

  yarrow_copies_wanted: {
    kind: "gauge",
    help: "Number of other peers that must store an edit before it is acknowledged",
  },
  yarrow_copies_degraded: {
    kind: "gauge",
    help: "1 while edits are acknowledged without the required replicas",
    worry: "1: check the links to the other peers",
  },
  yarrow_copies_waiting_edits: {
    kind: "gauge",
    help: "Edits that are waiting for replica acknowledgements",
    worry: "above 0 for seconds",
  },
  yarrow_copies_waiting_seconds: {
    kind: "gauge",
    help: "Age of the oldest edit that is waiting for replica acknowledgements",
    worry: "above 1",
  },
  yarrow_copies_wait_seconds: {
    kind: "histogram",
    help: "Time from the local commit until enough replicas acknowledged, observed once per batch and document",
    worry: "p99 above a few round trips: another peer has a slow disk",
  },
  yarrow_copies_confirmed_edits_total: { kind: "counter", help: "Edits acknowledged with the required replicas" },
  yarrow_copies_skipped_edits_total: {
    kind: "counter",
    help: "Edits acknowledged without the required replicas, in degraded mode",
    worry: "rising: these edits exist only on this disk until a link returns",
  },
  yarrow_copies_degradations_total: {
    kind: "counter",
    help: "Times the peer entered degraded mode and stopped waiting for replicas",
    worry: "any",
  },
  yarrow_rollbacks_total: {
    kind: "counter",
    help: "Times a peer restarted with older data than it had before; where is here or elsewhere",
    worry: "any that you did not intend: [an old copy of a data folder was restored](../guides/backup-and-restore.md)",
    labels: ["where"],
  },
  yarrow_rolled_back: {
    kind: "gauge",
    help: "Peers that restarted with older data and have not caught up yet",
    worry: "above 0 for minutes",
  },
  yarrow_backups_total: { kind: "counter", help: "Backups taken" },
  yarrow_backup_failures_total: {
    kind: "counter",
    help: "Backups that failed, not counting cancelled ones",
    worry: "any: the log has the reason",
  },
  yarrow_backup_running: {
    kind: "gauge",
    help: "1 while a backup is running",
    worry: "1 for much longer than the store's size divided by `--backup-rate`",
  },
  yarrow_backup_age_seconds: {
    kind: "gauge",
    help: "Age of the last backup; absent if there is none",
    worry: "above twice `--backup-every`",
  },
  yarrow_archive_behind_seconds: {
    kind: "gauge",
    help: "Age of the oldest change that may not be archived yet; absent without an archive",
    worry: "above 60: writes to [the archive](../guides/archive.md) fail or are too slow",
  },
  yarrow_archive_waiting_rows: { kind: "gauge", help: "Log rows waiting to be archived" },
  yarrow_archive_written_objects_total: { kind: "counter", help: "Objects written to the archive" },
  yarrow_archive_written_bytes_total: { kind: "counter", help: "Bytes written to the archive" },
  yarrow_webhook_behind_seconds: {
    kind: "gauge",
    help: "Age of the oldest change in the webhook's queue",
    worry: "above 60: the [webhook's receiver](../guides/webhooks.md) fails or is too slow",
  },
  yarrow_webhook_waiting_documents: { kind: "gauge", help: "Documents in the webhook's queue" },
  yarrow_webhook_delivered_total: { kind: "counter", help: "Webhook events that this peer has delivered" },
  yarrow_webhook_failures_total: { kind: "counter", help: "Webhook requests that failed" },
  yarrow_unstored_age_seconds: {
    kind: "gauge",
    help: "Age of the oldest change in the store hook's queue",
    worry: "above 60, except during the first scan: edits do not reach [your database](../guides/own-database.md)",
  },
  yarrow_unstored_documents: { kind: "gauge", help: "Documents in the store hook's queue" },
  yarrow_backup_bytes: { kind: "gauge", help: "Size of the last backup; absent if there is none" },

  yarrow_links: {
    kind: "gauge",
    help: "Links to other peers by state",
    worry: "`open` lower than the number of other peers",
    labels: ["state"],
  },
  yarrow_links_paused: {
    kind: "gauge",
    help: "1 while links are paused, by an operator or because the folder is in isolated mode (apart)",
    worry: "1 unexpectedly",
  },
  yarrow_peer_info: {
    kind: "gauge",
    help: "1 for each other peer that is linked, away or reached through a linked one; join it on peer_id for the name",
    labels: ["peer_id", "name", "space"],
  },
  yarrow_peer_last_seen_seconds: {
    kind: "gauge",
    help: "Time since the other peer was last linked; 0 while it is",
    worry: "above what its line explains: [the site is away](../guides/monitoring.md#watch-other-sites)",
    labels: ["peer_id"],
  },
  yarrow_peer_ready: {
    kind: "gauge",
    help: "1 if the other peer last reported that it is ready, 0 if it is joining or read-only; absent without a report",
    worry: "0 for longer than an initial sync takes",
    labels: ["peer_id"],
  },
  yarrow_peer_problem: {
    kind: "gauge",
    help: "1 for each problem in the other peer's last report; names that this release does not know count as other",
    worry: "any: look the part up in [troubleshooting](../guides/troubleshooting.md)",
    labels: ["peer_id", "part"],
  },
  yarrow_link_equal: {
    kind: "gauge",
    help: "1 if both peers had the same documents at the last comparison",
    worry: "0 for more than a minute on an open link",
    labels: ["peer_id"],
  },
  yarrow_link_round_trip_seconds: {
    kind: "gauge",
    help: "Round-trip time of the link's last ping",
    worry: "above 1",
    labels: ["peer_id"],
  },
  yarrow_link_lag_seconds: {
    kind: "gauge",
    help: "Upper bound on the replication lag behind this linked peer: from heartbeats on a follower, otherwise the time since both were equal",
    worry: "above 60 on a follower; between busy writers it also grows on a healthy link",
    labels: ["peer_id"],
  },
  yarrow_link_updates_behind: {
    kind: "gauge",
    help: "Updates that the linked peer has committed and this follower has not received",
    worry: "growing: the link lacks bandwidth, or this follower is too slow",
    labels: ["peer_id"],
  },
  yarrow_link_bytes_behind: {
    kind: "gauge",
    help: "Bytes of updates that the linked peer has committed and this follower has not received",
    worry: "growing",
    labels: ["peer_id"],
  },
  yarrow_link_verified_seconds: {
    kind: "gauge",
    help: "Time since this peer was last verified to have everything that the linked peer had",
    labels: ["peer_id"],
  },
  yarrow_follower_lag_seconds: {
    kind: "gauge",
    help: "Upper bound on a linked follower's replication lag, which it reports every 1 to 5 s",
    worry: "above what its readers can tolerate",
    labels: ["peer_id"],
  },
  yarrow_lag_seconds: {
    kind: "gauge",
    help: "Upper bound on this peer's replication lag behind its writers; 0 on a writer, absent while unknown",
    worry: "above what its readers can tolerate: alert on this for followers",
  },
  yarrow_updates_behind: {
    kind: "gauge",
    help: "Updates that this follower and its upstream followers have not received; absent while unknown",
    worry: "growing",
  },
  yarrow_bytes_behind: {
    kind: "gauge",
    help: "Bytes of updates that this follower and its upstream followers have not received; absent while unknown",
    worry: "growing",
  },
  yarrow_broadcast_age_seconds: {
    kind: "histogram",
    help: "Time from a live update's commit at its origin until it arrived here, excluding duplicates",
    worry: "p99 above 0.1 on a LAN",
  },
  yarrow_link_ups_total: { kind: "counter", help: "Links that came up" },
  yarrow_link_downs_total: {
    kind: "counter",
    help: "Links that went down",
    worry: "rising although no link was paused: the network is unstable",
  },
  yarrow_link_refusals_total: {
    kind: "counter",
    help: "Links rejected by either side, by error code",
    worry: "any code except `YARROW_LINK_DUPLICATE` and `YARROW_LINK_PAUSED`",
    labels: ["code"],
  },
  yarrow_link_received_bytes_total: { kind: "counter", help: "Total bytes received over links" },
  yarrow_link_sent_bytes_total: { kind: "counter", help: "Total bytes sent over links" },
  yarrow_duplicate_identity: {
    kind: "gauge",
    help: "1 if two running processes with the same peer id were seen",
    worry: "1: [a data folder was cloned](../guides/backup-and-restore.md)",
  },

  yarrow_broadcast_sent_messages_total: { kind: "counter", help: "Live updates sent to other peers" },
  yarrow_broadcast_sent_bytes_total: { kind: "counter", help: "Bytes of live updates sent to other peers" },
  yarrow_broadcast_received_messages_total: {
    kind: "counter",
    help: "Live updates received from other peers; duplicate=true counts redundant ones",
    labels: ["duplicate"],
  },
  yarrow_broadcast_received_bytes_total: {
    kind: "counter",
    help: "Bytes of live updates received from other peers; duplicate=true counts redundant ones",
    labels: ["duplicate"],
  },
  yarrow_pushes_dropped_total: {
    kind: "counter",
    help: "Live updates not sent because a link's send buffer was full; anti-entropy delivers them later",
    worry: "rising: a link lacks bandwidth; peers still converge, but later",
  },
  yarrow_gossip_links: {
    kind: "gauge",
    help: "Links that receive live updates (eager) or only announcements of them (lazy), summed over all origins",
    worry: "lazy stays 0 for minutes under load in a large mesh: every link carries every update",
    labels: ["push"],
  },
  yarrow_gossip_wanted_broadcasts: {
    kind: "gauge",
    help: "Live updates that other peers announced and that have not arrived",
    worry: "in the hundreds: links are losing or delaying many messages",
  },
  yarrow_gossip_kept_bytes: { kind: "gauge", help: "Bytes of live updates cached for peers that request them" },
  yarrow_announced_broadcasts_total: { kind: "counter", help: "Live updates announced over lazy links" },
  yarrow_grafts_total: {
    kind: "counter",
    help: "Times a link was asked to resume pushing an origin's updates",
    worry: "rising under light load: links are flapping or losing messages",
  },
  yarrow_grafted_broadcasts_total: {
    kind: "counter",
    help: "Live updates requested because they had not arrived",
    worry: "rising under light load: links are flapping or losing messages",
  },
  yarrow_prunes_total: {
    kind: "counter",
    help: "Times a link was asked to stop pushing an origin's updates",
    worry: "rising under light load: links are flapping or losing messages",
  },

  yarrow_rounds_started_total: { kind: "counter", help: "Anti-entropy rounds started" },
  yarrow_rounds_ended_total: {
    kind: "counter",
    help: "Anti-entropy rounds ended, by result",
    worry: "`stuck` or `aborted` rising",
    labels: ["result"],
  },
  yarrow_round_documents_total: { kind: "counter", help: "Documents that anti-entropy rounds exchanged" },
  yarrow_round_bytes_total: { kind: "counter", help: "Bytes that anti-entropy rounds exchanged" },
  yarrow_round_duration_seconds: {
    kind: "histogram",
    help: "Duration of anti-entropy rounds",
    worry: "tens of seconds under light load",
  },
  yarrow_stuck_rounds_total: {
    kind: "counter",
    help: "Times several anti-entropy rounds in a row made no progress on a link",
    worry: "any: run `yarrow verify --deep`, compare the peers' versions and read the log",
  },
  yarrow_follower_ahead_total: {
    kind: "counter",
    help: "Times a follower was found to have data that this writer lacks, and that no other writer can supply",
    worry:
      "any: this writer was restored to an older state; run `yarrow promote` on the follower to copy the data back, then `yarrow demote`",
  },

  yarrow_batches_total: { kind: "counter", help: "Batches of events processed by the engine loop" },
  yarrow_batch_events_total: { kind: "counter", help: "Events processed in those batches" },
  yarrow_batch_duration_seconds: {
    kind: "histogram",
    help: "Duration of one batch of the engine loop, including the commit",
    worry: "p99 above 0.2: a slow disk, or very large documents",
  },
  yarrow_queries_total: { kind: "counter", help: "SQL queries received" },
  yarrow_query_failures_total: {
    kind: "counter",
    help: "SQL queries that were rejected, failed or hit a limit",
    worry: "rising: check which clients send which queries",
  },
  yarrow_query_seconds_total: {
    kind: "counter",
    help: "Total duration of SQL queries, including time in the queue",
    worry: "rate near 2: queries are queueing",
  },
  yarrow_projection_ready: {
    kind: "gauge",
    help: "1 while the query index is complete and being kept up to date",
    worry: "0 for minutes on a peer that serves queries: see the log",
  },
  yarrow_projection_lag_seconds: {
    kind: "gauge",
    help: "Age of the oldest change that the query index lacks, including changes that are deferred until a query needs them",
    worry: "above 30 for minutes: writes arrive faster than they can be indexed",
  },
  yarrow_projection_cache_misses_total: {
    kind: "counter",
    help: "Changed documents that the query index had to decode in full",
  },
  yarrow_projected_documents_total: { kind: "counter", help: "Documents written to the query index" },
  yarrow_projection_seconds_total: {
    kind: "counter",
    help: "Total working time of the query index thread",
    worry: "rate near 1: the thread is saturated",
  },
  yarrow_loop_delay_seconds: {
    kind: "summary",
    help: "Event loop delay over the last few seconds; quantile 1 is the maximum",
    worry: "quantile 0.99 above 0.2: the CPU is too slow for the load",
    labels: ["quantile"],
  },
  yarrow_loop_held_seconds_total: {
    kind: "counter",
    help: "Time the event loop was blocked, by part: a batch's step, commit or perform phase, or elsewhere",
    worry: "see [event loop stalls](monitoring.md#event-loop-stalls)",
    labels: ["part"],
  },
  yarrow_loop_blocked_total: {
    kind: "counter",
    help: "Times the event loop was blocked for longer than the limit",
    worry: "rising",
  },
  yarrow_space_state: {
    kind: "gauge",
    help: "1 for the current state of each listed space, including those that are away",
    labels: ["space", "state"],
  },
  yarrow_space_ready: {
    kind: "gauge",
    help: "1 while a hosted space is ready or read-only; 0 while it is starting, joining or failed",
    worry: "0 for minutes: see [spaces](../guides/spaces.md)",
    labels: ["space"],
  },
  yarrow_space_closed: {
    kind: "gauge",
    help: "1 while a hosted space is closed to clients",
    labels: ["space"],
  },
  yarrow_space_problems: {
    kind: "gauge",
    help: "Number of parts of a space that are not working",
    worry: "above 0: run `yarrow status --space NAME`",
    labels: ["space"],
  },
  yarrow_space_documents: {
    kind: "gauge",
    help: "Documents that exist in a space",
    labels: ["space"],
  },
  yarrow_space_sessions: {
    kind: "gauge",
    help: "Open client sessions of a space",
    labels: ["space"],
  },
  yarrow_space_store_bytes: {
    kind: "gauge",
    help: "Size of a space's files on disk",
    labels: ["space"],
  },
  yarrow_space_links: {
    kind: "gauge",
    help: "Open links of a space",
    worry: "0 for a space that has other peers",
    labels: ["space"],
  },
  yarrow_space_missing_links: {
    kind: "gauge",
    help: "Peers of a space that this peer is trying to reach",
    worry: "above 0 while `yarrow_space_links` is 0",
    labels: ["space"],
  },
  yarrow_space_equal_links: {
    kind: "gauge",
    help: "Open links of a space whose two peers were equal at the last comparison",
    labels: ["space"],
  },
  yarrow_space_lag_seconds: {
    kind: "gauge",
    help: "Upper bound on the replication lag of a space; absent while unknown",
    labels: ["space"],
  },
  yarrow_space_archive_behind_seconds: {
    kind: "gauge",
    help: "Age of a space's oldest change that may not be archived yet",
    labels: ["space"],
  },
  yarrow_space_committed_updates_total: {
    kind: "counter",
    help: "Updates committed in a space, which shows the busiest spaces",
    labels: ["space"],
  },
} as const satisfies Readonly<Record<string, MetricDefinition>>;

export type MetricName = keyof typeof METRICS;
