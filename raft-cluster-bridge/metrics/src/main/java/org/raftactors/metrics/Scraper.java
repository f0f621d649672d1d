package org.raftactors.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Gives the meters of a process and of its JVM in the text format of Prometheus. Its registry is
 * private, so the registries of the application do not change. The route {@code /metrics} of {@code
 * raft-cluster-admin} finds this class by its name.
 */
final class Scraper implements Supplier<String> {

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** The binder of a node, or the meters of a client, which Micrometer holds only weakly. */
  @SuppressWarnings({"UnusedVariable", "FieldCanBeLocal"})
  private final Object bound;

  private final Runnable refresh;

  /** Binds the meters of a node, or of a client without a replica. */
  Scraper(ActorSystem<?> system) {
    if (system.settings().config().getString("raft-actors.node.node-id").isEmpty()) {
      Address self = system.address();
      String name = self.getHost().orElse("") + ":" + self.getPort().orElse(0);
      Meters meters = new Meters(registry, Tags.of("node", name));
      NodeMeters.registerOfAnyProcess(meters, system);
      Runnable durations = ClientMeters.durations(meters, Monitor.get(system));
      ProjectionMeters projections = new ProjectionMeters(meters, system);
      CallMeters calls = new CallMeters(meters, system); // A RaftGroup makes calls, too.
      refresh =
          () -> {
            durations.run();
            projections.refresh();
            calls.refresh();
          };
      bound = meters;
    } else {
      RaftMetrics metrics = RaftMetrics.of(system);
      metrics.bindTo(registry);
      refresh = metrics::refresh;
      bound = metrics;
    }
    new JvmMemoryMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
  }

  @Override
  public String get() {
    refresh.run();
    return registry.scrape();
  }
}
