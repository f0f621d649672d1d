package org.raftactors.cluster;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** The {@link Register}s of one run of a node, which a test can stop within a call. */
final class GatedRegisters {

  /** Calls that can be stopped. */
  enum Gate {
    SPLIT,
    /** Writing the first snapshot of a child, of this parent. */
    SEED,
    SNAPSHOT,
    RESTORE,
    MERGE
  }

  private record Place(PartitionId partition, Gate gate) {}

  private final Set<Place> closed = ConcurrentHashMap.newKeySet();
  private final Set<Place> reached = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

  RaftApplication<String, String, String> application() {
    return RaftApplication.of(
        Register.APPLICATION.codecs(), id -> new Machine(id, new Register(), Gate.SNAPSHOT));
  }

  void close(PartitionId partition, Gate gate) {
    closed.add(new Place(partition, gate));
  }

  /** Tells whether a call waits at each closed gate. */
  boolean areAllReached() {
    return reached.containsAll(closed);
  }

  void open() {
    opened.complete(true);
  }

  /** Ends the waiting calls unfinished. */
  void crash() {
    opened.cancel(false);
  }

  private final class Machine implements StateMachine<String, String, String> {
    private final PartitionId partition;
    private final Register register;
    private final Gate writing;

    Machine(PartitionId partition, Register register, Gate writing) {
      this.partition = partition;
      this.register = register;
      this.writing = writing;
    }

    private void pass(Gate gate) {
      Place place = new Place(partition, gate);
      if (closed.contains(place)) {
        reached.add(place);
        opened.join();
      }
    }

    @Override
    public String apply(ApplyContext context, String command) {
      return register.apply(context, command);
    }

    @Override
    public String query(String query) {
      return register.query(query);
    }

    @Override
    public SnapshotView snapshot() {
      SnapshotView view = register.snapshot();
      return out -> {
        view.writeTo(out);
        pass(writing);
      };
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      pass(Gate.RESTORE);
      register.restore(in);
    }

    @Override
    public boolean isDivisible() {
      return true;
    }

    @Override
    public Machine split(KeyRange moving) {
      pass(Gate.SPLIT);
      return new Machine(partition, register.split(moving), Gate.SEED);
    }

    @Override
    public void merge(StateMachine<String, String, String> other) {
      pass(Gate.MERGE);
      register.merge(((Machine) other).register);
    }
  }
}
