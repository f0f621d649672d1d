package org.raftactors.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.Plan;
import org.raftactors.cluster.system.SystemCommand;

/** The machines of one schedule and their surroundings. Size and habits are drawn from the seed. */
final class Cluster {

  /** Longest crash, pause or cut, in milliseconds: well above the time until a repair. */
  static final long LONGEST_FAULT = 40_000;

  final Timeline time;
  final Network network;
  final ClusterMap initial;
  final MapChecks checks;
  final Duration repairAfter;
  final Duration giveUpAfter;
  final Clients clients;

  /** True if seeds and staged copies get lost. No disk and no journal does then. */
  final boolean losesFiles;

  /**
   * True if each partition is to have one voter. No data gets lost then, logs are kept from their
   * beginning, and a state machine is slow to find that it lacks a source.
   */
  final boolean hasLoneVoters;

  /** True once an operator has lowered the replication factor to 2. No data gets lost then. */
  boolean hasNoSpareVoter;

  private final Map<NodeId, Host> hosts = new TreeMap<>();
  private long slowestWrite;
  private long slowestFile;
  private int powerCuts;
  private int interruptions;

  Cluster(Timeline time, boolean reshaping, boolean hasLoneVoters) {
    this.time = time;
    this.hasLoneVoters = hasLoneVoters;
    network = new Network(time);
    // Longer than a node without a system replica needs to hear of its next one.
    repairAfter = Duration.ofSeconds(time.oneOf(List.of(6, 8, 20)));
    slowestWrite = time.oneOf(List.of(5, 50, 400));
    interruptions = time.oneOf(List.of(0, 1, 4));
    giveUpAfter = Duration.ofSeconds(time.oneOf(List.of(3, 15, 60)));
    slowestFile = time.oneOf(List.of(20, 500, 4_000));
    powerCuts = reshaping ? time.oneOf(List.of(0, 10, 20)) : 0;
    losesFiles = reshaping && !hasLoneVoters && time.percent(40);
    clients = new Clients(this);
    List<MappedNode> nodes = new ArrayList<>();
    for (int left = time.oneOf(List.of(3, 3, 3, 4, 5)); left > 0; left--) {
      nodes.add(add(NodeStanding.UP, Optional.empty()).identity);
    }
    initial = Machine.initialMap(new SystemCommand.Found(2 + time.random.nextInt(4), nodes));
    checks = new MapChecks(time, initial, this::perhapsCutPower);
  }

  Host add(NodeStanding standing, Optional<NodeId> replaces) {
    NodeId id = new NodeId("n" + (hosts.size() + 1));
    Host host =
        new Host(
            this,
            new MappedNode(
                id,
                "store-" + id,
                "127.0.0.1",
                hosts.size() + 1,
                "",
                ClusterMap.NEWEST_LEVEL,
                true,
                standing,
                replaces));
    hosts.put(id, host);
    time.after(time.upTo(500), host::start);
    return host;
  }

  Host host(NodeId id) {
    return Objects.requireNonNull(hosts.get(id));
  }

  /** The machines that run, or will again. */
  List<Host> hosts() {
    return hosts.values().stream().filter(host -> !host.isRetired()).toList();
  }

  List<NodeProcess> processes() {
    return hosts.values().stream().flatMap(host -> host.process().stream()).toList();
  }

  long diskDelay() {
    return time.upTo(slowestWrite);
  }

  /** Time for a snapshot, a seed or a staged copy. */
  long fileDelay() {
    return slowestFile / 2 + time.upTo(slowestFile / 2);
  }

  /** Kills all nodes soon after a plan has entered a phase, now and then. */
  private void perhapsCutPower(Plan plan) {
    boolean endsSource = plan.kind() == Plan.Kind.MERGE && plan.phase() == Plan.Phase.DONE;
    if (time.percent(endsSource ? 5 * powerCuts : powerCuts)) {
      time.after(time.upTo(1_000), this::cutPower);
    }
  }

  void cutPower() {
    hosts().forEach(host -> host.crash(time.upTo(5_000)));
  }

  /** Pauses or kills a node in the middle of its controller's work, now and then. */
  void perhapsInterrupt(NodeProcess node) {
    if (time.percent(interruptions)) {
      if (time.percent(70)) {
        node.pause(time.upTo(LONGEST_FAULT));
      } else {
        node.later(diskDelay(), () -> node.host.crash(time.upTo(LONGEST_FAULT)));
      }
    }
  }

  /** No fault begins from now on. Crashes and pauses end when they are due. */
  void heal() {
    time.note("heals");
    network.heal();
    slowestWrite = 5;
    interruptions = 0;
    slowestFile = 20;
    powerCuts = 0;
  }
}
