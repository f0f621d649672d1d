package org.raftactors.cluster;

import static org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes.refused;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.PartitionId;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.operations.calls.CallControl;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes;
import org.raftactors.cluster.internal.operations.partitions.ClusterData;
import org.raftactors.cluster.internal.operations.partitions.PartitionViews;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.operations.status.ClusterReports;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.cluster.internal.runtime.post.KeyHistory;
import org.raftactors.cluster.internal.runtime.post.NodePost;
import org.raftactors.cluster.internal.runtime.post.StalledPairPage;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The nodes of the cluster, and requests to change them, which any node takes. Obtained from {@link
 * RaftNode#cluster()}.
 *
 * <p>A request is answered as soon as the cluster has decided on it, within half a minute. What
 * follows, such as the moving of replicas, goes on by itself, also if the node that took the
 * request stops; {@link #nodes} and {@link #readiness} show its progress. Each request may be
 * repeated: one that has been granted changes nothing more.
 */
public final class RaftCluster {

  private final NodeState state;
  private final MemberRequests members;
  private final PairRequests pairs;
  private final NodePlacement placement;
  private final ClusterReports reports;
  private final Supplier<Optional<MapChanges>> changes;

  private final ClusterPartitions partitions;
  private final ProcessEnvironment process;
  private final NodePost post;

  RaftCluster(
      ProcessEnvironment process,
      NodeState state,
      Addresses addresses,
      NodePlacement placement,
      ClusterReports reports,
      Supplier<Optional<MapChanges>> changes,
      ClusterPartitions partitions,
      NodePost post) {
    this.post = post;
    this.process = process;
    this.state = state;
    this.members = new MemberRequests(state, addresses, this::change);
    this.pairs = new PairRequests(post, reports);
    this.placement = placement;
    this.reports = reports;
    this.changes = changes;

    this.partitions = partitions;
  }

  /** {@return the id of the cluster; empty until this node knows it} Asks no other node. */
  public Optional<String> id() {
    return Optional.of(state.clusterId()).filter(id -> !id.isEmpty());
  }

  /**
   * Lists the pairs of keys whose messages wait for an operator, in all applications. These are the
   * pairs whose target has refused a message, and the pairs that an {@linkplain #auditPairs audit}
   * on this node has found. After a restore or a recovery, the list waits for the node's audit.
   *
   * <p>A leader retries refused messages every minute, and a new leader does so at once. While
   * retries fail, a partition tries at most 150 pairs a minute, so a few fixed pairs among
   * thousands of failing ones can wait for hours. A result that declines a command is no refusal.
   *
   * @return about 10,000 pairs at most, while {@link #pageOfStalledPairs} reaches all of them;
   *     fails if a partition does not answer
   */
  public CompletionStage<List<StalledPair>> stalledPairs() {
    return post.audit().stalledPairs();
  }

  /**
   * Lists the {@linkplain #stalledPairs stalled} and {@linkplain #heldPairs held} pairs in pages,
   * and counts all of them. A pair that stays stalled is on exactly one page, also if other pairs
   * are repaired between the calls. Each call reads all stalled pairs, so prefer large pages.
   *
   * @param page empty for the first page, and then the {@link StalledPairPage#next} of the last one
   * @param limit from 1 to {@link StalledPairPage#MAX_PAIRS}. A page rarely has a few more pairs
   * @return fails if a partition does not answer
   * @throws IllegalArgumentException if an argument is not as described
   */
  @InternalApi
  public CompletionStage<StalledPairPage> pageOfStalledPairs(String page, int limit) {
    return post.audit().page(page, limit);
  }

  /**
   * Compares the numbers of all pairs of keys that have ever exchanged a message, by {@code
   * Rows.send} or by an {@code Outbox} whose relay runs on this node. Requests go on meanwhile. In
   * a cluster that a restore or a recovery has made, each node does this by itself after its start.
   *
   * <p>Until that first audit has ended, the node rejects all writes as {@code messages-unaudited},
   * which clients retry. Both keys of a pair whose numbers differ then reject commands as {@code
   * messages-differ}, and their scheduled commands and incoming messages wait. That holds for a
   * plain {@code propose} only with {@code Codecs.withKeys}, and not for the keys of an outbox. The
   * numbers of a pair that was idle for days may have begun again at 1, so check both keys.
   *
   * <p>A backup is uneven if it was written with {@code --uneven}, or before the last node of
   * release 0.8.0 was upgraded. Only after its restore, a restore with {@code
   * --accept-other-writes} or a recovery do old messages need a confirmation.
   *
   * @return as {@link #stalledPairs} afterwards; also fails if partitions are split or merged
   *     meanwhile
   */
  public CompletionStage<List<StalledPair>> auditPairs() {
    return post.audit().run().thenCompose(done -> stalledPairs());
  }

  /**
   * Lets a stalled pair go on with its next message. A refused message is delivered again.
   *
   * <p>If the numbers do not fit, the target takes over the sender's numbers. Waiting messages that
   * the target had applied before the restore or recovery are deleted, without a call of an
   * outbox's settler. They are told from newer messages by their log times. <b>This brings back
   * neither lost messages nor lost commands</b>, so correct the state of both keys from your own
   * records.
   *
   * <p>This method never delivers a message that is <i>in doubt</i>, which means that its target
   * may have its effect already. Use {@link #dropMessage} or {@link #redeliverOld} for these:
   *
   * <ul>
   *   <li>The message's number is not above {@link StalledPair#received}. A sender that has lost
   *       commands uses their numbers again, so the message may come from a retry of a lost
   *       command, or from a timer that has fired again.
   *   <li>The message is {@linkplain StalledPair#tooOld too old}, or was waiting behind such a
   *       message when that was dropped.
   * </ul>
   *
   * @param pair only its partition and its keys count
   * @return fails with an {@link IllegalArgumentException} if the pair is not stalled, or its next
   *     message is in doubt. Also fails if a partition does not answer; a retry is safe
   */
  public CompletionStage<Done> redeliver(StalledPair pair) {
    return pairs.resume(pair, 0);
  }

  /**
   * Works like {@link #redeliver}, but confirms the pair's waiting messages up to {@link
   * StalledPair#sent}, so that they are delivered although they are in doubt. Check first that the
   * target lacks the effects of all of them, or it applies them twice.
   *
   * @param pair only its partition, its keys and {@link StalledPair#sent} count
   * @return fails with an {@link IllegalArgumentException} if the pair is not stalled, or a message
   *     above {@code sent} is in doubt, which the caller has not seen. Also fails if a partition
   *     does not answer; a retry is safe
   */
  public CompletionStage<Done> redeliverOld(StalledPair pair) {
    return pairs.resume(pair, pair.sent());
  }

  /**
   * Deletes the next message of a stalled pair without delivering it, and lets the pair go on as
   * {@link #redeliver} does. The sender is not told, so refund a dropped transfer with a command of
   * your own. If the message's number is not above {@link StalledPair#received}, the numbers of the
   * pair stay as they are, so you can decide on each later message, too.
   *
   * <p>If the target has already passed a refused message, the call only ends the stall. The answer
   * false is then no ground for a refund, because the message may have been delivered.
   *
   * <p>The target notes the drop before the message is deleted, and remembers it until its next
   * message or repair. For an {@code Outbox}, that raises the format level to 6.
   *
   * @param pair only its partition, its keys and {@link StalledPair#next} count
   * @return true if the message is dropped, and is never applied. False if it is not the next
   *     message of a stalled pair, which can also mean that an earlier call has dropped it. The
   *     stage fails if a partition does not answer; a retry then finishes the drop. It fails with
   *     an {@link IllegalArgumentException} if an outbox needs the level, and a node cannot read it
   */
  public CompletionStage<Boolean> dropMessage(StalledPair pair) {
    return post.drop(pair);
  }

  /**
   * Lists the busy pairs whose messages seem to go round in a cycle, as the nodes that answer see
   * them. Such pairs are not stalled until you {@linkplain #holdPair hold} one of them.
   *
   * @return up to 100 pairs of each application; fails if one of their partitions does not answer
   */
  public CompletionStage<List<StalledPair>> cyclingPairs() {
    return pairs.cycling();
  }

  /**
   * Lists examples of the pairs whose messages have waited for ten seconds. A key whose scheduled
   * command has been due for that long is listed as a pair with itself.
   *
   * <p>While the messages of scheduled commands pile up for a busy key, the partition's other due
   * commands wait, which leaves room for callers. They do not wait for a target that has taken no
   * message for ten seconds.
   *
   * @return up to 16 pairs from each node; fails if one of their partitions does not answer
   */
  public CompletionStage<List<StalledPair>> latePairs() {
    return pairs.late();
  }

  /**
   * Holds back the messages that one key sends to another from now on, until {@link #redeliver} or
   * {@link #dropMessage} lets the pair go on. The hold is durable, and loses no message. A pair
   * that has stalled is held at that message.
   *
   * @param pair only its partition and its keys count
   * @return fails with an {@link IllegalArgumentException} if the pair has no stored mark, and one
   *     of its keys has no rows. Below format level 9, a pair without a mark is also refused unless
   *     the sender's partition has forgotten any pair. A retry is safe after any failure
   */
  public CompletionStage<Done> holdPair(StalledPair pair) {
    return pairs.hold(pair);
  }

  /**
   * {@return about 10,000 {@linkplain #holdPair held} pairs at most, which {@link #stalledPairs}
   * omits}
   */
  public CompletionStage<List<StalledPair>> heldPairs() {
    return post.audit().heldPairs();
  }

  /**
   * Lets the commands of a suspended key run again. The finding {@code key-suspended} names such
   * keys. Their waiting messages, scheduled commands and timers follow within about a minute.
   *
   * <p>The leader aborts a command by interrupting its thread, after which each use of its rows
   * throws. If the command ends, the key resumes after a minute. That time doubles up to 64 minutes
   * if the key is suspended again within an hour. If the command never ends, the leader hands over,
   * and the key stays suspended. A suspension has these limits:
   *
   * <ul>
   *   <li>It needs a node, and {@code Codecs.withKeys} for a caller's command. Otherwise the
   *       command only fails as {@code command-failed}, and each retry holds up the partition
   *       again.
   *   <li>It does not cover an exhausted heap, a query or a codec that hangs, or commands that stay
   *       just below the limit.
   *   <li>A command that spends over a third of its time in reads of 2 ms or more looks like a slow
   *       disk. A short {@code command-timeout} tolerates more.
   *   <li>A bug that hits all keys pauses the partition once for each key.
   *   <li>If the leader changes before the suspension is committed, the command runs once more.
   * </ul>
   *
   * @param partition the partition of the finding
   * @param key the suspended key
   * @param grant the time that each command of the key may take during the next hour, if that is
   *     more than the settings allow. The whole partition waits for such a command. At most an
   *     hour; zero grants nothing
   * @return false if the key is not suspended, and has not been within the last hour. A retry is
   *     safe after any failure
   */
  public CompletionStage<Boolean> resumeKey(PartitionId partition, String key, Duration grant) {
    return post.resume(partition, key, grant);
  }

  /**
   * Lets audits and repairs reach an outbox. Its relay calls this.
   *
   * @param application empty for the main application
   * @param relay the name of the relay
   * @param query encodes a packet as a query
   * @param command encodes a packet as a command
   * @param answer finds the packet in an encoded result
   */
  @InternalApi
  public void auditOutbox(
      Optional<String> application,
      String relay,
      UnaryOperator<byte[]> query,
      UnaryOperator<byte[]> command,
      UnaryOperator<byte[]> answer) {
    post.hasOutbox(application, relay, new NodePost.Wrapping(query, command, answer));
  }

  /**
   * {@return a page of what a key holds, for operators}
   *
   * @param key any key
   * @param in a named partition, or a partition of a named application
   * @param page the token of the page; empty for the first page
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag.
  @InternalApi
  public CompletionStage<ReadResult.Answered<List<Letter>>> rows(
      String key, Optional<PartitionId> in, String page) {
    return post.rows(key, in, page);
  }

  /**
   * {@return a page of a key's recent commands, for operators}
   *
   * @param key any key
   * @param in a named partition, or a partition of a named application
   * @param id the request id to search for; empty for all commands
   * @param page the token of the page; empty for the first page
   */
  @InternalApi
  public CompletionStage<KeyHistory> history(
      String key, Optional<PartitionId> in, String id, String page) {
    return post.history(key, in, id, page);
  }

  /** {@return the partitions of the cluster, and requests to split, merge and move them} */
  public ClusterPartitions partitions() {
    return partitions;
  }

  /**
   * {@return the number of voters that a partition is to have, unless it has a number of its own}
   */
  public int replicationFactor() {
    return state.map().replicationFactor();
  }

  /** {@return the zone of each node that names one and is not gone} Asks no other node. */
  public Map<NodeId, String> zones() {
    Map<NodeId, String> zones = new TreeMap<>();
    for (MappedNode node : state.map().nodes()) {
      if (node.standing() != NodeStanding.GONE && !node.zone().isEmpty()) {
        zones.put(node.id(), node.zone());
      }
    }
    return zones;
  }

  /**
   * Tells how the nodes are, those that are gone included.
   *
   * @return in the order of their ids; after three seconds without those that do not answer; fails
   *     with an {@link IllegalStateException} as long as this node belongs to no cluster
   */
  public CompletionStage<List<ClusterNode>> nodes() {
    return state.isMapped()
        ? reports.nodes()
        : CompletableFuture.failedStage(
            new IllegalStateException("the node that was asked belongs to no cluster yet"));
  }

  /**
   * Asks all nodes how they are, and says what is wrong and what to do about it. Needs no leader
   * and no majority, works while this node waits for its start, and changes nothing.
   *
   * @return within about six seconds, from the nodes that have answered by then
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag.
  @InternalApi
  public CompletionStage<Explanation> explain() {
    return overview(Optional.empty()).thenApply(Overview::explanation);
  }

  /**
   * The same for one partition, and the nodes that it has replicas on.
   *
   * @param partition any partition; 0 is the system partition
   * @return fails with an {@link IllegalArgumentException} if this node knows no such partition
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag.
  @InternalApi
  public CompletionStage<Explanation> explain(PartitionId partition) {
    return state.map().partition(partition) == null
        ? absent(partition)
        : overview(Optional.of(partition)).thenApply(Overview::explanation);
  }

  private <T> CompletionStage<T> absent(PartitionId partition) {
    return CompletableFuture.failedStage(
        new IllegalArgumentException(PartitionViews.absence(state.map(), partition)));
  }

  /**
   * {@return an explanation with the figures of the status page}
   *
   * @param only the partition to explain; empty for the cluster
   */
  @InternalApi
  public CompletionStage<Overview> overview(Optional<PartitionId> only) {
    return only.isPresent() && state.map().partition(only.get()) == null
        ? absent(only.get())
        : reports.explain(only);
  }

  /**
   * Counts the partitions of which a replica is being moved. Asks no other node.
   *
   * @return the number, without the system partition
   */
  public int movingPartitions() {
    return state.map().partitions().moving().size();
  }

  /**
   * Tells for how long this node has not heard each of the others. Asks none of them. Up to three
   * times {@code raft-actors.node.hello-interval} is usual.
   *
   * @return by node, without those that are gone
   */
  public Map<NodeId, Duration> silence() {
    Map<NodeId, Duration> silence = new TreeMap<>();
    for (MappedNode node : state.map().nodes()) {
      if (node.standing() != NodeStanding.GONE && !node.id().equals(state.presence().self())) {
        silence.put(node.id(), state.presence().silence(node.id()));
      }
    }
    return silence;
  }

  /**
   * Tells whether every partition has a leader and a majority of voters that have caught up. While
   * voters change, the old and the new ones each need a majority. The system partition counts, too.
   * The answer reserves nothing: two callers may each be told that another node can stop.
   *
   * <p>A voter has caught up if it serves requests, follows the leader, and needs at most a second
   * to apply everything that was committed when the check began. It does not count if its disk is
   * too full to store writes, or if its node has begun to stop. At least one of the counted voters
   * must have {@code min-free-disk} free, so that it can lead. A partition with only one or two
   * voters cannot do without any of them.
   *
   * <p>If nodes are named, a partition that has lost this majority to stuck state machines or full
   * disks is a problem only if their stop would make it worse.
   *
   * <p>A deferred replica counts although its data has not been checked yet, unless its leader
   * knows that it lags, or its store may have lost its last write. Each check asks all replicas in
   * the cluster, so do not use it as a periodic probe.
   *
   * @param without nodes that are to stop, so that their replicas do not count; may be empty
   * @return the findings; fails with an {@link IllegalArgumentException} if a node is unknown, and
   *     with an {@link IllegalStateException} while this node does not run its replicas
   */
  @InternalApi
  public CompletionStage<ClusterReadiness> readiness(Set<NodeId> without) {
    return reports.readiness(without);
  }

  /**
   * The newest formats that the cluster may write, as far as this node knows. The level never
   * falls. It rises to 8 by itself, and beyond that by {@link #raiseLevel}.
   *
   * @return the lowest {@link ClusterNode#level()} that a node must have
   */
  public int level() {
    return state.map().level();
  }

  /**
   * Raises the cluster's format level, unless it is that high already. <b>This cannot be
   * undone</b>, and no node can then go back to a release that cannot read the level.
   *
   * @param level from 1 to this node's {@link ClusterNode#level()}
   * @return the decision; a refusal names the nodes that are not known to read the level
   */
  public CompletionStage<ClusterChange> raiseLevel(int level) {
    if (level < 1 || level > FormatLevel.NEWEST) {
      return refused(
          ClusterChange.Reason.INVALID,
          "the level is %d, but must be from 1 to %d".formatted(level, FormatLevel.NEWEST));
    }
    return ChangeOutcomes.of(
        changes.get(), started -> started.raise(level, ChangeOutcomes.PATIENCE));
  }

  /**
   * Tells whether the cluster is <i>held</i>. A restored or recovered cluster touches nothing
   * outside itself until {@link #resume}: it runs no calls, {@link RaftProjection}s or leader work,
   * and writes neither a log archive nor periodic backups. The live queries of the replicated
   * journal wait. It serves reads and writes.
   *
   * @return true if this node knows its cluster, and has not learnt of the end of its hold
   */
  public boolean isHeld() {
    return state.isHeld();
  }

  /**
   * Ends the {@linkplain #isHeld hold} of a restored or recovered cluster. <b>First stop the old
   * cluster, and compare the lost period with the records of the systems that you call.</b> This
   * cannot be undone, but each later restore or recovery is held again. In any other cluster, the
   * request changes nothing. It may be repeated.
   *
   * @return the decision
   */
  public CompletionStage<ClusterChange> resume() {
    return change(map -> state.hold(map).resumption(process.currentTimeMillis()))
        .thenCompose(
            first ->
                first instanceof ClusterChange.Accepted
                    ? change(map -> state.hold(map).resumptionOfCalls())
                    : CompletableFuture.completedStage(first));
  }

  private CompletionStage<ClusterChange> change(
      Function<ClusterMap, Optional<SystemCommand>> change) {
    return ChangeOutcomes.of(
        changes.get(), started -> started.change(change, ChangeOutcomes.PATIENCE));
  }

  /** {@return the requests of operators about calls} */
  @InternalApi
  public CallControl calls() {
    return new CallControl(process, state, post, reports, changes);
  }

  /** {@return the data that the application keeps in the system partition} */
  @InternalApi
  public ClusterData data() {
    return new ClusterData(changes);
  }

  /**
   * Lets a node go for good: its replicas move to others, then it stops. One node leaves at a time.
   * Refused if partitions would have fewer replicas than the replication factor says, or if the
   * node runs and no majority of the other nodes does.
   *
   * @param node any node of the cluster
   * @return the decision
   */
  public CompletionStage<ClusterChange> leave(NodeId node) {
    return ifMayLeave(
        node,
        () -> members.change(node, known -> known.as(NodeStanding.LEAVING), NodeStanding.GONE));
  }

  private CompletionStage<ClusterChange> ifMayLeave(
      NodeId node, Supplier<CompletionStage<ClusterChange>> leave) {
    return placement
        .objections(state.map())
        .toLeaving(node)
        .map(text -> refused(ClusterChange.Reason.NEEDED, text))
        .orElseGet(leave);
  }

  /**
   * The same, but each partition has fewer replicas from then on if there are too few other nodes:
   * their number is the replication factor then. A factor that was chosen for a single partition is
   * not lowered. If such a factor is too high, the refusal names the partition.
   *
   * @param node any node of the cluster but the last one
   * @return the decision
   */
  public CompletionStage<ClusterChange> leaveAnyway(NodeId node) {
    return ifMayLeave(node, () -> members.leaveWithFewerReplicas(node));
  }

  /**
   * Keeps a node that was to leave. What has moved from it already is not moved back at once. A
   * replication factor that {@link #leaveAnyway} has lowered stays lower: {@link #replicate} raises
   * it.
   *
   * @param node one that is leaving
   * @return the decision
   */
  public CompletionStage<ClusterChange> stay(NodeId node) {
    // The node may be gone in a newer map than this node has, and that map refuses the change.
    return members.change(
        node,
        known -> known.standing() == NodeStanding.JOINING ? known : known.as(NodeStanding.UP),
        null);
  }

  /**
   * Prepares maintenance of a node: it gives away the leadership of its partitions, and goes on to
   * do so until {@link #undrain}. Its replicas stay. {@link #readiness} tells who leads.
   *
   * @param node any node of the cluster
   * @return the decision
   */
  public CompletionStage<ClusterChange> drain(NodeId node) {
    return members.change(node, known -> known.leading(false), null);
  }

  /**
   * Ends the maintenance of a node: it may lead again.
   *
   * @param node any node of the cluster
   * @return the decision
   */
  public CompletionStage<ClusterChange> undrain(NodeId node) {
    return members.change(node, known -> known.leading(true), null);
  }

  /**
   * Gives a node a replica of a partition that only learns, for good: it serves stale reads there,
   * receives all that the others do, and counts in no quorum. It does not count as one of the
   * replicas that the replication factor asks for either.
   *
   * <p>The learner stays on its node. The cluster promotes it to a voter only if the partition
   * lacks a voter and no other node can take one. After that, it remains a voter.
   *
   * @param partition any partition
   * @param node one that has no replica of it
   * @return the decision
   */
  public CompletionStage<ClusterChange> addLearner(PartitionId partition, NodeId node) {
    if (state.isMapped() && state.map().partition(partition) == null) {
      return refused(ClusterChange.Reason.INVALID, "there is no partition " + partition);
    } else if (members.isUnknown(node)) {
      return members.noSuchNode(node);
    }
    return change(map -> MemberRequests.learner(map, partition, node));
  }

  /**
   * Takes away what {@link #addLearner} has given.
   *
   * @param partition any partition
   * @param node one with a replica of it that only learns; nothing happens to one that votes
   * @return the decision
   */
  public CompletionStage<ClusterChange> removeLearner(PartitionId partition, NodeId node) {
    return members.removeLearner(partition, node);
  }

  /**
   * Changes the number of replicas of each partition that has no number of its own. More are made
   * as soon as there are nodes for them, and some are removed if there are too many.
   *
   * @param factor from 1
   * @return the decision
   */
  public CompletionStage<ClusterChange> replicate(int factor) {
    return members.replicate(factor);
  }
}
