package org.raftactors.internal.actor;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionSettings;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.ReshapeResult;
import org.raftactors.internal.support.util.KeySpace;

/** Nodes with the partitions 1 and 2. The first splits off the third, or absorbs the second. */
final class ReshapingCluster implements AutoCloseable {

  static final long CHILD = 3;
  static final Span KEPT = new Span(2, 0, (1L << 62) - 1);
  static final Span MOVED = new Span(2, 1L << 62, Long.MAX_VALUE);
  static final Span SECOND = new Span(2, Long.MIN_VALUE, -1);
  static final KeySpace SPACE = new KeySpace(2);

  private static final AtomicLong CLUSTERS = new AtomicLong();
  private static final String SETTINGS =
      """
      raft-actors.partition {
        heartbeat-interval = 25ms
        election-timeout-min = 300ms
        election-timeout-max = 600ms
        snapshots-kept = 1
        log-kept-entries = 1
        log-kept-bytes = 1
        log-kept-for-followers-bytes = 1
      }
      """;

  final TestSystem kit;
  final String name = "reshaping" + CLUSTERS.incrementAndGet();
  final PartitionSettings settings;
  final List<ReplicaId> ids;
  final List<ReshapingNode> nodes;
  final CompletableFuture<Done> settled = new CompletableFuture<>();

  /** True if the first election timeout of a newborn replica never ends. */
  volatile boolean childrenAreLate;

  ReshapingCluster(TestSystem kit, int size, boolean ownStorage) {
    this.kit = kit;
    this.settings =
        PartitionSettings.of(
            ConfigFactory.parseString(SETTINGS).withFallback(kit.system().settings().config()));
    this.ids = LongStream.rangeClosed(1, size).mapToObj(ReplicaId::new).toList();
    this.nodes = ids.stream().map(id -> new ReshapingNode(this, id, ownStorage)).toList();
  }

  static String keyIn(Span range) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(KeyRange.of(range)::contains)
        .findFirst()
        .orElseThrow();
  }

  ReshapingNode node(int number) {
    return nodes.get(number - 1);
  }

  /** Starts the first node last, since it campaigns soon. */
  void start(long partition) {
    for (int number = nodes.size(); number > 0; number--) {
      node(number).start(partition);
    }
  }

  /** Counts a key, once for each request id, and returns the result. */
  String count(long partition, long generation, String key, long request) {
    return ExactlyOnceClient.text(
        send(
            partition,
            generation,
            new ExactlyOnceEntry.Once(
                SPACE.position(key),
                new Id(0, request),
                0,
                ExactlyOnceClient.HOUR,
                ExactlyOnceClient.body(key))));
  }

  Outcome send(long partition, long generation, ExactlyOnceEntry entry) {
    ProposeExactlyOnce request =
        new ProposeExactlyOnce(1, List.of(Payload.of(entry.encode())), kit.system().ignoreRef());
    return atAnyReplica(
        partition,
        replica ->
            this.<Object>ask(replica, replyTo -> request.fenced(generation, replyTo))
                        instanceof ExactlyOnceResult answer
                    && answer.results().get(0) instanceof ProposalResult.Committed<byte[]> committed
                ? Optional.of(Outcome.decode(committed.result()))
                : Optional.empty());
  }

  void reshape(long partition, long from, long to, @Nullable Attachment attachment) {
    atAnyReplica(
        partition,
        replica ->
            Optional.of(
                    this.<ReshapeResult>ask(
                        replica,
                        replyTo -> new Reshape(from, to, Optional.ofNullable(attachment), replyTo)))
                .filter(ReshapeResult.Decided.class::isInstance));
  }

  private <T> T atAnyReplica(
      long partition, Function<ActorRef<RaftPartition.Command>, Optional<T>> attempt) {
    return eventually(
        () ->
            nodes.stream()
                .flatMap(node -> node.replica(partition).flatMap(attempt).stream())
                .findFirst());
  }

  <T> T ask(
      ActorRef<RaftPartition.Command> replica,
      Function<ActorRef<T>, RaftPartition.Command> request) {
    return Await.done(
        AskPattern.<RaftPartition.Command, T>ask(
            replica, request::apply, TestPartition.CEILING, kit.scheduler()));
  }

  static <T> T eventually(Callable<Optional<T>> attempt) {
    return Awaitility.await()
        .atMost(TestPartition.CEILING)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(attempt, Optional::isPresent)
        .orElseThrow();
  }

  @Override
  public void close() {
    nodes.forEach(ReshapingNode::crash);
  }
}
