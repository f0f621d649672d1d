package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.calls.CallKind;
import org.slf4j.LoggerFactory;

/**
 * A group has no {@code explain}, so only its log can say why calls wait. Each test has a kind of
 * its own, because the log leaves out repetitions.
 */
class CallLogTest {

  private final VirtualCalls time = new VirtualCalls();
  private final Attempts attempts = new Attempts(time);
  private final Logger logger = (Logger) LoggerFactory.getLogger(Attempts.class);
  private final Logger payloads = (Logger) LoggerFactory.getLogger("org.raftactors.payloads");
  private final Level levelBefore = payloads.getLevel();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    payloads.setLevel(Level.OFF);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    payloads.setLevel(levelBefore);
  }

  private FakePartition leader(String kind, Codec<String> codec, CallKind.Handler handler) {
    var handled = new CallKind(kind, String.class, codec, handler, 16, Duration.ofSeconds(30));
    return new FakePartition(attempts, 7, handled).lead();
  }

  private FakePartition leader(String kind, CallKind.Handler handler) {
    return leader(kind, PlainCodecs.TEXT, handler);
  }

  private List<String> linesAbout(String kind) {
    return log.list.stream()
        .map(it -> it.getFormattedMessage() + exceptionOf(it))
        .filter(line -> line.contains("'" + kind + "'"))
        .toList();
  }

  private static String exceptionOf(ILoggingEvent event) {
    return event.getThrowableProxy() == null ? "" : "\n" + event.getThrowableProxy().getMessage();
  }

  private String exceptionInStatus() {
    return attempts.status().get(0).waiting().get(0).exception();
  }

  @Test
  void leader_warnsOnce_ofAKindWithoutAHandler() {
    var partition = new FakePartition(attempts, 7);
    partition.calls("telex", "k", 3);
    partition.lead();
    time.pass(100);

    assertThat(linesAbout("telex"))
        .singleElement()
        .asString()
        .contains("p7", "no handler", "Calls");
  }

  @Test
  void hold_isLoggedOnceWithTheWayOut_unlessItIsBrief() {
    var partition = leader("fax", (call, request) -> completedFuture(request));
    partition.isOfNode = true;
    partition.lead().call("fax", "a");
    time.pass(3);
    attempts.holdNodeWhile(() -> false);
    time.pass(10);
    assertThat(linesAbout("fax")).isEmpty();

    attempts.holdNodeWhile(() -> true);
    partition.call("fax", "b");
    time.pass(100);
    attempts.holdNodeWhile(() -> false);
    attempts.followCluster(kind -> true, (led, partitions) -> led);
    time.pass(100);
    partition.block("b", true);
    attempts.followCluster(kind -> false, (led, partitions) -> led);
    time.pass(100);

    assertThat(linesAbout("fax"))
        .satisfiesExactly(
            line -> assertThat(line).contains("p7", "`resume`"),
            line -> assertThat(line).contains("`unpause-calls"),
            line -> assertThat(line).contains("suspended", "`explain`"));
  }

  @Test
  void outcomeAfterATimeout_endsNoCall_whenItHasNoCommand() {
    var first = new CompletableFuture<@Nullable String>();
    var answers = new ArrayDeque<>(List.of(first, new CompletableFuture<@Nullable String>()));
    var partition = leader("late", (call, request) -> answers.remove().minimalCompletionStage());
    partition.call("late", "k");
    time.pass(31);
    first.complete(null);
    time.pass(1);

    assertThat(partition.pending()).isEqualTo(1);
    assertThat(linesAbout("late")).last().asString().contains("is interrupted", "Calls.limit");
  }

  @Test
  void failures_areLoggedOnceForEachPlaceAndNameTheKeyOnlyAsAPayload() {
    var partition =
        leader(
            "label",
            (call, request) -> {
              if (call.key().equals("ann")) {
                throw new IOException("no answer");
              }
              throw new IOException("no such country");
            });
    partition.call("label", "ann");
    time.pass(10);
    payloads.setLevel(Level.TRACE);
    partition.call("label", "bob");
    time.pass(10);

    assertThat(linesAbout("label"))
        .satisfiesExactly(
            line ->
                assertThat(line).contains("p7", "key is logged only if").doesNotContain("'ann'"),
            line -> assertThat(line).contains("key is 'bob'", "no such country"));
  }

  @Test
  void outcomeThatIsTooLarge_isNotBlamedOnTheCalledSystem() {
    leader("pdf", (call, request) -> completedFuture("x".repeat(90_000))).call("pdf", "k");
    time.pass(10);

    assertThat(exceptionInStatus()).isEqualTo(CodecException.class.getName());
    assertThat(linesAbout("pdf"))
        .singleElement()
        .asString()
        .contains("has returned an outcome that cannot be stored", "90000 bytes", "elsewhere");
  }

  @Test
  void outcomeThatItsCodecRefuses_isNotBlamedOnTheCalledSystem() {
    leader("number", (call, request) -> completedFuture(7)).call("number", "k");
    time.pass(10);

    assertThat(exceptionInStatus()).isEqualTo(CodecException.class.getName());
    assertThat(linesAbout("number")).singleElement().asString().contains("java.lang.Integer");
  }

  @Test
  void requestThatItsOwnCodecRefuses_isNotBlamedOnTheCalledSystem() {
    var strict =
        new Codec<String>() {
          @Override
          public byte[] encode(String value) {
            return PlainCodecs.TEXT.encode(value);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            throw new IllegalStateException("a secret");
          }
        };
    leader("old", strict, (call, request) -> completedFuture(request)).call("old", "k");
    time.pass(10);

    assertThat(exceptionInStatus()).isEqualTo(CodecException.class.getName());
    assertThat(linesAbout("old"))
        .singleElement()
        .asString()
        .contains("cannot read")
        .doesNotContain("a secret");
  }

  @Test
  void interruption_namesItsCause() {
    var partition = leader("slow", (call, request) -> new CompletableFuture<>());
    partition.call("slow", "k", time.wallClockMillis() + 5_000);
    partition.call("slow", "l");
    time.pass(31);
    partition.call("slow", "m");
    time.pass(1);
    attempts.close();

    assertThat(linesAbout("slow"))
        .satisfiesExactly(
            line -> assertThat(line).contains("deadline").doesNotContain("timeout", "stops"),
            line -> assertThat(line).contains("past their deadlines"),
            line -> assertThat(line).contains("30000 ms", "Calls.limit").doesNotContain("deadline"),
            line -> assertThat(line).contains("stops").doesNotContain("timeout", "deadline"));
  }
}
