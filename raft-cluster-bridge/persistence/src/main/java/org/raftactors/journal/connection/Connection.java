package org.raftactors.journal.connection;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.raftactors.core.step.StepBound;
import org.raftactors.journal.pekko.Internals;
import org.raftactors.journal.pekko.JournalVersions;
import org.raftactors.monitoring.Monitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the plugins of one actor system share. Making it starts the node in the mode alone. */
public final class Connection implements Extension {

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final StepBound RECOVERIES_OF_A_PARTITION =
      new StepBound("open reads of the recoveries of a partition", 8, 2);
  private static final int ADVISED_PARTITIONS = 64;

  private static final class Id extends ExtensionId<Connection> {
    static final Id INSTANCE = new Id();

    @Override
    public Connection createExtension(ActorSystem<?> system) {
      JournalVersions.require(system);
      JournalSettings settings = JournalSettings.read(system.settings().config());
      return new Connection(system, settings, Modes.connect(system, settings));
    }
  }

  private final ActorSystem<?> system;
  private final JournalSettings settings;
  private final JournalCluster cluster;
  private final Counters counters = new Counters();
  private final Requests requests;
  private final Bodies bodies;
  private final JournalSetup setup;
  private final Turns entities;
  private final Turns snapshots;
  private final Turns recoveries;
  private final Turns firstReads;
  private final RecoveryPermits permits;
  private final Handover<Boolean> withoutSnapshot = new Handover<>(16 << 20);
  private final Handover<String> failedWriters = new Handover<>(16 << 20);
  private final AtomicBoolean hasWarnedOfPartitions = new AtomicBoolean();

  /** Connects to the given cluster, which a test may provide. Plugins call {@link #of}. */
  public Connection(ActorSystem<?> system, JournalSettings settings, JournalCluster cluster) {
    this.system = system;
    this.settings = settings;
    this.cluster = cluster;
    this.requests = new Requests(cluster, system, settings.deadline(), counters);
    this.bodies = new Bodies(system);
    this.setup = JournalSetup.of(system);
    this.entities = new Turns(1, system.executionContext());
    this.recoveries = new Turns(RECOVERIES_OF_A_PARTITION.get(), system.executionContext());
    // One further recovery stands by, so that no turn to read stays unused.
    this.firstReads = new Turns(RECOVERIES_OF_A_PARTITION.get() + 1, system.executionContext());
    this.snapshots = new Turns(1, system.executionContext());
    this.permits = RecoveryPermits.of(system);
    HarmfulSettings.of(system.settings().config(), settings).forEach(LOG::warn);
    Monitor.get(system)
        .watchJournal(
            () -> counters.sample(firstReads.waiting() + recoveries.waiting() + permits.waiting()));
  }

  /** Gives the id of the extension, with which a test can set up another connection. */
  public static ExtensionId<Connection> id() {
    return Id.INSTANCE;
  }

  /** Gives the connection of an actor system. */
  public static Connection of(ClassicActorSystemProvider system) {
    return Adapter.toTyped(system.classicSystem()).registerExtension(Id.INSTANCE);
  }

  public ActorSystem<?> system() {
    return system;
  }

  public JournalSettings settings() {
    return settings;
  }

  /** Gives the cluster, for requests that are not retried. */
  public JournalCluster cluster() {
    return cluster;
  }

  /** Gives what retries the requests of entities. */
  public Requests requests() {
    return requests;
  }

  /** Gives the counters for the metrics. */
  public Counters counters() {
    return counters;
  }

  /** Gives what serializes events and states. */
  public Bodies bodies() {
    return bodies;
  }

  /** Gives the clock and the source of write ids. */
  public JournalSetup setup() {
    return setup;
  }

  /** Runs a call after the earlier calls of this process for the same entity have ended. */
  public <T> CompletionStage<T> inTurn(String id, Supplier<? extends CompletionStage<T>> call) {
    return entities.take(id, call);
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
    return inTurn(id, () -> recoveries.take(queueOf(id), true, call));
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
