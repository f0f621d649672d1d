package org.raftactors.cluster.nodesim.judges;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.InitialKeys;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition.Loss;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Books;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.Redos;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.simulation.SimulatedStore;

/**
 * Judges one recovery. Each key must keep the newest committed write that any survivor holds, and
 * the plan must not report less loss than there is. The state that the recovery has written becomes
 * the first state of a new history, so the other judges hold the running nodes to that state.
 *
 * <p>The judge excuses a log of which {@code RangeChoice} says that it cannot be used. The recovery
 * plan must not say {@code NONE} if any committed write is lost, and it must say {@code PARTIAL} or
 * {@code TOTAL} if a write is lost that a survivor holds.
 */
public final class Recoveries {

  private final Site site;
  private final ClusterHistory before;
  private final Map<Machine, List<HeldLog>> disks = new LinkedHashMap<>();
  private final List<HeldLog> held = new ArrayList<>();
  private final Map<String, String> recovered = new TreeMap<>();
  private final Books books = new Books();
  private final Set<PartitionId> written = new HashSet<>();
  private final Map<PartitionId, KeyRange> ranges = new TreeMap<>();
  private final Map<PartitionId, Optional<String>> names = new TreeMap<>();
  private final Map<PartitionId, PlannedPartition> planned = new TreeMap<>();

  /** Reads the disks of stopped machines, before any step of the recovery has run on them. */
  public Recoveries(Site site, ClusterHistory before, List<Machine> machines) {
    this.site = site;
    this.before = before;
    for (Machine machine : machines) {
      disks.put(
          machine, site.logs().hasHadLogs(machine) ? HeldLog.on(site, machine, before) : List.of());
    }
  }

  /** Judges a plan that was applied to all its survivors, and begins the new history with it. */
  public void judge(
      RecoveryPlan plan, List<Machine> survivors, List<String> keys, ClusterHistory after)
      throws IOException {
    plan.partitions().forEach(each -> planned.put(new PartitionId(each.partition()), each));
    for (Machine machine : survivors) {
      held.addAll(disks.get(machine));
      Tool.run(machine, "the judge", files -> readRecovered(files, plan, after));
    }
    for (PlannedPartition each : plan.partitions()) {
      site.world().count("recovery with the loss " + each.loss());
      if (each.partition() > 0 && !written.contains(new PartitionId(each.partition()))) {
        fail("no survivor has a recovered log for " + each);
      }
    }
    for (String key : keys) {
      List<PartitionId> owners = names.keySet().stream().filter(each -> holds(each, key)).toList();
      if (owners.size() == 1) {
        judge(key, owners.get(0), after);
      } else if (!owners.isEmpty() || !isOfAnUnknownApplication(key)) {
        fail(key + " belongs to the partitions " + owners);
      } else if (!before.chronicle().value(key).isEmpty() && !admitsLossesOfTheMap(plan)) {
        fail("the application of " + key + " is lost, but the plan reports no loss of the map");
      } else {
        site.world().count("recovery without the named application");
      }
    }
    site.world().runFor(Duration.ZERO);
    after.recoveredRanges().putAll(ranges);
    after.beginWith(recovered, books);
  }

  private boolean admitsLossesOfTheMap(RecoveryPlan plan) {
    PlannedPartition system = planned.get(Majorities.SYSTEM);
    return system == null
        ? plan.describe().stream().anyMatch(line -> line.contains("has seen a cluster map"))
        : system.loss() != Loss.NONE;
  }

  private Void readRecovered(FileSystem disk, RecoveryPlan plan, ClusterHistory after)
      throws IOException {
    Ledger.Observer observer = after.replayOf(plan.id());
    Optional<Path> snapshots =
        Optional.ofNullable((String) site.shape().settings().get(Room.SNAPSHOT_SETTING))
            .map(disk::getPath);
    try (NodeFiles files =
        NodeFiles.open(disk.getPath(NodeConfiguration.DIRECTORY), snapshots, Optional.empty())) {
      var map = files.map().orElseThrow();
      for (ReplicaData stored : files.replicas(plan.id())) {
        PartitionId id = stored.partition();
        if (id.equals(Majorities.SYSTEM)) {
          continue;
        }
        ReplicaData replica = withKeys(stored, map);
        map.partition(id)
            .range()
            .map(each -> new Span(map.initialPartitions(), each.first(), each.last()))
            .ifPresent(span -> ranges.put(id, KeyRange.of(span)));
        names.put(id, map.partition(id).name());
        long last = replica.last().index();
        if (!written.add(id)) {
          fail("two survivors have a recovered log of " + id);
        }
        if (Recording.isIn(site.shape().settings())) { // Only rows can take records.
          readAccounts(replica, after, observer).forEach(line -> take(id, line.split("=", 2)));
          continue;
        }
        try (PastState<String, String> state =
            replica.asOf(last, Ledger.CODECS.command(), any -> new Ledger(id, observer))) {
          state.query(Ledger.ALL).lines().forEach(line -> take(id, line.split("=", 2)));
        }
        if (site.shape().settings().containsKey(Bank.SETTING)) {
          readAccounts(replica, after, Ledger.UNOBSERVED);
        }
      }
    }
    return null;
  }

