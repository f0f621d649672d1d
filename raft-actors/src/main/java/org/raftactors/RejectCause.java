package org.raftactors;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The precise cause of a {@link Rejection}. Each cause belongs to one {@link RejectReason}.
 *
 * <p>This class is not an enum, because later releases add causes, and a node of a later release
 * can send a cause that this release has no constant for. Compare causes with {@link #equals}, or
 * switch over {@link #code()} with a default branch. A code never changes its meaning.
 */
public final class RejectCause {

  private static final Map<String, RejectCause> KNOWN = new LinkedHashMap<>();

  /** The replica does not lead its partition, and no leader has served the request. */
  public static final RejectCause NOT_LEADER =
      passing(
          "not-leader",
          RejectReason.NOT_LEADER,
          "The replica does not lead its partition, and no leader has served the request.");

  /** The replica has started without a log, and waits for the other replicas. */
  public static final RejectCause REPLICA_EMPTY =
      passing(
          "replica-empty",
          RejectReason.NOT_LEADER,
          "The replica has started without a log, so it may have lost one, and does not vote yet."
              + " If the replicas are new, start all of them. Otherwise start a majority that has"
              + " kept its logs, or give this replica its storage back.");

  /** The partition has more requests in flight than it can serve in time. */
  public static final RejectCause OVERLOADED =
      passing(
          "overloaded",
          RejectReason.OVERLOADED,
          "The partition has more requests in flight than it can serve in time.");

  /** The client has reached raft-actors.node.client.max-in-flight or max-in-flight-bytes. */
  public static final RejectCause CLIENT_FULL =
      passing(
          "client-full",
          RejectReason.OVERLOADED,
          "The client has reached raft-actors.node.client.max-in-flight or"
              + " max-in-flight-bytes.");

  /** The requests that wait for this partition have used up its share of the client's capacity. */
  public static final RejectCause PARTITION_BACKLOG =
      passing(
          "partition-backlog",
          RejectReason.OVERLOADED,
          "The client has reached raft-actors.node.client.max-in-flight or"
              + " max-in-flight-bytes, mostly with requests that wait for this partition.");

  /** The partition has reached its limit of request ids, tickets, timers or sessions. */
  public static final RejectCause TABLE_FULL =
      passing(
          "table-full",
          RejectReason.OVERLOADED,
          "The partition has reached its limit of request ids, tickets, timers or sessions.");

  /** A node of the partition has used up raft-actors.tables.memory. */
  public static final RejectCause TABLE_BUDGET_FULL =
      passing(
          "table-budget-full",
          RejectReason.OVERLOADED,
          "A node of the partition has used up raft-actors.tables.memory, its memory for request"
              + " ids, tickets, timers and sessions.");

  /** The replica's node is sending too many large answers to have room for another. */
  public static final RejectCause LARGE_ANSWERS_BUSY =
      passing(
          "large-answers-busy",
          RejectReason.OVERLOADED,
          "The replica's node is sending too many large answers to have room for another.");

  /** The leader's disk is nearly full. */
  public static final RejectCause NO_SPACE =
      passing("no-space", RejectReason.NO_SPACE, "The leader's disk is nearly full.");

  /** The replica is still reading its log or restoring its state machine. */
  public static final RejectCause RESTORING =
      passing(
          "restoring",
          RejectReason.RESTORING,
          "The replica is still reading its log or restoring its state machine.");

  /** The request is too large or unreadable. The replica named no precise cause, so see its log. */
  public static final RejectCause TOO_LARGE =
      lasting(
          "too-large",
          RejectReason.TOO_LARGE,
          "The request is too large or unreadable. The replica named no precise cause, so"
              + " see its log.");

  /** The command would send a message, but too many messages wait for keys near its target. */
  public static final RejectCause MESSAGE_BACKLOG_FULL =
      passing(
          "message-backlog-full",
          RejectReason.OVERLOADED,
          "The command would send a message, but too many messages of its partition wait for keys"
              + " near that target. The command had no effect.");

  /** The command would make a call, but a million calls of that kind wait in its partition. */
  public static final RejectCause CALL_BACKLOG_FULL =
      passing(
          "call-backlog-full",
          RejectReason.OVERLOADED,
          "The command would make a call, but a million calls of that kind wait in its partition."
              + " The command had no effect.");

  /**
   * The command of a recording state machine has thrown an exception, whose class the detail names.
   */
  public static final RejectCause COMMAND_FAILED =
      lasting(
          "command-failed",
          RejectReason.TOO_LARGE,
          "The command failed with an exception, and had no effect. The leader's log has the stack"
              + " trace.");

  /** The command's key is suspended, because this or an earlier command has run for too long. */
  public static final RejectCause KEY_SUSPENDED =
      lasting(
          "key-suspended",
          RejectReason.TOO_LARGE,
          "The key is suspended, because one of its commands has run for too long. The command had"
              + " no effect, and can be retried once the key is resumed.");

  /** A restore or a recovery has lost a message of the command's key, or its sending command. */
  public static final RejectCause MESSAGES_DIFFER =
      lasting(
          "messages-differ",
          RejectReason.TOO_LARGE,
          "A restore or a recovery has lost a message of this key, or the command that sent it. The"
              + " command had no effect. The key takes no write until an operator has listed its"
              + " pairs with 'raft-admin stalled-pairs', and repaired them with 'raft-admin"
              + " redeliver'.");

  /** The leader does not know yet which keys have lost messages in a restore or a recovery. */
  public static final RejectCause MESSAGES_UNAUDITED =
      passing(
          "messages-unaudited",
          RejectReason.UNAVAILABLE,
          "The partitions of this cluster were restored or recovered from different moments, and"
              + " its messages are still being audited. That needs an answer from every partition"
              + " of the application; see 'raft-admin explain'.");

  /** The command would send a message of more than 64 KiB. */
  public static final RejectCause MESSAGE_TOO_LARGE =
      lasting(
          "message-too-large",
          RejectReason.TOO_LARGE,
          "The command would send a message that has more than 64 KiB, together with both keys."
              + " The command had no effect.");

  /** The command exceeds raft-actors.partition.max-entry-bytes. */
  public static final RejectCause COMMAND_TOO_LARGE =
      lasting(
          "command-too-large",
          RejectReason.TOO_LARGE,
          "The command exceeds raft-actors.partition.max-entry-bytes.");

  /** The query exceeds raft-actors.partition.max-entry-bytes. */
  public static final RejectCause QUERY_TOO_LARGE =
      lasting(
          "query-too-large",
          RejectReason.TOO_LARGE,
          "The query exceeds raft-actors.partition.max-entry-bytes.");

  /** The command's key exceeds raft-actors.codecs.max-key-bytes. */
  public static final RejectCause KEY_TOO_LONG =
      lasting(
          "key-too-long",
          RejectReason.TOO_LARGE,
          "The command's key exceeds raft-actors.codecs.max-key-bytes.");

  /** The answer to the query is too large to be sent to another node. */
  public static final RejectCause ANSWER_TOO_LARGE =
      lasting(
          "answer-too-large",
          RejectReason.TOO_LARGE,
          "The answer to the query is too large to be sent to another node.");

  /** The leader's codec cannot decode the command. */
  public static final RejectCause COMMAND_UNREADABLE =
      lasting(
          "command-unreadable",
          RejectReason.TOO_LARGE,
          "The leader's codec cannot decode the command. A field or a kind of command was added or"
              + " renamed before all nodes could read it, the client belongs to another"
              + " application, or a ticket holds an old form of a command.");

  /** The bytes of the command changed after it was proposed. */
  public static final RejectCause COMMAND_DAMAGED =
      lasting(
          "command-damaged",
          RejectReason.TOO_LARGE,
          "The bytes of the command changed after it was proposed.");

  /** The leader cannot read the session, request id, ticket or timer that the request carries. */
  public static final RejectCause REQUEST_MALFORMED =
      lasting(
          "request-malformed",
          RejectReason.TOO_LARGE,
          "The leader cannot read the session, request id, ticket or timer that the request"
              + " carries.");

  /** The state machine takes no atomic batches, because supportsAtomicBatches() returns false. */
  public static final RejectCause BATCH_UNSUPPORTED =
      lasting(
          "batch-unsupported",
          RejectReason.TOO_LARGE,
          "The state machine takes no atomic batches, because supportsAtomicBatches()"
              + " returns false.");

  /** The token of the read names an entry that is not in the partition's history. */
  public static final RejectCause FOREIGN_TOKEN =
      lasting(
          "foreign-token",
          RejectReason.TOO_LARGE,
          "The token of the read names an entry that is not in the partition's history.");

  /** The request cannot be served now. The replica named no precise cause, so see its log. */
  public static final RejectCause UNAVAILABLE =
      passing(
          "unavailable",
          RejectReason.UNAVAILABLE,
          "The request cannot be served now. The replica named no precise cause, so see its"
              + " log.");

  /** The client's node has not started. Call RaftNode.start, and wait until it completes. */
  public static final RejectCause NODE_NOT_STARTED =
      passing(
          "node-not-started",
          RejectReason.UNAVAILABLE,
          "The client's node has not started. Either it still waits for the other nodes, which its"
              + " log says, or RaftNode.start has not been called.");

  /** The cluster has not created the client's named application, or it was removed. */
  public static final RejectCause APPLICATION_MISSING =
      passing(
          "application-missing",
          RejectReason.UNAVAILABLE,
          "The cluster has not created the client's named application, or it was removed. Start"
              + " every node with the application. The explanation of the cluster names what is"
              + " missing.");

  /** The client has stopped with its node or actor system. Another process can serve it. */
  public static final RejectCause NODE_STOPPED =
      lasting(
          "node-stopped",
          RejectReason.UNAVAILABLE,
          "The client has stopped with its node or its actor system. Another process can serve"
              + " the request.");

  /** A client without a replica has not reached any node yet. */
  public static final RejectCause CLUSTER_NOT_REACHED =
      passing(
          "cluster-not-reached",
          RejectReason.UNAVAILABLE,
          "No node in raft-actors.remote.nodes has sent the cluster's map to this client yet. The"
              + " log of RaftRemote says why.");

  /** A client without a replica has stopped for good, as {@code RaftRemote.whenReplaced} says. */
  public static final RejectCause OTHER_CLUSTER =
      lasting(
          "other-cluster",
          RejectReason.UNAVAILABLE,
          "Another cluster has taken the place of this client's cluster, or remoting has"
              + " quarantined the client. Its log says which. Restart the process.");

  /** A client of the main application has the codecs of a named application. */
  public static final RejectCause WRONG_APPLICATION =
      lasting(
          "wrong-application",
          RejectReason.UNAVAILABLE,
          "The client addresses the main application, but has the codecs of a named application."
              + " Pass the NamedApplication to RaftRemote.client.");

  /** No replica of the partition was reached before the deadline. */
  public static final RejectCause NO_ANSWER =
      passing(
          "no-answer",
          RejectReason.UNAVAILABLE,
          "No replica of the partition was reached before the deadline.");

  /** The replica has stopped, or has not been started yet. */
  public static final RejectCause REPLICA_STOPPED =
      passing(
          "replica-stopped",
          RejectReason.UNAVAILABLE,
          "The replica has stopped, or has not been started yet.");

  /** The replica has crashed and is restarting. */
  public static final RejectCause REPLICA_RESTARTING =
      passing(
          "replica-restarting",
          RejectReason.UNAVAILABLE,
          "The replica has crashed and is restarting.");

  /** The replica has failed, and stays stopped until an operator acts. */
  public static final RejectCause REPLICA_FAILED =
      passing(
          "replica-failed",
          RejectReason.UNAVAILABLE,
          "The replica has failed, and stays stopped until an operator acts. Its log names"
              + " the failure.");

  /** The replicas have computed different states, and no majority has the leader's state. */
  public static final RejectCause STATES_DIFFER =
      passing(
          "states-differ",
          RejectReason.UNAVAILABLE,
          "The replicas have computed different states from the same commands, and no majority has"
              + " the leader's state. The state machine is not deterministic. The nodes' logs name"
              + " the remedy.");

  /** The replica cannot show that its state is as recent as the stale read demands. */
  public static final RejectCause REPLICA_LAGGING =
      passing(
          "replica-lagging",
          RejectReason.UNAVAILABLE,
          "The replica cannot show that its state is as recent as the stale read demands.");

  /**
   * The replica's state machine is starting, hangs in a call, or is blocked at an entry that it
   * cannot apply.
   */
  public static final RejectCause STATE_MACHINE_UNAVAILABLE =
      passing(
          "state-machine-unavailable",
          RejectReason.UNAVAILABLE,
          "The replica's state machine is starting, hangs in a call, or is blocked at an"
              + " entry that it cannot apply.");

  /** The leader is handing its leadership over. */
  public static final RejectCause LEADER_TRANSFER =
      passing(
          "leader-transfer",
          RejectReason.UNAVAILABLE,
          "The leader is handing its leadership over.");

  /** The leader's disk does not complete its writes. */
  public static final RejectCause STORAGE_STALLED =
      passing(
          "storage-stalled",
          RejectReason.UNAVAILABLE,
          "The leader's disk does not complete its writes.");

  /** Half or more of the clocks have leapt or were suspended, so the log time is not sure yet. */
  public static final RejectCause CLOCK_LEAPT =
      passing(
          "clock-leapt",
          RejectReason.UNAVAILABLE,
          "The clocks of half or more of the voters have leapt forward, or their machines were"
              + " suspended, so a deadline could come early. Retry after 65 s, or set wrong clocks"
              + " right. After a leap of more than a week, restart a partition's only voter.");

  /**
   * The request has reached the log after its end, or that end is too far ahead. A retry cannot
   * help if the caller has chosen the end.
   */
  public static final RejectCause REQUEST_EXPIRED =
      passing(
          "request-expired",
          RejectReason.UNAVAILABLE,
          "The request has reached the log after its end, or that end is too far ahead. The request"
              + " was delayed, the client's clock is wrong, or the caller has chosen that end.");

  /**
   * The partition is being split, merged or removed, or the client's node has not yet learned the
   * result.
   */
  public static final RejectCause RESHAPING =
      passing(
          "reshaping",
          RejectReason.UNAVAILABLE,
          "The partition is being split, merged or removed, or the client's node has not"
              + " yet learned the result.");

  /** The request names a partition whose keys have changed by a split or merge. */
  public static final RejectCause RANGE_CHANGED =
      lasting(
          "range-changed",
          RejectReason.UNAVAILABLE,
          "The request names a partition whose keys have changed by a split or merge. List"
              + " the partitions again.");

  /** The request names a partition that was removed, or merged into another partition. */
  public static final RejectCause PARTITION_REMOVED =
      lasting(
          "partition-removed",
          RejectReason.UNAVAILABLE,
          "The request names a partition that was removed, or merged into another" + " partition.");

  /** The partition was split or merged, so a message to its replica must name the generation. */
  public static final RejectCause GENERATION_REQUIRED =
      lasting(
          "generation-required",
          RejectReason.UNAVAILABLE,
          "The partition took part in a split or merge, so a message to its replica must"
              + " name the generation. Use RaftClient, or send fenced(generation, replyTo) of the"
              + " message.");

  /** The request needs a format level that not every node is known to read yet. */
  public static final RejectCause LEVEL_NOT_RAISED =
      passing(
          "level-not-raised",
          RejectReason.UNAVAILABLE,
          "The request needs a format level that the cluster has not reached. To raise the"
              + " level, the system partition needs a leader, and every node must be known to read"
              + " the level.");

  /** The application has closed the session. */
  public static final RejectCause SESSION_CLOSED =
      lasting(
          "session-closed", RejectReason.UNAVAILABLE, "The application has closed the session.");

  /** The state machine threw an exception at the query, or its result could not be encoded. */
  public static final RejectCause QUERY_FAILED =
      lasting(
          "query-failed",
          RejectReason.UNAVAILABLE,
          "The state machine threw an exception at the query, or its result could not be"
              + " encoded. The replica's log has the stack trace.");

  /** The replica's codec cannot decode the query. */
  public static final RejectCause QUERY_UNREADABLE =
      lasting(
          "query-unreadable",
          RejectReason.UNAVAILABLE,
          "The replica's codec cannot decode the query. The client belongs to another"
              + " application, or to a newer version of the application.");

  /** A message has no key, or another key than the codecs name. */
  public static final RejectCause WRONG_KEY =
      lasting(
          "wrong-key",
          RejectReason.TOO_LARGE,
          "The request has another key than Codecs.withKeys names, or neither names a key.");

  /** The request has touched a second key, or has thrown a {@link KeyNotOwnedException}. */
  public static final RejectCause KEY_NOT_OWNED =
      lasting(
          "key-not-owned",
          RejectReason.TOO_LARGE,
          "The request touches another key than its own, and had no effect.");

  /** The client's codec or key function has thrown an exception at a message. */
  public static final RejectCause NOT_ENCODED =
      lasting(
          "not-encoded",
          RejectReason.TOO_LARGE,
          "The client's codec or key function failed. The client's log has the stack trace.");

  /** The request id of a message was used for another command before. */
  public static final RejectCause REQUEST_ID_REUSED =
      lasting(
          "request-id-reused",
          RejectReason.TOO_LARGE,
          "The request id was used for another command before.");

  /** The client's codec cannot decode the answer to a read that was sent as a message. */
  public static final RejectCause ANSWER_UNREADABLE =
      lasting(
          "answer-unreadable",
          RejectReason.UNAVAILABLE,
          "The client's codec cannot decode the answer. The client's log has the stack trace.");

  /** No answer has met the condition of a waiting read before its deadline. */
  public static final RejectCause WAIT_EXPIRED =
      passing(
          "wait-expired",
          RejectReason.UNAVAILABLE,
          "No answer has met the condition of the waiting read before its deadline.");

  /** The view does not exist yet, or is being built. */
  public static final RejectCause VIEW_BUILDING =
      passing(
          "view-building",
          RejectReason.UNAVAILABLE,
          "The view does not exist yet, or is being built.");

  /** The view has not caught up with the acknowledged writes before the deadline. */
  public static final RejectCause VIEW_BEHIND =
      passing(
          "view-behind",
          RejectReason.UNAVAILABLE,
          "The view has not caught up with the acknowledged writes before the deadline. Check that"
              + " a node runs it, with raft-admin views.");

  /** The view was built with another function than this process has. */
  public static final RejectCause VIEW_CHANGED =
      passing(
          "view-changed",
          RejectReason.UNAVAILABLE,
          "The view was built with another function than this process has. It is rebuilt once no"
              + " node with that function is left.");

  /** The view has stopped at a row that it cannot index. */
  public static final RejectCause VIEW_STOPPED =
      passing(
          "view-stopped",
          RejectReason.UNAVAILABLE,
          "The view has stopped at a row that it cannot index. The explanation of the cluster names"
              + " the key.");

  /** The view has stopped, because it exceeds 512 MiB. */
  public static final RejectCause VIEW_TOO_LARGE =
      passing(
          "view-too-large",
          RejectReason.UNAVAILABLE,
          "The view has stopped, because it exceeds 512 MiB. Let it list fewer rows, or use a"
              + " projection into a database.");

  /** The waiting reads of the client's process have used up their share of the heap. */
  public static final RejectCause TOO_MANY_WAITS =
      passing(
          "too-many-waits",
          RejectReason.OVERLOADED,
          "The waiting reads of this process have used up their share of"
              + " raft-actors.heap.memory.");

  /** The condition of a waiting read that was sent as a message has thrown an exception. */
  public static final RejectCause CONDITION_FAILED =
      lasting(
          "condition-failed",
          RejectReason.UNAVAILABLE,
          "The condition of the waiting read threw an exception. The client's log has the stack"
              + " trace.");

  private final String code;
  private final RejectReason reason;
  private final boolean retryCanHelp;
  private final String description;

  private RejectCause(String code, RejectReason reason, boolean retryCanHelp, String description) {
    this.code = Objects.requireNonNull(code, "code");
    this.reason = Objects.requireNonNull(reason, "reason");
    this.retryCanHelp = retryCanHelp;
    this.description = description;
  }

  /** Declares a cause that can end while the request stays the same. */
  private static RejectCause passing(String code, RejectReason reason, String description) {
    return KNOWN.computeIfAbsent(code, any -> new RejectCause(code, reason, true, description));
  }

  /** Declares a cause that a retry meets again. */
  private static RejectCause lasting(String code, RejectReason reason, String description) {
    return KNOWN.computeIfAbsent(code, any -> new RejectCause(code, reason, false, description));
  }

  /** {@return the causes that this release knows} */
  public static List<RejectCause> known() {
    return List.copyOf(KNOWN.values());
  }

  /**
   * {@return the general cause of a reason, which a rejection has if nothing more is known}
   *
   * @param reason any reason
   */
  public static RejectCause of(RejectReason reason) {
    return switch (reason) {
      case NOT_LEADER -> NOT_LEADER;
      case OVERLOADED -> OVERLOADED;
      case NO_SPACE -> NO_SPACE;
      case RESTORING -> RESTORING;
      case TOO_LARGE -> TOO_LARGE;
      case UNAVAILABLE -> UNAVAILABLE;
    };
  }

  /**
   * Returns the cause that another process has named, which may run a later release.
   *
   * @param code the code of the cause
   * @param reason the reason that it belongs to
   * @param retryCanHelp true if the other process says that a retry can help
   * @return the constant with these values if there is one, and otherwise a new cause
   */
  public static RejectCause of(String code, RejectReason reason, boolean retryCanHelp) {
    RejectCause known = KNOWN.get(code);
    if (known == null || known.reason != reason) {
      return new RejectCause(code, reason, retryCanHelp, "A later release has named this cause.");
    }
    return known.retryCanHelp == retryCanHelp
        ? known
        : new RejectCause(code, reason, retryCanHelp, known.description);
  }

  /** {@return the stable name of this cause, such as {@code node-not-started}} */
  public String code() {
    return code;
  }

  /** {@return the reason of every rejection that has this cause} */
  public RejectReason reason() {
    return reason;
  }

  /**
   * Tells whether the same request, sent through the same client, can succeed later. That may take
   * an operator, as a full disk does.
   *
   * @return false if the request, the program or the node that it uses must change first
   */
  public boolean retryCanHelp() {
    return retryCanHelp;
  }

  /** {@return the meaning of this cause, for people; the wording can change between releases} */
  public String description() {
    return description;
  }

  /** Two causes are equal if their codes are equal. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RejectCause cause && code.equals(cause.code);
  }

  @Override
  public int hashCode() {
    return code.hashCode();
  }

  /** {@return the code} */
  @Override
  public String toString() {
    return code;
  }
}
