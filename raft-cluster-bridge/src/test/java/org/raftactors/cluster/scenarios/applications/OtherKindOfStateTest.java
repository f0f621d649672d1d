package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.ReplicaContext;
import org.raftactors.SnapshotResult;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** A node is started with another kind of state machine than that which wrote its snapshot. */
@Tag("release")
@Tag("nodes")
class OtherKindOfStateTest {

  @TempDir private Path directory = Path.of("");

  private static final class DiskRegister implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] parts = command.split("=", 2);
      state.of(parts[0]).put("text", PlainCodecs.TEXT, parts[1]);
      return parts[1];
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("text", PlainCodecs.TEXT).orElse("(none)");
    }
  }

  /** The cluster wants the application before it makes the actor system that has the store. */
  private static final class LateFactory implements StateMachineFactory<String, String, String> {
    final CompletableFuture<StateMachineFactory<String, String, String>> real =
        new CompletableFuture<>();

    @Override
    public StateMachine<String, String, String> create(PartitionId partition) {
      return real.join().create(partition);
    }

    @Override
    public StateMachine<String, String, String> create(ReplicaContext replica) {
      return real.join().create(replica);
    }
  }

  private static RaftNode start(RealCluster cluster, boolean onDisk) {
    LateFactory rows = new LateFactory();
    RaftApplication<String, String, String> application =
        onDisk ? RaftApplication.of(Register.APPLICATION.codecs(), rows) : Register.APPLICATION;
    var running = cluster.up("n1", application, "raft-actors.node.partitions = 1");
    rows.real.complete(StateStore.get(running.system()).recording(new DiskRegister()));
    done(running.started());
    return running.node();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replica_failsAndKeepsItsData_whenItsSnapshotIsOfTheOtherKind(boolean writtenOnDisk) {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode first = start(cluster, writtenOnDisk);
      cluster.put("n1", "key", "text");
      assertThat(done(first.takeSnapshot(new PartitionId(1), LONG)))
          .isInstanceOf(SnapshotResult.Taken.class);
      cluster.down("n1");

      RaftNode wrong = start(cluster, !writtenOnDisk);

      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(wrong.cluster().explain()).findings())
                      .anyMatch(
                          finding ->
                              finding.code().equals("replica-failed")
                                  && finding.remedy().contains("cannot change its kind")));
      cluster.down("n1");
      start(cluster, writtenOnDisk);
      cluster.awaitReady();
      assertThat(cluster.read("n1", "key", ReadLevel.LINEARIZABLE)).isEqualTo("text");
    }
  }
}
