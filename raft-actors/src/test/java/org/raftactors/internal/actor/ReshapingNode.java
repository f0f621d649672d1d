package org.raftactors.internal.actor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.commands.reshape.SourceStaged;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.util.KeptJournals;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.snapshot.SnapshotStore;

/** Plays the node for replicas that split and merge. A test can withhold each of its steps. */
final class ReshapingNode {

  private final ReshapingCluster cluster;
  private final Map<Long, ActorRef<RaftPartition.Command>> replicas = new ConcurrentHashMap<>();

  final ReplicaId id;
  final CounterMachines machines;
  final Map<MergeSource, SnapshotStore.Content> staged = new ConcurrentHashMap<>();

  /** Calls of the replicas since the last crash, such as "p1 passed 2". */
  final List<String> heard = new CopyOnWriteArrayList<>();

  volatile boolean decidesOnSeeds = true;
  volatile boolean startsChildren = true;

  ReshapingNode(ReshapingCluster cluster, ReplicaId id, boolean ownStorage) {
    this.cluster = cluster;
    this.id = id;
    this.machines = new CounterMachines(ownStorage);
  }

  ReplicaSpec spec(long partition) {
    return partition == ReshapingCluster.CHILD
        ? ReplicaSpec.ofChild(cluster.name, new PartitionId(partition), id)
        : new ReplicaSpec(cluster.name, new PartitionId(partition), id, cluster.ids);
  }

  boolean hasJournal(long partition) {
    return TestStore.of(spec(partition).persistenceId()).highest() > 0;
  }

  Optional<ActorRef<RaftPartition.Command>> replica(long partition) {
    return Optional.ofNullable(replicas.get(partition));
  }

  void start(long partition) {
    start(partition, null);
  }

  private void start(long partition, @Nullable Birth birth) {
    boolean hurries = birth == null && id.value() == 1;
    ReplicaEnvironment environment =
        RealEnvironments.of(
            ClockWithoutPauses.INSTANCE,
            () ->
                birth != null && cluster.childrenAreLate
                    ? new LateFirst()
                    : hurries ? new SoonFirst(new SplittableRandom()) : new SplittableRandom(),
            cause -> {},
            SnapshotLimits::get,
            system -> ReplicaLinks.NONE);
    var blueprint =
        new ReplicaBlueprint<>(
            cluster.settings,
            spec(partition),
            new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
            machines,
            (KeptJournals) failure -> false,
            environment.with(new Surroundings(partition, birth)));
    replicas.put(partition, cluster.kit.spawn(PartitionParent.create(blueprint, Map.of())));
  }

  /** Draws a first election timeout that no test outlasts. */
  private static final class LateFirst implements RandomGenerator {
    private final RandomGenerator later = new SplittableRandom();
    private boolean drawn;

    @Override
    public long nextLong(long least, long bound) {
      long timeout = drawn ? later.nextLong(least, bound) : Duration.ofHours(1).toNanos();
      drawn = true;
      return timeout;
    }

    @Override
    public long nextLong() {
      return later.nextLong();
    }
  }

  /** Stops all replicas, checks that each state machine is closed once, and ends all faults. */
  void crash() {
    synchronized (this) {
      startsChildren = false;
    }
    replicas.values().forEach(replica -> cluster.kit.stop(replica, TestPartition.CEILING));
    replicas.clear();
    Optional.ofNullable(machines.inView).ifPresent(Gate::open);
    TestPartition.await(() -> machines.open.get() == 0);
    heard.clear();
    machines.viewsFail = false;
    machines.unflushed.clear();
    decidesOnSeeds = true;
    startsChildren = true;
  }

  /** Crashes, and starts the replicas that have a journal. */
  void restart() {
    crash();
    LongStream.of(ReshapingCluster.CHILD, 2, 1).filter(this::hasJournal).forEach(this::start);
  }

  void awaitHeard(String call) {
    TestPartition.await(() -> heard.stream().anyMatch(each -> each.startsWith(call)));
  }

