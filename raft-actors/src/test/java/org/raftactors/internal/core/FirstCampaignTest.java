package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionSettings;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;

class FirstCampaignTest {
  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaId OTHER = new ReplicaId(2);
  private static final SnapshotBase BASE = Birth.base(Configuration.ofVoters(List.of(SELF, OTHER)));
  private static final CoreSettings SETTINGS =
      PartitionSettings.of(
              ConfigFactory.parseString(
                      "raft-actors.partition { lease-reads = on, read-journal-plugin-id = any,"
                          + " snapshot-directory = any }")
                  .withFallback(ConfigFactory.load()))
          .core();

  private static RaftCore core(DurableState durable) {
    RaftCore core =
        new RaftCore(
            SETTINGS, SELF, durable, RaftLog.empty(durable.base()), new SplittableRandom(1), 0);
    core.machine().started(durable.base().position(), 1_000, 0);
    return core;
  }

  private static int sent(RaftCore core, RaftMessage message) {
    List<Effect> effects = new ArrayList<>();
    core.takeEffects(effects::add);
    return Collections.frequency(effects, new Effect.Send(OTHER, message));
  }

  @Test
  void candidate_repeatsItsPreVote_forOneElectionTimeout() {
    RaftCore core = core(DurableState.initial(BASE));
    FirstCampaign campaign = new FirstCampaign(core, 1, 0);
    long now = 0;
    while (!campaign.hurry(now)) {
      assertThat(sent(core, new PreVoteRequest(2, Birth.SEED))).isOne();
      assertThat(core.nextDeadline() - now).isEqualTo(20_000_000);
      now = core.nextDeadline();
      core.tick(now);
    }

    assertThat(now).isEqualTo(SETTINGS.electionTimeoutMin());
  }

  @Test
  void candidateOfAnEmptyPartition_asksAtOnce_unlessItHasSeenAnElection() {
    SnapshotBase empty = new SnapshotBase(LogPosition.ZERO, BASE.configuration());
    DurableState initial = DurableState.initial(empty);
    RaftCore fresh = core(initial);
    RaftCore restarted =
        core(
            initial.after(
                new Written(new HardState(1, OTHER), empty, LogPosition.ZERO, List.of(), 0), 1));

    assertThat(new FirstCampaign(fresh).hurry(0)).isFalse();
    assertThat(sent(fresh, new PreVoteRequest(1, LogPosition.ZERO))).isOne();
    assertThat(new FirstCampaign(restarted).hurry(0)).isTrue();
    assertThat(sent(restarted, new PreVoteRequest(2, LogPosition.ZERO))).isZero();
  }

  @Test
  void candidate_winsItsFirstTerm_whenItsVoteRequestWasLost() {
    RaftCore core = core(DurableState.initial(BASE));
    FirstCampaign campaign = new FirstCampaign(core, 1, 0);
    VoteRequest request = new VoteRequest(2, Birth.SEED, false);
    campaign.hurry(0);
    core.receive(OTHER, new PreVoteResponse(2, true), 0);
    long write = Objects.requireNonNull(core.nextWrite(0, 0)).number();

    long now = nextTick(core, campaign, 0);
    assertThat(sent(core, request)).as("before its own vote is durable").isZero();
    core.written(write, now);
    assertThat(sent(core, request)).isOne();
    now = nextTick(core, campaign, now);

    assertThat(now).isEqualTo(40_000_000);
    assertThat(sent(core, request)).isOne();
    core.receive(OTHER, new VoteResponse(2, true), now);
    assertThat(core.status().role()).isEqualTo(Role.LEADER);
    assertThat(campaign.hurry(now)).isTrue();
  }

  @Test
  void candidate_triesTheNextTerm_whenItsRetriesGetNoVote() {
    RaftCore core = core(DurableState.initial(BASE));
    FirstCampaign campaign = new FirstCampaign(core, 1, 0);
    campaign.hurry(0);
    core.receive(OTHER, new PreVoteResponse(2, true), 0);
    core.written(Objects.requireNonNull(core.nextWrite(0, 0)).number(), 0);

    long now = 0;
    while (now <= SETTINGS.electionTimeoutMin()) {
      now = nextTick(core, campaign, now);
    }

    assertThat(sent(core, new PreVoteRequest(3, Birth.SEED))).isOne();
  }

  private static long nextTick(RaftCore core, FirstCampaign campaign, long now) {
    campaign.hurry(now);
    long next = core.nextDeadline();
    core.tick(next);
    return next;
  }

  @Test
  void founder_keepsItsPossiblePromise_onceItsChildHasHadALeader() {
    RaftCore core =
        core(
            DurableState.initial(BASE)
                .after(new Written(new HardState(2, OTHER), BASE, Birth.SEED, List.of(), 1), 1));

    assertThat(new FirstCampaign(core, 1, 0).hurry(0)).isTrue();
    core.receive(OTHER, new PreVoteRequest(3, Birth.SEED), 0);
    assertThat(sent(core, new PreVoteResponse(2, false))).isOne();
  }
}