  /** A log does not hold the keys that its partition began with. A node takes them from the map. */
  private static ReplicaData withKeys(ReplicaData replica, ClusterMap map) {
    int partitions = map.initialPartitions();
    return replica
        .withInitialRange(() -> InitialKeys.of(partitions, map.partition(replica.partition())))
        .withKeySpace(() -> new KeySpace(partitions));
  }

  /**
   * Replays a log with its state on disk, since only that state has messages. Returns the lines of
   * the other keys.
   */
  private List<String> readAccounts(
      ReplicaData replica, ClusterHistory after, Ledger.Observer observer) throws IOException {
    DiskLedger others = new DiskLedger(replica.partition(), observer, false);
    var store =
        new SimulatedStore<>(new Bank(others, after.chronicle().money()::copied), 0).start(() -> 0);
    List<StateMachine<String, String, String>> made = new ArrayList<>();
    var factory =
        new StateMachineFactory<String, String, String>() {
          @Override
          public StateMachine<String, String, String> create(PartitionId partition) {
            return store.create(partition);
          }

          @Override
          public StateMachine<String, String, String> create(ReplicaContext context) {
            made.add(Redos.forReplay(store, context, observer));
            return made.get(0);
          }
        };
    var state = replica.asOf(replica.last().index(), Ledger.CODECS.command(), factory);
    if (replica.snapshots().isEmpty() && state.range().isPresent()) {
      site.world().count("recovered log that splits state on disk");
    }
    books.add(made.get(0).snapshot());
    List<String> lines = state.query(Ledger.ALL).lines().toList();
    state.close();
    return lines;
  }

  private boolean holds(PartitionId partition, String key) {
    return SecondLedger.has(key)
        ? SecondLedger.partitionOf(key).equals(names.get(partition))
        : ranges.containsKey(partition) && ranges.get(partition).contains(key);
  }

  /** The survivors may all be older than the named application, which is then created anew. */
  private boolean isOfAnUnknownApplication(String key) {
    return SecondLedger.has(key) && held.stream().allMatch(log -> log.value(key).isEmpty());
  }

  private void take(PartitionId partition, String[] keyAndValue) {
    if (!holds(partition, keyAndValue[0])) {
      fail(partition + " has kept " + keyAndValue[0] + ", which is outside of its range");
    }
    recovered.put(keyAndValue[0], keyAndValue[1]);
  }

  private void judge(String key, PartitionId owner, ClusterHistory after) {
    String has = recovered.getOrDefault(key, "");
    String had = before.chronicle().value(key);
    Loss loss = planned.get(owner).loss();
    String outcome = "%s was [%s], and is [%s] by the plan \"%s\"";
    outcome = outcome.formatted(key, had, has, planned.get(owner).text());
    if (!has.startsWith(had)) {
      site.world().count("recovery that lost writes of a key");
      if (loss == Loss.NONE) {
        fail(outcome + ", which reports no loss");
      }
    }
    for (HeldLog log : held) {
      String kept = commonEntries(log.value(key), had);
      if (has.startsWith(kept)) {
        continue;
      } else if (!isExcused(key, owner, log)) {
        fail(outcome + ", although " + log + " holds [" + kept + "]");
      } else if (loss.compareTo(Loss.PARTIAL) < 0) {
        fail(outcome + ", which does not report the certain loss of [" + kept + "] in " + log);
      }
      site.world().trace().remark("recovery", log + " cannot be used for " + key);
      site.world().count("recovery that was excused from using a log");
    }
    Set<String> entries = new HashSet<>();
    for (String entry : has.isEmpty() ? new String[0] : has.strip().split(" ", -1)) {
      if (!entries.add(entry) || !after.descendsFrom(entry.substring(0, 1))) {
        fail(outcome + ", where " + entry + " is doubled or comes from another cluster");
      } else if (before.chronicle().isRejected(entry)) {
        // restore.md, "What may be lost": the entry that overruled a write may be among the lost.
        site.world().count("recovery that brought a rejected write back");
        if (loss == Loss.NONE) {
          fail(outcome + ", although " + entry + " was rejected");
        }
      }
    }
  }

  /** Knows the cases in the comment of {@code RangeChoice} in which a log cannot be used. */
  private boolean isExcused(String key, PartitionId owner, HeldLog log) {
    return held.stream().anyMatch(other -> other.hasGivenAway(key, log))
        || isAnyLogBetween(ranges.get(log.partition()), ranges.get(owner));
  }

  /** A partition has one contiguous range, so it cannot keep keys beyond another partition. */
  private boolean isAnyLogBetween(KeyRange one, KeyRange other) {
    return one != null
        && ranges.entrySet().stream()
            .filter(each -> planned.get(each.getKey()).loss() != Loss.TOTAL)
            .map(each -> each.getValue().first())
            .anyMatch(
                first ->
                    Long.compareUnsigned(first, one.first())
                            * Long.compareUnsigned(first, other.first())
                        < 0);
  }

  /** An old log counts only as far as the recovery before this recovery has kept its writes. */
  private static String commonEntries(String one, String other) {
    int same = 0;
    while (same < Math.min(one.length(), other.length())
        && one.charAt(same) == other.charAt(same)) {
      same++;
    }
    return one.substring(0, one.lastIndexOf(' ', same - 1) + 1);
  }

  private void fail(String message) {
    site.world().fail("recovery", message);
  }
}
