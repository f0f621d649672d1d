package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionSettings;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;

/** A replica may have promised its vote until the moment at which its parent was spawned. */
class LateStartTest {

  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaId OTHER = new ReplicaId(2);
  private static final ReplicaId LEADER = new ReplicaId(3);
  private static final SnapshotBase BASE =
      new SnapshotBase(
          LogPosition.ZERO, new Configuration(List.of(SELF, OTHER, LEADER), List.of()));
  private static final CoreSettings SETTINGS =
      PartitionSettings.of(
              ConfigFactory.parseString(
                      "raft-actors.partition { lease-reads = on, read-journal-plugin-id = any,"
                          + " snapshot-directory = any }")
                  .withFallback(ConfigFactory.load()))
          .core();
  private static final long PROMISE = SETTINGS.electionTimeoutMin();
  private static final long NOW = 10 * PROMISE;

  private final DurableState durable =
      DurableState.initial(BASE)
          .after(new Written(new HardState(1, LEADER), BASE, LogPosition.ZERO, List.of(), 0), 1);
  private final RaftCore core =
      Cores.started(SETTINGS, SELF, durable, RaftLog.empty(BASE), 0, new SplittableRandom(1), NOW);

  private boolean grantsPreVote(long now) {
    core.receive(OTHER, new PreVoteRequest(2, LogPosition.ZERO), now);
    List<Effect> effects = new ArrayList<>();
    core.takeEffects(effects::add);
    return effects.contains(new Effect.Send(OTHER, new PreVoteResponse(2, true)));
  }

  @Test
  void replica_votesAndCampaigns_whenItsLastPossiblePromiseEnds() {
    LateStart start = new LateStart(core, NOW - PROMISE + 1);

    assertThat(grantsPreVote(NOW)).isFalse();
    assertThat(start.campaign(NOW)).isFalse();
    assertThat(core.role()).isEqualTo(Role.FOLLOWER);

    assertThat(grantsPreVote(NOW + 1)).isTrue();
    assertThat(start.campaign(NOW + 1)).isTrue();
    assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);
  }

  @Test
  void replica_doesNotCampaign_whenItHasVotedForAnother() {
    LateStart start = new LateStart(core, 0);
    core.receive(OTHER, new VoteRequest(2, LogPosition.ZERO, false), NOW);

    assertThat(start.campaign(NOW)).isTrue();
    assertThat(core.role()).isEqualTo(Role.FOLLOWER);
  }
}
