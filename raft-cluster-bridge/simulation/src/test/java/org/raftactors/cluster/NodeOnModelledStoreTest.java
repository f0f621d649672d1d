package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.nodesim.store.SimulatedStores;
import org.raftactors.cluster.nodesim.store.StoreDevice;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** A real node with ordinary threads reaches its store only through the seam. */
class NodeOnModelledStoreTest {

  @TempDir Path directory;
  private final List<String> roster = Ports.roster("n1");
  private final SimulatedStores stores = new SimulatedStores();
  private final StoreDevice device = stores.newDevice();

  private <T> T withNode(Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
    Config config = SimulatedStores.plugins().withFallback(NodeConfigs.of("n1", roster, directory));
    NodeEnvironment environment =
        NodeEnvironment.real().withStores(device.newProcess(ProcessEnvironment.real()));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "node-test",
            ActorSystemSetup.create(BootstrapSetup.create(config), environment));
    try {
      RaftNode node = RaftNode.get(system);
      done(node.start(Register.APPLICATION));
      return done(request.apply(node.client(Register.APPLICATION)));
    } finally {
      ActorTestKit.shutdown(system, LONG);
    }
  }

  @Test
  void node_commitsAndRestartsWithoutRocksDb() throws IOException {
    ProposalResult<String> written = withNode(client -> client.propose("key", "key=kept"));
    ReadResult<String> read = withNode(client -> client.read("key", "key", ReadLevel.LINEARIZABLE));

    assertThat(written).isInstanceOf(ProposalResult.Committed.class);
    assertThat(((ReadResult.Answered<String>) read).result()).isEqualTo("kept");
    Path store = directory.resolve("n1");
    assertThat(stores.lastBatch(store).orElseThrow().contents().journals("")).isNotEmpty();
    assertThat(NodeDirectory.entries(store))
        .isSubsetOf("CURRENT", "HIGH-WATER-MARK", "LEVEL-8", "snapshots");
  }
}
