# Alerts for Raft Actors. Each cluster is one Prometheus job.
# Adjust the thresholds for latency and lag to your load. If your service discovery sets its own
# label node, add "honor_labels: true" to the job. With several clusters, add a rule such as
# absent(raft_leaders{job="shop"}) for each, or no alert fires if its scrape job never works.
# After a change: promtool test rules alerts-test.yml
groups:
  - name: raft-actors
    rules:
      # A series ends when its scrape fails, so no other critical rule can fire for such a cluster.
      # If you remove a cluster on purpose, silence this alert for a week.
      - alert: RaftClusterDown
        expr: count by (job) (last_over_time(raft_leaders[7d])) unless count by (job) (raft_leaders)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            No node of {{ $labels.job }} answers scrapes, so see whether the processes run, and whether their
            certificate has expired.

      - alert: RaftNeverScraped
        expr: count(up == 0) unless count(last_over_time(raft_leaders[7d]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            No node of any cluster has answered a scrape for a week, or ever, so read the errors on the targets page
            of Prometheus.

      # The followers are asked, too, because the leader's scrape may fail while it leads.
      - alert: RaftNoLeader
        expr: max by (job, partition) (raft_has_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Partition {{ $labels.partition }} has no leader and takes no writes, and `raft-admin explain {{
            $labels.partition }}` tells why.

      - alert: RaftReplicaLeaderless
        expr: raft_leaderless_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            A replica on {{ $labels.node }} knows no leader, and `raft-admin explain` tells which and why.

      - alert: RaftNodeNotScraped
        expr: up == 0 and on (job) last_over_time(raft_leaders[7d])
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            The node at {{ $labels.instance }} does not answer scrapes, so see whether its process runs.

      - alert: RaftNodeSilent
        expr: max by (job, peer) (raft_peer_silence_seconds) > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.peer }} is not heard by another node, so start it, repair the network or replace it
            before a second one fails.

      - alert: RaftTwoPekkoClusters
        expr: max by (job) (raft_peer_apart) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The nodes of {{ $labels.job }} are in two Pekko clusters, so entities may run twice, and `raft-admin
            explain` tells which members to restart.

      - alert: RaftReplicaFailed
        expr: raft_replicas{state="failed"} > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A replica on {{ $labels.node }} has stopped for good, and the log line with "has FAILED" names the
            cause.

      - alert: RaftReplicasCrashing
        expr: increase(raft_replica_crashes_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Replicas on {{ $labels.node }} keep crashing, most likely because its disk fails or hangs.

      - alert: RaftReplicaUnresponsive
        expr: raft_sample_age_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            A replica on {{ $labels.node }} handles no messages and its figures are stale, so take a thread dump and
            restart the node.

      - alert: RaftStateMachineStuck
        expr: raft_state_machines{condition=~"stalled|blocked|missing"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            A state machine on {{ $labels.node }} is {{ $labels.condition }} and applies nothing, and the command
            explain names the partition.

      - alert: RaftStatesDiffer
        expr: raft_state_differences_total > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A replica on {{ $labels.node }} has found that replicas applied different entries or computed different
            rows, so keep the files and logs of all nodes.

      - alert: RaftFrequentElections
        expr: max by (job, partition) (increase(raft_leader_changes_total[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Partition {{ $labels.partition }} keeps changing its leader, and the log lines with "stepped down" give
            the reasons.

      - alert: RaftRequestsFailing
        expr: >-
          sum by (job, node) (rate(raft_client_requests_total{outcome!="ok"}[5m]))
          / sum by (job, node) (rate(raft_client_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            More than 5% of the requests at {{ $labels.node }} are rejected or end unknown, and raft_client_requests_total
            tells why, by the label cause for a rejection and by the label reason for an unknown outcome.

      - alert: RaftCommandsFailing
        expr: sum by (job, node) (increase(raft_commands_failed_total[10m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Commands have thrown exceptions at {{ $labels.node }} and had no effect, and the log of that node has the
            stack traces.

      - alert: RaftKeySuspended
        expr: max_over_time(raft_commands_suspended_keys[5m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            A command has run for too long, and {{ $labels.node }} has rejected the commands of its key, so run explain to
            find the key and the class of the command.

      - alert: RaftSlowCommits
        expr: histogram_quantile(0.99, sum by (job, node, le) (rate(raft_commit_latency_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            One commit in a hundred at {{ $labels.node }} takes more than 500 ms, so look at the sync latency of all
            nodes and at the network.

      - alert: RaftFollowerBehind
        expr: max by (job, follower) (raft_replication_lag_entries) > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.follower }} stays more than 10,000 entries behind a leader, so look at its disk and its
            network.

      - alert: RaftApplyBehind
        expr: max by (job, node) (raft_apply_lag_entries) > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            A state machine on {{ $labels.node }} stays more than 10,000 entries behind its log, so make it faster
            or lower the load.

      - alert: RaftMessagesWait
        expr: raft_messages_oldest_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Messages between keys have waited for more than a minute on {{ $labels.node }}, so run explain to find the
            partition that cannot write, or the pair that has stalled.

      - alert: RaftScheduledCommandsLate
        expr: raft_scheduled_delay_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Scheduled commands are more than a minute late on {{ $labels.node }}, so run explain, and find their keys with
            the command stalled-pairs.

      - alert: RaftCallsWait
        expr: max by (job, kind) (raft_calls_oldest_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            A call of the kind {{ $labels.kind }} has waited for {{ $value | humanizeDuration }}, so run explain to find
            its key and the cause.

      - alert: RaftMessagesCycle
        expr: raft_messages_cycling_pairs > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Messages or scheduled commands go round in a cycle on {{ $labels.node }}, so find their keys with the command
            stalled-pairs, and stop them with hold-pair.

      - alert: RaftMessagesDiffer
        expr: raft_messages_differing_pairs > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A restore or a recovery has lost messages between keys, or the commands that sent them, so list the pairs
            with the command stalled-pairs at {{ $labels.node }} and repair them.

      - alert: RaftLogArchiveBehind
        expr: max by (job) (raft_archive_behind) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The log archive of {{ $labels.job }} has no recent point that can be restored, or its upkeep fails, so run
            explain to find the cause.

      - alert: RaftLogArchiveGap
        expr: max by (job) (raft_archive_gap) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            The log archive of {{ $labels.job }} has lost entries or objects, so run log-archive status to see which
            periods can be restored.

      - alert: RaftLogArchiveUnreadable
        expr: raft_archive_unreadable > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.node }} cannot read the log archive, so check its settings, its mount and its credentials before
            it becomes the archiver.

      - alert: RaftTableBudgetFillsUp
        expr: raft_table_used_bytes / raft_table_budget_bytes > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Request ids, tickets, timers and sessions take more than 80 % of their memory on {{ $labels.node }}, so
            raise the heap or raft-actors.tables.memory before new ones are refused.

      - alert: RaftPartitionTableFillsUp
        expr: raft_table_fullest_partition_ratio > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            A partition on {{ $labels.node }} has reached 80 % of its limit of request ids, tickets, timers or
            sessions, so split it or shorten id-time-to-live before new ones are refused.

      - alert: RaftSlowDisk
        expr: histogram_quantile(0.99, sum by (job, node, le) (rate(raft_wal_sync_latency_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            One sync in a hundred on {{ $labels.node }} takes more than 250 ms, so drain the node and see what else
            uses its disk.

      - alert: RaftDiskHangs
        expr: raft_wal_sync_in_flight_seconds > 10
        labels: {severity: critical}
        annotations:
          summary: >-
            A sync on {{ $labels.node }} has not returned for 10 s, so check the device and the kernel log.

      - alert: RaftDiskFillsUp
        expr: >-
          predict_linear(raft_disk_free_bytes[1h], 4 * 3600) < 0
          and raft_disk_free_bytes / raft_disk_size_bytes < 0.25
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.node }} will be full within four hours at this rate, so make room now.

      - alert: RaftDiskFull
        expr: raft_disk_pressure > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The disk of {{ $labels.node }} is below min-free-disk, and its leaders reject writes until you make
            room.

      - alert: RaftStoreClosed
        expr: raft_store_open == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            The store of {{ $labels.node }} cannot be opened, and its log has the error.

      - alert: RaftStoreDamaged
        expr: raft_store_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            Data on {{ $labels.node }} is damaged where /raft/storage says, so check the disk and replace the node
            if it is failing.

      - alert: RaftStateStoreFailing
        expr: raft_state_store_trouble{condition=~"full|failing"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            The state store of {{ $labels.node }} is {{ $labels.condition }} and its replicas apply no commands, so run
            explain for the cause.

      - alert: RaftStateStoreDamaged
        expr: raft_state_store_trouble{condition="damaged"} == 1
        labels: {severity: warning}
        annotations:
          summary: >-
            The state store of {{ $labels.node }} was damaged and its replicas are rebuilding their rows, so check the
            disk.

      - alert: RaftJournalFailing
        expr: increase(raft_journal_failed_requests_total[5m]) > 0
        for: 6m
        labels: {severity: critical}
        annotations:
          summary: >-
            Entities at {{ $labels.node }} keep failing to write or to recover, so run explain for the cause.

      - alert: RaftJournalValuesUnusable
        expr: increase(raft_journal_unusable_values_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            An event, a snapshot or a state at {{ $labels.node }} was too large or could not be converted, and the log
            names its entity.

      - alert: RaftJournalWritersStale
        expr: increase(raft_journal_stale_writes_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The journal keeps refusing stale writers at {{ $labels.node }}, so check whether the Pekko cluster has split.

      - alert: RaftSnapshotsFailing
        expr: increase(raft_snapshots_total{outcome="failed"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Snapshots on {{ $labels.node }} keep failing and the Raft log cannot shrink, so look for "could not take
            a snapshot" in its log.

      - alert: RaftClusterHeld
        expr: max by (job) (raft_cluster_held) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The restored or recovered cluster {{ $labels.job }} runs no calls, projections, leader work, log archive or
            backups, so run resume unless it is a rehearsal.

      # Raise the limit if a backup takes longer than an hour.
      - alert: RaftBackupOverdue
        expr: min by (job) (raft_backup_overdue_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: >-
            A periodic backup of {{ $labels.job }} has been due for an hour, so look for "A periodic backup has
            failed" in the logs.

      - alert: RaftProjectionBehind
        expr: max by (job, projection) (raft_projection_delay_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            The projection {{ $labels.projection }} is {{ $value | humanizeDuration }} behind, so run explain to find
            its process and the cause.

      - alert: RaftProjectionMissing
        expr: >-
          count by (job, projection) (count_over_time(raft_projection_delay_seconds{projection!~"consumer of .*"}[6h]))
          unless count by (job, projection) (raft_projection_delay_seconds)
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            No process runs the projection {{ $labels.projection }} any more, so start it again, unless you have
            retired it.

      - alert: RaftMovesLast
        expr: min by (job) (raft_moving_partitions) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: >-
            Replicas have been moving for half an hour, so check with `raft-admin nodes` that they get on.

      - alert: RaftClocksDiffer
        expr: increase(raft_clock_differences_total[90m]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            A leader on {{ $labels.node }} has found a wall clock far from the others, and its log names the one to
            correct.

      # Nodes of release 0.2.0 export no lifetime, and get a tenth of 90 days.
      - alert: RaftCertificateExpires
        expr: >-
          raft_certificate_remaining_seconds < raft_certificate_lifetime_seconds / 10
          or (raft_certificate_remaining_seconds < 9 * 86400 unless raft_certificate_lifetime_seconds)
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate of {{ $labels.node }} or of its CA has {{ $value | humanizeDuration }} left, so replace its
            files, which needs no restart.

      - alert: RaftPeersRefused
        expr: increase(raft_security_refusals_total{reason=~"expired|foreign|revoked|wrong-name"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.node }} keeps refusing a certificate as {{ $labels.reason }}, and its log names the
            peer.
