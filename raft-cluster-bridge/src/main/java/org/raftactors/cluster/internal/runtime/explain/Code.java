package org.raftactors.cluster.internal.runtime.explain;

import java.util.Locale;

/**
 * Kinds of findings. Programs rely on their words, so none is renamed. Findings of one severity are
 * listed in this order, which puts causes before their consequences. The comments of the constants
 * become the text of {@code explain.md} in the manual.
 */
enum Code {
  /**
   * The node's certificate expires soon or is not valid, or the node could not load new certificate
   * files.
   */
  CERTIFICATE,
  /** A connection between nodes was refused in the last minute. The finding gives the reason. */
  CONNECTION_REFUSED,
  /**
   * A node of another cluster answers at the address of one of this cluster's nodes, or contacts
   * that node.
   */
  OTHER_CLUSTER,
  /**
   * The other nodes ignore this node, because it came back with another disk or has wrong settings.
   */
  NODE_REJECTED,
  /**
   * The node hears from a process that it ignores or does not let join. The finding gives the
   * address and the reason.
   */
  NODE_IGNORED,
  /**
   * The node does not answer and no other node is known to hear it, or another node has its
   * address.
   */
  NODE_UNREACHABLE,
  /** The node cannot resolve the host name of a node, so it opens no new connection to it. */
  HOST_UNRESOLVED,
  /** Two nodes are running, but do not hear each other. */
  NETWORK_CUT,
  /** Messages between two nodes are lost in one direction. */
  ONE_WAY_CUT,
  /** The node reaches another node by remoting, but not at the port of its replication link. */
  LINK_BLOCKED,
  /** The node has stopped or was refused, but its process is still running. */
  NODE_STOPPED,
  /** The node's replicas have not started yet. The finding says what they wait for. */
  NODE_STARTING,
  /** The node's process was paused, and now waits to hear from a majority of the nodes. */
  NODE_SUSPENDED,
  /** The node was reached, but did not report its state within 4 s. It may well serve. */
  NODE_BUSY,
  /** The node's disk has less free space than {@code min-free-disk}. */
  DISK_FULL,
  /** The node's store cannot be opened or written. */
  DISK_FAILING,
  /**
   * The state store, which holds the rows of the node's state machines on disk, has failed for lack
   * of room. The replicas that have rows on that node apply no commands.
   */
  STATE_STORE_FULL,
  /** The node's state store has failed for another reason, and is opened again after a pause. */
  STATE_STORE_FAILING,
  /**
   * A file of the node's state store was damaged. The replicas on that node are rebuilding their
   * rows from their snapshots and logs.
   */
  STATE_STORE_DAMAGED,
  /** Recent disk syncs took 100 ms or more on average, or a sync has not returned for 1 s. */
  DISK_SLOW,
  /**
   * The node's disk is much slower than the disks of the other nodes. The node gives its
   * leaderships away, and is given none until its disk has recovered.
   */
  DISK_SLOWER_THAN_PEERS,
  /** The node's store has found damaged records. */
  DATA_DAMAGED,
  /**
   * Replicas have applied different log entries up to the same index, or have computed different
   * rows from the same entries. In the second case the finding names the first entry that differs.
   * A replica also reports a replay that has written other rows than before its start.
   */
  STATES_DIFFER,
  /** The node's replicas have refused commands that touched a second key. */
  KEY_NOT_OWNED,
  /** Commands have thrown an exception at a recording leader within the last five minutes. */
  COMMANDS_FAILING,

  /** The commands of a key are rejected, because one of them has run for too long. */
  KEY_SUSPENDED,
  /** Because of a bug of the library, some recorded requests had no effect and needed a retry. */
  OUTCOMES_VOID,
  /**
   * The node's budget for request ids, tickets, timers and sessions is used up, or a partition has
   * reached one of its limits for them.
   */
  TABLES_FULL,
  /**
   * A member of the Pekko cluster has the role {@code raft-node}, but is not a node of this
   * replicated journal. It probably keeps a second journal.
   */
  SECOND_JOURNAL,
  /**
   * The node's build cannot decode scheduled commands, messages, timers or tickets that wait in its
   * replicas. The finding names one of them and the cause.
   */
  WAITING_COMMANDS_UNREADABLE,
  /**
   * The node is still decoding the commands that wait in its replicas, and has found no failure.
   */
  WAITING_COMMANDS_UNCHECKED,
  /**
   * The numbers of some pairs of keys do not fit. A restore, a recovery or a changed state machine
   * has lost messages, or the commands that sent them.
   */
  MESSAGES_DIFFER,
  /**
   * The cluster comes from a restore or a recovery, and the node has not yet compared the numbers
   * of all pairs of keys since its start.
   */
  MESSAGES_UNAUDITED,
  /**
   * A pair of keys delivers no messages, because it is held, or its target has refused a message or
   * expects another number, or a message is too old after a restore.
   */
  MESSAGES_STALLED,
  /**
   * A {@code RaftProjection} on a node or in a client has ended with a failure, or is at least 30 s
   * behind. The finding names the process and the cause.
   */
  PROJECTION_BEHIND,

