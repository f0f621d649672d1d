package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.testkit.TestCluster;

/**
 * Fills one node with random values, overwrites them as fast as it can, and holds the peak of the
 * node's directory against the manual's factor. The factors apply to states that are much larger
 * than the buffers of RocksDB and the intervals of snapshots. So the test needs gibibytes of disk
 * in {@code java.io.tmpdir}, and runs only on request. A heap of 512 MiB is enough for any size.
 *
 * <ul>
 *   <li>{@code disk.mebibytes} is the size of the data, and switches the test on.
 *   <li>{@code disk.partitions} is the number of partitions, 1 by default.
 *   <li>{@code disk.overwrites} is the amount that is written to random keys after the fill, as a
 *       multiple of the data. The default is 4.
 *   <li>{@code disk.settings} is {@code default}, or {@code large} for the manual's settings for
 *       large states. Properties that begin with {@code raft-actors} override single settings.
 * </ul>
 *
 * <p>The manual's run for large states has {@code -Ddisk.mebibytes=3072 -Ddisk.partitions=16
 * -Ddisk.overwrites=2 -Ddisk.settings=large -Dtest.jvm.options=-Xmx512m}. It needs five times the
 * data, and 5 GiB more.
 */
@EnabledIfSystemProperty(named = "disk.mebibytes", matches = "[1-9]\\d*")
class DiskToPlanTest {
  private static final Duration SAMPLE_EVERY = Duration.ofMillis(200);

  private final long dataBytes = Long.getLong("disk.mebibytes", 0) << 20;
  private final int partitions = Integer.parseInt(System.getProperty("disk.partitions", "1"));
  private final int overwrites = Integer.parseInt(System.getProperty("disk.overwrites", "4"));

  /** Settings, and the multiple of the data that the manual plans for them. */
  private record Plan(Config settings, double factor) {
    static Plan named(String name) {
      return switch (name) {
        case "default" -> new Plan(ConfigFactory.empty(), 13);
        case "large" -> new Plan(ConfigFactory.parseResources("large-state.conf"), 5);
        default ->
            throw new IllegalArgumentException(
                "disk.settings is " + name + ", but must be default or large");
      };
    }
  }

  @Test
  void overwrittenData_needsAtMostTheDiskThatTheManualPlans() {
    Plan plan = Plan.named(System.getProperty("disk.settings", "default"));
    try (TestCluster cluster =
        TestCluster.builderPerSystem(RandomValues::application)
            .nodes(1)
            .settings(plan.settings())
            .settings("raft-actors.node.partitions = " + partitions)
            .settings(ConfigFactory.systemProperties().withOnlyPath("raft-actors"))
            .start()) {
      NodeId node = cluster.nodes().get(0);
      DiskWatch watch = new DiskWatch(cluster.directory(node), dataBytes);
      AtomicLong acknowledged = new AtomicLong();
      CompletableFuture<Done> load =
          new RandomValues(dataBytes).write(cluster, node, overwrites, acknowledged);
      // Each command has a deadline, so the load ends. Snapshots and compactions go on after it.
      await()
          .pollInSameThread()
          .pollInterval(SAMPLE_EVERY)
          .forever()
          .until(
              () -> {
                watch.sample(acknowledged.get());
                return load.isDone() && (load.isCompletedExceptionally() || watch.isAtRest());
              });
      watch.printResult();
      cluster.await(load);
      assertThat(watch.rowsFactor()).as("the rows, which cannot be compressed").isGreaterThan(0.9);
      assertThat(watch.peakFactor()).as("the peak").isLessThanOrEqualTo(plan.factor());
    }
  }
}
