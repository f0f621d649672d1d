package org.raftactors.cluster.internal.runtime.explain;

import java.util.Locale;

/**
 * Kinds of findings. Programs rely on their words, so none is renamed. Findings of one severity are
 * listed in this order, which puts causes before their consequences. The first sentence of each
 * comment becomes a line of {@code explain.md} in the manual.
 */
enum Code {
  /** The node's certificate is invalid, expires soon, or cannot be reloaded. */
  CERTIFICATE,
  /** A connection between nodes was refused in the last minute. The finding gives the reason. */
  CONNECTION_REFUSED,
  /**
   * A node of another cluster interferes. It answers at the address of one of this cluster's nodes,
   * or contacts that node.
   */
  OTHER_CLUSTER,
  /** The others ignore a node with another disk or wrong settings. */
  NODE_REJECTED,
  /**
   * The node ignores a process, or does not let it join. The finding gives the address and the
   * reason.
   */
  NODE_IGNORED,
  /**
   * The node does not answer. No other node is known to hear it, or another node has its address.
   */
  NODE_UNREACHABLE,
  /** The node cannot resolve a node's host name. So it opens no new connection to it. */
  HOST_UNRESOLVED,
  /** Two running nodes do not hear each other. */
  NETWORK_CUT,
  /** Messages between two nodes are lost in one direction. */
  ONE_WAY_CUT,
  /** The port of another node's replication link is unreachable. Remoting reaches that node. */
  LINK_BLOCKED,
  /** The node has stopped or was refused, but its process runs. */
  NODE_STOPPED,
  /** The node's replicas have not started yet. The finding says what they wait for. */
  NODE_STARTING,
  /** The node was paused, and waits for a majority. */
  NODE_SUSPENDED,
  /** The node did not report its state within 4 s. It was reached, and may well serve. */
  NODE_BUSY,
  /** The disk has less room than {@code min-free-disk}. */
  DISK_FULL,
  /** The node's store cannot be opened or written. */
  DISK_FAILING,
  /**
   * The state store has failed for lack of room. The replicas that have rows on that node apply no
   * commands.
   */
  STATE_STORE_FULL,
  /** The state store has failed for another reason. It is opened again after a pause. */
  STATE_STORE_FAILING,
  /**
   * A file of the state store was damaged. The replicas on that node are rebuilding their rows from
   * their snapshots and logs.
   */
  STATE_STORE_DAMAGED,
  /**
   * Disk syncs are slow. Recent syncs took 100 ms or more on average, or a sync has not returned
   * for 1 s.
   */
  DISK_SLOW,
  /**
   * The disk is much slower than the others. The node gives its leaderships away, and is given none
   * until its disk has recovered.
   */
  DISK_SLOWER_THAN_PEERS,
  /** The node's store has found damaged records. */
  DATA_DAMAGED,
  /**
   * Replicas have applied different entries, or computed different rows. For rows, the finding
   * names the first entry that differs. A replica also reports a replay that has written other rows
   * than before its start.
   */
  STATES_DIFFER,
  /** Commands were refused for touching a second key. */
  KEY_NOT_OWNED,
  /** Commands have thrown exceptions. This covers the last five minutes of a recording leader. */
  COMMANDS_FAILING,

  /** A key's command has run for too long. The commands of that key are rejected. */
  KEY_SUSPENDED,
  /** A bug of the library made requests need a retry. These recorded requests had no effect. */
  OUTCOMES_VOID,
  /**
   * A limit of request ids, tickets, timers or sessions is reached. It is the node's budget, or a
   * limit of one partition.
   */
  TABLES_FULL,
  /**
   * A Pekko member probably keeps a second journal. It has the role {@code raft-node}, but is not a
   * node of this replicated journal.
   */
  SECOND_JOURNAL,
  /**
   * The node's build cannot decode waiting commands. These are scheduled commands, messages, timers
   * or tickets in its replicas. The finding names one of them and the cause.
   */
  WAITING_COMMANDS_UNREADABLE,
  /** The node is still decoding its waiting commands. It has found no failure so far. */
  WAITING_COMMANDS_UNCHECKED,
  /**
   * Messages between keys, or their sending commands, were lost. After a restore, a recovery or a
   * change of the state machine, the numbers of some pairs do not fit.
   */
  MESSAGES_DIFFER,
  /**
   * The messages are not yet audited after a restore or recovery. The node has not compared the
   * numbers of all pairs of keys since its start.
   */
  MESSAGES_UNAUDITED,
  /**
   * A pair of keys delivers no messages. It is held, or its target has refused a message or expects
   * another number, or a message is too old after a restore.
   */
  MESSAGES_STALLED,
  /**
   * A projection has failed, or is 30 s behind. It runs on a node or in a client. The finding names
   * the process and the cause.
   */
  PROJECTION_BEHIND,

