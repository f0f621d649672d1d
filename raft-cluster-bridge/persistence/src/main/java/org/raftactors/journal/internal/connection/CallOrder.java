package org.raftactors.journal.internal.connection;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.pekko.Internals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the calls of one actor system's entities may run, and keeps what a call must know of
 * the entity's earlier calls. Thread-safe. Nothing is durable.
 */
public final class CallOrder {

  private static final Logger LOG = LoggerFactory.getLogger(CallOrder.class);
  private static final StepBound RECOVERIES_OF_A_PARTITION =
      new StepBound("open reads of the recoveries of a partition", 8, 2);
  private static final int ADVISED_PARTITIONS = 64;

  /**
   * The events that have come with a snapshot.
   *
   * @param reader the instance of the entity whose recovery has asked
   * @param from the number at which the page was asked to begin
   * @param askedAt monotonic nanoseconds
   */
  public record ReadAhead(Object reader, long from, Answer.Events page, long askedAt) {}

  private final JournalCluster cluster;
  private final Turns entities;
  private final Turns snapshots;
  private final Turns recoveries;
  private final Turns firstReads;
  private final RecoveryPermits permits;
  private final Handover<Boolean> withoutSnapshot = new Handover<>(16 << 20);
  private final Handover<String> failedWriters = new Handover<>(16 << 20);
  private final Handover<ReadAhead> readAhead = new Handover<>(8 << 20);
  private final AtomicBoolean hasWarnedOfPartitions = new AtomicBoolean();

  CallOrder(ActorSystem<?> system, JournalCluster cluster) {
    this.cluster = cluster;
    this.entities = new Turns(1, OwnActors.executor(system));
    this.recoveries = new Turns(RECOVERIES_OF_A_PARTITION.get(), OwnActors.executor(system));
    // One further recovery stands by, so that no turn to read stays unused.
    this.firstReads = new Turns(RECOVERIES_OF_A_PARTITION.get() + 1, OwnActors.executor(system));
    this.snapshots = new Turns(1, OwnActors.executor(system));
    this.permits = RecoveryPermits.of(system);
  }

  /** Counts the recoveries that wait for a turn or a permit. */
  long waitingRecoveries() {
    return firstReads.waiting() + recoveries.waiting() + permits.waiting();
  }

  /** Runs a call after the earlier calls of this process for the same entity have ended. */
  public <T> CompletionStage<T> inTurn(String id, Supplier<? extends CompletionStage<T>> call) {
    return entities.take(
        id,
        () -> {
          readAhead.drop(id); // The call may change the events.
          return call.get();
        });
  }

  /**
   * Runs the first read of a recovery, whose permit is lent until the answer is there. The read
   * must be a single request, since only a few answers for each partition may wait for a permit.
   * Call this before taking any turn, because the holders of the permits may wait for that turn.
   */
  public <T> CompletionStage<T> beginning(String id, Supplier<? extends CompletionStage<T>> call) {
    if (isOfSharding(id)) {
      return call.get();
    }
    Object partition = partitionOf(id);
    permits.lend();
    return firstReads.take(
        partition,
        () -> {
          CompletionStage<T> read = completedStage(id).thenCompose(same -> call.get());
          return read.handle((answer, failure) -> id)
              .thenCompose(ended -> permits.takeBack())
              .thenCompose(back -> read);
        });
  }

  /**
   * Runs a step of a recovery in its turn. Only a few steps run at once for each partition, so that
   * a large start neither overloads the cluster nor waits for one partition without a leader.
   */
  public <T> CompletionStage<T> recovering(String id, Supplier<? extends CompletionStage<T>> call) {
    return inTurn(id, () -> recoveries.take(queueOf(id), call));
  }

  /**
   * Runs a later step of a recovery, before the first steps of other recoveries. Otherwise no
   * entity of a large start would be ready until all entities had loaded their snapshots.
   */
  public <T> CompletionStage<T> replaying(String id, Supplier<? extends CompletionStage<T>> call) {
    return entities.take(id, () -> recoveries.take(queueOf(id), true, call));
  }

  /**
   * Runs a call after the earlier calls for the entity's snapshots have ended. A large snapshot
   * does not hold up the entity's events.
   */
  public <T> CompletionStage<T> inTurnOfSnapshots(
      String id, Supplier<? extends CompletionStage<T>> call) {
    return snapshots.take(id, call);
  }

  /**
   * Gives the entities whose recovery has looked for the newest snapshot, and has got none. The
   * value is false if the search has failed.
   */
  public Handover<Boolean> withoutSnapshot() {
    return withoutSnapshot;
  }

  /** Gives what a recovery has read ahead. Use it only in the entity's turn. */
  public Handover<ReadAhead> readAhead() {
    return readAhead;
  }

  /** Gives the id of each entity's writer whose write has failed, until the entity recovers. */
  public Handover<String> failedWriters() {
    return failedWriters;
  }

  // A shard stops if the store of its remembered entities has not recovered within two seconds. So
  // the stores of Cluster Sharding must not wait after the entities of other shards.
  private Object queueOf(String id) {
    return List.of(partitionOf(id), isOfSharding(id));
  }

  private static boolean isOfSharding(String id) {
    return id.startsWith(Internals.IDS_OF_SHARDING);
  }

  private Object partitionOf(String id) {
    List<JournalCluster.Owner> owners = cluster.owners();
    if (owners.size() > ADVISED_PARTITIONS && !hasWarnedOfPartitions.getAndSet(true)) {
      LOG.warn(
          "The journal has {} partitions, but should have at most {}. Every query by tag polls all"
              + " partitions, and writes to those that are quiet.",
          owners.size(),
          ADVISED_PARTITIONS);
    }
    return cluster.partitionOf(id).<Object>map(known -> known).orElse("not known yet");
  }
}
