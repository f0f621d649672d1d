package org.raftactors.internal.commands.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;

class StoredDigestTest {

  private static final int REFUSALS_AT = 42;

  private static byte[] encoded(int refusals, OptionalLong mark) {
    RefusedEntries refused = new RefusedEntries(5);
    for (int i = 0; i < refusals; i++) {
      refused.add(6 + i, 7);
    }
    return new StoredDigest(1, OptionalLong.of(2), WriteDigest.NONE, refused, mark, 0).encode();
  }

  private static long mark(long index, long millis, int command) {
    return EntryMark.of(
        new LogEntry(index, 1, millis, EntryKind.COMMAND, Payload.of(new byte[] {(byte) command})));
  }

  @Test
  void mark_isReadBack_unlessTheDigestIsFull() {
    for (int refusals = 0; refusals <= RefusedEntries.MAX_ENTRIES; refusals++) {
      byte[] marked = encoded(refusals, OptionalLong.of(9));

      assertThat(marked)
          .hasSizeLessThanOrEqualTo(1024)
          .isEqualTo(StoredDigest.decode(marked).encode());
      assertThat(StoredDigest.decode(marked).mark().isPresent())
          .isEqualTo(refusals < RefusedEntries.MAX_ENTRIES);
      assertThat(StoredDigest.decode(encoded(refusals, OptionalLong.empty())).mark()).isEmpty();
    }
  }

  @Test
  void uncheckedDigest_fitsAndIsReadBack_whenItIsFull() {
    StoredDigest full =
        StoredDigest.decode(encoded(RefusedEntries.MAX_ENTRIES, OptionalLong.of(9)));
    byte[] unchecked = full.checkedAt(77).encode();

    assertThat(unchecked).hasSizeLessThanOrEqualTo(1024).startsWith(2);
    assertThat(StoredDigest.decode(unchecked).uncheckedUntil()).isEqualTo(77);
    assertThat(StoredDigest.decode(unchecked).checkedAt(0).encode()).isEqualTo(full.encode());
  }

  @Test
  void mark_changesNoReplay_whenReadAsRefusal() {
    ByteBuffer in = ByteBuffer.wrap(encoded(1, OptionalLong.of(9))).position(REFUSALS_AT);

    RefusedEntries read = RefusedEntries.read(in.getLong(), in); // as release 0.3.0 does
    read.forgetThrough(5);

    assertThat(in.get(0)).as("version").isOne();
    assertThat(read.completeAfter()).isEqualTo(5);
    assertThat(read.codeAt(6)).hasValue(7);
  }

  @Test
  void mark_tellsEntriesApart_byIndexTimeAndCommand() {
    assertThat(mark(3, 10, 1))
        .as("a stored format")
        .isEqualTo(13_137_535_842L)
        .isNotIn(mark(3, 11, 1), mark(3, 10, 2));
    assertThat(EntryMark.isAt(mark(3, 10, 1), 3)).isTrue();
    assertThat(EntryMark.isAt(mark(3, 10, 1), 4)).isFalse();
  }
}
