package org.raftactors.examples.metrics;

import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.metrics.RaftMetrics;

/** The meters of a node and of its JVM, in Prometheus' text format. */
final class Scraper {

  private final PrometheusMeterRegistry registry;
  private final RaftMetrics metrics;

  Scraper(ActorSystem<?> system) {
    // #bind
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    RaftMetrics metrics = RaftMetrics.of(system);
    metrics.bindTo(registry);
    // #bind
    new JvmMemoryMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    this.registry = registry;
    this.metrics = metrics;
  }

  String scrape() {
    metrics.refresh();
    return registry.scrape();
  }
}
