package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.format.Feature;

/** Generates the manual's table of the events that raise the format level. */
class FormatLevelsPageTest {

  @Test
  void table_namesTheEventsOfAllFeatures() throws IOException {
    StringBuilder table = new StringBuilder("| Level | Event |\n|---|---|\n");
    for (int level = 1; level <= Feature.NEWEST_LEVEL; level++) {
      table.append("| %d | %s |\n".formatted(level, eventsOf(level)));
    }
    ReferencePage.checkTable("upgrading.md", getClass(), table.toString());
  }

  @Test
  void features_needNoLevelThatThisReleaseLacks() {
    assertThat(Feature.values())
        .allMatch(each -> each.isIn(Feature.NEWEST_LEVEL))
        .allMatch(each -> each.peerLevel() <= Feature.NEWEST_PEER_LEVEL);
  }

  @Test
  void features_raiseNoLevelThatOnlyAnOperatorMayRaise() {
    assertThat(Feature.values())
        .filteredOn(each -> !each.isIn(Feature.LAST_AUTOMATIC_LEVEL))
        .extracting(Feature::raisedBy)
        .containsOnly("");
  }

  private static String eventsOf(int level) {
    if (level > Feature.LAST_AUTOMATIC_LEVEL) {
      return "An empty cluster is created, and this is the highest level that all its initial nodes"
          + " read. An operator runs `raft-admin raise-level %s`.".formatted(level);
    }
    String events =
        Stream.of(Feature.values())
            .filter(each -> each.level() == level && !each.raisedBy().isEmpty())
            .map(Feature::raisedBy)
            .distinct()
            .collect(Collectors.joining(" "));
    return events.isEmpty() ? "No feature raises the cluster to this level by itself." : events;
  }
}
