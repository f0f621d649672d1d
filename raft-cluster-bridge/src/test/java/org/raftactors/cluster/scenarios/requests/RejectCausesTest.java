package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.Token;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.slf4j.LoggerFactory;

/**
 * The causes with which a node's client rejects, and what its log says about them.
 *
 * <h2>A new cause of rejection</h2>
 *
 * <p>Reject a request only if this attempt is sure to have no effect. {@code
 * RejectCause.STATES_DIFFER} is a cause to copy.
 *
 * <ol>
 *   <li>Add a constant with Javadoc to {@code RejectCause} in {@code raft-actors}. Declare it with
 *       {@code passing} if the same request can succeed later, and otherwise with {@code lasting}.
 *       Its text must not quote the user's data.
 *   <li>Give it one of the six {@code RejectReason}s, which never change. The client never retries
 *       {@code TOO_LARGE} or {@code NO_SPACE}, retries {@code UNAVAILABLE} if the cause is passing,
 *       and retries the other reasons. {@code Retries} has the exceptions, and lists the causes of
 *       {@code UNAVAILABLE} for which asking another replica is useless.
 *   <li>Answer with the cause. {@code RunningReplica.rejectsWrite} rejects and counts writes of
 *       every kind. A check of single requests belongs in both {@code ProposalIntake} and {@code
 *       ExactlyOnceIntake}, or in {@code ReadIntake}. There, answer through {@code CoreAnswers},
 *       and call {@code monitor.rejected}, or the metrics miss the rejection. The client itself
 *       uses {@code Rejections.of}.
 *   <li>Add a line to {@code src-docs/causes.md}, which is not generated, and a case to this test.
 *       It also compares the page with the constants.
 * </ol>
 *
 * <p>Causes travel by their codes, so the wire format does not change. A cause that arises while a
 * command runs is different: the log stores it as a number from {@code Declined}, so it changes a
 * format, by the rules in {@code src-docs/formats.md}.
 */
class RejectCausesTest {
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final String SECRET = "secret";

  private final Logger logger =
      (Logger) LoggerFactory.getLogger("org.raftactors.cluster.internal.client.routing.Rejections");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @Test
  void manual_listsEveryCause() throws IOException {
    List<String> rows = new ArrayList<>();
    String heading = "";
    for (String line : Files.readAllLines(Path.of("../src-docs/causes.md"))) {
      if (line.startsWith("## ")) {
        heading = line;
      } else if (line.startsWith("- `")) {
        rows.add(heading + " " + line.substring(0, line.indexOf(':')));
      }
    }

    assertThat(rows)
        .containsExactlyInAnyOrderElementsOf(
            RejectCause.known().stream()
                .map(
                    cause ->
                        "## `%s`: %s - `%s`"
                            .formatted(
                                cause.reason(),
                                cause.retryCanHelp() ? "a retry can help" : "no retry helps",
                                cause))
                .toList());
  }

