package org.raftactors.examples.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.GroupTestKit;
import org.raftactors.examples.embedding.Clerk.Answer;
import org.raftactors.examples.recipes.Reservations;
import org.raftactors.examples.recipes.Reservations.Command;
import org.raftactors.examples.recipes.Reservations.Deposit;
import org.raftactors.examples.recipes.Reservations.Reserve;
import org.raftactors.state.StateStore;

/** Runs the actor and the test with manual time of src-docs/actors.md. */
@SuppressWarnings("NullAway.Init") // Set before each test.
class ClerkTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Codecs<Command, String, Long> CODECS =
      Codecs.of(Command.class, String.class, Long.class).withKeys(Command::account, it -> it);

  private ActorTestKit kit;

  @BeforeEach
  void start(@TempDir Path data) {
    var common =
        Map.of(
            "raft-actors.persistence.rocksdb.store.directory",
            data.toString(),
            "pekko.actor.testkit.typed.system-shutdown-default",
            "3 minutes");
    kit =
        ActorTestKit.create(
            ConfigFactory.load(ManualTime.config().withFallback(ConfigFactory.parseMap(common))));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  @Tag("long")
  void reservation_expires_afterAChangeOfTheLeader() {
    // #test
    var factory = StateStore.get(kit.system()).recording(new Reservations());
    var group = RaftGroup.of(kit.system(), "accounts", 3, RaftApplication.of(CODECS, factory));
    for (int number = 1; number <= 3; number++) {
      kit.spawn(group.replica(number));
    }
    var faults = GroupTestKit.of(kit.system(), "accounts", 3);
    var deposit = group.client().proposeOnce(new Deposit("ann", 100), RequestId.of("d-1", "100"));
    assertEquals(100, deposit.toCompletableFuture().join().resultOrThrow());

    faults.cut(faults.leader());
    TestProbe<Answer> caller = kit.createTestProbe();
    var order = new Reserve("ann", "order-17", 30, 15 * 60);
    kit.spawn(new Clerk(group.ref(), order, caller.ref()).start());
    caller.expectMessage(Duration.ofMinutes(1), Answer.RESERVED);

    faults.heal();
    faults.stop(faults.leader());
    ManualTime.get(kit.system()).timePasses(Duration.ofMinutes(15));
    var balance = group.client().read("ann", ReadLevel.LINEARIZABLE);
    assertEquals(100, balance.toCompletableFuture().join().resultOrThrow());
    // #test
  }

  @Test
  void clerk_retriesWithOneId_untilItKnowsTheOutcomeOrNoRetryCanHelp() {
    ProposalResult<Long> unknown = new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT);
    ProposalResult<Long> forNow = rejected(RejectCause.RESTORING);
    ProposalResult<Long> forGood = rejected(RejectCause.COMMAND_TOO_LARGE);

    assertEquals(Answer.RESERVED, answerAfter(List.of(unknown, forNow, committed(70))));
    assertEquals(Answer.NOT_RESERVED, answerAfter(List.of(committed(-1))));
    assertEquals(Answer.NOT_RESERVED, answerAfter(List.of(forNow, forGood)));
    assertEquals(Answer.IN_DOUBT, answerAfter(List.of(unknown, forNow, forGood)));
    assertEquals(
        Answer.IN_DOUBT,
        answerAfter(List.of(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST))));
    assertEquals(Answer.NOT_RESERVED, answerAfter(Collections.nCopies(20, forNow)));
  }

  private static ProposalResult<Long> rejected(RejectCause cause) {
    return ProposalResult.Rejected.of(cause, Duration.ZERO);
  }

  private static ProposalResult<Long> committed(long balance) {
    return new ProposalResult.Committed<>(balance, new Token(new PartitionId(1), 1, 1, 1));
  }

  private Answer answerAfter(List<ProposalResult<Long>> outcomes) {
    TestProbe<RaftRequest<Command, String, Long>> accounts = kit.createTestProbe();
    TestProbe<Answer> caller = kit.createTestProbe();
    kit.spawn(new Clerk(accounts.ref(), new Reserve("ann", "o", 30, 60), caller.ref()).start());
    for (ProposalResult<Long> outcome : outcomes) {
      var write = (RaftRequest.Write<Command, String, Long>) accounts.receiveMessage(PATIENCE);
      assertEquals(Optional.of(RequestId.of("o", "reserve 30")), write.id());
      write.replyTo().tell(outcome);
    }
    return caller.receiveMessage(PATIENCE);
  }
}
