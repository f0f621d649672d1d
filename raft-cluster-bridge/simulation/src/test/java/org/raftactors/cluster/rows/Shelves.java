package org.raftactors.cluster.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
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
  static final List<String> KEYS = List.of("a", "ab", "", "b\0", "ü", "c");
  static final List<String> NAMES =
      List.of("", "00", "0000", "61", "6100", "61ff", "62", "7f", "80", "ff", "ffff");

  /** Names as texts, each followed by its bytes. The last is half of a surrogate pair. */
  private static final List<List<String>> TEXTS =
      List.of(
          List.of("a", "61"),
          List.of("a\0", "6100"),
          List.of("ü", "c3bc"),
          List.of("\ud800", "eda080"));

  /** Stands in a result whose own checks have failed. The model accepts no such result. */
  static final String BROKEN = "BROKEN";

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

  /**
   * Makes the same requests with a further step. These steps keep enough rows for range tombstones,
   * and check what the model shares with the product, such as {@link RowRange}.
   */
  static LoadGenerator<String, String> wideLoad(boolean divisible) {
    LoadGenerator<String, String> plain = load(divisible);
    return (random, number) -> {
      Operation<String, String> request = plain.next(random, number);
      String audit = ";audit " + range(random) + " " + random.nextInt(1, NAMES.size());
      if (request instanceof Operation.Command<String, String> command) {
        String refill = ";refill " + range(random) + " " + number + " " + random.nextInt(1, 4);
        String text = ";text " + random.nextInt(TEXTS.size());
        return Operation.command(
            command.command() + oneOf(List.of(refill, refill, text, audit), random));
      }
      String query = ((Operation.Query<String, String>) request).query();
      return Operation.query(query + oneOf(List.of(audit, audit, ";tryToWrite"), random));
    };
  }

  /**
   * Makes requests that only look up a name which no cache has, and catch each exception. A failed
   * read of the disk then happens where the application hides it.
   */
  static LoadGenerator<String, String> carelessLoad() {
    return (random, number) -> {
      String request = oneOf(KEYS, random) + ";getOrGuess " + HEX.toHexDigits(number);
      return random.nextBoolean() ? Operation.command(request) : Operation.query(request);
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
      case "refill" -> {
        rows.deleteRange(parse(step[1]));
        for (int i = 0; i < NAMES.size(); i += Integer.parseInt(step[3])) {
          rows.put(HEX.parseHex(NAMES.get(i)), TEXT, step[2]);
        }
      }
      case "audit" -> seen.add(audit(rows, step[1], Integer.parseInt(step[2])));
      case "text" ->
          seen.add(isNamedByText(rows, TEXTS.get(Integer.parseInt(step[1]))) ? "" : BROKEN);
      case "tryToWrite" -> seen.add(refusesWrites(state, rows) ? "" : BROKEN);
      case "refused" -> seen.add("");
      case "clock" -> seen.add(state.clock());
      case "keys" -> listKeys(state, Integer.parseInt(step[1]), seen);
      default -> throw new IllegalArgumentException(step[0]);
    }
  }

  /** Compares a scan with all rows, which it selects without the help of {@link RowRange}. */
  private static Object audit(Rows rows, String range, int limit) {
    String[] parts = range.split(",", -1);
    List<String> all = new ArrayList<>();
    rows.scan(RowRange.all(), row -> all.add(HEX.formatHex(row.nameBytes())));
    List<String> expected =
        all.stream()
            .filter(name -> !parts[0].equals("prefix") || name.startsWith(parts[1]))
            .filter(name -> !parts[0].equals("from") || name.compareTo(parts[1]) >= 0)
            .filter(name -> !parts[0].equals("after") || name.compareTo(parts[1]) > 0)
            .filter(name -> parts[2].equals("open") || name.compareTo(parts[2]) < 0)
            .sorted(parts[3].equals("up") ? Comparator.naturalOrder() : Comparator.reverseOrder())
            .limit(limit)
            .toList();
    List<String> found =
        rows.scan(parse(range), limit).stream().map(row -> HEX.formatHex(row.nameBytes())).toList();
    return found.equals(expected) ? all : BROKEN;
  }

  /** Tells whether each method that takes a text means the bytes of that text. */
  private static boolean isNamedByText(Rows rows, List<String> textAndBytes) {
    String name = textAndBytes.get(0);
    byte[] bytes = HEX.parseHex(textAndBytes.get(1));
    RowRange all = RowRange.all();
    rows.put(name, TEXT, "text");
    boolean isFound =
        rows.get(bytes, TEXT).equals(Optional.of("text"))
            && rows.get(name, TEXT).equals(Optional.of("text"))
            && firstName(rows, RowRange.withPrefix(name)).equals(List.of(name))
            && firstName(rows, all.from(name)).equals(List.of(name))
            && firstName(rows, all.after(name)).equals(firstName(rows, all.after(bytes)))
            && firstName(rows, all.before(name).descending())
                .equals(firstName(rows, all.before(bytes).descending()));
    rows.delete(name);
    return isFound && rows.get(bytes, TEXT).isEmpty();
  }

  private static List<String> firstName(Rows rows, RowRange range) {
    return rows.scan(range, 1).stream().map(Row::name).toList();
  }

  private static boolean refusesWrites(DiskState state, Rows rows) {
    List<Runnable> writes =
        List.of(
            () -> rows.put("count", TEXT, "written by a query"),
            () -> rows.delete("count"),
            () -> rows.deleteRange(RowRange.all()),
            () -> state.raiseClock(Long.MAX_VALUE));
    for (Runnable write : writes) {
      try {
        write.run();
        return false;
      } catch (IllegalStateException expected) {
        // A query can only read.
      }
    }
    return true;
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

  static void listKeys(DiskState state, int limit, List<Object> seen) {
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

  static String text(Row row) {
    return HEX.formatHex(row.nameBytes()) + "=" + row.value(TEXT) + "/" + row.valueSize();
  }
}
