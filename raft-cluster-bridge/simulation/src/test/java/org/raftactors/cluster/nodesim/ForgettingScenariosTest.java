package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.state.Paths;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.util.KeySpace;

/** Forgets pairs of keys on simulated nodes. The verb "send" sends the rest of its command. */
class ForgettingScenariosTest {
  private static final KeySpace KEYS = new KeySpace(SteeredCluster.PARTITIONS.size());

  /** Keys of the first partition, in the order in which a sweep visits them. */
  private static final List<String> TARGETS =
      IntStream.range(0, 900)
          .mapToObj(i -> "k" + i)
          .filter(key -> KEYS.initialPartition(KEYS.position(key)).value() == 1)
          .sorted(Comparator.comparingLong(KEYS::position))
          .toList();

  private boolean refuses;

  private RecordingNode start(int nodes, String quiet) {
    var node = new RecordingNode(nodes, Map.of(Recording.FORGET_AFTER, quiet, Paths.PERCENT, 0));
    node.code =
        (context, key, verb, state) -> {
          if (verb.startsWith("send ")) {
            List.of(verb.substring("send ".length()).split(",")).forEach(state.of(key)::send);
          } else if (refuses && verb.equals("add")) {
            throw new IllegalStateException("closed");
          }
        };
    return node;
  }

  private static long forgotten(RecordingNode node) {
    return node.cluster.site.machines().stream()
        .mapToLong(each -> Monitor.get(each.process().system()).total(Counter.FORGOTTEN_PAIRS))
        .sum();
  }

  @ParameterizedTest
  @CsvSource({"1s, 1", "off, 0"})
  void endedPair_isForgotten_unlessThatIsOff(String quiet, long pairs) {
    try (var node = start(1, quiet)) {
      node.propose("order", "send stock add").resultOrThrow();
      node.cluster.pass(20);

      assertThat(node.countOf("stock")).isOne();
      assertThat(forgotten(node)).isEqualTo(pairs);
    }
  }

  @Test
  void idlePairOfLastingKeys_isForgotten() {
    try (var node = start(1, "1s")) {
      node.propose("bank", "add").resultOrThrow();

      for (int turn = 1; turn <= 2; turn++) {
        node.propose("bank", "send stock add,bank" + turn + " look").resultOrThrow();
        node.cluster.pass(10);
        assertThat(node.countOf("stock")).isEqualTo(turn);
        assertThat(forgotten(node)).isEqualTo(2L * turn);
      }
    }
  }

  @Test
  void forgottenPair_canBeHeld_unlessAKeyHasNoRows() {
    try (var node = start(1, "1s")) {
      SteeredCluster cluster = node.cluster;
      node.propose("bank", "add").resultOrThrow();
      node.propose("bank", "send stock add").resultOrThrow();
      cluster.pass(10);
      assertThat(forgotten(node)).isOne();

      assertThatThrownBy(() -> cluster.ask(node.machine, at -> at.cluster().holdPair(from("bnak"))))
          .hasMessageContaining("has never sent");
      StalledPair mistyped = pairOf("bank", "stokc");
      assertThatThrownBy(() -> cluster.ask(node.machine, at -> at.cluster().holdPair(mistyped)))
          .hasMessageContaining("has never sent");
      cluster.ask(node.machine, at -> at.cluster().holdPair(from("bank")));
      node.propose("bank", "send stock add,stock add").resultOrThrow();
      node.propose("other", "send stock look").resultOrThrow(); // This raises the target's floor.
      cluster.pass(70);
      assertThat(node.countOf("stock")).isOne();

      StalledPair held = cluster.ask(node.machine, at -> at.cluster().heldPairs()).get(0);
      cluster.ask(node.machine, at -> at.cluster().redeliver(held));
      cluster.pass(10);
      assertThat(node.countOf("stock")).isEqualTo(3);
    }
  }

  @Test
  void oldMessageThatArrivesByItself_isNotDropped() {
    try (var node = start(1, "1s")) {
      node.propose(TARGETS.get(0), "send " + TARGETS.get(1) + " look").resultOrThrow();
      node.cluster.pass(10);
      assertThat(forgotten(node)).isOne();
      // The sender's partition has been idle, so its next message looks older than that pair.
      node.machine.clock().jump(Duration.ofHours(-1));
      node.restart();
      String sender =
          IntStream.range(0, 900)
              .mapToObj(i -> "k" + i)
              .filter(key -> KEYS.initialPartition(KEYS.position(key)).value() == 2)
              .findFirst()
              .orElseThrow();
      String target = TARGETS.get(2);
      var pair =
          new StalledPair(new PartitionId(2), sender, target, true, 0, 0, 0, 1, Optional.empty());
      RaftCluster operator = node.machine.process().node().cluster();

      boolean isDropped =
          node.ask(
              at ->
                  at.propose(sender, sender + " send " + target + " add", Duration.ofSeconds(5))
                      .thenCompose(sent -> operator.dropMessage(pair)));
      node.cluster.pass(10);

      assertThat(isDropped).isFalse();
      assertThat(node.countOf(target)).isOne();
    }
  }

  private static StalledPair from(String sender) {
    return pairOf(sender, "stock");
  }

  private static StalledPair pairOf(String sender, String target) {
    PartitionId home = KEYS.initialPartition(KEYS.position(sender));
    return new StalledPair(home, sender, target, true, 0, 0, 0, 0, Optional.empty());
  }

  private static void recover(RecordingNode node) throws IOException {
    SteeredCluster cluster = node.cluster;
    node.machine.kill();
    new Recovering(cluster.site, List.of(node.machine), cluster.world.random("operator")).recover();
    cluster.start().pass(10);
  }

