package org.raftactors.journal.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** What the journal stores must stay readable, so none of these bytes may change. */
class JournalFormatsTest {

  private static final HexFormat HEX = HexFormat.of();
  private static final String ID = "T|a";
  private static final UUID WRITE = new UUID(1, 2);
  private static final ByteString BYTES = ByteString.fromString("b");
  private static final Change CHANGE = new Change(Change.LOG_TIME, List.of("r"), BYTES);
  private static final Snapshot SNAPSHOT = new Snapshot(5, 6, WRITE, 2);
  private static final SnapshotRange RANGE = new SnapshotRange(1, 9, 2, 8);
  private static final List<Command> WRITES =
      List.of(
          new Command.Append(ID, WRITE, 0, 1, List.of(CHANGE)),
          new Command.SavePart(ID, WRITE, 0, BYTES),
          new Command.PublishSnapshot(ID, SNAPSHOT, BYTES),
          new Command.PutState(ID, WRITE, 0, 1, false, CHANGE));

  private final Map<String, String> written = new TreeMap<>();
  private long clock;

  @Test
  void commands_keepTheirBytes() {
    var others =
        Stream.of(
            new Command.DeleteEvents(ID, 7),
            new Command.DeleteSnapshots(ID, List.of(SNAPSHOT)),
            new Command.Advance(1023, 9),
            new Command.HideEvents(ID, 7),
            new Command.HideSnapshots(ID, SNAPSHOT, RANGE),
            new Command.Sweep(ID, 7),
            new Command.DropSave(ID, WRITE),
            new Command.Erase(ID, 7, 8),
            new Command.ReplaceEvent(ID, 7, CHANGE.digest(), BYTES));
    List<Command> commands = Stream.concat(WRITES.stream(), others).toList();
    List<String> bytes =
        List.of(
            "010103547c6100000000000000010000000000000002000101000101720162",
            "010303547c6100000000000000010000000000000002000162",
            "010403547c61050600000000000000010000000000000002020162" + "00".repeat(16),
            "010603547c6100000000000000010000000000000002000100000101720162",
            "010203547c6107",
            "010503547c610105060000000000000001000000000000000202",
            "0107ff0709",
            "010803547c6107",
            "010903547c610506000000000000000100000000000000020201090208",
            "010a03547c6107",
            "010b03547c6100000000000000010000000000000002",
            "010c03547c610708",
            "010e03547c610792eb5ffee6ae3fecbad71c777531578f0162");

    assertThat(commands).map(each -> HEX.formatHex(Command.CODEC.encode(each))).isEqualTo(bytes);
    assertThat(bytes).map(each -> decode(Command.CODEC, each)).isEqualTo(commands);
  }

  @Test
  void command_isRefused_withAnotherVersionOrKind() {
    assertThatThrownBy(() -> decode(Command.CODEC, "0207ff0709")).hasMessageContaining("version");
    assertThatThrownBy(() -> decode(Command.CODEC, "017f")).hasMessageContaining("kind");
  }

  @Test
  void rows_keepTheirBytes() {
    Instant time = Instant.parse("2026-01-01T00:00:00Z");
    ApplyContext context = stub(ApplyContext.class, (self, method, arguments) -> time);

    WRITES.forEach(command -> new JournalMachine().apply(context, command, recordingState()));

    assertThat(written.entrySet())
        .map(row -> row.getKey() + " " + row.getValue())
        .containsExactlyElementsOf(
            """
            4e000006474846204002 0103547c6100828081b184e99103
            5401720006474846204003 0103547c6101838081b184e99103
            5901540006474846204003 0103547c6101838081b184e99103
            63 01838081b184e99103
            6403547c61 0103547c6101838081b184e99103000000000000000100000000000000020080d0eab6b7330101720162
            6503547c610000000000000001 0103547c6101818081b184e99103000000000000000100000000000000020080d0eab6b7330101720162
            6803547c61 010100
            6e000006474846204000 0103547c6100808081b184e99103
            7003547c61000000000000000100000000000000020000000000000000 010162
            7003547c61000000000000000100000000000000020000000000000001 010162
            7303547c610000000000000005 0105060000000000000001000000000000000202
            7401720006474846204001 0103547c6101818081b184e99103
            7503547c6100000000000000010000000000000002 0100000000000000010000000000000002
            7901540006474846204001 0103547c6101818081b184e99103
            """
                .lines()
                .toList());
  }

  @Test
  void rowOfHiddenRows_keepsItsBytes() {
    new Hidden(ID, 3, 4, List.of(RANGE)).store(recordingState().of(""));

    assertThat(written).isEqualTo(Map.of("7803547c61", "0103547c6103040101090208"));
  }

  @Test
  void rowOfAnErasure_keepsItsBytes() {
    recordingState().of("").put(Names.erasure(ID), Erasure.CODEC, new Erasure(3, 4));

    assertThat(written).isEqualTo(Map.of("7a03547c61", "010304"));
  }

  @Test
  void slices_keepTheirKeys() {
    assertThat(IntStream.of(0, 1, 512, 1023).mapToObj(Slices::key))
        .containsExactly("0/1055", "1/584", "512/790", "1023/902");
  }

  /** Notes each row that is put. Its scans find nothing. */
  @SuppressWarnings({"unchecked", "NullAway"}) // a proxy has no types, and gives null for void
  private DiskState recordingState() {
    Rows rows =
        stub(
            Rows.class,
            (self, method, with) -> {
              if (method.isDefault()) {
                return InvocationHandler.invokeDefault(self, method, with);
              } else if (method.getName().equals("get")) {
                return Optional.ofNullable(written.get(HEX.formatHex((byte[]) with[0])))
                    .map(value -> decode((Codec<?>) with[1], value));
              } else if (method.getName().equals("put")) {
                byte[] value = ((Codec<Object>) with[1]).encode(with[2]);
                written.put(HEX.formatHex((byte[]) with[0]), HEX.formatHex(value));
              }
              return null;
            });
    return stub(
        DiskState.class,
        (self, method, with) -> {
          if (method.getName().equals("raiseClock")) {
            clock = (long) with[0];
          }
          return method.getName().equals("of") ? rows : clock;
        });
  }

  private static <T> T stub(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static <T> T decode(Codec<T> codec, String hex) {
    return codec.decode(HEX.parseHex(hex), 0, hex.length() / 2);
  }
}
