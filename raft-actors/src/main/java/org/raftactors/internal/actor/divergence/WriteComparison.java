package org.raftactors.internal.actor.divergence;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.Difference;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.StateDiverged;
import org.raftactors.internal.actor.machine.WriteHistory;
import org.raftactors.internal.commands.snapshot.Outvoted;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.message.WriteDigests;
import org.raftactors.internal.core.message.WriteDigests.Kind;

/**
 * Compares what the commands have written at this replica and at the other members, and finds the
 * first entry that differs. Belongs to one incarnation. The {@code PartitionParent} stores a
 * verdict against this replica; nothing else is durable. After a restart, the {@link
 * StartComparison} finds a difference again.
 *
 * <p>The leader, or a replica that has just started, begins a <em>check</em> with its digest at an
 * index, and each member reports its digest at that index to all others. A replica that sees
 * another digest asks that member for samples of its history, and narrows the range until one entry
 * is left. Then it raises the alarm.
 *
 * <p>The leader's digest counts no more than any other. A replica stops only if a majority of the
 * voters agrees on another digest. Without such a majority nobody is known to be right, so all
 * replicas go on, but reject writes.
 */
final class WriteComparison {

  /** The surroundings of the comparison. */
  interface Shell {
    Configuration members();

    long term();

    void send(ReplicaId to, WriteDigests message);

    /** Has {@link #timeIsUp} called when the other members have had time to answer. */
    void startTimer();

    void alarm(String text);
  }

  /** What is known about another member. */
  private static final class Peer {
    long equalAt;
    @Nullable Difference difference;
    boolean searching;

    /** The last digest by which it has differed. */
    long digest;

    /** The index of that digest, or 0. */
    long digestAt;
  }

  private record Heard(ReplicaId from, WriteDigests message) {}

  /** The greatest number of reports that wait until this replica has applied their index. */
  private static final int MOST_WAITING = 64;

  private final ReplicaId self;
  private final Shell shell;
  private final WriteHistory.Budget budget;
  private final WriteHistory history;
  private final Map<ReplicaId, Peer> peers =
      new TreeMap<>(Comparator.comparingLong(ReplicaId::value));
  private final Deque<Heard> waiting = new ArrayDeque<>(0);
  private @Nullable DigestComparison votes;
  private long origin;
  private long lastCheck;

  /** The digests by which a majority has outvoted this replica; null while none has. */
  private @Nullable String outvoted;

  /** A member of that majority. */
  private @Nullable ReplicaId witness;

  WriteComparison(ReplicaId self, Shell shell, WriteHistory.Budget budget) {
    this.self = self;
    this.shell = shell;
    this.budget = budget;
    this.history = new WriteHistory(budget);
  }

  /** Takes the digests of entries that this replica has applied. */
  void applied(ShellMessage.Wrote wrote) {
    origin = wrote.origin();
    if (!history.add(wrote.index(), wrote.values())) { // a snapshot has replaced the state
      peers.clear();
      votes = null;
      witness = null;
    }
    for (int left = waiting.size(); left > 0; left--) {
      Heard early = waiting.remove();
      heard(early.from(), early.message());
    }
  }

  /** True if a member has not confirmed the digest after the last applied entry. */
  boolean isUnconfirmed() {
    return history.last() > confirmed();
  }

  boolean hasDigest() {
    return history.last() > 0;
  }

  /** True if a member has reported an index that this replica has not applied yet. */
  boolean hasEarlyReports() {
    return !waiting.isEmpty();
  }

  /** True if a voter differs, and has not been equal since this replica's start. */
  boolean isDisputed() {
    return disputants().findAny().isPresent();
  }

  /** True if so many voters differ from this replica that no majority can have its writes. */
  boolean lacksMajority() {
    return votes != null
        && !Quorum.reached(
            shell.members(),
            voter -> {
              Peer peer = peers.get(voter);
              return peer == null || peer.digestAt <= peer.equalAt;
            });
  }

  private Stream<Peer> disputants() {
    return shell.members().allVoters().stream()
        .map(peers::get)
        .filter(peer -> peer != null && peer.equalAt == 0 && peer.digestAt > 0);
  }

  /**
   * True if a majority of the voters may yet agree against the state with which this replica has
   * started. A voter that has not reported may have any digest.
   */
  boolean mayBeOutvoted() {
    return isMajorityPossible(peer -> peer.digestAt == 0)
        || disputants()
            .anyMatch(
                one ->
                    isMajorityPossible(
                        other -> other.digestAt != one.digestAt || other.digest == one.digest));
  }

  private boolean isMajorityPossible(Predicate<Peer> mayJoin) {
    return Quorum.reached(
        shell.members(),
        voter -> {
          Peer peer = peers.get(voter);
          return !voter.equals(self) && (peer == null || (peer.equalAt == 0 && mayJoin.test(peer)));
        });
  }

  /** Begins a check of the last applied entry. */
  void check() {
    if (history.last() > 0) {
      report(Kind.CHECK, history.last());
      dropConfirmed();
    }
  }

  private void report(Kind kind, long index) {
    if (budget.isTight()) {
      history.dropBefore(Math.min(lastCheck, index)); // members that are absent lose their share
    }
    lastCheck = index;
    WriteDigests own = digestAt(kind, index);
    others().forEach(member -> shell.send(member, own));
  }

  private WriteDigests digestAt(Kind kind, long index) {
    return new WriteDigests(shell.term(), kind, origin, index, index, List.of(history.at(index)));
  }

  private List<ReplicaId> others() {
    return shell.members().members().stream().filter(member -> !member.equals(self)).toList();
  }

