package org.raftactors.examples.service;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntUnaryOperator;

/**
 * The waits of an open load's requests, each from the time at which it was due. Times are those of
 * {@link System#nanoTime}. Thread-safe.
 */
public final class Waits implements CallerLoop.Listener {

  private static final long SECOND = 1_000_000_000;

  private record Wait(Request request, long due, long ended, boolean isDecided) {
    boolean isAnsweredWrite() {
      return isDecided && request.movesMoney();
    }
  }

  private final IntUnaryOperator partitionOfAccount;
  private final List<Wait> waits = new ArrayList<>();
  private int errors;
  private String firstError = "";
  private long lastError = Long.MIN_VALUE;

  Waits(IntUnaryOperator partitionOfAccount) {
    this.partitionOfAccount = partitionOfAccount;
  }

  @Override
  public void ended(Request request, long due, Answer last) {
    add(request, due, System.nanoTime(), last.isDecided());
  }

  synchronized void add(Request request, long due, long ended, boolean isDecided) {
    waits.add(new Wait(request, due, ended, isDecided));
  }

  @Override
  public synchronized void attemptFailed(Answer answer) {
    lastError = System.nanoTime();
    if (errors++ == 0) {
      firstError = answer.status() + " " + answer.text().strip();
    }
  }

  /** Returns the time at which an attempt last failed, or the given time if that is later. */
  synchronized long lastErrorSince(long time) {
    return Math.max(time, lastError);
  }

  synchronized OptionalLong firstWriteAfter(long time) {
    return waits.stream()
        .filter(each -> each.isAnsweredWrite() && each.ended > time)
        .mapToLong(Wait::ended)
        .min();
  }

  /** Returns the number of requests a second that were decided in a period. */
  public synchronized double rateBetween(long from, long to) {
    long decided =
        waits.stream().filter(w -> w.isDecided && from <= w.ended && w.ended < to).count();
    return (double) decided * SECOND / (to - from);
  }

  /** Returns the number of additions to tallies whose callers got the answer. */
  public synchronized long answeredCounts() {
    return waits.stream()
        .filter(each -> each.isDecided && each.request.action() == Request.Action.COUNT)
        .count();
  }

  /** Returns the figures. The latencies are those of the decided requests. */
  public synchronized ObjectNode figures() {
    long[] nanos =
        waits.stream().filter(Wait::isDecided).mapToLong(w -> w.ended - w.due).sorted().toArray();
    ObjectNode figures = JsonNodeFactory.instance.objectNode().put("requests", waits.size());
    figures.put(
        "timely", waits.stream().filter(w -> w.isDecided && w.ended - w.due <= SECOND).count());
    if (nanos.length > 0) {
      figures
          .put("p50_ms", millis(nanos[nanos.length / 2]))
          .put("p99_ms", millis(nanos[(int) (nanos.length * 0.99)]))
          .put("slowest_ms", millis(nanos[nanos.length - 1]))
          .put("gap_ms", millis(longestGap()));
    }
    figures.put("errors", errors);
    return errors == 0 ? figures : figures.put("first_error", firstError);
  }

  /** A gap begins when a write is due, and ends when its partition answers it or a later write. */
  private long longestGap() {
    waits.sort(Comparator.comparingLong(Wait::due).reversed());
    Map<Integer, Long> nextAnswers = new HashMap<>();
    long longest = 0;
    for (Wait each : waits) {
      if (each.request.movesMoney()) {
        int partition = partitionOfAccount.applyAsInt(each.request.account());
        if (each.isDecided) {
          nextAnswers.merge(partition, each.ended, Math::min);
        }
        longest = Math.max(longest, nextAnswers.getOrDefault(partition, each.ended) - each.due);
      }
    }
    return longest;
  }

  private static double millis(long nanos) {
    return Math.round(nanos / 1e3) / 1e3;
  }
}
