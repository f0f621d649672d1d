package org.raftactors.spring;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.internal.support.process.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.Ordered;

/**
 * Ties a node to Spring's life cycle. The node starts before the web server, and stops after it,
 * but before any bean is closed. Spring's readiness waits for the node, and then follows its
 * health.
 */
final class NodeRunner implements SmartLifecycle, ApplicationRunner, Ordered {

  private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);
  private static final NodeHealth ENDED =
      new NodeHealth(false, false, List.of("its actor system has terminated"));

  private final ApplicationContext context;
  private final ActorSystem<?> system;
  private final RaftNode node;
  private final Supplier<CompletionStage<?>> start;
  private final CompletableFuture<?> terminated;
  private final ScheduledExecutorService checks;
  private volatile @Nullable CompletableFuture<?> serving;

  NodeRunner(
      ApplicationContext context,
      ActorSystem<?> system,
      RaftNode node,
      Supplier<CompletionStage<?>> start) {
    this.context = context;
    this.system = system;
    this.node = node;
    this.start = start;
    this.terminated = system.getWhenTerminated().toCompletableFuture();
    this.checks = Threads.timer("raft-health");
  }

  @Override
  public void start() {
    if (checks.isShutdown()) {
      throw new IllegalStateException("node " + node.id() + " can start only in a new context");
    }
    // The start comes first, because only its failure names the cause of a refusal.
    CompletionStage<?> started = StartFailure.during(start);
    serving = started.thenCompose(any -> node.serve(() -> () -> {})).toCompletableFuture();
  }

  @Override
  public void run(ApplicationArguments arguments) {
    try {
      Objects.requireNonNull(serving, "the node was stopped while it started").join();
    } catch (CompletionException e) {
      if (!isRunning()) { // The context is being closed, which Spring must not report as a failure.
        throw new SpringApplication.AbandonedRunException();
      }
      var reason = CoordinatedShutdown.get(system).getShutdownReason().orElse(null);
      boolean mayPass = reason instanceof RaftNode.NotStarted why && why.mayPass();
      throw new StartFailure(Objects.requireNonNullElse(e.getCause(), e), mayPass);
    }
    var unused = checks.scheduleWithFixedDelay(this::checkOrLog, 1, 1, TimeUnit.SECONDS);
  }

  /** An exception, as from a listener of the application, would end the schedule. */
  private void checkOrLog() {
    try {
      var health = terminated.isDone() ? null : node.healthIgnoringLeaderless();
      publish(health == null ? ENDED : join(health.toCompletableFuture()));
    } catch (RuntimeException e) {
      LOG.warn("The health of node {} could not be passed on to Spring", node.id(), e);
    }
  }

  private static NodeHealth join(CompletableFuture<NodeHealth> health) {
    var late = new NodeHealth(true, false, List.of("it has not reported its health in time"));
    return health.completeOnTimeout(late, 10, TimeUnit.SECONDS).join();
  }

  /** Takes back only its own refusal of traffic, and never that of the application. */
  private void publish(NodeHealth health) {
    var spring = context.getBean(ApplicationAvailability.class);
    var last = spring.getLastChangeEvent(ReadinessState.class);
    if (!isRunning()) {
      return;
    }
    if (!health.live() && spring.getLivenessState() == LivenessState.CORRECT) {
      LOG.error("Node {} has ended, so restart this process: {}", node.id(), health.problems());
      AvailabilityChangeEvent.publish(context, this, LivenessState.BROKEN);
    }
    if (!health.ready() && spring.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC) {
      LOG.warn("Node {} is not ready: {}", node.id(), health.problems());
      AvailabilityChangeEvent.publish(context, this, ReadinessState.REFUSING_TRAFFIC);
    } else if (health.ready()
        && last != null
        && last.getSource() == this
        && last.getState() == ReadinessState.REFUSING_TRAFFIC) {
      LOG.info("Node {} is ready again", node.id());
      AvailabilityChangeEvent.publish(context, this, ReadinessState.ACCEPTING_TRAFFIC);
    }
  }

  @Override
  public void stop() {
    checks.shutdown();
    if (HostCluster.hasRole(system.settings().config())) {
      terminateSystem(); // The coordinated shutdown stops a guest after its shards have moved.
    } else if (!terminated.isDone()) {
      CompletableFuture.anyOf(node.stop().toCompletableFuture(), terminated).join();
    }
  }

  /**
   * Waits for all actors, but not for the application's callbacks at termination, which may wait
   * for this context. Pekko runs the newest callback first.
   */
  private void terminateSystem() {
    var ended = new CompletableFuture<Boolean>();
    try {
      system.classicSystem().registerOnTermination((Runnable) () -> ended.complete(true));
    } catch (RejectedExecutionException alreadyEnded) {
      return;
    }
    system.terminate();
    ended.join();
  }

  @Override
  public boolean isRunning() {
    return serving != null && !checks.isShutdown();
  }

  /** Spring 7 asks this before it stops a cached context of tests, to start it again later. */
  public boolean isPauseable() {
    return false;
  }

  /** The application's own life cycles, whose phase is 0 or higher, can use the node. */
  @Override
  public int getPhase() {
    return -1;
  }

  /** The application's own runners find a node that serves. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
