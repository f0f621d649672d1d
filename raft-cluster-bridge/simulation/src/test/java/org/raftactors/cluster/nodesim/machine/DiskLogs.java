package org.raftactors.cluster.nodesim.machine;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.store.Change;
import org.raftactors.cluster.nodesim.store.Stored;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.codec.StoredFormats;

/**
 * The members of each partition, according to the logs that have become durable on the simulated
 * disks. The judges use these members instead of those that the nodes report.
 */
public final class DiskLogs {

  /** The log of one replica. */
  public static final class Log {
    private final Machine machine;
    private final String persistenceId;
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();
    private long baseIndex;
    private long commitHint;
    private long lastIndex;
    private boolean deleted;
    private boolean lost;

    private Log(Machine machine, String persistenceId) {
      this.machine = machine;
      this.persistenceId = persistenceId;
    }

    public Machine machine() {
      return machine;
    }

    public String persistenceId() {
      return persistenceId;
    }

    public long lastIndex() {
      return lastIndex;
    }

    /** Tells whether the replica has ended, and its entries have been deleted. */
    public boolean isDeleted() {
      return deleted;
    }

    @Override
    public String toString() {
      return persistenceId + " on " + machine;
    }
  }

  /** The logs of one partition. */
  public static final class Partition {
    private final PartitionId id;
    private final NavigableMap<Long, Log> logs = new TreeMap<>();
    private final NavigableMap<Long, Integer> votersByGeneration = new TreeMap<>();
    private final Map<Configuration, Long> firstWritten = new LinkedHashMap<>();
    private @Nullable Configuration committed;
    private long commitIndex = -1;
    private int firstVoters;

    private Partition(PartitionId id) {
      this.id = id;
    }

    public PartitionId id() {
      return id;
    }

    /** Returns the logs by the ids of their replicas, including the deleted logs. */
    public Map<Long, Log> logs() {
      return logs;
    }

    /** Returns the last configuration known to be committed, and all that may have followed it. */
    public List<Configuration> configurations() {
      return Stream.concat(
              Stream.ofNullable(committed),
              logs.values().stream()
                  .flatMap(log -> log.configurations.tailMap(commitIndex, false).values().stream()))
          .filter(each -> !each.voters().isEmpty())
          .distinct()
          .toList();
    }

    /** Returns the machines of some replicas, without those whose log is missing or lost. */
    public List<Machine> machinesOf(List<ReplicaId> replicas) {
      return replicas.stream()
          .map(replica -> logs.get(replica.value()))
          .filter(log -> log != null && !log.deleted && !log.lost)
          .map(Log::machine)
          .toList();
    }

    /** Tells whether the voters can never be a majority again if some machines are gone, too. */
    public boolean lacksMajorityWithout(Predicate<Machine> gone) {
      return configurations().stream()
          .flatMap(each -> Stream.of(each.voters(), each.outgoing()))
          .filter(voters -> !voters.isEmpty())
          .anyMatch(
              voters ->
                  2
                          * voters.stream()
                              .map(voter -> logs.get(voter.value()))
                              .filter(log -> log != null && (log.lost || gone.test(log.machine)))
                              .count()
                      >= voters.size());
    }

    /** Returns all configurations that have ever reached a disk, in that order. */
    public Set<Configuration> written() {
      return firstWritten.keySet();
    }

    /** Returns the time at which a configuration was first written to any disk. */
    public long firstWrittenAt(Configuration configuration) {
      return firstWritten.getOrDefault(configuration, Long.MAX_VALUE);
    }

    /** Returns the number of voters with which the partition began. */
    public int firstVoters() {
      return firstVoters;
    }

    /** Returns the most voters in any log, committed or not, for each range generation. */
    public NavigableMap<Long, Integer> votersByGeneration() {
      return votersByGeneration;
    }

    /** Returns the index of the snapshot at which the log on a machine begins, or else 0. */
    public long baseIndexOn(Machine machine) {
      return logs.values().stream()
          .filter(log -> log.machine == machine && !log.lost && !log.deleted)
          .mapToLong(log -> log.baseIndex)
          .max()
          .orElse(0);
    }

    /** Returns the highest index that a log on a machine knows to be committed. */
    public long commitIndexOn(Machine machine) {
      return logs.values().stream()
          .filter(log -> log.machine == machine && !log.lost)
          .mapToLong(log -> log.commitHint)
          .max()
          .orElse(-1);
    }
  }

