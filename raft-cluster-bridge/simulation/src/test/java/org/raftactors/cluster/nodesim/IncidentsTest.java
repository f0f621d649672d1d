package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.cluster.nodesim.tour.Incidents;
import org.raftactors.cluster.nodesim.tour.Visit;

/** The stops of the tour that cause trouble skip many clusters, but must not skip a sound one. */
@Tag("long")
class IncidentsTest {

  private static Set<String> findingsOfATour(int nodes, Map<String, Object> further) {
    Map<String, Object> settings = new TreeMap<>(further);
    settings.put(Incidents.ALL, true);
    settings.put("raft-actors.node.partitions", 3);
    Run.Outcome outcome =
        Run.withWholeApi(new Schedule(1, new Shape(nodes, 0, 1_000_000, settings), 0, List.of()));
    assertThat(outcome.violation()).isNull();
    String prefix = Visit.counterOf("finding ");
    Set<String> found = new TreeSet<>();
    outcome.counters().keySet().stream()
        .filter(each -> each.startsWith(prefix))
        .forEach(each -> found.add(each.substring(prefix.length())));
    return found;
  }

  @Test
  void tour_demandsTheFindingOfEachIncident() {
    assertThat(findingsOfATour(3, Map.of(StateDisk.SETTING, true, SecondLedger.SETTING, true)))
        .contains("snapshots-fail", "state-machine-slow", "unstable-leader", "replica-behind")
        .contains("state-store-full", "application-differs", "overloaded")
        .contains("node-stopped", "no-spare-voter", "key-not-owned", "reshaping");
  }
}
