package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Configurations of a partition as its leaders append, commit and lose them: voters change through
 * joint ones, and nothing is appended behind one that is not committed.
 */
public final class JointLog {

  /** A configuration and its place in the log. */
  record Stated(long index, Configuration members) {}

  /** The followers that the leader reports as lagging. */
  final Set<ReplicaId> lagging = new HashSet<>();

  String laggingState = "PROBE";
  long laggingIndex = -1;

  private final PartitionId partition;
  private final List<Stated> committed = new ArrayList<>();
  private final Set<ReplicaId> caughtUp = new HashSet<>();
  private Optional<Stated> appended = Optional.empty();
  private long lastIndex;

  public JointLog(MappedPartition partition) {
    this.partition = partition.id();
    Genesis genesis = partition.genesis();
    committed.add(new Stated(0, new Configuration(genesis.voters(), genesis.learners())));
  }

  public Configuration latest() {
    return committed.get(committed.size() - 1).members();
  }

  /** Configurations that may count from now on. */
  public List<Configuration> possible() {
    List<Configuration> all = new ArrayList<>(List.of(latest()));
    appended.ifPresent(stated -> all.add(stated.members()));
    return all;
  }

  /** The status of the leader, or of one that was deposed some configurations ago. */
  public PartitionStatus status(int ago) {
    return status(ago, PartitionStatus.Snapshots.UNKNOWN);
  }

  PartitionStatus status(int ago, PartitionStatus.Snapshots snapshots) {
    Stated known = committed.get(Math.max(0, committed.size() - 1 - ago));
    Configuration members = known.members();
    return new PartitionStatus(
        partition,
        members.voters().get(0),
        PartitionStatus.State.RUNNING,
        "",
        Role.LEADER,
        1,
        Optional.empty(),
        true,
        lastIndex,
        lastIndex,
        lastIndex,
        lastIndex,
        snapshots,
        members.voters(),
        members.learners(),
        true,
        lagging.stream()
            .map(each -> new PartitionStatus.Peer(each, laggingState, laggingIndex, 0))
            .toList(),
        known.index(),
        Optional.of(members.outgoing()).filter(outgoing -> !outgoing.isEmpty()),
        false,
        members.lastReplica(),
        false);
  }

  /** Asks the leader for other members; returns those who would be none any more. */
  public List<ReplicaId> change(MoveStep.Change request) {
    Configuration latest = latest();
    Configuration wanted = new Configuration(request.voters(), request.learners());
    boolean isLate = request.expectedIndex() != committed.get(committed.size() - 1).index();
    boolean returns =
        wanted.members().stream()
            .anyMatch(
                each -> !latest.members().contains(each) && each.value() <= latest.lastReplica());
    boolean lags =
        wanted.voters().stream()
            .anyMatch(each -> !latest.isVoter(each) && !caughtUp.contains(each));
    if (appended.isPresent() || latest.isJoint() || isLate || returns || lags) {
      return List.of();
    }
    append(
        wanted,
        latest.voters().equals(wanted.voters()) ? List.of() : latest.voters(),
        Math.max(latest.lastReplica(), wanted.lastReplica()));
    return latest.members().stream().filter(each -> !wanted.members().contains(each)).toList();
  }

  private void append(Configuration wanted, List<ReplicaId> outgoing, long lastReplica) {
    lastIndex += 2;
    appended =
        Optional.of(
            new Stated(
                lastIndex,
                new Configuration(
                    wanted.voters(), wanted.learners(), outgoing, lastReplica, wanted.fence())));
  }

  /** The leader crashes, and with it goes what only it had. */
  public void loseAppended() {
    appended = Optional.empty();
  }

  /** Commits what a quorum has, lets learners catch up, and ends a joint configuration. */
  public void work(Predicate<ReplicaId> lives) {
    latest().learners().stream()
        .filter(lives)
        .filter(each -> !lagging.contains(each))
        .forEach(caughtUp::add);
    Optional<Stated> next = appended;
    if (next.isPresent()) {
      Configuration members = next.get().members();
      if (hasMajority(members.voters(), lives)
          && (!members.isJoint() || hasMajority(members.outgoing(), lives))) {
        committed.add(next.get());
        appended = Optional.empty();
      }
    } else if (latest().isJoint()) {
      append(latest(), List.of(), latest().lastReplica());
    }
  }

  private static boolean hasMajority(List<ReplicaId> voters, Predicate<ReplicaId> lives) {
    return voters.stream().filter(lives).count() > voters.size() / 2;
  }
}
