package org.raftactors.cluster.internal.runtime.hosting;

import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.runtime.hosting.WakeQueue.Turn;
import org.raftactors.cluster.internal.support.settings.SleepSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.sleep.WakeRules;
import org.raftactors.internal.support.util.Succession;

/**
 * The replicas that sleep on this node, and those of them that have to be woken. Replicas report
 * from their threads; the node's actor tells what it hears. Each sleep is judged when it begins and
 * whenever another node comes, goes or restarts. Nothing is durable: each start is awake.
 */
public final class Sleepers {

  /** One process of another node. */
  private static final class Run {
    final long id;
    final boolean knowsSleep;
    final SleepNumber number = new SleepNumber();
    volatile boolean absent;
    boolean replaced;

    Run(long id, boolean knowsSleep) {
      this.id = id;
      this.knowsSleep = knowsSleep;
    }
  }

  private record Sleeper(Watch watch, Asleep asleep, Map<ReplicaId, Run> partners) {}

  /** Awake replicas above which leaders send heartbeats as seldom as at rest. */
  private static final int CROWD = 64;

  private final NodeId self;
  private final SleepSettings settings;
  private final Supplier<ClusterMap> map;
  private final Map<NodeId, Run> runs = new ConcurrentHashMap<>();
  private final Map<PartitionId, Sleeper> sleepers = new HashMap<>();
  private final WakeQueue queue = new WakeQueue();
  private volatile boolean crowded;
  private boolean hadRoom = true;

  /** Makes the watch of a node that has heard nobody yet. */
  public Sleepers(NodeId self, SleepSettings settings, Supplier<ClusterMap> map) {
    this.self = self;
    this.settings = settings;
    this.map = map;
  }

  /** The watch over this node's replica of a partition; empty if sleep is off. */
  Optional<SleepWatch> watch(PartitionId partition) {
    // The system partition tells every node whether the cluster has a majority.
    boolean staysAwake = partition.equals(ClusterMap.SYSTEM);
    return settings
        .after()
        .map(after -> new Watch(partition, staysAwake ? Long.MAX_VALUE : after.toNanos()));
  }

  /** The sleep number for a hello to a node; empty if sleep is off. */
  public synchronized Optional<Long> numberFor(NodeId node) {
    Run run = runs.get(node);
    return settings.after().map(any -> run == null ? 0 : run.number.whole());
  }

  /**
   * Notes a hello.
   *
   * @param number its sleep number; empty if replicas do not sleep there
   * @return the parts of the own number if that node should compare them; else none
   */
  synchronized List<Long> heard(NodeId node, long runId, Optional<Long> number) {
    Run run = runs.get(node);
    if (run == null || run.id != runId) {
      if (run != null) {
        run.replaced = true;
      }
      run = new Run(runId, number.isPresent());
      runs.put(node, run);
      judgeAll();
    } else if (run.absent) {
      run.absent = false;
      judgeAll();
    }
    return number.map(run.number::heard).orElse(List.of());
  }

  /** Compares the parts of another node's number, and queues those that share a stuck part. */
  synchronized void compare(NodeId node, List<Long> parts) {
    Run run = runs.get(node);
    if (run == null
        || parts.size() != SleepNumber.PARTS
        || parts.stream().anyMatch(Objects::isNull)) {
      return;
    }
    BitSet stuck = run.number.stuck(parts);
    if (!stuck.isEmpty()) {
      sleepers.forEach(
          (partition, sleeper) -> {
            if (stuck.get(SleepNumber.partOf(partition)) && sleeper.partners().containsValue(run)) {
              queue.add(partition, sleeper.asleep().follows() ? Turn.NEXT : Turn.LAST);
            }
          });
    }
  }

  /**
   * Notes the nodes that have fallen silent. Only a hello ends an absence.
   *
   * @return for each newly absent node, its sleeping followers that no earlier sign has queued
   */
  synchronized Map<NodeId, Integer> look(Predicate<NodeId> isPresent) {
    Map<NodeId, Integer> fallenSilent = new TreeMap<>();
    for (MappedNode node : map.get().nodes()) {
      if (!isPresent.test(node.id())) {
        Run run = runs.computeIfAbsent(node.id(), neverHeard -> new Run(0, false));
        if (!run.absent) {
          List<PartitionId> followers = followersOf(node.id());
          fallenSilent.put(node.id(), (int) followers.stream().filter(queue::lacks).count());
        }
        run.absent = true;
      }
    }
    if (!fallenSilent.isEmpty()) {
      judgeAll();
    }
    return fallenSilent;
  }

  /**
   * Queues the followers of a node that may be gone, although its hellos are not overdue.
   *
   * @param onlyFirst leaves out the followers for which another node is the first to campaign
   * @return the number of those that no earlier sign has queued
   */
  synchronized int checkLeadersOn(NodeId node, boolean onlyFirst) {
    int added = 0;
    for (PartitionId partition : followersOf(node)) {
      Sleeper sleeper = Objects.requireNonNull(sleepers.get(partition));
      Turn turn = turnToCampaign(sleeper);
      if (hasMajority(sleeper) && (turn == Turn.FIRST || !onlyFirst)) {
        added += queue.lacks(partition) ? 1 : 0;
        queue.add(partition, turn);
      }
    }
    return added;
  }

  /** Lets the queued followers of a node sleep on, unless they have another reason to wake. */
  synchronized void trustLeadersOn(NodeId node) {
    for (PartitionId partition : followersOf(node)) {
      queue.removeUrgent(partition);
      judge(partition, Objects.requireNonNull(sleepers.get(partition)));
    }
  }

