package org.raftactors.examples.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/**
 * A process whose state machines never return from the command {@code hang}. It offers {@code
 * /write/PARTITION}, {@code /hang/PARTITION} and {@code /read/PARTITION}, which answer with the
 * result, and {@code /is-hung/PARTITION}. For the hanging disk, it offers {@code /assume-fast-disk}
 * and {@code /committing-stack}.
 */
public final class HangingMember {

  /** Longer than any election timeout of the test. */
  private static final Duration DEADLINE = Duration.ofSeconds(8);

  private static final Set<Long> HUNG_PARTITIONS = ConcurrentHashMap.newKeySet();

  private record Machine(long partition) implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      if (command.equals("hang")) {
        HUNG_PARTITIONS.add(partition);
        return new CompletableFuture<String>().join();
      }
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return SnapshotView.of(new byte[0]);
    }

    @Override
    public void restore(SnapshotReader in) {}
  }

  private HangingMember() {}

  /** Takes its HTTP port, which opens when the node has started. */
  public static void main(String[] arguments) throws IOException {
    RaftApplication<String, String, String> application =
        RaftApplication.of(
            new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
            partition -> new Machine(partition.value()));
    ActorSystem<?> system = ActorSystem.create(Behaviors.empty(), "hanging");
    RaftNode node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    var client = node.client(application);
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
            0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> serve(node, client, exchange));
    server.createContext("/assume-fast-disk", exchange -> answer(exchange, assumeFastDisk(system)));
    server.createContext("/committing-stack", exchange -> answer(exchange, committingStack()));
    server.start();
  }

  /**
   * A loop syncs only while the average batch is fast, which a cold JVM on a busy machine never
   * reaches. This sets the average so low that it stays below the limit for over a hundred batches.
   * All other conditions for a sync on the loop still apply.
   */
  private static String assumeFastDisk(ActorSystem<?> system) {
    try {
      Object store = RocksDbStores.get(system).open();
      Object loopWrites = field(store, "loops").get(store);
      field(loopWrites, "averageNanos").setLong(loopWrites, Long.MIN_VALUE / 2);
      return "done";
    } catch (ReflectiveOperationException e) {
      return e.toString();
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Returns the stack of the thread that writes and syncs a batch of the log, or "none". */
  private static String committingStack() {
    return Thread.getAllStackTraces().values().stream()
        .map(Arrays::toString)
        .filter(stack -> stack.contains("BatchCommitter.writeAndSync"))
        .findAny()
        .orElse("none");
  }

  private static void serve(
      RaftNode node, RaftClient<String, String, String> client, HttpExchange exchange)
      throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    CompletionStage<?> answer =
        switch (path[1]) {
          case "is-hung" ->
              CompletableFuture.completedFuture(HUNG_PARTITIONS.contains(Long.valueOf(path[2])));
          case "read" ->
              client.read(keyOf(node, path[2]), "read", ReadLevel.LINEARIZABLE, DEADLINE);
          default -> client.propose(keyOf(node, path[2]), path[1], DEADLINE);
        };
    answer(exchange, String.valueOf(answer.toCompletableFuture().join()));
  }

  private static void answer(HttpExchange exchange, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static String keyOf(RaftNode node, String partition) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "k" + i)
        .filter(key -> node.partitionFor(key).value() == Long.parseLong(partition))
        .findFirst()
        .orElseThrow();
  }
}
