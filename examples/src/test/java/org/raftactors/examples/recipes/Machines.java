package org.raftactors.examples.recipes;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.support.util.KeySpace;

/** Drives state machines without a cluster. */
final class Machines {
  static final KeyRange ALL = new KeyRange(new KeySpace(1), 0, -1);

  private Machines() {}

  private record Context(long index, long term, Instant timestamp, KeyRange range)
      implements ApplyContext {
    @Override
    public boolean owns(String key) {
      return range.contains(key);
    }

    @Override
    public RandomGenerator random() {
      return new Random(index);
    }
  }

  private record Reader(long index, long term, InputStream state) implements SnapshotReader {}

  static ApplyContext at(long millis) {
    return at(millis, ALL);
  }

  static ApplyContext at(long millis, KeyRange range) {
    return new Context(1, 1, Instant.ofEpochMilli(millis), range);
  }

  /** Copies a state through a snapshot, and returns the machine that has restored it. */
  static <M extends StateMachine<?, ?, ?>> M copy(M from, M fresh) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (SnapshotView view = from.snapshot()) {
      view.writeTo(bytes);
      fresh.restore(new Reader(1, 1, new ByteArrayInputStream(bytes.toByteArray())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return fresh;
  }
}
