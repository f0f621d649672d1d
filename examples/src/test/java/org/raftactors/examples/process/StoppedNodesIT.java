package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** SIGTERM: a node hands over what it leads, ends by itself, and is there again after a start. */
@Tag("long")
class StoppedNodesIT {

  /**
   * So patient that a machine under load seldom causes an election, and no client gives up: then
   * leadership changes only by hand-overs. A successor whose hellos are late may hand over again.
   */
  @RegisterExtension
  final ProcessCluster cluster =
      new ProcessCluster(
          "raft-actors.partition.election-timeout-min=4s",
          "raft-actors.partition.election-timeout-max=5s",
          // A write that waits for a slow start must not be sent just before its deadline.
          "kv.request-timeout=30s",
          "raft-actors.node.client.give-up-grace=30s",
          "raft-actors.node.hand-over-timeout=20s",
          "pekko.coordinated-shutdown.phases.before-service-unbind.timeout=25s");

  private record Leadership(NodeProcess node, long term) {}

  @Test
  void leader_handsOverWithoutLoss_whenTerminatedUnderLoad() throws Exception {
    cluster.startAll();
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes())) {
      load.awaitProgress(cluster.nodes(), 50);
      assertThat(electionTimeouts(cluster.nodes())).as("the first election").isNotEmpty();
      int calmRounds = 0;
      for (int round = 0; calmRounds < 2; round++) {
        assertThat(round - calmRounds).as("rounds with an election timeout").isLessThan(3);
        calmRounds += restartTheLeader(load) ? 1 : 0;
      }
      attempts = load.stop();
    }
    System.err.println("StoppedNodesIT: " + Verdict.check(cluster, attempts));
  }

  /**
   * Returns false if a replica has missed its leader meanwhile. A busy machine causes that in a
   * rare round, and a broken hand-over in every round.
   */
  private boolean restartTheLeader(Workload load) throws Exception {
    int timeouts = electionTimeouts(cluster.nodes()).size();
    int earlierWrites = load.attempts().size();
    Leadership before =
        awaiting("a leader that names its term")
            .until(this::leadership, Optional::isPresent)
            .orElseThrow();
    NodeProcess leader = before.node();
    List<NodeProcess> others = cluster.others(leader);
    int earlierOutput = leader.output().length();

    assertThat(leader.terminate()).as("exit status of %s", leader).isZero();
    cluster.awaitLeader(others, 1);
    load.awaitProgress(others, 50);
    String lastWords = leader.output().substring(earlierOutput);
    // A starting node may ask for pre-votes before it hears the leader, which disturbs nobody.
    int timeoutsOfTheLeader = electionTimeouts(List.of(leader)).size();
    leader.start();
    cluster.awaitReady(leader);
    load.awaitProgress(cluster.nodes(), 20);

    List<Attempt> writes = load.attempts();
    if (electionTimeouts(others).size() + timeoutsOfTheLeader > timeouts) {
      return false;
    }
    assertThat(lastWords)
        .containsPattern("p1/r. stepped down in term " + (before.term() + 1) + ": it has handed")
        .contains("leadership of partition p1 was handed over")
        .doesNotContain("was not handed over");
    // A request may be cut off with its connection, but no node has to say that nobody knows.
    assertThat(writes.subList(earlierWrites, writes.size()))
        .noneMatch(attempt -> attempt.said().startsWith("504"));
    return true;
  }

  /** Only a replica that misses its leader asks for pre-votes. A successor campaigns at once. */
  private static List<String> electionTimeouts(List<NodeProcess> nodes) throws IOException {
    List<String> lines = new ArrayList<>();
    for (NodeProcess node : nodes) {
      node.output()
          .lines()
          .filter(line -> line.matches(".* p[1-9]/r. became pre-candidate.*"))
          .forEach(lines::add);
    }
    return lines;
  }

  /** The role and the term come from one answer, because the leader may have changed meanwhile. */
  private Optional<Leadership> leadership() {
    NodeProcess node = cluster.awaitLeader(cluster.nodes(), 1);
    return cluster
        .status(node, 1)
        .filter(status -> status.get("role").asText().equals("leader"))
        .map(status -> new Leadership(node, status.get("term").asLong()));
  }
}
