package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage.Kept;
import org.raftactors.cluster.internal.operations.archive.BackupAttempts.Obstacle;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.operations.backup.SnapshotSet;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/**
 * One attempt to get the snapshots of a backup, all at the targets of one {@link Cut}.
 *
 * <ol>
 *   <li>One replica of each partition is reserved, so that it can take a view at any moment.
 *   <li>{@link Pausing} pauses the nodes. They name their log ends at once, so the request to
 *       resume can carry the targets. No replica has applied a later entry by then.
 *   <li>Each reserved replica stores an ordinary snapshot at its target, which its node's {@link
 *       BackupKeeper} keeps. So neither a log nor a view waits for the backup's reader.
 *   <li>The rules of the cut are checked against the headers of these snapshots.
 * </ol>
 *
 * <p>{@link #take} blocks its thread. Afterwards the instance is thread-safe. Nothing is durable.
 */
final class BackupCut implements SnapshotSet {

  private static final Duration ANSWER = Duration.ofSeconds(2);
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(10);
  private static final Duration SHORTEST_POLL = Duration.ofMillis(5);
  private static final Duration LONGEST_POLL = Duration.ofSeconds(1);

  /** Copies from another node that may break off before the snapshots count as lost. */
  private static final int MOST_COPIES = 3;

  private final Surroundings node;
  private final ProcessEnvironment process;
  private final BackupKeeper keeper;
  private final ClusterMap before;
  private final Map<PartitionId, NodeId> takers;
  private final Map<NodeId, List<PartitionId>> shares = new TreeMap<>();
  private final Map<NodeId, Kept> answers = new TreeMap<>();
  private final Duration within;
  private final BooleanSupplier cancelled;
  private final long id;
  private ClusterMap after;
  private volatile boolean released;

  /**
   * Does not begin yet.
   *
   * @param takers the node that is to take the snapshot of each partition
   * @param within the longest time until the next snapshot is stored
   */
  BackupCut(
      Surroundings node,
      BackupKeeper keeper,
      ClusterMap map,
      Map<PartitionId, NodeId> takers,
      Duration within,
      BooleanSupplier cancelled) {
    this.node = node;
    this.process = node.process();
    this.keeper = keeper;
    this.before = map;
    this.after = map;
    this.takers = takers;
    this.within = within;
    this.cancelled = cancelled;
    this.id = process.random().nextLong() | 1;
    takers.forEach(
        (partition, at) -> shares.computeIfAbsent(at, any -> new ArrayList<>()).add(partition));
  }

  /**
   * Returns when all snapshots are stored.
   *
   * @param paused the nodes that are to pause, which include the takers
   * @param patience the longest time for which the pause waits for a node
   * @param confirmed gives a map with all changes that were decided before it was asked
   */
  void take(
      List<NodeId> paused,
      Duration maxPause,
      Duration patience,
      Supplier<CompletionStage<ClusterMap>> confirmed)
      throws Obstacle, InterruptedException {
    awaitTakers();
    var targets = new AtomicReference<Cut>();
    Pausing.Backup backup =
        new Pausing.Backup(
            id,
            patience,
            (early, place) -> {
              targets.set(early);
              return shares.getOrDefault(paused.get(place), List.of()).stream()
                  .map(partition -> early.target(partition).index())
                  .toList();
            });
    Pausing pausing = new Pausing(node.system(), maxPause, true, Optional.of(backup));
    Cut cut = node.join(pausing.run(paused.stream().map(this::agent).toList())).cut();
    after = node.join(confirmed.get());
    // A pause that was too short shows now, before the snapshots have cost anything.
    check(cut, partition -> expected(partition, Objects.requireNonNull(targets.get())));
    awaitTakers();
    Map<PartitionId, SnapshotBase> bases = storedBases();
    check(cut, partition -> Objects.requireNonNull(bases.get(partition)));
    keepAlive();
  }

  private Map<PartitionId, SnapshotBase> storedBases() throws Obstacle {
    Map<PartitionId, SnapshotBase> bases = new HashMap<>();
    for (var share : shares.entrySet()) {
      var head = Objects.requireNonNull(answers.get(share.getKey())).heads().iterator();
      for (PartitionId partition : share.getValue()) {
        if (!head.hasNext()) {
          throw Obstacle.ofReplica(partition, share.getKey(), "it has missed the instant", false);
        }
        bases.put(partition, head.next().base());
      }
    }
    return bases;
  }

