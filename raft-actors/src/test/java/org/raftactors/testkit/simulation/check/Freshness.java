package org.raftactors.testkit.simulation.check;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Freshness that one incarnation of a replica can prove, on its own clock.
 *
 * <p>A follower is as fresh as the last message whose commit index it has applied, if that index is
 * of its leader's own term. A leader is as fresh as the last heartbeat that a majority answered,
 * counted from when it left, but not fresher than its first commit that is not applied yet. The
 * time at which an answer was read proves nothing: the answer may have waited for long.
 */
public final class Freshness {

  private static final int HEARD_MAX = 64;

  private record Heard(long commit, long term, long at) {}

  private record Advance(long commit, long at) {}

  private final ReplicaId self;
  private Configuration configuration;
  private final Committed committed;
  private final ArrayDeque<Heard> heard = new ArrayDeque<>();

  /** When each member answered this replica as the leader of a term. */
  private final long[] answered;

  /** When the rounds of the present leadership left. */
  private long[] left = new long[64];

  /** When the last heartbeat left that each member answered. */
  private final long[] confirmed;

  /** Commits of the present leadership that are not applied yet. */
  private final ArrayDeque<Advance> unapplied = new ArrayDeque<>();

  private long leads;

  /** Last confirmation and contact while other members counted. */
  private long confirmedBefore = -1;

  private long contactBefore = -1;

  /** As of what a leader said. */
  private long heardFreshAt = -1;

  /** As of what followers answered. */
  private long ledFreshAt = -1;

  Freshness(ReplicaId self, Configuration configuration, int replicas, Committed committed) {
    this.self = self;
    this.configuration = configuration;
    this.committed = committed;
    this.answered = new long[replicas];
    this.confirmed = new long[answered.length];
  }

  /**
   * Other members count from now on. New ones have a while to answer.
   *
   * @param members that count
   * @param now of the own clock
   */
  public void membersChange(Configuration members, long now) {
    confirmedBefore = Math.max(confirmedBefore, Math.min(now, majority(confirmed)));
    contactBefore = now;
    configuration = members;
  }

  /**
   * The leader of the present term was heard.
   *
   * @param commit commit index that it names
   * @param term its term
   * @param machine up to where all is applied here
   * @param now of the own clock
   */
  public void heard(long commit, long term, long machine, long now) {
    Heard last = heard.peekLast();
    if (last != null && last.commit() == commit && last.term() == term) {
      heard.removeLast();
    }
    heard.add(new Heard(commit, term, now));
    if (heard.size() > HEARD_MAX) {
      notice(machine);
    }
  }

  /**
   * A follower has answered, and this replica leads.
   *
   * @param follower the follower that answered
   * @param term which is led
   * @param machine up to where all is applied here
   * @param now of the own clock
   */
  public void answered(ReplicaId follower, long term, long machine, long now) {
    leads(term, machine, now);
    answered[(int) follower.value() - 1] = now;
  }

  /**
   * This replica leads, and a heartbeat leaves.
   *
   * @param round of the heartbeat
   * @param term which is led
   * @param machine up to where all is applied here
   * @param now of the own clock
   */
  public void leaves(long round, long term, long machine, long now) {
    leads(term, machine, now);
    if (round >= left.length) {
      left = Arrays.copyOf(left, Math.max((int) round + 1, 2 * left.length));
    }
    left[(int) round] = left[(int) round] == 0 ? now : left[(int) round];
  }

  /**
   * A follower has answered a heartbeat, and this replica leads.
   *
   * @param follower the follower that answered
   * @param round which it answered
   */
  public void confirmed(ReplicaId follower, long round) {
    int voter = (int) follower.value() - 1;
    confirmed[voter] = Math.max(confirmed[voter], left[(int) round]);
  }

