package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Codec;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Sizes.Make;
import org.raftactors.examples.embedding.Sizes.Value;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/** No value ends a newly started node that has a heap of 256 MiB and the default settings. */
@Tag("release")
@Tag("processes")
class SmallHeapValuesIT {

  private static final String END = "the node lives";

  @Test
  void node_survivesDeepAndLargeValues(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path output = folder.resolve("output.txt");
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-UseSerialGC",
                "-XX:+UseParallelGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                Node.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(node.waitFor(3, TimeUnit.MINUTES)).isTrue();
    } finally {
      node.destroyForcibly();
    }
    assertThat(Files.readString(output)).contains(END);
  }

  /** Runs in the process under test. */
  static final class Node {
    private Node() {}

    enum Seat {
      FREE;

      @JsonValue
      int code() {
        return 1;
      }
    }

    record Hall(List<Seat> seats) {}

    record ChangedHall(List<String> seats) {}

    /** The codec has to look twice at each of these items, because a number is rarely an enum. */
    private static void tryManyDoubtfulItems() {
      int seats = 1_000_000;
      byte[] bytes = Codec.of(Hall.class).encode(new Hall(Collections.nCopies(seats, Seat.FREE)));
      assertThat(Codec.of(Hall.class).decode(bytes, 0, bytes.length).seats()).hasSize(seats);
      assertThatThrownBy(() -> Codec.of(ChangedHall.class).decode(bytes, 0, bytes.length))
          .hasMessageContaining("\"seats\"");
    }

    public static void main(String[] args) {
      tryManyDoubtfulItems();
      try (TestCluster cluster =
          TestCluster.builderPerSystem(Sizes::application)
              .nodes(1)
              .settings("raft-actors.node { partitions = 1, client.deadline = 60s }")
              .start()) {
        NodeId node = cluster.nodes().get(0);
        var client = cluster.client(node, Sizes.application(cluster.system(node)));
        var ofActor = new CompletableFuture<CompletionStage<ProposalResult<Value>>>();
        cluster
            .system(node)
            .systemActorOf(
                Behaviors.setup(
                    context -> {
                      ofActor.complete(client.propose(Make.carrying(Value.of(999, 0))));
                      return Behaviors.stopped();
                    }),
                "caller",
                Props.empty());
        cluster.await(cluster.await(ofActor)).resultOrThrow();
        tryDeepValues(cluster, client);
        tryLargeValues(cluster, client);
        System.out.println(END);
      }
    }

    private static void tryDeepValues(TestCluster cluster, RaftClient<Make, Make, Value> client) {
      for (String verb : Sizes.VERBS) {
        cluster.await(client.propose(new Make("k", verb, 999, 0))).resultOrThrow();
      }
      var row = cluster.await(client.read(new Make("k", "get", 0, 0), ReadLevel.LINEARIZABLE));
      assertThat(row.resultOrThrow().levels()).isEqualTo(999);
    }

    private static void tryLargeValues(TestCluster cluster, RaftClient<Make, Make, Value> client) {
      int chars = 100 << 20;
      assertThat(cluster.await(client.propose(Make.carrying(Value.of(1, chars)))).toString())
          .contains("command-too-large");
      for (String verb : Sizes.VERBS) {
        assertThat(cluster.await(client.propose(new Make("k", verb, 1, chars))).toString())
            .startsWith("Rejected");
      }
      Make tooLarge = new Make("k", "make", 1, chars);
      assertThat(cluster.await(client.read(tooLarge, ReadLevel.LINEARIZABLE)).toString())
          .contains("answer-too-large");
      Make largest = new Make("k", "make", 1, CodecCalls.MAX_LOCAL_BYTES / 100 * 99);
      cluster.await(client.read(largest, ReadLevel.LINEARIZABLE)).resultOrThrow();
    }
  }
}
