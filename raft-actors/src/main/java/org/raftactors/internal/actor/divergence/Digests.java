package org.raftactors.internal.actor.divergence;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.StateDiverged;
import org.raftactors.internal.actor.shared.AlarmCounters;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.commands.snapshot.Outvoted;
import org.raftactors.internal.core.CoreStatus;
import org.raftactors.internal.core.message.StateDigest;
import org.raftactors.internal.support.monitoring.ThrottledLog;

/**
 * Tells the other replicas what this one has applied, hears the same of them, and stops it when
 * most of them have applied something else. Belongs to one incarnation.
 */
public final class Digests {

  private final ThrottledLog log;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final Peers peers;
  private final AlarmCounters alarms;
  private final DigestComparison comparison;

  public Digests(
      ReplicaBlueprint<?, ?, ?> blueprint, Peers peers, AlarmCounters alarms, ThrottledLog log) {
    this.log = log;
    this.blueprint = blueprint;
    this.peers = peers;
    this.alarms = alarms;
    this.comparison = new DigestComparison(blueprint.spec().self());
  }

  /**
   * This replica has applied so much.
   *
   * @throws StateDiverged if it is the odd one out
   */
  public void applied(ShellMessage.Digested own, CoreStatus status, long now) {
    StateDigest message = new StateDigest(status.hardState().term(), own.index(), own.digest());
    ReplicaId self = blueprint.spec().self();
    for (ReplicaId member : status.configuration().members()) {
      if (!member.equals(self)) {
        peers.send(member, message, now);
      }
    }
    heard(self, message, status);
  }

  /**
   * Somebody has applied so much.
   *
   * @throws StateDiverged if this replica is the odd one out
   */
  public void heard(ReplicaId from, StateDigest message, CoreStatus status) {
    switch (comparison.report(from, message.index(), message.digest(), status.configuration())) {
      case FINE -> {}
      case OTHER_DIFFERS -> {
        alarms.stateDiffers();
        log.error(
            "{}: replicas have applied different entries {}; whoever differs"
                + " from a majority stops",
            blueprint.label(),
            comparison.detail());
      }
      case SELF_DIFFERS -> {
        alarms.stateDiffers();
        throw new StateDiverged(
            blueprint.label()
                + " has applied something else than most replicas "
                + comparison.detail(),
            new Outvoted(false, 0, message.index()));
      }
      default -> throw new IllegalStateException("no such verdict");
    }
  }
}
