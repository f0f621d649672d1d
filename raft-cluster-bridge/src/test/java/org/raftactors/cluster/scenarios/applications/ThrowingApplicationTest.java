package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotResult;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/** A call into the application that changes no state harms only itself, whatever it throws. */
@Tag("release")
@Tag("nodes")
class ThrowingApplicationTest {
  private static final PartitionId FIRST = new PartitionId(1);

  /** Failures that the application throws, by the name of the call. */
  private static final Map<String, Throwable> PLANTED = new ConcurrentHashMap<>();

  private static final RaftApplication<String, String, String> APPLICATION =
      RaftApplication.of(
          new Codecs<>(new Text("command"), new Text("query"), new Text("result")),
          partition -> new Echo());

  @TempDir static Path directory;
  private static RealCluster cluster;
  private static RaftNode node;
  private static RaftClient<String, String, String> client;

  /** Kotlin and Scala throw checked exceptions without declaring them, and errors of their own. */
  static List<Throwable> throwables() {
    return List.of(
        new IllegalStateException("planted"),
        new IOException("planted"),
        new AssertionError("planted"),
        new NoClassDefFoundError("planted"),
        new StackOverflowError("planted"),
        new scala.NotImplementedError("planted"));
  }

  @BeforeAll
  static void start() {
    cluster = new RealCluster(directory, "n1");
    String settings =
        """
        raft-actors.node.partitions = 1
        raft-actors.partition { restart-backoff-min = 10ms, restart-backoff-max = 50ms }
        """;
    node = cluster.up("n1", APPLICATION, settings).node();
    client = node.client(APPLICATION);
    cluster.awaitReady();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void partitionServes() {
    PLANTED.clear();
    assertThat(committed(client.renewingSession().propose("a", "next", LONG))).isEqualTo("next");
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void query_harmsOnlyItsRead(Throwable thrown) {
    for (String call : List.of("query", "decode query", "encode result")) {
      PLANTED.put(call, thrown);
      assertThat(done(client.read("a", "a", ReadLevel.LINEARIZABLE, Duration.ofMillis(200))))
          .isInstanceOf(ReadResult.Rejected.class);
      PLANTED.clear();
    }
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void resultCodec_losesOnlyTheResult(Throwable thrown) {
    PLANTED.put("encode result", thrown);
    RequestId id = RequestId.of(thrown.getClass().getName(), "");

    assertThat(
            List.of(done(client.proposeOnce("a", "a", id, LONG)), done(client.propose("a", "a"))))
        .containsOnly(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void commandCodec_failsOnlyTheCallOrTheStream(Throwable thrown) {
    var token = ((ProposalResult.Committed<String>) done(client.propose("a", "a"))).token();
    committed(client.propose("a", "b", LONG));
    PLANTED.put("decode command", thrown);

    assertThatThrownBy(() -> done(client.propose("a", "a")))
        .isInstanceOf(IllegalArgumentException.class)
        .cause()
        .satisfies(cause -> assertStandsFor(thrown, cause));
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    node.streams(APPLICATION)
        .after(token)
        .to(Sink.onComplete(end -> failure.complete(end.failed().get())))
        .run(cluster.get("n1").system());
    assertStandsFor(thrown, done(failure));
  }

  /** A codec's overflow arrives as an exception, because Pekko would end the JVM for the error. */
  private static void assertStandsFor(Throwable thrown, Throwable seen) {
    if (thrown instanceof StackOverflowError) {
      assertThat(seen)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("StackOverflowError");
    } else {
      assertThat(seen).isSameAs(thrown);
    }
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void view_failsOnlyItsSnapshot(Throwable thrown) {
    for (String call : List.of("snapshot", "write view")) {
      PLANTED.put(call, thrown);
      committed(client.propose("a", "a", LONG));
      assertThat(done(node.takeSnapshot(FIRST, LONG))).isInstanceOf(SnapshotResult.NotTaken.class);
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(node.cluster().explain()).findings())
                      .map(Finding::code)
                      .contains("snapshots-fail"));
      PLANTED.clear();
    }
    PLANTED.put("close view", thrown);
    committed(client.propose("a", "a", LONG));
    // A request may join a retry of the replica that began before the plant was cleared.
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(done(node.takeSnapshot(FIRST, LONG)))
                    .isNotInstanceOf(SnapshotResult.NotTaken.class));
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(done(node.cluster().explain()).findings())
                    .map(Finding::code)
                    .doesNotContain("snapshots-fail"));
  }

  @ParameterizedTest
  @MethodSource("throwables")
  void leaderWork_isMadeAnew(Throwable thrown) {
    AtomicInteger starts = new AtomicInteger();
    RaftLeaders.Registration work =
        node.leaders()
            .run(
                "work",
                leadership -> {
                  if (starts.incrementAndGet() == 1) {
                    sneak(thrown);
                  }
                  return Behaviors.<String>setup(
                      context -> {
                        context.getSelf().tell("fail");
                        return Behaviors.receiveMessage(message -> sneak(thrown));
                      });
                });

    await().atMost(LONG).until(() -> starts.get() >= 3);
    done(work.stop());
  }

  private static void call(String name) {
    Throwable thrown = PLANTED.get(name);
    if (thrown != null) {
      sneak(thrown);
    }
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <V, T extends Throwable> V sneak(Throwable thrown) throws T {
    throw (T) thrown;
  }

  private record Text(String name) implements Codec<String> {
    @Override
    public byte[] encode(String value) {
      call("encode " + name);
      return PlainCodecs.TEXT.encode(value);
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      call("decode " + name);
      return PlainCodecs.TEXT.decode(bytes, offset, length);
    }
  }

  /** Answers each command and query with itself. */
  private static final class Echo implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    public String query(String query) {
      call("query");
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      call("snapshot");
      return new SnapshotView() {
        @Override
        public void writeTo(OutputStream out) {
          call("write view");
        }

        @Override
        public void close() {
          call("close view");
        }
      };
    }

    @Override
    public void restore(SnapshotReader in) {}
  }
}
