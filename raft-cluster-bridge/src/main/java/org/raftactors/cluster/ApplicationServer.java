package org.raftactors.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.cluster.internal.support.storage.PassingFailure;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server of the application, as {@link RaftNode#serve} describes it. It is opened at most once,
 * and an opened server is closed exactly once. Both steps may block, so each gets its own thread.
 */
final class ApplicationServer {

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationServer.class);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final int CHECKS_BETWEEN_WARNINGS = 300;

  /** One partition without a majority must not keep callers from the other partitions for good. */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;
  private final Callable<? extends AutoCloseable> opener;
  private final Supplier<CompletionStage<NodeHealth>> health;

  /** Set by whichever comes first: the opening, or a stop that prevents it. */
  private final AtomicBoolean decided = new AtomicBoolean();

  private final CompletableFuture<AutoCloseable> opened = new CompletableFuture<>();
  private final CompletableFuture<Done> stopRequested = new CompletableFuture<>();
  private final CompletableFuture<Done> closed;
  private volatile boolean waitIsOver;

  ApplicationServer(
      ActorSystem<?> system,
      Callable<? extends AutoCloseable> opener,
      Supplier<CompletionStage<NodeHealth>> health) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.opener = opener;
    this.health = health;
    this.closed =
        stopRequested
            .thenCompose(requested -> opened)
            .thenAcceptAsync(ApplicationServer::closeNow, this::runOnNewThread)
            .handle((nothing, neverOpened) -> Done.getInstance());
  }

  /** Begins to wait for the node, and completes when the server is open. */
  CompletionStage<Done> openWhenReady(CompletionStage<?> started) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(CoordinatedShutdown.PhaseServiceUnbind(), "raft-server", this::close);
    shutdown.addTask(CoordinatedShutdown.PhaseServiceRequestsDone(), "raft-server", this::close);
    var unused = started.thenRunAsync(() -> waitIsOver = true, process.delayed(LONGEST_WAIT));
    check(1);
    return opened.thenApply(server -> Done.getInstance());
  }

  /** Closes the server, or prevents its opening. The result never fails. */
  CompletableFuture<Done> close() {
    if (decided.compareAndSet(false, true)) {
      opened.completeExceptionally(
          new NodeStartException("the server was not opened, because its node has stopped"));
    }
    stopRequested.complete(Done.getInstance());
    return closed.copy();
  }

  private void check(long number) {
    var unused = health.get().thenAccept(found -> onHealth(found, number));
  }

  private void onHealth(NodeHealth found, long number) {
    if (Internals.isTerminating(system)) {
      var unused = close();
    } else if ((found.ready() || waitIsOver) && decided.compareAndSet(false, true)) {
      if (!found.ready()) {
        LOG.warn(
            "The application's server opens although the node is not ready: {}", found.problems());
      }
      runOnNewThread(this::openNow);
    } else if (!decided.get()) {
      if (number % CHECKS_BETWEEN_WARNINGS == 0) {
        LOG.warn("The application's server waits until the node is ready: {}", found.problems());
      }
      process.delayed(CHECK_INTERVAL).execute(() -> check(number + 1));
    }
  }

  private void openNow() {
    try {
      opened.complete(opener.call());
      LOG.info("The application's server is open");
    } catch (Exception | Error e) {
      String reason = "the application's server could not be opened: " + e;
      RefusedStart.shutDown(system, reason, PassingFailure.isIn(e));
      opened.completeExceptionally(new NodeStartException(reason, e));
    }
  }

  private static void closeNow(AutoCloseable server) {
    try {
      server.close();
    } catch (Exception e) {
      LOG.warn("The application's server did not close properly. The node stops anyway", e);
    }
  }

  private void runOnNewThread(Runnable step) {
    process.startThread("raft-application-server", step);
  }
}
