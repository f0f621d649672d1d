package org.raftactors.internal.actor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Token;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.commands.stream.LogFeed;

/** The pages that a replica gives to the readers of its log. */
class LogReadersTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static final long HOUR_MILLIS = 3_600_000;

  /** Asks for the page behind a token, and holds the log from there for an hour. */
  static FollowedPage pageAfter(
      TestSystem system, TestPartition partition, ReplicaId at, Token after) {
    return Await.done(
        AskPattern.<RaftPartition.Command, FollowedPage>ask(
            partition.ref(at),
            replyTo ->
                new FollowLog(
                    "test",
                    1,
                    FollowLog.Kind.AWAIT,
                    Optional.of(after),
                    replyTo,
                    false,
                    HOUR_MILLIS),
            TestPartition.CEILING,
            system.scheduler()));
  }

  /**
   * Reads the commands from the start of the log, until the pages have reached its commit index.
   */
  static List<String> commandsAt(TestSystem system, TestPartition partition, ReplicaId at) {
    PartitionStatus status = partition.describe(at);
    PartitionId id = status.partition();
    List<String> commands = new ArrayList<>();
    for (Token after = LogFeed.start(id); after.index() < status.commitIndex(); ) {
      FollowedPage page = pageAfter(system, partition, at, after);
      assertThat(page.outcome()).isEqualTo(FollowedPage.Outcome.READ);
      page.entries().stream()
          .flatMap(entry -> entry.commands().stream())
          .forEach(command -> commands.add(new String(command, UTF_8)));
      after = new Token(id, page.generation(), page.term(), page.index());
    }
    return commands;
  }

  @Test
  void uncommittedCommands_areNotReturned() {
    TestPartition partition = TestPartition.started(kit, 3);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId leader = partition.awaitLeader();
    partition.ids().stream().filter(id -> !id.equals(leader)).forEach(partition::stop);
    var lonely = partition.propose(leader, "lonely");
    TestPartition.await(
        () ->
            partition.events(leader).stream()
                .flatMap(event -> event.entries().stream())
                .anyMatch(entry -> new String(entry.payload().toArray(), UTF_8).equals("lonely")));

    assertThat(commandsAt(kit, partition, leader)).containsExactly("a");

    partition.stop(leader);
    Await.done(lonely);
    partition.stopAll();
  }

  @Test
  void failedReplica_answersUnavailable() {
    TestPartition partition = TestPartition.started(kit, 1);
    ReplicaId only = partition.ids().get(0);
    partition.commit("a");
    Token start = LogFeed.start(partition.describe(only).partition());
    partition.store(only).damage(0, 20);
    partition.stopAll();
    partition.start(only);
    partition.awaitState(only, PartitionStatus.State.FAILED);

    assertThat(pageAfter(kit, partition, only, start).outcome())
        .isEqualTo(FollowedPage.Outcome.UNAVAILABLE);
    partition.stopAll();
  }
}
