package org.raftactors.cluster.internal.map.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Fleet.node;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.NodeReport.Figures;
import org.raftactors.cluster.internal.map.system.Fleet;
import org.raftactors.internal.support.monitoring.StateSize;

class ReportsTest {
  private final Fleet fleet = new Fleet(2, "", "");

  private static NodeReport report(int node, double requests, @Nullable StateSize size) {
    Figures first =
        new Figures(
            new PartitionId(1),
            requests,
            List.of(),
            Optional.ofNullable(size),
            size == null ? 0 : 7,
            Optional.empty());
    return new NodeReport(
        node(node), true, 1, true, List.of(first), 10L * node, 3L * node, false, Optional.empty());
  }

  @Test
  void usage_addsUpAllNodes_unlessOneIsMissing() {
    NodeReport follower = report(2, 5, null);
    Reports all = new Reports(List.of(report(1, 7, new StateSize(100, 11, true)), follower), true);

    assertThat(all.usage(fleet.partition(1)))
        .isEqualTo(new Usage(Optional.of(12L), Optional.of(111L)));
    assertThat(all.mostBytes(fleet.partition(2))).isEqualTo(20);
    assertThat(all.mostStoredBytes(fleet.partition(1))).isEqualTo(7);
    assertThat(all.mostStoredBytes(fleet.partition(2))).isEqualTo(6);
    assertThat(new Reports(List.of(follower), false).usage(fleet.partition(1)))
        .isEqualTo(new Usage(Optional.empty(), Optional.empty()));
  }

  @Test
  void largestReport_fitsTheSmallestFrame() {
    long most = Long.MAX_VALUE;
    List<Figures> figures =
        IntStream.range(0, NodeReport.MOST_ASKED + NodeReport.BUSIEST + NodeReport.LARGEST)
            .mapToObj(
                i -> Collections.nCopies(i < NodeReport.BUSIEST ? NodeReport.QUANTILES : 0, most))
            .map(
                quantiles ->
                    new Figures(
                        new PartitionId(most),
                        0.1,
                        quantiles,
                        Optional.of(new StateSize(most, most, true)),
                        most,
                        Optional.empty()))
            .toList();

    assertThat(
            CborCodec.evolving(NodeReport.class)
                .encode(
                    new NodeReport(
                        node(1), true, most, true, figures, most, most, true, Optional.empty()))
                .length)
        .isLessThan(30 << 10);
  }
}
