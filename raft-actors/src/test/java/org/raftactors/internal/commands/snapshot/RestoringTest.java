package org.raftactors.internal.commands.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.apply.DigestedView;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.support.monitoring.SnapshotEffort;

/** The newest good snapshot, else an older one, else a word that there is none. */
class RestoringTest {

  private static final byte[] ROWS = "RAFTROWS and more".getBytes(StandardCharsets.US_ASCII);

  @TempDir private Path root;

  private Snapshots snapshots;
  private int made;

  /** Keeps the bytes. */
  static class Bytes implements StateMachine<String, String, String> {
    byte[] state = new byte[0];
    long index;

    @Override
    public String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return SnapshotView.of(state);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      state = in.state().readAllBytes();
      index = in.index();
      assertThat(in.term()).isEqualTo(3);
    }
  }

  @BeforeEach
  void open() throws IOException {
    snapshots = Fixtures.local(root, Fixtures.ONE);
    for (long index : new long[] {10, 20, 30}) {
      Fixtures.write(snapshots, index, Fixtures.state(index, 200_000));
    }
  }

  @Test
  void writingCheckingAndRestoring_countEachPart() throws IOException {
    SnapshotEffort effort = new SnapshotEffort();
    snapshots.countIn(effort);

    Fixtures.write(snapshots, 40, Fixtures.state(40, 200_000));
    long written = effort.sample().parts();
    snapshots.verify(snapshots.list().usable().get(0));
    long checked = effort.sample().parts();
    restoreUpTo(40);

    assertThat(written).isGreaterThan(1);
    assertThat(checked).isGreaterThan(written + 1);
    assertThat(effort.sample().parts()).isGreaterThan(checked + 1);
    assertThat(effort.sample().passes()).isEqualTo(3);
  }

  private Bytes fresh() {
    made++;
    return new Bytes();
  }

  private RestoreOutcome<Bytes> restoreUpTo(long last) throws IOException {
    return Restoring.restore(
        snapshots, info -> info.position().index() <= last, this::fresh, bytes -> {}, () -> false);
  }

  private void assertRestored(RestoreOutcome<Bytes> outcome, long index, int damaged) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            RestoreOutcome.Restored.class,
            restored -> {
              Bytes machine = (Bytes) restored.machine();
              assertThat(machine.index).isEqualTo(index);
              assertThat(machine.state).isEqualTo(Fixtures.state(index, 200_000));
              assertThat(restored.snapshot().position().index()).isEqualTo(index);
            });
    assertThat(outcome.damaged()).hasSize(damaged);
  }

  private void damage(long index, int at) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      Path file =
          files
              .filter(each -> each.toString().contains("0" + index + "-"))
              .findFirst()
              .orElseThrow();
      byte[] raw = Files.readAllBytes(file);
      raw[at < 0 ? raw.length + at : at] ^= 4;
      Files.write(file, raw);
    }
  }

  private void write(byte[] state, WriteDigest writes) throws IOException {
    snapshots.write(
        Fixtures.header(40), new DigestedView(writes, SnapshotView.of(state)), () -> false);
  }

  @Test
  void snapshot_isRestored_ifItsCodecSkipsOrConvertsAField() throws IOException {
    record Stored(double price, String retired) {}
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Skipping(double price) {}
    record Rounding(long price, String retired) {}
    write(Codec.of(Stored.class).encode(new Stored(1.5, "a")), WriteDigest.NONE);
    List<Object> read = new ArrayList<>();
    Bytes machine =
        new Bytes() {
          @Override
          public void restore(SnapshotReader in) throws IOException {
            super.restore(in);
            read.add(Codec.of(Skipping.class).decode(state, 0, state.length));
            read.add(CborCodec.evolving(Rounding.class).decode(state, 0, state.length));
          }
        };

    Restoring.restore(snapshots, info -> true, () -> machine, bytes -> {}, () -> false);

    assertThat(read).containsExactly(new Skipping(1.5), new Rounding(1, "a"));
    assertThatThrownBy(
            () -> Codec.of(Skipping.class).decode(machine.state, 0, machine.state.length))
        .hasMessageContaining("ignoreUnknown");
  }

  @Test
  void rowsOfDiskMachine_areRestoredOnlyByRebuildableState() throws IOException {
    write(ROWS, WriteDigest.NONE.wrote(7, 1, 1));

    assertThatThrownBy(() -> restoreUpTo(40))
        .isInstanceOf(RestoreFailedException.class)
        .hasMessageContaining("written by a DiskMachine");
    Bytes rebuildable =
        new Bytes() {
          @Override
          public boolean isRebuildable() {
            return true;
          }
        };
    Restoring.restore(snapshots, info -> true, () -> rebuildable, bytes -> {}, () -> false);
    assertThat(rebuildable.state).isEqualTo(ROWS);
  }

  @Test
  void snapshotOfDiskMachine_isRefused_beforeItsFirstCommand() throws IOException {
    ByteBuffer empty = ByteBuffer.allocate(31).put(ROWS, 0, 8).put((byte) 1).putInt(4).putLong(0);
    for (int part = 0; part < 2; part++) { // no seed, and no rows
      CRC32C checksum = new CRC32C();
      checksum.update(empty.put((byte) 0).array(), 0, empty.position());
      empty.putInt((int) checksum.getValue());
    }
    write(empty.array(), WriteDigest.NONE);

    assertThatThrownBy(() -> restoreUpTo(40)).hasMessageContaining("written by a DiskMachine");
  }

  @Test
  void stateOfReleasedMachine_mayBeginLikeRows() throws IOException {
    write(ROWS, WriteDigest.NONE);

    assertThat(((RestoreOutcome.Restored<Bytes>) restoreUpTo(40)).machine().state).isEqualTo(ROWS);
  }

  @Test
  void newestSnapshotWithinTheLog_isRestored() throws IOException {
    assertRestored(restoreUpTo(1_000), 30, 0);
    assertRestored(restoreUpTo(29), 20, 0);
    assertThat(restoreUpTo(9)).isInstanceOf(RestoreOutcome.NoneUsable.class);
  }

  @Test
  void olderSnapshot_isRestored_whenTheNewestIsDamaged() throws IOException {
    damage(30, 150_000);
    assertRestored(restoreUpTo(1_000), 20, 1);
    assertThat(made).isEqualTo(2);
    damage(20, -1); // found without trying
    assertRestored(restoreUpTo(1_000), 10, 2);
    assertThat(made).isEqualTo(3); // nor is that tried again which was found damaged before
    damage(10, 3);
    RestoreOutcome<Bytes> none = restoreUpTo(1_000);
    assertThat(none).isInstanceOf(RestoreOutcome.NoneUsable.class);
    assertThat(none.damaged()).hasSize(3);
  }

  @Test
  void damage_counts_whenTheStateMachineDoesNotNoticeIt() throws IOException {
    damage(30, 150_000);
    RestoreOutcome<Bytes> outcome =
        Restoring.restore(
            snapshots,
            info -> true,
            () ->
                new Bytes() {
                  @Override
                  public void restore(SnapshotReader in) {
                    try {
                      super.restore(in);
                    } catch (IOException e) {
                      index = in.index(); // "good enough"
                    }
                  }
                },
            bytes -> {},
            () -> false);
    assertRestored(outcome, 20, 1);
    outcome =
        Restoring.restore(
            snapshots,
            info -> true,
            () ->
                new Bytes() {
                  @Override
                  public void restore(SnapshotReader in) throws IOException {
                    assertThat(in.state().read()).isNotNegative(); // and no more
                    index = in.index();
                    state = Fixtures.state(index, 200_000);
                  }
                },
            bytes -> {},
            () -> false);
    assertRestored(outcome, 20, 1);
  }

  @Test
  void stateMachine_isAtFault_whenItCannotTakeAGoodSnapshot() {
    for (Throwable thrown :
        new Throwable[] {
          new IllegalArgumentException("no"),
          new IOException("no"),
          new AssertionError("no"),
          new StackOverflowError("no")
        }) {
      assertThatThrownBy(
              () ->
                  Restoring.restore(
                      snapshots,
                      info -> true,
                      () ->
                          new Bytes() {
                            @Override
                            public void restore(SnapshotReader in) throws IOException {
                              RestoringTest.<RuntimeException>sneak(thrown);
                            }
                          },
                      bytes -> {},
                      () -> false))
          .isInstanceOf(RestoreFailedException.class)
          .hasMessageContaining("30-")
          .hasCause(thrown);
    }
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void sneak(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