  private List<PartitionId> followersOf(NodeId node) {
    return sleepers.values().stream()
        .filter(each -> each.asleep().follows())
        .filter(each -> node.equals(each.watch().nodeOf(each.asleep().partners().get(0))))
        .map(each -> each.watch().partition)
        .toList();
  }

  void countAwake(int replicas) {
    crowded = replicas > CROWD;
  }

  /** Queues those that have given up looking for a leader, if a majority could elect one. */
  synchronized void retryElections() {
    sleepers.forEach(
        (partition, sleeper) -> {
          if (sleeper.asleep().leader() == null && hasMajority(sleeper)) {
            queue.add(partition, Turn.LAST);
          }
        });
  }

  /** Queues all when room gets short: each makes some by a snapshot, if its log is worth it. */
  synchronized void followDisk(boolean hasRoom) {
    if (hadRoom && !hasRoom) {
      sleepers.keySet().forEach(partition -> queue.add(partition, Turn.LAST));
    }
    hadRoom = hasRoom;
  }

  /** Tells whether any replica waits to be woken. */
  synchronized boolean areWaiting() {
    return !queue.isEmpty();
  }

  /**
   * Takes out those that the caller is to wake within some time. They leave the sleep numbers now:
   * so the partners of a replica that hangs wake, too.
   */
  synchronized Map<PartitionId, WakeCause> take(Duration time) {
    Map<PartitionId, WakeCause> due =
        queue.take(time.toMillis() * settings.wakesPerSecond() / 1_000.0);
    due.keySet().forEach(this::forget);
    return due;
  }

  private synchronized void note(Watch watch, @Nullable Asleep asleep) {
    forget(watch.partition);
    if (asleep == null) {
      return;
    }
    Map<ReplicaId, Run> partners = new HashMap<>();
    for (ReplicaId partner : asleep.partners()) {
      Run run = watch.runOf(partner);
      if (run != null) {
        partners.put(partner, run);
        run.number.toggle(watch.partition, asleep);
      }
    }
    Sleeper sleeper = new Sleeper(watch, asleep, Map.copyOf(partners));
    sleepers.put(watch.partition, sleeper);
    judge(watch.partition, sleeper);
  }

  private void forget(PartitionId partition) {
    Sleeper former = sleepers.remove(partition);
    if (former != null) {
      former.partners().values().forEach(run -> run.number.toggle(partition, former.asleep()));
      queue.remove(partition);
    }
  }

  private void judgeAll() {
    sleepers.forEach(this::judge);
  }

  private void judge(PartitionId partition, Sleeper sleeper) {
    Predicate<ReplicaId> restarted =
        partner -> {
          Run run = sleeper.partners().get(partner);
          return run == null || run.replaced || sleeper.watch().nodeOf(partner) == null;
        };
    Turn turn =
        switch (WakeRules.judge(sleeper.asleep(), sleeper.watch(), restarted)) {
          case SOUND -> null;
          case LEADER_GONE -> hasMajority(sleeper) ? turnToCampaign(sleeper) : Turn.LAST;
          case MAJORITY_GONE -> Turn.NEXT;
          case MEMBER_BACK -> sleeper.asleep().leader() == null ? Turn.NEXT : Turn.LAST;
        };
    if (turn != null) {
      queue.add(partition, turn);
    }
  }

  private static boolean hasMajority(Sleeper sleeper) {
    return WakeRules.hasMajority(sleeper.asleep().members(), sleeper.watch());
  }

  /** All survivors choose the same one, and each is chosen for its share of the partitions. */
  private Turn turnToCampaign(Sleeper sleeper) {
    Watch watch = sleeper.watch();

    Optional<NodeId> first =
        sleeper.asleep().members().voters().stream()
            .filter(voter -> !voter.equals(sleeper.asleep().leader()) && watch.mayLead(voter))
            .min(Succession.of(watch.partition.value()))
            .map(watch::nodeOf);
    return first.equals(Optional.of(self)) ? Turn.FIRST : Turn.NEXT;
  }

  private final class Watch implements SleepWatch {
    private final PartitionId partition;
    private final long sleepAfter;

    Watch(PartitionId partition, long sleepAfter) {
      this.partition = partition;
      this.sleepAfter = sleepAfter;
    }

    @Override
    public long sleepAfter() {
      return sleepAfter;
    }

    @Override
    public boolean knowsSleep(ReplicaId member) {
      Run run = runOf(member);
      return run != null && run.knowsSleep;
    }

    @Override
    public boolean isAbsent(ReplicaId member) {
      Run run = runOf(member);
      return run != null && run.absent;
    }

    @Override
    public boolean isCrowded() {
      return crowded;
    }

    @Override
    public void changed(@Nullable Asleep asleep) {
      note(this, asleep);
    }

    boolean mayLead(ReplicaId voter) {
      NodeId id = nodeOf(voter);
      MappedNode node = id == null ? null : map.get().node(id);
      return node != null && node.mayLead() && !isAbsent(voter);
    }

    @Nullable Run runOf(ReplicaId member) {
      NodeId node = nodeOf(member);
      return node == null ? null : runs.get(node);
    }

    @Nullable NodeId nodeOf(ReplicaId member) {
      MappedPartition mapped = map.get().partition(partition);
      if (mapped != null) {
        for (MappedReplica replica : mapped.replicas()) {
          if (replica.id().equals(member)) {
            return replica.node();
          }
        }
      }
      return null;
    }
  }
}
