package org.raftactors;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;

/**
 * The identity of a replica, and the initial members of its partition.
 *
 * @param clusterId names the cluster; replicas of different clusters never talk to each other
 * @param partition the partition
 * @param self this replica
 * @param initialVoters the first configuration of the partition, the same for all its replicas;
 *     used only as long as the log has no other
 * @param beginning position that the log of a new partition stands on: zero; or, if the partition
 *     begins with a state from a backup, the position of that, which must be in the snapshot store
 *     of each replica before its first start. The same for all replicas and at each start
 * @param initialLearners learners of the first configuration
 * @param founding true of a replica in the first configuration; false of one that becomes a member
 *     later, see {@link #joining()}
 */
public record ReplicaSpec(
    String clusterId,
    PartitionId partition,
    ReplicaId self,
    List<ReplicaId> initialVoters,
    LogPosition beginning,
    List<ReplicaId> initialLearners,
    boolean founding) {

  /**
   * Of a partition that begins with voters only.
   *
   * @param clusterId not empty and without a bar
   * @param partition the partition
   * @param self this replica
   * @param initialVoters the first configuration of the partition
   * @param beginning position that its log stands on
   */
  @InternalApi
  public ReplicaSpec(
      String clusterId,
      PartitionId partition,
      ReplicaId self,
      List<ReplicaId> initialVoters,
      LogPosition beginning) {
    this(clusterId, partition, self, initialVoters, beginning, List.of(), true);
  }

  /**
   * Of a partition that begins with nothing.
   *
   * @param clusterId not empty and without a bar
   * @param partition the partition
   * @param self this replica
   * @param initialVoters the first configuration of the partition
   */
  public ReplicaSpec(
      String clusterId, PartitionId partition, ReplicaId self, List<ReplicaId> initialVoters) {
    this(clusterId, partition, self, initialVoters, LogPosition.ZERO);
  }

  /**
   * Copies the members, and refuses a replica that is to join what it has founded.
   *
   * @param clusterId not empty and without a bar
   * @param partition the partition
   * @param self this replica
   * @param initialVoters the first configuration of the partition
   * @param beginning position that its log stands on
   * @param initialLearners learners of the first configuration
   * @param founding true of a replica in the first configuration
   */
  public ReplicaSpec {
    if (clusterId.isEmpty() || clusterId.indexOf('|') >= 0) {
      throw new IllegalArgumentException(
          "cluster id '" + clusterId + "' must not be empty and must not contain '|'");
    }
    initialVoters = List.copyOf(initialVoters);
    initialLearners = List.copyOf(initialLearners);
    if (!founding && (initialVoters.contains(self) || initialLearners.contains(self))) {
      throw new IllegalArgumentException(
          "replica " + self + " is in the first configuration: it cannot join later");
    }
  }

  /**
   * The same for a replica that {@link ChangeMembers} makes a member. It begins with nothing, and
   * takes no part in elections before the leader has sent it the log or a snapshot. Its id must be
   * above all that the partition has ever had. It stays one that has joined, also at later starts.
   *
   * @return identity of a replica that joins
   * @throws IllegalArgumentException if it is in the first configuration
   */
  public ReplicaSpec joining() {
    return new ReplicaSpec(
        clusterId, partition, self, initialVoters, beginning, initialLearners, false);
  }

  /**
   * Names a replica of a partition that a split has made, at each of its starts. It knows no
   * voters, so it cannot campaign before it has the state: from its node, or from a leader.
   *
   * @param clusterId not empty and without a bar
   * @param partition the new partition
   * @param self this replica
   * @return identity of a replica that begins with nothing
   */
  public static ReplicaSpec ofChild(String clusterId, PartitionId partition, ReplicaId self) {
    return new ReplicaSpec(clusterId, partition, self, List.of()).joining();
  }

  /**
   * The persistence id of the replica: its place in the journal.
   *
   * @return cluster id, partition and replica, joined by bars
   */
  public String persistenceId() {
    return clusterId + "|" + partition.value() + "|" + self.value();
  }
}
