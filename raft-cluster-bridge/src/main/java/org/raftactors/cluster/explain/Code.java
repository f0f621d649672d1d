package org.raftactors.cluster.explain;

import java.util.Locale;

/**
 * Kinds of findings. Programs go by their words, so none is renamed. Among findings of one severity
 * this is the order, which puts causes before their consequences.
 */
enum Code {
  CERTIFICATE,
  CONNECTION_REFUSED,
  OTHER_CLUSTER,
  NODE_REJECTED,
  NODE_IGNORED,
  NODE_UNREACHABLE,
  NETWORK_CUT,
  ONE_WAY_CUT,
  NODE_STOPPED,
  NODE_STARTING,
  NODE_SUSPENDED,
  NODE_BUSY,
  DISK_FULL,
  DISK_FAILING,
  DISK_SLOW,
  DATA_DAMAGED,
  STATES_DIFFER,
  REPLICA_FAILED,
  REPLICA_RESTARTING,
  REPLICA_SILENT,
  REPLICA_STARTING,
  STATE_MACHINE_HUNG,
  STATE_MACHINE_BLOCKED,
  STATE_MACHINE_SLOW,
  STATE_MISSING,
  NO_MAJORITY,
  VOTERS_CUT_OFF,
  DOUBTFUL_LOG_END,
  ELECTING,
  WRITES_REJECTED,
  WRITES_WAIT,
  OVERLOADED,
  UNSTABLE_LEADER,
  REPLICA_BEHIND,
  NO_SPARE_VOTER,
  MOVE_WAITS,
  MOVING,
  TOO_FEW_NODES,
  PLACEMENT_WAITS,
  RESHAPE_WAITS,
  RESHAPING,
  HOT_KEY,
  NODE_LEAVING,
  NODE_DRAINED,
  CLOCK_OFFSET,
  PLAIN_TEXT,
  OLDER_RELEASE,
  STALE_MAP;

  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
