package org.raftactors.examples.released;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.released.Purses.Balance;
import org.raftactors.state.StateStore;

/**
 * A node with {@link Purses}, in which one purse pays a purse of the other partition. It also runs
 * with the classes of the last release, so it must use no later API.
 */
public final class PurseNode implements SampleNode {

  final RaftNode node;
  final CountFile changes;
  private final ActorSystem<Void> system;
  private final RaftClient<Purses.Command, String, Balance> client;
  private final String payer;
  private final String payee;

  /** Starts the node with this number, counted from 1, among the nodes with these ports. */
  PurseNode(Path directory, int number, List<?> ports, String moreSettings) {
    List<String> nodes =
        IntStream.range(0, ports.size())
            .mapToObj(i -> "\"n%d@127.0.0.1:%s\"".formatted(i + 1, ports.get(i)))
            .toList();
    String settings =
        """
        include required(classpath("raft-node.conf"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
        raft-actors {
          node { node-id = n%d, initial-nodes = %s, partitions = 2, bootstrap = on }
          node.client { deadline = 50s, exactly-once.id-time-to-live = 1d }
          persistence.rocksdb.store.directory = "%s"
        }
        """
            .formatted(ports.get(number - 1), number, nodes, directory.resolve("store"));
    system =
        ActorSystem.create(
            Behaviors.empty(),
            "purses",
            ConfigFactory.load(ConfigFactory.parseString(settings + moreSettings)));
    node = RaftNode.get(system);
    var application =
        RaftApplication.of(Purses.CODECS, StateStore.get(system).recording(new Purses()));
    get(node.start(application));
    client = node.client(application);
    changes = new CountFile(directory.resolve("projection"));
    payer = keyOf(1);
    payee = keyOf(2);
  }

  /** Takes the node's number, its directory, its HTTP port, and then the ports of all nodes. */
  public static void main(String[] arguments) throws IOException {
    int number = Integer.parseInt(arguments[0]);
    Path directory = Files.createDirectories(Path.of(arguments[1]));
    var node =
        new PurseNode(directory, number, List.of(arguments).subList(3, arguments.length), "");
    if (number == 1) {
      node.countChanges();
    }
    int port = Integer.parseInt(arguments[2]);
    var server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", node::serve);
    server.start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    Object answer;
    try {
      answer =
          switch (path[1]) {
            case "pay" -> pay(Integer.parseInt(path[2]), Duration.ofSeconds(2));
            case "changes" -> changes.count();
            case "level" -> node.cluster().level();
            case "raise" -> get(node.cluster().raiseLevel(Integer.parseInt(path[2])));
            default -> payee().cents();
          };
    } catch (RuntimeException e) {
      answer = e;
    }
    try (exchange) {
      exchange.sendResponseHeaders(answer instanceof Exception ? 503 : 200, 0);
      exchange.getResponseBody().write(answer.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  private String keyOf(int partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> node.partitionFor(key).value() == partition)
        .findFirst()
        .orElseThrow();
  }

  /** Makes or retries a payment, and returns the number of payments up to its first attempt. */
  long pay(int number, Duration delay) {
    var command = new Purses.Pay(payer, payee, delay.toSeconds());
    String name = "payment-" + number;
    RequestId id =
        number % 2 == 0
            ? RequestId.forCommand(name)
            : RequestId.of(name, payee.getBytes(StandardCharsets.UTF_8));
    return -get(client.proposeOnce(command, id)).resultOrThrow().cents();
  }

  Balance payee() {
    return get(client.read(payee, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  /** Starts a projection that counts the changes of rows. A credited payment has made three. */
  void countChanges() {
    RaftProjection.ofOutcomes(
            "changes",
            client,
            changes,
            (count, entries) ->
                entries.stream()
                    .flatMap(entry -> entry.commands().stream())
                    .forEach(applied -> count.addAndGet(applied.changes().size())))
        .start(system);
  }

  @Override
  public RaftCluster cluster() {
    return node.cluster();
  }

  @Override
  public void close() {
    get(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(3, TimeUnit.MINUTES).join();
  }
}
