package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Nodes with different settings, and what {@code explain} says about them. */
class AdviceScenariosTest {

  private static final String HELLO = "raft-actors.node.hello-interval";
  private static final String INITIAL_NODES = "raft-actors.node.initial-nodes";

  private final World world = new World(1);
  private final Clusters clusters = new Clusters();
  private final Site site =
      new Site(
          world,
          new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1)),
          clusters::observer);

  @AfterEach
  void endTheWorld() {
    world.close();
  }

  @Test
  void longerHelloInterval_isNotBlamedOnTheNetwork() {
    found(Map.of(HELLO, "3s"));

    for (int second = 0; second < 10; second++) {
      world.runFor(Duration.ofSeconds(1));
      assertThat(findings()).extracting(Finding::code).containsExactly("settings-differ");
    }
    assertThat(findings().get(0).text())
        .isEqualTo(HELLO + " is 500 ms on n1 and n2, and 3000 ms on n3.");
  }

  @Test
  @Tag("long")
  void runningNode_isNotReplaced_whenItsHelloIntervalIsLonger() {
    found(Map.of(HELLO, "3s"));
    Machine successor = site.addMachine();
    successor.settings().put("raft-actors.node.join", true);
    successor.settings().put("raft-actors.node.replaces", "n3");
    successor.settings().put(INITIAL_NODES, List.of(node(1).rosterEntry()));

    successor.start();
    world.runFor(Duration.ofSeconds(30));

    assertThat(node(1).process().state().map().named("n4")).isNull();
    assertThat(findings()).anyMatch(each -> each.text().contains("was heard a moment ago"));
  }

  @Test
  @Tag("long")
  void movedNode_isNotTakenForItsOwnCopy_byANodeWithALongerHelloInterval() {
    found(Map.of(HELLO, "3s"));
    node(1).kill();
    node(1).moveTo("10.0.1.1");
    node(1)
        .settings()
        .put(INITIAL_NODES, site.machines().stream().map(Machine::rosterEntry).toList());

    node(1).start();

    await(() -> site.serving().contains(node(1)));
  }

  @Test
  @Tag("long")
  void deadNode_isNotSaidToRun_onTheWordOfANodeWithALongerHelloInterval() {
    found(Map.of(HELLO, "20s"));
    node(2).kill();

    for (int answer = 0; answer < 8; answer++) {
      assertThat(findings()).extracting(Finding::code).doesNotContain("network-cut");
    }
  }

  @Test
  void otherElectionTimeout_isNamedButAnotherSpellingIsNot() {
    String timeout = "raft-actors.partition.election-timeout-max";
    found(Map.of(timeout, "5s", HELLO, "0.5 seconds"));

    assertThat(findings())
        .extracting(Finding::text)
        .containsExactly(timeout + " is 2000 ms on n1 and n2, and 5000 ms on n3.");
  }

  private void found(Map<String, Object> settingsOfN3) {
    clusters.begin(site);
    site.addFounders();
    node(3).settings().putAll(settingsOfN3);
    site.machines().forEach(Machine::start);
    await(() -> site.serving().size() == 3);
    world.runFor(Duration.ofSeconds(30));
  }

  private Machine node(int number) {
    return site.machines().get(number - 1);
  }

  private List<Finding> findings() {
    var asked = node(1).process();
    var answer =
        CompletableFuture.supplyAsync(() -> asked.node().cluster().explain(), asked.process())
            .thenCompose(stage -> stage);
    await(answer::isDone);
    return answer.join().findings();
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(2))).isTrue();
  }
}
