package org.raftactors.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RefusalSettings;
import org.raftactors.internal.support.process.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a process whose node cannot start: the actor system is shut down, then the process
 * ends with the exit code of {@link RaftNode.Refused}, if that is to end it, or with that of {@link
 * RaftNode.NotStarted} if the next start may succeed. An application that ends the process itself,
 * as soon as its actor system has terminated, keeps its own exit code. With {@code
 * terminate-when-refused = off}, the node only logs the reason.
 *
 * <p>Pekko cannot end the process here, because it would not wait for the application to handle the
 * failure. A JVM whose last thread ends cannot be given an exit code either. So this class waits
 * for the application's threads, and then calls {@link System#exit}, if {@code exit-jvm} asks for
 * that.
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

  /** The time in which even a daemon thread of the application can end the process first. */
  private static final long HEAD_START_MILLIS = 500;

  private static final long FIRST_REMINDER_MILLIS = 2_000;
  private static final long REMINDER_MILLIS = 600_000;

  private static final String GRACE = NodeSettings.PATH + ".exit-grace";

  /** The threads that are to end the process. They do not wait for each other. */
  private static final Queue<Thread> EXITS = new ConcurrentLinkedQueue<>();

  private RefusedStart() {}

  /**
   * An application that makes another node goes on: its process is not ended for the one before.
   */
  static void nodeIsMade() {
    for (Thread exit = EXITS.poll(); exit != null; exit = EXITS.poll()) {
      exit.interrupt();
    }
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
      Thread exit = Threads.daemon("raft-node-exit", () -> exit(system, code));
      // As a daemon, it would let the process end with 0.
      exit.setDaemon(false);
      EXITS.add(exit);
      exit.start();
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

  private static void exit(ActorSystem<?> system, int code) {
    try {
      system.getWhenTerminated().toCompletableFuture().get(TERMINATION_SECONDS, TimeUnit.SECONDS);
      awaitApplication(system, code);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the actor system did not terminate in time", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (EXITS.contains(Thread.currentThread())) {
      System.exit(code);
    }
  }

  private static void awaitApplication(ActorSystem<?> system, int code)
      throws InterruptedException {
    Config config = system.settings().config();
    Optional<Duration> grace = RefusalSettings.readOrDefaults(config).exitGrace();
    long limit = grace.map(Duration::toMillis).orElse(Long.MAX_VALUE);
    long began = System.nanoTime();
    TimeUnit.MILLISECONDS.sleep(HEAD_START_MILLIS);
    for (long due = FIRST_REMINDER_MILLIS; ; due += REMINDER_MILLIS) {
      List<String> threads = joinUntil(began + TimeUnit.MILLISECONDS.toNanos(Math.min(due, limit)));
      if (threads.isEmpty()) {
        return;
      } else if (due >= limit) {
        LOG.warn(
            "the process ends with code {}, although the threads {} still run after {} = {} ms",
            code,
            threads,
            GRACE,
            limit);
        return;
      }
      LOG.warn(
          "The actor system has terminated, because its node cannot start. The process ends with"
              + " code {} when the threads {} have ended. {} = {} limits this wait",
          code,
          threads,
          GRACE,
          config.getValue(GRACE).unwrapped());
    }
  }

  /** Waits for the application's threads, and names those that still run at the deadline. */
  private static List<String> joinUntil(long deadline) throws InterruptedException {
    while (true) {
      List<Thread> threads =
          Thread.getAllStackTraces().keySet().stream()
              .filter(RefusedStart::isOfApplication)
              .toList();
      long left = deadline - System.nanoTime();
      if (threads.isEmpty() || left <= 0) {
        return threads.stream().map(Thread::getName).sorted().toList();
      }
      TimeUnit.NANOSECONDS.timedJoin(threads.get(0), left);
    }
  }

  /**
   * After {@code main} has returned, the JVM's launcher waits in a native thread. That runs no Java
   * code, and unlike a thread that is just starting, it has inherited no class loader.
   */
  private static boolean isOfApplication(Thread thread) {
    return !thread.isDaemon()
        && !EXITS.contains(thread)
        && (thread.getContextClassLoader() != null || thread.getStackTrace().length > 0);
  }
}
