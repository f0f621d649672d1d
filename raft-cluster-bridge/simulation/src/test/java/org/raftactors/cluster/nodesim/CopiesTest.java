package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.process.Violation;

/** The judge of copies fails when the disks show fewer voters than they should. */
@Tag("long")
class CopiesTest {

  @Test
  void fewerVotersThanTheJudgeWasTold_areAViolation() {
    try (SteeredCluster cluster = judged()) {
      assertThatThrownBy(
              () -> {
                var unused = cluster.send(cluster.node(1), node -> node.cluster().replicate(1));
                cluster.pass(30);
              })
          .isInstanceOf(Violation.class)
          .hasMessageMatching("copies: p\\d had 3 voters, and now has .*");
    }
  }

  @Test
  void mergeOfASourceWithMoreVoters_isAViolation() {
    try (SteeredCluster cluster = judged()) {
      PartitionId survivor = new PartitionId(1);
      PartitionId source = new PartitionId(2);
      cluster.writing(true);
      // The product refuses such a merge, so the judge gets a false history of the source.
      String id = cluster.node(1).process().clusterId();
      cluster.site.logs().of(id, source).votersByGeneration().put(Long.MAX_VALUE, 5);

      assertThatThrownBy(
              () -> {
                PartitionChange outcome =
                    cluster.ask(
                        cluster.node(1),
                        node -> node.cluster().partitions().merge(survivor, source));
                assertThat(outcome).isNotInstanceOf(PartitionChange.Refused.class);
                cluster.pass(30);
              })
          .isInstanceOf(Violation.class)
          .hasMessageStartingWith("copies: p2 had 5 voters, but merged into");
    }
  }

  private static SteeredCluster judged() {
    SteeredCluster cluster = new SteeredCluster(3, Map.of());
    var unused = new Copies(cluster.site, Clients.KEYS);
    return cluster.start();
  }
}
