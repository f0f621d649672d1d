package org.raftactors.cluster.internal.support.pekko;

import com.typesafe.config.Config;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterHeartbeatSender;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.DefaultFailureDetectorRegistry;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;
import org.apache.pekko.remote.PhiAccrualFailureDetector;

/**
 * The failure detector that {@code raft-node.conf} gives Pekko Cluster, which makes one for each
 * monitored member. By itself, it is Pekko's own detector with Pekko's settings. Once a node has
 * called {@link #start}, Pekko sends further heartbeats, and a member is also unreachable while
 * {@link MissedHeartbeats} finds it overdue. Nothing is durable. For any thread.
 *
 * <p>A downing provider ends processes on these verdicts, so it needs Pekko's cautious timing. A
 * configuration file cannot depend on whether a later file names a provider. So {@code
 * raft-node.conf} changes none of Pekko's intervals, and the node decides from the final settings.
 */
public final class QuickFailureDetector implements FailureDetector, FailureDetectorWithAddress {

  private final PhiAccrualFailureDetector pekkos;
  private final MissedHeartbeats missed = new MissedHeartbeats();

  /** Pekko calls this constructor by reflection. */
  public QuickFailureDetector(Config config, EventStream events) {
    pekkos = new PhiAccrualFailureDetector(config, events);
  }

  /**
   * Tells whether the configuration names this detector, as only {@code raft-node.conf} does, and
   * no downing provider, which an application needs for its own singletons and shards.
   */
  public static boolean isNamedWithoutDowning(Config config) {
    Config cluster = config.getConfig("pekko.cluster");
    return cluster
            .getString("failure-detector.implementation-class")
            .equals(QuickFailureDetector.class.getName())
        && cluster.getString("downing-provider-class").isEmpty();
  }

  /**
   * Tells whether a node may make Pekko's verdicts quick. It may if the configuration names this
   * detector and no downing provider, and leaves the timing of verdicts to Pekko's defaults.
   */
  public static boolean isWanted(Config config) {
    Config cluster = config.getConfig("pekko.cluster");
    return isNamedWithoutDowning(config)
        && Stream.of(
                "failure-detector.heartbeat-interval",
                "failure-detector.acceptable-heartbeat-pause",
                "failure-detector.threshold",
                "failure-detector.min-std-deviation",
                "failure-detector.max-sample-size",
                "unreachable-nodes-reaper-interval")
            .allMatch(key -> "reference.conf".equals(cluster.getValue(key).origin().resource()));
  }

  /** Starts the rounds of heartbeats, which end with the actor system. */
  public static void start(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    var classic = system.classicSystem();
    ActorSelection sender =
        classic.actorSelection(cluster.clusterCore().path().child("heartbeatSender"));
    // The rounds share the threads of Pekko's heartbeats, so both are delayed together.
    var unused =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                MissedHeartbeats.ROUND,
                MissedHeartbeats.ROUND,
                () -> round(cluster, sender),
                classic.dispatchers().lookup(cluster.settings().UseDispatcher()));
  }

  private static void round(Cluster cluster, ActorSelection sender) {
    if (cluster.isTerminated()) {
      return;
    }
    var registry = (DefaultFailureDetectorRegistry<Address>) cluster.failureDetector();
    boolean isDue = false;
    boolean hasChanged = false;
    for (Address address :
        StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
            .map(Member::address)
            .distinct()
            .toList()) {
      var found = registry.failureDetector(address);
      if (found.isDefined() && found.get() instanceof QuickFailureDetector detector) {
        hasChanged |= detector.missed.beginRound();
        isDue |= detector.missed.isDue();
      }
    }
    if (hasChanged) {
      // Pekko itself asks its detectors only once a second.
      cluster
          .clusterCore()
          .tell(InternalClusterAction.ReapUnreachableTick$.MODULE$, ActorRef.noSender());
    }
    if (isDue) {
      sender.tell(ClusterHeartbeatSender.HeartbeatTick$.MODULE$, ActorRef.noSender());
    }
  }

  @Override
  public boolean isAvailable() {
    return !missed.isOverdue() && pekkos.isAvailable();
  }

  @Override
  public boolean isMonitoring() {
    return pekkos.isMonitoring();
  }

  @Override
  public void heartbeat() {
    pekkos.heartbeat();
    missed.answered();
  }

  @Override
  public void setAddress(String address) {
    pekkos.setAddress(address);
  }
}
