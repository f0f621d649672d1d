package org.raftactors.cluster.nodesim.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The events of a run as lines for people, and a digest for comparing runs. The digest covers the
 * time and the bytes of every message as well, so two runs with equal digests took the same course.
 */
public final class Trace {

  private static final int MAX_LINES = 500_000;

  private record Line(long nanos, String who, String what) {
    private String text() {
      return String.format(Locale.ROOT, "%11.6f %-9s %s", nanos / 1e9, who, what);
    }
  }

  private final LongSupplier now;
  private final List<Line> lines = new ArrayList<>();
  private final boolean detailed = Boolean.getBoolean("nodes.messages");
  private long digest;
  private boolean closed;

  Trace(LongSupplier now) {
    this.now = now;
  }

  /** Records an event. Its text must not depend on real time or on the identity of objects. */
  public void add(String who, String what) {
    mix(what.hashCode());
    remark(who, what);
  }

  /** Records a line that is not part of the digest, such as a line of the product's log. */
  public void remark(String who, String what) {
    if (!closed && lines.size() < MAX_LINES) {
      lines.add(new Line(now.getAsLong(), who, what));
    }
  }

  /** Adds a value and the current time to the digest, without a line. */
  public void mix(long value) {
    if (!closed) {
      digest = (digest * 0x9e3779b97f4a7c15L + value) * 31 + now.getAsLong();
    }
  }

  /** Tells whether {@code -Dnodes.messages=true} asks for a line for each message and request. */
  public boolean isDetailed() {
    return detailed;
  }

  public long digest() {
    return digest;
  }

  public List<String> lines() {
    return lines.stream().map(Line::text).toList();
  }

  void close() {
    closed = true;
  }
}