  /** Stages a snapshot for partition 1, and returns its answer. */
  String stage(MergeSource source, SnapshotStore.Content snapshot) {
    int before = heard.size();
    staged.put(source, snapshot);
    return ReshapingCluster.eventually(
        () -> {
          replica(1).orElseThrow().tell(new SourceStaged(source, true));
          return heard.stream()
              .skip(before)
              .filter(call -> call.matches("p1 (ready|lacks|refuses).*"))
              .findFirst();
        });
  }

  PartitionStatus status(long partition) {
    return cluster.<PartitionStatus>ask(
        ReshapingCluster.eventually(() -> replica(partition)), Describe::new);
  }

  SnapshotResult takeSnapshot(long partition) {
    return cluster.ask(replica(partition).orElseThrow(), TakeSnapshot::upToDate);
  }

  /** Opens a snapshot of all that is committed. */
  SnapshotStore.Content snapshot(long partition) throws IOException {
    String name =
        ReshapingCluster.eventually(
            () ->
                takeSnapshot(partition) instanceof SnapshotResult.NothingNew newest
                    ? Optional.of(newest.snapshot().name())
                    : Optional.empty());
    return Snapshots.openOne(cluster.kit.system(), cluster.settings, spec(partition), name);
  }

  Object read(long partition, long generation, ReadLevel level) {
    return cluster.ask(
        ReshapingCluster.eventually(() -> replica(partition)),
        replyTo ->
            Read.of(PlainCodecs.TEXT, "all", level, replyTo.<ReadResult<String>>narrow())
                .fenced(generation, replyTo));
  }

  /** Reads all keys of the replica here, linearizably. */
  Object state(long partition, long generation) {
    return ReshapingCluster.eventually(
        () ->
            read(partition, generation, ReadLevel.LINEARIZABLE)
                    instanceof ReadResult.Answered<?> answered
                ? Optional.<Object>of(answered.result())
                : Optional.empty());
  }

  private final class Surroundings implements ReplicaLookup, ReplicaNode, ReshapeWatch {
    private final long partition;
    private final @Nullable Birth birth;

    Surroundings(long partition, @Nullable Birth birth) {
      this.partition = partition;
      this.birth = birth;
    }

    private void hear(String call) {
      heard.add("p" + partition + " " + call);
    }

    @Override
    public ReplicaNode node() {
      return this;
    }

    @Override
    public Optional<ActorRef<RaftPartition.Command>> find(ReplicaId other) {
      return cluster.node((int) other.value()).replica(partition);
    }

    @Override
    public KeySpace keySpace() {
      return ReshapingCluster.SPACE;
    }

    @Override
    public ReshapeWatch reshapeWatch() {
      return this;
    }

    @Override
    public Optional<Birth> birth() {
      return Optional.ofNullable(birth);
    }

    @Override
    public CompletionStage<Boolean> wantsSeed(PartitionId child) {
      hear("asks");
      return decidesOnSeeds
          ? CompletableFuture.completedStage(
              !hasJournal(child.value()) && replica(child.value()).isEmpty())
          : new CompletableFuture<>();
    }

    @Override
    public void born(Birth child) {
      synchronized (ReshapingNode.this) {
        if (startsChildren) {
          start(child.spec().partition().value(), child);
        } else {
          child.discard();
        }
      }
      hear("born");
    }

    @Override
    public CompletionStage<?> settled(PartitionId child) {
      return cluster.settled;
    }

    @Override
    public void passed(Fence fence) {
      hear("passed " + fence.generation());
    }

    @Override
    public void saved(Fence fence) {
      hear("saved " + fence.generation());
    }

    @Override
    public Optional<SnapshotStore.Content> openStaged(MergeSource source) {
      return Optional.ofNullable(staged.get(source));
    }

    @Override
    public void ready(MergeSource source) {
      hear("ready");
    }

    @Override
    public void lacks(MergeSource source, String reason) {
      hear("lacks: " + reason);
    }

    @Override
    public void refuses(MergeSource source, String reason) {
      hear("refuses: " + reason);
    }
  }
}