  /**
   * A {@code RaftProjection} keeps handling commands that its own commits have written, so it never
   * rests. Its offset is stored in the application that it follows, or its handler answers its own
   * commands.
   */
  PROJECTION_CYCLE,

  /**
   * A task of a {@code KeyWorker}, or a round of an outbox's relay, has not ended for 30 s. The
   * other tasks of its key wait for it.
   */
  WORKER_STUCK,
  /**
   * Messages between keys have waited for 10 s or more. The finding gives the number of waiting
   * messages and the age of the oldest.
   */
  MESSAGES_WAITING,
  /**
   * A scheduled command has been due for 10 s or more, and its key has not yet sent it to itself.
   */
  SCHEDULED_COMMANDS_LATE,

  /**
   * Calls to another system have waited for 10 s with a known cause, or for a minute without one.
   * The finding gives their kind, their number, the age of the oldest, one key, its leader and the
   * cause. After a restore or a recovery, it lasts until `resume`, even if no call waits yet.
   */
  CALLS_WAITING,
  /**
   * The attempts of a kind have only failed on this node for 20 s, for at least three keys, and
   * fewer than half of the nodes report that. The node gives its leaderships away. The finding
   * lasts until an attempt succeeds there, or for ten minutes after the last failure. It also
   * appears while 128 threads of the kind hang there.
   */
  CALLS_FAIL_ON_NODE,
  /**
   * Some keys keep passing messages to each other, and hardly any come from a caller. Or a command
   * keeps scheduling itself for a time that has already come.
   */
  MESSAGES_CYCLE,
  /**
   * A leader's pass over the marks of its pairs has lasted for longer than {@code
   * forget-pairs-after}, or its passes have failed for so long. So idle pairs are forgotten late.
   * The finding ends with a pass that is in time.
   */
  FORGETTING_BEHIND,
  /**
   * The log archive has had no new restore point for five minutes, its newest point cannot be
   * restored, a base is a day overdue, or its audits or prunings keep failing. The finding names
   * the cause.
   */
  LOG_ARCHIVE_BEHIND,
  /**
   * The log archive has lost entries or objects within the last day, so a period cannot be
   * restored.
   */
  LOG_ARCHIVE_GAP,
  /** The node cannot read the log archive, or has no settings for it. */
  LOG_ARCHIVE_UNREADABLE,
  /**
   * The node's last two attempts at a periodic backup have failed, and it has not seen a backup of
   * another node since. The finding gives the cause.
   */
  BACKUPS_FAIL,
  /**
   * A restore or a recovery has made the cluster, and the node has not learnt of a `resume`. It
   * runs no calls, projections or leader work, and writes neither a log archive nor periodic
   * backups.
   */
  CLUSTER_HELD,
  /**
   * The cluster has a named application that the node was started without, so the node runs none of
   * its replicas.
   */
  APPLICATION_MISSING,
  /** The node asks for another number of partitions than its named application was created with. */
  APPLICATION_DIFFERS,
  /** A named application has not been created, or is incomplete. The finding gives the reason. */
  APPLICATION_WAITS,
  /**
   * The nodes have different values of a setting that should be the same on all nodes, such as an
   * election timeout or {@code hello-interval}.
   */
  SETTINGS_DIFFER,
  /**
   * In the last ten minutes, a caller had a shorter {@code id-time-to-live} than the leader. Its
   * tickets, and its request ids on the heap, are forgotten after that shorter time.
   */
  IDS_EXPIRE_EARLY,
  /**
   * If request ids keep arriving at the rate of the last five minutes, they can outgrow the node's
   * disk before the first of them expire.
   */
  IDS_OUTGROW_DISK,
  /**
   * A setting of the node is probably a slip: a very short time, a tiny reserve, a place for
   * backups that overlaps with another place, or a value that does not fit other settings. Or no
   * setting has come from a file that the JVM was told to read.
   */
  SETTING_DOUBTFUL,
  /** A replica has stopped and does not restart by itself. The finding gives the cause. */
  REPLICA_FAILED,
  /**
   * A replica has crashed and is starting again, or retries after the storage of its state machine
   * has failed.
   */
  REPLICA_RESTARTING,
  /** A replica does not answer, although its node does. */
  REPLICA_SILENT,
  /** A replica is reading its log, restoring a snapshot or applying its log. */
  REPLICA_STARTING,
  /** A call of the state machine has not returned within {@code apply-stall-timeout}. */
  STATE_MACHINE_HUNG,
  /** This version of the application cannot apply an entry of the log. */
  STATE_MACHINE_BLOCKED,
  /** A committed entry was not applied within 500 ms. */
  STATE_MACHINE_SLOW,
  /** A replica has lost its snapshots. */
  STATE_MISSING,
  /** Timers that are due stay pending, because their commands are unreadable or have failed. */
  TIMERS_UNREADABLE,
  /**
   * A replica's last attempt to take a snapshot has failed, or has stopped making progress. The
   * finding gives the cause.
   */
  SNAPSHOTS_FAIL,
  /**
   * The node's last attempt to delete old log entries, snapshots, backups or the data of a former
   * replica has failed, so they still take up room.
   */
  CLEANUP_FAILS,
  /**
   * The partition has no leader, because too few voters can vote. The finding gives the reason for
   * each voter.
   */
  NO_MAJORITY,
  /**
   * The partition has no leader. Enough voters are running, but none of them reaches a majority.
   */
  VOTERS_CUT_OFF,
  /** The partition has no leader, because after a power cut a voter waits for all other voters. */
  DOUBTFUL_LOG_END,
  /**
   * The partition has no leader, although a majority can vote. This is critical after 10 s, or if
   * no voter has a state machine that lets it lead.
   */
  ELECTING,
  /**
   * A voter has known no leader for 10 s, although another replica leads and no network cut was
   * found.
   */
  LEADER_UNHEARD,
  /**
   * The leader's disk is too full for writes. In the system partition, it is too full for changes
   * of the cluster.
   */
  WRITES_REJECTED,
  /**
   * An entry was not committed within 500 ms. The finding gives the reason for each voter that
   * lacks the entry.
   */
  WRITES_WAIT,
  /** The node has answered {@code OVERLOADED} in the last 30 s. */
  OVERLOADED,
  /** The leader keeps changing: the partition has had five terms in five minutes. */
  UNSTABLE_LEADER,
  /**
   * A replica lacks an entry that was committed 500 ms earlier. The finding gives the reason or the
   * replica's progress.
   */
  REPLICA_BEHIND,
  /**
   * A voter is unavailable, and the partition cannot spare another voter. The finding says so if
   * too few voters are left already.
   */
  NO_SPARE_VOTER,
  /** The move of a replica cannot continue. The finding gives the reason. */
  MOVE_WAITS,
  /** A replica is moving to another node. */
  MOVING,
  /** The partition needs another replica, but no node can take it. */
  TOO_FEW_NODES,
  /**
   * A move, split or merge is due, but cannot begin. The finding says why it is due and why it
   * waits.
   */
  PLACEMENT_WAITS,
  /**
   * A split, merge or removal has begun, but cannot continue or is overdue. The finding gives the
   * reason.
   */
  RESHAPE_WAITS,
  /**
   * A split, merge or removal is in progress. The finding gives its reason and its current step.
   */
  RESHAPING,
  /** A partition is not split, because a few keys cause most of its load or size. */
  HOT_KEY,
  /**
   * The node's replicas are moving to other nodes. If the node cannot finish leaving or cannot be
   * replaced, this is a warning that gives the cause.
   */
  NODE_LEAVING,
  /**
   * The node was told to lead no partition. This is a warning if no other voter can take over one
   * of its partitions.
   */
  NODE_DRAINED,
  /**
   * The node has been in another Pekko cluster than other nodes for {@code split-grace}. Partitions
   * serve as usual, but the application's singletons and shards may run twice.
   */
  TWO_PEKKO_CLUSTERS,
  /**
   * An ended process stays in the Pekko cluster, which therefore cannot change its membership.
   * Partitions serve as usual.
   */
  PEKKO_MEMBER_STUCK,
  /**
   * A client without a replica has the role {@code raft-node}, so the split brain resolver counts
   * it as a node, and may keep the wrong side of a network cut.
   */
  CLIENT_HAS_NODE_ROLE,
  /** The nodes have different values of {@code preferred-zone}. */
  PREFERRED_ZONE_DIFFERS,
  /** No node is in the zone that {@code preferred-zone} names. */
  PREFERRED_ZONE_UNKNOWN,
  /**
   * The partition's replication factor is even, so the partition survives no more failures than
   * with one voter less.
   */
  EVEN_VOTERS,
  /** The node's clock differs from the clocks of the other nodes by 5 s or more. */
  CLOCK_OFFSET,
  /**
   * The log time of a partition is ahead of the clocks by 5 s or more, because a clock has been
   * wrong. The finding says when the clocks will have caught up.
   */
  LOG_TIME_AHEAD,
  /** A node of a later release reports a problem for which the asked node has no code. */
  OF_LATER_RELEASE,
  /** The node that was asked does not have the newest cluster map. */
  STALE_MAP;

  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
