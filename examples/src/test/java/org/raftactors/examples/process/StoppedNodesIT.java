package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * SIGTERM: a node hands over what it leads, ends by itself, and is there again after a start. The
 * simulated {@code FailoverTest} asserts that the first attempt succeeds, and that no request waits
 * or fails meanwhile.
 */
@Tag("release")
@Tag("processes")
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
      for (int round = 0; round < 2; round++) {
        awaiting("a stop with a hand-over")
            .atMost(ProcessCluster.CEILING.multipliedBy(3)) // A restart has several waits.
            .pollInSameThread()
            .until(() -> restartTheLeader(load));
      }
      attempts = load.stop();
    }
    System.err.println("StoppedNodesIT: " + Verdict.check(cluster, attempts));
  }

  /**
   * Returns false if the node has not handed over all it led. A busy machine causes that in a rare
   * round, and a broken hand-over in every round.
   */
  private boolean restartTheLeader(Workload load) throws Exception {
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
    leader.start();
    cluster.awaitReady(leader);
    load.awaitProgress(cluster.nodes(), 20);

    String steppedDown = "p1/r. stepped down in term " + (before.term() + 1) + ": it has handed";
    return Pattern.compile(steppedDown).matcher(lastWords).find()
        && lastWords.contains("leadership of partition p1 was handed over")
        && !lastWords.contains("was not handed over");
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
