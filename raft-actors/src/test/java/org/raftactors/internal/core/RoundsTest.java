package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.PendingWrite;

/** A leader whose state machine answers its rounds when the test says so. */
class RoundsTest {

  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaId OTHER = new ReplicaId(2);
  private static final SnapshotBase BASE =
      SnapshotBase.initial(Configuration.ofVoters(List.of(SELF, OTHER)));
  private static final CoreSettings SETTINGS =
      PartitionSettings.of(
              ConfigFactory.parseString(
                      "raft-actors.partition { read-journal-plugin-id = none, snapshot-directory ="
                          + " unused }")
                  .withFallback(ConfigFactory.defaultReference()))
          .core();

  private final RaftLog log = RaftLog.empty(BASE);
  private final RaftCore core =
      Cores.started(SETTINGS, SELF, DurableState.initial(BASE), log, 0, new SplittableRandom(1), 0);
  private final List<Round> rounds = new ArrayList<>();
  private final List<Refusal> refusals = new ArrayList<>();
  private long now;

  @BeforeEach
  void leadAndBeginARound() {
    core.proposals().evaluate(true, now);
    now = core.nextDeadline();
    core.tick(now, 0);
    receive(new PreVoteResponse(1, true));
    receive(new VoteResponse(1, true));
    propose("a");
    propose("b");
    assertThat(rounds).as("rounds before the term's first entry is committed").isEmpty();
    commit();
    assertThat(rounds).hasSize(1);
  }

  private void propose(String waiter) {
    core.propose(new Proposal(Payload.of(new byte[100_000]), waiter), now);
    settle();
  }

  private void promise(String waiter) {
    core.propose(Proposal.promised(Payload.of(new byte[1]), waiter, 0), now);
    settle();
  }

  private void receive(RaftMessage message) {
    core.receive(OTHER, message, now);
    settle();
  }

  private void commit() {
    receive(new AppendAccepted(1, log.lastIndex()));
  }

  private void answer(int round, int records) {
    core.proposals()
        .evaluated(rounds.get(round), Collections.nCopies(records, Payload.of(new byte[1])), now);
    settle();
  }

  private void settle() {
    for (PendingWrite write = core.nextWrite(now, 0);
        write != null;
        write = core.nextWrite(now, 0)) {
      core.written(write.number(), now);
    }
    core.takeEffects(
        effect -> {
          if (effect instanceof Effect.Evaluate evaluate) {
            rounds.add(evaluate.round());
          } else if (effect instanceof Effect.RejectProposal no) {
            refusals.add(no.refusal());
          }
        });
  }

  @Test
  void nextRound_takesTheRest_afterTheAnsweredPrefixIsCommitted() {
    now += 50_000_000;
    propose("c");
    answer(0, 1);
    assertThat(rounds).hasSize(1);
    assertThat(log.slice(2, 2, 1 << 20).get(0).timestampMillis())
        .isEqualTo(rounds.get(0).entries().get(0).timestampMillis());

    commit();

    assertThat(rounds.get(1).waiters()).containsExactly("b", "c");
    assertThat(rounds.get(1).entries()).extracting(LogEntry::index).containsExactly(3L, 4L);
  }

  @Test
  void proposal_isRefused_ifItsEndPassesBeforeItsVoidRoundIsRepeated() {
    long until = rounds.get(0).entries().get(0).timestampMillis() + 100;
    core.propose(
        new Proposal(Payload.of(new byte[1]), "c", EntryKind.HOSTED, 0, 0, until, false), now);
    propose("d");
    answer(0, 2);
    commit();
    assertThat(rounds.get(1).waiters()).containsExactly("c", "d");

    core.changeMembers(0, new Configuration(List.of(SELF, OTHER), List.of(new ReplicaId(3))), now);
    now += 200_000_000;
    propose("e");
    commit();

    assertThat(refusals).containsExactly(Refusal.EXPIRED);
    assertThat(rounds.get(2).waiters()).containsExactly(null, "e");
    assertThat(rounds.get(2).admittedAt()).containsExactly(now - 200_000_000, now);
  }

