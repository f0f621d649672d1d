package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.benchmark.FeatureRow.Side;

/**
 * The scenario {@code features}. Rows that follow each other and share a side are measured
 * together, and printed at once. Their sides take turns, in reverse order in every second round.
 */
final class FeatureTable {

  /** The share of {@code --prewarm} for which a warm system runs the new code of a group. */
  private static final double WARM_UP_OF_A_GROUP = 0.15;

  private static final int ROUNDS_FOR_A_LONG_TURN = 3;
  private static final int PROFILED_SECONDS = 10;
  private static final String WARM_NANOS = "warm nanos";

  private static final class SideFailure extends Exception {
    final transient Side side;

    SideFailure(Side side, Exception cause) {
      super(side.name() + " has failed: " + cause, cause);
      this.side = side;
    }
  }

  private final Options options;
  private final FeatureSystems systems;
  private final PrintStream out;
  private final List<FeatureRow> left;
  private final Map<String, String> remarks = new HashMap<>();
  private final long began = System.nanoTime();
  private @Nullable Rig lastLoaded;
  private boolean isGood = true;

  FeatureTable(Options options, FeatureSystems systems, List<FeatureRow> rows, PrintStream out) {
    this.options = options;
    this.systems = systems;
    this.left = new ArrayList<>(rows);
    this.out = out;
  }

  static Benchmark.Run prepare(Options options, Path root, PrintStream out) {
    FeatureSystems systems = new FeatureSystems(options, root);
    return new Benchmark.Run(
        new FeatureTable(options, systems, options.features().rows(), out)::run, systems::close);
  }

  /** Returns false if a row has failed, or if some money does not add up. */
  boolean run() throws Exception {
    out.println(FeatureLines.HEAD);
    while (!left.isEmpty()) {
      String group = left.getFirst().group();
      try {
        warmUp(group, left.stream().filter(row -> row.group().equals(group)).toList());
        measure(nextRows());
      } catch (SideFailure failure) {
        giveUp(group, failure);
      }
      if (left.isEmpty() || !left.getFirst().group().equals(group)) {
        audit(group);
        Set<Rig> needed =
            sidesOf(left).stream()
                .flatMap(side -> side.needs().stream())
                .collect(Collectors.toSet());
        Stream.of(Rig.values()).filter(rig -> !needed.contains(rig)).forEach(systems::stop);
        progress("the group " + group + " has ended");
      }
    }
    return isGood;
  }

  private List<FeatureRow> nextRows() {
    List<FeatureRow> rows = new ArrayList<>(List.of(left.getFirst()));
    for (FeatureRow next : left.subList(1, left.size())) {
      if (!next.group().equals(rows.getFirst().group())
          || next.sides().stream().noneMatch(side -> isAmong(side, sidesOf(rows)))) {
        break;
      }
      rows.add(next);
    }
    return rows;
  }

  /** A shared peer comes second, so that it is close to the sides of two rows. */
  private static List<Side> sidesOf(List<FeatureRow> rows) {
    Map<String, Side> sides = new LinkedHashMap<>();
    rows.forEach(row -> row.sides().forEach(side -> sides.putIfAbsent(side.name(), side)));
    return new ArrayList<>(sides.values());
  }

  private static boolean isAmong(Side side, List<Side> sides) {
    return sides.stream().anyMatch(each -> each.name().equals(side.name()));
  }

  /** Each system runs all its sides of a group in turns, until it has had enough load. */
  private void warmUp(String group, List<FeatureRow> rows) throws SideFailure {
    for (Rig rig : Rig.values()) {
      List<Side> sides = sidesOf(rows).stream().filter(side -> side.rig() == rig).toList();
      if (sides.isEmpty() || rig.warmUp == 0 || options.prewarmSeconds() == 0) {
        continue;
      }
      attempt(sides.getFirst(), () -> systems.start(rig));
      Map<String, Object> notes = systems.notes(rig);
      if (notes.putIfAbsent("warm for " + group, true) == null) {
        progress("warming up " + ProgramOptions.wordOf(rig) + " for the group " + group);
        long had = (Long) notes.getOrDefault(WARM_NANOS, 0L);
        double full = options.prewarmSeconds() * 1e9 * rig.warmUp;
        long start = systems.loadClock();
        long end = start + (long) Math.max(full - had, full * WARM_UP_OF_A_GROUP);
        for (int i = 0; i < sides.size() || systems.loadClock() < end; i++) {
          Side side = sides.get(i % sides.size());
          attempt(side, () -> take(side, side.warming()));
        }
        notes.put(WARM_NANOS, had + systems.loadClock() - start);
      }
    }
  }

