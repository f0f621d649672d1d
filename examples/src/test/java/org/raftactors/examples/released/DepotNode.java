package org.raftactors.examples.released;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.StalledPair;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.examples.released.Depots.Command;
import org.raftactors.examples.released.Depots.Parcel;
import org.raftactors.examples.released.Depots.Shelf;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A cluster of one node with {@link Depots}, which also shows its marks and suspensions. */
final class DepotNode implements SampleNode {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  final RaftCluster cluster;
  private final ActorSystem<Void> system;
  private final RaftNode node;
  private final RaftClient<Command, String, Shelf> client;

  /** Starts the node, with further settings below {@code raft-actors}. */
  DepotNode(Path directory, String moreSettings) throws IOException {
    int port = FreePorts.one();
    String settings =
        """
        include required(classpath("raft-node.conf"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        raft-actors {
          node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%d"], partitions = 2, bootstrap = on }
          node.client { deadline = 50s, exactly-once.id-time-to-live = 1d }
          persistence.rocksdb.store.directory = "%s"
          %s
        }
        """
            .formatted(port, port, directory.resolve("store"), moreSettings);
    system =
        ActorSystem.create(
            Behaviors.empty(), "depots", ConfigFactory.load(ConfigFactory.parseString(settings)));
    node = RaftNode.get(system);
    PathChoice.get(system).set(() -> false); // Only letters leave marks.
    Depots depots = new Depots();
    var application = RaftApplication.of(Depots.CODECS, StateStore.get(system).recording(depots));
    // The last callback runs first, so this precedes the closing of the state store.
    system.classicSystem().registerOnTermination((Runnable) depots::nodeHasStopped);
    get(node.start(application));
    cluster = node.cluster();
    client = node.client(application);
  }

  /** A sole voter keeps its leadership, so a command needs no request id. */
  ProposalResult<Shelf> propose(Command command) {
    return get(client.propose(command.depot(), command, Duration.ofSeconds(50)));
  }

  /** Returns when the hanging command has been aborted, or has run for several seconds. */
  void hang(String depot, boolean heedsInterrupt) {
    get(client.propose(depot, new Depots.Hang(depot, heedsInterrupt), Duration.ofSeconds(5)));
  }

  void run(Command command) {
    propose(command).resultOrThrow();
  }

  /** Ships a parcel once, however often this is called. */
  void ship(String from, String to, String parcel) {
    var command = new Depots.Ship(from, to, Parcel.named(parcel));
    get(client.proposeOnce(command, RequestId.forCommand(parcel))).resultOrThrow();
  }

  Shelf shelf(String depot) {
    return get(client.read(depot, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  /** Returns the stage of the target's mark of a pair. */
  Letter.Stage stage(String from, String to) {
    return ask(to, Packet.Kind.MARKS, Letter.none(from, to)).get(0).stage();
  }

  /** Returns the number in the sender's mark of a pair, or 0 without a mark. */
  long sent(String from, String to) {
    return ask(from, Packet.Kind.LAST_SENT, Letter.none(from, to)).get(0).number();
  }

  /** Returns the number of the messages that wait at a depot. */
  long waiting(String depot) {
    List<Letter> items = get(cluster.rows(depot, Optional.empty(), "")).resultOrThrow();
    return items.stream().filter(item -> item.from().equals("message")).count();
  }

  Optional<Suspension.Stage> suspension(String depot) {
    return ask(depot, Packet.Kind.SUSPENSION, Letter.none(depot, "")).stream()
        .map(row -> Suspension.of(row).stage())
        .findFirst();
  }

  private List<Letter> ask(String key, Packet.Kind kind, Letter about) {
    ReplicaId any = new ReplicaId(1);
    var replica =
        new ReplicaSpec(cluster.id().orElseThrow(), node.partitionFor(key), any, List.of(any));
    Carrier carrier = Objects.requireNonNull(Posts.get(system).carrierOf(replica));
    return get(carrier.read(key, new Packet(kind, List.of(about))));
  }

  void hold(String from, String to) {
    get(
        cluster.holdPair(
            new StalledPair(
                node.partitionFor(from), from, to, true, 0, 0, 0, 0, Optional.empty())));
  }

  boolean resume(String depot) {
    return get(cluster.resumeKey(node.partitionFor(depot), depot, Duration.ZERO));
  }

  RaftProjection.Running follow(ShelfFile model) {
    return RaftProjection.ofRows("shelves", client, model, "shelf", model).start(system);
  }

  StartProgress start() {
    return node.starts();
  }

  void backUp(Path file) throws IOException {
    try (InputStream backup = node.backup(PATIENCE)) {
      BackupFile.write(backup, file);
    }
  }

  @Override
  public RaftCluster cluster() {
    return cluster;
  }

  @Override
  public void close() {
    get(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
  }

  static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }
}
