package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;

/** Committed configurations of a partition, under the rules that its leader keeps. */
final class MemberLog {

  /** A configuration that is not joint. */
  record Members(long index, List<ReplicaId> voters, List<ReplicaId> learners, long lastReplica) {

    boolean has(ReplicaId replica) {
      return voters.contains(replica) || learners.contains(replica);
    }

    /** Tells the map of them. */
    SystemCommand.Settled settled(long version, PartitionId partition) {
      return new SystemCommand.Settled(version, partition, index, voters, learners, lastReplica);
    }
  }

  private final List<Members> configurations = new ArrayList<>();

  MemberLog(MappedPartition partition) {
    Genesis genesis = partition.genesis();
    configurations.add(
        new Members(0, genesis.voters(), genesis.learners(), partition.lastReplica()));
  }

  Members latest() {
    return configurations.get(configurations.size() - 1);
  }

  /** A configuration that may be told late: the last one, or up to two before it. */
  Members recent(int before) {
    return configurations.get(Math.max(0, configurations.size() - 1 - before));
  }

  /** Appends a configuration that changes something else than members. */
  void repeat() {
    Members last = latest();
    configurations.add(
        new Members(last.index() + 1, last.voters(), last.learners(), last.lastReplica()));
  }

  /** Refused if others were faster, or if a replica is to return. */
  void change(long expectedIndex, List<ReplicaId> voters, List<ReplicaId> learners) {
    Members latest = latest();
    List<ReplicaId> members = new ArrayList<>(voters);
    members.addAll(learners);
    long last = latest.lastReplica();
    for (ReplicaId member : members) {
      if (!latest.has(member) && member.value() <= latest.lastReplica()) {
        return;
      }
      last = Math.max(last, member.value());
    }
    boolean same = voters.equals(latest.voters()) && learners.equals(latest.learners());
    if (expectedIndex == latest.index() && !voters.isEmpty() && !same) {
      configurations.add(new Members(latest.index() + 2, voters, learners, last));
    }
  }
}
