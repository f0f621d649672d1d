package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class PromptnessTest {

  private static final long SECOND = 1_000_000_000;

  @Test
  void shareOutsideKills_countsLateAndFailedRequests_unlessTheyOverlapWithAKill() {
    Promptness promptness = new Promptness();
    promptness.count(0, SECOND, true);
    promptness.count(0, SECOND + 1, true);
    promptness.count(SECOND, 2 * SECOND, false);
    promptness.killBegins();
    promptness.count(SECOND, 4 * SECOND, true);
    promptness.killEnds(5 * SECOND);
    promptness.count(4 * SECOND, 6 * SECOND, true);
    promptness.count(6 * SECOND, 7 * SECOND, true);

    ObjectNode line = JsonNodeFactory.instance.objectNode();
    promptness.report(line);

    assertThat(line.get("promptPercent").asDouble()).isEqualTo(33.33);
    assertThat(line.get("requestsOutsideKills").asLong()).isEqualTo(4);
    assertThat(line.get("promptPercentOutsideKills").asDouble()).isEqualTo(50);
  }
}
