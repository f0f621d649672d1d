package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.examples.chaos.StreamRun.Element;

/**
 * Compares streams with each other, with the answers of clients and with the state in the end. Only
 * what no stream has passed, because the log was compacted first, goes unchecked.
 */
final class StreamJudge {

  /**
   * A command that is known to have been applied.
   *
   * @param partition id of its partition
   * @param index of its entry
   * @param key its key
   */
  record Write(long partition, long index, String key) {}

  /**
   * The streams of a partition.
   *
   * @param elements that they have emitted, by index
   * @param passed for each index after which a run began, the highest that a run up to it reached
   */
  private record Log(NavigableMap<Long, Element> elements, NavigableMap<Long, Long> passed) {

    boolean hasPassed(long index) {
      Map.Entry<Long, Long> before = passed.lowerEntry(index);
      return before != null && index <= before.getValue();
    }
  }

  private final List<StreamRun> runs;
  private final Findings findings;
  private final Map<Long, Log> logs = new HashMap<>();

  StreamJudge(List<StreamRun> runs, Findings findings) {
    this.runs = runs;
    this.findings = findings;
    for (StreamRun run : runs) {
      Log log = log(run.partition());
      run.elements().forEach(element -> log.elements().putIfAbsent(element.index(), element));
      log.passed().merge(run.after(), run.lastIndex(), Math::max);
    }
    for (Log log : logs.values()) {
      long highest = 0;
      for (Map.Entry<Long, Long> span : log.passed().entrySet()) {
        highest = Math.max(highest, span.getValue());
        span.setValue(highest);
      }
    }
  }

  private Log log(long partition) {
    return logs.computeIfAbsent(partition, id -> new Log(new TreeMap<>(), new TreeMap<>()));
  }

  private Stream<Element> elements() {
    return logs.values().stream().flatMap(log -> log.elements().values().stream());
  }

  /** Number of commands that some stream has emitted. */
  long commands() {
    return elements().mapToLong(element -> element.amounts().size()).sum();
  }

  /**
   * Checks that each stream has, once and in order, exactly what any has for that part of the log.
   */
  void alike() {
    List<String> texts = new ArrayList<>();
    for (StreamRun run : runs) {
      Iterator<Element> all =
          log(run.partition()).elements().tailMap(run.after(), false).values().iterator();
      for (Element element : run.elements()) {
        Element expected = all.hasNext() ? all.next() : null;
        if (!element.equals(expected)) {
          texts.add(
              "%s, after index %d: %s instead of %s"
                  .formatted(run.node(), run.after(), element, expected));
          break;
        }
      }
    }
    findings.violations("a stream skips, repeats or changes an element", texts);
  }

  /** Checks that the streams have emitted each write whose place they have passed. */
  void contain(List<Write> writes) {
    List<String> texts = new ArrayList<>();
    for (Write write : writes) {
      Log log = log(write.partition());
      Element element = log.elements().get(write.index());
      if (log.hasPassed(write.index()) && (element == null || !element.key().equals(write.key()))) {
        texts.add(write + ", where the streams have " + element);
      }
    }
    findings.violations("the streams lack a write", texts);
  }

  /**
   * Checks the number of commands.
   *
   * @param applied by the replicas
   * @param whole true if no stream has met a compacted log, or one that was merged away
   */
  void count(long applied, boolean whole) {
    if (whole ? commands() != applied : commands() > applied) {
      findings.violation(
          "the streams have %d commands, but %d were applied".formatted(commands(), applied));
    }
  }

  /**
   * Checks that each step in the streams was applied, comes once and in order, and not before it is
   * due.
   */
  void showOnlyEffects(List<Trial> trials, Map<String, Long> values) {
    // A key's generation only grows, while a merge takes it to a partition with a lower id.
    Comparator<Element> order =
        Comparator.comparingLong((Element element) -> element.token().generation())
            .thenComparingLong(Element::index);
    Map<String, List<Element>> byKey =
        elements().sorted(order).collect(Collectors.groupingBy(Element::key));
    List<String> surplus = new ArrayList<>();
    List<String> early = new ArrayList<>();
    for (Trial trial : trials) {
      int previous = -1;
      for (Element element : byKey.getOrDefault(trial.key(), List.of())) {
        for (long amount : element.amounts()) {
          int step = Long.numberOfTrailingZeros(amount) / 4;
          if (step <= previous
              || step >= trial.steps().size()
              || Trial.times(values.getOrDefault(trial.key(), 0L), step) == 0) {
            surplus.add(element + " of " + trial);
          } else if (element.millis() < trial.steps().get(step).dueMillis()) {
            early.add(element + " of " + trial);
          }
          previous = step;
        }
      }
    }
    findings.violations("a stream has a command without effect, or out of order", surplus);
    findings.violations("a timer fired before it was due", early);
  }

  /**
   * Checks that a key is in the streams of all its partitions no more often than it was changed.
   */
  void showAtMost(String key, long times) {
    long shown = elements().filter(element -> element.key().equals(key)).count();
    if (shown > times) {
      findings.violation("the streams have %s %d times instead of %d".formatted(key, shown, times));
    }
  }

  /** Checks that a key is in the streams only at the given indexes. */
  void showOnlyAt(String key, Set<Long> indexes) {
    findings.violations(
        "a stream has a repeated request",
        elements()
            .filter(element -> element.key().equals(key) && !indexes.contains(element.index()))
            .map(Element::toString)
            .toList());
  }
}
