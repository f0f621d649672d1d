package org.raftactors.cluster.nodesim;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.internal.operations.archive.MemoryStore;

/** A node starts with overdue work and with the settings of production, as after a restore. */
class BackgroundWorkTest implements OffsetStore<String> {
  private static final String SETTING = "raft-actors.background-work.enabled";
  private static final String BACKUPS = "raft-actors.periodic-backups.directory";

  private final RecordingNode node = new RecordingNode();
  private final Set<String> effects = new TreeSet<>();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void node_changesNothingByItself_untilItsBackgroundWorkIsOn() {
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("reserve")) {
            state.of(key).schedule("expiry", context.timestamp().plusSeconds(5), "a add");
          } else if (verb.equals("pay")) {
            state.of(key).send("a", "a add");
          }
        };
    node.propose("a", "reserve").resultOrThrow();
    Instant soon = Instant.ofEpochMilli(node.machine.clock().millis()).plusSeconds(5);
    node.ask(at -> at.setTimer("a", "rent", soon, "a add")).resultOrThrow();
    MemoryStore place = new MemoryStore();
    node.machine.useArchive(place);
    node.machine.settings().put("raft-actors.log-archive.directory", "archive");
    node.machine.settings().put(BACKUPS, "backups");

    RaftProjection.Running idle = restartWith("off");
    node.propose("b", "pay").resultOrThrow();
    node.cluster.pass(70);

    assertThat(node.countOf("a")).isZero();
    assertThat(effects).isEmpty();
    assertThat(place.objects).isEmpty();
    assertThat(place.listings).isZero();
    assertThat(node.cluster.findings("setting-doubtful"))
        .anyMatch(it -> it.text().contains(SETTING));
    node.ask(at -> idle.stop());

    node.machine.settings().remove(BACKUPS); // The machine has only one place.
    restartWith("on");
    node.cluster.pass(20);

    assertThat(node.countOf("a")).isEqualTo(3);
    assertThat(effects).containsExactly("leader work", "projection");
    assertThat(place.objects).isNotEmpty();
  }

  private RaftProjection.Running restartWith(String value) {
    node.machine.kill();
    node.machine.settings().put(SETTING, value);
    node.cluster.start();
    node.cluster.ask(
        node.machine,
        at ->
            completedStage(
                at.leaders()
                    .run(
                        "work",
                        leader -> {
                          effects.add("leader work");
                          return Behaviors.empty();
                        })));
    return node.ask(
        client ->
            completedStage(
                RaftProjection.of("copy", client, this, (transaction, entries) -> {})
                    .start(node.machine.process().system())));
  }

  @Override
  public String load(String projection) {
    effects.add("projection");
    throw new UnsupportedOperationException("this test needs only the attempt");
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<String> work) {
    throw new AssertionError("no offset was loaded");
  }
}
