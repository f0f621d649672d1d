package org.raftactors.cluster.internal.operations.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Traits;
import org.raftactors.cluster.internal.runtime.explain.CallFacts.Kind;

class FailingCallersTest {

  private String olderNode = "";

  /** Polls the nodes a, b and c. The arguments name those on which each of two kinds fails. */
  private List<String> avoided(String charges, String mails) {
    List<LeaderReport> reports = new ArrayList<>();
    for (String node : List.of("a", "b", "c")) {
      List<Kind> kinds =
          List.of(
              new Kind("charge", false, charges.contains(node), 0),
              new Kind("mail", false, mails.contains(node), 0));
      var calls = Optional.of(kinds).filter(any -> !node.equals(olderNode));
      var traits = new Traits("", false, Optional.empty(), calls);
      reports.add(
          new LeaderReport(new NodeId(node), 1, 0, 0, true, List.of(), Optional.of(traits)));
    }
    return FailingCallers.toAvoid(reports, 3).stream().map(NodeId::value).toList();
  }

  @Test
  void node_isAvoided_whileFewerThanHalfFailAtItsKind() {
    assertThat(avoided("a", "abc")).containsExactly("a");
    assertThat(avoided("", "abc")).isEmpty();
    assertThat(avoided("b", "")).containsExactly("b");
    assertThat(avoided("ab", "")).isEmpty();
  }
}
