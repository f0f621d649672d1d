package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The disk space that the manual tells an operator to plan. It is the rule for a run whose data
 * still grows at its end, as it does while request ids live for a day.
 *
 * @param data the size of a backup
 * @param partitions the number of busy partitions
 */
record DiskPlan(long data, int partitions) {

  private static final int TIMES_THE_DATA = 13;
  private static final long LOG_OF_A_PARTITION = 512L << 20;

  static String source(Place place) {
    return place.home().getFileName().toString();
  }

  /** Takes a backup, and compares the peak of each node's disk with the plan for that much data. */
  static void judge(
      ChaosCluster cluster, AgingSamples samples, Findings findings, ObjectNode levels) {
    Optional<Path> backup = cluster.places().get(0).backup();
    if (backup.isEmpty()) {
      findings.violation("the backup that measures the data has failed");
      return;
    }
    DiskPlan plan;
    try {
      int partitions = cluster.map(cluster.nodes().get(0)).size() + 1; // The views have one, too.
      plan = new DiskPlan(Files.size(backup.get()), partitions);
      Files.delete(backup.get());
    } catch (IOException e) {
      findings.doubt("the backup could not be measured: " + e);
      return;
    }
    levels.put("data", plan.data()).put("plannedDisk", plan.bytes());
    for (Place place : cluster.places()) {
      String name = source(place) + "." + Measure.DISK.label();
      List<Long> series = samples.of(source(place), Measure.DISK);
      plan.judge(name, series, findings);
      Measure.report(name, series, levels);
    }
  }

  long bytes() {
    return TIMES_THE_DATA * data + partitions * LOG_OF_A_PARTITION;
  }

  void judge(String name, List<Long> series, Findings findings) {
    long peak = series.stream().mapToLong(Long::longValue).max().orElse(0);
    if (peak > bytes()) {
      findings.violation(
          "%s reached %s bytes, but the manual plans %s for %s bytes of data in %s partitions"
              .formatted(name, peak, bytes(), data, partitions));
    }
  }
}
