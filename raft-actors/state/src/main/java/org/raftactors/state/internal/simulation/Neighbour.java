package org.raftactors.state.internal.simulation;

import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.rows.DiskMachineFactory;
import org.raftactors.state.internal.rows.Leases;

/**
 * Stands for the other replicas on a store, during one process. It sleeps most of the time, and is
 * slow to close when the store restarts it. Each of its commands writes its own index into a row,
 * so the row must always match the applied index, whatever has happened to the store.
 */
final class Neighbour {

  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaSpec SPEC =
      new ReplicaSpec("simulation", new PartitionId(1_000_000), SELF, List.of(SELF));

  private final DiskMachineFactory<Long, String, Long> factory;
  private final RandomGenerator random;
  private @Nullable StateMachine<Long, String, Long> machine;
  private Start start = new Start();
  private long applied;
  private boolean awake;

  Neighbour(Leases leases, RandomGenerator random) {
    this.factory = new DiskMachineFactory<>(leases, new LastIndex());
    this.random = random;
  }

  void wake() {
    awake = true;
  }

  void tick() {
    try {
      if (start.mustRestart) {
        if (random.nextInt(3) == 0) {
          close();
        }
      } else if (machine == null) {
        machine = factory.create(start);
        applied = machine.durableIndex();
        work(machine);
      } else if (awake || random.nextInt(8) == 0) {
        work(machine);
      }
    } catch (StorageFailure e) {
      close();
    }
  }

  private void work(StateMachine<Long, String, Long> open) {
    awake = false;
    long stored = open.query("");
    if (stored != applied) {
      throw new AssertionError(
          "another replica of the store has applied index %d, but has the rows of index %d"
              .formatted(applied, stored));
    }
    applied++;
    var unused = open.apply(new Entry(applied), applied);
    open.endBatch(applied);
  }

  void close() {
    StateMachine<Long, String, Long> closing = machine;
    machine = null;
    start = new Start();
    try {
      if (closing != null) {
        closing.close();
      }
    } catch (StorageFailure e) {
      // The store has learned of it, and the instance is closed all the same.
    } catch (Exception e) {
      throw new AssertionError("another replica of the store cannot close", e);
    }
  }

  private static final class Start implements ReplicaContext {
    private boolean mustRestart;

    @Override
    public ReplicaSpec spec() {
      return SPEC;
    }

    @Override
    public KeySpace keySpace() {
      return new KeySpace(1);
    }

    @Override
    public void restart(Throwable cause) {
      mustRestart = true;
    }
  }

  private static final class LastIndex implements DiskMachine<Long, String, Long> {
    @Override
    public Long apply(ApplyContext context, Long index, DiskState state) {
      state.of("").put("index", PlainCodecs.TEXT, index.toString());
      return index;
    }

    @Override
    public Long query(String key, DiskState state) {
      return state.of(key).get("index", PlainCodecs.TEXT).map(Long::valueOf).orElse(0L);
    }
  }

  private record Entry(long index) implements ApplyContext {
    @Override
    public long term() {
      return 1;
    }

    @Override
    public Instant timestamp() {
      return Instant.EPOCH;
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(index);
    }
  }
}
