package org.raftactors.cluster.nodesim.tour;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.nodesim.machine.NodeProcess;

/** Asks one node for explanations, and waits for findings in them. */
record Inquiry(Visit visit, NodeProcess at) {

  /** A finding that is due. It must name the node and the partition, if these are given. */
  record Due(String code, Optional<NodeId> node, Optional<PartitionId> partition) {

    static Due of(String code) {
      return new Due(code, Optional.empty(), Optional.empty());
    }

    Due at(NodeId id) {
      return new Due(code, Optional.of(id), partition);
    }

    Due in(PartitionId id) {
      return new Due(code, node, Optional.of(id));
    }

    boolean isIn(Explanation explained) {
      return explained.findings().stream()
          .filter(it -> it.code().equals(code) && !it.text().isBlank() && !it.remedy().isBlank())
          .filter(it -> node.isEmpty() || it.node().equals(node))
          .anyMatch(it -> partition.stream().allMatch(it.partitions()::contains));
    }
  }

  Explanation explain() {
    return visit.ask(at, () -> at.node().cluster().explain());
  }

  Explanation explain(PartitionId id) {
    return visit.ask(at, () -> at.node().cluster().explain(id));
  }

  /** Waits until each finding has been in some explanation. */
  void await(Due... findings) {
    awaitDuring(() -> {}, findings);
  }

  /** Does the same, and runs some code before each question, which keeps the cause alive. */
  void awaitDuring(Runnable cause, Due... findings) {
    List<Due> open = new ArrayList<>(List.of(findings));
    visit.awaitNone(
        "explain at " + at.process() + " lacks findings",
        () -> {
          cause.run();
          Explanation explained = explain();
          open.removeIf(each -> each.isIn(explained));
          return open.isEmpty() ? List.of() : List.of(open + " among " + explained.findings());
        });
    Stream.of(findings).forEach(this::count);
  }

  void awaitTheEndOf(Due finding) {
    visit.await(finding + " ends with its cause", () -> !finding.isIn(explain()));
  }

  void count(Due found) {
    visit.world().count(Visit.counterOf("finding " + found.code()));
  }
}
