package org.raftactors.cluster.internal.operations.purge;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.operations.backup.SnapshotWatch;
import org.raftactors.cluster.internal.runtime.hosting.HostingRules;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.SnapshotOwners;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.internal.commands.recording.Recordings;
import org.raftactors.internal.commands.snapshot.PurgeLog;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.StateStorePurges;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.util.BackOff;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/**
 * One purge of one node. It runs on a thread that may block, and takes one replica after the other:
 *
 * <ol>
 *   <li>Each view catches up with the deletions so far, or is emptied.
 *   <li>Each replica takes an up-to-date snapshot. It is read back, and the older ones are deleted.
 *   <li>After a time of grace for followers and readers, each replica cuts its log up to there.
 *   <li>Both databases are compacted.
 * </ol>
 *
 * <p>A step that fails is named in the status, and the others go on. Nothing is stored, and a crash
 * leaves what a crash of a replica with one kept snapshot leaves. The system partition holds no
 * data of the application, and is left alone.
 *
 * <p>The purge goes on if its caller is interrupted. It cannot finish while a plan is open, a
 * replica does not run or has no leader, a follower or reader still holds the log, or a state
 * machine has no snapshots. It also names other copies: the logs from before a recovery, an
 * unreadable end of a log, a damaged state store, and the staged copy of a merge. The last three
 * are deleted once the node's replicas have caught up. It does not name what the states still hold,
 * such as the last message of each pair of an outbox, or the parts of an unfinished snapshot of the
 * journal.
 */
public final class NodePurge {

  /**
   * How far a purge is. A move, split or merge can bring old data from a node that is not yet
   * purged. So a cluster is purged only if all its nodes end with the same {@code lastPlan}.
   *
   * @param step the present work in words, or an empty text after the end
   * @param nodes all nodes of the cluster map
   * @param left what may still hold deleted values. After ten failures, further replicas are left
   *     out
   * @param idRowsMillis the longest time for which request ids stay in rows, or -1 without any
   */
  public record Status(
      String node,
      String cluster,
      String step,
      long lastPlan,
      List<String> nodes,
      List<String> left,
      long idRowsMillis) {}

  /** The parts of a node that has started. */
  public record Node(
      NodeId id,
      NodeState state,
      MapChanges changes,
      RocksDbStore store,
      PartitionSettings settings) {}

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The longest wait for a snapshot to be written, or for readers of a database to end. */
  private static final Duration LONG_WORK = Duration.ofHours(1);

  private static final BackOff PAUSES = BackOff.of(Duration.ofMillis(2), Duration.ofSeconds(1));

  /** Each failure takes a minute, and all of 10,000 partitions may lack their majority. */
  private static final int MOST_FAILURES = 10;

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;
  private final Node node;
  private final NodeState state;
  private final List<String> left = new ArrayList<>();
  private final Map<ReplicaSpec, SnapshotInfo> saved = new LinkedHashMap<>();
  private ClusterMap map;
  private long idRowsMillis = -1;
  private volatile Status status;