  private void measure(List<FeatureRow> rows) throws SideFailure {
    List<Side> order = sidesOf(rows);
    Map<String, Map<Integer, JsonNode>> turns = new HashMap<>();
    for (int round = 0; round < options.rounds(); round++) {
      int number = round;
      for (Side side : round % 2 == 0 ? order : order.reversed()) {
        if (!side.isLong() || round % ROUNDS_FOR_A_LONG_TURN == 0) {
          attempt(
              side,
              () -> {
                JsonNode figures = take(side, side.turn());
                progress(side.name() + " " + figures);
                turns.computeIfAbsent(side.name(), _ -> new TreeMap<>()).put(number, figures);
              });
        }
      }
    }
    for (FeatureRow row : rows) {
      out.println(FeatureLines.of(row, turns, remarks.getOrDefault(row.name(), "")));
    }
    left.removeAll(rows);
    Path directory = options.features().profile();
    if (directory != null) {
      for (FeatureRow row : rows) {
        attempt(row.ours(), () -> profile(row, directory));
      }
    }
  }

  private JsonNode take(Side side, FeatureRow.Turn turn) throws Exception {
    for (Rig rig : side.needs()) {
      systems.start(rig);
    }
    if (lastLoaded != side.rig() && !options.features().smoke()) {
      Machine.awaitIdle(systems::cpuSeconds, Duration.ofMillis(systems.millis() / 2));
    }
    lastLoaded = side.rig();
    double compiled = systems.compilerSeconds(side.rig());
    long start = System.nanoTime();
    ObjectNode figures = turn.take(systems);
    double seconds = (System.nanoTime() - start) / 1e9;
    double cores = (systems.compilerSeconds(side.rig()) - compiled) / seconds;
    return figures.put(FeatureLines.COMPILER_CORES, Results.thousandths(cores));
  }

  /** Takes further turns, so that the recorder does not slow the measured ones. */
  private void profile(FeatureRow row, Path directory) throws Exception {
    Map<String, Long> jvms = new LinkedHashMap<>();
    for (Rig rig : row.ours().needs()) {
      List<Long> pids = systems.jvms(rig);
      for (int i = 0; i < pids.size(); i++) {
        jvms.put("%s-%s-%s".formatted(row.name(), ProgramOptions.wordOf(rig), i + 1), pids.get(i));
      }
    }
    Profiles.record(
        jvms,
        directory,
        () -> {
          LongPredicate inTime = Callers.during(options.features().smoke() ? 0 : PROFILED_SECONDS);
          do {
            take(row.ours(), row.ours().turn());
          } while (inTime.test(0));
        });
    progress("the profiles of " + row.name() + " are in " + directory);
  }

  private static void attempt(Side side, FeatureSystems.Step step) throws SideFailure {
    try {
      step.run();
    } catch (Exception e) {
      throw new SideFailure(side, e);
    }
  }

  /**
   * The group's rows go on without the side. Its system starts anew, since its state is in doubt.
   */
  private void giveUp(String group, SideFailure failure) {
    isGood = false;
    String reason = String.valueOf(failure.getMessage());
    progress(reason);
    failure.side.needs().forEach(systems::stop);
    for (ListIterator<FeatureRow> rows = left.listIterator(); rows.hasNext(); ) {
      FeatureRow row = rows.next();
      if (row.group().equals(group) && isAmong(failure.side, List.of(row.ours()))) {
        out.println(FeatureLines.withoutFigures(row.name(), row.title(), "**failed**", reason));
        rows.remove();
      } else if (row.group().equals(group) && isAmong(failure.side, row.sides())) {
        remarks.put(row.name(), reason);
        rows.set(row.withoutPeer());
      }
    }
  }

  private void audit(String group) {
    Map<String, FeatureSystems.Step> audits = systems.takeAudits();
    List<String> faults = new ArrayList<>();
    audits.forEach(
        (name, audit) -> {
          try {
            audit.run();
          } catch (Exception e) {
            faults.add(name + ": " + e);
          }
        });
    isGood &= faults.isEmpty();
    if (!audits.isEmpty()) {
      String result = faults.isEmpty() ? "exact" : "**failed**";
      out.println(
          FeatureLines.withoutFigures(
              "", "The money after the group " + group, result, String.join(" ", faults)));
    }
  }

  private void progress(String text) {
    System.err.println(
        "benchmark: " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) + " s: " + text);
  }
}
