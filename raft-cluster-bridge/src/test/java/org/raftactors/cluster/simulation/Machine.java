package org.raftactors.cluster.simulation;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotReader;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.SystemAnswer;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.cluster.system.SystemMachine;
import org.raftactors.cluster.system.SystemQuery;
import org.raftactors.core.log.EntryKind;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.Payload;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Fence;
import org.raftactors.core.reshape.Attachment;
import org.raftactors.reshape.Birth;

/**
 * State of one replica: a hash of all that it has applied, its keys, and in the system partition
 * the real {@link SystemMachine}. Only its snapshots are durable.
 */
final class Machine {

  /** State as of one entry; the map is empty outside of the system partition. */
  record Snapshot(SnapshotBase base, long timestamp, long hash, Keys keys, Payload map)
      implements SnapshotReader {
    Fence fence() {
      return base.configuration().fence();
    }

    @Override
    public long index() {
      return base.position().index();
    }

    @Override
    public long term() {
      return base.position().term();
    }

    @Override
    public InputStream state() {
      return new ByteArrayInputStream(map.bytes());
    }
  }

  private record Context(long index, long term, Instant timestamp) implements ApplyContext {
    @Override
    public RandomGenerator random() {
      return new SplittableRandom(index);
    }
  }

  private final PartitionId partition;
  private final KeyChecks keyChecks;
  private final LogChecks checks;
  private final @Nullable SystemMachine system;
  private SnapshotBase applied;
  private long timestamp;
  private long hash;
  private Keys keys = Keys.EMPTY;

  Machine(
      PartitionId partition,
      Configuration first,
      MapChecks checks,
      @Nullable SystemMachine system) {
    this.applied = SnapshotBase.initial(first);
    this.partition = partition;
    this.keyChecks = checks.keys;
    this.checks = checks.log(partition);
    this.system = system;
  }

  /** The map that nodes go by until the system partition has applied that command. */
  static ClusterMap initialMap(SystemCommand.Found found) {
    List<ClusterMap> maps = new ArrayList<>();
    SystemMachine machine = new SystemMachine(maps::add);
    machine.apply(new Context(1, 1, Instant.EPOCH), found);
    machine.endBatch(1);
    return maps.get(0).withVersion(0);
  }

  LogPosition position() {
    return applied.position();
  }

  long timestamp() {
    return timestamp;
  }

  Fence fence() {
    return applied.configuration().fence();
  }

  Keys keys() {
    return keys;
  }

  /** Gives keys away, just before the entry of their split is applied. Returns the child's seed. */
  Snapshot split(LogEntry entry, Attachment.Split split) {
    Keys moved = keys.within(split.moved());
    keys = keys.within(split.kept());
    return new Snapshot(
        Birth.base(entry.configuration()),
        entry.timestampMillis(),
        0,
        moved,
        Payload.of(new byte[0]));
  }

  /** Takes keys over, just before the entry of their merge is applied. */
  void absorb(Snapshot source) {
    keys = keys.plus(source.keys());
  }

  void apply(LogEntry entry) {
    Fence before = fence();
    Payload payload = entry.payload();
    boolean changesMembers = entry.kind() == EntryKind.CONFIGURATION;
    applied =
        new SnapshotBase(
            entry.position(), changesMembers ? entry.configuration() : applied.configuration());
    timestamp = entry.timestampMillis();
    long key =
        system == null && entry.kind() == EntryKind.COMMAND ? Clients.key(payload) : Keys.NONE;
    keys = key == Keys.NONE ? keys : keys.incremented(key);
    hash = (hash + entry.term()) * 0x9E3779B97F4A7C15L + payload.crc32c() + keys.hashCode();
    boolean isFirst = checks.applied(entry.index(), hash);
    if (isFirst && key != Keys.NONE) {
      keyChecks.written(partition, key, keys.count(key));
    } else if (isFirst && !fence().equals(before)) {
      keyChecks.fenced(partition, fence(), Attachment.of(entry));
    }
    if (system != null && entry.kind() == EntryKind.COMMAND) {
      system.apply(
          new Context(entry.index(), entry.term(), Instant.ofEpochMilli(timestamp)),
          SystemMachine.CODECS
              .command()
              .decode(payload.bytes(), payload.offset(), payload.length()));
      system.endBatch(entry.index());
    }
  }

  /** Tells whether this is the system partition, with exactly that version of the map. */
  boolean hasMap(long version) {
    return system != null && system.query(new SystemQuery(version)) instanceof SystemAnswer.Done;
  }

  Snapshot snapshot() {
    ByteArrayOutputStream map = new ByteArrayOutputStream();
    if (system != null) {
      try {
        system.snapshot().writeTo(map);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return new Snapshot(applied, timestamp, hash, keys, Payload.of(map.toByteArray()));
  }

  void restore(Snapshot snapshot) {
    applied = snapshot.base();
    timestamp = snapshot.timestamp();
    hash = snapshot.hash();
    keys = snapshot.keys();
    if (system != null) {
      try {
        system.restore(snapshot);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
