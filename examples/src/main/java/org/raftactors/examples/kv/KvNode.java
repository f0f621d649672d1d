package org.raftactors.examples.kv;

import com.typesafe.config.Config;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.admin.internal.server.PortCheck;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.http.WebRoutes;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.state.StateStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program of one node: command line in, HTTP service out, until a signal ends it.
 *
 * <p>Stopping is Pekko's coordinated shutdown: leadership is handed over, no new connections are
 * accepted, the last requests are answered, the replicas stop, the store is closed. The process
 * ends with 0 after that. It ends with another status, and one line on stderr, if the node was
 * refused, was downed or has failed.
 */
public final class KvNode {

  private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);

  /** Longest time for a clean stop; after it the process just ends. */
  private static final Duration STOPPING = Duration.ofMinutes(2);

  private static final String BIND = "pekko.remote.artery.bind.";

  private static volatile boolean signalled;

  /** Adds routes beside those of the service. */
  interface MoreRoutes {
    void add(
        WebRoutes routes, ActorSystem<?> system, RaftClient<KvCommand, KvQuery, KvResult> client);
  }

  private KvNode() {}

  /**
   * Runs a node until it is stopped or fails.
   *
   * @param arguments see {@code --help}
   */
  public static void main(String[] arguments) {
    run(arguments, (routes, system, client) -> {});
  }

  static void run(String[] arguments, MoreRoutes more) {
    if (List.of(arguments).contains("--help")) {
      System.out.print(NodeArguments.help());
      return;
    }
    NodeArguments parsed;
    try {
      parsed = NodeArguments.parse(arguments);
    } catch (BadArgumentException e) {
      fail(2, e.getMessage() + " (--help shows all arguments)");
      return;
    }
    ActorSystem<Void> system;
    try {
      Config config = parsed.config();
      PortCheck.require(
          "--port", config.getString(BIND + "hostname"), config.getInt(BIND + "port"));
      PortCheck.require("--http-port", parsed.bind(), parsed.httpPort());
      NodeSecurity.checkFiles(config);
      system = ActorSystem.create(Behaviors.empty(), "kv", config);
    } catch (Exception e) { // Pekko throws checked ones, too
      fail(1, reason(e));
      return;
    }
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "say-why", () -> sayWhy(system));
    StopSignal.onFirst(() -> stopOnSignal(system));
    KvLimits limits;
    RaftNode node;
    try {
      limits = KvLimits.from(system.settings().config());
      node = RaftNode.get(system);
    } catch (RuntimeException e) {
      fail(1, reason(e)); // nothing runs yet that would have to be stopped
      return;
    }
    try {
      serve(system, parsed, limits, node, more);
    } catch (IOException | RuntimeException | ExecutionException e) {
      if (signalled) {
        return; // A start that was cut short: the shutdown knows how to end.
      }
      stop(system, CoordinatedShutdown.unknownReason());
      boolean isRemoved = e.getCause() instanceof NodeStartException refusal && refusal.isRemoved();
      fail(isRemoved ? 78 : 1, reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(1, "interrupted");
    }
  }

  private static void serve(
      ActorSystem<Void> system,
      NodeArguments arguments,
      KvLimits limits,
      RaftNode node,
      MoreRoutes more)
      throws IOException, ExecutionException, InterruptedException {

    RaftApplication<KvCommand, KvQuery, KvResult> application = KvMachines.application(system);
    RaftClient<KvCommand, KvQuery, KvResult> client = node.client(application);
    KvBackend backend = new RaftBackend(system, node, client, limits.requestTimeout());
    WebRoutes routes = new WebRoutes();
    more.add(routes, system, client);
    // HTTP comes first: a node that waits for others can say so.
    String scheme =
        KvServer.open(system, arguments.bind(), arguments.httpPort(), routes, backend, limits);
    LOG.info(
        "Node {} listens for clients at {}://{}:{}",
        arguments.nodeId(),
        scheme,
        arguments.host(),
        arguments.httpPort());
    if (KvMachines.isOnDisk(node.start(application).toCompletableFuture().get().clusterId())) {
      StateStore.get(system); // A node without replicas must also delete the rows that are left.
    }
    system.getWhenTerminated().toCompletableFuture().get();
  }

  /**
   * Ends the process after a clean stop, with 0. If a shutdown has begun already, that one ends the
   * process, and its own status stands.
   */
  private static void stopOnSignal(ActorSystem<Void> system) {
    if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
      signalled = true;
      System.exit(stop(system, CoordinatedShutdown.jvmExitReason()) ? 0 : 1);
    }
  }

  /** A node that runs already can still be found out not to belong here, or be downed. */
  private static CompletionStage<Done> sayWhy(ActorSystem<Void> system) {
    CoordinatedShutdown.get(system)
        .getShutdownReason()
        .flatMap(KvNode::why)
        .ifPresent(why -> System.err.println("kv-node: " + KvMachines.explained(why)));
    return CompletableFuture.completedStage(Done.getInstance());
  }

  private static Optional<String> why(CoordinatedShutdown.Reason reason) {
    if (CoordinatedShutdown.clusterDowningReason().equals(reason)) {
      return Optional.of("this node was downed: it must be started again to take part");
    }
    return reason instanceof RaftNode.Refused || reason instanceof RaftNode.OtherCluster
        ? Optional.of(reason.toString())
        : Optional.empty();
  }

  private static boolean stop(ActorSystem<Void> system, CoordinatedShutdown.Reason reason) {
    CompletionStage<Done> stopped = CoordinatedShutdown.get(system).runAll(reason);
    try {
      stopped.toCompletableFuture().get(STOPPING.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      System.err.println("kv-node: stopping failed: " + reason(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private static void fail(int status, String reason) {
    System.err.println("kv-node: " + KvMachines.explained(reason).replaceAll("\\s*\\R\\s*", " "));
    System.err.flush();
    System.exit(status);
  }

  /** Message of the innermost cause, or its class if it has none. */
  private static String reason(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof ExecutionException || cause instanceof CompletionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = cause.getMessage();
    return message == null ? cause.toString() : message;
  }
}
