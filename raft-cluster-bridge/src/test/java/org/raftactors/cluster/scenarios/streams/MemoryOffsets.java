package org.raftactors.cluster.scenarios.streams;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.raftactors.cluster.OffsetStore;

/** A store for one offset. Its transaction is a list of lines, which a commit adds to its data. */
final class MemoryOffsets implements OffsetStore<List<String>> {

  enum Fault {
    LOAD,
    BEFORE_COMMIT,
    AFTER_COMMIT
  }

  /** The faults that are still to happen, in this order. */
  final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

  final AtomicInteger conflicts = new AtomicInteger();
  volatile boolean down;
  private List<String> data = List.of();
  private String offset = "";

  @Override
  public synchronized String load(String projection) {
    suffer(Fault.LOAD);
    return offset;
  }

  @Override
  public synchronized boolean commit(
      String projection, String expected, String next, Work<List<String>> work) throws Exception {
    if (!offset.equals(expected)) {
      conflicts.incrementAndGet();
      return false;
    }
    List<String> changed = new ArrayList<>(data);
    work.run(changed);
    suffer(Fault.BEFORE_COMMIT);
    data = changed;
    offset = next;
    suffer(Fault.AFTER_COMMIT);
    return true;
  }

  private void suffer(Fault fault) {
    if (down) {
      throw new IllegalStateException("the store is down");
    }
    if (faults.peek() == fault) {
      throw new IllegalStateException("the store fails at " + faults.remove());
    }
  }

  synchronized List<String> data() {
    return data;
  }

  synchronized String offset() {
    return offset;
  }

  synchronized void overwrite(String other) {
    offset = other;
  }
}
