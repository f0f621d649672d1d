package org.raftactors.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.pekko.Internals;
import org.raftactors.cluster.settings.HostCluster;
import org.raftactors.cluster.settings.NodeSettings;
import org.raftactors.cluster.settings.RefusalSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a process whose node cannot start: the actor system is shut down, then the process
 * ends with the exit code of {@link RaftNode.Refused}, if that is to end it, or with that of {@link
 * RaftNode.NotStarted} if the next start may succeed. An application that ends the process itself,
 * as soon as its actor system has terminated, keeps its own exit code. With {@code
 * terminate-when-refused = off}, the node only logs the reason.
 */
final class RefusedStart {

  private static final Logger LOG = LoggerFactory.getLogger(RefusedStart.class);

  private static final String SHUTDOWN = "pekko.coordinated-shutdown";

  private static final String PASSING_CODE =
      SHUTDOWN
          + "."
          + ConfigUtil.joinPath(
              "reason-overrides", RaftNode.NotStarted.class.getName(), "exit-code");

  /** An actor system that has not terminated by then hangs: the process ends all the same. */
  private static final long TERMINATION_SECONDS = 180;

  /** Between two looks at what the application does, which may end the process by itself. */
  private static final long LOOK_MILLIS = 500;

  private static final long FIRST_REMINDER_MILLIS = 2_000;
  private static final long REMINDER_MILLIS = 600_000;

  private static final String GRACE = NodeSettings.PATH + ".exit-grace";

  private static final AtomicInteger NODES = new AtomicInteger();

  /** Ends the process. Such threads do not wait for each other. */
  private static final class ExitThread extends Thread {
    ExitThread(Runnable exit) {
      super(exit, "raft-node-exit");
    }
  }

  private RefusedStart() {}

  /**
   * An application that makes another node goes on: its process is not ended for the one before.
   */
  static void nodeIsMade() {
    NODES.incrementAndGet();
  }

  /**
   * Begins the end. Does nothing more than log if a shutdown is under way already.
   *
   * @param passing true if the next start may succeed without a change
   */
  static void shutDown(ActorSystem<?> system, String reason, boolean passing) {
    LOG.error("the node cannot start: {}", reason);
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    if (Internals.isTerminating(system) || isLeftToItsOwner(system)) {
      return;
    }
    Config how = exit(system.settings().config());
    if (how.getBoolean("exit-jvm")) {
      int code =
          passing ? system.settings().config().getInt(PASSING_CODE) : how.getInt("exit-code");
      int made = NODES.get();
      // Not a daemon: else the process could end before it, with 0.
      new ExitThread(() -> exit(system, code, made)).start();
    }
    var unused = shutdown.runAll(new RaftNode.NotStarted(reason, passing));
  }

  /** Shuts the actor system down for a node that had started before it was refused. */
  static void shutDownLater(ActorSystem<?> system, String reason) {
    RaftNode.Refused refused = new RaftNode.Refused(reason);
    if (isLeftToItsOwner(system)) {
      LOG.error("{}", refused);
    } else {
      LOG.error("shutting down: {}", refused);
      var unused = CoordinatedShutdown.get(system).runAll(refused);
    }
  }

  private static boolean isLeftToItsOwner(ActorSystem<?> system) {
    Config config = system.settings().config();
    return !RefusalSettings.readOrDefaults(config).terminates()
        || HostCluster.isOtherMember(config);
  }

  private static Config exit(Config config) {
    Config general = config.getConfig(SHUTDOWN);
    String path = ConfigUtil.joinPath("reason-overrides", RaftNode.Refused.class.getName());
    return general.hasPath(path) ? general.getConfig(path).withFallback(general) : general;
  }

  private static void exit(ActorSystem<?> system, int code, int made) {
    try {
      system.getWhenTerminated().toCompletableFuture().get(TERMINATION_SECONDS, TimeUnit.SECONDS);
      if (!awaitApplication(system, code, made)) {
        return;
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the actor system did not terminate in time", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    System.exit(code);
  }

  /** Waits for the application's threads. Returns false if the application makes another node. */
  private static boolean awaitApplication(ActorSystem<?> system, int code, int made)
      throws InterruptedException {
    Optional<Duration> grace =
        RefusalSettings.readOrDefaults(system.settings().config()).exitGrace();
    long limit = grace.map(Duration::toMillis).orElse(Long.MAX_VALUE);
    for (long waited = LOOK_MILLIS; ; waited += LOOK_MILLIS) {
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      if (NODES.get() != made) {
        return false;
      }
      List<String> threads = applicationThreads();
      if (threads.isEmpty()) {
        return true;
      } else if (waited >= limit) {
        LOG.warn(
            "the process ends with code {}, although the threads {} still run after {} = {} ms",
            code,
            threads,
            GRACE,
            limit);
        return true;
      } else if (waited % REMINDER_MILLIS == FIRST_REMINDER_MILLIS) {
        LOG.warn(
            "The actor system has terminated, because its node cannot start. The process ends with"
                + " code {} when the threads {} have ended. {} = {} limits this wait",
            code,
            threads,
            GRACE,
            system.settings().config().getValue(GRACE).unwrapped());
      }
    }
  }

  /** Names the threads that would keep the process alive without this class. */
  private static List<String> applicationThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.isDaemon() && !(thread instanceof ExitThread))
        .map(Thread::getName)
        // The launcher waits in this thread after main has returned. Only its name tells it apart.
        .filter(name -> !name.equals("DestroyJavaVM"))
        .sorted()
        .toList();
  }
}
