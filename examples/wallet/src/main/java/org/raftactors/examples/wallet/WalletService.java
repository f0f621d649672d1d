package org.raftactors.examples.wallet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.raftactors.cluster.RaftNode;

// #service
/** Runs one node of the wallet, with an HTTP server that listens while the node can serve. */
public final class WalletService {

  private final ActorSystem<?> system;
  private final WalletApi api;
  private final Semaphore lateReplies = new Semaphore(0);
  private volatile boolean closing;

  private WalletService(ActorSystem<?> system, WalletApi api) {
    this.system = system;
    this.api = api;
  }

  public static void main(String[] args) {
    start(settings());
  }

  /** Loads application.conf, or the file that replaces it, on top of the service's defaults. */
  static Config settings() {
    Config defaults = ConfigFactory.parseResources("wallet.conf");
    return ConfigFactory.load(ConfigFactory.defaultApplication().withFallback(defaults));
  }

  static ActorSystem<Void> start(Config config) {
    String host = config.getString("http-host");
    int port = config.getInt("http-port");
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "wallet", config);
    RaftNode node = RaftNode.get(system);
    try {
      var application = Wallet.application(system);
      node.start(application);
      var service = new WalletService(system, new WalletApi(node.client(application)));
      node.serve(() -> service.listen(host, port));
      return system;
    } catch (RuntimeException | Error e) {
      system.terminate(); // Otherwise its threads would keep the failed process alive.
      throw e;
    }
  }

  private AutoCloseable listen(String host, int port) {
    var server = Http.get(system).newServerAt(host, port);
    ServerBinding binding = server.bind(this::handle).toCompletableFuture().join();
    return () -> close(binding);
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    request.discardEntityBytes(system);
    String line = request.method().value() + " " + request.getUri().path();
    String id = request.getHeader("Idempotency-Key").map(HttpHeader::value).orElse("");
    return api.answer(line, id).thenApply(this::response);
  }

  private HttpResponse response(WalletApi.Reply reply) {
    var response = HttpResponse.create().withStatus(reply.status()).withEntity(reply.text() + "\n");
    if (!closing) {
      return response;
    }
    lateReplies.release();
    return response.addHeader(Connection.create("close"));
  }

  /** Lets callers leave their open connections, until a second passes without a reply. */
  private void close(ServerBinding binding) throws InterruptedException {
    binding.unbind().toCompletableFuture().join();
    closing = true;
    Instant deadline = Instant.now().plusSeconds(4);
    while (Instant.now().isBefore(deadline) && lateReplies.tryAcquire(1, TimeUnit.SECONDS)) {
      lateReplies.drainPermits();
    }
    binding.terminate(Duration.ofSeconds(8)).toCompletableFuture().join();
  }
}
// #service
