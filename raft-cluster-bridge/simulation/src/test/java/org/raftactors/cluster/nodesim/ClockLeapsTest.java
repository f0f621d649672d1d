package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;

/** The time service sets the clocks of all nodes forward, while a timer waits for half an hour. */
@Tag("long")
class ClockLeapsTest {

  private static final Duration LEAP = Duration.ofHours(2);

  private static RecordingNode start(int nodes) {
    RecordingNode node =
        new RecordingNode(nodes, Map.of("raft-actors.background-work.forget-pairs-after", "100s"));
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("subscribe")) {
            Instant due = context.timestamp().plus(Duration.ofMinutes(30));
            state.of(key).schedule("renewal", due, key + " add");
          } else if (verb.equals("order")) {
            state.of(key).send("item add");
          }
        };
    node.propose("alice", "subscribe").resultOrThrow();
    return node;
  }

  private static void leap(RecordingNode node, Duration by) {
    node.cluster.site.machines().forEach(each -> each.clock().jump(by));
  }

  private static void writeFor(RecordingNode node, int seconds) {
    for (int second = 0; second < seconds; second += 5) {
      node.propose("alice", "note" + node.cluster.world.now()).resultOrThrow();
      node.cluster.pass(5);
    }
  }

  private static void assertThatNothingHasLeapt(RecordingNode node) {
    assertThat(node.countOf("alice")).as("renewals").isZero();
    assertThat(node.cluster.site.logs().newestTimestamp())
        .isBefore(Instant.ofEpochMilli(node.cluster.node(1).clock().millis()).plusSeconds(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shortLeap_firesNothing_whileThePartitionWrites(int nodes) {
    try (RecordingNode node = start(nodes)) {
      leap(node, LEAP);
      node.cluster.pass(3);
      writeFor(node, 55);
      leap(node, LEAP.negated());
      writeFor(node, 70);

      assertThatNothingHasLeapt(node);
    }
  }

  @Test
  void shortLeaps_fireNothing_whenThePartitionSleepsBetweenThem() {
    try (RecordingNode node = start(3)) {
      for (int leaps = 0; leaps < 2; leaps++) {
        leap(node, LEAP);
        node.cluster.pass(3);
        writeFor(node, 10);
        leap(node, LEAP.negated());
        node.cluster.pass(80);
      }

      assertThatNothingHasLeapt(node);
    }
  }

  @Test
  void shortLeap_firesNothing_whenANodeRestartsAndLeads() {
    try (RecordingNode node = start(3)) {
      leap(node, LEAP);
      Machine restarted = node.cluster.node(2);
      restarted.kill();
      node.cluster.pass(5);
      node.cluster.start();
      SteeredCluster.PARTITIONS.forEach(each -> node.cluster.transfer(1, each.value(), "n2"));
      writeFor(node, 10);
      assertThat(node.cluster.leaders()).containsOnly("n2");
      leap(node, LEAP.negated());
      node.cluster.pass(70);

      assertThatNothingHasLeapt(node);
    }
  }

  @Test
  void shortLeaps_neitherHastenNorDelayTheForgettingOfPairs() {
    try (RecordingNode node = start(1)) {
      node.propose("order", "order").resultOrThrow();
      // The sweeps pass every 50 s. Forgetting takes three steps, which must be 100 s apart.
      for (int leaps = 0; leaps < 5; leaps++) {
        leap(node, LEAP);
        node.cluster.pass(55);
        leap(node, LEAP.negated());
        node.cluster.pass(2);
      }

      Monitor monitor = Monitor.get(node.cluster.node(1).process().system());
      assertThat(monitor.total(Counter.FORGOTTEN_PAIRS)).isZero();
      node.cluster.pass(220);
      assertThat(monitor.total(Counter.FORGOTTEN_PAIRS)).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void lastingLeap_isFollowed_whileThePartitionSleeps(int nodes) {
    try (RecordingNode node = start(nodes)) {
      node.cluster.pass(10);
      leap(node, LEAP);
      node.cluster.pass(190);
      Instant newest = node.cluster.site.logs().newestTimestamp();

      assertThat(newest)
          .isAfter(Instant.ofEpochMilli(node.cluster.node(1).clock().millis()).minusSeconds(190));
      assertThat(node.countOf("alice")).as("renewals").isOne();
    }
  }

  @Test
  void lastingLeap_isFollowed_whenTheSleepingLeadersClockLeapsFirst() {
    try (RecordingNode node = start(3)) {
      List<String> verbs = new ArrayList<>();
      node.code = (context, key, verb, state) -> verbs.add(verb);
      var look = (ProposalResult.Committed<String>) node.propose("alice", "look");
      String leader = node.cluster.leaders().get((int) look.token().partition().value() - 1);
      List<Machine> machines = node.cluster.site.machines();
      machines.stream().filter(it -> it.name().equals(leader)).forEach(it -> it.clock().jump(LEAP));
      node.cluster.pass(140);
      assertThat(verbs).containsExactly("look");

      machines.stream()
          .filter(it -> !it.name().equals(leader))
          .forEach(it -> it.clock().jump(LEAP));
      node.cluster.pass(190);

      assertThat(verbs).containsExactly("look", "add");
    }
  }

  @Test
  void requestId_outlivesAShortLeapAndALastingOne() {
    try (RecordingNode node = start(3)) {
      node.propose("bob", "add").resultOrThrow();
      leap(node, Duration.ofDays(30));
      writeFor(node, 20);
      leap(node, Duration.ofDays(-30));
      writeFor(node, 5);
      leap(node, Duration.ofDays(30));
      // Ids age only with entries of their partition, and a new id would renew those beside it.
      for (int second = 0; second < 75; second += 5) {
        node.ask(at -> at.propose("bob", "bob note")).resultOrThrow();
        node.cluster.pass(5);
      }
      assertThat(node.cluster.site.logs().newestTimestamp())
          .isAfter(Instant.ofEpochMilli(node.cluster.node(1).clock().millis()).minusSeconds(60));

      node.propose("bob", "add").resultOrThrow();

      assertThat(node.countOf("bob")).isOne();
    }
  }

  @Test
  void calls_goOnSoonAndMissNoDeadline_whenAShortLeapIsUndone() {
    try (CallingCluster calling = new CallingCluster(3)) {
      List<String> keys = CallingCluster.keys("invoice", 20);
      calling.send("charge", keys);
      calling.nodes.site.machines().forEach(each -> each.clock().jump(LEAP));
      calling.nodes.pass(55);

      calling.provider = (node, key) -> CallingCluster.pay(key);
      calling.nodes.site.machines().forEach(each -> each.clock().jump(LEAP.negated()));
      calling.nodes.pass(15);

      assertThat(keys).map(calling::heard).containsOnly("paid");
    }
  }
}
