package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.PendingWrite;

/** The answers that end an empty start of replica 1. {@code LostDisksTest} simulates the rest. */
class EmptyStartTest {
  private static final CoreSettings SETTINGS =
      PartitionSettings.of(
              ConfigFactory.parseString(
                      "raft-actors.partition { read-journal-plugin-id = any, snapshot-directory ="
                          + " any }")
                  .withFallback(ConfigFactory.load()))
          .core();

  private final SplittableRandom random = new SplittableRandom(1);

  /** The anchor in the question of the latest start. */
  private long question;

  private RaftCore start(int voters) {
    List<ReplicaId> ids = LongStream.rangeClosed(1, voters).mapToObj(ReplicaId::new).toList();
    SnapshotBase base = SnapshotBase.initial(Configuration.ofVoters(ids));
    RaftCore core =
        new RaftCore(
            SETTINGS, ids.get(0), DurableState.initial(base), RaftLog.empty(base), random, 0);
    core.doubts().distrustEmptyJournal(random);
    core.tick(0);
    for (RaftMessage message : sent(core)) {
      if (message instanceof AppendRequest append) {
        question = append.previous().index();
      }
    }
    return core;
  }

  private static List<RaftMessage> sent(RaftCore core) {
    List<RaftMessage> messages = new ArrayList<>();
    core.takeEffects(
        effect -> {
          if (effect instanceof Effect.Send send) {
            messages.add(send.message());
          }
        });
    return messages;
  }

  private void answer(RaftCore core, long from, long term, long lastIndex) {
    core.receive(
        new ReplicaId(from), new AppendRejected(term, question, LogPosition.ZERO, lastIndex), 0);
  }

  @Test
  void onlyVoter_foundsAtOnce() {
    assertThat(start(1).doubts().mayHaveForgotten()).isFalse();
  }

  @Test
  void founder_writesNothing_whileItWaitsForAllOthers() {
    RaftCore core = start(3);
    answer(core, 2, 0, 0);
    assertThat(core.doubts().unheardVoters()).containsExactly(new ReplicaId(3));
    assertThat(core.doubts().mayHaveForgotten()).isTrue();

    answer(core, 3, 0, 0);

    assertThat(core.doubts().mayHaveForgotten()).isFalse();
    assertThat(core.wantsWrite()).isFalse();
  }

  @Test
  void founder_votesInALaterTerm_afterAnElectionThatLeftNoEntry() {
    RaftCore core = start(3);
    answer(core, 2, 1, 0);
    answer(core, 3, 0, 0);

    assertThat(core.doubts().mayHaveForgotten()).isFalse();
    assertThat(core.hardState()).isEqualTo(new HardState(1_001, null));
  }

  @Test
  void replica_followsNobody_whileTwoOfThreeAreEmpty() {
    RaftCore core = start(3);
    answer(core, 2, 0, 0);
    answer(core, 3, 4, 7);

    core.receive(new ReplicaId(3), new Heartbeat(4, 7, 1), 0);

    assertThat(core.leader()).isNull();
    assertThat(core.hardState()).isEqualTo(HardState.INITIAL);
    assertThat(core.doubts().mayHaveForgotten()).isTrue();
  }

  @Test
  void answers_doNotCount_forALaterStart() {
    start(3);
    long earlier = question;
    RaftCore core = start(3);
    question = earlier;

    answer(core, 2, 0, 0);
    answer(core, 3, 0, 0);

    assertThat(core.doubts().unheardVoters()).hasSize(2);
  }

  @Test
  void replica_abstainsAndGivesNoAnswer_afterThreeOfFiveHaveAnswered() {
    RaftCore core = start(5);
    answer(core, 2, 4, 7);
    answer(core, 3, 5, 7);
    assertThat(core.wantsWrite()).isFalse();

    answer(core, 4, 4, 6);
    PendingWrite write = Objects.requireNonNull(core.nextWrite(0, 0));
    core.written(write.number(), 0);
    core.receive(new ReplicaId(5), new AppendRequest(0, new LogPosition(9, 0), List.of(), 0), 0);

    assertThat(write.event().hardState()).isEqualTo(new HardState(1_005, EmptyStart.NOBODY));
    assertThat(sent(core)).isEmpty();
  }
}
