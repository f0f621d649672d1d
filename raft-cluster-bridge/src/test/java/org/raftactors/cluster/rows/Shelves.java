package org.raftactors.cluster.rows;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;

/**
 * A machine that uses all of {@link Rows} and {@link DiskState}. A request is a key and some steps,
 * separated by semicolons. Its result shows all that the steps have read. Names of rows are written
 * in hexadecimal.
 */
final class Shelves implements DiskMachine<String, String, String> {

  private static final Codec<String> TEXT = PlainCodecs.TEXT;
  static final Codecs<String, String, String> CODECS =
      new Codecs<>(TEXT, TEXT, TEXT).withKeys(Shelves::keyOf, Shelves::keyOf);

  private static final HexFormat HEX = HexFormat.of();
  private static final List<String> KEYS = List.of("a", "ab", "", "b\0", "ü", "c");
  private static final List<String> NAMES =
      List.of("", "00", "0000", "61", "6100", "61ff", "62", "7f", "80", "ff", "ffff");

  private static String keyOf(String request) {
    return request.substring(0, request.indexOf(';'));
  }

  /**
   * Makes random requests.
   *
   * @param divisible false if results may also depend on the other keys of the partition
   */
  static LoadGenerator<String, String> load(boolean divisible) {
    return (random, number) -> {
      boolean writes = random.nextInt(4) > 0;
      StringBuilder request = new StringBuilder(oneOf(KEYS, random));
      for (int left = random.nextInt(1, 5); left > 0; left--) {
        request.append(';');
        request.append(
            writes && random.nextInt(3) > 0 ? write(random, number) : read(random, divisible));
      }
      return writes ? Operation.command(request.toString()) : Operation.query(request.toString());
    };
  }

  private static String write(RandomGenerator random, int number) {
    return switch (random.nextInt(12)) {
      case 0 -> "delete " + oneOf(NAMES, random);
      case 1 -> "deleteRange " + range(random);
      case 2 -> "shift " + range(random);
      case 3 -> "stamp " + random.nextInt(number + 1);
      case 4, 5 -> "count";
      default -> "put " + oneOf(NAMES, random) + " " + number;
    };
  }

  private static String read(RandomGenerator random, boolean divisible) {
    return switch (random.nextInt(divisible ? 6 : 8)) {
      case 0 -> "get " + oneOf(NAMES, random);
      case 1, 2 -> "getOrGuess " + oneOf(NAMES, random);
      case 3 -> "checkStamp";
      case 6 -> "clock";
      case 7 -> "keys " + random.nextInt(1, 4);
      default -> "scan " + range(random) + " " + random.nextInt(1, 8);
    };
  }

  private static String range(RandomGenerator random) {
    return String.join(
        ",",
        oneOf(List.of("all", "prefix", "from", "after"), random),
        oneOf(NAMES, random),
        random.nextBoolean() ? "open" : oneOf(NAMES, random),
        random.nextBoolean() ? "up" : "down");
  }

  private static String oneOf(List<String> choices, RandomGenerator random) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    return query(command, state);
  }

  @Override
  public String query(String request, DiskState state) {
    List<String> steps = List.of(request.split(";", -1));
    List<Object> seen = new ArrayList<>();
    for (String step : steps.subList(1, steps.size())) {
      perform(step.split(" ", -1), state, state.of(steps.get(0)), seen);
    }
    return seen.toString();
  }

  private static void perform(String[] step, DiskState state, Rows rows, List<Object> seen) {
    switch (step[0]) {
      case "put" -> rows.put(HEX.parseHex(step[1]), TEXT, step[2]);
      case "delete" -> rows.delete(HEX.parseHex(step[1]));
      case "deleteRange" -> rows.deleteRange(parse(step[1]));
      case "shift" -> shift(rows, parse(step[1]), seen);
      case "count" -> {
        String count = rows.get("count", TEXT).orElse("") + "|";
        rows.put("count", TEXT, count);
        seen.add(count);
      }
      case "stamp" -> {
        state.raiseClock(Long.parseLong(step[1]));
        rows.put("stamp", TEXT, step[1]);
      }
      case "checkStamp" ->
          seen.add(state.clock() >= rows.get("stamp", TEXT).map(Long::valueOf).orElse(0L));
      case "get" -> seen.add(rows.get(HEX.parseHex(step[1]), TEXT));
      case "getOrGuess" -> seen.add(getOrGuess(rows, HEX.parseHex(step[1])));
      case "scan" ->
          rows.scan(parse(step[1]), Integer.parseInt(step[2])).forEach(row -> seen.add(text(row)));
      case "clock" -> seen.add(state.clock());
      case "keys" -> listKeys(state, Integer.parseInt(step[1]), seen);
      default -> throw new IllegalArgumentException(step[0]);
    }
  }

  /** Catches too much, as careless applications do. */
  private static String getOrGuess(Rows rows, byte[] name) {
    try {
      return rows.get(name, TEXT).orElse("absent");
    } catch (RuntimeException e) {
      return "a guess";
    }
  }

  /** Writes during a scan, both before and after the visited row. */
  private static void shift(Rows rows, RowRange range, List<Object> seen) {
    int end = seen.size() + 4;
    rows.scan(
        range,
        row -> {
          seen.add(text(row));
          int place = NAMES.indexOf(HEX.formatHex(row.nameBytes())) + 1;
          rows.put(HEX.parseHex(NAMES.get(place % NAMES.size())), TEXT, row.value(TEXT));
          rows.delete(HEX.parseHex(NAMES.get((place + NAMES.size() - 3) % NAMES.size())));
          return seen.size() < end;
        });
  }

  private static void listKeys(DiskState state, int limit, List<Object> seen) {
    List<String> page = state.keys(limit);
    seen.add(page);
    // The bound lets the model report pages that do not advance.
    for (int left = 1_000; left > 0 && page.size() == limit; left--) {
      page = state.keysAfter(page.get(limit - 1), limit);
      seen.add(page);
    }
  }

  private static RowRange parse(String text) {
    String[] parts = text.split(",", -1);
    byte[] name = HEX.parseHex(parts[1]);
    RowRange range =
        switch (parts[0]) {
          case "prefix" -> RowRange.withPrefix(name);
          case "from" -> RowRange.all().from(name);
          case "after" -> RowRange.all().after(name);
          default -> RowRange.all();
        };
    range = parts[2].equals("open") ? range : range.before(HEX.parseHex(parts[2]));
    return parts[3].equals("up") ? range : range.descending();
  }

  private static String text(Row row) {
    return HEX.formatHex(row.nameBytes()) + "=" + row.value(TEXT) + "/" + row.valueSize();
  }
}
