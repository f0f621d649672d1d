package org.raftactors.examples.wallet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.headers.TimeoutAccess;
import org.raftactors.cluster.RaftNode;
import org.slf4j.LoggerFactory;

// #service
/** Runs one node of the wallet, with an HTTP server that listens while the node can serve. */
public final class WalletService {

  /** Replaces the server's own 503 at its timeout, when the request is still under way. */
  private static final WalletApi.Reply TIMED_OUT =
      new WalletApi.Reply(504, "Unknown: there is no outcome yet. Retry with the same id.");

  private final ActorSystem<?> system;
  private final WalletApi api;
  private final Semaphore lateReplies = new Semaphore(0);
  private volatile boolean closing;

  private WalletService(ActorSystem<?> system, WalletApi api) {
    this.system = system;
    this.api = api;
  }

  public static void main(String[] args) {
    try {
      if (args.length > 0) {
        throw new ConfigException.Generic(
            "'" + args[0] + "' follows the class name, but options such as -D must precede it.");
      }
      start(settings());
    } catch (Exception | Error e) {
      LoggerFactory.getLogger(WalletService.class).error("The wallet cannot start", e);
      // Pekko's threads would keep the process alive. After 78, a restart alone cannot help.
      System.exit(e instanceof ConfigException ? 78 : 1);
    }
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
    try {
      RaftNode node = RaftNode.get(system);
      var application = Wallet.application(system);
      node.start(application);
      var service = new WalletService(system, new WalletApi(node.client(application)));
      node.serve(() -> service.listen(host, port));
    } catch (RuntimeException e) {
      // A node that refuses to start has logged the reason, and ends the process with its own code.
      if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
        throw e;
      }
    }
    return system;
  }

  private AutoCloseable listen(String host, int port) {
    var server = Http.get(system).newServerAt(host, port);
    ServerBinding binding = server.bind(this::handle).toCompletableFuture().join();
    return () -> close(binding);
  }

  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    request
        .getHeader(TimeoutAccess.class)
        .ifPresent(header -> header.timeoutAccess().updateHandler(late -> response(TIMED_OUT)));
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
