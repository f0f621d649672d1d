package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.UnrecordedRows;
import org.slf4j.LoggerFactory;

/** Mistakes with codecs fail their request before its commit, and say what to change. */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("NullAway.Init") // Set before all tests.
class CodecMistakesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** It cannot be read if the note is null, and comes back changed if the extra is a Long. */
  record Order(String key, String verb, @Nullable String note, Object extra) {
    Order(String key, String verb) {
      this(key, verb, "secret", 0);
    }
  }

  record Asking(ActorRef<String> replyTo) {}

  sealed interface Bare {}

  record Plain(String key) implements Bare {}

  private static final Codec<Order> ORDER = CborCodec.evolving(Order.class).strict();
  private static final Codecs<Order, String, Order> CODECS =
      new Codecs<>(ORDER, PlainCodecs.TEXT, ORDER).withKeys(Order::key, key -> key);

  private static final class Wrapping implements Codec<ByteBuffer> {
    @Override
    @SuppressWarnings("ByteBufferBackingArray") // the mistake
    public byte[] encode(ByteBuffer value) {
      return value.array();
    }

    @Override
    public ByteBuffer decode(byte[] bytes, int offset, int length) {
      return ByteBuffer.wrap(bytes, offset, length);
    }
  }

  /** Counts a command, and then makes the mistake that its verb names. */
  private static final class Careless implements DiskMachine<Order, String, Order> {
    @Override
    public Order apply(ApplyContext context, Order order, DiskState state) {
      Rows rows = state.of(order.key());
      rows.put("count", Integer.class, rows.get("count", Integer.class).orElse(0) + 1);
      Order bad =
          new Order(order.key(), "none", order.verb().endsWith("null") ? null : "secret", 5L);
      try {
        switch (order.verb().split(" ", 2)[0]) {
          case "put" -> rows.put("row", ORDER, bad);
          case "send" -> rows.send(bad);
          case "schedule" -> rows.schedule("later", Instant.EPOCH, bad);
          case "ask" -> rows.send(new Order("asked", "return changed"));
          case "misaddress" -> rows.send("other", new Order(order.key(), "none"));
          case "unwritable" -> {
            return new Order("", "", "", new Object());
          }
          case "share" -> {
            return new Order("", "", "", changeSharedBytes(rows));
          }
          default -> {}
        }
      } catch (IllegalArgumentException e) {
        return order; // This must not commit the rest of the command.
      }
      return order.verb().startsWith("return") ? bad : order;
    }

    private static int changeSharedBytes(Rows rows) {
      Wrapping codec = new Wrapping();
      ByteBuffer written = ByteBuffer.allocate(4);
      rows.put("bytes", codec, written);
      written.put(0, (byte) 1);
      rows.get("bytes", codec).orElseThrow().put(1, (byte) 1);
      rows.scan(RowRange.withPrefix("bytes"), 1).get(0).value(codec).put(2, (byte) 1);
      return rows.get("bytes", codec).orElseThrow().getInt(0);
    }

    @Override
    public Order query(String key, DiskState state) {
      return new Order(key, "", "", state.of(key).get("count", Integer.class).orElse(0));
    }
  }

  private static TestCluster cluster;
  private static RaftClient<Order, String, Order> client;

  private static RaftApplication<Order, String, Order> recording(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Careless()));
  }

  private static NamedApplication<Order, String, Order> replaying(ActorSystem<?> system) {
    return NamedApplication.of(
        "replaying", 1, RaftApplication.of(CODECS, UnrecordedRows.factory(system, new Careless())));
  }

  private static TestCluster startNode(String settings) {
    return TestCluster.builderPerSystem(CodecMistakesTest::recording)
        .namedPerSystem(system -> List.of(replaying(system)))
        .nodes(1)
        .settings("raft-actors.node { partitions = 1, client.deadline = 60s }\n" + settings)
        .start();
  }

  private static RaftClient<Order, String, Order> clientOf(TestCluster of) {
    return of.client(of.nodes().get(0), recording(of.system(of.nodes().get(0))));
  }

  @BeforeAll
  static void start() {
    cluster = startNode("");
    client = clientOf(cluster);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void assertFails(String verb, String... words) {
    assertThat(
            cluster
                .await(cluster.remote().mainClient(CODECS).propose(new Order("alice", verb)))
                .toString())
        .contains("command-failed", "Order")
        .contains(words)
        .doesNotContain("secret", "alice");
    assertThat(cluster.await(client.read("alice", ReadLevel.LINEARIZABLE)).resultOrThrow().extra())
        .isEqualTo(0);
  }

  @Test
  void badRowMessageOrResult_failsItsCommandWithAdvice() {
    for (String way : List.of("put", "send", "schedule", "return")) {
      assertFails(way + " null", "\"note\"", "Codec.of");
      assertFails(way + " changed", "\"extra\"", "exact class");
    }
    assertFails("misaddress", "another key");
    assertFails("unwritable", "\"extra\"");
    assertThat(cluster.await(cluster.node(cluster.nodes().get(0)).cluster().explain()).findings())
        .filteredOn(finding -> finding.code().equals("commands-failing"))
        .singleElement()
        .asString()
        .contains(Order.class.getName(), "the key 'alice'")
        .doesNotContain("secret");
  }

  @Test
  void badResultOfAMessage_stallsItsPair() {
    try (TestCluster own = startNode("")) {
      var operator = own.node(own.nodes().get(0)).cluster();
      own.await(clientOf(own).propose(new Order("k", "ask"))).resultOrThrow();

      await().atMost(PATIENCE).until(() -> own.await(operator.stalledPairs()).size() == 1);
      assertThat(
              own.await(clientOf(own).read("asked", ReadLevel.LINEARIZABLE))
                  .resultOrThrow()
                  .extra())
          .isEqualTo(0);
    }
  }

  @Test
  void changedCommand_isRefusedByEveryClient() {
    Order changed = new Order("k", "none", "", 5L);
    for (var each : List.of(client, cluster.remote().mainClient(CODECS))) {
      assertThatThrownBy(() -> each.propose(changed)).hasMessageContaining("\"extra\"");
      assertThatThrownBy(() -> each.proposeOnce(changed, RequestId.forCommand("1")))
          .hasMessageContaining("\"extra\"");
    }
  }

  @Test
  void factory_storesAnyRow_whileItsClientRefusesAChangedCommand() {
    NodeId node = cluster.nodes().get(0);
    var replaying = cluster.client(node, replaying(cluster.system(node)));
    assertThat(cluster.await(replaying.propose(new Order("k", "put null"))))
        .isInstanceOf(ProposalResult.Committed.class);
    assertThatThrownBy(() -> replaying.propose(new Order("k", "none", "", 5L)))
        .hasMessageContaining("\"extra\"");
  }

  @Test
  void changingAValue_leavesItsRowAlone_ifTheCodecWrapsItsBytes() {
    assertThat(cluster.await(client.propose(new Order("k", "share"))).resultOrThrow().extra())
        .isEqualTo(0);
  }

  @Test
  void toldCommand_getsTheAdviceInItsAnswerAndTheLog() {
    Logger logger = (Logger) LoggerFactory.getLogger("org.raftactors.cluster.RequestRef");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      assertThat(tell(Bare.class, new Plain("secret"))).contains("not-encoded", "@JsonTypeInfo");
      assertThat(tell(Asking.class, new Asking(cluster.remoteSystem().deadLetters())))
          .contains("\"replyTo\"", "RaftRequest");
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list)
        .map(line -> line.getThrowableProxy().getMessage())
        .anyMatch(text -> text.contains("@JsonTypeInfo"))
        .anyMatch(text -> text.contains("\"replyTo\""));
  }

  private static <C> String tell(Class<C> type, C command) {
    var codecs = new Codecs<>(CborCodec.evolving(type), PlainCodecs.TEXT, PlainCodecs.TEXT);
    CompletionStage<ProposalResult<String>> answer =
        AskPattern.ask(
            cluster.remote().mainClient(codecs).ref(),
            to -> RaftRequest.write("k", command, to),
            PATIENCE,
            cluster.remoteSystem().scheduler());
    return cluster.await(answer).toString();
  }
}
