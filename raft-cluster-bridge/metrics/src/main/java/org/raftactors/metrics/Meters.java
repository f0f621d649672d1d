package org.raftactors.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.raftactors.internal.support.monitoring.Histogram;

/** Meters with common tags, which are removed together. Used under the lock of the binder. */
final class Meters {

  private final MeterRegistry registry;
  private final Tags common;
  private final List<Meter> meters = new ArrayList<>();

  Meters(MeterRegistry registry, Tags common) {
    this.registry = registry;
    this.common = common;
  }

  /** Makes another group with more tags, which has to be removed separately. */
  Meters with(Tags more) {
    return new Meters(registry, common.and(more));
  }

  static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  // Micrometer holds the object of a meter weakly, and its function strongly.

  void gauge(String name, String help, DoubleSupplier value, String... tags) {
    meters.add(
        Gauge.builder(name, this, any -> value.getAsDouble())
            .description(help)
            .tags(common.and(tags))
            .register(registry));
  }

  void flag(String name, String help, BooleanSupplier value, String... tags) {
    gauge(name, help, () -> value.getAsBoolean() ? 1 : 0, tags);
  }

  void time(String name, String help, DoubleSupplier nanos) {
    meters.add(
        TimeGauge.builder(name, this, TimeUnit.NANOSECONDS, any -> nanos.getAsDouble())
            .description(help)
            .tags(common)
            .register(registry));
  }

  void counter(String name, String help, DoubleSupplier total, String... tags) {
    meters.add(
        FunctionCounter.builder(name, this, any -> total.getAsDouble())
            .description(help)
            .tags(common.and(tags))
            .register(registry));
  }

  HistogramFeed timer(
      String name, String help, Supplier<List<Histogram.Bucket>> nanos, String... tags) {
    Timer timer =
        Timer.builder(name)
            .description(help)
            .tags(common.and(tags))
            .serviceLevelObjectives(
                bounds(nanos.get()).mapToObj(Duration::ofNanos).toArray(Duration[]::new))
            .register(registry);
    meters.add(timer);
    return new HistogramFeed(nanos, value -> timer.record(value, TimeUnit.NANOSECONDS));
  }

  HistogramFeed summary(String name, String help, Supplier<List<Histogram.Bucket>> values) {
    DistributionSummary summary =
        DistributionSummary.builder(name)
            .description(help)
            .tags(common)
            .serviceLevelObjectives(bounds(values.get()).asDoubleStream().toArray())
            .register(registry);
    meters.add(summary);
    return new HistogramFeed(values, summary::record);
  }

  private static LongStream bounds(List<Histogram.Bucket> buckets) {
    return buckets.stream()
        .mapToLong(Histogram.Bucket::upperBound)
        .filter(bound -> bound != Long.MAX_VALUE);
  }

  void remove() {
    meters.forEach(registry::remove);
    meters.clear();
  }
}
