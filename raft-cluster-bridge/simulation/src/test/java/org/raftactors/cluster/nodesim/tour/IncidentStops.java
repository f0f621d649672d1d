package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.faults.MachineFault;
import org.raftactors.cluster.nodesim.faults.SnapshotFault;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.cluster.nodesim.tour.Inquiry.Due;

/**
 * Each stop causes one trouble in a settled cluster, and demands that the reports show it. In any
 * other cluster, a stop does nothing, since a second cause could rightly hide the first.
 */
record IncidentStops(Visit visit, Writes writes, Roles roles) {

  /** Outlasts the two looks of {@code explain}, but no node takes this delay for a hang. */
  private static final Duration DELAY = Duration.ofMillis(900);

  /** A replica's last events hold the five terms of a finding long before this many transfers. */
  private static final int MOST_TRANSFERS = 15;

  /**
   * The place of an incident.
   *
   * @param key a key of the partition
   * @param victim has a voter of the partition, which is a follower unless it is the only voter
   * @param inquiry asks another node than the victim, if there is one
   */
  private record Scene(String key, ClusterPartition partition, Machine victim, Inquiry inquiry) {

    PartitionId id() {
      return partition.id();
    }

    NodeId node() {
      return new NodeId(victim.nodeId());
    }

    NodeProcess at() {
      return inquiry.at();
    }
  }

  /** Gives an earlier stop some seconds to wear off, and tells whether the cluster is settled. */
  private boolean settles() {
    NodeProcess at = visit.node();
    for (int left = 10; left > 0 && writes.hasFixedRanges() && !roles.isSettled(at); left--) {
      visit.world().runFor(Duration.ofMillis(500));
    }
    return roles.isSettled(at);
  }

  /** Draws a place in a partition with at least so many voters, if the cluster is settled. */
  private Optional<Scene> scene(int fewestVoters) {
    return scene(fewestVoters, Clients.KEYS);
  }

  private Optional<Scene> scene(int fewestVoters, List<String> keys) {
    if (keys.isEmpty() || !settles()) {
      return Optional.empty();
    }
    String key = visit.oneOf(keys);
    ClusterPartition partition = writes.ownerOf(visit.node(), key);
    List<NodeId> voters = new ArrayList<>(Roles.voters(partition));
    if (voters.size() < fewestVoters) {
      return Optional.empty();
    } else if (voters.size() > 1) {
      roles.leaderOf(partition.id()).ifPresent(voters::remove);
    }
    Machine victim = roles.machineOf(visit.oneOf(voters));
    List<NodeProcess> others = new ArrayList<>(visit.nodes());
    others.remove(victim.process());
    NodeProcess at = others.isEmpty() ? victim.process() : visit.oneOf(others);
    return Optional.of(new Scene(key, partition, victim, new Inquiry(visit, at)));
  }

  void refusedCommand() {
    ClusterPartition owner = writes.ownerOf(visit.node(), Ledger.STRAY_KEY);
    List<String> foreign =
        Clients.KEYS.stream().filter(key -> !SecondLedger.holds(owner, key)).toList();
    Scene scene = scene(1, foreign).orElse(null);
    if (scene == null || SecondLedger.holds(scene.partition, Ledger.STRAY_KEY)) {
      return;
    }
    String command = writes.to(scene.key).command() + Ledger.STRAYS;
    var outcome = visit.ask(scene.at(), () -> scene.at().client().propose(scene.key, command));
    writes.expectRejection("a command with a foreign key", outcome, RejectCause.KEY_NOT_OWNED);
    NodeId refuser =
        roles.sets(Recording.SETTING) // Then only the leader has run the command.
            ? roles.leaderOf(scene.id()).orElseThrow(() -> new Visit.Inconclusive("no node leads"))
            : scene.node();
    scene.inquiry.await(Due.of("key-not-owned").at(refuser));
  }

