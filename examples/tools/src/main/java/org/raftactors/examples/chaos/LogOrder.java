package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.testkit.internal.linearizability.RegisterInput;
import org.raftactors.testkit.internal.linearizability.RegisterOutput;

/**
 * Compares the places in the logs that the answers name. This is sharper than the history of a key
 * alone: it orders operations on different keys of a partition, and it needs no search, so that no
 * number of unknown outcomes blurs it.
 */
final class LogOrder {

  private final List<Placed> placed;
  private final Set<String> perhapsDeleted;
  private final Findings findings;

  /** Of each partition: when an answer was there, the highest index that was known by then. */
  private final Map<Long, NavigableMap<Long, Long>> known = new HashMap<>();

  /**
   * The same for the generations of each key, which grow from one of its partitions to the next.
   */
  private final Map<String, NavigableMap<Long, Long>> generations = new HashMap<>();

  /** The rank of each value whose write was acknowledged. */
  private final Map<String, Long> ranks = new HashMap<>();

  private LogOrder(List<Placed> placed, Set<String> perhapsDeleted, Findings findings) {
    this.placed = placed;
    this.perhapsDeleted = perhapsDeleted;
    this.findings = findings;
    for (Placed one : placed.stream().sorted(Comparator.comparingLong(Placed::ended)).toList()) {
      note(known, one.place().partition(), one.ended(), one.place().index());
      note(generations, one.input().key(), one.ended(), one.place().generation());
      if (one.changed()) {
        ranks.put(Requests.seen(one.input(), one.output()), one.place().rank());
      }
    }
  }

  private static <K> void note(
      Map<K, NavigableMap<Long, Long>> highest, K of, long time, long value) {
    NavigableMap<Long, Long> byTime = highest.computeIfAbsent(of, any -> new TreeMap<>());
    byTime.put(time, Math.max(byTime.isEmpty() ? 0 : byTime.lastEntry().getValue(), value));
  }

  static void judge(Recording run, Findings findings) {
    Set<String> perhapsDeleted = new HashSet<>();
    run.history().stream()
        .filter(operation -> operation.open() && operation.input() instanceof RegisterInput.Delete)
        .forEach(operation -> perhapsDeleted.add(operation.input().key()));
    LogOrder order = new LogOrder(run.placed(), perhapsDeleted, findings);
    order.realTime();
    order.formerOwnersAreSilent(new Lateness(run.strikes()));
    order.readsReachTheirToken();
    order.onePlaceEach();
    order.oneTermEach();
    order.valuesStay();
    order.readsShowTheLastWrite();
    order.staleReadsAreNotTooOld(run.strikes());
  }

  /** The highest index of a partition that an answer named before a time. */
  private long knownBefore(long partition, long time) {
    Map.Entry<Long, Long> last = known.getOrDefault(partition, new TreeMap<>()).lowerEntry(time);
    return last == null ? 0 : last.getValue();
  }

