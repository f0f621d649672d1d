package org.raftactors.cluster.internal.map.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.support.monitoring.KeyTraffic;

/** The requests of one node's clients, by the partitions that own their keys in a map. */
public final class Traffic {
  private final Map<PartitionId, List<Long>> positions;
  private final double requestsPerPosition;

  /** Sorts a sample into partitions. */
  public Traffic(KeyTraffic.Sample sample, ClusterMap map) {
    this.positions =
        sample.positions().stream()
            .collect(Collectors.groupingBy(each -> map.partitions().at(each).id()));
    this.requestsPerPosition = sample.requestsPerSecond() / Math.max(1, sample.positions().size());
  }

  /** The partitions with the most requests, as many as a report takes. */
  public List<PartitionId> busiest() {
    return positions.keySet().stream()
        .sorted(Comparator.comparingDouble(this::requests).reversed())
        .limit(NodeReport.BUSIEST)
        .toList();
  }

  /** Requests per second for the keys of a partition. */
  public double requests(PartitionId partition) {
    return requestsPerPosition * positions.getOrDefault(partition, List.of()).size();
  }

  /** Positions that each stand for an equal share of these requests. */
  public List<Long> quantiles(PartitionId partition) {
    List<Long> all =
        positions.getOrDefault(partition, List.of()).stream()
            .sorted(Long::compareUnsigned)
            .toList();
    int count = Math.min(NodeReport.QUANTILES, all.size());
    return IntStream.range(0, count)
        .mapToObj(i -> all.get((2 * i + 1) * all.size() / (2 * count)))
        .toList();
  }
}
