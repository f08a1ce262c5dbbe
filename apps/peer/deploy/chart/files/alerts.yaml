# Prometheus alert rules for Yarrow. Load this file with `rule_files`, or use it as the `spec` of a PrometheusRule.
# YarrowDown and YarrowGone need "yarrow" in the name of the scrape job. The other rules work with any job.
#
# increase() cannot see what a counter counted before its first scrape, so the rules on rare events also fire for a new
# series that starts above 0.
groups:
  - name: yarrow
    rules:
      - alert: YarrowDown
        expr: up{job=~".*yarrow.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          remedy: >-
            Check that the peer is running and that its --metrics address is reachable. Its log says why it stopped.

      # Service discovery drops a target that has no address, so `up` ends instead of becoming 0. A pod that has returned
      # with another address is not gone. If the remaining peers miss no link, the peer was decommissioned or replaced.
      - alert: YarrowGone
        expr: >-
          max_over_time(up{job=~".*yarrow.*"}[7d]) unless on (job, instance) up
          unless on (job, namespace, pod) up{pod!=""}
          unless on (job) sum by (job) (yarrow_links{state=~"waiting|connecting"}) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is missing from Prometheus's targets"
          remedy: >-
            Check that the peer's machine or pod exists and can be scheduled. If you have removed the peer, run
            `yarrow link forget` for it on the others.

      - alert: YarrowNotReady
        expr: yarrow_ready == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not been ready for 10 minutes"
          remedy: >-
            Run `yarrow status` there. It lists the peers that the initial sync or --catch-up is waiting for. Start
            those peers, or repair the network between them.

      - alert: YarrowSpaceNotReady
        expr: yarrow_space_ready == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The space {{ $labels.space }} has not been ready on {{ $labels.instance }} for 10 minutes"
          remedy: >-
            Run `yarrow status` there, which gives the state of each space and the reason. Other spaces are not
            affected.

      - alert: YarrowDiskFull
        expr: yarrow_store_writable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} rejects writes, and its reads are outdated, because its disk is full or failing"
          remedy: >-
            Free disk space or enlarge the volume. The peer resumes by itself. Do not delete files in the data folder.
            Until then it misses other peers' edits and revocations. Stop it if users can reach another peer, unless
            --failover-when-full sends them there.

      - alert: YarrowProblem
        expr: yarrow_problem > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.part }} is not working on {{ $labels.instance }}"
          remedy: >-
            Run `yarrow status` there for the cause, and look the part up in the troubleshooting guide.

      # The first clause is for the whole process. The second is for the names that belong to no listed space.
      - alert: YarrowIsolated
        expr: >-
          yarrow_links{state="open"} == 0
          and on (job, instance) sum by (job, instance) (yarrow_links{state=~"waiting|connecting"}) > 0
          or
          yarrow_links{state="open"} == on (job, instance) group_left () sum by (job, instance) (yarrow_space_links)
          and on (job, instance) sum by (job, instance) (yarrow_links{state=~"waiting|connecting"})
          > sum by (job, instance) (yarrow_space_missing_links)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot reach any of its peers, so new edits exist only on its disk"
          remedy: >-
            Run `yarrow link list` there, which gives the reason for each address. Edits merge when a link returns.
            If you have removed the other peers, run `yarrow link forget` for each.

      # A process without any link raises YarrowIsolated once, instead of this alert for each of its spaces.
      - alert: YarrowSpaceIsolated
        expr: >-
          yarrow_space_links == 0 and yarrow_space_missing_links > 0
          unless on (job, instance) yarrow_links{state="open"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The space {{ $labels.space }} on {{ $labels.instance }} cannot reach any of its peers"
          remedy: >-
            Run `yarrow link list --space NAME` there, and check that the other peers still host the space. Until a link
            returns, its new edits exist only on this disk.

      # These three are for sites that Prometheus cannot scrape. The peer that they link with reports for them.
      - alert: YarrowSiteAway
        expr: (yarrow_peer_last_seen_seconds > 3600) * on (job, instance, peer_id) group_left (name) yarrow_peer_info
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not heard from {{ $labels.name }} ({{ $labels.peer_id }}) for an hour"
          remedy: >-
            Check the site's power and its line. If it was closed permanently, run `yarrow link forget` for it. Raise the
            threshold for sites that are often offline.

      - alert: YarrowSiteNotReady
        expr: >-
          (yarrow_peer_ready == 0 and yarrow_peer_last_seen_seconds == 0)
          * on (job, instance, peer_id) group_left (name) yarrow_peer_info
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.name }} ({{ $labels.peer_id }}) reports to {{ $labels.instance }} that it is not ready"
          remedy: >-
            Run `yarrow link list --problems` on the peer that reports it. A site that is read-only needs disk space,
            and one that is joining is still in its initial sync.

      - alert: YarrowSiteProblem
        expr: (yarrow_peer_problem > 0) * on (job, instance, peer_id) group_left (name) yarrow_peer_info
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.name }} ({{ $labels.peer_id }}) reports {{ $labels.part }} to {{ $labels.instance }}"
          remedy: >-
            Look the part up in the troubleshooting guide. `yarrow status` at the site gives the cause.

      - alert: YarrowLinksPaused
        expr: yarrow_links_paused == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The links of {{ $labels.instance }} have been paused for 30 minutes"
          remedy: >-
            Run `yarrow link resume` there, unless it is an isolated copy that must not replicate.

      - alert: YarrowLinkCongested
        expr: increase(yarrow_pushes_dropped_total[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A link of {{ $labels.instance }} cannot keep up with its edits, so another peer lags"
          remedy: >-
            Run `yarrow link list` there. Check the bandwidth and the limit of the congested link, and the load of the
            other peer.

      - alert: YarrowFollowerLag
        expr: yarrow_lag_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The follower {{ $labels.instance }} serves data that may be more than a minute old"
          remedy: >-
            Check that a writer is running and linked. If the writers are lost, run `yarrow promote` on a follower.

      # The lag has no series until a follower has caught up once since its start.
      - alert: YarrowFollowerLagUnknown
        expr: >-
          yarrow_info{role="follower"} unless on (job, instance) yarrow_lag_seconds
          or on (job, instance) (yarrow_space_ready == 1 unless yarrow_space_lag_seconds)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The follower {{ $labels.instance }} has not caught up with a writer since it started"
          remedy: >-
            Check that a writer is running and linked. If the writers are lost, run `yarrow promote` on a follower.

      - alert: YarrowSyncStuck
        expr: >-
          increase(yarrow_stuck_rounds_total[15m]) > 0
          or yarrow_stuck_rounds_total > 0 unless last_over_time(yarrow_stuck_rounds_total[1d] offset 15m)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} differs from another peer and cannot reconcile"
          remedy: >-
            Run `yarrow verify --deep`, compare the peers' versions, and check that neither disk is full.

      - alert: YarrowCopiesWaiting
        expr: yarrow_copies_waiting_seconds > 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Edits on {{ $labels.instance }} are not acknowledged, because too few replicas confirm them"
          remedy: >-
            Bring back the missing peers, or restart this one with a lower --copies or with --when-missing degrade.

      - alert: YarrowCopiesDegraded
        expr: yarrow_copies_degraded == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} acknowledges edits without the required replicas"
          remedy: >-
            Bring back the missing peers. Until then, new edits are lost if this peer's disk is lost.

      - alert: YarrowDataCorruption
        expr: >-
          increase(yarrow_quarantined_rows_total[1h]) > 0
          or yarrow_quarantined_rows_total > 0 unless last_over_time(yarrow_quarantined_rows_total[1d] offset 1h)
          or increase(yarrow_damaged_past_rows_total[1h]) > 0
          or yarrow_damaged_past_rows_total > 0 unless last_over_time(yarrow_damaged_past_rows_total[1d] offset 1h)
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} found damaged rows on its disk"
          remedy: >-
            Check or replace the disk, then run `yarrow verify --deep`. Linked peers repair the current content.

      - alert: YarrowDocumentsQuarantined
        expr: yarrow_documents{state="quarantined"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has documents that it cannot serve"
          remedy: >-
            Run `yarrow quarantine list` there. Link a peer that has an intact copy, or restore from a backup.

      - alert: YarrowDuplicateIdentity
        expr: yarrow_duplicate_identity == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} sees two running peers with the same id"
          remedy: >-
            A data folder was copied. Wait until both peers are equal, then give one of them an empty folder.

      - alert: YarrowFollowerAhead
        expr: >-
          increase(yarrow_follower_ahead_total[1h]) > 0
          or yarrow_follower_ahead_total > 0 unless last_over_time(yarrow_follower_ahead_total[1d] offset 1h)
        labels: { severity: critical }
        annotations:
          summary: "A follower has edits that the writer {{ $labels.instance }} has lost"
          remedy: >-
            Run `yarrow promote` on the follower that `yarrow status` names. When both are equal, run `yarrow demote`.

      # The age has no series until a backup has succeeded.
      - alert: YarrowBackupOld
        expr: yarrow_backup_age_seconds > 26 * 3600 or yarrow_backup_failures_total > 0 unless yarrow_backup_age_seconds
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no backup from the last 26 hours"
          remedy: >-
            Read the log for the failure, and check the space in --backup-dir. If you back up more often than daily,
            lower this threshold to twice --backup-every.

      - alert: YarrowArchiveBehind
        expr: yarrow_archive_behind_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The archive lacks changes from {{ $labels.instance }} that are more than a minute old"
          remedy: >-
            Run `yarrow status` there, and check the object store and its credentials. The peer keeps the changes until
            it can upload them.

      - alert: YarrowWebhookBehind
        expr: yarrow_webhook_behind_seconds > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Webhook events on {{ $labels.instance }} are more than a minute late"
          remedy: >-
            Check the receiver. `yarrow status` shows the last failure, and the peer retries by itself.

      - alert: YarrowStoreBehind
        expr: yarrow_unstored_documents > 0 and yarrow_unstored_age_seconds > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} documents on {{ $labels.instance }} wait for the store hook, some for over a minute"
          remedy: >-
            Check your database. `yarrow status` names the last document that failed, and the peer retries by itself. The
            first scan of many existing documents also raises this alert until it ends.

      - alert: YarrowOverloaded
        expr: yarrow_loop_delay_seconds{quantile="0.99"} > 0.2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The event loop of {{ $labels.instance }} is delayed by more than 200 ms"
          remedy: >-
            Search the log for "the event loop was blocked", which names the cause. Give the peer more CPU time or a
            faster disk, or spread its clients.

      - alert: YarrowFileLimit
        expr: process_open_fds / process_max_fds > 0.9 and on (job, instance) yarrow_info
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses more than 90% of its open file limit"
          remedy: >-
            Raise the limit (LimitNOFILE, ulimit -n), or spread the clients over more peers.
