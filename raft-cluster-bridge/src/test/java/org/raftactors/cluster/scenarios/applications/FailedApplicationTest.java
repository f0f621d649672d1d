package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/** Mistakes of an application that stop a replica, and what {@code explain} says about each. */
@Tag("release")
@Tag("nodes")
class FailedApplicationTest {
  private static final long FACTORY_THROWS = 1;
  private static final long STORAGE_IS_AHEAD = 2;
  private static final long APPLY_THROWS = 3;
  private static final long END_OF_BATCH_THROWS = 4;

  @TempDir private Path directory = Path.of("");

  private record Faulty(long fault) implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      // The library uses these words for other failures.
      throw new scala.NotImplementedError("it cannot restore, and cannot change its kind");
    }

    @Override
    public void endBatch(long index) {
      if (fault == END_OF_BATCH_THROWS) {
        throw new scala.NotImplementedError();
      }
    }

    @Override
    public long durableIndex() {
      return fault == STORAGE_IS_AHEAD ? 99 : 0;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return out -> {};
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {}
  }

  private static List<Finding> awaitFailed(RaftNode node, int count) {
    return await()
        .atMost(LONG)
        .until(
            () ->
                done(node.cluster().explain()).findings().stream()
                    .filter(finding -> finding.code().equals("replica-failed"))
                    .toList(),
            found -> found.size() == count);
  }

  private static String remedy(List<Finding> findings, long partition) {
    return findings.stream()
        .filter(finding -> finding.partitions().contains(new PartitionId(partition)))
        .findAny()
        .orElseThrow()
        .remedy();
  }

  @Test
  void explain_namesTheRemedyOfEachFailure() {
    RaftApplication<String, String, String> application =
        RaftApplication.of(
            Register.APPLICATION.codecs(),
            partition -> {
              if (partition.value() == FACTORY_THROWS) {
                throw new StackOverflowError();
              }
              return new Faulty(partition.value());
            });
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode node = cluster.up("n1", application, "raft-actors.node.partitions = 4").node();
      done(cluster.get("n1").started());
      String key =
          IntStream.range(0, 999)
              .mapToObj(number -> "k" + number)
              .filter(each -> node.partitionFor(each).value() == APPLY_THROWS)
              .findFirst()
              .orElseThrow();
      var unused = node.client(application).propose(key, key, LONG);

      List<Finding> findings = awaitFailed(node, 4);
      assertThat(remedy(findings, FACTORY_THROWS)).contains("StateMachineFactory.create");
      assertThat(remedy(findings, STORAGE_IS_AHEAD))
          .contains("aside", "power cut", "StateMachineFactory.discard");
      assertThat(remedy(findings, APPLY_THROWS)).contains("can apply the command");
      assertThat(remedy(findings, END_OF_BATCH_THROWS)).contains("StateMachine.endBatch");
    }
  }

  @Test
  void instance_isRefused_whileAnotherReplicaUsesIt() {
    Register singleton = new Register();
    RaftApplication<String, String, String> application =
        RaftApplication.of(Register.APPLICATION.codecs(), partition -> singleton);
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode node = cluster.up("n1", application, "raft-actors.node.partitions = 2").node();
      done(cluster.get("n1").started());

      Finding finding = awaitFailed(node, 1).get(0);
      assertThat(finding.partitions()).hasSize(1);
      assertThat(finding.remedy()).contains("a new state machine for each call");
      assertThat(done(node.ready())).isFalse();
    }
  }
}
