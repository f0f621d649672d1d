// The README and src-docs/actors.md quote this file, and OutsideApplicationIT runs it from that page.

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.state.DiskSimulation;
import org.raftactors.state.MachineTestKit;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.Operation;

class BalancesTest {
  static final Codecs<Balances.Deposit, String, Long> CODECS =
      Codecs.of(Balances.Deposit.class, String.class, Long.class)
          .withKeys(Balances.Deposit::account, account -> account);

  @TempDir Path data;
  ActorTestKit kit;

  ActorTestKit start(String settings) {
    var common = ConfigFactory.parseMap(Map.of(
        "raft-actors.persistence.rocksdb.store.directory", data.toString(),
        "pekko.actor.testkit.typed.system-shutdown-default", "1 minute"));
    return ActorTestKit.create(ConfigFactory.load(ConfigFactory.parseString(settings).withFallback(common)));
  }

  @AfterEach
  void stop() {
    if (kit != null) {
      kit.shutdownTestKit();
    }
  }

  @Test
  void threeReplicas() {
    kit = start("");
    // #spawn
    var application = RaftApplication.of(CODECS, StateStore.get(kit.system()).recording(new Balances()));
    var group = RaftGroup.of(kit.system(), "balances", 3, application);
    for (int number = 1; number <= 3; number++) {
      kit.spawn(group.replica(number));
    }

    TestProbe<ProposalResult<Long>> probe = kit.createTestProbe();
    var deposit = new Balances.Deposit("alice", 100);
    var id = RequestId.of("order-17", "deposit 100");
    group.ref().tell(RaftRequest.writeOnce(deposit, id, probe.ref()));
    assertEquals(100, probe.receiveMessage(Duration.ofMinutes(1)).resultOrThrow());
    // #spawn
  }

  @Test
  void unitTest() {
    // #unit
    var balances = MachineTestKit.of(CODECS, new Balances());
    balances.run(new Balances.Deposit("alice", 100));
    assertEquals(100, balances.query("alice"));
    // #unit
  }

  @Test
  void simulation() {
    // #simulate
    DiskSimulation.recording(CODECS, new Balances(),
            (random, number) -> Operation.command(new Balances.Deposit("alice", random.nextInt(100))))
        .seeds(1, 3)
        .run();
    // #simulate
  }

  @Test
  void node() {
    kit = start("""
        include classpath("raft-guest.conf")
        pekko.cluster.roles = [raft-node]
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 } # any free port
        raft-actors.node { node-id = n1, initial-nodes = ["n1@127.0.0.1:0"], partitions = 4 }
        """);
    var application = RaftApplication.of(CODECS, StateStore.get(kit.system()).recording(new Balances()));
    RaftNode node = RaftNode.get(kit.system());
    node.start(application).toCompletableFuture().join();
    var balances = node.client(application).ref();

    TestProbe<ProposalResult<Long>> probe = kit.createTestProbe();
    var deposit = new Balances.Deposit("alice", 100);
    var id = RequestId.of("order-17", "deposit 100");
    balances.tell(RaftRequest.writeOnce(deposit, id, probe.ref()));
    assertEquals(100, probe.receiveMessage(Duration.ofMinutes(1)).resultOrThrow());
  }
}
