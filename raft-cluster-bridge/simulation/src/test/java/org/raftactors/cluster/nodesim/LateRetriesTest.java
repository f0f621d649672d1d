package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.internal.commands.post.IdLifetime;

/** How long a node keeps request ids and the outcomes of tickets. */
@Tag("long")
class LateRetriesTest {

  /** Lets time pass on both clocks, in steps that the node takes for no pause. */
  private static void pass(SteeredCluster cluster, Duration time) {
    cluster.node(1).clock().spend(time);
    cluster.node(1).clock().jump(time);
    cluster.pass(30);
  }

  /** A partition measures the age of its records when it writes. */
  private static void age(RecordingNode node, Duration time) {
    pass(node.cluster, time);
    for (int write = 0; write < 3; write++) {
      node.ask(at -> at.propose("alice", "alice note")).resultOrThrow();
      node.cluster.pass(11);
    }
  }

  @Test
  void idInARow_lastsForADay() {
    try (RecordingNode node = new RecordingNode()) {
      node.propose("alice", "add").resultOrThrow();

      age(node, Duration.ofHours(24).minusMinutes(2));
      node.propose("alice", "add").resultOrThrow();
      assertThat(node.countOf("alice")).isOne();

      age(node, Duration.ofHours(25));
      node.propose("alice", "add").resultOrThrow();
      assertThat(node.countOf("alice")).isEqualTo(2);
    }
  }

  @Test
  void idInARow_lastsForTheTimeThatIsSet() {
    try (RecordingNode node = new RecordingNode(1, Map.of(IdLifetime.SETTING, "10m"))) {
      node.propose("alice", "add").resultOrThrow();

      age(node, Duration.ofMinutes(11));
      node.propose("alice", "add").resultOrThrow();

      assertThat(node.countOf("alice")).isEqualTo(2);
    }
  }

  @Test
  void outcomeOfATicket_lastsForTenMinutes() {
    try (RecordingNode node = new RecordingNode()) {
      Ticket ticket =
          node.ask(at -> at.prepare("alice", "alice add", Duration.ofMinutes(1))).resultOrThrow();
      node.ask(at -> at.commit(ticket)).resultOrThrow();

      age(node, Duration.ofMinutes(8));
      assertThat(node.ask(at -> at.commit(ticket)).resultOrThrow())
          .isInstanceOf(TicketOutcome.Applied.class);

      node.cluster.pass(630);
      assertThat(node.ask(at -> at.commit(ticket)).resultOrThrow())
          .isInstanceOf(TicketOutcome.NotFound.class);
      assertThat(node.cluster.findings("ids-expire-early")).isEmpty();
    }
  }

  @Test
  void idOnTheHeap_lastsForTenMinutes() {
    try (var cluster = new SteeredCluster(1, Map.of(), false).start()) {
      String first = write(cluster);

      pass(cluster, Duration.ofMinutes(9));
      assertThat(write(cluster)).isEqualTo(first);

      cluster.pass(660);
      assertThat(write(cluster)).isNotEqualTo(first);
    }
  }

  private static String write(SteeredCluster cluster) {
    String key = Clients.KEYS.get(0);
    var client = cluster.node(1).process().client(key);
    String command = key + " " + cluster.world.now();
    return cluster
        .ask(cluster.node(1), any -> client.proposeOnce(key, command, RequestId.of("id", "write")))
        .resultOrThrow();
  }

  @Test
  void explain_warns_beforeTheIdsOutgrowTheDisk() {
    try (RecordingNode node = new RecordingNode(1, Map.of(IdLifetime.SETTING, "30d"))) {
      for (int id = 0; id < 200; id++) {
        node.propose("alice", "note" + id).resultOrThrow();
      }
      pass(node.cluster, Duration.ofMinutes(5));
      assertThat(node.cluster.findings("ids-outgrow-disk")).isEmpty();

      node.machine.room().ofTheStore().setFreeSpace(2L << 30);
      node.cluster.pass(15);

      assertThat(node.cluster.findings("ids-outgrow-disk")).hasSize(1);
      assertThat(node.cluster.findings("disk-full")).isEmpty();
    }
  }
}
