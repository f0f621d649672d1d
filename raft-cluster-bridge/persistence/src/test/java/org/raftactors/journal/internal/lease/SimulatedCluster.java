package org.raftactors.journal.internal.lease;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.SnapshotReader;

/**
 * The real state machine without Raft. Commands and answers pass through their codecs. One replica
 * is often rebuilt from its snapshot, and must answer like a replica that never is.
 */
final class SimulatedCluster {

  private static final long FIRST_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  private record Context(long index, long term, Instant timestamp) implements ApplyContext {
    @Override
    public RandomGenerator random() {
      return new SplittableRandom(index);
    }
  }

  private record Snapshot(long index, long term, InputStream state) implements SnapshotReader {}

  private LeaseMachine steady = new LeaseMachine();
  private LeaseMachine rebuilt = new LeaseMachine();
  private long logMillis;
  private long index;

  /** Applies a command when the leader's wall clock shows so many milliseconds since the start. */
  LeaseAnswer apply(LeaseCommand command, long millis) {
    logMillis = Math.max(logMillis, FIRST_MILLIS + millis);
    Context context = new Context(++index, 1, Instant.ofEpochMilli(logMillis));
    LeaseAnswer answer = steady.apply(context, command);
    LeaseAnswer other = rebuilt.apply(context, copy(LeaseCommand.CODEC, command));
    if (!answer.equals(copy(LeaseAnswer.CODEC, other))) {
      throw new AssertionError("replicas differ: " + answer + " and " + other);
    }
    return answer;
  }

  /** Replaces one replica by a copy from its snapshot, and gives that snapshot. */
  byte[] rebuildFromSnapshot() {
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      rebuilt.snapshot().writeTo(bytes);
      rebuilt = new LeaseMachine();
      rebuilt.restore(new Snapshot(index, 1, new ByteArrayInputStream(bytes.toByteArray())));
      return bytes.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Restores a backup from before the first grant. */
  void restoreBackup() {
    steady = new LeaseMachine();
    rebuilt = new LeaseMachine();
  }

  private static <T> T copy(Codec<T> codec, T value) {
    byte[] bytes = codec.encode(value);
    return codec.decode(bytes, 0, bytes.length);
  }
}