  @Test
  void proposals_areRefusedAndTakeNoRoom_ifTheirIdsWouldNotLastUntilTheirEnds() {
    answer(0, 2);
    commit();
    long from = rounds.get(0).entries().get(0).timestampMillis() + 60_000;
    Payload large = Payload.of(new byte[100_000]);
    for (int i = 0; i < 200; i++) {
      core.propose(new Proposal(large, "c", EntryKind.HOSTED, 0, from, from + 1, false), now);
      settle();
    }

    assertThat(refusals).hasSize(200).containsOnly(Refusal.EXPIRED);
  }

  @Test
  void promisedWork_isAdmitted_whenCallersHaveTakenAllBytes() {
    for (int i = 0; i < 200; i++) {
      propose("later");
    }
    assertThat(refusals).containsOnly(Refusal.OVERLOADED);
    refusals.clear();

    core.propose(Proposal.promised(Payload.of(new byte[100_000]), "credit", 0), now);
    settle();

    assertThat(refusals).isEmpty();
  }

  @Test
  void changeOfMembers_voidsTheRoundAndItsDecodedCommands() {
    core.changeMembers(0, new Configuration(List.of(SELF, OTHER), List.of(new ReplicaId(3))), now);
    answer(0, 2);
    commit();
    answer(0, 2);

    assertThat(log.lastIndex()).isEqualTo(2);
    assertThat(rounds.get(1).waiters()).hasSize(2).containsOnlyNulls();
  }

  @Test
  void promisedWork_goesFirstButLeavesEverySecondRoundToCallers() {
    propose("c");
    promise("first");
    promise("second");
    answer(0, 1);
    commit();
    assertThat(rounds.get(1).waiters()).containsExactly("first", "second", "b", "c");

    answer(1, 1);
    commit();
    assertThat(rounds.get(2).waiters()).containsExactly("b", "c", "second");

    answer(2, 1);
    commit();
    assertThat(rounds.get(3).waiters()).containsExactly("second", "c");
  }

  @Test
  void heldCallers_beginNoRoundAndAreRefusedOnceTheyWaitTooLong() {
    answer(0, 1);
    now += 100_000_000;
    commit();
    core.machine().applied(log.lastIndex(), now);
    now += 300_000_000;
    core.proposals().holdCallers(rounds.get(1), now);
    for (int i = 0; i < 40; i++) {
      propose("later");
    }
    assertThat(rounds).hasSize(2);
    assertThat(refusals).containsOnly(Refusal.OVERLOADED).hasSize(9);

    promise("credit");
    assertThat(rounds.get(2).waiters()).startsWith("credit", "b");
    answer(2, 1);
    commit();
    assertThat(rounds).hasSize(3);

    core.proposals().releaseCallers(now);
    settle();
    assertThat(rounds.get(3).waiters()).hasSize(32).startsWith("b");
  }

  @Test
  void fence_refusesTheRound() {
    core.reshape(new FenceChange(1, 7, Optional.empty()), now);

    assertRefused(Refusal.FENCED, 2);
  }

  @Test
  void lossOfLeadership_refusesTheRound() {
    receive(new AppendAccepted(2, 0));

    assertRefused(Refusal.NOT_LEADER, 1);
  }

  @Test
  void handOver_refusesTheRound() {
    core.transferLeadership("operator", OTHER, now);

    assertRefused(Refusal.TRANSFERRING, 1);
  }

  @Test
  void endOfRecording_appendsNothingThatWasAdmittedForARound() {
    core.proposals().evaluate(false, now);

    assertRefused(Refusal.TRANSFERRING, 1);
  }

  @Test
  void stateMachineInDoubt_refusesTheRound() {
    answer(0, 0);

    assertRefused(Refusal.TRANSFERRING, 1);
  }

  private void assertRefused(Refusal refusal, long lastIndex) {
    answer(0, 2);
    assertThat(refusals).containsExactly(refusal, refusal);
    assertThat(log.lastIndex()).isEqualTo(lastIndex);
  }
}
