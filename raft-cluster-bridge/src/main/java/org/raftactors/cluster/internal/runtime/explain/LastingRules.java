package org.raftactors.cluster.internal.runtime.explain;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.LogText;

/** Reports the lasting problems that a node has put into words itself. */
record LastingRules(NodeId node, Optional<PartitionId> only, Findings findings) {

  void apply(NodeFacts facts) {
    // The system partition comes last, so that a merged finding describes one of the application.
    facts.lasting().orElse(List.of()).stream()
        .filter(
            each -> only.isEmpty() || each.partition().isEmpty() || each.partition().equals(only))
        .sorted(
            Comparator.comparing(each -> each.partition().equals(Optional.of(ClusterMap.SYSTEM))))
        .forEachOrdered(this::report);
  }

  private void report(Problem problem) {
    Code code =
        Stream.of(Code.values())
            .filter(each -> each.name().equals(problem.kind()))
            .findFirst()
            .orElse(Code.OF_LATER_RELEASE);
    Severity severity = code == Code.WAITING_COMMANDS_UNCHECKED ? Severity.INFO : Severity.WARNING;
    String cause = problem.cause().isEmpty() ? "" : ": " + problem.cause();
    Findings.Draft draft =
        findings
            .of(severity, code, node + " " + problem.text() + cause)
            .at(node)
            .cause(LogText.withoutQuotes(cause));
    problem.partition().ifPresent(draft::in);
    problem.figures().forEach(draft::figure);
    draft.report(problem.remedy());
  }
}