  void failingSnapshots() {
    Scene scene = scene(1).orElse(null);
    if (scene == null) {
      return;
    }
    NodeProcess victim = scene.victim.process();
    Due finding = Due.of("snapshots-fail").at(scene.node()).in(scene.id());
    Runnable snapshot =
        () -> {
          writes.plain(writes.to(scene.key));
          visit.ask(victim, () -> victim.node().takeSnapshot(scene.id(), Visit.WITHIN));
        };
    scene.victim.disk().intercept(SnapshotFault::failDrafts);
    try {
      scene.inquiry.awaitDuring(snapshot, finding);
    } finally {
      scene.victim.disk().intercept((operation, path) -> {});
    }
    visit.await(
        finding + " ends after a snapshot",
        () -> {
          snapshot.run();
          return !finding.isIn(scene.inquiry.explain());
        });
  }

  void slowStateMachine() {
    Scene scene = scene(1).orElse(null);
    if (scene == null) {
      return;
    }
    Due finding = Due.of("state-machine-slow").at(scene.node()).in(scene.id());
    withSlowMachines(
        List.of(scene.victim.process()),
        () -> scene.inquiry.awaitDuring(() -> writeWithoutWaiting(scene), finding));
    scene.inquiry.awaitTheEndOf(finding);
  }

  private void withSlowMachines(List<NodeProcess> nodes, Runnable checks) {
    for (NodeProcess each : nodes) {
      each.process()
          .delayTasks(task -> MachineFault.callsAnApplication(task) ? DELAY.toNanos() : 0);
    }
    try {
      checks.run();
    } finally {
      nodes.forEach(each -> each.process().delayTasks(task -> 0));
    }
  }

  /** Leaves the followers the time to hear of the commit. */
  private void writeWithoutWaiting(Scene scene) {
    String command = writes.to(scene.key).command();
    var unused = visit.send(scene.at(), () -> scene.at().client().propose(scene.key, command));
    visit.world().runFor(Duration.ofMillis(visit.oneOf(List.of(100, 200, 300))));
  }

  void laggingFollower() {
    Scene scene = scene(3).orElse(null);
    if (scene == null) {
      return;
    }
    Due finding = Due.of("replica-behind").at(scene.node()).in(scene.id());
    withASlowDisk(
        scene.victim,
        DELAY,
        () -> {
          scene.inquiry.awaitDuring(
              () -> writeWithoutWaiting(scene), finding, Due.of("disk-slow").at(scene.node()));
          visit.await("the reports show the lag of " + scene.victim, () -> showsALag(scene));
        });
    scene.inquiry.awaitTheEndOf(finding);
  }

  /**
   * The verdict needs three samples of about 5 s each, and outlasts this stop. The samples travel
   * with the polls of leader balancing, which leave out drained nodes.
   */
  void slowerDisk() {
    Scene scene = scene(3).orElse(null);
    if (scene == null || !Roles.members(scene.at()).stream().allMatch(MappedNode::mayLead)) {
      return;
    }
    Runnable load =
        () -> {
          for (int i = 0; i < 4; i++) {
            writeWithoutWaiting(scene);
            visit.world().runFor(Duration.ofMillis(500));
          }
        };
    Due finding = Due.of("disk-slower-than-peers").at(scene.node());
    withASlowDisk(
        scene.victim, Duration.ofMillis(80), () -> scene.inquiry.awaitDuring(load, finding));
  }

  private void withASlowDisk(Machine machine, Duration syncTime, Runnable checks) {
    Set<Site.Mark> marks = visit.site().marks(machine);
    marks.addAll(List.of(Site.Mark.BAD_DISK, Site.Mark.STALLED));
    machine.device().syncTime(syncTime, syncTime);
    try {
      checks.run();
    } finally {
      machine.device().syncTime(Duration.ofMillis(1), Duration.ofMillis(4));
      marks.remove(Site.Mark.BAD_DISK);
    }
  }

  private boolean showsALag(Scene scene) {
    writeWithoutWaiting(scene);
    return listed(scene).report().filter(it -> it.entriesBehind() > 0).isPresent()
        && scene.inquiry.explain(scene.id()).partitions().stream()
            .flatMap(it -> it.replicas().stream())
            .anyMatch(it -> it.node().equals(scene.node()) && it.lag().orElse(0L) > 0);
  }

  private ClusterNode listed(Scene scene) {
    return visit.oneOf(
        visit.ask(scene.at(), () -> scene.at().node().cluster().nodes()).stream()
            .filter(it -> it.node().equals(scene.node()))
            .toList());
  }

