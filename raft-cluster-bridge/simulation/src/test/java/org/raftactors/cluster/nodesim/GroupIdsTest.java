package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.state.StateStore;

/** A recording group renews request ids as a node does, although it has no format level. */
@Tag("long")
class GroupIdsTest {
  private static final Duration LIFE = Duration.ofMinutes(2);

  private final World world = new World(1);
  private final CompletableFuture<RaftClient<String, String, String>> client =
      new CompletableFuture<>();
  private final Site site =
      new Site(
          world,
          new Shape(
              1,
              0,
              1_000_000,
              Map.of(
                  StateDisk.SETTING,
                  true,
                  "raft-actors.node.client.exactly-once.id-time-to-live",
                  LIFE.toSeconds() + "s")),
          any -> Ledger.UNOBSERVED);

  @BeforeEach
  void spawnAGroup() {
    site.addFounders();
    machine().settings().put("raft-actors.node.node-id", "");
    machine()
        .install(
            process -> {
              var system = process.system();
              var codecs = Ledger.CODECS.withKeys(command -> command.split(" ", -1)[0], key -> key);
              var factory =
                  StateStore.get(system).recording(new DiskLedger(null, Ledger.UNOBSERVED, false));
              var group = RaftGroup.of(system, "ledger", 1, RaftApplication.of(codecs, factory));
              system.systemActorOf(group.replica(1), "replica", Props.empty());
              client.complete(group.client());
              return new CompletableFuture<>();
            });
    machine().start();
    world.runFor(Duration.ofSeconds(5));
  }

  @AfterEach
  void endTheWorld() {
    world.close();
  }

  private Machine machine() {
    return site.machines().get(0);
  }

  private <T> T ask(Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
    var answer = in(machine().process(), () -> client.thenCompose(request));
    assertThat(world.runUntil(answer::isDone, LIFE.multipliedBy(4))).as("done").isTrue();
    return answer.join();
  }

  private String valueOf(String key) {
    return ask(at -> at.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  private void runFlow(List<String> commands, Flow<String, String, ?> after) {
    ask(
        at ->
            Source.from(commands)
                .asSourceWithContext(command -> command)
                .via(RaftFlow.of(at).<String>commandsWithIds((it, id) -> RequestId.of(id, "")))
                .asSource()
                .map(pair -> pair.second())
                .via(after)
                .run(machine().process().system()));
  }

  @Test
  void request_keepsItsId_whileItIsRetried() {
    for (int i = 0; i < 6; i++) {
      ask(at -> at.proposeOnce("key x", RequestId.of("x", ""))).resultOrThrow();
      world.runFor(LIFE.dividedBy(2));
    }

    assertThat(valueOf("key")).isEqualTo("x ");
  }

  @Test
  void commandsOfAFlow_areNotDoubled_howeverLongTheyWaitForDemand() {
    runFlow(
        List.of("emitted x", "held a", "held b"),
        Flow.<String>create()
            .mapAsync(1, any -> new CompletableFuture<String>())
            .takeWithin(LIFE.multipliedBy(3)));

    runFlow(List.of("held a", "held b"), Flow.create());

    assertThat(valueOf("held")).isEqualTo("a b ");
  }
}