  /**
   * A projection keeps handling its own writes. Its offset is stored in the application that it
   * follows, or its handler answers its own commands.
   */
  PROJECTION_CYCLE,

  /**
   * A task of leader work has run for 30 s. It is a task of a {@code KeyWorker}, or a round of an
   * outbox's relay. The other tasks of its key wait for it.
   */
  WORKER_STUCK,
  /**
   * Messages between keys have waited for 10 s. The finding gives their number and the age of the
   * oldest.
   */
  MESSAGES_WAITING,
  /** A scheduled command is 10 s late. Its key has not yet sent it to itself. */
  SCHEDULED_COMMANDS_LATE,

  /**
   * Calls to another system wait. They have waited for 10 s with a known cause, or for a minute
   * without one. The finding gives their kind, their number, the age of the oldest, one key, its
   * leader and the cause. After a restore or a recovery, it lasts until {@code resume}, even if no
   * call waits yet.
   */
  CALLS_WAITING,
  /**
   * Calls of one kind keep failing on this node. They have only failed there for 20 s, for at least
   * three keys, and fewer than half of the nodes report that. The node gives its leaderships away.
   * The finding lasts until an attempt succeeds there, or for ten minutes after the last failure.
   * It also appears while 128 threads of the kind hang there.
   */
  CALLS_FAIL_ON_NODE,
  /**
   * Messages or scheduled commands go round in a cycle. Some keys keep passing messages to each
   * other, and hardly any come from a caller. Or a command keeps scheduling itself for a time that
   * has already come.
   */
  MESSAGES_CYCLE,
  /**
   * Idle pairs of keys are forgotten late. A leader's pass over the marks of its pairs has lasted
   * for longer than {@code forget-pairs-after}, or its passes have failed for so long. The finding
   * ends with a pass that is in time.
   */
  FORGETTING_BEHIND,
  /**
   * The log archive is late or failing. It has had no new restore point for five minutes, its
   * newest point cannot be restored, a base is a day overdue, or its audits or prunings keep
   * failing. The finding names the cause.
   */
  LOG_ARCHIVE_BEHIND,
  /**
   * A period cannot be restored. The log archive has lost entries or objects within the last day.
   */
  LOG_ARCHIVE_GAP,
  /** The node cannot read the log archive. It may have no settings for it. */
  LOG_ARCHIVE_UNREADABLE,
  /**
   * The node's last two periodic backups have failed. It has not seen a backup of another node
   * since. The finding gives the cause.
   */
  BACKUPS_FAIL,
  /**
   * A restored or recovered cluster waits for {@code resume}. Until the node learns of that, it
   * runs no calls, projections or leader work, and writes neither a log archive nor periodic
   * backups.
   */
  CLUSTER_HELD,
  /** The node lacks one of the cluster's named applications. So it runs none of its replicas. */
  APPLICATION_MISSING,
  /**
   * The node and a named application differ in their partitions. The node asks for another number
   * of them than the application was created with.
   */
  APPLICATION_DIFFERS,
  /** A named application has not been created, or is incomplete. The finding gives the reason. */
  APPLICATION_WAITS,
  /**
   * The nodes disagree on a setting that should be equal. Examples are an election timeout and
   * {@code hello-interval}.
   */
  SETTINGS_DIFFER,
  /**
   * A caller has a shorter {@code id-time-to-live} than the leader. This covers the last ten
   * minutes. Its tickets, and its request ids on the heap, are forgotten after that shorter time.
   */
  IDS_EXPIRE_EARLY,
  /**
   * Request ids may fill the disk before they expire. This assumes the rate of the last five
   * minutes.
   */
  IDS_OUTGROW_DISK,
  /**
   * A setting is probably a mistake. It is a very short time, a tiny reserve, a place for backups
   * that overlaps with another place, or a value that does not fit other settings. Or no setting
   * has come from a file that the JVM was told to read.
   */
  SETTING_DOUBTFUL,
  /** A replica has stopped and does not restart by itself. The finding gives the cause. */
  REPLICA_FAILED,
  /**
   * A replica is starting again. It has crashed, or the storage of its state machine has failed.
   */
  REPLICA_RESTARTING,
  /** A replica does not answer, although its node does. */
  REPLICA_SILENT,
  /** A replica is loading its log or snapshot. This includes applying the log. */
  REPLICA_STARTING,
  /** A call of the state machine has exceeded {@code apply-stall-timeout}. */
  STATE_MACHINE_HUNG,
  /** This build cannot apply an entry of the log. */
  STATE_MACHINE_BLOCKED,
  /** A committed entry was not applied within 500 ms. */
  STATE_MACHINE_SLOW,
  /** A replica has lost its snapshots. */
  STATE_MISSING,
  /** The commands of due timers are unreadable or have failed. These timers stay pending. */
  TIMERS_UNREADABLE,
  /** A replica's last snapshot has failed or stalled. The finding gives the cause. */
  SNAPSHOTS_FAIL,
  /**
   * The node could not delete old data. Its last attempt to delete log entries, snapshots, backups
   * or a former replica has failed, so they still take up room.
   */
  CLEANUP_FAILS,
  /** Too few voters can vote for a leader. The finding gives the reason for each voter. */
  NO_MAJORITY,
  /** Enough voters run, but none reaches a majority. So the partition has no leader. */
  VOTERS_CUT_OFF,
  /** After a power cut, a voter waits for all others. So the partition has no leader. */
  DOUBTFUL_LOG_END,
  /**
   * The partition has no leader, although a majority can vote. This is critical after 10 s, or if
   * no voter has a state machine that lets it lead.
   */
  ELECTING,
  /**
   * A voter has not heard the leader for 10 s. Another replica leads, and no network cut was found.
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
  /** The partition has had five terms in five minutes. */
  UNSTABLE_LEADER,
  /**
   * A replica lags by 500 ms. It lacks an entry that was committed that long ago. The finding gives
   * the reason or the replica's progress.
   */
  REPLICA_BEHIND,
  /**
   * The partition cannot spare another voter. A voter is unavailable. The finding says so if too
   * few voters are left already.
   */
  NO_SPARE_VOTER,
  /** The move of a replica cannot continue. The finding gives the reason. */
  MOVE_WAITS,
  /** A replica is moving to another node. */
  MOVING,
  /** No node can take a needed replica. */
  TOO_FEW_NODES,
  /** A due move, split or merge cannot begin. The finding says why it is due and why it waits. */
  PLACEMENT_WAITS,
  /** A split, merge or removal is stuck or overdue. The finding gives the reason. */
  RESHAPE_WAITS,
  /**
   * A split, merge or removal is in progress. The finding gives its reason and its current step.
   */
  RESHAPING,
  /** A few keys dominate a partition, so it is not split. They cause most of its load or size. */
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
   * The nodes are in different Pekko clusters. This has lasted for {@code split-grace}. Partitions
   * serve as usual, but the application's singletons and shards may run twice.
   */
  TWO_PEKKO_CLUSTERS,
  /** An ended process blocks changes of the Pekko cluster. Partitions serve as usual. */
  PEKKO_MEMBER_STUCK,
  /**
   * A client without a replica has the role {@code raft-node}. So the split brain resolver counts
   * it as a node, and may keep the wrong side of a network cut.
   */
  CLIENT_HAS_NODE_ROLE,
  /** The nodes have different values of {@code preferred-zone}. */
  PREFERRED_ZONE_DIFFERS,
  /** No node is in the zone that {@code preferred-zone} names. */
  PREFERRED_ZONE_UNKNOWN,
  /**
   * The replication factor is even. So the partition survives no more failures than with one voter
   * less.
   */
  EVEN_VOTERS,
  /** The node's clock is off by 5 s or more. It is compared with the clocks of the other nodes. */
  CLOCK_OFFSET,
  /**
   * A partition's log time is 5 s or more ahead. A clock has been wrong. The finding says when the
   * clocks will have caught up.
   */
  LOG_TIME_AHEAD,
  /** A node of a later release reports an unknown problem. The asked node has no code for it. */
  OF_LATER_RELEASE,
  /** The asked node lacks the newest cluster map. */
  STALE_MAP;

  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
