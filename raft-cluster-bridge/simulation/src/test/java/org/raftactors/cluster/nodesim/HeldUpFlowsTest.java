package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;

/** Flows with ids whose commands stay unacknowledged for several times the life of an id. */
@Tag("long")
class HeldUpFlowsTest {
  private static final int LIFE_SECONDS = 60;
  private static final List<String> COMMANDS = List.of("first a", "second b", "third c");

  private final CountingCluster cluster =
      new CountingCluster(
          1,
          Map.of(
              "raft-actors.node.partitions",
              1,
              "raft-actors.tables.memory",
              "64 KiB",
              "raft-actors.node.client.exactly-once.id-time-to-live",
              LIFE_SECONDS + "s"));
  private final NodeProcess node = cluster.first().process();

  @AfterEach
  void endTheWorld() {
    cluster.close();
  }

  private CompletableFuture<Done> run(List<String> commands, Flow<String, String, ?> after) {
    return run(Source.from(commands), after);
  }

  private CompletableFuture<Done> run(Source<String, ?> commands, Flow<String, String, ?> after) {
    var codecs = Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], query -> query);
    var application = RaftApplication.of(codecs, node.application().factory());
    return in(
        node,
        () ->
            commands
                .asSourceWithContext(command -> command)
                .via(
                    RaftFlow.of(node.node().client(application))
                        .<String>commandsWithIds((command, id) -> RequestId.forCommand(id)))
                .asSource()
                .map(pair -> pair.second())
                .via(after)
                .run(node.system()));
  }

  private void expectEachOnceAfterARestart() {
    cluster.pass(LIFE_SECONDS / 2);
    cluster.await(run(COMMANDS, Flow.create()), 5 * LIFE_SECONDS);
    assertThat(List.of("first", "second", "third")).map(cluster::appliedTo).containsOnly(1L);
  }

  private static Flow<String, String, ?> cancellingAfterLives(int lives) {
    return Flow.<String>create().takeWithin(Duration.ofSeconds((long) lives * LIFE_SECONDS));
  }

  @Test
  void laterCommand_isNotDoubled_howeverLongAnEarlierCommandWaitsForRoom() {
    cluster.await(run(COMMANDS.subList(1, 3), Flow.create()), 10);
    Duration twoLives = Duration.ofSeconds(2 * LIFE_SECONDS); // these ids last twice as long
    for (int i = 0; i < 400; i++) {
      String key = "other" + i;
      var unused =
          in(
              node,
              () -> node.client().proposeOnce(key, key + " x", RequestId.of(key, ""), twoLives));
    }
    cluster.pass(1);

    cluster.await(run(COMMANDS, cancellingAfterLives(3)), 4 * LIFE_SECONDS);

    assertThat(cluster.appliedTo("first")).isZero();
    expectEachOnceAfterARestart();
  }

  @Test
  void commands_areNotDoubled_howeverLongTheyWaitForDemand() {
    var withoutDemand = Flow.<String>create().mapAsync(1, any -> new CompletableFuture<String>());
    cluster.await(run(COMMANDS.subList(1, 3), Flow.create()), 10);

    // The first outcome is emitted and never acknowledged, which the flow cannot know.
    List<String> commands = List.of("emitted x", "second b", "third c");
    cluster.await(run(commands, withoutDemand.via(cancellingAfterLives(3))), 4 * LIFE_SECONDS);

    expectEachOnceAfterARestart();
  }

  @Test
  void commands_areNotDoubled_howeverOftenTheStreamIsRestarted() {
    for (int restart = 0; restart < 6; restart++) {
      expectEachOnceAfterARestart();
    }
  }

  @Test
  void laterCommands_areNotDoubled_whileEachRestartFailsAtAnEarlierCommand() {
    List<String> later = List.of("second a", "second b", "second c");
    cluster.await(run(later, Flow.create()), 10); // as the run before the first failure does
    var queue =
        Source.single("first " + "x".repeat(2 << 20))
            .concat(Source.from(later))
            .throttle(1, Duration.ofMillis(100));
    for (int restart = 0; restart < 9; restart++) {
      cluster.pass(LIFE_SECONDS / 3);
      var failure = run(queue, Flow.create()).handle((done, thrown) -> String.valueOf(thrown));
      assertThat(cluster.await(failure, 10)).contains("command-too-large");
    }

    cluster.await(run(later, Flow.create()), 10);

    assertThat(cluster.appliedTo("second")).isEqualTo(3);
  }

  @Test
  void nextCommand_isNotDoubled_whileEachRestartFailsToMakeAnEarlierId() {
    cluster.await(run(List.of("second a"), Flow.create()), 10);
    for (int restart = 0; restart < 9; restart++) {
      cluster.pass(LIFE_SECONDS / 3);
      var failure = run(List.of("", "second a"), Flow.create()).handle((done, e) -> "" + e);
      assertThat(cluster.await(failure, 10)).contains("must not be empty");
    }

    cluster.await(run(List.of("second a"), Flow.create()), 10);

    assertThat(cluster.appliedTo("second")).isEqualTo(1);
  }

  @Test
  void laterCommands_areNotDoubled_whileEachRestartIsCancelledBeforeTheirTurn() {
    List<String> commands = List.of("key a", "key b", "key c", "key d");
    cluster.await(run(commands, Flow.create()), 10);
    for (int restart = 0; restart < 9; restart++) {
      cluster.pass(LIFE_SECONDS / 3);
      cluster.await(run(commands, Flow.<String>create().take(1)), 10);
    }

    cluster.await(run(commands, Flow.create()), 10);

    assertThat(cluster.appliedTo("key")).isEqualTo(4);
  }

  @Test
  void singleRequest_keepsItsId_whileItIsRetried() {
    Runnable retry =
        () ->
            cluster.await(
                in(node, () -> node.client().proposeOnce("key", "key x", RequestId.of("x", ""))),
                10);
    for (int i = 0; i < 6; i++) {
      retry.run();
      cluster.pass(LIFE_SECONDS / 2);
    }
    assertThat(cluster.appliedTo("key")).isEqualTo(1);

    cluster.pass(2 * LIFE_SECONDS);
    retry.run();
    assertThat(cluster.appliedTo("key")).isEqualTo(2);
  }

  @Test
  void id_expires_afterItsCommandIsEmitted() {
    var unused = run(Source.from(COMMANDS).concat(Source.<String>never()), Flow.create());
    cluster.pass(2 * LIFE_SECONDS);

    cluster.await(run(COMMANDS, Flow.create()), 10);

    assertThat(cluster.appliedTo("first")).isEqualTo(2);
  }
}
