package org.raftactors.cluster.nodesim.state;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Costs;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.UnrecordedRows;

/** Makes the state machines of a process with its real {@link StateStore}, and watches them. */
public record DiskLedgers(
    Machine machine, Supplier<ActorSystem<?>> system, Ledger.Observer observer)
    implements StateMachineFactory<String, String, String> {

  private StateMachineFactory<String, String, String> real(PartitionId partition) {
    return real(partition, null, new OpenBatches(machine), new AtomicBoolean());
  }

  private StateMachineFactory<String, String, String> real(
      PartitionId partition,
      @Nullable ReplicaSpec replica,
      OpenBatches batches,
      AtomicBoolean isBare) {
    boolean changed = system.get().settings().config().hasPath(DiskLedger.CHANGED);
    var ledger = batches.around(new DiskLedger(partition, observer, changed));
    if (machine.settings().containsKey(Application.SETTING)) {
      ledger = new ChangedLedger(ledger, machine.application(), replica);
    }
    if (machine.settings().containsKey(Bank.SETTING)) {
      ledger = new Bank(ledger, (at, booking) -> observer.booked(partition, at, booking));
    }
    boolean hasBuilds = Recording.isIn(machine.settings());
    if (hasBuilds) {
      var build = Build.of(machine).code(partition);
      ledger = Switch.isIn(machine.settings()) ? new Switching(isBare, ledger, build) : build;
    }
    StateStore store = StateStore.get(system.get());
    Opaque code = new Opaque(Optional.of(new Costly(ledger, machine.costs())));
    if (!hasBuilds || Switch.usesFactory(system.get())) {
      return UnrecordedRows.factory(system.get(), code);
    }
    Optional<Calls<String>> handlers = Build.of(machine).handlers();
    return handlers.isPresent() ? store.recording(code, handlers.get()) : store.recording(code);
  }

  /** Keeps the deterministic code for bare commands, which every replica runs. */
  private record Switching(
      AtomicBoolean isBare,
      DiskMachine<String, String, String> bare,
      DiskMachine<String, String, String> recorded)
      implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      return (isBare.get() ? bare : recorded).apply(context, command, state);
    }

    @Override
    public String query(String query, DiskState state) {
      return recorded.query(query, state);
    }
  }

  private record Costly(DiskMachine<String, String, String> real, Costs costs)
      implements DiskMachine<String, String, String> {

    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      costs.runCommand();
      return real.apply(context, command, state);
    }

    @Override
    public String query(String query, DiskState state) {
      costs.runQuery();
      return real.query(query, state);
    }
  }

  /** The store would otherwise follow the observer, and warn of each field of the simulation. */
  private record Opaque(Optional<DiskMachine<String, String, String>> real)
      implements DiskMachine<String, String, String> {

    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      return real.orElseThrow().apply(context, command, state);
    }

    @Override
    public String query(String query, DiskState state) {
      return real.orElseThrow().query(query, state);
    }
  }

  @Override
  public StateMachine<String, String, String> create(PartitionId partition) {
    return real(partition).create(partition);
  }

  @Override
  public StateMachine<String, String, String> create(ReplicaContext replica) {
    PartitionId partition = replica.spec().partition();
    machine.discarded().remove(partition);
    OpenBatches batches = new OpenBatches(machine);
    Redos redos = new Redos(partition, observer);
    if (WithCalls.isIn(machine.settings())) {
      redos.reportOutcomes(id -> machine.observer().storedOutcome(machine, id));
    }
    AtomicBoolean isBare = new AtomicBoolean();
    StateMachine<String, String, String> made =
        real(partition, replica.spec(), batches, isBare)
            .create(Recording.isIn(machine.settings()) ? redos.around(replica) : replica);
    var life = machine.state().crashes().created(replica.spec(), made.durableIndex());
    Watched watched = new Watched(this, partition, made, life, batches, isBare);
    redos.follow(
        made,
        (context, key) -> {
          machine.application().applies(key);
          return watched.beforeCommand(context);
        });
    return watched;
  }

  @Override
  public Optional<StateMachine<String, String, String>> createTemporary(
      ReplicaContext survivor, PartitionId source) {
    AtomicBoolean isBare = new AtomicBoolean();
    return real(source, null, new OpenBatches(machine), isBare)
        .createTemporary(survivor, source)
        .map(
            made ->
                new Watched(
                    this, source, made, new CrashTable.Life(), new OpenBatches(machine), isBare));
  }

  @Override
  public void discard(ReplicaContext replica) {
    real(replica.spec().partition()).discard(replica);
    machine.discarded().add(replica.spec().partition());
    machine.state().crashes().discarded(replica.spec());
  }

  /** Passes every call on, and tells the judges and the faults of it. */
  private static final class Watched implements StateMachine<String, String, String> {
    private final StateDisk disk;
    private final Ledger.Observer observer;
    private final PartitionId partition;
    private final StateMachine<String, String, String> real;
    private final CrashTable.Life life;
    private final OpenBatches batches;
    private final Spills spills;
    private final AtomicBoolean isBare;
    private boolean splits;
    private boolean merges;
    private boolean writes;

    Watched(
        DiskLedgers factory,
        PartitionId partition,
        StateMachine<String, String, String> real,
        CrashTable.Life life,
        OpenBatches batches,
        AtomicBoolean isBare) {
      this.isBare = isBare;
      this.batches = batches;
      this.spills = new Spills(factory.machine);
      this.disk = factory.machine.state();
      this.observer = factory.observer;
      this.partition = partition;
      this.real = real;
      this.life = life;
    }

    @Override
    public String apply(ApplyContext context, String command) {
      isBare.set(true);
      try {
        return real.apply(beforeCommand(context), command);
      } finally {
        isBare.set(false);
      }
    }

    ApplyContext beforeCommand(ApplyContext context) {
      writes = true;
      return spills.before(context);
    }

    @Override
    public String query(String query) {
      return real.query(query);
    }

    @Override
    public void endBatch(long index) {
      endBatch(index, new byte[0]);
    }

    @Override
    public void endBatch(long index, byte[] digest) {
      real.endBatch(index, digest);
      batches.ended();
      life.applied = writes ? index : life.applied;
      life.splitAt = splits ? index : life.splitAt;
      life.mergedAt = merges ? index : life.mergedAt;
      if (splits || merges) {
        disk.reshaped();
      }
      splits = false;
      merges = false;
      writes = false;
    }

    @Override
    public SnapshotView snapshot() {
      return real.snapshot();
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      disk.restoring();
      life.restoring = true;
      real.restore(in);
      life.restoring = false;
      DiskLedger.valuesOf(real).forEach((key, value) -> observer.restored(partition, key, value));
    }

    @Override
    public StateMachine<String, String, String> split(KeyRange moving) {
      splits = true;
      return real.split(moving);
    }

    @Override
    public void merge(StateMachine<String, String, String> other, KeyRange range) {
      merges = true;
      real.merge(((Watched) other).real, range);
    }

    @Override
    public void onKeyRange(KeyRange range) {
      real.onKeyRange(range);
    }

    @Override
    public long durableIndex() {
      return real.durableIndex();
    }

    @Override
    public byte[] durableDigest() {
      return real.durableDigest();
    }

    @Override
    public long storedBytes() {
      return real.storedBytes();
    }

    @Override
    public boolean isRebuildable() {
      return real.isRebuildable();
    }

    @Override
    public boolean supportsAtomicBatches() {
      return real.supportsAtomicBatches();
    }

    @Override
    public boolean isDivisible() {
      return real.isDivisible();
    }

    @Override
    public void close() throws Exception {
      real.close();
    }
  }
}
