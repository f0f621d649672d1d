package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.internal.core.once.TestTable.body;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/** The bytes in logs and snapshots, which never change. In the texts, #n stands for a long. */
class ExactlyOnceFormatsTest {
  private static final Body A = body("a");
  private static final Command TYPED = Command.of("é", new byte[] {'b'});
  private static final Id ID = new Id(2, 3);

  static final List<Map.Entry<ExactlyOnceEntry, String>> ENTRIES =
      List.of(
          Map.entry(new Plain(1, A), "010000 #1 61"),
          Map.entry(new Plain(1, body("")), "010000 #1"),
          Map.entry(new Plain(1, Body.of(TYPED)), "010002 #1 02c3a9 62"),
          Map.entry(new Plain(1, Body.listOf(A.commands())), "010001 #1 00000001 00000001 61"),
          Map.entry(
              new Plain(1, Body.listOf(List.of(TYPED, Command.of(new byte[0])))),
              "010003 #1 00000002 02c3a9 00000001 62 00 00000000"),
          Map.entry(new Open(9), "010104 #0 #9"),
          Map.entry(new Numbered(1, new LaneId(7, 1), 6, 2, 1, A), "010200 #1 #7 #1 #6 #2 #1 61"),
          Map.entry(new Close(new LaneId(7, 1)), "010304 #0 #7 #1"),
          Map.entry(new Once(1, ID, 4, 5, A), "010400 #1 #2 #3 #4 #5 61"),
          Map.entry(new Prepare(1, ID, 4, 5, A), "010500 #1 #2 #3 #4 #5 61"),
          Map.entry(new Decide(1, ID, true, A), "010600 #1 #2 #3 #1 61"),
          Map.entry(new Decide(1, ID, false, Body.NONE), "010604 #1 #2 #3 #0"),
          Map.entry(
              new SetTimer(1, ID, new Id(4, 5), 6, 7, 8, A), "010700 #1 #2 #3 #4 #5 #6 #7 #8 61"),
          Map.entry(new Fire(1, ID, 4, A), "010800 #1 #2 #3 #4 61"),
          Map.entry(new CancelTimer(1, ID, new Id(4, 5), 6), "010904 #1 #2 #3 #4 #5 #6"));

  private static final String IMAGE =
      """
      02 00000075 00 #1000001
                  01 #7 #1 #90 #89 #2 #0 00000001 #1 #1
                  02 #2 #5 00000012 00 #3 #2 61
      03 0000003e 00 #1 #4 #5 #-7 #60 00000011 07 #8 #2
      04 00000075 00 #1 #2 #3 #1000040 #5 #50 00000002 00 61
                  01 #9 #2 #3 #0 #49 00000011 08 #7 #2
      05 00000037 00 #1 #2 #3 #1000071 #8 #0 00000002 00 61
      06 00000011 00 #4 #4
      """;

  /** A table with a row of each kind. */
  static TestTable sample() {
    TestTable log = new TestTable(KeptResults.OVERHEAD_BYTES + 1);
    log.owner = Envelope.NO_OWNER;
    LaneId lane = log.open(90);
    log.apply(new Numbered(5, lane, 1, 0, 0, A));
    log.apply(new Numbered(5, lane, 2, 1, 0, A));
    log.apply(new Numbered(5, lane, 2, 1, 0, A));
    log.apply(new Prepare(1, ID, 40, 50, A));
    log.apply(new Prepare(9, ID, 40, 50, A));
    log.apply(new Decide(9, ID, false, Body.NONE));
    log.millis++;
    log.apply(new SetTimer(1, ID, new Id(4, 5), 60, 0, 70, A));
    return log;
  }

  private static byte[] bytes(String text) {
    HexFormat hex = HexFormat.of();
    String digits =
        Pattern.compile("#(-?\\d+)")
            .matcher(text)
            .replaceAll(match -> hex.toHexDigits(Long.parseLong(match.group(1))));
    return hex.parseHex(digits.replaceAll("\\s", ""));
  }

  @Test
  void entries_keepTheirBytes() {
    for (Map.Entry<ExactlyOnceEntry, String> sample : ENTRIES) {
      byte[] padded = bytes("ff " + sample.getValue() + " ff");
      assertThat(ExactlyOnceEntry.decode(padded, 1, padded.length - 2)).isEqualTo(sample.getKey());
      assertThat(sample.getKey().encode())
          .isEqualTo(bytes(sample.getValue()))
          .hasSizeLessThanOrEqualTo(ExactlyOnceEntry.MAX_HEADER_BYTES + 1);
    }
  }

  @Test
  void image_keepsItsBytes() {
    assertThat(Images.bytes(sample().table.image())).isEqualTo(bytes(IMAGE));
    assertThat(Images.bytes(Images.restore(bytes(IMAGE), 1_000).image())).isEqualTo(bytes(IMAGE));
  }

