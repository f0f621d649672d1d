package org.raftactors.testkit.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.RaftMessage;

/**
 * Losses of state that a leader cannot know of, since no answer from after the loss has reached it.
 * To make such replicas the only voters is the loss of all voters' state, which {@link LostFiles}
 * excludes. The partition need not serve after that. Only looks: no schedule depends on it.
 */
final class UnreportedLosses {

  /** The last loss of a replica: its answers since then, and the replicas that got one. */
  private record Loss(List<RaftMessage> answers, Set<ReplicaId> told) {}

  private final Map<ReplicaId, Loss> losses = new TreeMap<>();
  private final List<List<ReplicaId>> blindlyChosen = new ArrayList<>();

  void lost(ReplicaId replica) {
    losses.put(replica, new Loss(new ArrayList<>(), new TreeSet<>(Set.of(replica))));
  }

  void leaves(ReplicaId from, ReplicaId to, RaftMessage message) {
    Loss loss = message instanceof HeartbeatAck ? losses.get(from) : null;
    if (loss != null && !loss.told().contains(to)) {
      loss.answers().add(message);
    }
  }

  void arrives(ReplicaId from, ReplicaId to, RaftMessage message) {
    Loss loss = message instanceof HeartbeatAck ? losses.get(from) : null;
    if (loss != null && loss.answers().contains(message)) {
      loss.told().add(to);
    }
  }

  /** Notes the voters that a leader has just appended. */
  void chosen(ReplicaId leader, List<ReplicaId> voters) {
    if (voters.stream()
        .map(losses::get)
        .anyMatch(loss -> loss != null && !loss.told().contains(leader))) {
      blindlyChosen.add(voters);
    }
  }

  /** Tells whether the present voters were chosen that way, and none of them has its state. */
  boolean haveStopped(World world) {
    List<ReplicaId> voters = world.safety().committedMembers().voters();
    return blindlyChosen.contains(voters)
        && voters.stream().allMatch(voter -> Start.isMissing(world.node((int) voter.value() - 1)));
  }
}