  @Test
  void nodeThatWasNotStarted_saysSo(@TempDir Path directory) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "node-test", NodeConfigs.of("n1", Ports.roster("n1"), directory));
    try {
      RaftClient<String, String, String> client = RaftNode.get(system).client(Register.APPLICATION);

      await("requests whose first attempts come before their deadlines")
          .atMost(LONG)
          .until(
              () ->
                  Stream.<CompletionStage<?>>of(
                          client.propose("a", "a=1", SHORT),
                          client.propose("a", "a=2", SHORT),
                          client.proposeOnce("a", "a=3", RequestId.of("id", ""), SHORT),
                          client.read("a", "a", ReadLevel.LINEARIZABLE, SHORT))
                      .map(RejectCausesTest::cause)
                      .collect(Collectors.toSet()),
              Set.of(RejectCause.NODE_NOT_STARTED)::equals);
      assertThat(warnings()).singleElement().asString().contains("RaftNode.start");
    } finally {
      ActorTestKit.shutdown(system, LONG);
    }
  }

  @Test
  void mistakesOfAProgram_areToldApart_withoutItsData(@TempDir Path directory) {
    RaftClient<String, String, String> client;
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RealCluster.Running node =
          cluster.up("n1", application("ours:"), "raft-actors.partition.max-entry-bytes = 4KiB");
      cluster.awaitReady();
      client = node.client();
      Token token = tokenOf(node);
      RaftClient<String, String, String> other = node.node().client(application("theirs:"));
      ReadLevel future =
          ReadLevel.atLeast(new Token(token.partition(), 1, token.term(), token.index() + 1000));
      String large = SECRET.repeat(1000);
      RaftClient<String, String, String> newer = node.node().client(newerVersion());
      committed(newer.propose("a", "a", LONG));

      assertThatThrownBy(() -> other.propose("a", SECRET, LONG))
          .hasMessageContaining("started with another application")
          .hasMessageNotContaining(SECRET);
      assertThat(cause(newer.propose("a", SECRET, LONG))).isEqualTo(RejectCause.COMMAND_UNREADABLE);
      assertThat(cause(newer.proposeOnce("a", SECRET, RequestId.of("id", ""), LONG)))
          .isEqualTo(RejectCause.COMMAND_UNREADABLE);
      awaitCause(
          () -> other.read("a", SECRET, ReadLevel.LINEARIZABLE, SHORT),
          RejectCause.QUERY_UNREADABLE);
      assertThat(cause(client.read("a", SECRET, ReadLevel.LINEARIZABLE, LONG)))
          .isEqualTo(RejectCause.QUERY_FAILED);
      assertThat(cause(client.read("a", "a", future, LONG))).isEqualTo(RejectCause.FOREIGN_TOKEN);
      assertThat(cause(client.propose("a", large))).isEqualTo(RejectCause.COMMAND_TOO_LARGE);
      assertThat(cause(client.read("a", large, ReadLevel.LINEARIZABLE)))
          .isEqualTo(RejectCause.QUERY_TOO_LARGE);
    }
    assertThat(cause(client.propose("a", "a"))).isEqualTo(RejectCause.NODE_STOPPED);
    assertThat(warnings())
        .noneMatch(line -> line.contains(SECRET))
        .anyMatch(
            line -> line.contains("command-unreadable") && line.contains("another application"))
        .anyMatch(
            line -> line.contains("6005 bytes") && line.contains("max-entry-bytes allows 4096"));
  }

  @Test
  @Tag("long")
  void idlePartition_serves_whileRequestsWaitForAFailedOne(@TempDir Path directory) {
    PartitionId failed = new PartitionId(2);
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RealCluster.Running node = cluster.up("n1", "raft-actors.node.client.max-in-flight = 40");
      cluster.awaitReady();
      RaftClient<String, String, String> client = node.client();
      String bad = key(node.node(), failed);
      String good = key(node.node(), new PartitionId(1));
      committed(client.proposeOnce(good, good + "=1", RequestId.of("first", ""), LONG));
      done(client.propose(bad, "no equals sign, so that apply throws", LONG));
      await()
          .atMost(LONG)
          .until(() -> cluster.status("n1", failed).state() == PartitionStatus.State.FAILED);
      awaitCause(() -> client.propose(bad, "a=1", SHORT), RejectCause.REPLICA_FAILED);
      awaitCause(
          () -> client.proposeOnce(bad, "a=1", RequestId.of("id", ""), SHORT),
          RejectCause.REPLICA_FAILED);
      awaitCause(
          () -> client.read(bad, "a", ReadLevel.LINEARIZABLE, SHORT), RejectCause.REPLICA_FAILED);

      for (int i = 0; i < 20; i++) {
        var unusedWrite = client.propose(bad, "a=1", LONG);
        var unusedWithId = client.proposeOnce(bad, "a=1", RequestId.of("id" + i, ""), LONG);
        var unusedInSession = client.renewingSession().propose(bad, "a=1", LONG);
        var unusedRead = client.read(bad, "a", ReadLevel.LINEARIZABLE, LONG);
      }

      assertThat(cause(client.propose(bad, "a=1"))).isEqualTo(RejectCause.PARTITION_BACKLOG);
      committed(client.propose(good, good + "=2", LONG));
      committed(client.proposeOnce(good, good + "=3", RequestId.of("third", ""), LONG));
      assertThat(done(client.read(good, good, ReadLevel.LINEARIZABLE, LONG)))
          .isInstanceOf(ReadResult.Answered.class);
    }
  }

  private static Token tokenOf(RealCluster.Running node) {
    return ((ReadResult.Answered<String>)
            done(node.client().read("a", "a", ReadLevel.LINEARIZABLE, LONG)))
        .token();
  }

  /** On a busy machine, a short deadline can pass before the first answer of the replica. */
  private static void awaitCause(Supplier<CompletionStage<?>> request, RejectCause expected) {
    await().atMost(LONG).untilAsserted(() -> assertThat(cause(request.get())).isEqualTo(expected));
  }

  private static RejectCause cause(CompletionStage<?> outcome) {
    Object result = done(outcome);
    assertThat(result).isInstanceOf(Rejection.class);
    return ((Rejection) result).cause();
  }

  @Test
  void splitOrMerge_logsNoWarning_forTheReadsThatItEnds() {
    Rejections rejections = new Rejections();
    rejections.log(Rejections.of(RejectCause.RANGE_CHANGED));
    rejections.log(Rejections.of(RejectCause.PARTITION_REMOVED));
    rejections.log(Rejections.of(RejectCause.QUERY_TOO_LARGE));

    assertThat(warnings()).singleElement().asString().contains("query-too-large");
  }

  private List<String> warnings() {
    return log.list.stream()
        .filter(event -> event.getLevel().equals(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private static String key(RaftNode node, PartitionId partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "key" + i)
        .filter(key -> node.partitionFor(key).equals(partition))
        .findFirst()
        .orElseThrow();
  }

  /** An application that reads only texts with its own prefix, and whose query can throw. */
  private static RaftApplication<String, String, String> application(String prefix) {
    Codec<String> codec =
        new Codec<>() {
          @Override
          public byte[] encode(String value) {
            return (prefix + value).getBytes(StandardCharsets.UTF_8);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
            if (!text.startsWith(prefix)) {
              throw new IllegalArgumentException("cannot read " + text);
            }
            return text.substring(prefix.length());
          }
        };
    return RaftApplication.of(new Codecs<>(codec, codec, codec), partition -> new Echo());
  }

  /** A version of the application "ours:" that writes one command in a new form. */
  private static RaftApplication<String, String, String> newerVersion() {
    Codec<String> ours = application("ours:").codecs().command();
    Codec<String> theirs = application("theirs:").codecs().command();
    Codec<String> codec =
        new Codec<>() {
          @Override
          public byte[] encode(String value) {
            return (value.equals(SECRET) ? theirs : ours).encode(value);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            return (bytes[offset] == 't' ? theirs : ours).decode(bytes, offset, length);
          }
        };
    return RaftApplication.of(new Codecs<>(codec, ours, ours), partition -> new Echo());
  }

  private static final class Echo implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    public String query(String query) {
      if (query.equals(SECRET)) {
        throw new IllegalStateException("no " + query);
      }
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return out -> {};
    }

    @Override
    public void restore(SnapshotReader in) {}
  }
}
