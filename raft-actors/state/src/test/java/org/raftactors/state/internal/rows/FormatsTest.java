package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;
import static org.raftactors.state.internal.rows.TestNode.KEYS;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotView;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/** The stored formats. The constants were written by release 0.3.0, and must never change. */
class FormatsTest {

  private static final HexFormat HEX = HexFormat.of();
  private static final String HEADER = "52414654524f5753" + "01" + "00000001" + "0000000000000007";
  private static final String ROWS = "010161" + "0201780131" + "02017900" + "0102c3a9" + "02000132";
  private static final String SNAPSHOT = HEADER + "00" + "5079a14c" + ROWS + "00" + "8c1a923c";
  private static final String SEED =
      HEADER + "016c5d8182190c404694cda0f3b0e27cc7" + "8364e6f9" + ROWS + "00" + "0d7e272d";
  private static final String RECORD =
      "01"
          + "00000003"
          + "0000000000000009"
          + "0000000000000007"
          + "00000002abcd"
          + "00000002"
          + "0000000000000005"
          + "7fffffffffffffff"
          + "0000000000000006"
          + "ffffffffffffffff";
  private static final Map<String, String> CONTENT = Map.of("a/x", "1", "a/y", "", "é/", "2");

  private final TestNode node = new TestNode();

  private TestReplica example() {
    return node.start(1)
        .put("a", "x", "1")
        .put("a", "y", "")
        .put("é", "", "2")
        .apply(state -> state.raiseClock(7))
        .end();
  }

  @Test
  void snapshot_hasItsReleasedBytes() throws IOException {
    assertThat(HEX.formatHex(example().snapshot())).isEqualTo(SNAPSHOT);

    TestReplica restored = node.start(2).restore(1, HEX.parseHex(SNAPSHOT));
    assertThat(restored.content()).isEqualTo(CONTENT);
    assertThat(restored.clock()).isEqualTo(7L);
  }

  @Test
  void seed_hasItsReleasedBytes() throws IOException {
    TestReplica part = new TestReplica(example().machine.split(new KeyRange(KEYS, 0, -1)));
    assertThat(HEX.formatHex(part.snapshot())).isEqualTo(SEED);

    assertThat(node.start(2).restore(1, HEX.parseHex(SEED)).content()).isEqualTo(CONTENT);
  }

  @Test
  void recordsAndAddresses_haveTheirReleasedBytes() {
    Spaces spaces = Spaces.of(5).with(Long.MIN_VALUE, -1, Spaces.of(6));
    byte[] record = new ReplicaRecord(3, 9, 7, HEX.parseHex("abcd"), spaces).encode();

    assertThat(HEX.formatHex(record)).isEqualTo(RECORD);
    assertThat(ReplicaRecord.decode(record)).extracting(ReplicaRecord::encode).isEqualTo(record);
    for (int length = 0; length < record.length; length++) {
      assertThat(ReplicaRecord.decode(Arrays.copyOf(record, length))).isNull();
    }
    assertThat(HEX.formatHex(Layout.record("c|1|2"))).isEqualTo("01637c317c32");
    assertThat(HEX.formatHex(Layout.prefix(5, -2, Text.encode("é\ud800"))))
        .isEqualTo("02" + "0000000000000005" + "fffffffffffffffe" + "00000005" + "c3a9eda080");
  }

  @Test
  void recordWithAnInheritedFloor_hasItsBytes() {
    Floor floor = new Floor(8, -1, 4);
    byte[] record = new ReplicaRecord(3, 9, 7, floor, false, new byte[0], Spaces.of(5)).encode();

    assertThat(HEX.formatHex(record))
        .startsWith(
            "03"
                + "00000003"
                + "0000000000000009"
                + "0000000000000007"
                + "0000000000000008"
                + "ffffffffffffffff"
                + "0000000000000004"
                + "00000000");
    assertThat(ReplicaRecord.decode(record)).extracting(ReplicaRecord::floor).isEqualTo(floor);
  }