  /**
   * Checks that an operation stands behind every answer that was there before it began. A read may
   * stand at the same place. Stale reads and those with a token are exempt.
   */
  private void realTime() {
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      long floor = knownBefore(one.place().partition(), one.began());
      long index = one.place().index();
      if (one.level().isLinearizable() && (one.isWrite() ? index <= floor : index < floor)) {
        texts.add(one + ", but index " + floor + " was known before it began");
      }
    }
    findings.violations("out of order in the log", texts);
  }

  /**
   * Checks that no partition answers for a key after its successor has, but within a stale read's
   * bound.
   */
  private void formerOwnersAreSilent(Lateness lateness) {
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      long since =
          one.level().kind() == Level.Kind.STALE
              ? lateness.oldest(one.began() - Requests.MAX_LAG_NANOS, one.ended())
              : one.began();
      Map.Entry<Long, Long> last =
          generations.getOrDefault(one.input().key(), new TreeMap<>()).lowerEntry(since);
      if (one.level().kind() != Level.Kind.AT_LEAST
          && last != null
          && one.place().generation() < last.getValue()) {
        texts.add(one + ", but its key was in generation " + last.getValue() + " before");
      }
    }
    findings.violations("a former owner of a key has answered", texts);
  }

  private void readsReachTheirToken() {
    findings.violations(
        "a read is older than its token",
        placed.stream()
            .filter(one -> one.place().rank() < one.level().lowestRank())
            .map(Placed::toString)
            .toList());
  }

  private void onePlaceEach() {
    Map<String, Placed> taken = new HashMap<>();
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      if (one.isWrite()) {
        Placed other = taken.putIfAbsent(one.place().partition() + "." + one.place().index(), one);
        if (other != null) {
          texts.add(one + " and " + other);
        }
      }
    }
    findings.violations("two writes were acknowledged at one place", texts);
  }

  /** An entry that somebody was told of is never replaced by one of another term. */
  private void oneTermEach() {
    Map<String, Placed> terms = new HashMap<>();
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      Placed other = terms.putIfAbsent(one.place().partition() + "." + one.place().index(), one);
      if (other != null && other.place().term() != one.place().term()) {
        texts.add(one + " and " + other);
      }
    }
    findings.violations("two terms at one place", texts);
  }

  /** A value, which is written once at most, has one place in the log: it never moves. */
  private void valuesStay() {
    Map<String, Long> places = new HashMap<>();
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      String value = null;
      long index = one.place().index();
      if (one.input() instanceof RegisterInput.Put put) {
        value = put.value();
      } else if (one.input() instanceof RegisterInput.CompareAndSwap swap && one.changed()) {
        value = swap.update();
      } else if (one.output() instanceof RegisterOutput.Value read) {
        value = read.value();
        index = one.place().shown();
      }
      Long before = value == null ? null : places.putIfAbsent(value, index);
      if (before != null && before != index) {
        texts.add(one + " has the value at index " + index + ", others at " + before);
      }
    }
    findings.violations("a value has moved in the log", texts);
  }

  /**
   * A read shows the last write of its key up to the place that it names, also a stale one. Only
   * what certainly changed the key, at a known place, can contradict it.
   */
  private void readsShowTheLastWrite() {
    Map<String, TreeMap<Long, Placed>> changes = new HashMap<>();
    for (Placed one : placed) {
      if (one.changed()) {
        changes
            .computeIfAbsent(one.input().key(), key -> new TreeMap<>())
            .put(one.place().rank(), one);
      }
    }
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      if (one.output() instanceof RegisterOutput.Value read) {
        Map.Entry<Long, Placed> last =
            changes.getOrDefault(one.input().key(), new TreeMap<>()).floorEntry(one.place().rank());
        String problem = contradiction(one, read.value(), last == null ? null : last.getValue());
        if (problem != null) {
          texts.add(one + ", " + problem);
        }
      }
    }
    findings.violations("a read does not show the last write", texts);
  }

  private @Nullable String contradiction(
      Placed read, @Nullable String value, @Nullable Placed last) {
    if (value == null) {
      boolean deleted =
          last == null
              || last.input() instanceof RegisterInput.Delete
              || perhapsDeleted.contains(read.input().key());
      return deleted ? null : "but there is " + last;
    }
    Long shown =
        read.place().generation() == 1 ? Long.valueOf(read.place().shown()) : ranks.get(value);
    if (shown == null) {
      return null; // no answer tells in which partition it was written
    } else if (shown > read.place().rank()) {
      return "which shows what was written later, at index " + read.place().shown();
    }
    return last != null && last.place().rank() > shown
        ? "which shows index " + read.place().shown() + ", but there is " + last
        : null;
  }

  /**
   * Checks that a stale read includes every index that was known longer ago than its lag bound. The
   * {@link Lateness} of messages is taken into account.
   */
  private void staleReadsAreNotTooOld(List<Strike> strikes) {
    Lateness lateness = new Lateness(strikes);
    List<String> texts = new ArrayList<>();
    for (Placed one : placed) {
      if (one.level().kind() == Level.Kind.STALE) {
        long covered = lateness.oldest(one.began() - Requests.MAX_LAG_NANOS, one.ended());
        long floor = knownBefore(one.place().partition(), covered);
        if (one.place().index() < floor) {
          texts.add(
              "%s, but index %d was known %d ms before it began"
                  .formatted(one, floor, (one.began() - covered) / 1_000_000));
        }
      }
    }
    findings.violations("a stale read is older than its bound", texts);
  }
}
