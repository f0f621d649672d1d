package org.raftactors.cluster.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.BYTES;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.raftactors.RejectCause;
import org.raftactors.cluster.rows.DrivenReplica.Request;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/** The promises of the rows' API that the model shares with the product, or does not have. */
final class RowGuards {

  private static final HexFormat HEX = HexFormat.of();
  private static final int HEAVIEST_MESSAGE = 64 << 10;

  private RowGuards() {}

  static void check(RandomGenerator random) throws Exception {
    DrivenReplica replica = new DrivenReplica(random);
    apply(
        replica,
        state -> Shelves.NAMES.forEach(it -> state.of("a").put(HEX.parseHex(it), TEXT, it)));
    for (int left = 40; left > 0; left--) {
      apply(replica, state -> narrowsInAnyOrder(state.of("a"), random));
    }
    apply(replica, RowGuards::copiesArrays);
    apply(replica, RowGuards::refusesWrongArguments);
    endsWithItsCall(replica);
    if (random.nextInt(4) == 0) {
      keepsTheLargestRow(replica);
      boundsMessages(replica);
    }
  }

  private static void apply(DrivenReplica replica, Consumer<DiskState> checks) {
    Request command =
        state -> {
          checks.accept(state);
          return "";
        };
    var unused = replica.apply(List.of(command));
    replica.endBatch();
  }

  /** Hexadecimal names have the order of unsigned bytes. */
  private static void narrowsInAnyOrder(Rows rows, RandomGenerator random) {
    String prefix = random.nextBoolean() ? "" : anyName(random);
    RowRange range = RowRange.withPrefix(HEX.parseHex(prefix));
    Predicate<String> isIn = name -> name.startsWith(prefix);
    boolean descends = false;
    for (int left = random.nextInt(5); left > 0; left--) {
      String bound = anyName(random);
      int kind = random.nextInt(4);
      descends |= kind == 3;
      range =
          switch (kind) {
            case 0 -> range.from(HEX.parseHex(bound));
            case 1 -> range.after(HEX.parseHex(bound));
            case 2 -> range.before(HEX.parseHex(bound));
            default -> range.descending();
          };
      isIn =
          isIn.and(
              name ->
                  switch (kind) {
                    case 0 -> name.compareTo(bound) >= 0;
                    case 1 -> name.compareTo(bound) > 0;
                    case 2 -> name.compareTo(bound) < 0;
                    default -> true;
                  });
    }
    List<String> expected = new ArrayList<>(Shelves.NAMES.stream().filter(isIn).toList());
    if (descends) {
      Collections.reverse(expected);
    }
    assertThat(rows.scan(range, Integer.MAX_VALUE).stream().map(row -> row.value(TEXT)).toList())
        .as("the rows of a narrowed range")
        .isEqualTo(expected);
  }

  private static String anyName(RandomGenerator random) {
    return Shelves.NAMES.get(random.nextInt(Shelves.NAMES.size()));
  }

  private static void copiesArrays(DiskState state) {
    Rows rows = state.of("arrays");
    byte[] name = {5};
    byte[] end = {6};
    rows.put(name, TEXT, "first");
    List<RowRange> ranges =
        List.of(RowRange.withPrefix(name), RowRange.all().from(name).before(end));
    name[0] = 9;
    end[0] = 0;
    for (RowRange range : ranges) {
      range.start()[0] = 9;
      range.end().orElseThrow()[0] = 0;
      assertThat(rows.scan(range, 2)).as("the rows of a range whose arrays changed").hasSize(1);
    }
    Row row = rows.scan(RowRange.all(), 1).get(0);
    row.nameBytes()[0] = 9;
    rows.put(new byte[] {5}, TEXT, "second");
    assertThat(row.nameBytes()).containsExactly(5);
    assertThat(row.value(TEXT)).isEqualTo("first");
  }

  private static void refusesWrongArguments(DiskState state) {
    Rows rows = state.of("wrong");
    List<ThrowingCallable> calls =
        List.of(
            () -> rows.scan(RowRange.all(), 0),
            () -> state.keys(0),
            () -> state.keysAfter("a", 0),
            () -> rows.put(new byte[Rows.MAX_NAME_BYTES + 1], TEXT, ""));
    calls.forEach(call -> assertThatIllegalArgumentException().isThrownBy(call));
    assertThat(rows.scan(RowRange.all(), 1)).isEmpty();
  }

  private static void endsWithItsCall(DrivenReplica replica) {
    List<ThrowingCallable> late = new ArrayList<>();
    apply(
        replica,
        state -> {
          Rows rows = state.of("a");
          late.addAll(List.of(() -> state.of("a"), () -> state.keys(1), state::clock));
          late.addAll(List.of(() -> rows.get("a", TEXT), () -> rows.scan(RowRange.all(), 1)));
          late.addAll(List.of(() -> rows.put("a", TEXT, ""), () -> rows.send("b", "")));
        });
    late.forEach(call -> assertThatIllegalStateException().isThrownBy(call));
    Request sends =
        state -> {
          state.of("a").send("b", "");
          return "";
        };
    assertThatIllegalStateException().isThrownBy(() -> replica.machine().query(sends));
  }

  private static void keepsTheLargestRow(DrivenReplica replica) throws Exception {
    byte[] name = new byte[Rows.MAX_NAME_BYTES];
    byte[] value = new byte[Rows.MAX_NAME_BYTES + 1];
    apply(replica, state -> state.of("large").put(name, BYTES, value));
    replica.restore(DrivenReplica.bytesOf(replica.machine().snapshot()));
    assertThat(
            replica
                .machine()
                .query(state -> state.of("large").get(name, BYTES).map(it -> it.length)))
        .isEqualTo(Optional.of(value.length));
    assertThat(replica.machine().storedBytes()).isGreaterThan(value.length);
  }

  /** A message weighs its command, two bytes for each character of its keys, and 128 bytes. */
  private static void boundsMessages(DrivenReplica replica) {
    String heaviest = "-".repeat(HEAVIEST_MESSAGE - 4 - 128);
    expectDeclined(replica, "b", heaviest + "-", RejectCause.MESSAGE_TOO_LARGE);
    for (int left = (1 << 20) / HEAVIEST_MESSAGE; left > 0; left--) {
      apply(replica, state -> state.of("a").send("b", heaviest));
    }
    expectDeclined(replica, "b", "", RejectCause.MESSAGE_BACKLOG_FULL);
    apply(replica, state -> state.of("a").send("c", heaviest));
  }

  private static void expectDeclined(
      DrivenReplica replica, String to, String command, RejectCause cause) {
    assertThatThrownBy(() -> apply(replica, state -> state.of("a").send(to, command)))
        .isInstanceOfSatisfying(Declined.class, it -> assertThat(it.rejection()).isEqualTo(cause));
  }

  /** Returns a command whose entry is declined, although the command catches the exception. */
  static Request sendsTooMuch(String key) {
    return state -> {
      try {
        state.of(key).send("b", "-".repeat(HEAVIEST_MESSAGE));
        return "sent";
      } catch (Declined e) {
        return "caught";
      }
    };
  }
}
