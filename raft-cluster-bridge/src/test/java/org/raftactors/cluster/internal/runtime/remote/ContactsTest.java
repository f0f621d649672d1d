package org.raftactors.cluster.internal.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.remote.Contacts.Heard;
import org.raftactors.cluster.internal.runtime.remote.Contacts.Place;
import org.raftactors.cluster.internal.runtime.remote.Contacts.Way;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Detour;
import org.raftactors.cluster.internal.support.settings.Roster;

class ContactsTest {
  private static final Roster NODES = Roster.parse("nodes", List.of("n1@a:1", "n2@b:1", "n3@c:1"));
  private static final ClusterMap MAP =
      ClusterMap.initial(new NodeRecord("own", 1, Map.of("n1", "", "n2", "", "n3", ""), ""), NODES);

  /** The settings name n1, n2 and a node that has left. */
  private Contacts contacts =
      new Contacts(Roster.parse("nodes", List.of("n1@a:1", "n2@b:1", "n0@old:1")).nodes(), "", 7);

  @BeforeEach
  void firstRound() {
    contacts.nextRound(MAP);
  }

  private boolean hear(String host, String node, String... lineage) {
    return contacts.heard(
        new Place(host, 1),
        new Heard(
            new NodeId(node), List.of(lineage), List.of(), List.of(), false, List.of(), List.of()));
  }

  private void rounds(int count, Runnable answers) {
    for (int i = 0; i < count; i++) {
      contacts.nextRound(MAP);
      answers.run();
    }
  }

  private Way way(String node) {
    return Objects.requireNonNull(contacts.ways(MAP).get(new NodeId(node)));
  }

  @Test
  void discoveredStranger_stopsTheClientOnly_whenItsOwnClusterIsSilent() {
    hear("b", "n2", "own");
    contacts.discovered(List.of(new Place("found", 1)));
    rounds(
        20,
        () -> {
          hear("b", "n2", "own");
          hear("found", "x", "other");
        });
    assertThat(contacts.replacement()).isEmpty();

    rounds(20, () -> hear("found", "x", "other"));
    assertThat(contacts.replacement().orElseThrow()).contains("found:1");
  }

  @Test
  void clientWithAClusterId_outwaitsADiscoveredStrangerButNotARecovery() {
    contacts = new Contacts(List.of(), "own", 7);
    contacts.discovered(List.of(new Place("found", 1)));

    rounds(20, () -> hear("found", "x", "other"));
    assertThat(contacts.replacement()).isEmpty();

    hear("found", "x", "own", "recovered");
    assertThat(contacts.replacement().orElseThrow()).contains("in a recovery");
  }

  @Test
  void nodeWithoutAMappedAddress_isStillProbed_afterItsInformantHasFallenSilent() {
    ClusterMap restored = MAP.with(Objects.requireNonNull(MAP.node(new NodeId("n3"))).at("", 0, 0));
    List<Detour> guesses = List.of(new Detour("n3", "c", 1));
    contacts.heard(
        new Place("a", 1),
        new Heard(
            new NodeId("n1"), List.of("own"), List.of(), List.of(), false, List.of(), guesses));

    for (int round = 0; round < 10; round++) {
      assertThat(contacts.nextRound(restored)).as("round %d", round).contains(new Place("c", 1));
    }
  }

  @Test
  void lastAnsweringAddress_isStillProbed_whileNoNodeAnswers() {
    contacts.discovered(List.of(new Place("moved", 1)));
    hear("moved", "n3", "own");
    contacts.discovered(List.of());

    for (int round = 0; round < 10; round++) {
      assertThat(contacts.nextRound(MAP)).as("round %d", round).contains(new Place("moved", 1));
    }
    rounds(2, () -> hear("b", "n2", "own"));
    assertThat(contacts.nextRound(MAP)).doesNotContain(new Place("moved", 1));
  }

  @Test
  void relay_isANodeThatIsWell_ifThereIsOne() {
    hearConnectedToN3("a", "n1", true);
    assertThat(contacts.relays(MAP)).containsEntry(new NodeId("n3"), new NodeId("n1"));

    hearConnectedToN3("b", "n2", false);
    assertThat(contacts.relays(MAP)).containsEntry(new NodeId("n3"), new NodeId("n2"));

    hearConnectedToN3("a", "n1", false);
    hearConnectedToN3("b", "n2", true);
    assertThat(contacts.relays(MAP)).containsEntry(new NodeId("n3"), new NodeId("n1"));
  }

  private void hearConnectedToN3(String host, String node, boolean unwell) {
    contacts.heard(
        new Place(host, 1),
        new Heard(
            new NodeId(node),
            List.of("own"),
            List.of(),
            List.of(),
            unwell,
            List.of("n3"),
            List.of()));
  }

