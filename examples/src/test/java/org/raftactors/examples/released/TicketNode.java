package org.raftactors.examples.released;

import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.StateMachineFactory;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.embedding.Tickets;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A cluster of one node that hands out tickets, and keeps them below a directory. */
final class TicketNode implements SampleNode {

  /** A busy machine takes its time until a partition has a leader. */
  private static final Duration PATIENCE = Duration.ofSeconds(50);

  private final ActorSystem<Void> system;
  private final RaftNode node;
  private final RaftClient<Tickets.Take, Tickets.Last, Long> client;

  TicketNode(Path directory) throws Exception {
    this(directory, "");
  }

  TicketNode(Path directory, String moreSettings) throws Exception {
    this(directory, moreSettings, any -> partition -> new Tickets());
  }

  /** Starts the node, with further settings below {@code raft-actors}. */
  TicketNode(
      Path directory,
      String moreSettings,
      Function<ActorSystem<?>, StateMachineFactory<Tickets.Take, Tickets.Last, Long>> machines)
      throws Exception {
    int port = FreePorts.one();
    Config config =
        ConfigFactory.parseString(
                """
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                raft-actors.node { node-id = "n1", initial-nodes = ["n1@127.0.0.1:%d"], partitions = 2 }
                raft-actors.persistence.rocksdb.store.directory = "%s"
                raft-actors { %s }
                """
                    .formatted(port, port, store(directory), moreSettings))
            .withFallback(ConfigFactory.load());
    system = ActorSystem.create(Behaviors.empty(), "tickets", config.resolve());
    node = RaftNode.get(system);
    var application = RaftApplication.of(Tickets.CODECS, machines.apply(system));
    get(node.start(application));
    client = node.client(application);
  }

  static Path store(Path directory) {
    return directory.resolve("n1");
  }

  long take(String desk) throws Exception {
    ProposalResult<Long> outcome = get(client.propose(desk, new Tickets.Take(desk), PATIENCE));
    if (outcome instanceof ProposalResult.Committed<Long> committed) {
      return committed.result();
    }
    throw new AssertionError(outcome);
  }

  /** Returns when the request is known to be applied, even if its result has been lost. */
  void takeOnce(String desk, String id) throws Exception {
    ProposalResult<Long> outcome =
        get(
            client.proposeOnce(
                desk, new Tickets.Take(desk), Released.idWithoutContent(id), PATIENCE));
    boolean lost =
        outcome instanceof ProposalResult.Unknown<Long> unknown
            && unknown.reason() == UnknownReason.RESULT_LOST;
    if (!lost && !(outcome instanceof ProposalResult.Committed)) {
      throw new AssertionError(outcome);
    }
  }

  long last(String desk) throws Exception {
    ReadResult<Long> outcome =
        get(client.read(desk, new Tickets.Last(desk), ReadLevel.LINEARIZABLE, PATIENCE));
    if (outcome instanceof ReadResult.Answered<Long> answered) {
      return answered.result();
    }
    throw new AssertionError(outcome);
  }

  void backUp(Path file) throws IOException {
    try (InputStream backup = node.backup(Duration.ofSeconds(30))) {
      BackupFile.write(backup, file);
    }
  }

  @Override
  public RaftCluster cluster() {
    return node.cluster();
  }

  @Override
  public void close() {
    CoordinatedShutdown.get(system)
        .runAll(CoordinatedShutdown.unknownReason())
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS)
        .join();
  }
}
