package org.raftactors.examples.process;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.recipes.Ledger;
import org.raftactors.examples.recipes.Ledger.Order;
import org.raftactors.state.internal.store.UnrecordedRows;

/**
 * A process that offers the manual's {@link Ledger} as {@code /open/ACCOUNT}, {@code /pay/FROM/TO}
 * and {@code /balance/ACCOUNT}. Each answer is a balance. A payment moves one cent, and {@code
 * /resume} ends the hold after a restore. Its log holds bare commands, as that of a service of an
 * earlier release may.
 */
public final class LedgerMember {

  static final int OPENING = 1_000_000;
  static final Codecs<Order, String, Long> CODECS =
      new Codecs<>(CborCodec.of(Order.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
          .withKeys(Order::account, account -> account);

  private LedgerMember() {}

  /** Takes its HTTP port, which opens when the node has started. */
  public static void main(String[] arguments) throws IOException {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "ledger");
    var application = RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Ledger()));
    RaftNode node = RaftNode.get(system);
    node.start(application).toCompletableFuture().join();
    var client = node.client(application);
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
            0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> serve(node, client, exchange));
    server.start();
  }

  private static void serve(
      RaftNode node, RaftClient<Order, String, Long> client, HttpExchange exchange)
      throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    CompletionStage<Long> balance =
        switch (path[1]) {
          case "open" ->
              client
                  .proposeOnce(
                      new Order(path[2], OPENING, Optional.empty()), RequestId.of("open", ""))
                  .thenApply(ProposalResult::resultOrThrow);
          case "pay" ->
              client
                  .propose(new Order(path[2], 1, Optional.of(path[3])))
                  .thenApply(ProposalResult::resultOrThrow);
          case "resume" ->
              node.cluster()
                  .resume()
                  .thenApply(it -> it instanceof ClusterChange.Accepted ? 0L : -1L);
          default ->
              client.read(path[2], ReadLevel.LINEARIZABLE).thenApply(ReadResult::resultOrThrow);
        };
    var answer = balance.toCompletableFuture();
    byte[] body =
        answer
            .handle((cents, failure) -> String.valueOf(failure == null ? cents : failure))
            .join()
            .getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(answer.isCompletedExceptionally() ? 503 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
