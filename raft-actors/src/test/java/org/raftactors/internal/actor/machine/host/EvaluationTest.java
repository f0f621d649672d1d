package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.StorageFailure;
import org.raftactors.internal.commands.apply.Applied;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/** Failures, and request ids in rows. A result is the number of the commands that took effect. */
class EvaluationTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final Id OWNER = new Id(8, 9);
  private static final Body ADD = body("add");
  private static final Body UNREADABLE = Body.of(Command.of(new byte[] {-1}));

  private final RecordingReplica replica = new RecordingReplica(KIT.system());

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static Body body(String command) {
    return Body.of(Command.of(TEXT.encode(command)));
  }

  private static Payload once(long id, Body body, Id owner, boolean renews) {
    return Payload.of(
        Envelope.encode(new ExactlyOnceEntry.Once(5, new Id(0, id), 7, DAY, body), owner, renews));
  }

  private static Payload once(long id, Body body) {
    return once(id, body, OWNER, false);
  }

  private List<String> round(Payload... requests) {
    return replica.evaluate(List.of(requests)).stream().map(this::apply).toList();
  }

  private String apply(Payload entry) {
    Applied<String> answer = replica.apply(entry);
    Outcome outcome = answer.outcome();
    if (outcome != null) {
      byte[] result = outcome.kind() == Outcome.Kind.RESULT ? outcome.result() : null;
      return result == null ? outcome.kind().name() : TEXT.decode(result, 0, result.length);
    }
    return ((Applied.Rejected<String>) answer).cause().code();
  }

  @Test
  void retry_getsTheFirstAnswer_inItsRoundAndLater() {
    Payload reused = Payload.of(new ExactlyOnceEntry.Once(5, new Id(0, 1), 8, DAY, ADD).encode());

    assertThat(round(once(1, ADD), once(1, ADD), once(2, ADD))).containsExactly("1", "1", "2");
    assertThat(round(once(1, ADD), once(2, Body.NONE), once(3, Body.NONE), reused))
        .containsExactly("1", "2", "ABSENT", "MISMATCH");
    assertThat(replica.state().progress().usage().ids()).isZero();
  }

  @Test
  void unreadableCommand_isRejected_unlessItsIdIsKnown() {
    assertThat(round(once(1, ADD), once(1, UNREADABLE), once(2, UNREADABLE), once(2, ADD)))
        .containsExactly("1", "1", "command-unreadable", "2");
  }

  @Test
  void failure_undoesItsBatchAndLeavesItsIdFree() {
    Body batch =
        Body.listOf(List.of(Command.of(TEXT.encode("add")), Command.of(TEXT.encode("throw"))));

    assertThat(round(once(1, batch), once(1, ADD), once(2, body("foreign")), once(2, ADD)))
        .containsExactly("command-failed", "1", "key-not-owned", "2");
    assertThat(round(once(2, ADD))).containsExactly("2");
    var rejected = replica.apply(replica.evaluate(List.of(once(3, batch))).get(0));
    assertThat(((Applied.Rejected<String>) rejected).detail())
        .contains("ArithmeticException")
        .doesNotContain("secret");
  }

  @Test
  void record_tellsTheRowsWhichStateItsLeaderHasRead() {
    round(once(1, ADD), once(2, ADD));
    round(once(3, ADD), once(4, ADD), once(5, ADD));

    assertThat(replica.evaluatedAfter).containsExactly(0L, 0L, 2L, 2L, 2L);
  }

  @Test
  void mark_takesNoRoomFromTheChanges() {
    replica.messageBytes = 3 << 20;
    int markWithItsKey = 32 + 4;
    int size = ((Verdict.Done) verdictOnSend()).runs().get(0).size() - markWithItsKey;

    replica.messageBytes += Changes.MAX_BYTES - size;
    assertThat(verdictOnSend()).isInstanceOf(Verdict.Done.class);
    replica.messageBytes++;
    assertThat(verdictOnSend()).isInstanceOf(Verdict.Failed.class);
  }

  private Verdict verdictOnSend() {
    Payload request = once(1, body("send"));
    Payload record = replica.evaluate(List.of(request)).get(0);
    return Objects.requireNonNull(Recorded.of(new LogEntry(1, 1, 0, EntryKind.HOSTED, record)))
        .verdict();
  }

  @Test
  void slowFailure_answersItsWaitingCopiesButNotALaterRetry() {
    replica.nanosOfACommand = 3_000_000_000L;
    Payload request = once(1, body("throw"));

    assertThat(round(request)).containsExactly("command-failed");
    assertThat(round(request, request)).containsExactly("command-failed", "command-failed");
    assertThat(replica.nanos).isEqualTo(replica.nanosOfACommand);

    replica.admittedAt = replica.nanos;
    assertThat(round(request)).containsExactly("command-failed");
    assertThat(replica.nanos).isEqualTo(2 * replica.nanosOfACommand);
  }

  @Test
  void foreignKey_leavesNoIdOnTheHeap() {
    replica.records = false;

    assertThat(round(once(1, body("foreign")))).containsExactly("key-not-owned");
    assertThat(round(once(1, ADD))).containsExactly("1");
  }

  @Test
  void failureOfTheStorage_neverBecomesAVerdict() {
    assertThatThrownBy(() -> round(once(1, body("storage")))).isInstanceOf(StorageFailure.class);
  }

  @Test
  void keysWithOnePosition_haveTheirOwnIds() {
    Payload second = once(1, ADD, new Id(1, 1), true);

    assertThat(round(once(1, ADD), second)).containsExactly("1", "2");
    assertThat(round(second, once(1, ADD), once(1, ADD, Envelope.NO_OWNER, false)))
        .containsExactly("2", "1", "1");
  }

  @Test
  void ids_liveForADayAndAreGoneWithinTwo_whenWritesAreRare() {
    for (int hour = 1; hour <= 24 * 100; hour++) {
      replica.idle(HOUR);
      assertThat(
              round(
                  once(hour, ADD),
                  once(Math.max(1, hour - 23), Body.NONE),
                  once(hour - 40L, Body.NONE)))
          .containsExactly("" + hour, "" + Math.max(1, hour - 23), "ABSENT");
      assertThat(replica.ids.rows()).hasSizeLessThan(40);
    }
  }

  @Test
  void id_survivesALeapOfTheClockAndARenewalProlongsIt() {
    round(once(1, ADD));
    replica.millis += 100 * DAY;

    for (int renewal = 0; renewal < 10; renewal++) {
      assertThat(round(once(1, Body.NONE, OWNER, true))).containsExactly("DONE");
      replica.idle(20 * HOUR);
    }
    assertThat(round(once(1, ADD))).containsExactly("1");
  }

  @Test
  void idlePartition_dropsItsIds_withTwoQuietEntries() {
    round(once(1, ADD));
    assertThat(replica.state().progress().expiry().recordMillis()).isEqualTo(DAY);
    replica.millis += DAY;
    round(Payload.of(Envelope.quiet(DAY)));
    assertThat(replica.state().progress().expiry().recordMillis()).isZero();

    round(Payload.of(Envelope.quiet(1)));

    assertThat(replica.ids.rows()).isEmpty();
    assertThat(replica.state().holdsNothing()).isTrue();
  }

  @Test
  void idOfABareEntry_isAnsweredFromTheHeap() {
    String first = apply(once(1, ADD));

    assertThat(round(once(1, ADD), once(1, Body.NONE))).containsExactly(first, first);
    assertThat(replica.counter).isZero();
  }

  @Test
  void bareRetry_isNeitherAppliedNorDenied_whileIdsAreInRows() {
    round(once(1, ADD));

    assertThat(List.of(apply(once(1, ADD)), apply(once(1, Body.NONE)))).containsOnly("EARLY");
  }

  @Test
  void buildWithoutRecording_letsTheRowsExpire_whileNewIdsKeepComing() {
    round(once(1, ADD));
    replica.records = false;
    assertThat(round(once(1, ADD))).containsExactly("1");

    for (int hour = 2; hour < 30; hour++) {
      replica.idle(HOUR);
      assertThat(round(once(hour, ADD), once(hour, ADD))).containsExactly("" + hour, "" + hour);
    }
    assertThat(replica.state().progress().idRowsMillis()).isNegative();
  }

  @Test
  void requestThatIsTurnedAway_voidsAllLaterVerdictsOfItsRound() {
    Id ticket = new Id(1, 1);
    round(Payload.of(new ExactlyOnceEntry.Prepare(0, ticket, 1, 1, ADD).encode()));
    Payload commit = Payload.of(new ExactlyOnceEntry.Decide(0, ticket, true, ADD).encode());
    Payload plain = Payload.of(new ExactlyOnceEntry.Plain(0, ADD).encode());
    List<Payload> records =
        replica.evaluate(
            List.of(commit, once(1, ADD), once(1, ADD), once(2, body("throw")), plain));
    replica.millis++; // The forecast has not seen the ticket expire.

    assertThat(records.stream().map(this::apply))
        .containsExactly("EXPIRED", "EARLY", "EARLY", "EARLY", "state-machine-unavailable");
    assertThat(replica.ids.rows()).isEmpty();
    assertThat(round(once(1, ADD))).containsExactly("1");
  }

  @Test
  void round_endsEarly_whenCommandsAreSlow() {
    replica.nanosOfACommand = 8_000_000;
    Payload plain = Payload.of(new ExactlyOnceEntry.Plain(0, ADD).encode());

    assertThat(replica.evaluate(Collections.nCopies(10, plain))).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"920, 0, 10", "0, 920, 10", "999, 0, 3", "0, 999, 3", "0, 0, 25"})
  void round_lastsLonger_whenItsFirstRequestHasWaitedForASlowCommit(
      long previousEndMillis, long admittedMillis, int evaluated) {
    replica.nanosOfACommand = 8_000_000;
    replica.nanos = 1_000_000_000;
    replica.evaluatedAt = previousEndMillis * 1_000_000;
    replica.admittedAt = admittedMillis * 1_000_000;
    Payload plain = Payload.of(new ExactlyOnceEntry.Plain(0, ADD).encode());

    assertThat(replica.evaluate(Collections.nCopies(100, plain))).hasSize(evaluated);
  }

  @Test
  void delivery_isDividedWithoutRunningAgain_whenItsFirstCommandIsVerySlow() {
    replica.nanosOfACommand = 6_000_000_000L;
    Letter first = Letter.none("a", "b").followedBy(0, TEXT.encode("add"));
    Letter second = first.followedBy(0, TEXT.encode("add"));

    for (int copy = 0; copy < 5; copy++) {
      byte[] answer = deliver(first, second);
      assertThat(Post.verdictOf(answer)).isEqualTo(Post.MISFIT - 1);
      assertThat(ByteBuffer.wrap(answer).getInt()).isOne();
    }

    assertThat(replica.nanos).isEqualTo(replica.nanosOfACommand);
    assertThat(Post.verdictOf(deliver(first))).isEqualTo(Post.DONE);
    assertThat(replica.counter).isOne();
  }

  @Test
  void slowDelivery_leavesNothingForTheNextRequest() {
    replica.nanosOfACommand = 60_000_000;
    Letter first = Letter.none("a", "c").followedBy(0, TEXT.encode("add"));
    Letter second = first.followedBy(0, TEXT.encode("add"));

    byte[] answer = deliver(first, second, second.followedBy(0, TEXT.encode("add")));

    assertThat(Post.verdictOf(answer)).isEqualTo(Post.MISFIT - 2);
    assertThat(round(once(1, ADD))).containsExactly("1");
  }

  @Test
  void round_endsBeforeADeliveryOrResetThatFollowsAStepOfForgetting() {
    Letter letter = Letter.none("c", "d").followedBy(0, TEXT.encode("add"));
    Payload delivery = packet(Packet.Kind.DELIVER, letter);
    Payload reset = packet(Packet.Kind.RESET, letter.none(), letter.opening());
    Payload settlement = packet(Packet.Kind.SETTLE, letter.mark());
    for (Packet.Kind kind : List.of(Packet.Kind.RETIRE, Packet.Kind.FORGET, Packet.Kind.FADE)) {
      Payload step = packet(kind, Letter.none("a", "b"));

      assertThat(replica.evaluate(List.of(delivery, step, once(1, ADD), step, settlement)))
          .hasSize(5);
      assertThat(replica.evaluate(List.of(step, once(1, ADD), delivery))).hasSize(2);
      assertThat(replica.evaluate(List.of(step, reset))).hasSize(1);
    }
  }

  @Test
  void stepOfForgetting_isRecorded_whenTheLeaderHasFoundItsMarks() {
    Payload step = packet(Packet.Kind.RETIRE, Letter.none("a", "b"));
    for (int missing = 0; missing < 2; missing++) {
      replica.hasMarks = missing != 0;
      replica.ownsKeys = missing != 1;
      assertThat(replica.evaluate(List.of(step))).containsExactly(step);
    }
    replica.ownsKeys = true;

    List<Payload> records = replica.evaluate(List.of(step, once(1, ADD)));

    assertThat(Recorded.isIn(records.get(0))).isTrue();
    Outcome outcome = Objects.requireNonNull(replica.apply(records.get(0)).outcome());
    assertThat(Post.verdictOf(Objects.requireNonNull(outcome.result()))).isEqualTo(Post.DONE);
    replica.apply(records.get(1));
    assertThat(replica.counter).isOne();
  }

  private static Payload packet(Packet.Kind kind, Letter... letters) {
    return Payload.of(
        new ExactlyOnceEntry.Plain(0, Body.carrying(kind, List.of(letters))).encode());
  }

  private byte[] deliver(Letter... letters) {
    Body body = Body.carrying(Packet.Kind.DELIVER, List.of(letters));
    Payload request = Payload.of(new ExactlyOnceEntry.Plain(0, body).encode());
    Outcome outcome =
        Objects.requireNonNull(replica.apply(replica.evaluate(List.of(request)).get(0)).outcome());
    return Objects.requireNonNull(outcome.result());
  }

  @Test
  void recordAndRow_haveTheirDocumentedBytes() {
    HexFormat hex = HexFormat.of();
    round(once(1, ADD));

    assertThat(hex.formatHex(replica.log.get(0).payload().toArray()))
        .isEqualTo(
            "04 00 00 00000000 00000000 00000013 02 00000001 31 00000009 00016b00 01016e0131"
                    .replace(" ", "")
                + hex.formatHex(once(1, ADD).toArray()));
    assertThat(replica.ids.get(0, 5, hex.parseHex("%032x".formatted(1))))
        .isEqualTo(
            hex.parseHex(
                "%016x%016x%016x%016x00%016x%016x31".formatted(8, 9, 7, (1L << 32) + 1, 1, 1)));
  }
}
