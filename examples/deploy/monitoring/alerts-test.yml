# Each case is healthy for 20 minutes and broken from then on: no alert before, and just its own after.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader', values: 1x20 0x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftNoLeader"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_leaderless_seconds', values: 0x20 90x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftReplicaLeaderless"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1x20 0x40}
      - {series: 'raft_leaders{instance="a"}', values: 1x20 stale}
      - {series: 'raft_leaders{instance="b"}', values: 1x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftNodeNotScraped"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_peer_silence_seconds', values: 1x20 90x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftNodeSilent"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_replicas{state="failed"}', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftReplicaFailed"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_replica_crashes_total', values: 0x20 0+1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftReplicasCrashing"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_sample_age_seconds', values: 2x20 60x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftReplicaUnresponsive"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_state_machines{condition="blocked"}', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftStateMachineStuck"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_state_differences_total', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftStatesDiffer"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_leader_changes_total', values: 0x20 0+1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftFrequentElections"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_client_requests_total{outcome="rejected"}', values: 0x20 0+60x40}
      - {series: 'raft_client_requests_total{outcome="ok"}', values: 0+600x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftRequestsFailing"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_commands_failed_total', values: 0x20 0+1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftCommandsFailing"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_commands_suspended_keys', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftKeySuspended"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_commit_latency_seconds_bucket{le="0.01"}', values: 0+60x20 1200x40}
      - {series: 'raft_commit_latency_seconds_bucket{le="5.0"}', values: 0+60x60}
      - {series: 'raft_commit_latency_seconds_bucket{le="+Inf"}', values: 0+60x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftSlowCommits"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_replication_lag_entries', values: 100x20 20000x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftFollowerBehind"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_apply_lag_entries', values: 100x20 20000x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftApplyBehind"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_wal_sync_latency_seconds_bucket{le="0.01"}', values: 0+60x20 1200x40}
      - {series: 'raft_wal_sync_latency_seconds_bucket{le="5.0"}', values: 0+60x60}
      - {series: 'raft_wal_sync_latency_seconds_bucket{le="+Inf"}', values: 0+60x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftSlowDisk"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_wal_sync_in_flight_seconds', values: 0x20 30x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftDiskHangs"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_disk_free_bytes', values: 200x20 200-4x40}
      - {series: 'raft_disk_size_bytes', values: 1000x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftDiskFillsUp"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_table_used_bytes', values: 700x20 850x40}
      - {series: 'raft_table_budget_bytes', values: 1000x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftTableBudgetFillsUp"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_messages_oldest_seconds', values: 1x20 100x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftMessagesWait"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_scheduled_delay_seconds', values: 1x20 100x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftScheduledCommandsLate"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_messages_cycling_pairs', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftMessagesCycle"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_messages_differing_pairs', values: 0x20 3x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftMessagesDiffer"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_archive_behind', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftLogArchiveBehind"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_archive_gap', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftLogArchiveGap"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_archive_unreadable', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftLogArchiveUnreadable"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_table_fullest_partition_ratio', values: 0.7x20 0.9x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftPartitionTableFillsUp"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_disk_pressure', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftDiskFull"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_store_open', values: 1x20 0x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftStoreClosed"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_store_damaged', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftStoreDamaged"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_state_store_trouble{condition="full"}', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftStateStoreFailing"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_state_store_trouble{condition="damaged"}', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftStateStoreDamaged"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_journal_failed_requests_total', values: 0x20 0+6x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftJournalFailing"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_journal_unusable_values_total', values: 0x20 0+6x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftJournalValuesUnusable"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_journal_stale_writes_total', values: 0x20 0+6x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftJournalWritersStale"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_snapshots_total{outcome="failed"}', values: 0x20 0+6x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftSnapshotsFailing"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_moving_partitions', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftMovesLast"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_clock_differences_total', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftClocksDiffer"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_certificate_remaining_seconds', values: 5000000x20 86400x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftCertificateExpires"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_security_refusals_total{reason="expired"}', values: 0x20 0+6x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftPeersRefused"}', value: 1}]

  # All scrapes fail, and the alerts outlast the series.
  - interval: 1m
    input_series:
      - {series: 'up', values: 1x20 0x200}
      - {series: 'raft_leaders', values: 1x20 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 200m
        exp_samples:
          - {labels: '{alertname="RaftClusterDown"}', value: 1}
          - {labels: '{alertname="RaftNodeNotScraped"}', value: 1}

  # The targets of one cluster leave service discovery.
  - interval: 1m
    input_series:
      - {series: 'raft_leaders{job="a"}', values: 1x20 stale}
      - {series: 'raft_leaders{job="b"}', values: 1x200}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 200m
        exp_samples:
          - {labels: '{alertname="RaftClusterDown"}', value: 1}

  # No scrape has ever succeeded.
  - interval: 1m
    input_series:
      - {series: 'up', values: 0x60}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples:
          - {labels: '{alertname="RaftNeverScraped"}', value: 1}

  # The scrapes of one node have never succeeded, and those of another job are not ours.
  - interval: 1m
    input_series:
      - {series: 'up{job="kv",instance="a"}', values: 0x60}
      - {series: 'up{job="other"}', values: 0x60}
      - {series: 'raft_leaders{job="kv",instance="b"}', values: 1x60}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples:
          - {labels: '{alertname="RaftNodeNotScraped"}', value: 1}

  # A node learns of the resumption a minute after its start. Later, a restored cluster is held.
  - interval: 1m
    input_series:
      - {series: 'raft_cluster_held{node="n1"}', values: 1 1 0x18 1x20}
      - {series: 'raft_cluster_held{node="n2"}', values: 0x20 1x20}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 6m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="RaftClusterHeld"}', value: 1}]

  # One node cannot reach the backups, later no node can, and one node has no periodic backups.
  - interval: 1m
    input_series:
      - {series: 'raft_backup_overdue_seconds{node="n1"}', values: 0+60x150}
      - {series: 'raft_backup_overdue_seconds{node="n2"}', values: 0x70 0+60x80}
      - {series: 'raft_backup_overdue_seconds{node="n3"}', values: _x138 NaN NaN NaN}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 100m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 140m
        exp_samples: [{labels: '{alertname="RaftBackupOverdue"}', value: 1}]

  - interval: 1m
    input_series:
      - {series: 'raft_peer_apart{node="n1"}', values: 0x20 2x40}
      - {series: 'raft_peer_apart{node="n2"}', values: 0x20 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftTwoPekkoClusters"}', value: 1}]

  # A working runner does not hide another runner of the same name.
  - interval: 1m
    input_series:
      - {series: 'raft_projection_delay_seconds{node="n1", projection="p"}', values: 0x60}
      - {series: 'raft_projection_delay_seconds{node="n2", projection="p"}', values: 0x20 100x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftProjectionBehind"}', value: 1}]

  # The alert lasts while the leadership moves.
  - interval: 1m
    input_series:
      - {series: 'raft_calls_oldest_seconds{node="n1", kind="charge"}', values: 30x20 400x36 0x3}
      - {series: 'raft_calls_oldest_seconds{node="n2", kind="charge"}', values: 0x57 400x2}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftCallsWait"}', value: 1}]

  # One runner stops, and later the other.
  - interval: 1m
    input_series:
      - {series: 'raft_projection_delay_seconds{node="n1", projection="p"}', values: 0x5 stale}
      - {series: 'raft_projection_delay_seconds{node="n1", projection="consumer of Cart 0-255"}', values: 0x5 stale}
      - {series: 'raft_projection_delay_seconds{node="n2", projection="p"}', values: 0x20 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples: [{labels: '{alertname="RaftProjectionMissing"}', value: 1}]

  # Only the scrape of the leader fails.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{node="n1"}', values: 1x20 stale}
      - {series: 'raft_has_leader{node="n2"}', values: 1x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 58m, exp_samples: []}

  # A certificate of 30 days has 4 days left, and then 2. A node without TLS is never due.
  - interval: 1m
    input_series:
      - {series: 'raft_certificate_lifetime_seconds{node="n1"}', values: 2592000x60}
      - {series: 'raft_certificate_remaining_seconds{node="n1"}', values: 345600x20 172800x40}
      - {series: 'raft_certificate_lifetime_seconds{node="n2"}', values: NaN NaN}
      - {series: 'raft_certificate_remaining_seconds{node="n2"}', values: NaN NaN}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1m, exp_samples: []}
      - {expr: ALERTS, eval_time: 19m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples:
          - {labels: '{alertname="RaftCertificateExpires"}', value: 1}
