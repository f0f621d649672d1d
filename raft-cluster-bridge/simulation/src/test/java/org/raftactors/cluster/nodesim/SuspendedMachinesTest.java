package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.nodesim.machine.Machine;

/** Machines are suspended: their monotonic clocks stand still, and their wall clocks go on. */
@Tag("long")
class SuspendedMachinesTest {

  private static final Duration HOLD = Duration.ofMinutes(5);
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  private final Map<String, Instant> ends = new HashMap<>();

  private RecordingNode start(int nodes) {
    RecordingNode node = new RecordingNode(nodes, Map.of());
    node.code =
        (context, key, verb, state) -> {
          if (verb.startsWith("hold")) {
            ends.put(verb, context.timestamp().plus(HOLD));
            state.of(key).schedule(verb, context.timestamp().plus(HOLD), key + " add");
          } else if (verb.equals("send")) {
            state.of(key).send("bob add");
          }
        };
    return node;
  }

  /** The wall clocks are set forward, which is all that the processes can see of a suspension. */
  private static void suspend(RecordingNode node, List<Machine> machines, Duration length) {
    for (Machine each : machines) {
      each.process().process().pause();
      each.clock().standStill(true);
    }
    node.cluster.pass(1);
    node.cluster.site.machines().forEach(each -> each.clock().jump(length));
    // The monotonic clocks of the other machines have seen that time pass.
    node.cluster.site.machines().stream()
        .filter(each -> !machines.contains(each))
        .forEach(each -> each.clock().spend(length));
    for (Machine each : machines) {
      each.clock().standStill(false);
      each.process().process().resume();
    }
  }

  private static ProposalResult<String> propose(RecordingNode node, String verb) {
    return node.ask(at -> at.propose("alice", "alice " + verb, DEADLINE));
  }

  /** Begins a hold each second, judges its end, and returns the number of those that have begun. */
  private int holdFor(RecordingNode node, int seconds) {
    long until = node.cluster.world.now() + Duration.ofSeconds(seconds).toNanos();
    int begun = 0;
    while (node.cluster.world.now() < until) {
      Instant sent = Instant.ofEpochMilli(node.machine.clock().millis());
      String verb = "hold" + node.cluster.world.now();
      if (propose(node, verb) instanceof ProposalResult.Committed) {
        assertThat(ends.get(verb)).as("the end of a hold").isAfter(sent.plus(HOLD).minusSeconds(2));
        begun++;
      }
      node.cluster.pass(1);
    }
    return begun;
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 0, 86400",
    "1, 1, 10, 4",
    "3, 123, 0, 3600",
    "3, 123, 10, 3600",
    "3, 123, 0, 4",
    "3, 12, 0, 100",
    "3, 23, 0, 100",
    "3, 23, 10, 100"
  })
  void hold_lastsForItsWholeTime_afterAMajorityWasSuspended(
      int nodes, String suspended, int idleSeconds, int seconds) {
    try (RecordingNode node = start(nodes)) {
      SteeredCluster.PARTITIONS.forEach(each -> node.cluster.transfer(1, each.value(), "n1"));
      assertThat(holdFor(node, 1)).isOne();
      node.cluster.pass(idleSeconds);

      suspend(
          node,
          suspended.chars().mapToObj(digit -> node.cluster.node(digit - '0')).toList(),
          Duration.ofSeconds(seconds));
      holdFor(node, 68);

      assertThat(holdFor(node, 3)).as("holds after the leap has lasted").isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void firstHold_lastsForItsWholeTime_whenAnIdleClusterWasSuspendedLongAgo(int nodes) {
    try (RecordingNode node = start(nodes)) {
      node.propose("alice", "note").resultOrThrow();
      node.cluster.pass(10);
      suspend(node, node.cluster.site.machines(), Duration.ofDays(2));
      node.cluster.pass(300);

      assertThat(holdFor(node, 1)).isOne();
    }
  }

  @Test
  void wrongDate_endsNoHoldOfASingleNode_ifItIsSetRight() {
    try (RecordingNode node = start(1)) {
      assertThat(holdFor(node, 1)).isOne();

      node.machine.clock().jump(Duration.ofDays(3_650));
      assertThat(holdFor(node, 120)).as("holds with the wrong date").isZero();
      node.machine.clock().jump(Duration.ofDays(-3_650));
      node.cluster.pass(5);

      Instant now = Instant.ofEpochMilli(node.machine.clock().millis());
      propose(node, "holdAgain").resultOrThrow();
      assertThat(ends.get("holdAgain")).isBefore(now.plus(HOLD).plusSeconds(2));
      assertThat(node.countOf("alice")).as("ended holds").isZero();
    }
  }

  @Test
  void singleNode_servesAfterARestart_whenItWasSuspendedForAMonth() {
    try (RecordingNode node = start(1)) {
      assertThat(holdFor(node, 1)).isOne();
      suspend(node, node.cluster.site.machines(), Duration.ofDays(30));
      assertThat(holdFor(node, 80)).as("holds before the restart").isZero();

      node.restart();

      assertThat(holdFor(node, 3)).as("holds after the restart").isEqualTo(3);
      assertThat(node.countOf("alice")).as("ended holds").isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void holds_goOn_whenOneOfThreeClocksLeaps(int leaping) {
    try (RecordingNode node = start(3)) {
      SteeredCluster.PARTITIONS.forEach(each -> node.cluster.transfer(1, each.value(), "n1"));
      node.cluster.node(leaping).clock().jump(Duration.ofHours(1));

      for (int second = 0; second < 80; second++) {
        node.ask(at -> at.propose("alice", "alice hold", Duration.ofSeconds(4))).resultOrThrow();
        node.cluster.pass(1);
      }
      assertThat(node.countOf("alice")).as("ended holds").isZero();
    }
  }

  @Test
  void onlyWritesThatUseTheTime_areRejected_untilTheLeapHasLasted() {
    try (RecordingNode node = start(3)) {
      suspend(node, node.cluster.site.machines(), Duration.ofHours(1));
      node.cluster.pass(3);

      node.propose("alice", "add").resultOrThrow();
      node.propose("alice", "send").resultOrThrow();
      assertThat(List.of(propose(node, "hold"), prepare(node, DEADLINE)))
          .map(each -> each instanceof ProposalResult.Rejected<?> it ? it.cause() : each)
          .containsOnly(RejectCause.CLOCK_LEAPT);
      assertThat(node.countOf("bob")).as("delivered messages").isOne();

      node.cluster.pass(40);
      Ticket ticket = prepare(node, Duration.ofSeconds(29)).resultOrThrow();
      node.cluster.pass(60);
      assertThat(node.ask(at -> at.commit(ticket)).resultOrThrow())
          .isInstanceOf(TicketOutcome.Applied.class);
      node.propose("alice", "add").resultOrThrow();
      assertThat(node.countOf("alice")).isOne();
    }
  }

  private static ProposalResult<Ticket> prepare(RecordingNode node, Duration within) {
    return node.ask(at -> at.prepare("alice", "alice note", HOLD, within));
  }
}
