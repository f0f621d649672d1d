package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Outcome.Kind;
import org.raftactors.testkit.fuzz.DecoderFuzz;

@Tag("long")
class FuzzedExactlyOnceTest {
  private static final int CASES = Integer.getInteger("fuzz.cases", 2_000);
  private static final long SEED = Long.getLong("fuzz.seed", 1);

  private static <T> void fuzz(
      Function<T, byte[]> encoder, DecoderFuzz.Decoder<T> decoder, List<T> samples) {
    int refused =
        DecoderFuzz.of(encoder, decoder, samples)
            .refusing(IllegalArgumentException.class)
            .run(SEED, CASES);
    assertThat(refused).isStrictlyBetween(0, CASES);
  }

  @Test
  void damagedEntries_neverStopATable() {
    fuzz(
        ExactlyOnceEntry::encode,
        bytes -> {
          applyTwiceAndRestore(bytes);
          return ExactlyOnceEntry.decode(Payload.of(bytes));
        },
        ExactlyOnceFormatsTest.ENTRIES.stream().map(Map.Entry::getKey).toList());
  }

  @Test
  void damagedEnvelopes_neverStopATable() {
    fuzz(
        (Envelope read) ->
            read.quietMillis() > 0
                ? Envelope.quiet(read.quietMillis())
                : Envelope.encode(read.entry(), read.owner(), read.renews()),
        bytes -> {
          applyTwiceAndRestore(bytes);
          return Envelope.decode(Payload.of(bytes));
        },
        Stream.concat(
                Stream.of(Envelope.decode(Payload.of(Envelope.quiet(20_000)))),
                ExactlyOnceFormatsTest.ENTRIES.stream()
                    .map(Map.Entry::getKey)
                    .filter(Envelope::canBeOwned)
                    .map(
                        entry ->
                            new Envelope(
                                entry, new Id(8, 9), 0, entry instanceof ExactlyOnceEntry.Once)))
            .toList());
  }

  @Test
  void damagedRecords_areRefusedOrRead() {
    fuzz(
        (Recorded record) -> record.around(RecordedTest.REQUEST).toArray(),
        bytes -> {
          Envelope.decode(Payload.of(bytes));
          Recorded record = Recorded.of(new LogEntry(1, 1, 0, EntryKind.HOSTED, Payload.of(bytes)));
          if (record == null) {
            throw new IllegalArgumentException("the entry is bare");
          } else if (record.verdict() instanceof Verdict.Done done) {
            done.runs()
                .forEach(run -> Changes.read(run.changes(), (kind, key, first, second) -> {}));
          }
          return record;
        },
        RecordedTest.SAMPLES);
  }

  private static void applyTwiceAndRestore(byte[] bytes) {
    TestTable log = ExactlyOnceFormatsTest.sample();
    try {
      log.apply(log.append(bytes));
      log.apply(log.append(bytes));
      Images.restore(log.table.image(), 0).pass(log.millis + 100);
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException("only the decoder may refuse", e);
    }
  }

  @Test
  void damagedImages_areRefusedOrRead() {
    fuzz(
        Images::bytes,
        bytes -> Images.restore(bytes, 1_000).image(),
        List.of(
            ExactlyOnceFormatsTest.sample().table.image(),
            ExactlyOnceFormatsTest.ownedSample().table.image(),
            RecordedTest.withId(9).image(),
            ExactlyOnceFormatsTest.sample().table.split(8, position -> true).image()));
  }

  @Test
  void damagedAnswers_areRefusedOrRead() {
    fuzz(
        Outcome::encode,
        Outcome::decode,
        List.of(Outcome.of(Kind.EARLY), new Outcome(Kind.RESULT, new byte[3], 1, 2)));
    fuzz(ResultList::encode, ResultList::decode, List.of(List.of(new byte[9], new byte[0])));
  }
}
