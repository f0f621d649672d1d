package org.raftactors.cluster.simulation;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.placement.MoveStep;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.cluster.system.SystemMachine;
import org.raftactors.core.ApplyBatch;
import org.raftactors.core.CoreSettings;
import org.raftactors.core.CoreStatus;
import org.raftactors.core.Effect;
import org.raftactors.core.MachineCondition;
import org.raftactors.core.Proposal;
import org.raftactors.core.RaftCore;
import org.raftactors.core.Role;
import org.raftactors.core.SavedSnapshot;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.Payload;
import org.raftactors.core.log.RaftLog;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Fence;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.core.reshape.Attachment;
import org.raftactors.core.reshape.FenceChange;
import org.raftactors.core.write.DurableState;
import org.raftactors.core.write.PendingWrite;
import org.raftactors.reshape.MergeSource;

/**
 * One run of a replica: drives a real core as the partition's actor does. A write is durable some
 * time after it began; the one in flight at a stop may or may not be. Other replicas are found by
 * the node's own map, or by their messages.
 */
final class Shell {

  private static final long MILLI = 1_000_000;
  private static final long NEVER = Long.MAX_VALUE;
  private static final int PLENTY = 1 << 20;

  /** Appends and tails are small, so that catching up takes several steps and reads the journal. */
  private static final CoreSettings SETTINGS =
      new CoreSettings(
          1_000 * MILLI,
          2_000 * MILLI,
          250 * MILLI,
          600_000 * MILLI,
          1_024,
          4_096,
          8,
          PLENTY,
          PLENTY,
          PLENTY,
          PLENTY,
          PLENTY,
          2_048,
          100,
          2);

  final PartitionId partition;
  final ReplicaId id;
  final NodeProcess node;
  final Machine machine;
  final OwnSnapshots snapshots;
  private final Cluster cluster;
  private final Timeline time;
  private final Journal journal;
  private final RaftLog log;
  private final RaftCore core;
  private final LogChecks checks;
  private final Map<ReplicaId, Host> located = new HashMap<>();
  private final Map<ReplicaId, Host> heard = new HashMap<>();
  private final Queue<Effect> effects = new ArrayDeque<>();
  private @Nullable PendingWrite inFlight;
  private long timerAt = NEVER;
  private boolean writeQueued;
  private boolean lacksSource;
  private boolean stopped;

  Shell(NodeProcess node, PartitionId partition, ReplicaId id, Journal journal) {
    this.node = node;
    this.cluster = node.cluster;
    this.time = cluster.time;
    this.partition = partition;
    this.id = id;
    this.journal = journal;
    DurableState durable = journal.state();
    checks = cluster.checks.log(partition);
    log = RaftLog.cold(durable.base(), durable.terms(), durable.configurations());
    core = new RaftCore(SETTINGS, id, durable, log, time.random.split(), time.nanos());
    SystemMachine system =
        partition.equals(ClusterMap.SYSTEM) ? new SystemMachine(node::applied) : null;
    machine = new Machine(partition, durable.base().configuration(), cluster.checks, system);
    snapshots = new OwnSnapshots(this, journal);
    Optional<Machine.Snapshot> newest = journal.newestSnapshot();
    step(
        () -> {
          core.tick(time.nanos(), time.now());
          newest.ifPresent(machine::restore);
          core.machineStarted(machine.position(), machine.timestamp(), time.nanos());
          newest.ifPresent(snapshots::saved);
          snapshots.advance();
        });
  }

  boolean leads() {
    return core.role() == Role.LEADER;
  }

  long appliedIndex() {
    return machine.position().index();
  }

  void stop() {
    stopped = true;
    if (inFlight != null && time.percent(50)) {
      journal.append(inFlight.event());
    }
  }

  void propose(byte[] command, long generation) {
    Payload payload = Payload.of(command);
    step(
        () ->
            core.propose(
                new Proposal(payload, payload, EntryKind.COMMAND, generation), time.nanos()));
  }

  void propose(SystemCommand command) {
    propose(SystemMachine.CODECS.command().encode(command), Fence.UNFENCED);
  }

  /** Goes on if a linearizable read shows that a map is the present one. */
  void confirm(ClusterMap map, Runnable confirmed) {
    Runnable query =
        () -> {
          if (machine.hasMap(map.version())) {
            node.later(1, confirmed);
          }
        };
    read(query);
  }

  /** Runs a query once this replica has applied all that is committed now. */
  void read(Runnable query) {
    step(() -> core.read(query, time.nanos()));
  }

