package org.raftactors.cluster.formation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;

class IncarnationsTest {

  private static final List<NodeId> FOUR =
      Stream.of("n1", "n2", "n3", "n4").map(NodeId::new).toList();
  private static final NodeId N2 = FOUR.get(1);

  private static Incarnations afterDowning(String... nodes) {
    Incarnations incarnations = new Incarnations();
    for (String node : nodes) {
      incarnations.heard(new NodeId(node), node + "#1");
      incarnations.quarantined(node + "#1", 10);
    }
    return incarnations;
  }

  @Test
  void evenSplit_endsOneSideOnly() {
    assertThat(afterDowning("n3", "n4").quarantinedMajority(FOUR, 10)).isEmpty();
    assertThat(afterDowning("n1", "n2").quarantinedMajority(FOUR, 10)).hasSize(2);
  }

  @Test
  void quarantine_countsFromTheGraceToTheNextProcess() {
    Incarnations incarnations = afterDowning("n2", "n3", "n4");
    assertThat(incarnations.quarantinedMajority(FOUR, 9)).isEmpty();
    incarnations.heard(N2, "n2#1");
    assertThat(incarnations.quarantinedMajority(FOUR, 10)).hasSize(3);
    incarnations.heard(N2, "n2#2");
    assertThat(incarnations.quarantinedMajority(FOUR, 10)).isEmpty();
  }

  @Test
  void quarantine_ends_whenTheNextProcessIsAMemberButCutOff() {
    Incarnations incarnations = afterDowning("n2", "n3", "n4");
    incarnations.see(Set.of("n1#1", "n2#1", "n22#1"), Set.of("n1#1"));
    assertThat(incarnations.quarantinedMajority(FOUR, 10)).hasSize(3);
    incarnations.see(Set.of("n1#1", "n2#2"), Set.of("n1#1"));
    assertThat(incarnations.quarantinedMajority(FOUR, 10)).isEmpty();
  }

  @Test
  void quarantine_lasts_whileOnlyAnEarlierProcessIsAMember() {
    Incarnations incarnations = afterDowning("n3", "n4");
    incarnations.heard(N2, "n2#2");
    incarnations.see(Set.of("n2#1", "n2#2"), Set.of("n2#2"));
    incarnations.quarantined("n2#2", 10);
    incarnations.see(Set.of("n2#1"), Set.of());
    assertThat(incarnations.quarantinedMajority(FOUR, 10)).hasSize(3);
  }

  @Test
  void unreachableProcess_isSuspectedAndThenSuperseded() {
    Incarnations incarnations = new Incarnations();
    incarnations.heard(N2, "old");
    incarnations.see(Set.of("old"), Set.of("old"));
    assertThat(incarnations.suspected()).isEmpty();
    incarnations.see(Set.of("old"), Set.of());
    assertThat(incarnations.suspected()).containsExactly(N2);
    incarnations.heard(N2, "new");
    assertThat(incarnations.suspected()).isEmpty();
    assertThat(incarnations.isSuperseded("old")).as("the new one may yet be refused").isFalse();
    incarnations.see(Set.of("old", "new"), Set.of("new"));
    assertThat(incarnations.isSuperseded("old")).isTrue();
    assertThat(incarnations.isSuperseded("new")).isFalse();
  }

  @Test
  void formerProcess_isSuperseded_ifALostMemberKeepsItsSuccessorOut() {
    Incarnations incarnations = new Incarnations();
    Set<String> members = Set.of("a#1", "b#1");
    incarnations.heard(N2, "a#1");
    incarnations.see(members, Set.of("b#1"));
    incarnations.heard(N2, "c#2");
    assertThat(incarnations.isSuperseded("a#1")).as("its new address is free").isFalse();
    incarnations.heard(N2, "b#2");
    assertThat(incarnations.isSuperseded("a#1")).as("the other member is reachable").isFalse();
    incarnations.see(members, Set.of());
    assertThat(incarnations.isSuperseded("a#1")).isTrue();
  }
}