  /** A drained node or a slow disk refuses a transfer, so the stop counts the real terms. */
  void changingLeaders() {
    Scene scene = scene(3).orElse(null);
    if (scene == null) {
      return;
    }
    Due finding = Due.of("unstable-leader").in(scene.id());
    List<NodeId> voters = Roles.voters(scene.partition);
    int done = 0;
    for (int i = 0; i < MOST_TRANSFERS; i++) {
      NodeId to = voters.get(i % voters.size());
      if (!roles.leaderOf(scene.id()).equals(Optional.of(to))
          && visit.ask(scene.at(), () -> scene.at().node().leaders().transfer(scene.id(), to))
              instanceof LeaderTransfer.Done) {
        Explanation explained = scene.inquiry.explain(scene.id());
        visit.need(tellsOfALeader(explained, to), to + " leads, but " + explained.events());
        if (++done >= 5 && finding.isIn(explained)) {
          scene.inquiry.count(finding);
          return;
        }
      }
    }
    visit.need(done < MOST_TRANSFERS - 3, "explain lacks " + finding + " after " + done + " terms");
  }

  private static boolean tellsOfALeader(Explanation explained, NodeId node) {
    return explained.events().stream()
        .filter(it -> it.node().equals(node) && it.kind().equals("role"))
        .filter(it -> it.partition().equals(Optional.of(explained.partitions().get(0).id())))
        .anyMatch(it -> it.text().contains("became leader"));
  }

  void fullStateStore() {
    Scene scene = roles.sets(StateDisk.SETTING) ? scene(3).orElse(null) : null;
    if (scene == null) {
      return;
    }
    Due finding = Due.of("state-store-full").at(scene.node());
    scene.victim.state().fill();
    try {
      scene.inquiry.awaitDuring(() -> writeWithoutWaiting(scene), finding);
    } finally {
      scene.victim.state().mend();
    }
    scene.inquiry.awaitTheEndOf(finding);
  }

  /** Slow state machines keep a split or a move open, while each report of plans is read. */
  void openPlan() {
    Scene scene = scene(1).orElse(null);
    if (scene == null) {
      return;
    }
    NodeProcess at = scene.at();
    ClusterPartitions partitions = at.node().cluster().partitions();
    List<NodeId> free = new ArrayList<>(Roles.up(at));
    free.removeIf(node -> Roles.holds(scene.partition, node));
    boolean moves = !free.isEmpty() && visit.inOneOf(2);
    NodeId to = moves ? visit.oneOf(free) : scene.node();

    PartitionChange answer =
        visit.ask(
            at,
            () ->
                moves
                    ? partitions.move(scene.id(), scene.node(), to)
                    : partitions.split(scene.id()));
    if (answer instanceof PartitionChange.Begun begun) {
      withSlowMachines(visit.nodes(), () -> readReportsOf(scene, begun.plan()));
      follow(at, begun);
    }
  }

  private void readReportsOf(Scene scene, PartitionPlan plan) {
    NodeProcess at = scene.at();
    ClusterPartitions partitions = at.node().cluster().partitions();
    BooleanSupplier isOpen =
        () ->
            at.partitions().stream()
                .flatMap(it -> it.plan().stream())
                .anyMatch(it -> it.id() == plan.id());
    boolean wasOpen = isOpen.getAsBoolean();
    var progress = visit.send(at, () -> partitions.progress(plan.id()));
    var placement = visit.send(at, partitions::placement);
    Explanation explained = scene.inquiry.explain();
    Optional<PartitionChange> state = visit.answer(at, progress);
    List<PartitionPlan> plans = visit.answer(at, placement).plans();
    if (wasOpen && isOpen.getAsBoolean()) {
      boolean moves = plan.kind() == PartitionPlan.Kind.MOVE;
      Due goesOn = Due.of(moves ? "moving" : "reshaping").in(scene.id());
      Due waits = Due.of(moves ? "move-waits" : "reshape-waits").in(scene.id());
      visit.need(
          goesOn.isIn(explained) || waits.isIn(explained),
          plan + " is open, but explain finds " + explained.findings());
      scene.inquiry.count(goesOn.isIn(explained) ? goesOn : waits);
      visit.expect(
          state.orElse(null) instanceof PartitionChange.Begun it && it.plan().id() == plan.id(),
          plan + " is open, but its progress is " + state);
      visit.expect(
          plans.stream().anyMatch(it -> it.id() == plan.id()), plan + " is not among " + plans);
    }
  }

