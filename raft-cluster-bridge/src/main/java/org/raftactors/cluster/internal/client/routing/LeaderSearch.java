package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.support.requests.WakeUp;

/**
 * Asks the replicas of a partition who leads, on behalf of a pipeline. Thread-safe.
 *
 * @param found gets each leader whose term has begun to serve, with the status that names it; must
 *     be quick
 */
public record LeaderSearch(
    ClientEnvironment environment,
    PartitionId partition,
    BiConsumer<ReplicaId, PartitionStatus> found) {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  public void askAll() {
    MappedPartition present = environment.routes().map().partition(partition);
    if (present != null) {
      present.replicas().forEach(replica -> ask(replica.id()));
    }
  }

  public void ask(ReplicaId replica) {
    environment
        .routes()
        .forRequests(partition, replica)
        .ifPresent(
            ref ->
                DirectAsk.<RaftPartition.Command, PartitionStatus>ask(
                    ref,
                    ref::tell,
                    Describe::new,
                    TIMEOUT,
                    environment,
                    this::described,
                    () -> {}));
  }

  private void described(PartitionStatus status) {
    if (status.asleep()) { // it would never notice that its leader hangs
      environment
          .routes()
          .forRequests(status.partition(), status.replica())
          .ifPresent(replica -> replica.tell(new WakeUp(WakeCause.REQUEST)));
    }
    if (status.leaderPublished()) {
      status.leader().ifPresent(leader -> found.accept(leader, status));
    }
  }
}