  /**
   * This replica leads, and its commit index has moved.
   *
   * @param commit the index
   * @param term which is led
   * @param machine up to where all is applied here
   * @param now of the own clock
   */
  public void committed(long commit, long term, long machine, long now) {
    leads(term, machine, now);
    unapplied.add(new Advance(commit, now));
    forgetApplied(machine);
  }

  /**
   * This replica leads. Nobody led a later term when it began to: a majority has accepted an entry
   * of its own since.
   *
   * @param term which is led
   * @param machine up to where all is applied here
   * @param now of the own clock
   */
  public void leads(long term, long machine, long now) {
    if (leads != term) {
      noticeAnswers(machine);
      leads = term;
      Arrays.fill(answered, -1);
      Arrays.fill(left, 0);
      Arrays.fill(confirmed, now);
      confirmedBefore = -1;
      unapplied.clear();
    }
  }

  private void forgetApplied(long machine) {
    while (!unapplied.isEmpty() && unapplied.getFirst().commit() <= machine) {
      unapplied.removeFirst();
    }
  }

  /**
   * Updates the leader's freshness from the answered heartbeats, once it has applied an entry of
   * its own term. The followers that answered knew of nothing newer than what it had committed by
   * then.
   */
  private void noticeAnswers(long machine) {
    if (leads > 0 && committed.termAt(machine) >= leads) {
      forgetApplied(machine);
      long complete = unapplied.isEmpty() ? Long.MAX_VALUE : unapplied.getFirst().at();
      long known = Math.min(Math.max(confirmedBefore, majority(confirmed)), complete);
      ledFreshAt = Math.max(ledFreshAt, known == Long.MAX_VALUE ? -1 : known);
    }
  }

  private void notice(long machine) {
    heard.removeIf(
        one -> {
          boolean applied = one.commit() <= machine;
          if (applied && committed.termAt(one.commit()) == one.term()) {
            heardFreshAt = Math.max(heardFreshAt, one.at());
          }
          return applied;
        });
  }

  /**
   * A stale read was accepted. Whoever follows counts from when it handled its leader's word, as is
   * documented; whoever has led answers for the truth.
   *
   * @param replica the replica that serves it
   * @param request the read
   * @param bound maximum age of the state in nanoseconds
   * @param machine up to where all is applied here
   * @param now of the own clock
   * @param committed highest index that was committed anywhere before the time that the bound
   *     allows
   */
  public void check(
      ReplicaView replica, Request request, long bound, long machine, long now, long committed) {
    notice(machine);
    noticeAnswers(machine);
    boolean alone = configuration.allVoters().equals(List.of(self)) && unapplied.isEmpty();
    if (alone && replica.core().role() == Role.LEADER) {
      ledFreshAt = now;
    }
    if (heardFreshAt >= 0 && now - heardFreshAt <= bound) {
      return;
    }
    if (machine < committed) {
      throw new Violation(
          Property.STALENESS,
          request
              + " may be served by "
              + replica.id()
              + " at "
              + machine
              + ", but "
              + committed
              + " was committed more than "
              + bound
              + " ns ago");
    }
    long freshAt = Math.max(heardFreshAt, ledFreshAt);
    if (freshAt < 0 || now - freshAt > bound) {
      throw new Violation(
          Property.STALENESS,
          request
              + " may be served by "
              + replica.id()
              + " at "
              + machine
              + " as of the last "
              + bound
              + " ns, but "
              + (freshAt < 0
                  ? "it has never had all that its leader had committed"
                  : "it last had all that its leader had committed "
                      + (now - freshAt)
                      + " ns ago"));
    }
  }

  /**
   * When a majority was last in contact with this replica as a leader.
   *
   * @return on its own clock, -1 if never, {@link Long#MAX_VALUE} if it is a majority alone
   */
  public long contact() {
    return Math.max(contactBefore, majority(answered));
  }

  private long majority(long[] times) {
    return Majority.highest(
        configuration,
        voter -> voter.equals(self) ? Long.MAX_VALUE : times[(int) voter.value() - 1]);
  }
}
