package org.raftactors.testkit.simulation.check;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.ReadIndexRequest;

/**
 * Which heartbeats of each leader its followers have taken: a read counts only if a majority took
 * one that left after the read was asked. A follower's read also counts if its own request left
 * after it, and reached a leader of that term with which the follower is a majority. Moments are
 * numbers of inputs, so that no two are the same.
 */
public final class Confirmations {

  /** One leader's rounds in its latest term, and how far it got in those before. */
  private static final class Rounds {
    long term;

    /** A read that was confirmed then may have to wait for its state until a later term. */
    long confirmedBefore;

    /** Members that count now. */
    Configuration members;

    long[] left = new long[64];

    /** For each replica, when the latest heartbeat left that it took. */
    final long[] taken;

    Rounds(Configuration members, int replicas) {
      this.members = members;
      this.taken = new long[replicas];
    }

    void begin(long newTerm, long confirmed) {
      term = newTerm;
      confirmedBefore = Math.max(confirmedBefore, confirmed);
      Arrays.fill(left, 0);
      Arrays.fill(taken, 0);
    }
  }

  private record Question(ReplicaId follower, ReadIndexRequest request) {}

  private final Rounds[] rounds;

  /** When each request for a read index left first. */
  private final Map<Question, Long> questions =
      new TreeMap<>(
          Comparator.<Question>comparingLong(it -> it.request().readId())
              .thenComparingLong(it -> it.request().term())
              .thenComparingLong(it -> it.follower().value()));

  /** For each replica, when its latest request left that made a majority with a leader. */
  private final long[] paired;

  Confirmations(Configuration first, int replicas) {
    this.rounds = new Rounds[replicas];
    this.paired = new long[replicas];
    for (int i = 0; i < replicas; i++) {
      rounds[i] = new Rounds(first, replicas);
    }
  }

  /**
   * A replica goes by other members from now on. What was confirmed before stays so.
   *
   * @param replica the replica
   * @param members that count from now on
   * @param moment the number of the input that caused it
   */
  public void membersChange(ReplicaView replica, Configuration members, long moment) {
    Rounds own = rounds[replica.index()];
    own.confirmedBefore = Math.max(own.confirmedBefore, Math.min(moment, confirmed(replica.id())));
    own.members = members;
  }

  /**
   * A heartbeat leaves.
   *
   * @param leader the sender
   * @param heartbeat the message
   * @param moment the number of the input that caused it
   */
  public void leaves(ReplicaView leader, Heartbeat heartbeat, long moment) {
    Rounds own = rounds[leader.index()];
    if (own.term != heartbeat.term()) {
      own.begin(heartbeat.term(), Math.min(moment, confirmed(leader.id())));
    }
    int round = (int) heartbeat.round();
    if (round >= own.left.length) {
      own.left = Arrays.copyOf(own.left, Math.max(round + 1, 2 * own.left.length));
    }
    if (own.left[round] == 0) {
      own.left[round] = moment;
    }
  }

  /**
   * A replica has handled a heartbeat.
   *
   * @param follower the replica that handled it
   * @param leader the sender
   * @param heartbeat the message
   */
  public void taken(ReplicaView follower, ReplicaId leader, Heartbeat heartbeat) {
    Rounds of = rounds[(int) leader.value() - 1];
    boolean follows = follower.core().hardState().term() == heartbeat.term();
    if (follows && of.term == heartbeat.term()) {
      of.taken[follower.index()] =
          Math.max(of.taken[follower.index()], of.left[(int) heartbeat.round()]);
    }
  }

  /** Notes that a request for a read index leaves, because of the input with that number. */
  public void asks(ReplicaId follower, ReadIndexRequest request, long moment) {
    questions.putIfAbsent(new Question(follower, request), moment);
  }

  /** Notes that a request for a read index reaches a replica, which has yet to handle it. */
  public void asked(ReplicaView leader, ReplicaId follower, ReadIndexRequest request) {
    List<ReplicaId> pair = List.of(leader.id(), follower);
    if (leader.core().role() == Role.LEADER
        && leader.core().hardState().term() == request.term()
        && Majority.passes(rounds[leader.index()].members, pair::contains)) {
      int index = (int) follower.value() - 1;
      long left = questions.getOrDefault(new Question(follower, request), 0L);
      paired[index] = Math.max(paired[index], left);
    }
  }

  /**
   * A core says that a read may be served.
   *
   * @param replica the replica that may serve it
   * @param request the read
   */
  public void confirmed(ReplicaView replica, Request request) {
    long askedInTerm = request.askedInTerm();
    boolean own = askedInTerm > 0 && rounds[replica.index()].term == askedInTerm;
    if (own) {
      if (everConfirmed(replica.index()) > request.asked()) {
        return;
      }
    } else if (paired[replica.index()] > request.asked()) {
      return;
    } else {
      for (int leader = 0; leader < rounds.length; leader++) {
        if (everConfirmed(leader) > request.asked()) {
          return;
        }
      }
    }
    throw new Violation(
        Property.READ_CONFIRMED,
        request
            + " may be served by "
            + replica.id()
            + ", but no majority has taken a heartbeat that left after it was asked");
  }

  private long everConfirmed(int leader) {
    return Math.max(rounds[leader].confirmedBefore, confirmed(new ReplicaId(leader + 1L)));
  }

  /** When the latest heartbeat of a leader's present term left that a majority took. */
  private long confirmed(ReplicaId leader) {
    Rounds own = rounds[(int) leader.value() - 1];
    long[] taken = own.taken;
    return Majority.highest(
        own.members,
        voter -> voter.equals(leader) ? Long.MAX_VALUE : taken[(int) voter.value() - 1]);
  }
}
