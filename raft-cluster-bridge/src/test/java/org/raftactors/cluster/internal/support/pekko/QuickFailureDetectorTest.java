package org.raftactors.cluster.internal.support.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.RaftNode;

class QuickFailureDetectorTest {

  private static final String INCLUDE = "include classpath(\"raft-node.conf\")\n";

  private final MissedHeartbeats missed = new MissedHeartbeats();

  private static Config load(String text) {
    return ConfigFactory.load(ConfigFactory.parseString(text));
  }

  @Test
  void verdicts_areQuickOnlyForNodes() {
    assertThat(QuickFailureDetector.isWanted(load(INCLUDE))).isTrue();
    assertThat(QuickFailureDetector.isWanted(load("include classpath(\"raft-guest.conf\")")))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "downing-provider-class = a.Provider",
        "failure-detector.acceptable-heartbeat-pause = 3s",
        "failure-detector.heartbeat-interval = 2s",
        "failure-detector.threshold = 12",
        "failure-detector.min-std-deviation = 1s",
        "failure-detector.max-sample-size = 10",
        "unreachable-nodes-reaper-interval = 5s"
      })
  void providerOrOwnSetting_keepsPekkosTiming_inAnyPlace(String setting) {
    String line = "pekko.cluster." + setting + "\n";
    Config own = ConfigFactory.parseString(line);

    assertThat(
            new Config[] {
              load(INCLUDE + line),
              load(line + INCLUDE),
              own.withFallback(load(INCLUDE)),
              RaftNode.defaults().withFallback(load(line))
            })
        .noneMatch(QuickFailureDetector::isWanted);
  }

  @Test
  void include_changesNoTimingOfPekko() {
    Config own = load(INCLUDE).getConfig("pekko.cluster");
    Config pekkos = load("").getConfig("pekko.cluster");

    assertThat(own.withoutPath("log-info").withoutPath("failure-detector.implementation-class"))
        .isEqualTo(
            pekkos.withoutPath("log-info").withoutPath("failure-detector.implementation-class"));
  }

  private void answer(int rounds) {
    for (int i = 0; i < rounds; i++) {
      missed.beginRound();
      missed.answered();
    }
  }

  /** Returns the number of unanswered rounds before the verdict, or 100 if there is none. */
  private int roundsUntilOverdue() {
    int rounds = 0;
    for (missed.beginRound(); !missed.isOverdue() && rounds < 100; missed.beginRound()) {
      rounds += missed.isDue() ? 1 : 0;
    }
    return rounds;
  }

  @Test
  void answeringMember_getsAHeartbeatInEveryThirdRound() {
    int heartbeats = 0;
    for (int round = 0; round < 300; round++) {
      missed.beginRound();
      if (missed.isDue()) {
        heartbeats++;
        missed.answered();
      }
    }

    assertThat(heartbeats).isEqualTo(100);
  }

  @Test
  void newMember_isLeftToPekkosDetector() {
    answer(4);
    assertThat(roundsUntilOverdue()).isEqualTo(100);
  }

  @Test
  void falseVerdict_doublesThePatience_forAWhile() {
    answer(10);
    assertThat(roundsUntilOverdue()).isEqualTo(4);
    missed.answered();
    assertThat(missed.isOverdue()).isFalse();
    assertThat(missed.beginRound()).as("the change is told once").isTrue();
    assertThat(missed.beginRound()).isFalse();

    answer(300);
    assertThat(roundsUntilOverdue()).isEqualTo(12);

    answer(600);
    assertThat(roundsUntilOverdue()).isEqualTo(4);
  }

  @Test
  void outage_doesNotDelayTheNextVerdict() {
    answer(10);
    for (int i = 0; i < 50; i++) {
      missed.beginRound();
    }
    answer(1);

    assertThat(roundsUntilOverdue()).isEqualTo(4);
  }
}
