package org.raftactors.examples.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ReadLevel;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.recipes.Ledger;
import org.raftactors.examples.recipes.Ledger.Order;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.StateStore;

/**
 * A process with the manual's {@link Ledger}, which also runs on the libraries of release 0.8.0.
 */
public final class SwitchingMember {

  private SwitchingMember() {}

  /** Takes its HTTP port, and whether it records. */
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "ledger");
    StateStore store = StateStore.get(system);
    var factory =
        Boolean.parseBoolean(arguments[1])
            ? store.recording(new Ledger())
            : factoryOfTheRelease(store);
    var application = RaftApplication.of(LedgerMember.CODECS, factory);
    RaftNode node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    var client = node.client(application);
    Function<String[], Object> routes =
        path ->
            switch (path[1]) {
              case "partition" -> node.partitionFor(path[2]).value();
              case "balance" ->
                  client
                      .read(path[2], ReadLevel.LINEARIZABLE)
                      .toCompletableFuture()
                      .join()
                      .resultOrThrow();
              default -> {
                Order order =
                    path[1].equals("open")
                        ? new Order(path[2], LedgerMember.OPENING, Optional.empty())
                        : new Order(path[2], 1, Optional.of(path[3]));
                yield client
                    .proposeOnce(order, RequestId.of(path[1], new byte[0]))
                    .toCompletableFuture()
                    .join()
                    .resultOrThrow();
              }
            };
    int port = Integer.parseInt(arguments[0]);
    var server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> serve(routes, exchange));
    server.start();
  }

  /** Only the libraries of the release have this method. */
  @SuppressWarnings("unchecked")
  private static StateMachineFactory<Order, String, Long> factoryOfTheRelease(StateStore store)
      throws ReflectiveOperationException {
    Method factory = StateStore.class.getMethod("factory", DiskMachine.class);
    return (StateMachineFactory<Order, String, Long>) factory.invoke(store, new Ledger());
  }

  private static void serve(Function<String[], Object> routes, HttpExchange exchange)
      throws IOException {
    Object answer;
    try {
      answer = routes.apply(exchange.getRequestURI().getPath().split("/", -1));
    } catch (RuntimeException e) {
      answer = e;
    }
    byte[] body = answer.toString().getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(answer instanceof Exception ? 503 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
