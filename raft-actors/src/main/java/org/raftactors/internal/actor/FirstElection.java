package org.raftactors.internal.actor;

import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.core.FirstCampaign;
import org.raftactors.internal.core.LateStart;
import org.raftactors.internal.core.RaftCore;

/**
 * The replica's half of a deferred start: campaigns at once if its {@link StartGate} says so, and
 * tells that how far it is. The child of a split campaigns at once where its parent leads, and an
 * empty partition where its node says so. Belongs to the first incarnation; nothing is durable.
 */
final class FirstElection {

  private final RaftCore core;
  private final ActorRef<RaftPartition.Command> parent;

  /** Null if the start was not deferred, or is over. */
  private @Nullable LateStart start;

  private StartGate.Stage told = StartGate.Stage.READING;
  private boolean wanted;

  /** Null unless this is the candidate of a partition that has had no election. */
  private @Nullable FirstCampaign newborn;

  FirstElection(Incarnation<?, ?, ?> incarnation, RaftCore core) {
    this.core = core;
    this.parent = incarnation.parent();
    OptionalLong since = incarnation.deferredSince();
    this.start = since.isPresent() ? new LateStart(core, since.getAsLong()) : null;
    Birth birth = incarnation.blueprint().birth().orElse(null);
    if (birth != null) {
      long now = incarnation.blueprint().environment().clock().nanos();
      FirstCampaign campaign = new FirstCampaign(core, birth.seed().position().term(), now);
      this.newborn = birth.campaigns() ? campaign : null;
    } else if (start == null && incarnation.blueprint().node().campaignsFirst()) {
      this.newborn = new FirstCampaign(core);
    }
  }

  /** Makes this replica the one that does not wait for an election timeout. */
  void hurry() {
    wanted = true;
  }

  /** Called after each input of the core, before its effects are executed. */
  void stepEnded(long now) {
    if (newborn != null && newborn.hurry(now)) {
      newborn = null;
    }
    if (start == null) {
      return;
    }
    wanted = wanted && !start.campaign(now);
    StartGate.Stage stage = stage(now);
    if (stage.compareTo(told) > 0) {
      told = stage;
      parent.tell(stage);
    }
    if (stage == StartGate.Stage.OVER) {
      start = null;
    }
  }

  private StartGate.Stage stage(long now) {
    return switch (core.machine().condition(now)) {
      case STARTING, INSTALLING -> StartGate.Stage.VOTING;
      case MISSING, BLOCKED, STALLED -> StartGate.Stage.OVER;
      case SERVING -> {
        if (core.leader() == null) {
          yield StartGate.Stage.VOTING;
        }
        yield core.status().caughtUp() ? StartGate.Stage.OVER : StartGate.Stage.LED;
      }
    };
  }
}
