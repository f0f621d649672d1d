package org.raftactors.cluster.internal.support.formation;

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
  private static final long GRACE = 10;

  private static Incarnations afterDowning(String... nodes) {
    Incarnations incarnations = new Incarnations(GRACE);
    for (String node : nodes) {
      incarnations.heard(new NodeId(node), node + "#1", 0);
      incarnations.quarantined(node + "#1", 10);
    }
    return incarnations;
  }

  @Test
  void evenSplit_endsOneSideOnly() {
    assertThat(afterDowning("n3", "n4").quarantinedMajority(FOUR, 20)).isEmpty();
    assertThat(afterDowning("n1", "n2").quarantinedMajority(FOUR, 20)).hasSize(2);
  }

  @Test
  void quarantine_countsFromTheGraceToTheNextProcess() {
    Incarnations incarnations = afterDowning("n2", "n3", "n4");
    assertThat(incarnations.quarantinedMajority(FOUR, 19)).isEmpty();
    incarnations.heard(N2, "n2#1", 0);
    assertThat(incarnations.quarantinedMajority(FOUR, 20)).hasSize(3);
    incarnations.heard(N2, "n2#2", 0);
    assertThat(incarnations.quarantinedMajority(FOUR, 20)).isEmpty();
  }

  @Test
  void quarantine_ends_whenTheNextProcessIsAMemberButCutOff() {
    Incarnations incarnations = afterDowning("n2", "n3", "n4");
    incarnations.see(Set.of("n1#1", "n2#1", "n22#1"), Set.of("n1#1"));
    assertThat(incarnations.quarantinedMajority(FOUR, 20)).hasSize(3);
    incarnations.see(Set.of("n1#1", "n2#2"), Set.of("n1#1"));
    assertThat(incarnations.quarantinedMajority(FOUR, 20)).isEmpty();
  }

  @Test
  void quarantine_lasts_whileOnlyAnEarlierProcessIsAMember() {
    Incarnations incarnations = afterDowning("n3", "n4");
    incarnations.heard(N2, "n2#2", 0);
    incarnations.see(Set.of("n2#1", "n2#2"), Set.of("n2#2"));
    incarnations.quarantined("n2#2", 10);
    incarnations.see(Set.of("n2#1"), Set.of());
    assertThat(incarnations.quarantinedMajority(FOUR, 20)).hasSize(3);
  }

  @Test
  void processesThatWereHeardUntilTheirDowning_countOnlyIfTheyKeepListening() {
    Incarnations incarnations = new Incarnations(GRACE);
    List<NodeId> downed = FOUR.subList(0, 3);
    for (NodeId node : downed) {
      assertThat(incarnations.expectedToEnd(FOUR)).hasSize(node.equals(FOUR.get(2)) ? 2 : 0);
      incarnations.heard(node, node + "#1", 9);
      incarnations.quarantined(node + "#1", 10);
    }
    assertThat(incarnations.quarantinedMajority(FOUR, 1_000)).isEmpty();

    downed.forEach(node -> incarnations.probed(node, true, 1_000));
    downed.forEach(node -> incarnations.probed(node, false, 1_010));
    downed.forEach(node -> incarnations.probed(node, true, 1_020));

    assertThat(incarnations.quarantinedMajority(FOUR, 1_099)).isEmpty();
    assertThat(incarnations.quarantinedMajority(FOUR, 1_100)).isEqualTo(downed);
  }

  @Test
  void unreachableProcess_isSuspectedAndThenSuperseded() {
    Incarnations incarnations = new Incarnations(GRACE);
    incarnations.heard(N2, "old", 0);
    incarnations.see(Set.of("old"), Set.of("old"));
    assertThat(incarnations.suspected()).isEmpty();
    incarnations.see(Set.of("old"), Set.of());
    assertThat(incarnations.suspected()).containsExactly(N2);
    incarnations.heard(N2, "new", 0);
    assertThat(incarnations.suspected()).isEmpty();
    assertThat(incarnations.isSuperseded("old")).as("the new one may yet be refused").isFalse();
    incarnations.see(Set.of("old", "new"), Set.of("new"));
    assertThat(incarnations.isSuperseded("old")).isTrue();
    assertThat(incarnations.isSuperseded("new")).isFalse();
  }

  @Test
  void formerProcess_isSuperseded_ifALostMemberKeepsItsSuccessorOut() {
    Incarnations incarnations = new Incarnations(GRACE);
    Set<String> members = Set.of("a#1", "b#1");
    incarnations.heard(N2, "a#1", 0);
    incarnations.see(members, Set.of("b#1"));
    incarnations.heard(N2, "c#2", 0);
    assertThat(incarnations.isSuperseded("a#1")).as("its new address is free").isFalse();
    incarnations.heard(N2, "b#2", 0);
    assertThat(incarnations.isSuperseded("a#1")).as("the other member is reachable").isFalse();
    incarnations.see(members, Set.of());
    assertThat(incarnations.isSuperseded("a#1")).isTrue();
  }
}