  void change(MoveStep.Change change) {
    Configuration wanted = new Configuration(change.voters(), change.learners());
    step(() -> core.changeMembers(change.expectedIndex(), wanted, time.nanos()));
  }

  void reshape(FenceChange change) {
    step(() -> core.reshape(change, time.nanos()));
  }

  /** Applies again after a source was staged, unless a snapshot has come first. */
  void resume() {
    if (lacksSource && core.machineCondition(time.nanos()) == MachineCondition.MISSING) {
      lacksSource = false;
      step(() -> core.machineResumes(time.nanos()));
    }
  }

  PartitionStatus describe() {
    CoreStatus status = core.status();
    Configuration members = status.configuration();
    return new PartitionStatus(
        partition,
        id,
        PartitionStatus.State.RUNNING,
        "",
        status.role(),
        status.hardState().term(),
        Optional.ofNullable(status.leader()),
        status.leaderPublished(),
        status.commitIndex(),
        status.appliedIndex(),
        status.durableIndex(),
        status.last().index(),
        PartitionStatus.Snapshots.UNKNOWN,
        members.voters(),
        members.learners(),
        status.caughtUp(),
        List.of(),
        status.configurationIndex(),
        Optional.of(members.outgoing()).filter(outgoing -> !outgoing.isEmpty()),
        false,
        members.lastReplica(),
        false,
        members.fence().generation(),
        members.fence().sealed(),
        Optional.of(true),
        snapshots.generation(),
        false);
  }

  void compact(Machine.Snapshot snapshot) {
    long keptFrom =
        cluster.hasLoneVoters ? 1 : Math.max(1, snapshot.index() + 1 - time.random.nextInt(5));
    core.snapshotSaved(
        new SavedSnapshot(snapshot.base(), snapshot.index(), keptFrom, keptFrom, 0), time.nanos());
  }

  void later(long delay, Runnable input) {
    node.later(delay, () -> step(input));
  }

  private void step(Runnable input) {
    if (stopped) {
      return;
    }
    input.run();
    checks.stepped(id, core, log);
    core.takeEffects(effects::add);
    while (!effects.isEmpty()) {
      execute(effects.remove());
      core.takeEffects(effects::add);
    }
    if (!writeQueued && (core.wantsDrain() || core.wantsWrite())) {
      writeQueued = true;
      later(1, this::write);
    }
    long deadline = core.nextDeadline();
    if (deadline < timerAt) {
      timerAt = deadline;
      later(Math.max(0, deadline / MILLI - time.now()) + 1, () -> tick(deadline));
    }
  }

  private void tick(long deadline) {
    if (deadline == timerAt) {
      timerAt = NEVER;
      core.tick(time.nanos(), time.now());
    }
  }

  private void write() {
    writeQueued = false;
    core.drained(time.nanos(), time.now());
    PendingWrite write = core.nextWrite(time.nanos(), time.now());
    if (write != null) {
      inFlight = write;
      later(
          cluster.diskDelay(),
          () -> {
            inFlight = null;
            journal.append(write.event());
            core.written(write.number(), time.nanos());
          });
    }
  }

  /** Refusals need no answer: whoever asks here asks again. */
  private void execute(Effect effect) {
    if (effect instanceof Effect.Send send) {
      send(send);
    } else if (effect instanceof Effect.Apply apply) {
      apply(apply.batch());
    } else if (effect instanceof Effect.ServeRead read) {
      if (!lacksSource || !cluster.hasLoneVoters) { // else it is queued behind the search
        ((Runnable) read.waiter()).run();
      }
    } else if (effect instanceof Effect.Fetch fetch) {
      later(cluster.diskDelay(), () -> core.fetched(fetch, journal.read(fetch), time.nanos()));
    } else if (effect instanceof Effect.SendSnapshot send) {
      offer(send);
    } else if (effect instanceof Effect.InstallSnapshot install) {
      Machine.Snapshot snapshot =
          Objects.requireNonNull(journal.snapshots.get(install.base().position().index()));
      time.note(partition + " " + id + " installs a snapshot");
      machine.restore(snapshot);
      lacksSource = false;
      core.snapshotInstalled(snapshot.index(), time.nanos());
      snapshots.saved(snapshot);
      snapshots.advance();
    } else if (effect instanceof Effect.FailStop stop) {
      throw new IllegalStateException(stop.reason());
    }
  }

