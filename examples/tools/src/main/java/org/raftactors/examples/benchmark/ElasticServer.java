package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftSession;

/**
 * One node of the scenarios in which partitions split, merge and move. Its state is {@link
 * Ballast}.
 */
final class ElasticServer {

  private static final int WRITE_BYTES = 16;
  private static final int AFFECTED_WINDOW = 256;
  private static final int OTHERS_WINDOW = 768;
  private static final long BEAT_NANOS = 200_000;
  private static final PartitionId FIRST = new PartitionId(1);
  private static final Duration ASK = Duration.ofMinutes(5);
  private static final int WINDOW = 256;
  private static final long POLL_MILLIS = 50;

  private final Sayings sayings;
  private final ActorSystem<Void> system;
  private final RaftNode node;
  private final ClusterPartitions partitions;
  private final RaftClient<String, String, String> client;
  private final RaftSession<String, String> session;
  private final KeyRange firstRange;
  private final List<String> filled = new ArrayList<>();

  private ElasticServer(Sayings sayings, ActorSystem<Void> system) {
    this.sayings = sayings;
    this.system = system;
    RaftApplication<String, String, String> application =
        RaftApplication.of(Ballast.CODECS, partition -> new Ballast());
    node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    partitions = node.cluster().partitions();
    client = node.client(application);
    session = client.renewingSession();
    firstRange = partitions.list().get(0).range().orElseThrow();
  }

  /**
   * Runs one node.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if the node cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    Config config = BenchmarkServer.configuration(arguments);
    ElasticServer server =
        new ElasticServer(sayings, ActorSystem.create(Behaviors.empty(), "benchmark", config));
    sayings.say("ready " + config.getBytes("raft-actors.snapshots.send-bytes-per-second"));
    sayings.obey(words -> sayings.inBackground(server::obey, words));
  }

  /** The launcher waits for each answer, so one command runs at a time. */
  private synchronized void obey(List<String> words) throws Exception {
    long[] numbers = words.stream().skip(1).mapToLong(Long::parseLong).toArray();
    Object answer =
        switch (words.get(0)) {
          case "fill-first" -> fill(firstRange::contains, numbers[0], numbers[1]);
          case "fill-all" -> fill(key -> true, numbers[0], numbers[1]);
          case "check" -> forEachFilled(this::isThere);
          case "snapshot" -> snapshot();
          case "quiet" -> writeUntil(later(TimeUnit.SECONDS.toMillis(numbers[1])), numbers[0]);
          case "split" -> writeUntil(done(partitions.split(FIRST)), numbers[0]);
          case "merge" ->
              writeUntil(done(partitions.merge(FIRST, partitions.list().get(1).id())), numbers[0]);
          case "join" ->
              writeUntil(balanced(), numbers[0])
                  .put("moved_partitions", onJoiner())
                  .put("moved_mb", keysOnJoiner());
          default -> throw Sayings.unknown(words);
        };
    sayings.say("done " + answer);
  }

  private boolean fill(Predicate<String> among, long keys, long bytes) throws InterruptedException {
    filled.clear();
    Stream.iterate(0, i -> i + 1)
        .map(i -> "ballast" + i)
        .filter(among)
        .limit(keys)
        .forEach(filled::add);
    return forEachFilled(
        key ->
            session
                .propose(key, key + " " + bytes, ASK)
                .thenApply(ProposalResult.Committed.class::isInstance));
  }

  private CompletionStage<Boolean> isThere(String key) {
    return client
        .read(key, key, ReadLevel.LINEARIZABLE, ASK)
        .thenApply(
            read ->
                read instanceof ReadResult.Answered<String> answered
                    && !answered.result().equals("0"));
  }

  /** Returns true if the request succeeds for every key. */
  private boolean forEachFilled(Function<String, CompletionStage<Boolean>> request)
      throws InterruptedException {
    Semaphore window = new Semaphore(WINDOW);
    LongAdder good = new LongAdder();
    for (String key : filled) {
      window.acquire();
      var unused =
          request
              .apply(key)
              .whenComplete(
                  (isGood, failure) -> {
                    good.add(failure == null && isGood ? 1 : 0);
                    window.release();
                  });
    }
    window.acquire(WINDOW);
    return good.sum() == filled.size();
  }

  private boolean snapshot() {
    long end = System.nanoTime() + ASK.toNanos();
    for (PartitionId partition : node.partitionIds()) {
      while (AskPattern.<RaftPartition.Command, SnapshotResult>ask(
                  node.partition(partition).orElseThrow(),
                  TakeSnapshot::upToDate,
                  ASK,
                  system.scheduler())
              .toCompletableFuture()
              .join()
          instanceof SnapshotResult.NotTaken refusal) {
        if (System.nanoTime() - end > 0) {
          throw new IllegalStateException(partition + ": " + refusal);
        }
        later(POLL_MILLIS).join();
      }
    }
    return true;
  }

  /**
   * Writes to the keys of all partitions in turn, at a fixed rate, or with rate 0 in full windows.
   */
  private ObjectNode writeUntil(CompletableFuture<?> end, long rate) throws InterruptedException {
    OpenLoad affected = new OpenLoad();
    OpenLoad others = new OpenLoad();
    Arrivals.Sender writer =
        (turn, due) -> {
          String key = ClientTarget.key(turn);
          OpenLoad load = firstRange.contains(key) ? affected : others;
          load.add(session.propose(key, key + " " + WRITE_BYTES), due);
        };
    long start = System.nanoTime();
    if (rate > 0) {
      Arrivals.even((double) rate, BEAT_NANOS).run(due -> !end.isDone(), writer);
    } else {
      for (long turn = 0; !end.isDone(); turn++) {
        others.awaitAtMost(OTHERS_WINDOW - 1);
        // Keys that wait are skipped, because they must not lighten the load of the others.
        if (affected.inFlight() < AFFECTED_WINDOW || !firstRange.contains(ClientTarget.key(turn))) {
          writer.send(turn, System.nanoTime());
        }
      }
    }
    double seconds = Results.thousandths((System.nanoTime() - start) / 1e9);
    ObjectNode figures = affected.waitsBeside(others).put("seconds", seconds);
    end.join();
    return figures;
  }

  /** Ends a second after the change: keys may still wait then, and its snapshots are written. */
  private CompletableFuture<?> done(CompletionStage<PartitionChange> change) {
    return change
        .thenCompose(partitions::whenDone)
        .thenCompose(
            outcome ->
                outcome instanceof PartitionChange.Done
                    ? later(1_000)
                    : CompletableFuture.failedStage(new IllegalStateException(outcome.toString())))
        .toCompletableFuture();
  }

  /** Ends when the node that has joined has a quarter of all replicas, and nothing moves. */
  private CompletableFuture<?> balanced() {
    return CompletableFuture.runAsync(
        () -> {
          while (onJoiner() < partitions.list().size() * 3L / 4
              || partitions.list().stream().anyMatch(each -> each.plan().isPresent())) {
            later(POLL_MILLIS).join();
          }
        });
  }

  private long onJoiner() {
    return partitions.list().stream().filter(ElasticServer::isOnJoiner).count();
  }

  private long keysOnJoiner() {
    return filled.stream().map(partitions::ownerOf).filter(ElasticServer::isOnJoiner).count();
  }

  private static boolean isOnJoiner(ClusterPartition partition) {
    return partition.replicas().stream().anyMatch(each -> each.node().value().equals("n4"));
  }

  private static CompletableFuture<Boolean> later(long millis) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS);
  }
}
