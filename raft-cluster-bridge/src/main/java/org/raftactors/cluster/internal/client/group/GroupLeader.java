package org.raftactors.cluster.internal.client.group;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.RaftPartition.Command;
import org.raftactors.Role;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Asks the replicas of a group for their leader, on behalf of a test. */
public final class GroupLeader {

  private static final Duration ONE_ANSWER = Duration.ofSeconds(1);

  private GroupLeader() {}

  /**
   * Returns the leader once a majority is connected, and runs in its term, except for failed
   * replicas. A former leader that is cut off must have stepped down, because the next leader waits
   * for its calls until then. It blocks for the answers, so each replica has then handled the
   * messages that it got before.
   */
  public static Optional<ReplicaId> find(ActorSystem<?> system, GroupDirectory group) {
    List<PartitionStatus> statuses = new ArrayList<>();
    for (ActorRef<Command> replica : group.majority()) {
      PartitionStatus status = describe(system, replica).orElse(null);
      if (status == null || (status.state() != State.RUNNING && status.state() != State.FAILED)) {
        return Optional.empty();
      } else if (status.state() == State.RUNNING) {
        statuses.add(status);
      }
    }
    for (ReplicaId cut : group.cut()) {
      var status = group.find(cut).flatMap(replica -> describe(system, replica));
      if (status.filter(it -> it.role() == Role.LEADER).isPresent()) {
        return Optional.empty();
      }
    }
    return statuses.stream()
        .filter(status -> status.role() == Role.LEADER && status.leaderPublished())
        .filter(leader -> statuses.stream().allMatch(other -> other.term() == leader.term()))
        .findFirst()
        .map(PartitionStatus::replica);
  }

  private static Optional<PartitionStatus> describe(
      ActorSystem<?> system, ActorRef<Command> replica) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    var answer =
        DirectAsk.<Command, PartitionStatus>stage(replica, Describe::new, ONE_ANSWER, system);
    var inRealTime = process.orTimeout(answer.toCompletableFuture(), ONE_ANSWER);
    return process.join(inRealTime.handle((it, none) -> Optional.ofNullable(it)));
  }
}
