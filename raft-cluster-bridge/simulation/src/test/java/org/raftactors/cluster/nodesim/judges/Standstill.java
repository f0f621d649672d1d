package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Ends a run in which something is stuck. */
final class Standstill {

  private Standstill() {}

  /** Writes the findings of each serving node to the trace, and then throws the violation. */
  static void fail(Site site, String judge, String message) {
    site.world().trace().remark(judge, message);
    for (Machine machine : site.serving()) {
      if (machine.isUp() && machine.process().isStarted()) {
        Explanations.ask(machine, RaftCluster::explain).stream()
            .flatMap(explanation -> explanation.findings().stream())
            .map(finding -> machine + " explains " + finding.code() + ": " + finding.text())
            .forEach(line -> site.world().trace().remark(judge, line));
      }
    }
    site.world().fail(judge, message);
    site.world().runFor(Duration.ZERO);
  }
}
