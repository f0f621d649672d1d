package org.raftactors.examples.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** The metrics count what the application has asked for, and why it has failed. */
class RequestCountsTest {

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  /** The first letter of a command is its key. A query of the key a throws. */
  private static final class Machine implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      if (command.equals("a throws")) {
        throw new IllegalStateException("a bug");
      } else if (command.equals("a sends")) {
        "bcdefgh".chars().mapToObj(Character::toString).forEach(to -> state.of("a").send(to, to));
      }
      return "done";
    }

    @Override
    public String query(String key, DiskState state) {
      if (key.equals("a")) {
        throw new IllegalStateException("a bug");
      }
      return "text";
    }
  }

  private static RaftApplication<String, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(
        new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> command.substring(0, 1), key -> key),
        StateStore.get(system).recording(new Machine()));
  }

  @Test
  void requests_countByTheirCause_withoutDeliveries() {
    try (var cluster =
            TestCluster.builderPerSystem(RequestCountsTest::application).nodes(1).start();
        var metrics = RaftMetrics.of(cluster.system(cluster.nodes().get(0)))) {
      metrics.bindTo(registry);
      var node = cluster.nodes().get(0);
      var client = cluster.client(node, application(cluster.system(node)));

      cluster.await(client.proposeOnce("a sends", RequestId.forCommand("1"))).resultOrThrow();
      cluster.await(client.proposeOnce("a throws", RequestId.forCommand("2")));
      assertThatThrownBy(
              () -> cluster.await(client.proposeOnce("a differs", RequestId.forCommand("1"))))
          .hasStackTraceContaining("RequestIdReusedException");
      cluster.await(client.read("a", ReadLevel.LINEARIZABLE));
      client.ref().tell(RaftRequest.write("", cluster.system(node).ignoreRef()));
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> Posts.get(cluster.system(node)).backlog().messages() == 0);

      assertThat(counted("raft.client.requests"))
          .containsExactlyInAnyOrder(
              "1 none write ok none",
              "1 command-failed write rejected too_large",
              "1 request-id-reused write rejected too_large",
              "1 not-encoded write rejected too_large",
              "1 query-failed read rejected unavailable");
      assertThat(counted("raft.client.internal.requests")).anyMatch(line -> line.endsWith(" ok"));
      if (OS.LINUX.isCurrentOs()) {
        assertThat(registry.get("raft.resident.memory.bytes").gauge().value()).isBetween(1e7, 1e11);
      }
    }
  }

  @Test
  void answers_countAsFailures_ifTheClientCannotDecodeThem() {
    try (var cluster =
        TestCluster.builderPerSystem(RequestCountsTest::application).nodes(1).start()) {
      var client = cluster.remote().client(new Codecs<>(TEXT, TEXT, Codec.of(Long.class)));
      Duration within = Duration.ofMinutes(1);
      for (CompletionStage<?> answer :
          List.of(
              client.propose("b", "b", within),
              client.proposeOnce("b", "b", RequestId.of("1", "b"), within),
              client.read("b", "b", ReadLevel.LINEARIZABLE, within))) {
        assertThatThrownBy(() -> cluster.await(answer)).hasStackTraceContaining("decode");
      }

      var counters = ClientCounters.get(cluster.remoteSystem());
      assertThat(counters.committedWrites() + counters.answeredReads()).isZero();
      assertThat(counters.unknownWrites(UnknownReason.RESULT_LOST)).isEqualTo(2);
      assertThat(counters.rejectedReads(RejectCause.ANSWER_UNREADABLE)).isOne();
    }
  }

  /** Returns the count and the labels' values of each series that is not 0. */
  private List<String> counted(String name) {
    return registry.get(name).functionCounters().stream()
        .filter(counter -> counter.count() > 0)
        .map(RequestCountsTest::line)
        .toList();
  }

  private static String line(FunctionCounter counter) {
    return counter.getId().getTags().stream()
        .filter(tag -> !tag.getKey().equals("node"))
        .map(tag -> " " + tag.getValue())
        .reduce(String.valueOf((long) counter.count()), String::concat);
  }
}
