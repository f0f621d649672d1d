package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.core.RaftCore;
import org.raftactors.core.Role;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.Payload;
import org.raftactors.core.log.RaftLog;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Fence;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.reshape.Birth;

/** The committed history of one partition, against which each step of its replicas is checked. */
final class LogChecks {

  /** The term of an entry, and the term in which it was committed. */
  private record Commit(long term, long inTerm) {}

  private final PartitionId partition;
  private final Timeline time;
  private final Consumer<Configuration> membersChanged;
  private final List<Commit> commits = new ArrayList<>(List.of(new Commit(0, 0)));
  private final List<Long> hashes = new ArrayList<>(List.of(0L));
  private final Map<Long, ReplicaId> leaders = new HashMap<>();
  private final Set<ReplicaId> begun = new HashSet<>();
  private Configuration members;
  private long acknowledgedIndex;
  private long acknowledgedAt;

  LogChecks(MappedPartition first, Timeline time, Consumer<Configuration> membersChanged) {
    this.partition = first.id();
    this.time = time;
    this.membersChanged = membersChanged;
    this.members = new Configuration(first.genesis().voters(), first.genesis().learners());
    first
        .genesis()
        .origin()
        .ifPresent(
            origin -> {
              members = members.withFence(new Fence(origin.generation(), false));
              commits.add(new Commit(Birth.SEED.term(), Birth.SEED.term()));
              hashes.add(0L);
            });
  }

  /** The last committed configuration. */
  Configuration members() {
    return members;
  }

  long acknowledgedIndex() {
    return acknowledgedIndex;
  }

  long acknowledgedAt() {
    return acknowledgedAt;
  }

  void startsEmpty(ReplicaId replica) {
    Promise.NO_EMPTY_START_UNDER_AN_OLD_ID.check(
        begun.add(replica), () -> partition + " " + replica + " had a journal before");
  }

  /** Notes that a crash has left nothing of a replica, which had promised nothing. */
  void vanished(ReplicaId replica) {
    begun.remove(replica);
  }

  void stepped(ReplicaId replica, RaftCore core, RaftLog log) {
    long term = core.hardState().term();
    if (core.role() == Role.LEADER) {
      leads(replica, term, log);
    }
    int known = (int) Math.min(core.commitIndex(), commits.size() - 1);
    Promise.COMMITTED_ENTRIES_STAY.check(
        holds(log, known),
        () -> partition + " " + replica + " has committed another entry " + known);
    for (long index = commits.size(); index <= core.commitIndex(); index++) {
      commits.add(new Commit(log.termAt(index), term));
      Configuration next = log.configurations().at(index);
      if (!next.equals(members)) {
        members = next;
        time.note(
            "%s commits at %d voters %s, learners %s, outgoing %s"
                .formatted(partition, index, next.voters(), next.learners(), next.outgoing()));
        membersChanged.accept(next);
      }
    }
  }

  private void leads(ReplicaId replica, long term, RaftLog log) {
    ReplicaId first = leaders.putIfAbsent(term, replica);
    Promise.ONE_LEADER_PER_TERM.check(
        first == null || first.equals(replica),
        () -> "%s and %s lead term %d of %s".formatted(first, replica, term, partition));
    if (first == null) {
      time.note(partition + " " + replica + " leads term " + term);
      Promise.LEADER_COMPLETENESS.check(
          IntStream.range(0, commits.size())
              .allMatch(index -> commits.get(index).inTerm() > term || holds(log, index)),
          () -> partition + " " + replica + " leads without a committed entry");
    }
  }

  private boolean holds(RaftLog log, int index) {
    return index < log.base().position().index()
        || (index <= log.lastIndex() && log.termAt(index) == commits.get(index).term());
  }

  /**
   * Compares states: one that has reached an index holds every write acknowledged up to there.
   *
   * @return true if no replica has come so far before
   */
  boolean applied(long index, long hash) {
    boolean isFirst = index == hashes.size();
    if (isFirst) {
      hashes.add(hash);
    }
    Promise promise =
        index <= acknowledgedIndex
            ? Promise.ACKNOWLEDGED_WRITES_STAY
            : Promise.STATE_MACHINE_SAFETY;
    promise.check(
        index < hashes.size() && hashes.get((int) index) == hash,
        () -> "states of " + partition + " differ at " + index);
    return isFirst;
  }

  void acknowledged(Payload proposed, LogEntry entry) {
    Promise.ACKNOWLEDGED_WRITES_STAY.check(
        entry.index() < commits.size()
            && Arrays.equals(proposed.toArray(), entry.payload().toArray()),
        () -> partition + " acknowledges a write that is not committed at " + entry.position());
    acknowledgedIndex = Math.max(acknowledgedIndex, entry.index());
    acknowledgedAt = time.now();
  }
}
