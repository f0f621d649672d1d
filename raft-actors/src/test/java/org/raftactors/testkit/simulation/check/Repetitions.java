package org.raftactors.testkit.simulation.check;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.message.AppendRequest;

/**
 * Checks that a leader repeats an append only after the follower has answered, or after a heartbeat
 * interval. Otherwise each round of reads would repeat entries that a follower with a slow disk has
 * not written yet.
 */
public final class Repetitions {

  /** Last append to a follower. */
  private static final class Sent {
    long term;
    long lastIndex = -1;
    long at;
  }

  private final CoreSettings settings;
  private final Sent[] sent;

  /**
   * Of one incarnation, which has sent nothing.
   *
   * @param settings of its core
   * @param members number of members
   */
  public Repetitions(CoreSettings settings, int members) {
    this.settings = settings;
    this.sent = new Sent[members];
    for (int i = 0; i < members; i++) {
      sent[i] = new Sent();
    }
  }

  private Sent to(ReplicaId follower) {
    return sent[(int) follower.value() - 1];
  }

  /**
   * The follower has answered an append, or a snapshot for it has ended: the leader may begin anew.
   *
   * @param follower the follower that answered
   */
  public void answered(ReplicaId follower) {
    to(follower).lastIndex = -1;
  }

  /**
   * An append leaves.
   *
   * @param replica the sender
   * @param follower the receiver
   * @param append the message
   * @param now of the sender's clock
   */
  public void check(ReplicaView replica, ReplicaId follower, AppendRequest append, long now) {
    Sent before = to(follower);
    boolean isNew = append.term() != before.term || append.lastIndex() > before.lastIndex;
    if (!isNew && now - before.at < settings.heartbeatInterval()) {
      throw new Violation(
          Property.LIVENESS,
          replica.id()
              + " sends "
              + follower
              + " an append up to "
              + append.lastIndex()
              + " again after "
              + (now - before.at)
              + " ns, without an answer in between");
    }
    before.term = append.term();
    before.lastIndex = isNew ? append.lastIndex() : before.lastIndex;
    before.at = now;
  }
}