  /** The persistence id of a replica names its cluster, its partition and the replica itself. */
  private static final Pattern REPLICA = Pattern.compile("([^|]+)\\|(\\d+)\\|(\\d+)");

  private final Map<String, Map<PartitionId, Partition>> clusters = new TreeMap<>();
  private final List<Log> all = new ArrayList<>();
  private long newestMillis;

  /** Follows the writes of a machine from now on. */
  public void follow(Machine machine) {
    machine.device().onDurable(batch -> batch.changes().forEach(each -> note(machine, each)));
    machine.onLostDisk(() -> lose(machine));
  }

  private void lose(Machine machine) {
    for (Log log : all) {
      if (log.machine == machine) {
        log.lost = true;
        log.configurations.clear();
      }
    }
  }

  /** Returns the latest time that an entry of any log has had. */
  public Instant newestTimestamp() {
    return Instant.ofEpochMilli(newestMillis);
  }

  /** Returns the highest last index among a machine's logs of a partition, in any cluster. */
  public long longestLogOn(Machine machine, PartitionId partition) {
    return clusters.values().stream()
        .flatMap(each -> Stream.ofNullable(each.get(partition)))
        .flatMap(each -> each.logs.values().stream())
        .filter(log -> log.machine == machine && !log.deleted)
        .mapToLong(Log::lastIndex)
        .max()
        .orElse(0);
  }

  /** Tells whether a replica has ever written to the disk of a machine. */
  public boolean hasHadLogs(Machine machine) {
    return all.stream().anyMatch(log -> log.machine == machine);
  }

  /** Returns the logs of a partition, of which there may be none. */
  public Partition of(String cluster, PartitionId partition) {
    return clusters
        .computeIfAbsent(cluster, any -> new TreeMap<>())
        .computeIfAbsent(partition, Partition::new);
  }

  /** Returns all partitions that a cluster has ever had, including the system partition. */
  public List<Partition> of(String cluster) {
    return List.copyOf(clusters.getOrDefault(cluster, Map.of()).values());
  }

  /** Tells whether a log on a machine ends with a joint configuration. */
  public boolean isJointOn(Machine machine) {
    for (Log log : all) {
      if (log.machine == machine
          && !log.configurations.isEmpty()
          && log.configurations.lastEntry().getValue().isJoint()) {
        return true;
      }
    }
    return false;
  }

  private void note(Machine machine, Change change) {
    Matcher id = REPLICA.matcher(change.persistenceId());
    if (!id.matches()) {
      return;
    }
    Partition partition = of(id.group(1), new PartitionId(Long.parseLong(id.group(2))));
    long replica = Long.parseLong(id.group(3));
    if (change instanceof Change.Appended appended) {
      Log log = partition.logs.get(replica);
      if (log == null || log.machine != machine || log.lost) {
        log = new Log(machine, change.persistenceId());
        partition.logs.put(replica, log);
        all.add(log);
      }
      for (Stored event : appended.events()) {
        if (event.payload() != null) {
          note(partition, log, StoredFormats.event(event.payload().bytes()));
        }
      }
    } else if (change instanceof Change.Forgotten && partition.logs.containsKey(replica)) {
      note(partition, partition.logs.get(replica), Written.END);
    }
  }

  private void note(Partition partition, Log log, Written event) {
    log.deleted = event.ended();
    if (event.ended()) {
      log.configurations.clear();
      return;
    }
    long base = event.base().position().index();
    log.configurations.headMap(base).clear();
    log.configurations.tailMap(event.previous().index(), false).clear();
    log.configurations.put(base, event.base().configuration());
    for (LogEntry entry : event.entries()) {
      newestMillis = Math.max(newestMillis, entry.timestampMillis());
      if (entry.kind() == EntryKind.CONFIGURATION) {
        log.configurations.put(entry.index(), entry.configuration());
      }
    }
    for (Configuration each : log.configurations.values()) {
      if (partition.firstVoters == 0) {
        partition.firstVoters = each.voters().size();
      }
      partition.firstWritten.putIfAbsent(each, log.machine.world().now());
      partition.votersByGeneration.merge(
          each.fence().generation(), each.voters().size(), Math::max);
    }
    log.lastIndex = event.lastIndex();
    log.baseIndex = base;
    log.commitHint = Math.max(base, event.commitHint());
    Configuration committed = log.configurations.floorEntry(log.commitHint).getValue();
    if (log.commitHint > partition.commitIndex && !committed.voters().isEmpty()) {
      partition.commitIndex = log.commitHint;
      partition.committed = committed;
    }
  }
}