  /** Stalls messages to the key "stock" until its partition has forgotten a later pair. */
  private void stallUntilOld(RecordingNode node, String messages) {
    refuses = true;
    node.propose("early", "send " + messages).resultOrThrow();
    node.cluster.pass(2);
    node.propose("late", "send stock look").resultOrThrow();
    node.cluster.pass(10);
    assertThat(forgotten(node)).isOne();
  }

  @Test
  void oldMessage_arrivesByItself_ifItWasSentAfterTheRecovery() throws IOException {
    try (var node = start(1, "1s")) {
      node.propose("before", "send stock look again").resultOrThrow();
      node.cluster.pass(10);
      recover(node);
      stallUntilOld(node, "stock add");
      node.machine.kill();
      node.cluster.start().pass(10);
      assertThat(stalledPair(node).tooOld()).isFalse();

      refuses = false;
      node.cluster.pass(70);

      assertThat(node.countOf("stock")).isOne();
    }
  }

  @Test
  @Tag("long")
  void oldMessage_isInDoubt_afterTheNextRecovery() throws IOException {
    try (var node = start(1, "1s")) {
      recover(node);
      stallUntilOld(node, "stock add");
      recover(node);

      refuses = false;
      node.cluster.pass(70);

      assertThat(stalledPair(node).tooOld()).isTrue();
      assertThat(node.countOf("stock")).isZero();
    }
  }

  /** Stalls some messages to the key "stock", and makes them too old by a recovery. */
  private StalledPair tooOldPair(RecordingNode node, String messages) throws IOException {
    stallUntilOld(node, messages);
    recover(node);
    refuses = false;
    StalledPair pair = stalledPair(node);
    assertThat(pair.tooOld()).isTrue();
    return pair;
  }

  private static StalledPair stalledPair(RecordingNode node) {
    return node.cluster.ask(node.machine, at -> at.cluster().stalledPairs()).get(0);
  }

  @Test
  void laterOldMessages_needAConfirmationToo_afterEachDrop() throws IOException {
    try (var node = start(1, "1s")) {
      SteeredCluster cluster = node.cluster;
      tooOldPair(node, "stock add,stock add,stock add");

      for (int dropped = 1; dropped < 3; dropped++) {
        StalledPair first = stalledPair(node);
        boolean isDropped = cluster.ask(node.machine, at -> at.cluster().dropMessage(first));
        assertThat(isDropped).isTrue();
        cluster.pass(70);
        StalledPair later = stalledPair(node);
        assertThat(later.next()).isEqualTo(dropped + 1);
        assertThatThrownBy(() -> cluster.ask(node.machine, at -> at.cluster().redeliver(later)))
            .hasMessageContaining("redeliverOld");
      }
      assertThat(node.countOf("stock")).isZero();

      StalledPair last = stalledPair(node);
      cluster.ask(node.machine, at -> at.cluster().redeliverOld(last));
      cluster.pass(10);
      assertThat(node.countOf("stock")).isOne();
    }
  }

  @Test
  void oldMessages_areDeliveredOnlyIfAllAreConfirmed() throws IOException {
    try (var node = start(1, "1s")) {
      SteeredCluster cluster = node.cluster;
      StalledPair all = tooOldPair(node, "stock add,stock add,stock add");
      StalledPair firstTwo =
          new StalledPair(all.partition(), all.from(), all.to(), false, 2, 0, 0, 1, all.command());

      assertThatThrownBy(() -> cluster.ask(node.machine, at -> at.cluster().redeliverOld(firstTwo)))
          .hasMessageContaining("message 3 is so old");
      cluster.pass(10);
      assertThat(node.countOf("stock")).isZero();

      node.propose("early", "send stock add").resultOrThrow(); // This message is not in doubt.
      cluster.ask(node.machine, at -> at.cluster().redeliverOld(all));
      cluster.pass(10);
      assertThat(node.countOf("stock")).isEqualTo(4);
    }
  }

  @Test
  void oldMessage_needsAnExplicitConfirmation_afterARecovery() throws IOException {
    try (var node = start(1, "1s")) {
      SteeredCluster cluster = node.cluster;
      StalledPair pair = tooOldPair(node, "stock add");

      assertThatThrownBy(() -> cluster.ask(node.machine, at -> at.cluster().redeliver(pair)))
          .hasMessageContaining("redeliverOld");
      cluster.pass(70);
      assertThat(node.countOf("stock")).isZero();

      cluster.ask(node.machine, at -> at.cluster().redeliverOld(pair));
      cluster.pass(10);
      assertThat(node.countOf("stock")).isOne();
      assertThat(forgotten(node)).isOne();
    }
  }

  @Test
  @Tag("long")
  void lastPair_isForgotten_whenEachLeadershipIsShorterThanAPass() {
    try (var node = start(3, "5s")) {
      node.propose("bank", "add").resultOrThrow();
      // All pairs but the last one stall at their second message, so their marks stay.
      refuses = true;
      String letters =
          TARGETS.stream().map(key -> key + " look").collect(Collectors.joining(","))
              + TARGETS.subList(0, TARGETS.size() - 1).stream()
                  .map(key -> "," + key + " add")
                  .collect(Collectors.joining());
      node.propose("bank", "send " + letters).resultOrThrow();
      StepBound.lowerAll(
          bound ->
              bound.name().equals("marks in a page of a sweep") ? bound.least() : bound.usual());

      for (int turn = 0; turn < 60 && forgotten(node) == 0; turn++) {
        node.cluster.transfer(1, 1, "n" + (1 + turn % 3));
        node.cluster.pass(2);
      }

      assertThat(forgotten(node)).isOne();
    } finally {
      StepBound.lowerAll(null);
    }
  }
}
