package org.raftactors.examples.released;

import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.recipes.Transfers;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A cluster of one node with {@link HeapPayments}, whose outbox has no relay at first. */
final class PaymentNode implements SampleNode {

  final RaftNode node;
  final HeapPayments payments;

  private final ActorSystem<Void> system;

  /** Starts the node, with further settings below {@code raft-actors}. */
  PaymentNode(Path directory, String moreSettings) {
    int port = FreePorts.one();
    String settings =
        """
        include required(classpath("raft-node.conf"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
        raft-actors {
          node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%s"], partitions = 2, bootstrap = on }
          node.client.deadline = 50s
          persistence.rocksdb.store.directory = "%s"
          %s
        }
        """
            .formatted(port, port, directory.resolve("store"), moreSettings);
    system =
        ActorSystem.create(
            Behaviors.empty(), "payments", ConfigFactory.load(ConfigFactory.parseString(settings)));
    node = RaftNode.get(system);
    done(node.start(Transfers.APPLICATION));
    payments = new HeapPayments(node.client(Transfers.APPLICATION), directory);
  }

  /** Writes a sample, whose backup has the first round. */
  static void record(Path directory) throws IOException {
    try (PaymentNode started = new PaymentNode(directory, "")) {
      started.payments.open();
      started.payments.record(1);
      try (InputStream backup = started.node.backup(Duration.ofMinutes(2))) {
        Files.copy(backup, directory.resolve("backup"));
      }
      started.payments.record(2);
    }
  }

  @Override
  public RaftCluster cluster() {
    return node.cluster();
  }

  @Override
  public void close() {
    done(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
  }
}