  /** Makes a purge that has not begun. */
  public NodePurge(ActorSystem<?> system, Node node) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.node = node;
    this.state = node.state();
    this.map = state.map();
    this.status = new Status(node.id().value(), "", "beginning", 0, List.of(), List.of(), -1);
  }

  /** Gives the status, on any thread. */
  public Status status() {
    return status;
  }

  /**
   * Begins the purge, and returns at once.
   *
   * @param views removes the deleted rows from all views, and returns its obstacle or an empty text
   */
  public void begin(Duration grace, Callable<String> views) {
    var unused =
        CompletableFuture.runAsync(() -> run(grace, views), SnapshotLimits.get(system).blocking())
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    left.add("the purge was cut short: " + Stages.cause(failure));
                  }
                  show("");
                });
  }

  private void run(Duration grace, Callable<String> views) {
    if (!retry("reading the cluster map", PATIENCE, this::confirmQuietMap)) {
      return;
    }
    ClusterMap first = map;
    if (first.partitions().applications().containsKey(ApplicationPart.VIEWS)) {
      retry("waiting for the views", PATIENCE, views);
    }
    List<ReplicaSpec> replicas =
        first.partitions().all().stream()
            .flatMap(each -> each.specOn(node.id(), state.clusterId(), LogPosition.ZERO).stream())
            .toList();
    forEach("taking a snapshot", replicas, this::snapshot);
    show("waiting %d s for followers and readers".formatted(grace.toSeconds()));
    pause(grace);
    forEach("cutting the log", List.copyOf(saved.keySet()), this::purgeLog);
    retry("looking for other copies", PATIENCE, () -> otherCopies(first));
    var stateStore = StateStorePurges.get(system).beginner().get();
    if (stateStore != null) {
      // A snapshot that hangs never ends its reading.
      boolean hasAll = saved.size() == replicas.size();
      retry("compacting the state on disk", hasAll ? LONG_WORK : PATIENCE, stateStore.get()::get);
    }
    String path = StorageSettings.storePath(system.settings().config());
    var logs = NodeEnvironment.of(system).stores().cleanup(system, path).purge();
    retry("compacting the logs", LONG_WORK, logs::get);
    if (retry("reading the cluster map", PATIENCE, this::confirmQuietMap)
        && map.lastPlan() != first.lastPlan()) {
      left.add("a move, split, merge or removal has run during the purge");
    }
  }

  private String confirmQuietMap() {
    map = process.join(node.changes().latest(PATIENCE));
    return map.partitions().all().stream()
        .filter(MappedPartition::isBusy)
        .map(busy -> "a move, split, merge or removal of " + busy.id() + " is open")
        .findFirst()
        .orElse("");
  }

  private void forEach(String work, List<ReplicaSpec> all, Function<ReplicaSpec, String> step) {
    for (int i = 0; i < all.size() && left.size() < MOST_FAILURES; i++) {
      ReplicaSpec replica = all.get(i);
      String text = "%s of %s (%d of %d)".formatted(work, replica.partition(), i + 1, all.size());
      retry(text, PATIENCE, () -> step.apply(replica));
    }
  }

  private String snapshot(ReplicaSpec replica) {
    String obstacle = purgeLog(replica);
    if (!obstacle.isEmpty()) {
      return obstacle;
    }
    // Asked before the snapshot, which may hold ids that are dropped right after it.
    var running = Recordings.get(system).replicas().get(replica.persistenceId());
    if (running == null) {
      return "its state machine does not run";
    }
    idRowsMillis = Math.max(idRowsMillis, running.idRowsMillis().getAsLong());
    SnapshotResult result =
        process.join(
            SnapshotWatch.ask(
                system,
                node.settings(),
                replica.partition(),
                () -> ask(replica, LONG_WORK, TakeSnapshot::asItIs)));
    if (result instanceof SnapshotResult.NotTaken no) {
      return no.detail();
    }
    SnapshotResult.Stored stored =
        result instanceof SnapshotResult.Taken taken
            ? taken.snapshot()
            : ((SnapshotResult.NothingNew) result).snapshot();
    try {
      saved.put(replica, Snapshots.deleteOlder(system, node.settings(), replica, stored.name()));
      return "";
    } catch (IOException e) {
      return NodeDirectory.describe(e);
    }
  }

  /** Marks the log of a replica that has no snapshot of this purge yet, and otherwise cuts it. */
  private String purgeLog(ReplicaSpec replica) {
    NodeState.Replica running = state.replicas().get(replica.partition());
    return running == null || !running.id().equals(replica.self())
        ? "its replica does not run on this node"
        : process.join(
            ask(replica, PATIENCE, (ActorRef<String> to) -> new PurgeLog(saved.get(replica), to)));
  }

  private <A> CompletionStage<A> ask(
      ReplicaSpec replica, Duration within, Function<ActorRef<A>, RaftPartition.Command> message) {
    var actor = state.replica(replica.partition()).orElseThrow();
    return DirectAsk.<RaftPartition.Command, A>stage(actor, message::apply, within, system);
  }

  /** Names what no replica of the map owns. Most of it goes by itself after a while. */
  private String otherCopies(ClusterMap first) throws IOException {
    RocksDbStore store = node.store();
    List<String> found = new ArrayList<>();
    state.stored().stream()
        .filter(each -> HostingRules.hasLeft(first, each))
        .limit(MOST_FAILURES)
        .forEach(each -> found.add("a replica of p" + each.partition() + " that has left"));
    Path snapshots = process.path(node.settings().snapshots().directory());
    for (String earlier : state.earlierClusters()) {
      if (!store.journals(earlier + "|").isEmpty()
          || !SnapshotOwners.in(snapshots, earlier).isEmpty()) {
        found.add("the logs from before a recovery, which 'recover clean' deletes");
      }
    }
    if (store.mayLackItsEnd()) {
      found.add("an unreadable end of a log, " + store.directory().resolve("*.log.unreadable"));
    }
    NodeDirectory files = new NodeDirectory(store.directory());
    List<Path> folders =
        new ArrayList<>(List.of(files.restored().directory(), files.earlierRestored().directory()));
    folders.add(StagedFiles.below(snapshots, store.storeId().toString()).directory());
    if (StateStorePurges.get(system).beginner().get() == null) {
      folders.add(files.state());
    }
    for (Path folder : folders) {
      if (!NodeDirectory.entries(folder).isEmpty()) {
        found.add("the files in " + folder);
      }
    }
    return found.isEmpty() ? "" : "this node keeps " + String.join(", and ", found);
  }

  /**
   * Retries a step until it gives an empty text, and otherwise notes its obstacle as left. An
   * exception is final. An attempt that works for long uses up only a little of the patience.
   */
  private boolean retry(String work, Duration patience, Callable<String> attempt) {
    show(work);
    String obstacle;
    try {
      long waited = 0;
      for (BackOff next = PAUSES; ; next = next.doubled()) {
        long began = process.nanoTime();
        obstacle = attempt.call();
        if (obstacle.isEmpty() || waited >= patience.toNanos() || state.stopped().isDone()) {
          break;
        }
        show(next.isLongest() ? work + ": " + obstacle : work);
        pause(next.duration());
        waited += Math.min(process.nanoTime() - began, PATIENCE.toNanos() / 4);
      }
    } catch (Exception e) {
      Throwable cause = Stages.cause(e);
      obstacle =
          cause instanceof TimeoutException ? "there was no answer in time" : String.valueOf(cause);
    }
    if (!obstacle.isEmpty()) {
      left.add(work + ": " + obstacle);
    }
    return obstacle.isEmpty();
  }

  private void pause(Duration time) {
    process.join(CompletableFuture.anyOf(state.stopped(), process.timer(time.toNanos())));
  }

  private void show(String step) {
    List<String> nodes =
        map.nodes().stream()
            .filter(each -> each.standing() != NodeStanding.GONE)
            .map(each -> each.id().value())
            .toList();
    status =
        new Status(
            node.id().value(),
            state.clusterId(),
            step,
            map.lastPlan(),
            nodes,
            List.copyOf(left),
            idRowsMillis);
  }
}
