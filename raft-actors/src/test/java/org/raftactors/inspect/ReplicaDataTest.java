package org.raftactors.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.StoredSnapshots;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.StoredJournal;
import org.raftactors.internal.support.codec.StoredEvents;
import org.raftactors.internal.support.util.KeySpace;

/** Journals that are written by hand: replaced entries, gaps, snapshots that do not fit. */
class ReplicaDataTest {

  private static final PartitionId PARTITION = new PartitionId(7);
  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaSpec SPEC = new ReplicaSpec("c", PARTITION, SELF, List.of(SELF));
  private static final Configuration MEMBERS = Configuration.ofVoters(List.of(SELF));
  private static final Codec<String> TEXT =
      new Codec<>() {
        @Override
        public byte[] encode(String value) {
          return value.getBytes(UTF_8);
        }

        @Override
        public String decode(byte[] bytes, int offset, int length) {
          if (bytes[offset] == '?') {
            throw new IllegalArgumentException("unknown command");
          }
          return new String(bytes, offset, length, UTF_8);
        }
      };

  @TempDir Path directory;
  private final List<StoredJournal.Item> events = new ArrayList<>();
  private LogPosition base = LogPosition.ZERO;

  private static final class Letters implements StateMachine<String, String, String> {
    private String state = "";
    private long durable;
    private int closed;
    private final List<Long> batchEnds = new ArrayList<>();
    private final List<KeyRange> ranges = new ArrayList<>();

    @Override
    public void onKeyRange(KeyRange range) {
      ranges.add(range);
    }

    @Override
    public String apply(ApplyContext context, String command) {
      if (command.equals("!")) {
        throw new KeyNotOwnedException(command);
      }
      if (command.equals("b")) {
        ((BatchContext) context).holds(4 << 20);
      }
      state += command;
      return state;
    }

    @Override
    public String query(String query) {
      return state;
    }

    @Override
    public SnapshotView snapshot() {
      throw new AssertionError("nothing is written");
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      state = new String(in.state().readAllBytes(), UTF_8);
    }

    @Override
    public void endBatch(long index) {
      durable = index;
      batchEnds.add(index);
    }

    @Override
    public long durableIndex() {
      return durable;
    }

    @Override
    public void close() {
      closed++;
    }
  }

  private final class Journal implements StoredJournal {
    @Override
    public Optional<Item> savedState() {
      return Optional.empty();
    }

    @Override
    public void events(long from, Predicate<Item> visitor) {
      for (Item each : events) {
        if (each.sequenceNumber() >= from && !visitor.test(each)) {
          return;
        }
      }
    }

    @Override
    public Path fileOf(long sequenceNumber) {
      return directory.resolve("journal");
    }
  }

  /** Leaves the log a, b, c, d, committed up to c. The last two have replaced x and y. */
  @BeforeEach
  void write() {
    append(LogPosition.ZERO, 1, "abxy", 0);
    append(new LogPosition(2, 1), 2, "cd", 3);
  }

  private void append(LogPosition previous, long term, String letters, long commit) {
    List<LogEntry> entries = new ArrayList<>();
    for (byte letter : letters.getBytes(UTF_8)) {
      long index = previous.index() + entries.size() + 1;
      entries.add(
          new LogEntry(
              index, term, 1000 * index, EntryKind.COMMAND, Payload.of(new byte[] {letter})));
    }
    add(
        new Written(
            new HardState(term, SELF), new SnapshotBase(base, MEMBERS), previous, entries, commit));
  }

  private void add(Written event) {
    events.add(new StoredJournal.Item(events.size() + 1L, StoredEvents.encode(event)));
  }

  private void compact() {
    base = new LogPosition(2, 1);
    append(new LogPosition(4, 2), 2, "", 3);
  }

  private Path snapshot(long index, long term, String state, OptionalLong digest)
      throws IOException {
    return StoredSnapshots.write(
        directory,
        SPEC,
        new SnapshotHeader(
            "c",
            PARTITION,
            new SnapshotBase(new LogPosition(index, term), MEMBERS),
            1000 * index,
            digest),
        state);
  }