  @Test
  void firstClusterThatAnswers_isKept() {
    assertThat(hear("a", "n1")).as("a node that has not started").isFalse();
    assertThat(hear("b", "n2", "own")).isTrue();
    assertThat(hear("a", "n1", "other")).isFalse();
    assertThat(contacts.cluster()).isEqualTo("own");
  }

  @Test
  void stranger_stopsTheClientOnly_afterItsOwnClusterHasFallenSilent() {
    hear("b", "n2", "own");
    Runnable stranger = () -> hear("a", "x", "other");
    rounds(
        20,
        () -> {
          stranger.run();
          hear("b", "n2", "own");
        });
    assertThat(contacts.problems()).anyMatch(line -> line.contains("another cluster, other"));
    rounds(Contacts.PATIENCE, stranger);
    assertThat(contacts.replacement()).isEmpty();
    rounds(1, stranger);
    assertThat(contacts.replacement().orElseThrow()).contains("cluster own", "cluster other");
  }

  @Test
  void stranger_neverStopsTheClient_atAnAddressThatARestartWouldNotAsk() {
    hear("b", "n2", "own");
    rounds(20, () -> hear("c", "x", "other"));
    assertThat(contacts.replacement()).isEmpty();
  }

  @Test
  void recovery_stopsTheClientAtOnce_whileAnOldNodeAnswers() {
    hear("b", "n2", "own");
    hear("c", "n3", "own", "recovered");
    assertThat(contacts.replacement().orElseThrow()).contains("recovery");
  }

  @Test
  void silentNode_isAskedLastAndGetsNewReferencesWhenItReturns() {
    hear("a", "n1", "own");
    Way before = way("n1");
    rounds(1, () -> hear("b", "n2", "own"));
    assertThat(way("n1")).as("its probe is still under way").isEqualTo(before);
    rounds(1, () -> hear("b", "n2", "own"));
    assertThat(way("n1").rank()).isGreaterThan(way("n2").rank()).isGreaterThan(before.rank());
    hear("a", "n1", "own");
    assertThat(way("n1").rank()).isEqualTo(before.rank());
    assertThat(way("n1").session()).isNotEqualTo(before.session());
  }

  @Test
  void addressOutsideTheMap_isProbedOnlyWhileNoNodeAnswers() {
    Place old = new Place("old", 1);
    hear("a", "n1", "own");
    assertThat(contacts.nextRound(MAP)).hasSize(3).doesNotContain(old);
    rounds(1, () -> {});
    assertThat(contacts.nextRound(MAP)).contains(old);
  }

  @Test
  void silentNode_isLookedForAtItsConfiguredAddress_untilItAnswers() {
    Contacts told =
        new Contacts(Roster.parse("nodes", List.of("n1@a:1", "n2@moved:1")).nodes(), "", 7);
    told.nextRound(MAP);
    told.heard(new Place("a", 1), introduction("n1", List.of()));
    assertThat(told.nextRound(MAP)).contains(new Place("b", 1), new Place("moved", 1));
    told.heard(new Place("b", 1), introduction("n2", List.of()));
    assertThat(told.nextRound(MAP)).doesNotContain(new Place("moved", 1));
  }

  @Test
  void addressThatAnotherNodeGuesses_isProbedButUsedOnlyAfterAnAnswer() {
    Place moved = new Place("moved", 1);
    contacts.heard(new Place("a", 1), introduction("n1", List.of(new Detour("n3", "moved", 1))));
    assertThat(contacts.nextRound(MAP)).contains(moved);
    assertThat(way("n3").place()).isEqualTo(new Place("c", 1));
    hear("moved", "n3", "own");
    assertThat(way("n3").place()).isEqualTo(moved);
  }

  private static Heard introduction(String node, List<Detour> guesses) {
    return new Heard(
        new NodeId(node), List.of("own"), List.of(), List.of(), false, List.of(), guesses);
  }

  @Test
  void detour_isUsedOnlyWhileAnotherNodeVouchesForIt() {
    List<Detour> detours = List.of(new Detour("n3", "moved", 1));
    contacts.heard(
        new Place("a", 1),
        new Heard(
            new NodeId("n1"), List.of("own"), detours, List.of(), false, List.of(), List.of()));
    assertThat(way("n3").place()).isEqualTo(new Place("moved", 1));
    assertThat(contacts.nextRound(MAP)).contains(new Place("moved", 1));
    rounds(1, () -> {});

    assertThat(way("n3").place()).isEqualTo(new Place("c", 1));
  }
}
