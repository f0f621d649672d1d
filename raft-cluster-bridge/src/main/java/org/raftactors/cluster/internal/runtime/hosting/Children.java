package org.raftactors.cluster.internal.runtime.hosting;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.core.membership.Fence;

/**
 * The children of splits on this node, from the parent's entry until their replicas start. Parents
 * call it on their threads and {@link Hosting} on the node's; one lock decides whether a child is
 * founded from its seed or joins. Nothing is durable: after a crash each parent replays its split.
 */
final class Children {

  private final Supplier<ClusterMap> maps;
  private final Runnable changed;

  /** Replicas that had a journal when the node started. */
  private Set<StoredReplica> journals = Set.of();

  private final Set<StoredReplica> started = new HashSet<>();
  private final Map<StoredReplica, Birth> births = new HashMap<>();

  /** Applied generations, of the replicas that are past their first. */
  private final Map<StoredReplica, Long> generations = new HashMap<>();

  private final Map<PartitionId, CompletableFuture<Done>> unsettled = new HashMap<>();
  private boolean closed;

  /** The last argument is run when a child may have become able to start. */
  Children(Supplier<ClusterMap> maps, Runnable changed) {
    this.maps = maps;
    this.changed = changed;
  }

  /** To be called before the first replica starts. */
  synchronized void open(Set<StoredReplica> found) {
    journals = found;
  }

  synchronized boolean wantsSeed(PartitionId child, ReplicaId replica) {
    StoredReplica stored = StoredReplica.of(child, replica);
    return HostingRules.wantsSeed(maps.get(), child, replica, hasBegun(stored));
  }

  private boolean hasBegun(StoredReplica replica) {
    return journals.contains(replica) || started.contains(replica);
  }

  /** Keeps a birth until the map has its partition. A parent that restarts brings it twice. */
  void born(Birth birth) {
    StoredReplica child = StoredReplica.of(birth.spec().partition(), birth.spec().self());
    Birth spare;
    synchronized (this) {
      spare = closed || hasBegun(child) ? birth : births.put(child, birth);
    }
    if (spare != null) {
      spare.discard();
    }
    changed.run();
  }

  synchronized void passed(StoredReplica parent, long generation) {
    if (generation > generations.getOrDefault(parent, Fence.INITIAL.generation())) {
      generations.put(parent, generation);
      changed.run();
    }
  }

  /** Completes once the map has closed the split of a child. */
  synchronized CompletionStage<Done> settled(PartitionId child) {
    return maps.get().isSettled(child)
        ? CompletableFuture.completedStage(Done.getInstance())
        : unsettled.computeIfAbsent(child, any -> new CompletableFuture<>());
  }

  /** Tells whether a first replica of a child cannot start yet. */
  synchronized boolean mustWait(
      ClusterMap map, StoredReplica child, Genesis.Origin origin, boolean parentRuns) {
    ReplicaId id = new ReplicaId(child.replica());
    long applied = generations.getOrDefault(StoredReplica.of(origin.parent(), id), 0L);
    return !journals.contains(child)
        && !births.containsKey(child)
        && HostingRules.awaitsParent(map, origin, id, parentRuns, applied);
  }

  /** Notes the start of a child's replica. Returns its birth, if it founds the child. */
  synchronized Optional<Birth> start(StoredReplica child) {
    started.add(child);
    return Optional.ofNullable(births.remove(child));
  }

  /** Lets the parents of settled children take snapshots again. */
  synchronized void release(ClusterMap map) {
    List<PartitionId> settled = unsettled.keySet().stream().filter(map::isSettled).toList();
    settled.forEach(
        child -> Objects.requireNonNull(unsettled.remove(child)).complete(Done.getInstance()));
  }

  /** Discards the births of replicas that have left before they started, and names these. */
  synchronized List<StoredReplica> discardLeft(ClusterMap map) {
    List<StoredReplica> left =
        births.keySet().stream().filter(child -> HostingRules.hasLeft(map, child)).toList();
    left.forEach(child -> Objects.requireNonNull(births.remove(child)).discard());
    return left;
  }

  /** Forgets a replica whose data is deleted. */
  synchronized void forget(StoredReplica replica) {
    started.remove(replica);
    generations.remove(replica);
  }

  /** No replica starts any more. */
  synchronized void close() {
    closed = true;
    births.values().forEach(Birth::discard);
    births.clear();
  }
}