  private Path snapshot(long index, long term, String state) throws IOException {
    return snapshot(index, term, state, OptionalLong.empty());
  }

  private ReplicaData replica() throws IOException {
    return ReplicaData.read(SPEC, new Journal(), directory);
  }

  private String asOf(long index) throws IOException {
    try (PastState<String, String> state =
        replica().asOf(index, TEXT, partition -> new Letters())) {
      return state.query("");
    }
  }

  private void assertOnlyDamage(Path file, long index, String words) throws IOException {
    assertThat(replica().verify())
        .singleElement()
        .matches(Finding::isDamage)
        .asString()
        .startsWith(file + ", partition 7, index " + index + ": ")
        .contains(words);
  }

  @Test
  void state_leavesOutReplacedEntries() throws IOException {
    assertThat(List.of(asOf(0), asOf(1), asOf(2), asOf(3))).containsExactly("", "a", "ab", "abc");
    assertThat(replica().verify()).isEmpty();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void batch_ends_afterACommandThatHoldsMuch() throws IOException {
    Letters machine = new Letters();

    replica().asOf(3, TEXT, partition -> machine).close();

    assertThat(machine.batchEnds).containsExactly(2L, 3L);
  }

  @Test
  void factory_learnsTheReplicaAndItsKeys() throws IOException {
    KeySpace space = new KeySpace(3);
    KeyRange initial = new KeyRange(new KeySpace(9), 5, 6);
    Letters machine = new Letters();
    List<ReplicaContext> contexts = new ArrayList<>();
    var factory =
        new StateMachineFactory<String, String, String>() {
          @Override
          public Letters create(PartitionId partition) {
            throw new AssertionError("the context is missing");
          }

          @Override
          public Letters create(ReplicaContext replica) {
            contexts.add(replica);
            return machine;
          }
        };
    ReplicaData data = replica().withKeySpace(() -> space);

    data.asOf(0, TEXT, factory).close();
    data.withInitialRange(() -> Optional.of(initial)).asOf(0, TEXT, factory).close();

    assertThat(contexts).extracting(ReplicaContext::spec).containsOnly(SPEC);
    assertThat(contexts)
        .extracting(ReplicaContext::keySpace)
        .containsExactly(space, initial.space());
    assertThat(machine.ranges).containsExactly(new KeyRange(space, 0, -1), initial);
  }

  @Test
  void uncommittedEntry_isRefused_unlessAskedFor() throws IOException {
    assertThatThrownBy(() -> asOf(4))
        .hasMessageContaining("not known here to be committed. Possible are 0 to 3, and up to 4");
    Letters machine = new Letters();
    try (PastState<String, String> state =
        replica().asOfUncommitted(4, TEXT, partition -> machine)) {
      assertThat(state.query("")).isEqualTo("abcd");
      assertThat(state.isCommitted()).isFalse();
      assertThat(state.timestamp()).isEqualTo(Instant.ofEpochSecond(4));
      assertThat(machine.durable).isEqualTo(4);
    }
    assertThat(machine.closed).isOne();
  }

  @Test
  void snapshot_provesACommit_ifItJoinsTheLog() throws IOException {
    snapshot(4, 3, "other");
    assertThat(replica().commitIndex()).isEqualTo(3);
    assertThat(replica().verify()).extracting(Finding::isDamage).containsExactly(false);
    snapshot(4, 2, "ABCD");
    assertThat(asOf(4)).isEqualTo("ABCD");
    assertThat(asOf(3)).isEqualTo("abc");
  }

  @Test
  void olderSnapshot_isUsed_whenTheNewerIsDamaged() throws IOException {
    compact();
    snapshot(2, 1, "AB");
    Path newer = snapshot(3, 2, "ABC");
    Files.writeString(newer, Files.readString(newer, ISO_8859_1).replace("ABC", "ABD"), ISO_8859_1);
    assertThat(asOf(3)).isEqualTo("ABc");
    assertThatThrownBy(() -> asOf(1)).hasMessageContaining("Possible are 2 to 3");
    assertOnlyDamage(newer, 3, "unusable");
  }

  @Test
  void compactedLog_isDamaged_withoutASnapshotThatJoinsIt() throws IOException {
    compact();
    snapshot(1, 1, "A");
    assertOnlyDamage(directory.resolve("c-c/7/1"), 2, "no undamaged snapshot");
    assertThatThrownBy(() -> asOf(3)).hasMessageContaining("No index is possible");
  }

  @Test
  void snapshotOfOtherEntries_isDamage() throws IOException {
    Path file = snapshot(3, 2, "ABZ", OptionalLong.of(42));
    assertOnlyDamage(file, 3, "other entries");
    Files.delete(file);
    assertOnlyDamage(snapshot(3, 1, "ABX"), 3, "another term");
  }

  @Test
  void gapInTheLog_endsTheReading() throws IOException {
    append(new LogPosition(6, 2), 2, "g", 7);
    assertOnlyDamage(directory.resolve("journal"), 5, "leaves a gap");
    assertThat(asOf(3)).isEqualTo("abc");
    assertThatThrownBy(() -> asOf(7)).hasMessageContaining("leaves a gap");
  }

  @Test
  void deletedEvents_areDamage_unlessTheReplicaWasRemoved() throws IOException {
    add(Written.END);
    events.remove(0);
    assertThat(replica().verify())
        .singleElement()
        .asString()
        .contains("no saved state includes them");
    events.remove(0);
    assertThat(replica().isRemoved()).isTrue();
    assertThat(replica().verify()).isEmpty();
  }

  @Test
  void undecodableCommand_isNeverSkipped() throws IOException {
    append(new LogPosition(4, 2), 2, "?f", 6);
    assertThatThrownBy(() -> asOf(6))
        .hasMessageContaining("the codec cannot read the command at index 5");
    assertThat(asOf(4)).isEqualTo("abcd");
  }

  @Test
  void machineWithStoredState_isClosedUntouched() throws IOException {
    snapshot(2, 1, "AB");
    Letters machine = new Letters();
    machine.durable = 1;
    assertThatThrownBy(() -> replica().asOf(3, TEXT, partition -> machine))
        .hasMessageContaining("storage of its own");
    assertThat(machine.state).isEmpty();
    assertThat(machine.closed).isOne();
  }

  @Test
  void state_leavesOutTheRestOfARefusedEntry() throws IOException {
    Body body = Body.listOf(List.of(Command.of(new byte[] {'!'}), Command.of(new byte[] {'e'})));
    Payload batch = Payload.of(new ExactlyOnceEntry.Plain(5, body).encode());
    add(
        new Written(
            new HardState(2, SELF),
            new SnapshotBase(base, MEMBERS),
            new LogPosition(4, 2),
            List.of(new LogEntry(5, 2, 5000, EntryKind.HOSTED, batch)),
            5));
    append(new LogPosition(5, 2), 2, "!f", 7);

    assertThat(asOf(7)).isEqualTo("abcdf");
  }

  @Test
  void state_hasARequestOnce_whenItsCopiesAreInTheLog() throws IOException {
    Body body = Body.listOf(List.of(Command.of(new byte[] {'e'}), Command.of(new byte[] {'f'})));
    Payload request =
        Payload.of(new ExactlyOnceEntry.Once(5, new Id(1, 2), 3, 60_000, body).encode());
    List<LogEntry> copies =
        List.of(
            new LogEntry(5, 2, 5000, EntryKind.HOSTED, request),
            new LogEntry(6, 2, 6000, EntryKind.HOSTED, request));
    add(
        new Written(
            new HardState(2, SELF),
            new SnapshotBase(base, MEMBERS),
            new LogPosition(4, 2),
            copies,
            6));

    assertThat(asOf(6)).isEqualTo("abcdef");
    assertThat(replica().verify()).isEmpty();
  }
}
