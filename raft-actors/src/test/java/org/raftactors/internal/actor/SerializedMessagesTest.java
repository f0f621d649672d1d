package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus.State;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;

/** As between nodes: whatever replicas and clients say to each other goes through bytes. */
class SerializedMessagesTest {

  @RegisterExtension
  static final TestSystem kit =
      new TestSystem(
          """
          pekko.actor.serialize-messages = on
          pekko.actor.no-serialization-verification-needed-class-prefix =
            ["org.apache.pekko.", "org.raftactors.internal.actor."]
          """);

  @Test
  void partition_works_whenEveryMessageIsSerialized() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    for (int i = 0; i < 20; i++) {
      partition.commit("c" + i);
    }
    String state = String.join(",", partition.awaitConverged());
    for (ReplicaId id : partition.ids()) {
      assertThat(partition.describe(id).state()).isEqualTo(State.RUNNING);
      for (ReadLevel level :
          new ReadLevel[] {ReadLevel.LINEARIZABLE, ReadLevel.stale(Duration.ofMinutes(1))}) {
        TestPartition.await(
            () ->
                partition.read(id, level) instanceof ReadResult.Answered<String> answered
                    && answered.result().equals(state));
      }
    }
    ReplicaId leader = partition.awaitLeader();
    CompletionStage<TransferOutcome> outcome =
        AskPattern.<RaftPartition.Command, TransferOutcome>ask(
            partition.ref(leader),
            replyTo -> new TransferLeadership(Optional.of(leader), replyTo),
            TestPartition.CEILING,
            kit.scheduler());
    assertThat(Await.done(outcome))
        .isIn(TransferOutcome.ALREADY_LEADER, TransferOutcome.NOT_LEADER);
    assertThat(LogReadersTest.commandsAt(kit, partition, leader)).startsWith("c0", "c1", "c2");
    partition.stopAll();
  }
}
