package org.raftactors.internal.core.sleep;

import java.util.function.Predicate;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Quorum;

/** The changes among nodes for which a {@link SleepWatch} has to wake its replica. */
public final class WakeRules {

  /** The state of a sleep, as seen from the sleeper's node. */
  public enum Verdict {
    /** The replica may sleep on. */
    SOUND,
    /** The process of a follower's leader is silent, or was replaced. */
    LEADER_GONE,
    /** A leader's majority is silent: it has to find out whether it still leads. */
    MAJORITY_GONE,
    /** A member that has not agreed is there, and may lack entries or a leader. */
    MEMBER_BACK
  }

  private WakeRules() {}

  /**
   * Judges a sleep.
   *
   * @param asleep its conditions
   * @param watch knows the other nodes; the sleeper itself is not absent
   * @param restarted true of a partner whose process is no longer the one that agreed
   * @return the reason to wake it, if any
   */
  public static Verdict judge(Asleep asleep, SleepWatch watch, Predicate<ReplicaId> restarted) {
    if (asleep.follows()) {
      ReplicaId leader = asleep.partners().get(0);
      boolean gone = watch.isAbsent(leader) || restarted.test(leader);
      return gone ? Verdict.LEADER_GONE : Verdict.SOUND;
    }
    if (asleep.leader() != null && !hasMajority(asleep.members(), watch)) {
      return Verdict.MAJORITY_GONE;
    }
    boolean back = !asleep.absent().stream().allMatch(watch::isAbsent);
    // Any other partner that was restarted has all entries, and calls when its replica starts.
    boolean downgraded = !asleep.partners().stream().allMatch(watch::knowsSleep);
    return back || downgraded ? Verdict.MEMBER_BACK : Verdict.SOUND;
  }

  /**
   * Tells whether the voters that are not absent could elect a leader.
   *
   * @param members of the partition
   * @param watch knows the other nodes
   * @return true if they are a quorum
   */
  public static boolean hasMajority(Configuration members, SleepWatch watch) {
    return Quorum.reached(members, voter -> !watch.isAbsent(voter));
  }
}