  private void apply(ApplyBatch batch) {
    if (lacksSource) {
      return;
    }
    int count = 0;
    while (count < batch.entries().size() && reshapeFor(batch.entries().get(count))) {
      apply(batch.entries().get(count), batch.waiters()[count]);
      count++;
    }
    if (count > 0) {
      core.applied(appliedIndex(), time.nanos());
      snapshots.advance();
    }
    if (count < batch.entries().size()) {
      time.note(partition + " " + id + " lacks a source");
      lacksSource = true;
      long index = appliedIndex() + 1;
      MergeSource source =
          MergeSource.of(
              (Attachment.Absorb)
                  Objects.requireNonNull(Attachment.of(batch.entries().get(count))));
      if (cluster.hasLoneVoters) {
        later(cluster.fileDelay(), () -> lacks(index, source));
      } else {
        lacks(index, source);
      }
    }
  }

  /**
   * Tells the core the end of the search for a source. Until then the entry is just not applied.
   */
  private void lacks(long index, MergeSource source) {
    if (lacksSource && appliedIndex() + 1 == index) {
      core.machineLacks(index, time.nanos());
      if (node.staging.find(source).isPresent()) {
        node.later(1, this::resume);
      }
    }
  }

  private void apply(LogEntry entry, @Nullable Object waiter) {
    machine.apply(entry);
    if (waiter instanceof Payload proposed) {
      checks.acknowledged(proposed, entry);
      if (!partition.equals(ClusterMap.SYSTEM)) {
        long key = Clients.key(proposed);
        cluster.checks.keys.acknowledge(key, machine.keys().count(key));
      }
    }
  }

  /** Splits or merges if an entry says so. Returns false if its source is not staged here. */
  private boolean reshapeFor(LogEntry entry) {
    Attachment attachment = Attachment.of(entry);
    if (attachment instanceof Attachment.Split split) {
      snapshots.split(new PartitionId(split.child()), machine.split(entry, split));
    } else if (attachment instanceof Attachment.Absorb absorb) {
      Optional<Machine.Snapshot> source = node.staging.find(MergeSource.of(absorb));
      source.ifPresent(machine::absorb);
      return source.isPresent();
    }
    return true;
  }

  private @Nullable Host locate(ReplicaId other) {
    MappedPartition known = node.map().partition(partition);
    MappedReplica replica = known == null ? null : known.replica(other);
    if (replica != null) {
      located.put(other, cluster.host(replica.node()));
    }
    return located.get(other);
  }

  private void send(Effect.Send send) {
    Host mapped = locate(send.to());
    Host to = mapped == null ? heard.get(send.to()) : mapped;
    if (to != null) {
      node.tell(
          to,
          partition,
          send.to(),
          other -> {
            other.heard.put(id, node.host);
            other.step(() -> other.core.receive(id, send.message(), time.nanos()));
          });
    }
  }

  /** Sends the newest saved snapshot. If that is too old, one is taken for the next request. */
  private void offer(Effect.SendSnapshot order) {
    Optional<Machine.Snapshot> useful =
        snapshots.newest().filter(each -> each.index() >= order.atLeastIndex());
    if (useful.isPresent()) {
      new Transfer(order, useful.get()).begin();
    } else {
      snapshots.take();
      later(100, () -> core.snapshotSent(order.to(), order.term(), 0, false, time.nanos()));
    }
  }

  /** A snapshot on its way in one piece. Its answer or a time-out ends it, once. */
  private final class Transfer {
    private final Effect.SendSnapshot order;
    private final Machine.Snapshot snapshot;
    private boolean over;

    Transfer(Effect.SendSnapshot order, Machine.Snapshot snapshot) {
      this.snapshot = snapshot;
      this.order = order;
    }

    void begin() {
      Host to = locate(order.to());
      if (to != null) {
        node.tell(to, partition, order.to(), this::arrive);
      }
      later(2_000, () -> end(false));
    }

    private void arrive(Shell other) {
      other.journal.snapshots.put(snapshot.index(), snapshot);
      other.step(
          () ->
              other.core.snapshotReceived(
                  order.term(), snapshot.base(), snapshot.timestamp(), time.nanos()));
      other.node.tell(node.host, partition, id, sender -> step(() -> end(true)));
    }

    private void end(boolean delivered) {
      if (!over) {
        over = true;
        core.snapshotSent(order.to(), order.term(), snapshot.index(), delivered, time.nanos());
      }
    }
  }
}
