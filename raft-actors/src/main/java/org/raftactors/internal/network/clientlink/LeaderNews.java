package org.raftactors.internal.network.clientlink;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;

/**
 * Tells the waiting requests of an actor system when a replica in that system learns of a leader.
 * The news only saves time, so a request that misses it finds the leader by its retries.
 * Thread-safe.
 */
public final class LeaderNews {

  /**
   * A leader that has begun to serve.
   *
   * @param witness the replica that has learned of it
   * @param actor the stable reference of the witness. Replicas that run as plain actors may have
   *     any partition id
   */
  public record Elected(
      ReplicaId leader, long term, ReplicaId witness, ActorRef<RaftPartition.Command> actor) {}

  /** Each set is used only within the map's atomic operations. */
  private final Map<PartitionId, Set<Consumer<Elected>>> listeners = new ConcurrentHashMap<>();

  /** Adds a listener, which runs on the thread of a replica and must not block. */
  public void listen(PartitionId partition, Consumer<Elected> listener) {
    listeners.compute(
        partition,
        (id, known) -> {
          Set<Consumer<Elected>> all = known == null ? new LinkedHashSet<>(2) : known;
          all.add(listener);
          return all;
        });
  }

  public void forget(PartitionId partition, Consumer<Elected> listener) {
    listeners.computeIfPresent(
        partition, (id, all) -> all.remove(listener) && all.isEmpty() ? null : all);
  }

  public void publish(PartitionId partition, Elected news) {
    List<Consumer<Elected>> told = new ArrayList<>();
    listeners.computeIfPresent(
        partition,
        (id, all) -> {
          told.addAll(all);
          return all;
        });
    told.forEach(listener -> listener.accept(news));
  }
}