  /** A table with the rows that have an owner. */
  static TestTable ownedSample() {
    TestTable log = new TestTable();
    log.owner = new Id(8, 9);
    log.apply(new SetTimer(1, ID, new Id(4, 5), 60, 0, 70, A));
    return log;
  }

  @Test
  void version3_keepsItsBytes() {
    Once once = new Once(1, ID, 4, 5, A);
    byte[] renewing = bytes("0302 #8 #9 010400 #1 #2 #3 #4 #5 61");
    assertThat(Envelope.encode(once, new Id(8, 9), true)).isEqualTo(renewing);
    assertThat(Envelope.decode(Payload.of(renewing)))
        .isEqualTo(new Envelope(once, new Id(8, 9), 0, true));
  }

  @Test
  void version2_keepsItsBytes() {
    Once once = new Once(1, ID, 4, 5, A);
    byte[] owned = bytes("0200 #8 #9 010400 #1 #2 #3 #4 #5 61");
    assertThat(Envelope.encode(once, new Id(8, 9), false)).isEqualTo(owned);
    assertThat(Envelope.decode(Payload.of(owned))).isEqualTo(new Envelope(once, new Id(8, 9), 0));
    assertThat(Envelope.quiet(7)).isEqualTo(bytes("0201 #7"));
    assertThat(Envelope.quiet(0)).isEqualTo(bytes("010004 #0"));

    byte[] image =
        bytes(
            """
            02 00000009 00 #1000000
            03 0000004e 01 #8 #9 #1 #4 #5 #-7 #60 00000011 07 #1 #2
            05 00000047 01 #8 #9 #1 #2 #3 #1000070 #1 #0 00000002 00 61
            """);
    assertThat(Images.bytes(ownedSample().table.image())).isEqualTo(image);
    assertThat(Images.bytes(Images.restore(image, 1_000).image())).isEqualTo(image);
  }

  @Test
  void closedLane_keepsItsBytes() {
    byte[] image =
        bytes(
            "02 00000075 00 #1000001 03 #7 #1 #90 #89 #2 #0 00000001 #1 #2 02 #2 #5 00000012 00 #0"
                + " #0 61");
    assertThat(Images.bytes(sample().table.split(8, position -> position == 5).image()))
        .isEqualTo(image);
    assertThat(Images.bytes(Images.restore(image, 1_000).image())).isEqualTo(image);
  }

  @Test
  void answers_keepTheirBytes() {
    assertThat(LongStream.range(0, 12).mapToObj(code -> Kind.of((int) code)).toList())
        .hasToString(
            "[RESULT, LOST, NEVER, EARLY, EXPIRED, FULL, OPENED, DONE, ROLLED_BACK, MISMATCH,"
                + " ABSENT, MALFORMED]");
    byte[] results = ResultList.encode(List.of(new byte[] {'a'}, new byte[0]));
    assertThat(new Outcome(Kind.RESULT, results, 3, 2).encode())
        .isEqualTo(bytes("00 #3 #2 00000001 61 00000000"));
  }

  @Test
  void malformedEntry_hasNoEffect() {
    TestTable log = new TestTable();
    for (String text :
        List.of(
            "",
            "0100",
            "010a00 #0",
            "010008 #0",
            "010104 #0 #0",
            "010001 #0 7fffffff",
            "010002 #0 01ff",
            "02",
            "0201 #0",
            "0201 #1 00",
            "0202 #1",
            "0301 #1",
            "0300 #8 #9 010400 #1 #2 #3 #4 #5 61",
            "0202 #8 #9 010400 #1 #2 #3 #4 #5 61",
            "0302 #8 #9 010904 #1 #2 #3 #4 #5 #6",
            "0200 #0 #0 010400 #1 #2 #3 #4 #5 61",
            "0200 #8 #9 010000 #1 61")) {
      LogEntry entry = log.append(bytes(text));
      assertThat(log.apply(entry).kind()).as(text).isEqualTo(Kind.MALFORMED);
      assertThat(log.table.skipped().appliedBy(entry)).isEqualTo(Body.NONE);
      assertThat(ExactlyOnceEntry.isNewer(entry.payload())).isFalse();
    }
    assertThat(log.table.image().isEmpty()).isTrue();
  }

  @Test
  void laterFormats_areRefusedByName() {
    Payload later = Payload.of(bytes("050000 #1 61"));
    assertThat(ExactlyOnceEntry.isNewer(later)).isTrue();
    assertThatThrownBy(() -> ExactlyOnceEntry.decode(later))
        .hasMessageContainingAll("version 5", "version 4");
    assertThatThrownBy(() -> Images.restore(bytes("07 00000001 00"), 0))
        .hasMessageContaining("section 7");
  }
}