  private void follow(NodeProcess at, PartitionChange.Begun begun) {
    ClusterPartitions partitions = at.node().cluster().partitions();
    long id = begun.plan().id();
    List<PartitionPlan> stages = new ArrayList<>();
    visit.ask(at, () -> partitions.whenDone(begun, stages::add));
    visit.expect(stages.contains(begun.plan()), begun + " is not among the stages " + stages);
    visit.expectEqual(
        "the progress of a plan that nobody has made",
        visit.ask(at, () -> partitions.progress(id + 1_000_000)),
        Optional.empty());
  }

  /**
   * A node comes back with careless settings, which it keeps. A guest is spared, since its seed
   * nodes may be gone.
   */
  void carelessSettings() {
    Scene scene = roles.sets("pekko.cluster.roles") ? null : scene(3).orElse(null);
    if (scene == null) {
      return;
    }
    Machine machine = scene.victim;
    boolean isCreated =
        scene.at().partitions().stream()
            .anyMatch(it -> SecondLedger.holds(it, SecondLedger.KEYS.get(0)));
    machine.settings().put(SecondLedger.SETTING, true);
    machine.settings().put(SecondLedger.COUNT_SETTING, 3);
    machine.settings().put("raft-actors.node.client.max-in-flight", Visit.MOST_IN_FLIGHT);
    machine.kill();
    machine.start();
    visit.await(machine + " starts", () -> visit.site().serving().contains(machine));
    NodeProcess victim = machine.process();
    scene.inquiry.awaitDuring(
        () -> visit.get(victim, () -> burstOfReads(victim, scene.key)),
        isCreated ? Due.of("application-differs").at(scene.node()) : Due.of("application-waits"),
        Due.of("overloaded").at(scene.node()));
  }

  private static List<?> burstOfReads(NodeProcess at, String key) {
    return Stream.generate(() -> at.client().read(key, key, ReadLevel.LINEARIZABLE))
        .limit(2L * Visit.MOST_IN_FLIGHT)
        .toList();
  }

  /** A node stops while its process goes on, and then the process ends. The node stays down. */
  void lostVoter() {
    Scene scene = scene(3).orElse(null);
    if (scene == null) {
      return;
    }
    scene.victim.process().stopOnlyTheNode();
    try {
      scene.inquiry.await(Due.of("node-stopped").at(scene.node()));
      awaitNoSpareVoter(scene);
      scene.victim.kill();
      visit.await("the reports show that " + scene.victim + " is silent", () -> isSilent(scene));
    } catch (Visit.Inconclusive e) {
      scene.victim.kill();
      scene.victim.start();
      throw e;
    }
  }

  /** A repair may replace the voter before {@code explain} has seen the partition without it. */
  private void awaitNoSpareVoter(Scene scene) {
    Due finding = Due.of("no-spare-voter").in(scene.id());
    BooleanSupplier isUnchanged = () -> scene.at().partitions().contains(scene.partition);
    boolean isDue = Roles.voters(scene.partition).size() < 5;
    visit.await(
        finding + (isDue ? " is found" : " is not found"),
        () -> finding.isIn(scene.inquiry.explain()) == isDue || !isUnchanged.getAsBoolean());
    if (isDue && isUnchanged.getAsBoolean()) {
      scene.inquiry.count(finding);
    }
  }

  private boolean isSilent(Scene scene) {
    Duration silence = scene.at().node().cluster().silence().get(scene.node());
    if (silence == null || silence.toSeconds() < 3) {
      return false;
    }
    ClusterNode listed = listed(scene);
    return listed.report().isEmpty()
        && listed.silence().toSeconds() >= 3
        && scene.inquiry.explain().nodes().stream()
            .anyMatch(it -> it.id().equals(scene.node()) && it.condition().equals("unreachable"));
  }
}