  private SnapshotBase expected(PartitionId partition, Cut early) {
    MappedPartition mapped = Objects.requireNonNull(before.partition(partition));
    return new SnapshotBase(early.target(partition), BackupAttempts.configurationOf(mapped));
  }

  private void check(Cut cut, Function<PartitionId, SnapshotBase> bases) throws Obstacle {
    Optional<String> objection = cut.objection(Layout.of(before), Layout.of(after), bases);
    if (objection.isPresent()) {
      throw Obstacle.ofPause(objection.get(), takers);
    }
  }

  /** Waits until all replicas are reserved, or after the pause until all snapshots are stored. */
  private void awaitTakers() throws Obstacle, InterruptedException {
    long began = process.nanoTime();
    long progressAt = began;
    long pendingBefore = Long.MAX_VALUE;
    while (true) {
      long pending = 0;
      for (NodeId at : shares.keySet()) {
        pending += ask(at).pending();
      }
      long now = process.nanoTime();
      progressAt = pending < pendingBefore ? now : progressAt;
      pendingBefore = pending;
      if (pending == 0) {
        return;
      } else if (Duration.ofNanos(now - progressAt).compareTo(within) > 0) {
        throw Obstacle.lasting(
            "no further snapshot has been stored within %s s".formatted(within.toSeconds()));
      }
      process.sleep(
          Duration.ofNanos(
              Math.clamp((now - began) / 4, SHORTEST_POLL.toNanos(), LONGEST_POLL.toNanos())));
    }
  }

  private Kept ask(NodeId at) throws Obstacle, InterruptedException {
    List<PartitionId> share = Objects.requireNonNull(shares.get(at));
    List<Long> wanted =
        answers.containsKey(at) ? List.of() : share.stream().map(PartitionId::value).toList();
    long began = process.nanoTime();
    while (!cancelled.getAsBoolean()) {
      Kept kept =
          node.attempt(
                  DirectAsk.<ArchiveMessage.Request, Kept>stage(
                      agent(at),
                      replyTo -> new ArchiveMessage.Keep(id, wanted, replyTo),
                      ANSWER,
                      node.system()))
              .orElse(null);
      if (kept != null && kept.problem().isEmpty()) {
        answers.put(at, kept);
        return kept;
      } else if (kept != null) {
        PartitionId partition =
            kept.partition() == 0 ? share.getFirst() : new PartitionId(kept.partition());
        throw Obstacle.ofReplica(partition, at, kept.problem(), kept.lasting());
      } else if (!node.state().presence().isPresent(at)
          || process.nanoTime() - began > LONGEST_SILENCE.toNanos()) {
        throw Obstacle.ofReplica(share.getFirst(), at, "it does not answer", false);
      }
    }
    throw Obstacle.lasting("nobody needs the backup any more");
  }

  private ActorRef<ArchiveMessage.Request> agent(NodeId at) {
    return node.addresses().service(Objects.requireNonNull(before.node(at)), ArchiveAgent.NAME);
  }

  private void keepAlive() {
    if (!released && !node.state().stopped().isDone()) {
      var request = new ArchiveMessage.Keep(id, List.of(), node.system().ignoreRef());
      shares.keySet().forEach(at -> agent(at).tell(request));
      process.delayed(BackupKeeper.SILENCE.dividedBy(6)).execute(this::keepAlive);
    }
  }

  @Override
  public ClusterMap map() {
    return after;
  }

  @Override
  public CompletionStage<SnapshotStore.Content> open(PartitionId partition) {
    NodeId at = Objects.requireNonNull(takers.get(partition));
    return node.isSelf(at) ? keeper.open(id, partition) : copy(partition, at, MOST_COPIES);
  }

  private CompletionStage<SnapshotStore.Content> copy(PartitionId partition, NodeId at, int left) {
    var lender = Objects.requireNonNull(answers.get(at)).lender().orElseThrow();
    BooleanSupplier isOver = () -> released || !node.state().presence().isPresent(at);
    return node.snapshots()
        .get()
        .borrow(lender, partition, isOver)
        .exceptionallyCompose(
            failure ->
                left > 1 && !isOver.getAsBoolean()
                    ? copy(partition, at, left - 1)
                    : CompletableFuture.failedStage(
                        new IOException(
                            "no snapshot on node " + at + ": " + Restoration.reason(failure))));
  }

  @Override
  public void release() {
    released = true;
    shares.keySet().forEach(at -> agent(at).tell(new ArchiveMessage.Release(id)));
  }
}
