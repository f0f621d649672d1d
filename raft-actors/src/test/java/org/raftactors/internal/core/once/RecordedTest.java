package org.raftactors.internal.core.once;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.post.Letter;

class RecordedTest {

  static final Payload REQUEST =
      Payload.of(new ExactlyOnceEntry.Plain(0, Body.of(Command.of(new byte[1]))).encode());
  static final List<Recorded> SAMPLES =
      List.of(
          new Recorded(Verdict.Empty.PASSED, 0, 17, 5, Recorded.NO_ID),
          new Recorded(Verdict.Empty.NOT_RUN, 1, 0, 0, Recorded.NO_ID),
          new Recorded(
              new Verdict.Done(List.of(new Verdict.Run(null, new byte[] {2, 1, 97, 0}))),
              2,
              0,
              0,
              Recorded.ID_ON_HEAP),
          new Recorded(
              new Verdict.Failed(1, new Failure.Caused(FailureCause.COMMAND_FAILED, "E")),
              3,
              0,
              0,
              Recorded.NO_ID),
          new Recorded(new Verdict.Answered(Outcome.of(Outcome.Kind.LOST)), 4, 0, 0, 7),
          new Recorded(
              new Verdict.Done(
                  List.of(),
                  List.of(
                      new Verdict.Direct(
                          Letter.direct("a", "a", new byte[] {9}),
                          "n",
                          new Verdict.Run(null, new byte[0])))),
              5,
              0,
              0,
              Recorded.NO_ID));

  @Test
  void records_haveTheirDocumentedBytes() {
    assertThat(
            SAMPLES.stream()
                .map(each -> HexFormat.of().formatHex(each.around(Payload.EMPTY).toArray())))
        .containsExactlyElementsOf(
            """
            04 05 ff 00000000 00000011 00000001 00
            04 00 ff 00000001 00000000 00000001 01
            04 00 fe 00000002 00000000 0000000d 02 ffffffff 00000004 02016100
            04 00 ff 00000003 00000000 0000000e 03 00000001 4974546872657721 45
            04 00 07 00000004 00000000 00000012 04 01 0000000000000000 0000000000000000
            04 00 ff 00000005 00000000 00000044 05 00000001 000000010061 000000010061 \
              0000000000000000 0000000000000000 0000000000000000 0000000000000000 0000000109 \
              00000001006e ffffffff 00000000
            """
                .replace(" ", "")
                .lines()
                .toList());
    SAMPLES.forEach(
        each ->
            assertThat(ExactlyOnceEntry.decode(each.around(REQUEST)))
                .isEqualTo(ExactlyOnceEntry.decode(REQUEST)));
  }

  @Test
  void failures_haveTheirReleasedBytes() {
    assertBytes(new Failure.TooSlow(), "ItThrew!too-slow");
    assertBytes(new Failure.ForeignKey(-7, false), "ItThrew!key-not-owned:-7");
    assertBytes(new Failure.ForeignKey(0x3132333435363738L, true), "12345678");
    assertBytes(new Failure.Caused(FailureCause.COMMAND_FAILED, "E"), "ItThrew!E");
    assertBytes(new Failure.Caused(FailureCause.MESSAGE_BACKLOG_FULL, ""), "Backlog!");
    assertBytes(new Failure.Caused(FailureCause.KEY_SUSPENDED, ""), "Suspend!");
    assertBytes(new Failure.Caused(FailureCause.COMMAND_UNREADABLE, ""), "NotRead!");
    assertBytes(new Failure.Caused(FailureCause.MESSAGE_TOO_LARGE, ""), "TooLarge");
  }

  private static void assertBytes(Failure failure, String reasonAndText) {
    Verdict verdict = new Verdict.Failed(1, failure);
    ByteBuffer bytes = ByteBuffer.allocate(verdict.size());
    verdict.writeTo(bytes);

    assertThat(bytes.array()).isEqualTo(("\3\0\0\0\1" + reasonAndText).getBytes(US_ASCII));
    assertThat(Verdict.read(bytes.flip())).isEqualTo(verdict);
  }

  @Test
  void deadlinesOfIds_goThroughImagesSplitsAndMerges() {
    ExactlyOnceTable table = withId(9_000);
    table.pass(1_000);
    ExactlyOnceTable child =
        Images.restore(table.image().forRestoredBackup(), 0).split(8, position -> false);
    ExactlyOnceTable survivor = withId(2_000);

    survivor.merge(child, 0);
    table.merge(withId(2_000), 1_000);

    assertThat(List.of(child, survivor, table))
        .extracting(ExactlyOnceTable::idRowsMillis)
        .containsOnly(8_000L);
  }

  @Test
  void overdueSection_stillHoldsItsIds_afterARestore() {
    ExactlyOnceTable table = withId(1);
    table.pass(5_000);

    assertThat(Images.restore(table.image(), 0).idRowsMillis()).isZero();
  }

  static ExactlyOnceTable withId(long ttlMillis) {
    ExactlyOnceTable table = new ExactlyOnceTable(Images.PARTITION, 0);
    Envelope request =
        new Envelope(
            new ExactlyOnceEntry.Once(0, new Id(1, 1), 0, ttlMillis, Body.NONE),
            Envelope.NO_OWNER,
            0);
    table.apply(new LogEntry(1, 1, 0, EntryKind.HOSTED, REQUEST), request, 2, hosted -> null);
    return table;
  }
}