  @Test
  void hashesOfWrites_haveTheirReleasedValues() {
    TestReplica replica =
        node.start(1)
            .apply(state -> {})
            .put("key", "name", "a value of some length")
            .apply(state -> state.of("key").delete("name"))
            .apply(state -> state.of("key").deleteRange(RowRange.all().from("n")))
            .apply(state -> state.raiseClock(7));

    assertThat(replica.hashes)
        .containsExactly(
            0L,
            7099957230034414529L,
            -3647163195529993696L,
            -5541474244135084871L,
            -4743878201308728581L);
  }

  @Test
  void restore_keepsTheOldState_whenAnyByteIsChangedOrMissing() {
    byte[] good = example().snapshot();
    TestReplica replica = node.start(2).fill(1);
    for (int i = 0; i < good.length; i++) {
      byte[] cut = Arrays.copyOf(good, i);
      assertThatThrownBy(() -> replica.restore(9, cut)).isInstanceOf(IOException.class);
      for (int bit : new int[] {0x01, 0x80}) {
        byte[] changed = good.clone();
        changed[i] = (byte) (changed[i] ^ bit);
        assertThatThrownBy(() -> replica.restore(9, changed)).isInstanceOf(IOException.class);
      }
    }
    assertThatThrownBy(() -> replica.restore(9, Arrays.copyOf(good, good.length + 1)))
        .hasMessage("the snapshot's rows are damaged: bytes follow their end");

    assertThat(replica.machine.durableIndex()).isEqualTo(1);
    assertThat(node.rows()).isEqualTo(CONTENT.size() + 1);
    assertThat(node.failures).isEmpty();
  }

  @Test
  void restore_leavesNoRows_whenTheStreamFailsAtItsVeryEnd() {
    byte[] snapshot = new TestNode().start(1).fill(100).snapshot();
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("the hash is wrong");
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            return read();
          }
        };
    InputStream state = new SequenceInputStream(new ByteArrayInputStream(snapshot), failing);

    assertThatThrownBy(() -> node.start(1).restore(9, state)).hasMessage("the hash is wrong");
    assertThat(node.disk.entries()).isEmpty();
  }

  @Test
  void restore_namesSnapshotsOfOtherStateMachinesAndLaterReleases() {
    byte[] later = example().snapshot();
    later[8] = 6;
    TestReplica replica = node.start(2);

    assertThatThrownBy(() -> replica.restore(1, later)).hasMessageContaining("format version 6");
    for (byte[] other : List.of(new byte[0], new byte[] {1, 0, 0, 0, 0}, new byte[100])) {
      assertThatThrownBy(() -> replica.restore(1, other))
          .hasMessageContaining("another kind of state machine");
    }
  }

  @Test
  void snapshot_restoresIntoAnotherKeySpace() throws IOException {
    TestReplica origin = node.start(1).fill(100).put("large", "n", "x".repeat(1 << 20)).end();

    TestReplica other =
        node.start(TestNode.context("c", 2, 1, new KeySpace(7))).restore(1, origin.snapshot());

    assertThat(other.content()).hasSize(101).isEqualTo(origin.content());
    assertThat(node.start(3).restore(1, other.snapshot()).snapshot()).isEqualTo(origin.snapshot());
  }

  @Test
  void snapshot_holdsTheLongestKeyAndName() throws IOException {
    String key = "k".repeat(Rows.MAX_KEY_BYTES);
    String name = "n".repeat(Rows.MAX_NAME_BYTES);
    byte[] snapshot = node.start(1).put(key, name, "v").end().snapshot();

    TestReplica restored = node.start(2).restore(1, snapshot);

    assertThat(restored.call(state -> state.of(key).get(name, TEXT).orElse(""))).isEqualTo("v");
  }

  @Test
  void view_showsNoLaterChanges() {
    TestReplica replica = example();
    try (SnapshotView view = replica.machine.snapshot()) {
      replica.put("a", "x", "later").apply(state -> state.raiseClock(8)).end();

      assertThat(HEX.formatHex(TestReplica.bytesOf(view))).isEqualTo(SNAPSHOT);
    }
  }
}
