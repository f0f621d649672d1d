package org.raftactors.state.internal.rows;

import static org.raftactors.PlainCodecs.TEXT;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.applying.BatchContext;
import org.raftactors.internal.actor.machine.applying.WriteBehind;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.internal.rows.TestNode.Step;

/** Calls a state machine as its replica would. */
final class TestReplica {

  final StateMachine<Step, Step, Object> machine;
  final List<Long> hashes = new ArrayList<>();
  Predicate<String> owned = key -> true;
  long index;

  /** Stands for the threads of other replicas, which go on within an entry. */
  Runnable beforeEachCommand = () -> {};

  /** The bytes that an open batch may keep on the heap. */
  long room = Long.MAX_VALUE;

  /** The bytes of ended batches that may wait on the heap. */
  long roomToWait;

  long waitingBytes;
  private Runnable writeWaiting = () -> {};

  long mostHeld;
  long millis;
  Optional<String> sender = Optional.empty();
  boolean bounded = true;
  OptionalLong evaluatedAfter = OptionalLong.empty();

  TestReplica(StateMachine<Step, Step, Object> machine) {
    this.machine = machine;
    this.index = machine.durableIndex();
  }

  /** Applies one entry, whose commands are an atomic batch. The replica's batch stays open. */
  Object entry(List<Step> commands) {
    index++;
    Object result = "";
    for (int place = 0; place < commands.size(); place++) {
      beforeEachCommand.run();
      result = machine.apply(new Context(place, commands.size()), commands.get(place));
    }
    return result;
  }

  /** Returns the context of an entry without commands. */
  BatchContext nextEntry() {
    index++;
    return new Context(0, 1);
  }

  /** Returns the context of a command of the present entry. */
  BatchContext command(int place, int commands) {
    return new Context(place, commands);
  }

  Object call(Step command) {
    return entry(List.of(command));
  }

  TestReplica apply(Consumer<DiskState> command) {
    call(step(command));
    return this;
  }

  static Step step(Consumer<DiskState> command) {
    return state -> {
      command.accept(state);
      return "done";
    };
  }

  TestReplica put(String key, String name, String value) {
    return apply(state -> state.of(key).put(name, TEXT, value));
  }

  /** Writes one row for each of the keys k0, k1 and so on. */
  TestReplica fill(int keys) {
    for (int i = 0; i < keys; i++) {
      put("k" + i, "n", "v" + i);
    }
    return end();
  }

  TestReplica end() {
    machine.endBatch(index, new byte[] {(byte) index});
    return this;
  }

  /** Does what the timer of the replica does. */
  TestReplica timeOut() {
    writeWaiting.run();
    return this;
  }

  /** Gives all values by key and name. */
  Map<String, String> content() {
    Map<String, String> content = new TreeMap<>();
    machine.query(
        state -> {
          for (String key : state.keys(Integer.MAX_VALUE)) {
            for (Row row : state.of(key).scan(RowRange.all(), Integer.MAX_VALUE)) {
              content.put(key + "/" + row.name(), row.value(TEXT));
            }
          }
          return content;
        });
    return content;
  }

  Object clock() {
    return machine.query(DiskState::clock);
  }

  byte[] snapshot() {
    try (SnapshotView view = machine.snapshot()) {
      return bytesOf(view);
    }
  }

  static byte[] bytesOf(SnapshotView view) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      view.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  TestReplica restore(long at, byte[] snapshot) throws IOException {
    return restore(at, new ByteArrayInputStream(snapshot));
  }

  TestReplica restore(long at, InputStream snapshot) throws IOException {
    machine.restore(new Stored(at, 1, snapshot));
    index = at;
    return this;
  }

  void close() {
    try {
      machine.close();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private record Stored(long index, long term, InputStream state) implements SnapshotReader {}

  private final class Behind implements WriteBehind {
    @Override
    public boolean mayWait(long bytes, Runnable write) {
      if (bytes <= roomToWait) {
        waitingBytes = bytes;
        writeWaiting = write;
      }
      return bytes <= roomToWait;
    }

    @Override
    public void written() {
      waitingBytes = 0;
    }
  }

  private final class Context implements BatchContext {
    private final int place;
    private final int commands;

    Context(int place, int commands) {
      this.place = place;
      this.commands = commands;
    }

    @Override
    public long index() {
      return index;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public boolean owns(String key) {
      return owned.test(key);
    }

    @Override
    public Optional<String> sender() {
      return sender;
    }

    @Override
    public Instant timestamp() {
      return Instant.ofEpochMilli(millis);
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(index);
    }

    @Override
    public int commandsInEntry() {
      return commands;
    }

    @Override
    public int placeInEntry() {
      return place;
    }

    @Override
    public boolean holds(long bytes) {
      mostHeld = Math.max(mostHeld, bytes);
      return bytes <= room;
    }

    @Override
    public WriteBehind writeBehind() {
      return new Behind();
    }

    @Override
    public OptionalLong evaluatedAfter() {
      return evaluatedAfter;
    }

    @Override
    public boolean boundsMessages() {
      return bounded;
    }

    @Override
    public void wrote(long hash) {
      hashes.add(hash);
    }
  }
}