  /**
   * Takes a message of another replica.
   *
   * @throws StateDiverged if a majority differs from this replica, and the search has ended
   */
  void heard(ReplicaId from, WriteDigests message) {
    if (!shell.members().members().contains(from)) {
      return;
    }
    switch (message.kind()) {
      case CHECK, REPORT -> reported(from, message);
      case ASK -> shell.send(from, history.samples(message, shell.term(), origin));
      default -> searched(from, message);
    }
  }

  private void reported(ReplicaId from, WriteDigests message) {
    long index = message.to();
    if (index > history.last()) {
      if (waiting.size() == MOST_WAITING) {
        waiting.remove();
      }
      waiting.add(new Heard(from, message));
    } else if (history.has(index)) {
      if (message.kind() == Kind.CHECK) {
        report(Kind.REPORT, index);
      }
      Peer peer = peers.computeIfAbsent(from, member -> new Peer());
      long value = message.values().get(0);
      if (message.origin() == origin && value != history.at(index)) {
        differs(from, peer, index, value);
      } else if (index > peer.equalAt) { // a digest of another origin shows no difference
        peer.equalAt = index;
        peer.difference = peer.searching ? peer.difference : null;
        dropConfirmed();
      }
    } else if (message.kind() == Kind.CHECK) { // The sender compares when it has caught up.
      shell.send(from, digestAt(Kind.REPORT, history.last()));
    }
  }

  private void differs(ReplicaId from, Peer peer, long index, long value) {
    DigestComparison comparison = votes == null ? new DigestComparison(self) : votes;
    votes = comparison;
    peer.digest = value;
    peer.digestAt = index;
    comparison.report(self, index, history.at(index), shell.members());
    if (comparison.report(from, index, value, shell.members())
        == DigestComparison.Verdict.SELF_DIFFERS) {
      outvoted = comparison.detail();
      witness = from;
    }
    if (peer.difference == null) {
      peer.difference = new Difference(peer.equalAt < index ? peer.equalAt : 0, index);
      peer.searching = true;
      shell.startTimer();
      ask(from, peer, peer.difference);
    }
    stopIfOutvoted();
  }

  private void ask(ReplicaId member, Peer peer, Difference known) {
    long from = history.notBefore(known.equalAt());
    if (known.isExact() || from >= known.differsAt()) {
      conclude(member, peer, known);
    } else {
      shell.send(member, message(Kind.ASK, from, known.differsAt()));
    }
  }

  private WriteDigests message(Kind kind, long from, long to) {
    return new WriteDigests(shell.term(), kind, origin, from, to, List.of());
  }

  private void searched(ReplicaId from, WriteDigests message) {
    Peer peer = peers.get(from);
    Difference before = peer == null ? null : peer.difference;
    if (message.kind() == Kind.FOUND && before == null && message.from() < message.to()) {
      peer = peers.computeIfAbsent(from, member -> new Peer()); // its report was lost or is late
      conclude(from, peer, new Difference(message.from(), message.to()));
    } else if (peer != null && before != null && peer.searching) {
      boolean isLast = message.kind() == Kind.FOUND;
      Difference after = isLast ? before.narrowed(message) : before.narrowed(message, history);
      peer.difference = after;
      if (isLast || after.equals(before)) {
        conclude(from, peer, after);
      } else {
        ask(from, peer, after);
      }
    }
    stopIfOutvoted();
  }

  private void conclude(ReplicaId member, Peer peer, Difference found) {
    peer.difference = found;
    peer.searching = false;
    shell.alarm(
        "has computed other writes than %s from the same entries. %s"
            .formatted(member, found.describe()));
  }

  /** Tells the majority what it has found, since it cannot answer their questions any more. */
  private void stopIfOutvoted() {
    Peer peer = witness == null ? null : peers.get(witness);
    Difference found = peer == null || peer.searching ? null : peer.difference;
    if (peer != null && found != null) {
      WriteDigests last = message(Kind.FOUND, found.equalAt(), found.differsAt());
      peers.forEach(
          (member, other) -> {
            if (other.difference != null && other.digest == peer.digest) {
              shell.send(member, last);
            }
          });
      throw new StateDiverged(
          "it has computed other writes than most replicas from the same entries (%s). %s"
              .formatted(outvoted, found.describe()),
          new Outvoted(true, found.equalAt(), found.differsAt()));
    }
  }

  /**
   * Ends the searches that have got no answer, with what they know.
   *
   * @param asleep true if the replica sleeps, and so must not keep a history
   * @throws StateDiverged if a majority differs from this replica
   */
  void timeIsUp(boolean asleep) {
    peers.forEach(
        (member, peer) -> {
          if (peer.searching && peer.difference != null) {
            conclude(member, peer, peer.difference);
          }
        });
    stopIfOutvoted();
    if (asleep) {
      history.dropBefore(history.last() - WriteHistory.FREE + 1);
    }
  }

  /** True if the history takes room of the node's budget. */
  boolean holdsHistory() {
    return history.has(history.last() - WriteHistory.FREE);
  }

  private void dropConfirmed() {
    history.dropBefore(confirmed());
  }

  /** Returns the index up to which all members are known to have written the same. */
  private long confirmed() {
    List<ReplicaId> others = others();
    // The verdict stands if its witness leaves, and the stop needs the search with that member.
    peers.keySet().removeIf(member -> !others.contains(member) && !member.equals(witness));
    long lowest = history.last();
    for (ReplicaId member : others) {
      Peer peer = peers.get(member);
      lowest = Math.min(lowest, peer == null ? 0 : peer.equalAt);
    }
    return lowest;
  }

  /** The incarnation ends. */
  void stop() {
    history.clear();
  }
}
