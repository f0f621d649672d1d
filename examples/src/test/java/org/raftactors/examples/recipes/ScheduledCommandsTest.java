package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.SharingMachine;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** For the bound on the heap, add {@code -Dscheduled.keys=1000000 -Dtest.jvm.options=-Xmx256m}. */
@Tag("long") // It waits for real time to pass, and starts a node twice.
class ScheduledCommandsTest {
  private static final int KEYS = Integer.getInteger("scheduled.keys", 2_000);
  private static final int SOON = 50;
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.split(" ", -1)[0], key -> key);

  /** Shows arrivals without a request, which would start or wake the partition. */
  private final Set<String> arrived = ConcurrentHashMap.newKeySet();

  /** A command is a key, a verb and a number. */
  private final class Alarms implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", -1);
      long number = Long.parseLong(words[2]);
      Instant now = context.timestamp();
      Rows rows = state.of(words[0]);
      switch (words[1]) {
        case "fill" -> {
          for (long i = number; i < number + 2_000 && state.owns("k" + i); i++) {
            set(state, "k" + i, "far", now.plusSeconds(86_400 + i));
          }
        }
        case "set" -> set(state, words[0], "in " + number, now.plusMillis(number));
        case "ring" -> {
          rows.put(
              "rings",
              TEXT,
              query(words[0], state) + (now.toEpochMilli() < number ? "early" : "x"));
          arrived.add(command);
        }
        default -> {
          try {
            rows.schedule("wrong", now, "other ring 0");
          } catch (IllegalArgumentException e) {
            return e.toString();
          }
        }
      }
      return "";
    }

    private void set(DiskState state, String key, String name, Instant time) {
      state.of(key).schedule(name, time, key + " ring " + time.toEpochMilli());
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("rings", TEXT).orElse("");
    }
  }

  @Test
  void commands_arriveOnce_afterSleepASplitAndADeferredStart() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(
                system ->
                    RaftApplication.of(
                        CODECS,
                        StateStore.get(system).recording(new SharingMachine<>(new Alarms()))))
            .nodes(1)
            .settings(
                "raft-actors { node { partitions = 1, eager-partitions = 0 }, sleep.after = 200ms"
                    + " }")
            .start()) {
      var id = cluster.nodes().get(0);
      var node = cluster.node(id);
      var partitions = node.cluster().partitions();
      assertThat(propose(cluster, "k0 foreign 0")).contains("only its own commands");
      for (int i = 0; i < KEYS; i += 2_000) {
        propose(cluster, "k0 fill " + i);
      }
      setAlarms(cluster, 1_000);
      await().atMost(LONG).until(() -> arrived.size() == SOON);
      await()
          .atMost(LONG)
          .until(() -> cluster.await(node.partitions()).stream().allMatch(each -> each.asleep()));

      setAlarms(cluster, 1_001);
      cluster.await(partitions.split(partitions.ids().get(0)).thenCompose(partitions::whenDone));
      assertThat(partitions.ids()).hasSize(2);
      setAlarms(cluster, 1_002);
      cluster.kill(id);
      cluster.start(id);

      await().atMost(LONG).until(() -> arrived.size() == 3 * SOON);
      var client = cluster.remote().client(CODECS);
      // The recording leader may have run a command just before the kill, without committing it.
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(IntStream.range(0, SOON))
                      .map(
                          i ->
                              cluster
                                  .await(client.read("k" + i, ReadLevel.LINEARIZABLE))
                                  .resultOrThrow())
                      .containsOnly("xxx"));
    }
  }

  private static void setAlarms(TestCluster cluster, int millis) {
    IntStream.range(0, SOON).forEach(i -> propose(cluster, "k" + i + " set " + millis));
  }

  private static String propose(TestCluster cluster, String command) {
    return cluster.await(cluster.remote().client(CODECS).propose(command)).resultOrThrow();
  }
}
