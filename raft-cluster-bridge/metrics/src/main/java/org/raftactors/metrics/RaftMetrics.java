package org.raftactors.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.RaftNode;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.Threads;
import org.slf4j.LoggerFactory;

/**
 * The meters of a node: {@code RaftMetrics.of(system).bindTo(registry)}, before or after its start.
 * Each has the tag {@code node}.
 *
 * <p>Replicas and store count for themselves, and never call Micrometer. A thread of this class
 * copies their figures once a second, and adds and removes the meters of replicas. Neither it nor a
 * scrape waits for an actor or a disk. It ends with the actor system.
 *
 * <p>The route {@code /metrics} of the server for operators has a registry of its own. If you do
 * not use that route, you can exclude the dependency {@code micrometer-registry-prometheus}, for
 * which Spring Boot would otherwise configure a registry. In a client without a replica, the tag
 * {@code node} is its host and port. The meters of a replica disappear when the replica leaves the
 * node. A histogram includes the values from before its binding, unless there were more than
 * 500,000.
 *
 * <p><b>Cost.</b> Each replica has 14 series, and a leader has two more for each follower. The
 * following figures are for a single node with 1,000 idle partitions, as processor time on two
 * cores. Each second, the replicas take about 3 ms to publish their figures, even without this
 * class, and copying the figures takes 3 to 7 ms. A scrape of 14,217 series (0.8 MB) takes 40 to 50
 * ms, and the first binding and scrape take 0.7 s. The meters hold 12 MB of heap.
 *
 * <p>To reduce the cost, give your registry a {@code MeterFilter} that denies all meters with the
 * tag {@code partition}. About 350 series remain, but some of the supplied alerts and dashboard
 * panels then stop working.
 */
public final class RaftMetrics implements MeterBinder, AutoCloseable {

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(RaftMetrics.class));
  private final ActorSystem<?> system;
  private final RaftNode node;
  private final Map<MeterRegistry, NodeMeters> bound = new HashMap<>();
  private final ScheduledExecutorService refresher = Threads.timer("raft-metrics");

  private RaftMetrics(ActorSystem<?> system) {
    this.system = system;
    this.node = RaftNode.get(system);
  }

  /**
   * Makes a binder. Make one for a node, and bind it to any number of registries.
   *
   * @param system the actor system of the node
   * @return not bound yet
   */
  public static RaftMetrics of(ActorSystem<?> system) {
    RaftMetrics metrics = new RaftMetrics(system);
    var unused = system.getWhenTerminated().thenRun(metrics::close);
    return metrics;
  }

  /**
   * Registers the meters. A second call for the same registry does nothing.
   *
   * @throws IllegalStateException if this binder was closed, or the actor system has terminated
   */
  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    if (refresher.isShutdown()) {
      throw new IllegalStateException("the metrics of node " + node.id() + " are closed");
    }
    if (bound.isEmpty()) {
      var unused = refresher.scheduleWithFixedDelay(this::refreshOrLog, 1, 1, TimeUnit.SECONDS);
    }
    bound.computeIfAbsent(registry, any -> new NodeMeters(registry, system, node)).refresh();
  }

  /** Copies the figures now, for instance just before a scrape. */
  public synchronized void refresh() {
    bound.values().forEach(NodeMeters::refresh);
  }

  /** An exception would end the schedule, and leave the meters standing without a word. */
  private void refreshOrLog() {
    try {
      refresh();
    } catch (RuntimeException e) {
      log.warn("the metrics of node {} could not be refreshed", node.id(), e);
    }
  }

  /** Removes all meters, and ends the thread. */
  @Override
  public synchronized void close() {
    refresher.shutdown();
    bound.values().forEach(NodeMeters::remove);
    bound.clear();
  }
}
